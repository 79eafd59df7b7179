"""Hints for a request that matches no route."""

from datetime import UTC, datetime

import pytest

from ingressctl.api.refs import Raw
from ingressctl.core.results.outcome import Origin
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.table import Request
from ingressctl.plan.explain import no_route_hints, tracer
from ingressctl.plan.explain.model import Explanation, iter_leaves
from ingressctl.plan.manifests import overlay
from ingressctl.plan.manifests.loader import Document
from ingressctl.reconcile import registry
from tests.unit.plan.checks.objects import (
    config,
    gateway,
    http_route,
    runtime,
    service,
    standard,
    virtual_service,
)

NOW = datetime(2026, 1, 1, tzinfo=UTC)
PUBLIC = "knative-serving/knative-ingress-gateway"


def hints(host: str, *objects: Raw) -> tuple[str, ...]:
    given = (config(enableGatewayApi=True), gateway(), runtime(), *objects)
    documents = [Document(obj, Origin("x.yaml", 1)) for obj in given]
    laid = overlay.build(Snapshot({}), documents, namespace="team-a")
    return no_route_hints.diagnose(
        Request("GET", host, "/"), laid, Settings(), now=NOW, providers=registry.load_providers()
    ).hints


def test_the_nearest_served_hosts_are_named() -> None:
    objects = (standard(), service("iris-predictor"), standard("wholly-different"))
    assert hints("iriss-team-a.example.com", *objects) == (
        ("similar hosts: iris-team-a.example.com, iris-predictor-team-a.example.com"),
    )
    assert hints("nowhere.test", *objects) == (
        "4 hosts are served, but none is similar",
        "help: run ingressctl get routes -A to list them",
    )
    assert hints("nowhere.test") == ()


def test_a_service_that_waits_is_named_with_its_reason() -> None:
    condition = {"type": "PredictorReady", "status": "False", "message": "no image"}
    waiting = standard(status={"conditions": [condition]})
    assert hints("iris-team-a.example.com", waiting)[0] == (
        "InferenceService team-a/iris has no route yet: PredictorReady is False (no image); "
        "retry with --assume ready"
    )
    assert not any("no route" in text for text in hints("x-team-a.example.com", waiting))


def test_stopped_service_hint_names_the_annotation() -> None:
    condition = {"type": "PredictorReady", "status": "False", "reason": "Stopped"}
    stopped = standard(status={"conditions": [condition]})
    stopped["metadata"]["annotations"] = {
        **stopped["metadata"].get("annotations", {}),
        "serving.kserve.io/stop": "true",
    }
    assert hints("iris-team-a.example.com", stopped)[0] == (
        "InferenceService team-a/iris is stopped by the annotation serving.kserve.io/stop "
        "and has no route"
    )


REFUSING = [
    ({"hostname": "*.other.org"}, "listener http of Gateway {} admits only *.other.org"),
    (
        {"allowedRoutes": {"namespaces": {"from": "Same"}}},
        "listener http of Gateway {} allows only routes of namespace kserve",
    ),
]


@pytest.mark.parametrize(("listener", "reason"), REFUSING)
def test_host_rejected_by_a_listener_shows_the_reason_and_no_hint(
    listener: Raw, reason: str
) -> None:
    host = "shop.example.com"
    edge = gateway(**listener)
    meta = edge["metadata"]
    route = http_route("shop", "shop", host)
    route["spec"]["parentRefs"] = [{"name": meta["name"], "namespace": meta["namespace"]}]
    text = tracer.render_text(ask(host, "", edge, route))
    assert f"404: {reason.format(meta['namespace'] + '/' + meta['name'])}" in text
    assert "no route matches this host" not in text
    assert not any(host in hint for hint in hints(host, route))


def ask(host: str, via: str, *objects: Raw) -> Explanation:
    world = Snapshot.of((config(), *objects))
    return tracer.explain(Request("GET", host, "/"), world, Settings(), via=via)


def test_unknown_gateway_error_lists_the_known_gateways() -> None:
    theirs = virtual_service("shop", "shop", "shop.example.com")
    with pytest.raises(tracer.UnknownEntry, match=f"'nope'; known gateways: .*{PUBLIC}"):
        ask("shop.example.com", "nope", theirs)
    assert ask("other.example.com", PUBLIC, theirs).missed
    assert not ask("shop.example.com", PUBLIC, theirs).missed


@pytest.mark.parametrize("via", ["mesh", ""])
@pytest.mark.parametrize("end", ["", ".svc", ".svc.cluster.local", ".svc.cluster.local:80"])
def test_kubernetes_service_is_reachable_inside_the_cluster(end: str, via: str) -> None:
    found = ask(f"iris-predictor.team-a{end}", via, gateway(), service("iris-predictor"))
    assert found.private == (not via)
    assert ("Reachable only inside the cluster" in tracer.render_text(found)) == (not via)
    (leaf,) = iter_leaves(found.attempts[0])
    assert leaf.branch is not None
    assert leaf.branch.backend == "iris-predictor.team-a.svc.cluster.local:80"
    missing_one = ask(f"absent.team-a{end}", via, gateway(), service("iris-predictor"))
    assert missing_one.missed
    assert not missing_one.private
