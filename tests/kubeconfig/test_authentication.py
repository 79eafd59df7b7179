"""Exec plugins, legacy auth providers and credential renewal."""

import asyncio
import json
import os
import pty
import subprocess
import sys

import pytest

from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.connection import ClusterAccessError, KubeOptions, connect
from ingressctl.cluster.client.kubeconfig import configuration, credentials
from ingressctl.cluster.client.rest import RestClient, TransportError
from tests.cli.cli_runner import run
from tests.kubeconfig import scenarios
from tests.kubeconfig.sandbox import build_config, build_exec, format_credential
from tests.kubeconfig.scenarios import AS_DEV, DEV, PROD, expect_token

PAST = "2000-01-01T00:00:00Z"


def build_shell_plugin(script, **fields):
    return build_config(build_exec(command="sh", args=["-c", script], **fields))


@pytest.mark.parametrize("visible", [True, False])
async def test_plugin_stderr(sandbox, capfd, visible):
    sandbox.configure(build_shell_plugin("echo please log in >&2; $directory/plugin"))
    await connect(KubeOptions(use_terminal=visible))
    assert ("please log in" in capfd.readouterr().err) == visible


def test_a_hanging_plugin_times_out(sandbox):
    sandbox.configure(build_shell_plugin("sleep 600; true"))
    result = run("get", "routes", "--request-timeout", "200ms")
    assert result.code == 2
    assert "timed out after 0.2 s" in result.err


async def test_plugin_output_is_limited(sandbox):
    sandbox.configure(build_shell_plugin("head -c 2000000 /dev/zero"))
    with pytest.raises(ClusterAccessError, match="output exceeds"):
        await connect(KubeOptions())


@pytest.mark.slow
def test_an_interactive_plugin_reads_the_terminal(sandbox, tmp_path):
    script = 'read reply; test "$reply" = 123 && $directory/plugin'
    sandbox.configure(build_shell_plugin(script, interactiveMode="Always"))
    keyboard, terminal = pty.openpty()
    with open(keyboard, "wb"), open(terminal, "rb") as stdin:
        os.write(keyboard, b"123\n")
        command = [sys.executable, "-m", "ingressctl", "get", "routes"]
        subprocess.run(command, stdin=stdin, check=True, timeout=120)
    assert json.loads((tmp_path / "exec-info").read_text())["spec"] == {"interactive": True}


async def test_a_plugin_gets_cluster_info_and_runs_once(sandbox, tmp_path):
    sandbox.configure(scenarios.WITH_CLUSTER_INFO)
    for _ in range(2):
        await connect(KubeOptions())
    assert (tmp_path / "runs").read_text() == "run\n"
    assert json.loads((tmp_path / "exec-info").read_text())["spec"]["cluster"] == {
        "server": sandbox.values["server"],
        "tls-server-name": "api.test",
        "certificate-authority-data": sandbox.values["authority"],
        "config": {"audience": 7},
    }


async def test_concurrent_requests_share_one_renewal(sandbox, tmp_path, monkeypatch):
    monkeypatch.setattr(configuration, "RETRY_SECONDS", 0)
    output = tmp_path / "token.json"
    output.write_text(format_credential(token="old", expirationTimestamp=PAST))
    sandbox.configure(build_config(build_exec()))
    async with RestClient(KubeOptions()) as client:
        output.unlink()
        failed = await asyncio.gather(
            *(client.get("/apis") for _ in range(4)), return_exceptions=True
        )
        assert [type(error) for error in failed] == [TransportError] * 4
        (tmp_path / "cert.json").rename(output)
        await asyncio.gather(*(client.get("/apis") for _ in range(4)))
    assert sandbox.api.requests == [scenarios.AS_CLIENT] * 4
    assert (tmp_path / "runs").read_text() == "run\n" * 3


async def test_a_token_file_is_reread_and_may_be_briefly_missing(sandbox, tmp_path, monkeypatch):
    monkeypatch.setattr(credentials, "FILE_REFRESH_SECONDS", -1)
    sandbox.configure(build_config({"tokenFile": "token"}))
    async with RestClient(KubeOptions()) as client:
        (tmp_path / "token").write_text("new\n")
        await client.get("/apis")
        (tmp_path / "token").unlink()
        await client.get("/apis")
    assert sandbox.api.requests == [expect_token("new")] * 2


@pytest.mark.parametrize(
    "files", [[PROD, DEV], [build_config({"token": "prod"}, {"server": "$server/prod"})]]
)
async def test_a_reload_never_sends_the_token_of_another_cluster(sandbox, files):
    sandbox.configure(DEV)
    sandbox.api.rejected.append(AS_DEV)
    async with RestClient(KubeOptions()) as client:
        sandbox.configure(*files)
        with pytest.raises(ApiStatusError, match="401"):
            await client.get("/apis")
    assert all(identity == AS_DEV for identity in sandbox.api.requests)


async def test_a_rejected_watch_renews_the_credentials(sandbox, tmp_path):
    sandbox.configure(build_config(build_exec()))
    sandbox.api.rejected.append(expect_token("plugin"))
    async with RestClient(KubeOptions()) as client:
        (tmp_path / "token.json").write_text(format_credential(token="new"))
        with pytest.raises(ApiStatusError, match="401"):
            await anext(client.watch("/apis", {}, idle_timeout=60))
        await client.get("/apis")
    assert sandbox.api.requests == [expect_token("plugin"), expect_token("new")]


async def test_oidc_refresh_verifies_the_issuer_and_rotates_the_refresh_token(sandbox):
    token = scenarios.build_id_token(1)
    sandbox.api.body = {
        "token_endpoint": "https://api.test/token",
        "id_token": token,
        "refresh_token": "second",
    }
    config = {"idp-issuer-url": "https://api.test", "refresh-token": "first"}
    sandbox.configure(build_config(scenarios.build_oidc(config)), HTTPS_PROXY="socks5://$socks")
    with pytest.raises(ClusterAccessError, match="certificate verify failed"):
        await connect(KubeOptions())
    config["idp-certificate-authority-data"] = "$authority"
    sandbox.configure(build_config(scenarios.build_oidc(config)))
    async with RestClient(KubeOptions()) as client:
        await client.get("/apis")
    assert sandbox.api.requests[-1] == expect_token(token)
    assert [form.rpartition("=")[2] for form in sandbox.api.forms] == ["first", "second"]


async def test_an_expired_gcp_token_is_renewed(sandbox, tmp_path):
    issued = {"access_token": "new", "token_expiry": "2200-01-01T00:00:00Z"}
    (tmp_path / "gcp").write_text(json.dumps({"credential": issued}))
    config = {
        "access-token": "old",
        "expiry": PAST,
        "cmd-path": "cat",
        "cmd-args": "$directory/gcp",
    }
    sandbox.configure(build_config({"auth-provider": {"name": "gcp", "config": config}}))
    assert (await connect(KubeOptions())).configuration.api_key == {"BearerToken": "Bearer new"}
