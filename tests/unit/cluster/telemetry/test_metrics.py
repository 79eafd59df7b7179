"""Metrics have controller-runtime's names and are kept up to date."""

import asyncio
import json
import logging
from pathlib import Path
from unittest.mock import Mock

import aiohttp
import pytest
from prometheus_client.parser import text_string_to_metric_families

from ingressctl.api.refs import Ref
from ingressctl.cluster.controller.cache_reporter import CacheReporter
from ingressctl.cluster.telemetry import logs
from ingressctl.cluster.telemetry.health import HealthServer, ListenError
from ingressctl.cluster.telemetry.metrics import Metrics
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.reconcile.resources import kinds
from tests.apiserver import builders, fake_controllers
from tests.apiserver.replica import build_config, eventually, running_replica
from tests.apiserver.server import ApiServer

PROMISED = """
controller_runtime_reconcile_total{controller,result}
controller_runtime_reconcile_errors_total{controller}
controller_runtime_reconcile_time_seconds_count{controller}
controller_runtime_max_concurrent_reconciles{controller}
controller_runtime_active_workers{controller}
workqueue_depth{name}
workqueue_adds_total{name}
workqueue_retries_total{name}
workqueue_queue_duration_seconds_count{name}
workqueue_work_duration_seconds_count{name}
rest_client_requests_total{code,host,method}
leader_election_master_status{name}
ingressctl_route_weight{namespace,route,target}
ingressctl_route_ready{namespace,route}
ingressctl_provider_emit_seconds_count{provider}
""".split()


async def scrape(port: int, path: str = "/metrics") -> tuple[int, str]:
    url = f"http://127.0.0.1:{port}{path}"
    async with aiohttp.ClientSession() as session, session.get(url) as answer:
        return answer.status, await answer.text()


def samples(text: str) -> dict[str, float]:
    """``name{labels}`` and the sum of the values."""
    found: dict[str, float] = {}
    for family in text_string_to_metric_families(text):
        for sample in family.samples:
            name = f"{sample.name}{{{','.join(sorted(sample.labels))}}}"
            found[name] = found.get(name, 0.0) + sample.value
    return found


async def test_every_promised_name_is_kept_up(
    server: ApiServer, kubeconfig: Path, unused_tcp_port: int
) -> None:
    """Every documented metric has a value after one Ready service and one refused write."""
    server.forbidden.add(("patch", "httproutes"))
    given = build_config(metrics_port=unused_tcp_port)
    async with fake_controllers.run(server), running_replica(kubeconfig, given):
        server.put(builders.service("iris"))
        await eventually("refused", lambda: server.refused("patch", "httproutes"))
        async with asyncio.timeout(60):  # another event can reconcile it before the retry is queued
            while not samples((await scrape(unused_tcp_port))[1]).get(
                "workqueue_retries_total{name}"
            ):
                await asyncio.sleep(0.05)
        server.forbidden.clear()
        await eventually("route", lambda: server.get("HTTPRoute", "iris"))
        found = samples((await scrape(unused_tcp_port))[1])
    assert set(PROMISED) <= found.keys()
    idle = {"workqueue_depth{name}", "controller_runtime_active_workers{controller}"}
    idle |= {"controller_runtime_reconcile_errors_total{controller}"}
    idle |= {"ingressctl_route_ready{namespace,route}"}
    assert [name for name in PROMISED if not found[name] and name not in idle] == []


async def test_findings_are_counted_by_code_and_forgotten_with_their_object() -> None:
    metrics = Metrics()
    ref = Ref("g", "Kind", "ns", "x")
    found = Finding.of("IC7101", ref, object="x")
    metrics.routes.record(ref, (), False, (found, found))
    metrics.routes.record(ref._replace(name="y"), (), True, (found,))
    text = metrics.render().decode()
    assert 'ingressctl_findings{code="IC7101",level="' in text
    assert samples(text)["ingressctl_findings{code,level}"] == 3.0
    metrics.routes.forget(ref)
    assert samples(metrics.render().decode())["ingressctl_findings{code,level}"] == 1.0


async def test_readyz_reports_why_it_is_not_ready(unused_tcp_port_factory: object) -> None:
    health, scraped = (unused_tcp_port_factory() for _ in range(2))  # type: ignore[operator]
    reasons = ["the first lists are not complete"]
    probes = HealthServer(Metrics(), lambda: reasons)
    await probes.start(health_port=health, metrics_port=scraped)
    try:
        assert await scrape(health, "/healthz") == (200, "ok\n")
        assert await scrape(health, "/readyz") == (503, f"{reasons[0]}\n")
        reasons.clear()
        assert await scrape(health, "/readyz") == (200, "ok\n")
        assert (await scrape(scraped))[0] == 200
        with pytest.raises(ListenError, match=str(health)):
            await HealthServer(Metrics(), lambda: ()).start(health_port=health, metrics_port=0)
    finally:
        await probes.stop()


@pytest.fixture
def restored() -> object:
    """Restore the loggers, whose output other tests capture."""
    loggers = map(logging.getLogger, ("ingressctl", *logs.LIBRARIES))
    before = [(logger, logger.handlers[:], logger.propagate, logger.level) for logger in loggers]
    yield
    for logger, handlers, propagate, level in before:
        logger.handlers[:], logger.propagate = handlers, propagate
        logger.setLevel(level)


@pytest.mark.parametrize("name", ["aiohttp.client", "asyncio", "kubernetes.aio"])
def test_of_libraries_only_warnings_are_logged_and_in_the_same_form(
    capsys: pytest.CaptureFixture[str], restored: object, name: str
) -> None:
    logs.configure("json", "debug")
    logging.getLogger(name).info("Bearer secret")
    logging.getLogger(name).warning("odd")
    line = json.loads(capsys.readouterr().err)
    assert (line["logger"], line["level"], line["msg"]) == (name, "warning", "odd")


def test_a_line_is_one_object_with_its_keys(
    capsys: pytest.CaptureFixture[str], restored: object
) -> None:
    logs.configure("json", "info")
    log = logging.getLogger("ingressctl.test")
    log.debug("too little")
    log.info("found %s", "it", extra={"keys": {"name": "a\nb", "odd": Path("x")}})
    log.error("failed", exc_info=ValueError("why"))
    first, second = (json.loads(line) for line in capsys.readouterr().err.splitlines())
    assert (first["msg"], first["level"], first["name"]) == ("found it", "info", "a\nb")
    assert first["odd"] == "x"
    assert "ValueError: why" in second["trace"]
    assert first["ts"].endswith("Z")


def test_a_line_for_a_terminal_is_one_line(
    capsys: pytest.CaptureFixture[str], restored: object
) -> None:
    logs.configure("text", "debug")
    keys = {"name": "x", "text": "two words", "apply": ["a"], "none": ""}
    logging.getLogger("ingressctl.test").debug("reported", extra={"keys": keys})
    line = capsys.readouterr().err.strip()
    assert line.endswith('reported name=x text="two words" apply="[\\"a\\"]" none=""')
    assert "DEBUG" in line


def test_a_list_is_complete_when_it_is_so_in_every_namespace() -> None:
    metrics, resource = Metrics(), kinds.BY_IDENTITY["apps", "Deployment"]
    hearing = CacheReporter(Settings(), metrics, Mock(), None)
    samples = []
    for namespace, state in (("a", "forbidden"), ("b", "live"), ("a", "live")):
        hearing.kind(resource, namespace, state, "")
        samples += [
            sample.value for family in metrics.list_complete.collect() for sample in family.samples
        ]
    assert samples == [0, 0, 1]


def test_a_missing_crd_is_not_a_failing_list() -> None:
    metrics, resource = Metrics(), kinds.BY_IDENTITY["apps", "Deployment"]
    reporter, values = CacheReporter(Settings(), metrics, Mock(), None), []
    for state in ("absent", "forbidden", "failing", "live"):
        reporter.kind(resource, "", state, "")
        labels = {"group": "apps", "kind": "Deployment"}
        values.append(metrics.registry.get_sample_value("ingressctl_list_failing", labels))
    assert values == [0, 1, 1, 0]
