"""The order of a reconcile's writes, and which of them are deferred."""

from datetime import timedelta
from typing import Any

import pytest

from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, owner_of, ref_of
from ingressctl.core.compat.differences import Compat
from ingressctl.core.control_annotations import PAUSED
from ingressctl.core.lookups import ListLookup, Lookup, ObjectLookup
from ingressctl.core.results.outcome import Event, PrunePolicy
from ingressctl.core.results.shared_objects import SharedChanges, SharedObject
from ingressctl.core.settings import Settings
from ingressctl.core.source import write_policy
from ingressctl.core.status import conditions, route_status
from ingressctl.reconcile.diff.sync_and_prune import SyncResult
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.writes import planner
from ingressctl.reconcile.writes.planner import ApplyContext
from tests.apiserver import builders
from tests.unit.reconcile.writes.plans import (
    ALL,
    NOW,
    OWNER,
    READY,
    child,
    deleted,
    names,
    obj,
    planned,
    step,
)


def test_backends_are_created_before_routes() -> None:
    deployment, service, route = obj("Deployment", "d"), obj("Service", "s"), obj("HTTPRoute", "r")
    plan = planned(
        step(
            children=[child(service, deployment), child(deployment)],
            routes=[route],
            created=[route, service, deployment],
        )
    )
    assert names(plan) == [{"d"}, {"s"}, {"r"}]


def test_updates_are_written_in_one_stage() -> None:
    """No update waits for another, so an edit reaches its routes in one step."""
    deployment, service, route = obj("Deployment", "d"), obj("Service", "s"), obj("HTTPRoute", "r")
    there = [deployment, service, route]
    children = [child(service, deployment), child(deployment)]
    plan = planned(step(children=children, routes=[route], changed=there), *there)
    assert names(plan) == [{"d", "s", "r"}]
    assert plan.stages[0][0].ref == ref_of(route), "an edit is seen on its route first"
    mixed = step(children=children, routes=[route], created=[service], changed=[deployment, route])
    assert names(planned(mixed, deployment, route)) == [{"d", "s"}, {"r"}]


def test_children_that_wait_for_each_other_are_written_all_the_same() -> None:
    one, two = obj("Deployment", "one"), obj("Service", "two")
    plan = planned(step(children=[child(one, two), child(two, one)], created=[one, two]))
    assert names(plan) == [{"one", "two"}]


def test_write_setting_limits_the_plan() -> None:
    deployment, route = obj("Deployment", "d"), obj("HTTPRoute", "r")
    given = step(children=[child(deployment)], routes=[route], created=[deployment, route])
    assert names(planned(given, settings=Settings(write=frozenset({"routes"})))) == [{"r"}]
    assert names(planned(given, settings=Settings(write=frozenset({"workloads"})))) == [{"d"}]


def test_a_change_is_pinned_to_the_object_that_is_there() -> None:
    stored = obj("HTTPRoute", "r")
    plan = planned(step(routes=[stored], changed=[stored]), stored)
    assert [apply.uid for apply in plan.stages[0]] == ["uid-r"]
    plan = planned(step(routes=[stored], created=[stored]))
    assert [apply.uid for apply in plan.stages[0]] == [""]


def test_plan_is_empty_without_differences() -> None:
    route = obj("HTTPRoute", "r", written=NOW - timedelta(hours=1))
    plan = planned(step(routes=[route], status={}), route)
    assert plan.is_empty
    assert plan.requeue_after is None


def test_route_is_deleted_at_once_and_its_backend_after_the_settle_delay() -> None:
    route = {**obj("HTTPRoute", "old"), "spec": {"hostnames": ["old.example.com"]}}
    target = obj("Deployment", "target")
    kept = obj("HTTPRoute", "r", written=NOW - timedelta(seconds=2))
    given = step(routes=[kept], deleted=[route, target], status={})
    plan = planned(given, route, target, kept)
    assert deleted(plan) == ["old"]
    assert [ref.name for ref in plan.waiting] == ["target"]
    assert plan.requeue_after == 5.0, "gateways have to follow the end of a route as well"
    assert plan.status is not None
    assert conditions.get_status(plan.status, planner.SETTLED) == "False"
    rest = step(routes=[kept], deleted=[target], status={})
    soon = planned(rest, target, kept)
    assert deleted(soon) == []
    assert soon.requeue_after == pytest.approx(4.0), (
        "5 s, and one that the clock of writes may hide"
    )
    aged = obj("HTTPRoute", "r", written=NOW - timedelta(seconds=7))
    later = planned(rest, target, aged)
    assert deleted(later) == ["target"]
    assert later.requeue_after is None


def test_old_provider_route_stays_until_its_replacement_settles() -> None:
    """A host that remains always has a route. A removed host loses its route at once."""
    new = obj("HTTPRoute", "r", written=NOW - timedelta(seconds=2))
    spec = {"hosts": ["r.example.com", "r.a.svc.cluster.local"]}
    old = {**obj("VirtualService", "r"), "spec": spec}
    given = step(routes=[new], deleted=[old], status={}, hosts=("r.example.com",))
    assert [ref.name for ref in planned(given, new, old).waiting] == ["r"]
    renamed = {**old, "spec": {"hosts": ["former.example.com"]}}
    assert deleted(planned(given, new, renamed)) == ["r"]
    followed = obj("HTTPRoute", "r", written=NOW - timedelta(seconds=7))
    after = planned(given, followed, old)
    assert (deleted(after), after.waiting) == (["r"], ())


def test_backend_delay_starts_when_its_route_is_deleted() -> None:
    new = obj("HTTPRoute", "r", written=NOW - timedelta(seconds=60))
    old = {**obj("VirtualService", "r"), "spec": {"hosts": ["r.example.com"]}}
    target = obj("Deployment", "target")
    waited = conditions.set_informational(
        {}, planner.SETTLED, "False", reason="WaitingForGateway", message="x"
    )
    waited = dict(conditions.stamp_transition_times(waited, {}, "2026-01-01T11:59:00Z"))
    owner = {**OWNER, "status": waited}
    given = step(routes=[new], deleted=[old, target], status=waited, hosts=("r.example.com",))
    plan = planned(given, new, old, target, owner=owner)
    assert deleted(plan) == ["r"]
    assert plan.status is not None
    updated = {**OWNER, "status": plan.status}
    rest = step(routes=[new], deleted=[target], status=plan.status)
    assert deleted(planned(rest, new, target, owner=updated)) == []
    late = planned(rest, new, target, owner=updated, now=NOW + timedelta(seconds=7))
    assert deleted(late) == ["target"]


@pytest.mark.parametrize(
    "stays",
    [{"annotations": {PAUSED: "true"}}, {"deletionTimestamp": "2026-01-01T11:00:00Z"}],
    ids=["paused", "held by a finalizer"],
)
def test_undeletable_route_retains_only_its_backends(stays: Any) -> None:
    spec = {"rules": [{"backendRefs": [{"name": "target"}]}]}
    route = {**obj("HTTPRoute", "old", **stays), "spec": spec}
    route["metadata"]["ownerReferences"] = [owner_of(OWNER).reference()]
    given = step(deleted=[route, obj("Deployment", "target"), obj("Deployment", "other")])
    plan = planned(given, route, obj("Deployment", "target"), obj("Deployment", "other"))
    assert deleted(plan) == ["other"]
    assert [ref.name for ref in plan.waiting] == ["target"]
    assert plan.requeue_after is None, "whoever holds it wakes its owner"


def test_a_target_waits_for_the_route_that_is_written_now() -> None:
    route, target = obj("HTTPRoute", "r"), obj("Deployment", "target")
    plan = planned(step(routes=[route], changed=[route], deleted=[target]), route, target)
    assert (deleted(plan), plan.requeue_after) == ([], 5.0)


def test_backend_in_use_by_envoy_is_not_deleted() -> None:
    target = obj("Deployment", "target")
    given = step(deleted=[target])
    held = ApplyContext(draining=frozenset({("team-a", "target")}))
    assert deleted(planned(given, target, context=held)) == []
    assert deleted(planned(given, target, context=ApplyContext())) == ["target"]
    waiting = ApplyContext(unacknowledged=frozenset({ref_of(OWNER)}))
    plan = planned(given, target, context=waiting)
    assert (deleted(plan), plan.requeue_after) == ([], 1.0)


def test_settled_condition_is_set_once_the_wait_is_over() -> None:
    waited = conditions.set_informational(
        {}, planner.SETTLED, "False", reason="WaitingForGateway", message="x"
    )
    owner, target = {**OWNER, "status": waited}, obj("Deployment", "target")
    plan = planned(step(status={}), owner=owner)
    assert plan.status is not None
    assert conditions.get_status(plan.status, planner.SETTLED) == "True"
    going = planned(
        step(status=waited, deleted=[target]), target, owner=owner, context=ApplyContext()
    )
    assert (deleted(going), going.status) == (["target"], None)
    lookup = ListLookup("list", ("apps", "Deployment", "team-a"), True)
    unseen = step(status=waited, deleted=[target], lookups=(lookup,))
    half = ApplyContext(incomplete=frozenset({("apps", "Deployment", None)}))
    plan = planned(unseen, target, owner=owner, context=half)
    assert (deleted(plan), plan.status) == ([], None)


@pytest.mark.parametrize("what", ["list", "get", "exists", "holds"])
def test_incomplete_list_prevents_deletes(what: Any) -> None:
    route, target = obj("HTTPRoute", "r"), obj("Deployment", "target")
    if what in ("list", "holds"):
        lookup = ListLookup(what, ref_of(target)[:3], True)
    else:
        lookup = ObjectLookup(what, ref_of(target), True)
    given = step(deleted=[route, target], lookups=(lookup,))
    half = ApplyContext(incomplete=frozenset({("apps", "Deployment", None)}))
    assert deleted(planned(given, route, target, context=half)) == []
    other = ApplyContext(incomplete=frozenset({("networking.istio.io", "VirtualService", None)}))
    assert len(deleted(planned(given, route, target, context=other))) == 2


def test_paused_owner_gets_a_finding_and_no_writes() -> None:
    route = obj("HTTPRoute", "r")
    owner = builders.service("iris", uid="u1", annotations={PAUSED: "true"})
    plan = planned(step(routes=[route], created=[route], status=READY), owner=owner)
    assert plan.is_empty
    assert [finding.code for finding in plan.findings] == ["IC7101"]


def test_a_paused_child_is_left_alone_and_the_others_are_not() -> None:
    pausing = {"annotations": {PAUSED: "true"}}
    paused, gone = obj("HTTPRoute", "paused", **pausing), obj("HTTPRoute", "gone", **pausing)
    other = obj("HTTPRoute", "other")
    given = step(routes=[paused, other], changed=[paused, other], deleted=[gone])
    plan = planned(given, paused, other, gone)
    assert (names(plan), deleted(plan)) == ([{"other"}], [])
    assert [finding.refs[0].name for finding in plan.findings] == ["paused"]


def test_the_first_ready_waits_until_gateways_follow() -> None:
    route = obj("HTTPRoute", "r")
    news = (Event("Normal", "InferenceServiceReady", "it serves"), Event("Warning", "Odd", "x"))
    given = step(routes=[route], changed=[route], status=READY, events=news)
    plan = planned(given, route)
    assert plan.status is not None
    assert conditions.get_status(plan.status, "IngressReady") == "Unknown"
    assert conditions.get_status(plan.status, "Ready") != "True"
    assert [event.reason for event in plan.events] == ["Odd"]
    assert plan.requeue_after == 5.0
    before = planned(given, route, owner={**OWNER, "status": READY})
    assert conditions.get_status(before.status or READY, "Ready") == "True"
    kserve = Settings(write=ALL.write, compat=Compat.parse("kserve"))
    as_kserve = planned(given, route, settings=kserve)
    assert conditions.get_status(as_kserve.status or {}, "Ready") == "True"
    settled = planned(given, route, context=ApplyContext(settle=0.0))
    assert [event.reason for event in settled.events] == ["InferenceServiceReady", "Odd"]


def test_status_is_transient_if_only_gateway_acceptance_is_pending() -> None:
    route, backend = obj("HTTPRoute", "r"), obj("Deployment", "d")
    ingress = {"type": "IngressReady", "status": "False", "reason": "ParentStatusNotAvailable"}
    unread = {"conditions": [ingress, {**ingress, "type": "Ready"}]}
    before = {**OWNER, "status": READY}
    given = step(routes=[route], created=[route], status=unread)
    plan = planned(given, owner=before)
    assert plan.is_transient
    assert plan.without_status().stages == plan.stages
    assert plan.without_status().status is None
    assert plan.without_status().events == ()
    assert not planned(given, owner=OWNER | {"status": {**READY, "url": "http://old"}}).is_transient
    later = planned(step(status=unread), owner=before)
    assert (later.is_transient, later.writes_routes, plan.writes_routes) == (True, False, True)
    leaving = step(
        routes=[route], created=[route], status=unread, deleted=[backend], hosts=("a.b",)
    )
    assert not planned(leaving, backend, owner=before).is_transient


def test_only_the_progress_of_a_service_without_a_url_can_wait() -> None:
    route = obj("HTTPRoute", "r")
    ingress = {"type": "IngressReady", "status": "False", "reason": "ParentStatusNotAvailable"}
    first = {"deploymentMode": "Standard", "components": {"predictor": {}}}
    second = {
        **first,
        "components": {"predictor": {"url": "http://p"}},
        "conditions": [ingress, {"type": "PredictorReady", "status": "True"}],
        "observedGeneration": 2,
    }

    def can_wait(stored, **changes) -> bool:
        given = step(routes=[route], created=[route], status=second | changes)
        plan = planned(given, owner=OWNER | {"status": stored}, context=ApplyContext(settle=0.0))
        return plan.is_starting and plan.is_transient

    assert can_wait(first)
    assert not can_wait({})
    assert not can_wait(first | {"url": "http://r"}, url="http://r")
    assert not can_wait(first | {"observedGeneration": 1})
    assert not can_wait(first | {"components": "malformed"})
    assert not can_wait(first, url="http://r")
    assert not can_wait(first, servingRuntimeName="sklearn")
    assert not can_wait(first, components={"predictor": {"latestRolledoutRevision": "p-1"}})
    assert not can_wait(first, conditions=[ingress, {"type": "ExplainerReady", "status": "False"}])
    assert not can_wait(first, conditions=[{"type": "IngressReady", "status": "True"}])


def test_a_condition_that_turns_false_is_an_event_once() -> None:
    failed = {
        "conditions": [
            {"type": "IngressReady", "status": "False", "reason": "NoGateway", "message": "none"},
            {"type": "Info", "status": "False", "reason": "Quiet", "severity": "Info"},
            {"type": "PredictorRouteReady", "status": "False", "reason": "ConfigurationMissing"},
            {"type": "Odd", "status": "False", "reason": "a sentence, no reason"},
        ]
    }
    plan = planned(step(status=failed))
    assert [(event.type, event.reason) for event in plan.events] == [("Warning", "NoGateway")]
    assert plan.status is not None
    again = planned(step(status=failed), owner={**OWNER, "status": plan.status})
    assert again.events == ()
    assert again.status is None


def hiding(*deleted_: Raw, lookups: tuple[Lookup, ...] = ()) -> ReconcileResult:
    """The result for a private owner. The first of the deleted routes is public."""
    given = step(deleted=deleted_, status={}, lookups=lookups)
    outcome = replace(given.outcome, keep=PrunePolicy(remove_public=True))
    return replace(given, outcome=outcome, exposing=frozenset({ref_of(deleted_[0])}))


def test_public_route_of_a_private_service_is_deleted_first() -> None:
    public = {**obj("HTTPRoute", "r"), "spec": {"hostnames": ["r.example.com"]}}
    (delete,) = planned(hiding(public), public).deletes
    assert delete.first


def test_public_route_of_a_private_service_is_deleted_despite_incomplete_lists() -> None:
    """Even an incomplete list shows that this route must not exist."""
    public = {**obj("HTTPRoute", "r"), "spec": {"hostnames": ["r.example.com"]}}
    local = {**obj("HTTPRoute", "l"), "spec": {"hostnames": ["r.a.svc.cluster.local"]}}
    lookups = (ListLookup("list", ("", "Service", "team-a"), True),)
    blind = ApplyContext(settle=5.0, incomplete=frozenset({("", "Service", None)}))
    plan = planned(hiding(public, local, lookups=lookups), public, local, context=blind)
    assert deleted(plan) == ["r"]


def test_kind_with_an_incomplete_list_is_not_created() -> None:
    service, route = obj("Service", "s"), obj("HTTPRoute", "r")
    given = step(children=[child(service)], routes=[route], created=[service, route])
    blind = ApplyContext(settle=5.0, incomplete=frozenset({("", "Service", None)}))
    assert names(planned(given, context=blind)) == [{"r"}]


@pytest.mark.parametrize(
    ("gap", "asked", "makes", "deletes"),
    [
        ("team-b", "team-a", True, True),
        ("team-a", "team-a", False, False),
        ("team-b", "team-b", True, False),
        ("team-b", None, True, False),
    ],
)
def test_incomplete_list_blocks_only_readers_of_its_namespace(
    gap: str, asked: str | None, *, makes: bool, deletes: bool
) -> None:
    new, old = obj("Service", "new"), obj("Service", "old")
    lookups = (ListLookup("list", ("", "Service", asked), True),)
    given = step(children=[child(new)], created=[new], deleted=[old], lookups=lookups)
    plan = planned(given, old, context=ApplyContext(incomplete=frozenset({("", "Service", gap)})))
    assert (bool(plan.stages), bool(plan.deletes)) == (makes, deletes)


def test_the_route_of_a_private_owner_is_changed_without_waiting_for_new_children() -> None:
    """A rejected child aborts the later stages, which would leave the route public."""
    service, stored, new = obj("Service", "s"), obj("HTTPRoute", "r"), obj("HTTPRoute", "new")
    given = step(
        children=[child(service)], routes=[stored, new], created=[service, new], changed=[stored]
    )
    assert names(planned(given, stored)) == [{"s"}, {"r", "new"}]
    private = replace(given, outcome=replace(given.outcome, keep=PrunePolicy(remove_public=True)))
    assert names(planned(private, stored)) == [{"s", "r"}, {"new"}]


@pytest.mark.parametrize(("annotations", "expected"), [({}, [{"shared"}]), ({PAUSED: "true"}, [])])
def test_a_paused_shared_object_is_not_written(annotations, expected):
    desired = obj("Service", "shared")
    result = step()
    shared = SharedChanges(objects=(SharedObject(desired),))
    result = replace(
        result,
        outcome=replace(result.outcome, shared=shared),
        shared=SyncResult(changed=(desired,)),
    )
    assert names(planned(result, obj("Service", "shared", annotations=annotations))) == expected


@pytest.mark.parametrize(("namespace", "expected"), [("kserve", []), ("other", ["old"])])
def test_nothing_is_deleted_while_the_config_maps_that_were_read_are_unlisted(namespace, expected):
    stale = obj("Service", "old")
    lookup = ObjectLookup(
        "config",
        Ref("", "ConfigMap", "kserve", "inferenceservice-config"),
        False,
        data_key="ingress",
    )
    context = ApplyContext(incomplete=frozenset({("", "ConfigMap", namespace)}))
    plan = planned(step(deleted=[stale], lookups=(lookup,)), stale, context=context)
    assert deleted(plan) == expected


def test_beside_kserve_an_unchanged_status_is_not_written_again():
    settings = Settings(beside_kserve=True)
    context = ApplyContext()
    first = planned(step(status=READY), settings=settings, context=context)
    stored = {**OWNER, "status": route_status.encode(OWNER, first.status)}

    second = planned(step(status=first.status), owner=stored, settings=settings, context=context)
    assert second.status is None

    # The stored readiness is read back, so an edit of a route does not wait as a new service does.
    route = obj("HTTPRoute", "r")
    edit = step(routes=[route], changed=[route], status=first.status)
    assert not planned(edit, route, owner=stored, settings=settings).delays_ready


def test_beside_kserve_its_own_route_condition_does_not_end_the_first_wait():
    route = obj("HTTPRoute", "r")
    result = step(routes=[route], created=[route], status=READY)
    owner = {**OWNER, "status": READY}
    assert planned(result, owner=owner, settings=Settings(beside_kserve=True)).delays_ready


def test_merge_patched_children_are_created_or_patched():
    new, old = obj("Service", "new"), obj("Deployment", "old")
    result = step(children=[child(new), child(old)], created=[new], changed=[old])
    plan = planned(replace(result, policy=write_policy.MANAGED), old)
    methods = {apply.ref.name: apply.method for stage in plan.stages for apply in stage}
    assert methods == {"new": "create", "old": "patch"}
