"""The arguments of `ingressctl activator`."""

import asyncio
import subprocess
import sys

import pytest

from ingressctl.proxy.local.envoy import find_binary
from tests.apiserver.server import ApiServer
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


@pytest.mark.slow
async def test_a_directory_that_cannot_hold_the_socket_is_refused(tmp_path):
    directory = tmp_path / ("long" * 30)
    directory.mkdir()
    async with ApiServer() as api:
        api.kubeconfig(tmp_path / "kubeconfig")
        process = await asyncio.create_subprocess_exec(
            *(sys.executable, "-m", "ingressctl", "activator", f"--run-dir={directory}"),
            f"--kubeconfig={tmp_path / 'kubeconfig'}",
            *(f"--{name}-port=0" for name in ("health", "metrics", "stats")),
            stderr=subprocess.PIPE,
        )
        _, err = await process.communicate()
    assert process.returncode == 2, err
    assert b"choose another --run-dir" in err
