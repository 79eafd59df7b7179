"""The first Ready waits for the gateway's confirmation, or else for the settle time."""

import json
from datetime import UTC, datetime
from typing import Any

import pytest

from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, owner_of
from ingressctl.cli import plugins
from ingressctl.core.results.gateway_waits import GatewayWait
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.status import conditions
from ingressctl.plan.simulate import engine
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.writes import gateway_probes, propagation
from ingressctl.reconcile.writes.gateway_probes import GatewayProbe, ProbeResult
from ingressctl.reconcile.writes.propagation import ApplyContext
from tests.builders import inference_service
from tests.unit.reconcile.writes import plans

NOW = datetime(2026, 1, 1, tzinfo=UTC)
GATEWAY, LOCAL = "kserve/public", "knative-serving/knative-local-gateway"
YES, NO, NOTHING = (
    ProbeResult("yes", follows=True),
    ProbeResult("no", follows=False),
    ProbeResult("nothing"),
)
SERVICE: dict[str, Any] = inference_service(
    {"predictor": {"containers": [{"name": "kserve-container", "image": "m"}]}},
    name="iris",
    namespace="team-a",
    uid="1",
)


def world(**status: Any) -> Snapshot:
    """A service, its configuration and the public Gateway with this status."""
    ingress = {
        "enableGatewayApi": True,
        "kserveIngressGateway": GATEWAY,
        "ingressGateway": GATEWAY,
        "localGateway": LOCAL,
        "localGatewayService": "local.istio-system.svc.cluster.local",
        "ingressDomain": "example.com",
        "pathTemplate": "/serving/{{ .Namespace }}/{{ .Name }}",
    }
    data = {"ingress": json.dumps(ingress), "deploy": '{"defaultDeploymentMode": "Standard"}'}
    place = {"name": "inferenceservice-config", "namespace": "kserve"}
    config = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": place, "data": data}
    gateway = {
        "apiVersion": "gateway.networking.k8s.io/v1",
        "kind": "Gateway",
        "metadata": {"name": "public", "namespace": "kserve"},
        "spec": {
            "listeners": [
                {"name": "tls", "port": 443, "protocol": "HTTPS"},
                {"name": "http", "port": 8080, "protocol": "HTTP"},
            ]
        },
        "status": status,
    }
    return Snapshot.of([SERVICE, config, gateway])


def reconciled(provider: str = "gateway_api") -> ReconcileResult:
    settings = Settings(provider=provider, assume="ready")
    ran = engine.run(world(), settings, now=NOW, providers=plugins.load_providers())
    return ran.steps[0]


def asked(provider: str, probes: dict[str, str], **status: Any) -> tuple[GatewayProbe, ...]:
    reader = Reader(world(**status), Settings(), providers={})
    return gateway_probes.list_probes(reconciled(provider), reader, probes)


@pytest.mark.parametrize("provider", ["gateway_api", "istio"])
def test_public_gateways_are_asked_for_the_owners_public_hosts(provider: str) -> None:
    """Private hosts are not probed, nor the shared path host, at which other services respond."""
    probes = {GATEWAY: "10.0.0.1:80", LOCAL: "10.0.0.2:80", "other/one": "10.0.0.3:80"}
    found = asked(provider, probes)
    assert {question.address for question in found} == {"10.0.0.1:80"}
    hosts = {question.host for question in found}
    assert hosts
    assert all("iris" in host and "svc" not in host for host in hosts)


@pytest.mark.parametrize(
    ("address", "wanted"), [("10.0.0.9", "10.0.0.9:8080"), ("fd00::9", "[fd00::9]:8080")]
)
def test_an_address_may_come_from_the_gateways_status(address: str, wanted: str) -> None:
    """The port is that of the plain HTTP listener. Without one, the gateway is not probed."""
    found = asked("gateway_api", {GATEWAY: ""}, addresses=[{"value": address}])
    assert {question.address for question in found} == {wanted}
    assert asked("gateway_api", {GATEWAY: ""}) == ()


@pytest.mark.parametrize(
    ("probed", "delay", "waits"),
    [
        (None, 5.0, True),
        (None, 0.0, False),
        (NOTHING, 5.0, True),
        (NOTHING, 0.0, False),
        (YES, 5.0, False),
        (NO, 5.0, True),
        (NO, 0.0, True),
    ],
)
def test_probe_result_overrides_the_settle_delay(
    probed: ProbeResult | None, delay: float, waits: bool
) -> None:
    assert waiting(SERVICE, ApplyContext(settle=5.0, probed=probed), delay) == waits


def test_probe_result_does_not_apply_to_routes_being_written() -> None:
    context = ApplyContext(settle=5.0, probed=YES)
    assert waiting(SERVICE, context, 5.0, routed=True)


def test_unacked_xds_routes_override_a_passed_probe() -> None:
    """The probe may have reached a different gateway pod."""
    context = ApplyContext(settle=5.0, probed=YES, unacknowledged=frozenset({reconciled().ref}))
    assert waiting(SERVICE, context, 5.0)


def test_ready_service_stays_ready() -> None:
    ready = {**SERVICE, "status": {"conditions": [{"type": "IngressReady", "status": "True"}]}}
    assert not waiting(ready, ApplyContext(settle=5.0, probed=NO), 5.0)


def waiting(obj: Raw, context: ApplyContext, delay: float, *, routed: bool = False) -> bool:
    return propagation.should_delay_ready(
        obj, reconciled(), Settings(), context, delay, routed=routed
    )


def test_condition_names_the_probed_gateway_and_its_response() -> None:
    question = GatewayProbe(GATEWAY, "10.0.0.1:80", "iris.team-a.example.com")
    context = ApplyContext(
        settle=5.0, probed=gateway_probes.classify_response(question, 404, by_model=False)
    )
    status = propagation.mark_waiting(reconciled().status or {}, reconciled(), context)
    found = {item["type"]: item for item in status["conditions"]}
    for kind in ("IngressReady", "Ready"):
        assert (found[kind]["status"], found[kind]["reason"]) == ("Unknown", "GatewaySettling")
        for part in (GATEWAY, "10.0.0.1:80", "iris.team-a.example.com", "404"):
            assert part in found[kind]["message"]


def outdated(*, stored: str) -> tuple[dict[str, Any], ReconcileResult]:
    """A service whose gateway reports an earlier generation of its routes."""
    step = reconciled()
    ready = {"type": "IngressReady", "status": "Unknown", "reason": propagation.OUTDATED}
    outcome = replace(
        step.outcome, status={"conditions": [ready]}, gateway_wait=GatewayWait.CURRENT_REPORT
    )
    obj = {**SERVICE, "status": {"conditions": [{"type": "IngressReady", "status": stored}]}}
    return obj, replace(step, outcome=outcome)


def test_an_edit_does_not_turn_ready_off_while_the_gateway_reads_it() -> None:
    obj, step = outdated(stored="True")
    assert propagation.should_stay_ready(obj, step, 3.0)
    kept = propagation.keep_ready(step.status or {}, step)
    assert conditions.get_status(kept, "IngressReady") == "True"
    assert conditions.get_status(kept, "Ready") == "True"


@pytest.mark.parametrize(("stored", "delay"), [("True", 0.0), ("False", 3.0), ("Unknown", 3.0)])
def test_ready_is_not_kept_if_the_gateway_is_late_or_it_was_never_ready(
    stored: str, delay: float
) -> None:
    obj, step = outdated(stored=stored)
    assert not propagation.should_stay_ready(obj, step, delay)


def test_zero_settle_time_causes_no_delay() -> None:
    """Kubernetes timestamps are truncated to whole seconds."""
    timer = propagation.RouteTimer(SERVICE, reconciled(), world(), ApplyContext(settle=0.0), NOW)
    assert timer.compute_delay(routed=False) == 0.0


def test_a_route_that_is_neither_desired_nor_retained_causes_no_delay() -> None:
    owners = [owner_of(SERVICE).reference()]
    stale = plans.obj("HTTPRoute", "stale", written=NOW, ownerReferences=owners)
    snapshot = world().overlay([stale])
    timer = propagation.RouteTimer(SERVICE, reconciled(), snapshot, ApplyContext(settle=5.0), NOW)
    assert timer.compute_delay(routed=False) == 0.0
