"""Invalid gateway flags are reported before the controller connects to a cluster."""

import subprocess
import sys

import pytest

from tests import tiers


@pytest.mark.parametrize(
    ("flag", "remedy"),
    tiers.sample(
        [
            ("--gateway-internal-port=8080", "separate"),
            ("--gateway-trusted-cidr=10.0.0.1/8", "10.0.0.0/8"),
            ("--gateway-header-timeout-seconds=nan", "0.001"),
        ]
    ),
)
def test_an_invalid_flag_is_reported_with_a_remedy(flag, remedy, tmp_path):
    args = ["run", "--provider=envoy", f"--kubeconfig={tmp_path}/missing", flag]
    result = subprocess.run(
        [sys.executable, "-m", "ingressctl", *args], capture_output=True, text=True, check=False
    )
    assert result.returncode == 2
    assert flag.partition("=")[0] in result.stderr
    assert remedy in result.stderr
