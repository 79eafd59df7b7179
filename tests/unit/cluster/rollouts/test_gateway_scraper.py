"""The controller reads gateway pods, which are local servers here, or says why it cannot."""

import asyncio

import pytest
from aiohttp import web
from aiohttp.test_utils import TestServer

from benchmarks.gate_odds import ERRORS, LATENCY, START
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


def count_stable(requests, **labels):
    return istio("requests_total", requests, host="v1.ns.svc.cluster.local", **labels)


class Cluster:
    """An API server with two Services for the same pods, and those pods. Only the first listens."""

    def __init__(self):
        self.respond, self.error = lambda: web.Response(text=count_stable(len(self.reads))), None
        self.addresses, self.reads, self.gets = ["127.0.0.1"], [], 0
        self.ready, self.failing_path = "False", ""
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
        if self.error and self.failing_path in path:
            raise self.error
        if "/services/" in path:
            return {"spec": {"selector": {"app": "gateway"}}}
        conditions = [{"type": "Ready", "status": self.ready}]
        pods = (
            {"metadata": {"uid": ip, "name": ip}, "status": {"podIP": ip, "conditions": conditions}}
            for ip in self.addresses
        )
        return {"items": list(pods)}

    async def serve(self, request):
        self.reads.append(request.rel_url)
        response = self.respond()
        return await response if asyncio.iscoroutine(response) else response

    async def read(self):
        (result,) = (await self.reader.check(REF, self.state, START)).results
        return result

    async def check_a_healthy_canary(self):
        host, state = (
            "v2.ns.svc.cluster.local",
            replace(self.state, progress=build_state().progress),
        )
        self.respond = lambda: web.Response(
            text=istio("requests_total", len(self.reads), host=host)
        )
        await self.reader.check(REF, state, START)
        (result,) = (await self.reader.check(REF, state, START + state.plan.interval)).results
        return result


@pytest.fixture
async def cluster(monkeypatch):
    cluster, app = Cluster(), web.Application()
    app.router.add_get("/{path:.*}", cluster.serve)
    async with TestServer(app) as server:
        monkeypatch.setitem(proxy_stats.PORTS, "istio", server.port)
        yield cluster


async def test_each_pod_is_read_once_with_a_filter_and_rollouts_share_the_list(cluster):
    verdicts = [(await cluster.read()).verdict for _ in range(5)]
    assert verdicts == ["unproven"] + ["passed"] * 4
    assert (len(cluster.reads), cluster.gets) == (5, 4)
    assert cluster.reads[0].path == "/stats/prometheus"
    assert cluster.reads[0].query == {
        "filter": r"(istio_requests_total).*(v2\.ns\.svc\.|v1\.ns\.svc\.)"
    }


@pytest.mark.parametrize(
    ("ready", "verdict", "message"),
    [("False", "passed", ""), ("True", "unproven", "cannot read the gateway's pod edge/127.0.0.2")],
)
async def test_an_unreachable_pod_is_left_out_unless_it_is_ready(cluster, ready, verdict, message):
    cluster.addresses += ["127.0.0.2", ""]
    cluster.ready = ready
    result = await cluster.check_a_healthy_canary()
    assert result.verdict == verdict
    assert message in result.message


@pytest.mark.parametrize(
    ("status", "is_required", "problem"),
    [
        (403, False, "cannot list the pods of the gateway edge/public: the controller lacks"),
        (404, True, "the gateway's Service edge/public does not exist; name every gateway's"),
        (404, False, ""),
    ],
)
async def test_one_gateway_does_not_stand_in_for_another(cluster, status, is_required, problem):
    cluster.error, cluster.failing_path = ApiStatusError(status, ""), "/services/public"
    gateways = tuple(item._replace(is_required=is_required) for item in GATEWAYS)
    cluster.state = replace(cluster.state, gateways=gateways)
    assert problem in (await cluster.read()).message
    result = await cluster.check_a_healthy_canary()
    assert result.verdict == ("inconclusive" if problem else "passed")
    assert problem in result.message


@pytest.mark.parametrize(
    ("plan", "labels", "lack"), [(ERRORS, {"code": ""}, "response codes"), (LATENCY, {}, "buckets")]
)
async def test_series_that_lack_what_a_gate_needs_hold_the_canary(cluster, plan, labels, lack):
    cluster.state = replace(cluster.state, plan=build_state(plan).plan)
    cluster.respond = lambda: web.Response(text=count_stable(len(cluster.reads), **labels))
    await cluster.read()
    result = await cluster.read()
    assert result.verdict == "inconclusive"
    assert f"{lack}; restore them in Istio's Telemetry resources" in result.message


async def test_a_stable_version_that_no_gateway_has_seen_holds_the_canary(cluster):
    cluster.respond = web.Response
    result = await cluster.read()
    assert result.verdict == "quiet"
    assert result.message.startswith("the gates have seen 0 requests to v1; send it some, or if")


@pytest.mark.parametrize(
    ("respond", "reason"),
    [
        (lambda: web.Response(status=503), "HTTP 503; let the controller reach the port"),
        (
            lambda: web.Response(status=302, headers={"Location": "/other"}),
            "HTTP 302; let the controller reach the port",
        ),
        (lambda: web.Response(text="<html>"), "not the Prometheus text format; let the"),
        (
            lambda: web.Response(text=count_stable(1) * 20_000),
            "the response exceeds 2 MiB; drop labels",
        ),
        (
            lambda: web.Response(text="a 1\n" * 10_001),
            "the response exceeds 10,000 lines; drop labels",
        ),
    ],
)
async def test_a_bad_response_names_the_cause_and_the_remedy(cluster, respond, reason):
    cluster.respond = respond
    result = await cluster.read()
    assert (result.verdict, len(cluster.reads)) == ("inconclusive", 1)
    assert f"gateway edge/public: {reason}" in result.message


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
    assert result.message.startswith(f"{problem}; name every gateway's Service in the chart value")


async def test_a_pause_begins_with_a_baseline_and_so_does_a_new_leader(cluster):
    state, reader = replace(cluster.state, progress=build_state().progress), cluster.reader
    assert not reader.needs_baseline(REF, cluster.state)
    for _ in range(2):
        assert reader.needs_baseline(REF, state)
        assert await reader.check(REF, state, START) is None
        assert not reader.needs_baseline(REF, state)
        reader.clear()
