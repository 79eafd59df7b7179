"""The running controller reports and skips invalid objects, and reconciles the others."""

import json
import logging
from pathlib import Path
from typing import Any

import pytest

from tests.apiserver import builders, fake_controllers
from tests.apiserver.replica import (
    build_config,
    build_selector_config,
    eventually,
    running_replica,
    wait_until_stable,
)
from tests.apiserver.server import ApiServer

pytestmark = pytest.mark.virtual_clock

IN_BOTH_DOMAINS = ["iris-team-a.example.com", "iris-team-a.example.org"]

ODD: dict[str, Any] = {
    "wrong type": {"predictor": {"containers": "none"}},
    "wrong type below": {"predictor": {"minReplicas": "many", "containers": [{"name": 7}]}},
    "no predictor": {"predictor": None},
    "nothing": {},
    "a list": [],
    "foreign fields": {
        "predictor": {"containers": [{"name": "kserve-container", "x": {}}]},
        "y": 1,
    },
}


def odd(name: str, spec: Any) -> dict[str, Any]:
    return {**builders.service(name), "spec": spec}


def hosts(server: ApiServer, name: str) -> list[str]:
    route = server.get("HTTPRoute", name)
    return route["spec"]["hostnames"] if route else []


def messages(caplog: pytest.LogCaptureFixture) -> list[str]:
    return [record.getMessage() for record in caplog.records]


def reasons(server: ApiServer) -> list[str]:
    return [event["reason"] for event in server.list_events()]


async def test_odd_services_do_not_stop_the_others(
    server: ApiServer, kubeconfig: Path, caplog: pytest.LogCaptureFixture
) -> None:
    """Each malformed service is reported, without an internal error or a hot loop."""
    caplog.set_level(logging.INFO, logger="ingressctl")
    for number, spec in enumerate(ODD.values()):
        server.put(odd(f"odd-{number}", spec))
    async with fake_controllers.run(server), running_replica(kubeconfig):
        server.put(builders.service("iris"))
        await eventually("iris", lambda: hosts(server, "iris"))
        work = await wait_until_stable(lambda: server.work)
        server.put(builders.service("rose"))
        await eventually("rose", lambda: hosts(server, "rose"))
        assert await wait_until_stable(lambda: server.work) - work < 40
    assert not [text for text in messages(caplog) if "internal error" in text]


async def test_an_oversized_service_fails_and_keeps_its_route(server, kubeconfig) -> None:
    def get_status():
        return server.get("InferenceService", "iris").get("status") or {}

    server.put(builders.service("iris"))
    async with fake_controllers.run(server), running_replica(kubeconfig):
        served = await eventually("iris", lambda: hosts(server, "iris"))
        container = {"name": "kserve-container", "image": "stub", "args": ["a"] * 10_000}
        server.patch(
            "InferenceService", "iris", {"spec": {"predictor": {"containers": [container]}}}
        )
        server.put(builders.service("rose", "team-b"))
        await eventually("rose", lambda: server.get("HTTPRoute", "rose", "team-b"))
        await eventually("the error", lambda: "args has 10,000 items" in json.dumps(get_status()))
        await wait_until_stable(lambda: server.work)
        assert hosts(server, "iris") == served


async def test_odd_objects_of_others_are_left_out(
    server: ApiServer, kubeconfig: Path, caplog: pytest.LogCaptureFixture
) -> None:
    caplog.set_level(logging.INFO, logger="ingressctl")
    route = {
        "apiVersion": "gateway.networking.k8s.io/v1",
        "kind": "HTTPRoute",
        "metadata": {"name": "odd", "namespace": "team-a"},
        "spec": {"rules": "none", "hostnames": 7},
    }
    server.put(route, builders.service("iris"))
    async with running_replica(kubeconfig):
        await eventually("deployment", lambda: server.get("Deployment", "iris-predictor"))
    logged = [
        record for record in caplog.records if record.getMessage() == "ignoring unreadable object"
    ]
    assert [record.keys["name"] for record in logged] == ["odd"]


async def test_invalid_configuration_keeps_the_last_valid_one(
    server: ApiServer, kubeconfig: Path, caplog: pytest.LogCaptureFixture
) -> None:
    caplog.set_level(logging.INFO, logger="ingressctl")
    async with fake_controllers.run(server), running_replica(kubeconfig):
        server.put(builders.service("iris"))
        await eventually("iris", lambda: hosts(server, "iris"))
        broken = builders.config()
        broken["data"]["ingress"] = "{not json"
        server.put(broken)
        await eventually("event", lambda: "ConfigurationRefused" in reasons(server))
        server.put(builders.service("rose"))
        await eventually("rose", lambda: hosts(server, "rose") == ["rose-team-a.example.com"])
        server.delete("ConfigMap", "inferenceservice-config", "kserve")
        server.put(builders.service("lily"))
        await eventually("lily", lambda: hosts(server, "lily") == ["lily-team-a.example.com"])
        assert hosts(server, "iris") == ["iris-team-a.example.com"]
        server.put(builders.config(additionalIngressDomains=["example.org"]))
        await eventually("mended", lambda: hosts(server, "iris") == IN_BOTH_DOMAINS)
    logged = messages(caplog)
    assert logged.count("configuration rejected; keeping the last valid configuration") == 1
    assert logged.count("configuration deleted; keeping the last valid one") == 1
    assert logged.count("configuration loaded") == 1


async def test_selecting_a_disabled_provider_is_reported_and_keeps_routes(
    server: ApiServer, kubeconfig: Path, caplog: pytest.LogCaptureFixture
) -> None:
    async with fake_controllers.run(server), running_replica(kubeconfig):
        server.put(builders.service("iris"))
        await eventually("iris", lambda: hosts(server, "iris"))
        server.put(builders.config(enableGatewayApi=False))
        await eventually("event", lambda: "ReconcileFailed" in reasons(server))
        assert hosts(server, "iris") == ["iris-team-a.example.com"]
        server.put(builders.config(additionalIngressDomains=["example.org"]))
        await eventually("mended", lambda: hosts(server, "iris") == IN_BOTH_DOMAINS)
    notes = [event["note"] for event in server.list_events()]
    assert any(
        "ingress is configured but not enabled (enabled: gateway_api)" in note for note in notes
    )
    assert not [record for record in caplog.records if "please report" in record.getMessage()]


async def test_a_template_that_fails_for_one_service_only(
    server: ApiServer, kubeconfig: Path
) -> None:
    failing = '{{ if eq .Name "bad" }}{{ slice .Name 9 }}{{ end }}'
    template = f"{failing}{{{{ .Name }}}}.{{{{ .IngressDomain }}}}"
    server.put(builders.config(domainTemplate=template))
    server.put(builders.service("bad"), builders.service("iris"), builders.service("rose"))
    async with fake_controllers.run(server), running_replica(kubeconfig):
        for name in ("iris", "rose"):
            await eventually(name, lambda name=name: hosts(server, name) == [f"{name}.example.com"])
        await eventually("workload", lambda: server.get("Deployment", "bad-predictor"))
        await wait_until_stable(lambda: server.work)
        assert hosts(server, "bad") == []
        texts = json.dumps(server.list_events("team-a"))
        assert "slice" in texts or "ReconcileFailed" in texts


async def test_a_selector_chooses_services(server: ApiServer, kubeconfig: Path) -> None:
    given = build_selector_config("team in (a,b)")
    server.put(builders.service("mine", labels={"team": "a"}), builders.service("other"))
    async with running_replica(kubeconfig, given):
        await eventually("mine", lambda: server.get("Deployment", "mine-predictor"))
        await wait_until_stable(lambda: server.work)
        assert server.get("Deployment", "other-predictor") is None
        assert "status" not in (server.get("InferenceService", "other") or {})
        server.patch("InferenceService", "other", {"metadata": {"labels": {"team": "a"}}})
        await eventually("other", lambda: server.get("Deployment", "other-predictor"))


async def test_within_namespaces_nothing_outside_is_asked_for(
    server: ApiServer, kubeconfig: Path
) -> None:
    """The exceptions are the ConfigMap and the cluster-scoped kinds that it may read."""
    given = build_config(namespaces=("team-a",), cluster_scoped=False)
    server.put(builders.service("iris"), builders.service("rose", "team-b"))
    async with running_replica(kubeconfig, given):
        await eventually("iris", lambda: server.get("Deployment", "iris-predictor"))
        await wait_until_stable(lambda: server.work)
    assert server.get("Deployment", "rose-predictor", "team-b") is None
    assert server.counts["list", "namespaces"] == 0
    assert server.places == {"team-a", "kserve"}


async def test_missing_permission_is_logged_once_and_recovers_without_a_restart(
    server: ApiServer, kubeconfig: Path, caplog: pytest.LogCaptureFixture
) -> None:
    """Nothing is pruned while routes cannot be listed."""
    caplog.set_level(logging.INFO, logger="ingressctl")
    server.forbidden.add(("list", "httproutes"))
    server.put(builders.service("iris"))
    async with fake_controllers.run(server), running_replica(kubeconfig):
        await eventually("deployment", lambda: server.get("Deployment", "iris-predictor"))
        await wait_until_stable(lambda: len(server.written))
        assert server.counts["delete", "httproutes"] == 0
        logged = messages(caplog).count(
            "access to resource is forbidden; grant get, list and watch"
        )
        server.forbidden.clear()
        await eventually("route", lambda: hosts(server, "iris"))
    assert logged == 1
