"""The controller reads gateway pods, which are local servers here, or says why it cannot."""

import asyncio

import pytest
from aiohttp import web
from aiohttp.test_utils import TestServer

from benchmarks.gate_odds import START
from ingressctl.api.formats import proxy_stats, request_metrics
from ingressctl.api.formats.proxy_stats import Gateway
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.rollouts import gateway_scraper
from ingressctl.cluster.rollouts.gate_reader import GateReader
from tests.unit.api.formats.istio_stats import istio
from tests.unit.rollouts.gate_states import build_state

REF = Ref("", "", "ns", "iris")
GATEWAYS = tuple(Gateway("istio", "edge", name) for name in ("public", "local"))
STABLE = istio("requests_total", 5, host="v1.ns.svc.cluster.local")


class Cluster:
    """An API server with two Services for the same pods, and those pods. Only the first listens."""

    def __init__(self):
        self.respond, self.error = lambda: web.Response(text=STABLE), None
        self.addresses, self.reads, self.gets = ["127.0.0.1"], [], 0
        self.reader = GateReader("", client=self)
        canary, stable = ((request_metrics.select_istio_service("ns", n),) for n in ("v2", "v1"))
        self.state = replace(
            build_state(held=True),
            names={"stable": "v1"},
            series=canary,
            stable_series=stable,
            gateways=GATEWAYS,
        )

    async def get(self, path, _query=None):
        self.gets += 1
        if self.error:
            raise self.error
        if "/services/" in path:
            return {"spec": {"selector": {"app": "gateway"}}}
        pods = ({"metadata": {"uid": ip}, "status": {"podIP": ip}} for ip in self.addresses)
        return {"items": list(pods)}

    async def serve(self, request):
        self.reads.append(request.rel_url)
        response = self.respond()
        return await response if asyncio.iscoroutine(response) else response

    async def read(self):
        (result,) = (await self.reader.check(REF, self.state, START)).results
        return result


@pytest.fixture
async def cluster(monkeypatch):
    cluster, app = Cluster(), web.Application()
    app.router.add_get("/{path:.*}", cluster.serve)
    async with TestServer(app) as server:
        monkeypatch.setitem(proxy_stats.PORTS, "istio", server.port)
        yield cluster


async def test_each_pod_is_read_once_with_a_filter_and_rollouts_share_the_list(cluster):
    results = await asyncio.gather(*(cluster.read() for _ in range(5)))
    assert {result.verdict for result in results} == {"passed"}
    assert (len(cluster.reads), cluster.gets) == (5, 4)
    assert cluster.reads[0].path == "/stats/prometheus"
    assert cluster.reads[0].query == {
        "filter": r"(istio_requests_total).*(v2\.ns\.svc\.|v1\.ns\.svc\.)"
    }


async def test_an_unreachable_or_pending_pod_is_left_out(cluster):
    cluster.addresses += ["127.0.0.2", ""]
    assert (await cluster.read()).verdict == "passed"


async def test_a_stable_version_that_no_gateway_has_seen_holds_the_canary(cluster):
    cluster.respond = web.Response
    result = await cluster.read()
    assert result.verdict == "quiet"
    assert result.message.startswith("the gates have seen 0 requests to v1; send it one, or if")


@pytest.mark.parametrize(
    ("respond", "reason"),
    [
        (lambda: web.Response(status=503), "HTTP 503"),
        (lambda: web.Response(status=302, headers={"Location": "/other"}), "HTTP 302"),
        (lambda: web.Response(text="<html>"), "not the Prometheus text format"),
        (lambda: web.Response(text=STABLE * 20_000), "the response exceeds 2 MiB"),
    ],
)
async def test_a_bad_response_names_the_cause_and_the_remedy(cluster, respond, reason):
    cluster.respond = respond
    result = await cluster.read()
    assert (result.verdict, len(cluster.reads)) == ("inconclusive", 1)
    assert f"gateway edge/public: {reason}; let the controller reach their port" in result.message


async def test_a_pod_that_never_responds_times_out(cluster, monkeypatch):
    monkeypatch.setattr(gateway_scraper, "TIMEOUT_SECONDS", 0.2)
    cluster.respond = lambda: asyncio.sleep(3600)
    assert "edge/public: the request timed out; " in (await cluster.read()).message


@pytest.mark.parametrize(
    ("status", "problem"),
    [
        (
            403,
            "cannot list the pods of the gateway edge/public: the controller lacks the permission",
        ),
        (404, "no pod runs behind the Service edge/public or edge/local"),
    ],
)
async def test_a_gateway_that_cannot_be_found_names_the_chart_value(cluster, status, problem):
    cluster.error = ApiStatusError(status, "")
    result = await cluster.read()
    assert result.verdict == "inconclusive"
    assert result.message.startswith(f"{problem}; name the gateway's Service in the chart value")


async def test_a_pause_begins_with_a_baseline_and_so_does_a_new_leader(cluster):
    state, reader = replace(cluster.state, progress=build_state().progress), cluster.reader
    assert not reader.needs_baseline(REF, cluster.state)
    for _ in range(2):
        assert reader.needs_baseline(REF, state)
        assert await reader.check(REF, state, START) is None
        assert not reader.needs_baseline(REF, state)
        reader.clear()
