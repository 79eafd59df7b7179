"""The arguments of `ingressctl activator`."""

from __future__ import annotations

import subprocess

import pytest

from ingressctl.proxy.local.envoy import find_binary
from tests.cli.cli_runner import run


def test_envoy_accepts_the_written_configuration(tmp_path_factory):
    directory = tmp_path_factory.mktemp("run")
    assert run("activator", "--run-dir", directory, "--write-envoy-config").code == 0
    path = directory / "envoy.json"
    subprocess.run([find_binary(), "--mode", "validate", "--config-path", path], check=True)
    assert all(f'"portValue": {port}' in path.read_text() for port in (8012, 8013))


@pytest.mark.parametrize(
    ("flags", "message"),
    [
        (["--run-dir", "/missing"], "error: --run-dir: /missing is not a directory"),
        (["--run-dir", ".", "--compat", "best"], "error: --compat"),
        (["--run-dir", "."], "pass --kubeconfig"),
    ],
)
def test_bad_flags_are_refused(flags, message):
    result = run("activator", *flags)
    assert result.code == 2
    assert message in result.err
