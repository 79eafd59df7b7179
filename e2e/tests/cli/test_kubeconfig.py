"""kubectl and ingressctl accept the same kubeconfigs and present the same identity."""

import asyncio
import json
import subprocess

import pytest

from e2e.bed import go_build, programs
from ingressctl.cluster.client.connection import KubeOptions
from ingressctl.cluster.client.rest import RestClient
from tests.cli.cli_runner import run
from tests.kubeconfig.sandbox import open_sandbox
from tests.kubeconfig.scenarios import ACCEPTED, REJECTED, WITH_CLUSTER_INFO

PARTS = ()


@pytest.fixture(scope="module")
def kubectl(bed):
    program = go_build.ensure_built(programs.KUBECTL)

    def call(*arguments):
        return subprocess.run(
            [program, *arguments],
            input="",
            capture_output=True,
            text=True,
            timeout=120,
            check=False,
        )

    return call


@pytest.fixture
def sandbox(tmp_path, monkeypatch):
    with open_sandbox(tmp_path, monkeypatch) as opened:
        yield opened


@pytest.mark.parametrize("name", ACCEPTED)
def test_both_present_the_same_identity(kubectl, sandbox, name):
    scenario = ACCEPTED[name]
    sandbox.configure(*scenario.files, **scenario.env)
    # Discovery keeps the server's path prefix; `get --raw` drops it.
    result = kubectl("api-versions", *scenario.list_arguments())
    assert result.returncode == 0, result.stderr
    scenario.verify(sandbox)
    assert run("get", "routes", *scenario.list_arguments()).code == 0
    scenario.verify(sandbox)


@pytest.mark.parametrize("message", REJECTED)
def test_both_reject(kubectl, sandbox, message):
    sandbox.configure(REJECTED[message])
    assert kubectl("api-versions").returncode == 1
    assert run("get", "routes").code == 2
    assert not sandbox.api.requests


def test_both_give_a_plugin_the_same_input(kubectl, sandbox):
    sandbox.configure(WITH_CLUSTER_INFO)
    file = sandbox.directory / "exec-info"
    kubectl("api-versions")
    expected = json.loads(file.read_text())
    file.unlink()
    run("get", "routes")
    assert json.loads(file.read_text()) == expected


def test_the_api_server_sees_the_same_impersonated_user(bed, kubectl, sandbox):
    config = json.loads(bed.kubeconfig.read_text())
    config["users"][0]["user"] |= {
        "as": "jane",
        "as-uid": "7",
        "as-groups": ["a", "b"],
        "as-user-extra": {"a.io/b": ["c"]},
    }
    sandbox.configure("", config, bed.kubeconfig.read_text())

    async def review():
        async with RestClient(KubeOptions()) as client:
            path = "/apis/authentication.k8s.io/v1/selfsubjectreviews"
            return await client.send("POST", path, body={})

    expected = json.loads(kubectl("auth", "whoami", "-o", "json").stdout)["status"]
    assert expected["userInfo"]["username"] == "jane"
    assert asyncio.run(review())["status"] == expected
