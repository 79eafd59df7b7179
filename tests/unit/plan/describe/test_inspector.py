"""`describe` finds an object's ownership chain and the root cause of a failure."""

from datetime import UTC, datetime
from typing import Any

import pytest

from ingressctl.api.refs import Ref, ref_of
from ingressctl.cli.output import describe_format
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.describe import inspector, owner_chain, ready_state
from ingressctl.reconcile import registry
from tests.unit.plan.describe import owner_chains
from tests.unit.plan.describe.owner_chains import build_object, ready

NOW = datetime(2026, 5, 1, 12, 5, tzinfo=UTC)
KNATIVE = "serving.knative.dev/v1"


def describe(obj: dict[str, Any], *others: dict[str, Any]) -> inspector.Description:
    return inspector.describe(
        obj,
        Snapshot.of([obj, *others]),
        Settings(),
        now=NOW,
        providers=registry.load_providers(),
    )


def text(description: inspector.Description) -> list[str]:
    return list(describe_format.format_lines(description, now=NOW))


def test_the_deepest_object_that_is_not_ready_is_the_first_cause() -> None:
    objects = owner_chains.build_stuck_canary()
    description = describe(objects[0], *objects[1:])
    assert description.cause is not None
    assert str(description.cause.ref) == "Pod a/m-two-predictor-1-x"
    first, remedy = text(description)[:2]
    assert first == (
        "InferenceService a/m is not ready: Pod a/m-two-predictor-1-x: ImagePullBackOff: "
        "container storage-initializer: no such image"
    )
    assert remedy == "  help: kubectl -n a describe pod m-two-predictor-1-x"


def test_an_error_of_the_service_precedes_a_failed_canary() -> None:
    ingress = '{"ingressGateway": "a/b", "domainTemplate": "{{ .Labels.team }}.org"}'
    config = {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": "inferenceservice-config", "namespace": "kserve"},
        "data": {"ingress": ingress},
    }
    description = describe(*owner_chains.build_stuck_canary(), config)
    assert description.cause is not None
    assert "domainTemplate" in description.cause.message


def test_ready_object_has_no_cause_despite_failing_children() -> None:
    objects = owner_chains.build_stuck_canary()
    objects[0]["status"] = ready("True")
    description = describe(objects[0], *objects[1:])
    assert description.cause is None
    assert text(description)[0] == "InferenceService a/m is ready"


def test_ingress_not_configured_leads_down_to_the_ingress() -> None:
    """Knative reports this reason if no controller has reconciled the KIngress."""
    isvc = owner_chains.service(**ready("False", "IngressNotConfigured"))
    ksvc = build_object(KNATIVE, "Service", "m-predictor", owner=isvc,
                status=ready("Unknown", "IngressNotConfigured"))  # fmt: skip
    route = build_object(KNATIVE, "Route", "m-predictor", owner=ksvc,
                 status=ready("Unknown", "IngressNotConfigured"))  # fmt: skip
    king = build_object(
        "networking.internal.knative.dev/v1alpha1", "Ingress", "m-predictor", owner=route
    )
    first, remedy = text(describe(isvc, ksvc, route, king, owner_chains.RUNTIME))[:2]
    assert first == (
        "InferenceService a/m is not ready: KIngress a/m-predictor: NoStatus: no controller has "
        "written its status yet"
    )
    assert remedy == "  help: check that the KIngress controller is running and read its logs"


def test_owner_chain_leads_to_the_root_object() -> None:
    isvc = owner_chains.service(**ready("True"))
    vs = build_object("networking.istio.io/v1", "VirtualService", "m", owner=isvc,
              metadata={"managedFields": [
                  {"manager": "manager", "operation": "Update", "time": "2026-05-01T12:00:00Z"},
                  {"manager": "istiod", "operation": "Update", "subresource": "status"},
              ]},
              spec={"hosts": ["m.x.org"], "gateways": ["b/gate", "mesh"], "http": []})  # fmt: skip
    gate = {"apiVersion": "networking.istio.io/v1", "kind": "Gateway",
            "metadata": {"name": "gate", "namespace": "b", "uid": "g"},
            "spec": {"selector": {}, "servers": []}}  # fmt: skip
    description = describe(vs, isvc, gate)
    shown = text(description)
    assert shown[0].startswith("VirtualService a/m does not report readiness")
    assert "Managed by:  manager, istiod (status)" in shown
    assert "Owned by:    InferenceService a/m" in shown
    assert shown[-3:] == [
        "  ++ InferenceService a/m",
        "       VirtualService a/m",
        "         Gateway b/gate",
    ]


def test_an_owner_that_cannot_be_read_is_named() -> None:
    isvc = owner_chains.service()
    deployment = build_object(
        "apps/v1", "Deployment", "d", owner=isvc, status=ready("True", kind="x")
    )
    description = describe(deployment)
    assert [str(node.ref) for node in description.owners] == ["InferenceService a/m"]
    assert description.owners[0].obj is None


def test_a_virtual_service_of_another_namespace_is_found_by_label() -> None:
    route = build_object(KNATIVE, "Route", "r", status=ready("True"))
    labels = {"serving.knative.dev/route": "r", "serving.knative.dev/routeNamespace": "a"}
    vs = build_object("networking.istio.io/v1", "VirtualService", "far", metadata={
        "namespace": "istio", "labels": labels,
    }, spec={})  # fmt: skip
    world = Snapshot.of([route, vs])
    assert owner_chain.list_owners(vs, world) == (ref_of(route),)
    assert [node.ref for node in owner_chain.build_tree(route, world).walk()] == [
        ref_of(route),
        ref_of(vs),
    ]


def test_owners_in_a_circle_end() -> None:
    one = build_object("v1", "Service", "one")
    two = build_object("v1", "Service", "two", owner=one)
    one["metadata"]["ownerReferences"] = [
        {"apiVersion": "v1", "kind": "Service", "name": "two", "uid": "Service-two",
         "controller": True}
    ]  # fmt: skip
    world = Snapshot.of([one, two])
    assert len(list(owner_chain.build_tree(one, world).walk())) == 2
    assert owner_chain.list_owners(one, world) == (ref_of(two), ref_of(one))


def test_split_shows_desired_and_served_shares() -> None:
    """The route still has the old weights, and the canary's Deployment has failed."""
    objects = owner_chains.build_stuck_canary()
    refs = [{"name": "m-predictor", "port": 80, "weight": 100}]
    gateway = {
        "apiVersion": "gateway.networking.k8s.io/v1", "kind": "Gateway",
        "metadata": {"name": "g", "namespace": "a", "uid": "g"},
        "spec": {"gatewayClassName": "c",
                 "listeners": [{"name": "h", "port": 80, "protocol": "HTTP"}]},
    }  # fmt: skip
    route = build_object("gateway.networking.k8s.io/v1", "HTTPRoute", "m", owner=objects[0],
                 spec={"hostnames": ["m.x.org"], "parentRefs": [{"name": "g"}],
                       "rules": [{"backendRefs": refs}]},
                 status={"parents": [ready("True", kind="Accepted")]})  # fmt: skip
    description = describe(objects[0], *objects[1:], route, gateway)
    shown = text(description)
    place = shown.index("Split:")
    assert [" ".join(line.split()) for line in shown[place + 2 : place + 5]] == [
        "stable m-predictor 90% 100% Ready",
        "two m-two-predictor 10% 0% Failed (ImagePullBackOff)",
        "two: ImagePullBackOff: container storage-initializer: no such image",
    ]
    route["status"] = {"parents": [ready("False", "NoMatchingParent", kind="Accepted")]}
    refused = describe(objects[0], *objects[1:], route, gateway)
    assert [share.served for share in refused.splits[0].shares] == [None, None]


def test_knative_traffic_shows_desired_and_served_shares() -> None:
    ksvc = build_object(
        KNATIVE, "Service", "s",
        spec={"traffic": [
            {"revisionName": "s-1", "percent": 70},
            {"latestRevision": True, "percent": 30, "tag": "next"},
        ]},
        status={
            **ready("True"),
            "latestCreatedRevisionName": "s-3",
            "url": "http://s.x.org",
            "traffic": [
                {"revisionName": "s-1", "percent": 80},
                {"revisionName": "s-2", "latestRevision": True, "percent": 20, "tag": "next",
                 "url": "http://next-s.x.org"},
            ],
        },
    )  # fmt: skip
    failed = build_object(
        KNATIVE, "Revision", "s-2", owner=ksvc, status=ready("False", "ExitCode1")
    )
    shown = text(describe(ksvc, failed))
    place = shown.index("Split:")
    assert [" ".join(line.split()) for line in shown[place + 2 : place + 5]] == [
        "s-1 s-1 70% 80% -",
        "next s-2 30% 20% Failed (ExitCode1)",
        "next: ExitCode1",
    ]
    assert "  http://next-s.x.org (#next)" in shown


def test_paused_annotation_is_shown() -> None:
    isvc = owner_chains.service(**ready("True"))
    isvc["metadata"]["annotations"]["ingressctl.dev/paused"] = "true"
    assert "Paused:      ingressctl.dev/paused: true" in text(describe(isvc))


def test_a_foreign_object_in_the_way_is_the_cause() -> None:
    """No child has failed, so the cause comes from the service's own reconcile."""
    isvc = owner_chains.service(**ready("Unknown"))
    backend = {"service": {"name": "shop", "port": {"number": 80}}}
    foreign = build_object("networking.k8s.io/v1", "Ingress", "m", spec={"defaultBackend": backend})
    deployments = [
        build_object(
            "apps/v1", "Deployment", name, owner=isvc, status=ready("True", kind="Available")
        )
        for name in ("m-predictor", "m-two-predictor")
    ]
    description = describe(isvc, foreign, *deployments, owner_chains.RUNTIME)
    assert description.cause is not None
    assert (description.cause.reason, description.cause.ref) == (
        "IC5101",
        Ref("networking.k8s.io", "Ingress", "a", "m"),
    )
    assert "delete the existing object" in description.cause.help


def test_missing_children_appear_in_the_tree() -> None:
    isvc = owner_chains.service(**ready("Unknown"))
    description = describe(isvc, owner_chains.RUNTIME)
    lacking = {node.ref.name for node in description.node.walk() if node.obj is None}
    assert "m-predictor" in lacking


@pytest.mark.parametrize(
    ("kind", "status", "state"),
    [
        ("Deployment", {}, ready_state.NO_STATUS),
        ("Pod", {"phase": "Succeeded"}, ready_state.READY),
        (
            "Pod",
            {"containerStatuses": [{"name": "c", "state": {"waiting": {"reason":
             "ContainerCreating"}}}], **ready("False", "ContainersNotReady")},
            ready_state.ReadyState("False", "ContainersNotReady"),
        ),
        (
            "Pod",
            {"containerStatuses": [{
                "name": "c",
                "state": {"waiting": {"reason": "CrashLoopBackOff", "message": "back-off"}},
                "lastState": {"terminated": {"message": "no module named x\n"}},
            }]},
            ready_state.ReadyState("False", "CrashLoopBackOff", "container c: no module named x"),
        ),
        (
            "Pod",
            ready("False", "Unschedulable", "0/3 nodes", kind="PodScheduled"),
            ready_state.ReadyState("False", "Unschedulable", "0/3 nodes"),
        ),
    ],
)  # fmt: skip
def test_ready_state_is_derived_from_the_status(
    kind: str, status: dict[str, Any], state: ready_state.ReadyState
) -> None:
    group = "apps/v1" if kind == "Deployment" else "v1"
    assert ready_state.get_state(build_object(group, kind, "x", status=status)) == state


@pytest.mark.parametrize(
    ("message", "summary"),
    [
        (
            'Traceback:\n  File "a.py", line 1\n    load()\nOSError: no\nmodel\n',
            "OSError: no model",
        ),
        ('Traceback:\n  File "a.py"', 'Traceback: File "a.py"'),
        ("panic: no model\nexit 2", "panic: no model exit 2"),
    ],
)
def test_a_termination_message_takes_one_line(message, summary):
    container = {"name": "c", "state": {"terminated": {"exitCode": 1, "message": message}}}
    pod = build_object("v1", "Pod", "x", status={"containerStatuses": [container]})
    assert ready_state.get_state(pod).message == f"container c: {summary}"


def test_status_of_an_earlier_generation_is_outdated() -> None:
    obj = owner_chains.service(**ready("True"), observedGeneration=1)
    obj["metadata"]["generation"] = 2
    assert (
        ready_state.get_state({**obj, "apiVersion": "x/v1", "kind": "Service"}).reason
        == "StatusOutdated"
    )
    assert ready_state.get_state(obj).status == "True", (
        "KServe writes the generation of the Deployment there"
    )


def test_ready_without_a_reason_uses_the_failing_condition() -> None:
    status = {
        "conditions": [
            {"type": "Ready", "status": "False"},
            {"type": "Stopped", "status": "False", "severity": "Info", "reason": "no"},
            {"type": "PredictorReady", "status": "Unknown"},
            {"type": "IngressReady", "status": "False", "reason": "HostInUse"},
        ]
    }
    assert ready_state.get_state(owner_chains.service(**status)) == ready_state.ReadyState(
        "False", "IngressReady", "HostInUse"
    )
