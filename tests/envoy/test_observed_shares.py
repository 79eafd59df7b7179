"""The requests that `up` prints reach their tags, and `canary status` observes them."""

import asyncio
import contextlib
import json
import shlex

import aiohttp
import pytest
import yaml
from aiohttp import test_utils, web

from ingressctl.proxy.local import backends, bootstrap
from tests.cli.canary_manifests import STANDARD
from tests.cli.cli_runner import run
from tests.cli.compare_servers import serve
from tests.cli.probe_gateways import route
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


def read_tag_commands(session):
    """Return the curl command that `up` has printed for each tag."""
    lines = (line.removeprefix("tag ") for line in session.lines if line.startswith("tag "))
    return dict(line.split(" of iris: ", 1) for line in lines)


@contextlib.asynccontextmanager
async def serve_traffic(path):
    """Yield the address of the metrics of an `up` whose requests go 3:1 to stable and blue."""
    async with running(path) as session:
        await session.wait_for_log("tag stable")
        commands = read_tag_commands(session)
        for command in commands.values():  # a backend's counters appear with its first request
            await send(command)
        traffic = [commands["blue"], *[commands["stable"]] * 3]
        async with serve_metrics(session.up, traffic) as metrics:
            yield f"127.0.0.1:{metrics.port}"


async def observe(path, *flags, code=0):
    """Return the observed percentages of stable, blue and green."""
    done = await asyncio.to_thread(run, "canary", "iris", "-f", path, "-o", "json", *flags)
    assert done.code == code, done.err
    return [item["observed"] for item in json.loads(done.out)["variants"]]


@pytest.fixture
def path(tmp_path):
    (tmp_path / "model.yaml").write_text(STANDARD)
    return tmp_path / "model.yaml"


async def test_the_printed_request_of_each_tag_reaches_its_variant(path):
    async with running(path) as session:
        await session.wait_for_log("tag stable")
        reached = {tag: await send(command) for tag, command in read_tag_commands(session).items()}
    assert reached == {"stable": "stable", "blue": "blue", "green": "green"}


async def test_shares_are_observed_in_envoy(path):
    async with serve_traffic(path) as address:
        shares = await observe(path, "--envoy-url", f"http://{address}", "--window", "1ms")
    assert shares == [75, 25, 0]


async def test_a_url_without_envoys_statistics_is_an_error(path):
    async with serve(route(())) as address:
        assert await observe(path, "--envoy-url", f"http://{address}", code=2) == [None] * 3


async def test_prometheus_shows_shares_and_no_error_rate_for_an_idle_variant(path):
    async with serve_traffic(path) as address:
        with running_prometheus(path.parent, address) as url:
            flags = ("--prometheus-url", url)
            async with asyncio.timeout(TIMEOUT_SECONDS):
                while None in await observe(path, *flags):
                    await asyncio.sleep(0.5)
            # The first counts may have appeared between the queries for two variants.
            shares = await observe(path, *flags)
            done = await asyncio.to_thread(run, "canary", "iris", "-f", path, *flags)
    assert shares[0] > shares[1] > shares[2] == 0
    titles, stable, _, idle = (line.split() for line in done.out.splitlines()[2:6])
    assert (stable[titles.index("ERRORS")], idle[titles.index("ERRORS")]) == ("0%", "-")


def build_mirrored_service():
    """Return the service with a timeout of one second, and both canaries only as mirrors."""
    service = yaml.safe_load(STANDARD)
    service["metadata"]["annotations"]["ingressctl.dev/mirror"] = "blue,green"
    service["spec"]["predictor"]["timeout"] = 1
    for canary in service["spec"]["canary"]:
        canary["trafficPercent"] = 0
    return service


@pytest.mark.slow
async def test_rejected_and_hanging_shadow_requests_are_measured(tmp_path):
    async def reject(_):
        return web.Response(status=400)

    async def hang(_):
        await asyncio.Event().wait()

    (path := tmp_path / "model.yaml").write_text(yaml.safe_dump(build_mirrored_service()))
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
