"""The cluster cache: enqueuing dependents, stale events and incomplete data."""

from __future__ import annotations

from typing import Any

import pytest

from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.cluster.cache.cluster_cache import BULK_THRESHOLD, ClusterCache
from ingressctl.cluster.cache.informers import InformerState
from ingressctl.cluster.workqueue import Priority
from ingressctl.core.kinds import Resource
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Claim, Claimant, Lookup
from ingressctl.reconcile import pipeline
from ingressctl.reconcile.resources import kinds
from tests.apiserver import builders

pytestmark = pytest.mark.virtual_clock

ISVC = kinds.BY_IDENTITY[kinds.INFERENCE_SERVICE]
ROUTE = kinds.BY_IDENTITY["gateway.networking.k8s.io", "HTTPRoute"]
CONFIG = Ref("", "ConfigMap", "kserve", "inferenceservice-config")


class Seen:
    """Records everything that the cache reports."""

    def __init__(self) -> None:
        self.woken: list[tuple[str, Priority]] = []
        self.states: list[InformerState] = []
        self.left_out: list[tuple[str, bool]] = []
        self.configurations: list[tuple[bool, int]] = []
        self.kept: list[bool] = []

    def wake(self, ref: Ref, urgency: Priority) -> None:
        self.woken.append((ref.name, urgency))

    def kind(self, resource: Resource, namespace: str, state: InformerState, message: str) -> None:
        self.states.append(state)

    def unreadable(self, ref: Ref, text: str) -> None:
        self.left_out.append((ref.name, bool(text)))

    def configuration(self, obj: Raw | None, refused: tuple[Finding, ...], *, kept: bool) -> None:
        self.configurations.append((obj is not None, len(refused)))
        self.kept.append(kept)

    def handle_change(self, ref: Ref) -> None:
        """Not looked at here."""


class FakeInformer:
    def __init__(self, resource: Resource, *offered: str) -> None:
        self.resource = resource
        self.namespace = ""
        self.state: InformerState = "starting"
        self.served_versions = frozenset(offered)
        self.synced_version = 0


def mirror(seen: Seen) -> ClusterCache:
    return ClusterCache(
        Settings(),
        claimants=pipeline.CLAIMANTS,
        sources=pipeline.SOURCES,
        enqueue=seen.wake,
        observer=seen,
    )


async def begun(seen: Seen, *objects: Raw) -> ClusterCache:
    made_of = mirror(seen)
    for obj in objects:
        made_of.put(obj)
    await made_of.start()
    seen.woken.clear()
    return made_of


def versioned(obj: dict[str, Any], version: int, uid: str = "u") -> dict[str, Any]:
    meta = {**obj["metadata"], "resourceVersion": str(version), "uid": uid}
    return {**obj, "metadata": meta}


def deployment(name: str) -> dict[str, Any]:
    return {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": {"name": name, "namespace": "team-a"},
        "spec": {"replicas": 1},
    }


async def test_nothing_is_queued_before_the_initial_sync() -> None:
    seen = Seen()
    made_of = mirror(seen)
    made_of.put(versioned(builders.service("iris"), 1))
    assert seen.woken == []
    await made_of.start()
    assert seen.woken == [("iris", Priority.BULK)]


async def test_change_queues_only_its_dependents() -> None:
    seen = Seen()
    made_of = await begun(seen)
    for number in range(3):
        owner, child = ref_of(builders.service(f"s-{number}")), ref_of(deployment(f"d-{number}"))
        made_of.store.record_lookups(owner, [Lookup("get", child, False)])
    made_of.put(versioned(deployment("d-1"), 5))
    assert seen.woken == [("s-1", Priority.CHANGE)]
    made_of.remove(ref_of(deployment("d-1")), "6")
    assert seen.woken == [("s-1", Priority.CHANGE)] * 2
    made_of.put(versioned(deployment("unknown"), 7))
    assert len(seen.woken) == 2


async def test_spec_edits_outrank_status_changes_and_bulk_work() -> None:
    seen = Seen()
    iris = versioned(builders.service("iris"), 1)
    made_of = await begun(seen, iris)
    made_of.put(versioned({**iris, "status": {"x": 1}}, 2))
    made_of.put(versioned(builders.service("iris", image="other"), 3))
    assert seen.woken == [("iris", Priority.CHANGE), ("iris", Priority.EDIT)]
    seen.woken.clear()
    for number in range(BULK_THRESHOLD + 1):
        owner = ref_of(builders.service(f"s-{number}"))
        made_of.store.record_lookups(owner, [Lookup("get", ref_of(deployment("all")), False)])
    made_of.put(versioned(deployment("all"), 4))
    assert {urgency for _, urgency in seen.woken} == {Priority.BULK}
    assert len(seen.woken) == BULK_THRESHOLD + 1


async def test_stale_versions_change_nothing() -> None:
    """A watch can repeat a version that a write's response has already delivered."""
    seen = Seen()
    new = versioned(builders.service("iris", image="new"), 10)
    made_of = await begun(seen, new)
    for version in (9, 10):
        made_of.put(versioned(builders.service("iris", image="old"), version))
    assert made_of.store.get(ref_of(new)) == new
    assert seen.woken == []


async def test_stale_events_of_a_recreated_object_are_ignored() -> None:
    """The controller deleted and recreated the object before the watch caught up."""
    seen = Seen()
    again = versioned(deployment("d"), 12, uid="second")
    made_of = await begun(seen, again)
    made_of.put(versioned(deployment("d"), 10, uid="first"))
    made_of.remove(ref_of(again), "11")
    assert made_of.store.get(ref_of(again)) == again
    made_of.remove(ref_of(again), "13")
    assert made_of.store.get(ref_of(again)) is None


async def test_object_written_during_a_list_is_kept() -> None:
    """The list is at version 20, so it lacks the object that was written at version 25."""
    made_of = await begun(
        Seen(), versioned(deployment("written"), 25), versioned(deployment("old"), 5)
    )
    for ref in made_of.known(kinds.BY_IDENTITY["apps", "Deployment"], ""):
        made_of.remove(ref, "20")
    assert made_of.store.get(ref_of(deployment("old"))) is None
    assert made_of.store.get(ref_of(deployment("written"))) is not None


async def test_late_write_response_does_not_resurrect_a_deleted_object() -> None:
    """The deletion at version 12 arrives before the response to the write at version 10."""
    made_of = await begun(Seen())
    informer = FakeInformer(kinds.BY_IDENTITY["apps", "Deployment"])
    made_of.register(informer)
    late, new = versioned(deployment("d"), 10), versioned(deployment("d"), 13, uid="second")
    made_of.record_response(ref_of(late), late)
    assert made_of.store.get(ref_of(late)) == late, "the watch has not come so far"
    made_of.remove(ref_of(late), "12")
    informer.synced_version = 12
    made_of.record_response(ref_of(late), late)
    assert made_of.store.get(ref_of(late)) is None
    made_of.record_response(ref_of(new), new)
    assert made_of.store.get(ref_of(new)) == new


async def test_a_broken_configuration_keeps_the_last_good_one() -> None:
    seen = Seen()
    good = versioned(builders.config(), 1)
    made_of = await begun(seen, good)
    broken = versioned({**builders.config(), "data": {"ingress": "{"}}, 2)
    made_of.put(broken)
    assert made_of.store.get(CONFIG) == good
    assert seen.configurations == [(True, 1)]
    better = versioned(builders.config(ingressDomain="example.org"), 3)
    made_of.put(better)
    assert made_of.store.get(CONFIG) == better
    assert seen.configurations == [(True, 1), (True, 0)]


async def test_invalid_configuration_is_used_until_a_valid_one_exists() -> None:
    """Each invalid version is used, so that services report the current error."""
    seen = Seen()
    broken = versioned({**builders.config(), "data": {"ingress": "{"}}, 1)
    made_of = await begun(seen, broken)
    worse = versioned({**builders.config(), "data": {"ingress": "["}}, 2)
    made_of.put(worse)
    assert made_of.store.get(CONFIG) == worse
    assert made_of.misconfigured
    good = versioned(builders.config(), 3)
    made_of.put(good)
    assert not made_of.misconfigured
    made_of.put(versioned(worse, 4))
    assert made_of.store.get(CONFIG) == good
    assert not made_of.misconfigured
    assert seen.kept == [False, False, True, True]


async def test_deleted_configuration_is_kept_and_reported_once() -> None:
    seen = Seen()
    good = versioned(builders.config(), 1)
    made_of = await begun(seen, good)
    made_of.remove(CONFIG, "2")
    made_of.remove(CONFIG, "9")  # the next list lacks it too
    assert made_of.store.get(CONFIG) == good
    assert seen.configurations == [(False, 0)]
    made_of.put(versioned(builders.config(ingressDomain="example.org"), 10, uid="second"))
    assert seen.configurations == [(False, 0), (True, 0)]
    made_of.remove(CONFIG, "11")
    assert seen.configurations[2:] == [(False, 0)]


async def test_an_object_that_rules_cannot_read_is_left_out_until_it_can_be() -> None:
    seen = Seen()
    made_of = await begun(seen)
    route = {
        "apiVersion": "gateway.networking.k8s.io/v1",
        "kind": "HTTPRoute",
        "metadata": {"name": "odd", "namespace": "team-a"},
        "spec": {"rules": "none"},
    }
    made_of.put(versioned(route, 1))
    assert made_of.store.get(ref_of(route)) is None
    fine = versioned({**route, "spec": {"rules": []}}, 2)
    made_of.put(fine)
    assert made_of.store.get(ref_of(route)) == fine
    made_of.put(versioned(route, 3))
    assert made_of.store.get(ref_of(route)) is None
    made_of.remove(ref_of(route), "4")
    assert seen.left_out == [("odd", True), ("odd", False), ("odd", True), ("odd", False)]


async def test_incomplete_kinds_follow_the_informer_state() -> None:
    """A kind that was never served is complete. One that disappears is incomplete."""
    made_of = mirror(Seen())
    route = FakeInformer(ROUTE, "v1")
    made_of.register(route)
    assert made_of.incomplete == {(*ROUTE.identity, None)}
    assert not made_of.has_synced
    expected: list[tuple[InformerState, bool]] = [
        ("absent", False),
        ("live", False),
        ("absent", True),
        ("live", False),
        ("forbidden", True),
        ("failing", True),
    ]
    for state, gap in expected:
        made_of.state(route, state, "")
        assert bool(made_of.incomplete) is gap, state


async def test_crd_installation_or_removal_queues_every_owner() -> None:
    seen = Seen()
    made_of = mirror(seen)
    made_of.put(versioned(builders.service("iris"), 1))
    route = FakeInformer(ROUTE, "v1")
    made_of.register(route)
    made_of.state(route, "absent", "")
    await made_of.start()
    assert ROUTE.identity in made_of.settings.absent
    seen.woken.clear()
    made_of.state(route, "live", "")
    assert seen.woken == [("iris", Priority.BULK)]
    assert ROUTE.identity not in made_of.settings.absent
    made_of.state(route, "absent", "")
    assert ROUTE.identity not in made_of.settings.absent, "it was there: its objects are unknown"
    assert len(seen.woken) == 2


async def test_objects_are_written_in_a_version_that_is_served() -> None:
    made_of = mirror(Seen())
    assert made_of.select_version(ROUTE.identity, "v1") == "v1"
    made_of.state(FakeInformer(ROUTE, "v1beta1"), "live", "")
    assert made_of.select_version(ROUTE.identity, "v1") == "v1beta1"
    made_of.state(FakeInformer(ROUTE, "v1", "v1beta1"), "live", "")
    assert made_of.select_version(ROUTE.identity, "v1") == "v1"


def nested(levels: int) -> Any:
    value: Any = 1
    for _ in range(levels):
        value = {"a": value}
    return value


async def test_unstorable_object_does_not_affect_others() -> None:
    """An API server accepts 300 levels of nesting, which the cache cannot store."""
    seen = Seen()
    made_of = await begun(seen, versioned(builders.service("iris"), 1))
    odd = versioned(builders.service("odd"), 2)
    odd["spec"] = {"predictor": {"logger": nested(300)}}
    made_of.put(odd)
    made_of.put(versioned(builders.service("rose"), 3))
    assert seen.left_out == [("odd", True)]
    assert [ref.name for ref in made_of.store.index.list_refs(ref_of(odd)[:2], None)] == [
        "iris",
        "rose",
    ]
    made_of.put(versioned(builders.service("odd"), 4))
    assert seen.left_out == [("odd", True), ("odd", False)]


async def test_failing_claimant_does_not_block_startup() -> None:
    seen = Seen()

    def fail(obj: Raw, reads: Any) -> tuple[Claim, ...]:
        raise TypeError("odd")

    claimant = Claimant(("serving.kserve.io", "InferenceService"), fail)
    made_of = ClusterCache(
        Settings(),
        claimants=(claimant,),
        sources=pipeline.SOURCES,
        enqueue=seen.wake,
        observer=seen,
    )
    made_of.put(versioned(builders.service("iris"), 1))
    await made_of.start()
    assert [name for name, _ in seen.woken] == ["iris"]


async def test_lower_resource_versions_are_accepted_after_a_restore() -> None:
    seen = Seen()
    made_of = await begun(seen, versioned(deployment("d"), 100))
    earlier = versioned(deployment("d"), 50)
    made_of.put(earlier)
    assert made_of.store.get(ref_of(earlier)) != earlier
    made_of.put(earlier, allow_older=True)
    assert made_of.store.get(ref_of(earlier)) == earlier


async def test_a_kind_stays_absent_through_an_outage() -> None:
    made_of, route, service = mirror(Seen()), FakeInformer(ROUTE), FakeInformer(ISVC)
    made_of.state(route, "absent", "")
    made_of.state(service, "live", "")
    await made_of.start()
    for informer, state in (
        (route, "failing"),
        (service, "failing"),
        (service, "live"),
        (route, "absent"),
    ):
        made_of.state(informer, state, "")
        assert made_of.settings.absent == {ROUTE.identity}


@pytest.mark.parametrize(
    ("here", "there", "known"),
    [
        ("live live", "live live", True),
        ("live live", "forbidden forbidden", False),
        ("live live", "live forbidden", False),
        ("live live", "failing failing", False),
        ("forbidden forbidden", "forbidden forbidden", False),
    ],
)
def test_all_is_known_only_when_every_namespace_is_listed(
    here: str, there: str, *, known: bool
) -> None:
    made_of = mirror(Seen())
    for namespace, states in (("team-a", here), ("team-b", there)):
        for resource, state in zip((ISVC, ROUTE), states.split(), strict=True):
            follower = FakeInformer(resource)
            follower.namespace = namespace
            made_of.state(follower, state, "")
    assert made_of.has_complete_lists((ISVC.identity, ROUTE.identity)) is known
