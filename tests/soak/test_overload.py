"""Flood one model through the chart's gateway and an activator, with default limits."""

import subprocess
import sys

import pytest

from benchmarks import overload

pytestmark = pytest.mark.soak


@pytest.mark.parametrize("scenario", overload.SCENARIOS)
def test_5000_uploads_fail_no_request_of_another_model(scenario):
    command = [sys.executable, "-m", overload.__name__, "5000", "2000000", scenario]
    result = subprocess.run(command, capture_output=True, text=True, timeout=900, check=False)
    assert result.returncode == 0, result.stdout + result.stderr
