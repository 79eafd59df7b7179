"""The requests that `up` prints reach their tags, and `canary status` observes them."""

from __future__ import annotations

import asyncio
import contextlib
import json
import shlex

import aiohttp
import pytest
from aiohttp import test_utils, web

from ingressctl.proxy.local import backends, bootstrap
from tests.cli.canary_manifests import STANDARD, annotate
from tests.cli.cli_runner import run
from tests.cli.compare_servers import serve
from tests.envoy.local_proxy import TIMEOUT_SECONDS, running
from tests.prometheus import running_prometheus


async def send(command):
    """Send the request of a curl command and return the variant that responded."""
    _, _, url, *flags, _, body = shlex.split(command)
    headers = dict(header.split(": ") for header in flags[1::2])
    async with aiohttp.request("POST", url, headers=headers, data=body) as response:
        await response.read()
        return response.headers.get("X-Ingressctl-Variant")


def serve_metrics(up, commands):
    """Expose Envoy's statistics over TCP, and send the requests before each scrape."""
    socket = str(bootstrap.get_admin_socket(up._gateway.envoy.directory))

    async def scrape(request):
        for command in commands:
            await send(command)
        async with (
            aiohttp.ClientSession(connector=aiohttp.UnixConnector(socket)) as session,
            session.get(f"http://localhost{request.path_qs}") as response,
        ):
            return web.Response(text=await response.text())

    app = web.Application()
    app.router.add_get("/stats/prometheus", scrape)
    return test_utils.TestServer(app)


async def test_shares_are_observed_in_envoy_and_in_prometheus(tmp_path):
    path = tmp_path / "model.yaml"
    path.write_text(STANDARD)

    async def observe(*flags, code=0):
        done = await asyncio.to_thread(run, "canary", "iris", "-f", path, "-o", "json", *flags)
        assert done.code == code, done.err
        return [item["observed"] for item in json.loads(done.out)["variants"]]

    async with contextlib.AsyncExitStack() as stack:
        session = await stack.enter_async_context(running(path))
        await session.wait_for_log("tag stable")
        commands = {}
        for line in (line for line in session.lines if line.startswith("tag ")):
            tag, _, command = line.removeprefix("tag ").partition(" of iris: ")
            assert await send(command) == tag
            commands[tag] = command
        traffic = [commands["blue"], *[commands["stable"]] * 3]
        metrics = await stack.enter_async_context(serve_metrics(session.up, traffic))
        address = f"127.0.0.1:{metrics.port}"
        assert await observe("--envoy-url", f"http://{address}", "--window", "1ms") == [75, 25, 0]
        assert await observe("--envoy-url", f"http://{address}/other", code=2) == [None] * 3
        url = stack.enter_context(running_prometheus(tmp_path, address))
        async with asyncio.timeout(TIMEOUT_SECONDS):
            while None in (shares := await observe("--prometheus-url", url)):
                await asyncio.sleep(0.5)
        assert shares[0] > shares[1] > shares[2] == 0
        done = await asyncio.to_thread(run, "canary", "iris", "-f", path, "--prometheus-url", url)
        titles, stable, _, idle = (line.split() for line in done.out.splitlines()[2:6])
        assert (stable[titles.index("ERRORS")], idle[titles.index("ERRORS")]) == ("0%", "-")


@pytest.mark.slow
async def test_rejected_and_hanging_shadow_requests_are_measured(tmp_path):
    async def reject(_):
        return web.Response(status=400)

    async def hang(_):
        await asyncio.Event().wait()

    text = STANDARD.replace(": 20 ", ": 0 ").replace(": 10\n", ": 0\n")
    text = text.replace("minReplicas: 3", "timeout: 1")
    (path := tmp_path / "model.yaml").write_text(
        annotate(text, "ingressctl.dev/mirror: blue,green")
    )
    async with contextlib.AsyncExitStack() as stack:
        assigned = [
            backends.parse(f"iris-{name}-predictor={await stack.enter_async_context(serve(model))}")
            for name, model in (("blue", reject), ("green", hang))
        ]
        session = await stack.enter_async_context(running(path, backends=tuple(assigned)))
        command = f"curl -i http://127.0.0.1:{session.port} -H 'Host: iris-demo.example.com' -d 1"
        metrics = await stack.enter_async_context(serve_metrics(session.up, [command]))
        url = stack.enter_context(running_prometheus(tmp_path, f"127.0.0.1:{metrics.port}"))
        words = ("canary", "iris", "-f", path, "-o", "json", "--prometheus-url", url)
        async with asyncio.timeout(TIMEOUT_SECONDS):
            while True:
                done = await asyncio.to_thread(run, *words)
                stable, blue, green = json.loads(done.out)["variants"]
                if blue["clientErrorRate"] == 1 and green["p99Seconds"]:
                    break
                await asyncio.sleep(0.5)
    assert (stable["clientErrorRate"], green["clientErrorRate"]) == (0, 0)
    assert (green["errorRate"], green["p99Seconds"]) == (1, 3600)
