"""The cluster cache: enqueuing dependents, stale events and incomplete data."""

from typing import Any

import pytest

from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.cluster.cache.cluster_cache import BULK_THRESHOLD, ClusterCache
from ingressctl.cluster.cache.informers import InformerState
from ingressctl.cluster.workqueue import Priority
from ingressctl.core.kinds import Resource
from ingressctl.core.lookups import ObjectLookup
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Claim, Claimant
from ingressctl.reconcile import pipeline
from ingressctl.reconcile.resources import kinds
from tests.apiserver import builders

pytestmark = pytest.mark.virtual_clock

ISVC = kinds.BY_IDENTITY[kinds.INFERENCE_SERVICE]
ROUTE = kinds.BY_IDENTITY["gateway.networking.k8s.io", "HTTPRoute"]
CONFIG = Ref("", "ConfigMap", "kserve", "inferenceservice-config")


class Observer:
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
        """These tests ignore changes."""


class FakeInformer:
    def __init__(self, resource: Resource, *offered: str) -> None:
        self.resource = resource
        self.namespace = ""
        self.state: InformerState = "starting"
        self.served_versions = frozenset(offered)
        self.synced_version = 0


def build_cache(observer: Observer) -> ClusterCache:
    return ClusterCache(
        Settings(),
        claimants=pipeline.CLAIMANTS,
        sources=pipeline.SOURCES,
        enqueue=observer.wake,
        observer=observer,
    )


async def start_cache(observer: Observer, *objects: Raw) -> ClusterCache:
    cache = build_cache(observer)
    for obj in objects:
        cache.put(obj)
    await cache.start()
    observer.woken.clear()
    return cache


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
    observer = Observer()
    cache = build_cache(observer)
    cache.put(versioned(builders.service("iris"), 1))
    assert observer.woken == []
    await cache.start()
    assert observer.woken == [("iris", Priority.BULK)]


async def test_change_queues_only_its_dependents() -> None:
    observer = Observer()
    cache = await start_cache(observer)
    for number in range(3):
        owner, child = ref_of(builders.service(f"s-{number}")), ref_of(deployment(f"d-{number}"))
        cache.store.record_lookups(owner, [ObjectLookup("get", child, False)])
    cache.put(versioned(deployment("d-1"), 5))
    assert observer.woken == [("s-1", Priority.CHANGE)]
    cache.remove(ref_of(deployment("d-1")), "6")
    assert observer.woken == [("s-1", Priority.CHANGE)] * 2
    cache.put(versioned(deployment("unknown"), 7))
    assert len(observer.woken) == 2


async def test_spec_edits_outrank_status_changes_and_bulk_work() -> None:
    observer = Observer()
    iris = versioned(builders.service("iris"), 1)
    cache = await start_cache(observer, iris)
    cache.put(versioned({**iris, "status": {"x": 1}}, 2))
    cache.put(versioned(builders.service("iris", image="other"), 3))
    assert observer.woken == [("iris", Priority.CHANGE), ("iris", Priority.EDIT)]
    observer.woken.clear()
    for number in range(BULK_THRESHOLD + 1):
        owner = ref_of(builders.service(f"s-{number}"))
        cache.store.record_lookups(owner, [ObjectLookup("get", ref_of(deployment("all")), False)])
    cache.put(versioned(deployment("all"), 4))
    assert {urgency for _, urgency in observer.woken} == {Priority.BULK}
    assert len(observer.woken) == BULK_THRESHOLD + 1


async def test_stale_versions_change_nothing() -> None:
    """A watch can repeat a version that a write's response has already delivered."""
    observer = Observer()
    new = versioned(builders.service("iris", image="new"), 10)
    cache = await start_cache(observer, new)
    for version in (9, 10):
        cache.put(versioned(builders.service("iris", image="old"), version))
    assert cache.store.get(ref_of(new)) == new
    assert observer.woken == []


async def test_stale_events_of_a_recreated_object_are_ignored() -> None:
    """The controller deleted and recreated the object before the watch caught up."""
    observer = Observer()
    again = versioned(deployment("d"), 12, uid="second")
    cache = await start_cache(observer, again)
    cache.put(versioned(deployment("d"), 10, uid="first"))
    cache.remove(ref_of(again), "11")
    assert cache.store.get(ref_of(again)) == again
    cache.remove(ref_of(again), "13")
    assert cache.store.get(ref_of(again)) is None


async def test_object_written_during_a_list_is_kept() -> None:
    """The list is at version 20, so it lacks the object that was written at version 25."""
    cache = await start_cache(
        Observer(), versioned(deployment("written"), 25), versioned(deployment("old"), 5)
    )
    for ref in cache.known(kinds.BY_IDENTITY["apps", "Deployment"], ""):
        cache.remove(ref, "20")
    assert cache.store.get(ref_of(deployment("old"))) is None
    assert cache.store.get(ref_of(deployment("written"))) is not None


async def test_late_write_response_does_not_resurrect_a_deleted_object() -> None:
    """The deletion at version 12 arrives before the response to the write at version 10."""
    cache = await start_cache(Observer())
    informer = FakeInformer(kinds.BY_IDENTITY["apps", "Deployment"])
    cache.register(informer)
    late, new = versioned(deployment("d"), 10), versioned(deployment("d"), 13, uid="second")
    cache.record_response(ref_of(late), late)
    assert cache.store.get(ref_of(late)) == late, "the watch has not come so far"
    cache.remove(ref_of(late), "12")
    informer.synced_version = 12
    cache.record_response(ref_of(late), late)
    assert cache.store.get(ref_of(late)) is None
    cache.record_response(ref_of(new), new)
    assert cache.store.get(ref_of(new)) == new


async def test_a_broken_configuration_keeps_the_last_good_one() -> None:
    observer = Observer()
    good = versioned(builders.config(), 1)
    cache = await start_cache(observer, good)
    broken = versioned({**builders.config(), "data": {"ingress": "{"}}, 2)
    cache.put(broken)
    assert cache.store.get(CONFIG) == good
    assert observer.configurations == [(True, 1)]
    better = versioned(builders.config(ingressDomain="example.org"), 3)
    cache.put(better)
    assert cache.store.get(CONFIG) == better
    assert observer.configurations == [(True, 1), (True, 0)]


async def test_invalid_configuration_is_used_until_a_valid_one_exists() -> None:
    """Each invalid version is used, so that services report the current error."""
    observer = Observer()
    broken = versioned({**builders.config(), "data": {"ingress": "{"}}, 1)
    cache = await start_cache(observer, broken)
    worse = versioned({**builders.config(), "data": {"ingress": "["}}, 2)
    cache.put(worse)
    assert cache.store.get(CONFIG) == worse
    assert cache.misconfigured
    good = versioned(builders.config(), 3)
    cache.put(good)
    assert not cache.misconfigured
    cache.put(versioned(worse, 4))
    assert cache.store.get(CONFIG) == good
    assert not cache.misconfigured
    assert observer.kept == [False, False, True, True]


async def test_deleted_configuration_is_kept_and_reported_once() -> None:
    observer = Observer()
    good = versioned(builders.config(), 1)
    cache = await start_cache(observer, good)
    cache.remove(CONFIG, "2")
    cache.remove(CONFIG, "9")  # the next list lacks it too
    assert cache.store.get(CONFIG) == good
    assert observer.configurations == [(False, 0)]
    cache.put(versioned(builders.config(ingressDomain="example.org"), 10, uid="second"))
    assert observer.configurations == [(False, 0), (True, 0)]
    cache.remove(CONFIG, "11")
    assert observer.configurations[2:] == [(False, 0)]


async def test_an_object_that_rules_cannot_read_is_left_out_until_it_can_be() -> None:
    observer = Observer()
    cache = await start_cache(observer)
    route = {
        "apiVersion": "gateway.networking.k8s.io/v1",
        "kind": "HTTPRoute",
        "metadata": {"name": "odd", "namespace": "team-a"},
        "spec": {"rules": "none"},
    }
    cache.put(versioned(route, 1))
    assert cache.store.get(ref_of(route)) is None
    fine = versioned({**route, "spec": {"rules": []}}, 2)
    cache.put(fine)
    assert cache.store.get(ref_of(route)) == fine
    cache.put(versioned(route, 3))
    assert cache.store.get(ref_of(route)) is None
    cache.remove(ref_of(route), "4")
    assert observer.left_out == [("odd", True), ("odd", False), ("odd", True), ("odd", False)]


async def test_incomplete_kinds_follow_the_informer_state() -> None:
    """A kind that was never served is complete. One that disappears is incomplete."""
    cache = build_cache(Observer())
    route = FakeInformer(ROUTE, "v1")
    cache.register(route)
    assert cache.incomplete == {(*ROUTE.identity, None)}
    assert not cache.has_synced
    expected: list[tuple[InformerState, bool]] = [
        ("absent", False),
        ("live", False),
        ("absent", True),
        ("live", False),
        ("forbidden", True),
        ("failing", True),
    ]
    for state, gap in expected:
        cache.state(route, state, "")
        assert bool(cache.incomplete) is gap, state


async def test_crd_installation_or_removal_queues_every_owner() -> None:
    observer = Observer()
    cache = build_cache(observer)
    cache.put(versioned(builders.service("iris"), 1))
    route = FakeInformer(ROUTE, "v1")
    cache.register(route)
    cache.state(route, "absent", "")
    await cache.start()
    assert ROUTE.identity in cache.settings.absent
    observer.woken.clear()
    cache.state(route, "live", "")
    assert observer.woken == [("iris", Priority.BULK)]
    assert ROUTE.identity not in cache.settings.absent
    cache.state(route, "absent", "")
    assert ROUTE.identity not in cache.settings.absent, "it was there: its objects are unknown"
    assert len(observer.woken) == 2


async def test_objects_are_written_in_a_version_that_is_served() -> None:
    cache = build_cache(Observer())
    assert cache.select_version(ROUTE.identity, "v1") == "v1"
    cache.state(FakeInformer(ROUTE, "v1beta1"), "live", "")
    assert cache.select_version(ROUTE.identity, "v1") == "v1beta1"
    cache.state(FakeInformer(ROUTE, "v1", "v1beta1"), "live", "")
    assert cache.select_version(ROUTE.identity, "v1") == "v1"


def nested(levels: int) -> Any:
    value: Any = 1
    for _ in range(levels):
        value = {"a": value}
    return value


async def test_unstorable_object_does_not_affect_others() -> None:
    """An API server accepts 300 levels of nesting, which the cache cannot store."""
    observer = Observer()
    cache = await start_cache(observer, versioned(builders.service("iris"), 1))
    odd = versioned(builders.service("odd"), 2)
    odd["spec"] = {"predictor": {"logger": nested(300)}}
    cache.put(odd)
    cache.put(versioned(builders.service("rose"), 3))
    assert observer.left_out == [("odd", True)]
    assert [ref.name for ref in cache.store.index.list_refs(ref_of(odd)[:2], None)] == [
        "iris",
        "rose",
    ]
    cache.put(versioned(builders.service("odd"), 4))
    assert observer.left_out == [("odd", True), ("odd", False)]


async def test_failing_claimant_does_not_block_startup() -> None:
    observer = Observer()

    def fail(obj: Raw, reads: Any) -> tuple[Claim, ...]:
        raise TypeError("odd")

    claimant = Claimant(("serving.kserve.io", "InferenceService"), fail)
    cache = ClusterCache(
        Settings(),
        claimants=(claimant,),
        sources=pipeline.SOURCES,
        enqueue=observer.wake,
        observer=observer,
    )
    cache.put(versioned(builders.service("iris"), 1))
    await cache.start()
    assert [name for name, _ in observer.woken] == ["iris"]


async def test_lower_resource_versions_are_accepted_after_a_restore() -> None:
    observer = Observer()
    cache = await start_cache(observer, versioned(deployment("d"), 100))
    earlier = versioned(deployment("d"), 50)
    cache.put(earlier)
    assert cache.store.get(ref_of(earlier)) != earlier
    cache.put(earlier, allow_older=True)
    assert cache.store.get(ref_of(earlier)) == earlier


async def test_a_kind_stays_absent_through_an_outage() -> None:
    cache, route, service = build_cache(Observer()), FakeInformer(ROUTE), FakeInformer(ISVC)
    cache.state(route, "absent", "")
    cache.state(service, "live", "")
    await cache.start()
    for informer, state in (
        (route, "failing"),
        (service, "failing"),
        (service, "live"),
        (route, "absent"),
    ):
        cache.state(informer, state, "")
        assert cache.settings.absent == {ROUTE.identity}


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
    cache = build_cache(Observer())
    for namespace, states in (("team-a", here), ("team-b", there)):
        for resource, state in zip((ISVC, ROUTE), states.split(), strict=True):
            follower = FakeInformer(resource)
            follower.namespace = namespace
            cache.state(follower, state, "")
    assert cache.has_complete_lists((ISVC.identity, ROUTE.identity)) is known


@pytest.mark.parametrize("writes_status", [True, False])
async def test_a_new_status_is_ignored_only_in_place_of_our_own(writes_status: bool) -> None:
    observer, service = Observer(), builders.service("iris")
    cache = await start_cache(observer, versioned(service, 1))
    cache.ignores_own_writes[ref_of(service)] = writes_status
    for version in (2, 3):
        cache.put(versioned({**service, "status": {"observedGeneration": version}}, version))
    assert len(observer.woken) == (1 if writes_status else 2)
