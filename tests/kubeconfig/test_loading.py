"""The controller's client and the read-only commands interpret a kubeconfig as kubectl does."""

import os

import pytest
import uvloop
from kubernetes.aio.config import incluster_config

from ingressctl.cluster.client import lister
from ingressctl.cluster.client.connection import ClusterAccessError, KubeOptions, connect
from ingressctl.cluster.client.rest import RestClient
from tests import tiers
from tests.cli.cli_runner import run
from tests.kubeconfig.sandbox import build_config
from tests.kubeconfig.scenarios import ACCEPTED, DEV, REJECTED


async def send_request(choice):
    async with RestClient(choice) as client:
        await client.get("/apis")


@pytest.mark.parametrize("name", ACCEPTED)
def test_accepted(sandbox, name):
    scenario = ACCEPTED[name]
    sandbox.configure(*scenario.files, **scenario.env)
    uvloop.run(send_request(KubeOptions(**scenario.flags)))
    scenario.verify(sandbox)
    lister.list_objects([], KubeOptions(**scenario.flags), seconds=60)
    scenario.verify(sandbox)


@pytest.mark.parametrize("message", REJECTED)
def test_rejected(sandbox, message):
    sandbox.configure(REJECTED[message])
    result = run("get", "routes")
    assert result.code == 2
    assert message in " ".join(result.err.split())
    assert "s3cret" not in result.err
    assert not sandbox.api.requests


@pytest.mark.parametrize(
    "command", tiers.sample(["get routes", "check", "describe isvc/a", "graph ig/a"])
)
def test_commands_use_the_first_file(sandbox, command):
    scenario = ACCEPTED["first current-context wins"]
    sandbox.configure(*scenario.files)
    run(*command.split())
    scenario.verify(sandbox)


async def test_credentials_are_not_sent_over_the_network_in_clear_text(sandbox):
    sandbox.configure(build_config(cluster={"server": "http://api.test"}))
    assert not (await connect(KubeOptions())).configuration.api_key


async def test_a_pipe_can_be_loaded_twice(sandbox):
    sandbox.configure(build_config(cluster={"certificate-authority": "$directory/api.test"}))
    reader, writer = os.pipe()
    with open(writer, "wb") as file:
        file.write((sandbox.directory / "config0").read_bytes())
    with open(reader, "rb"):
        for _ in range(2):
            await send_request(KubeOptions(kubeconfig=f"/dev/fd/{reader}"))
    assert len(sandbox.api.requests) == 2


async def test_the_service_account_is_only_a_fallback(sandbox, monkeypatch, tmp_path):
    monkeypatch.setattr(incluster_config, "SERVICE_TOKEN_FILENAME", str(tmp_path / "token"))
    monkeypatch.setattr(incluster_config, "SERVICE_CERT_FILENAME", str(tmp_path / "api.test"))
    (tmp_path / "namespace").write_text("team\n")
    sandbox.configure("", KUBERNETES_SERVICE_HOST="::1", KUBERNETES_SERVICE_PORT="6443")
    connection = await connect(KubeOptions())
    assert (connection.configuration.host, connection.namespace) == ("https://[::1]:6443", "team")
    assert connection.configuration.api_key == {"BearerToken": "Bearer file"}
    for choice in (KubeOptions(kubeconfig=str(tmp_path / "typo")), KubeOptions(context="typo")):
        with pytest.raises(ClusterAccessError, match="typo"):
            await connect(choice)
    sandbox.configure(DEV)
    assert (await connect(KubeOptions())).configuration.host == sandbox.values["server"]
