"""`up` with TLS Secrets among its files."""

import json

import aiohttp
import yaml

from tests import tls
from tests.envoy import command, local_proxy
from tests.envoy.https_gateway import AUTHORITY, wait_for_certificate
from tests.ports import allocate_port

HOST = "m-ns.example.com"
SECRET = AUTHORITY.issue_secret("gw", "cert", "*.example.com")


def write(path, *secrets):
    config, *rest = yaml.safe_load_all(local_proxy.manifest())
    ingress = json.loads(config["data"]["ingress"])
    ingress |= {"gatewayCertificates": ["gw/cert"], "httpsRedirect": True}
    config["data"]["ingress"] = json.dumps(ingress)
    path.write_text(yaml.safe_dump_all([config, *rest, *secrets]))
    return path


async def test_https_follows_the_files(tmp_path):
    path, port = write(tmp_path / "model.yaml", SECRET), allocate_port()
    async with local_proxy.running(path, https_port=port) as run:
        await run.wait_for_log(f"serving HTTPS at https://127.0.0.1:{port}")
        await wait_for_certificate(port, HOST, SECRET)
        url, headers = f"http://127.0.0.1:{run.port}/v1", {"Host": f"{HOST}:{run.port}"}
        async with aiohttp.request("GET", url, headers=headers, allow_redirects=False) as response:
            assert response.headers["Location"] == f"https://{HOST}:{port}/v1"

        rotated = AUTHORITY.issue_secret("gw", "cert", "*.example.com")
        write(path, rotated)
        await wait_for_certificate(port, HOST, rotated)
        write(path, tls.corrupt(rotated, "tls.key"))
        await run.wait_for_log("warning: Secret gw/cert cannot be used: tls.key is not a valid PEM")
        await wait_for_certificate(port, HOST, rotated)


def test_the_dump_has_no_private_key(tmp_path):
    ended = command.call("-f", str(write(tmp_path / "model.yaml", SECRET)), "--dump")
    secrets = [item for item in json.loads(ended.stdout) if item["@type"].endswith(".Secret")]
    assert [item["name"] for item in secrets] == ["public/*", "public/*.example.com"]
    for item in secrets:
        assert item["tls_certificate"]["private_key"] == {"inline_string": "[redacted]"}
    assert SECRET["data"]["tls.key"][40:80] not in ended.stdout + ended.stderr


async def test_a_redirect_without_a_certificate_is_reported(tmp_path):
    async with local_proxy.running(write(tmp_path / "model.yaml")) as run:
        await run.wait_for_log(
            "warning: requests are redirected to HTTPS, but there is no certificate"
        )


async def test_https_is_announced_only_once_there_is_a_certificate(tmp_path):
    path = write(tmp_path / "model.yaml")
    async with local_proxy.running(path, https_port=allocate_port()) as run:
        await run.wait_for_log(
            "warning: requests are redirected to HTTPS, but there is no certificate"
        )
        assert not any("serving HTTPS" in line for line in run.lines)
        write(path, SECRET)
        await run.wait_for_log("serving HTTPS at")
