"""Incremental reconciles give the same result as reconciling everything.

After each change, only the objects that the dependency index names are reconciled. Their results
are compared with a full reconcile of a new snapshot.
"""

import copy
import json
import os
import random
from collections.abc import Iterator, Mapping
from datetime import UTC, datetime
from typing import Any

import pytest

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.refs import Raw, Ref, owner_of, ref_of
from ingressctl.core.compat.differences import BETTER, Compat
from ingressctl.core.lookups import ListLookup, ObjectLookup
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.store.dependencies import DependencyTracker
from ingressctl.core.store.object_store import ObjectStore
from ingressctl.reconcile import pipeline, registry
from tests import tiers, worlds

NOW = datetime(2026, 8, 21, 12, tzinfo=UTC)
WORLDS = int(os.environ.get("INGRESSCTL_FUZZ", "0")) or 25
CHANGES = 12


@pytest.mark.parametrize("seed", tiers.sample(range(WORLDS), 2))
def test_incremental_reconcile_equals_full_reconcile(seed: int) -> None:
    """Reconciling only the objects that read a change gives the same result as reconciling all."""
    settings = _settings(seed)
    store = ObjectStore(settings, pipeline.CLAIMANTS)
    follower = _Follower(store, settings)
    follower.change([(ref_of(obj), obj) for obj in worlds.generate(seed, graphs=True).objects])
    for number, change in enumerate(_changes(seed, follower)):
        follower.change(change)
        assert follower.steps == _brute_force(store, settings), (seed, number, change)


@pytest.mark.parametrize("seed", tiers.sample(range(1, WORLDS, 2), 2))
def test_runtime_edit_requeues_its_services(seed: int) -> None:
    """Values that are cached per runtime are recomputed."""
    settings = _settings(seed)
    store = ObjectStore(settings, pipeline.CLAIMANTS)
    follower = _Follower(store, settings)
    follower.change([(ref_of(obj), obj) for obj in worlds.generate(seed).objects])
    runtime = store.list(("serving.kserve.io", "ClusterServingRuntime"))[0]
    upgrade = {"containers": [{"name": "kserve-container", "image": "server:next"}]}
    for edit in (upgrade, {"disabled": True}, {}):
        follower.change([(ref_of(runtime), {**runtime, "spec": {**runtime["spec"], **edit}})])
        assert follower.steps == _brute_force(store, settings), edit


def test_one_edit_wakes_one_service() -> None:
    settings = _settings(0)
    store = ObjectStore(settings, pipeline.CLAIMANTS)
    follower = _Follower(store, settings)
    follower.change([(ref_of(obj), obj) for obj in worlds.generate(3, graphs=True).objects])
    service = _services(store)[0]
    copies = [_named(service, f"copy-{number}") for number in range(20)]
    follower.change([(ref_of(obj), obj) for obj in copies])
    edited = _edited(copies[7], random.Random(1), "annotation")
    assert store.apply_changes([(ref_of(edited), edited)]) == {ref_of(edited)}


def test_unread_configmap_key_requeues_nothing() -> None:
    """Dependencies on a ConfigMap are tracked per key."""
    settings = _settings(0)
    store = ObjectStore(settings, pipeline.CLAIMANTS)
    follower = _Follower(store, settings)
    follower.change([(ref_of(obj), obj) for obj in worlds.generate(3, modes=("Standard",)).objects])
    ref = Ref("", "ConfigMap", "kserve", "inferenceservice-config")
    stored: Any = copy.deepcopy(store.get(ref))
    stored["data"]["unread"] = "1"
    assert store.apply_changes([(ref, stored)]) == set()


def test_existence_lookup_requeues_only_when_its_result_changes() -> None:
    """A reader that asks whether any object exists is not requeued by a second object."""
    store = ObjectStore(Settings())
    one, two = (
        Ref("", "Service", "a", "one"),
        Ref("", "Service", "a", "two"),
    )
    store.record_lookups("asker", [ListLookup("holds", ("", "Service", "a"), False)])
    assert store.apply_changes([(one, _bare(one))]) == {"asker"}
    assert store.apply_changes([(two, _bare(two))]) == set()
    assert store.apply_changes([(one, None)]) == set()
    assert store.apply_changes([(two, None)]) == {"asker"}


def test_manifest_lookup_requeues_for_everything_but_the_status() -> None:
    store, ref = ObjectStore(Settings()), Ref("", "Service", "a", "one")
    reader = Reader(store, Settings(), providers={})
    assert reader.get_manifest(ref) is None
    store.record_lookups("asker", reader.lookups)
    created = _bare(ref)
    reported = apply_merge_patch(created, {"metadata": {"resourceVersion": "2"}, "status": {}})
    labeled = apply_merge_patch(reported, {"metadata": {"labels": {"team": "a"}}})
    assert store.apply_changes([(ref, created)]) == {"asker"}
    assert store.apply_changes([(ref, reported)]) == set()
    assert reader.get_manifest(ref) == created
    assert store.apply_changes([(ref, labeled)]) == {"asker"}
    assert store.apply_changes([(ref, None)]) == {"asker"}


def test_stale_dependencies_are_dropped() -> None:
    """Otherwise the index would grow with every service that ever existed."""
    dependencies = DependencyTracker()
    listed = ListLookup("list", ("", "Service", "a"), False)
    for number in range(10):
        own = ObjectLookup("get", Ref("", "Service", "a", f"s-{number}"), False)
        dependencies.record("asker", [own, listed, ObjectLookup("get", own.ref, True)])
        assert len(dependencies) == 2
    dependencies.forget("asker")
    assert len(dependencies) == 0


class _Follower:
    """Reconciles the objects that the store requeues, and keeps each one's last result."""

    def __init__(self, store: ObjectStore, settings: Settings) -> None:
        self.store = store
        self.settings = settings
        self.steps: dict[Ref, pipeline.ReconcileResult] = {}

    def change(self, changes: list[tuple[Ref, Raw | None]]) -> None:
        touched = self.store.apply_changes(changes)
        touched |= {ref for ref, _ in changes if ref[:2] in pipeline.SOURCES}
        for ref in touched:
            assert isinstance(ref, Ref)
            obj = self.store.get(ref)
            if obj is None:
                self.steps.pop(ref, None)
                self.store.forget(ref)
                continue
            step = _step(obj, self.store, self.settings)
            self.store.record_lookups(ref, (*step.lookups, ObjectLookup("get", ref, True)))
            self.steps[ref] = step


def _brute_force(store: ObjectStore, settings: Settings) -> Mapping[Ref, pipeline.ReconcileResult]:
    world = Snapshot.of(list(store))
    return {
        ref_of(obj): _step(obj, world, settings)
        for kind in pipeline.SOURCES
        for obj in world.list(kind)
    }


def _step(obj: Raw, world: Snapshot, settings: Settings) -> pipeline.ReconcileResult:
    kind = ref_of(obj)[:2]
    return pipeline.reconcile_one(
        obj,
        pipeline.SOURCES[kind],
        world,
        settings,
        now=NOW,
        providers=registry.load_providers(),
    )


def _settings(seed: int) -> Settings:
    compat = BETTER if seed % 3 else Compat.parse("kserve,+Q15")
    parts = frozenset({"routes", "workloads"}) if seed % 2 else frozenset({"routes"})
    return Settings(compat=compat, write=parts)  # type: ignore[arg-type]


KINDS = tuple("edit edit config status take add back twin written stray".split())


def _changes(seed: int, follower: _Follower) -> Iterator[list[tuple[Ref, Raw | None]]]:
    choose, store = random.Random(f"changes {seed}"), follower.store
    spare = [
        obj
        for other in (seed + 1000, seed + 2000)
        for obj in worlds.generate(other, graphs=True).objects
    ]
    removed: list[Raw] = []
    for _ in range(CHANGES):
        there = sorted(store, key=ref_of)
        services = _services(store)
        kind = choose.choice(KINDS) if services else "add"
        if kind == "twin":
            yield _twin(choose.choice(services), choose)
        elif kind == "written":
            yield _written(choose.choice(sorted(follower.steps.items()))[1])
        elif kind == "stray":
            yield _stray(choose.choice(services), choose)
        elif kind == "add":
            yield [(ref_of(obj), obj) for obj in choose.sample(spare, 3)]
        elif kind == "take":
            removed = choose.sample(there, min(2, len(there)))
            yield [(ref_of(obj), None) for obj in removed]
        elif kind == "back":
            yield [(ref_of(obj), obj) for obj in removed]
        elif kind == "config":
            yield _reconfigured(there, choose)
        else:
            obj = choose.choice(services)
            what = choose.choice(("annotation", "label", "stop", "private"))
            new = _without_status(obj) if kind == "status" else _edited(obj, choose, what)
            yield [(ref_of(obj), new)]


def _services(store: ObjectStore) -> list[Raw]:
    return list(store.list(("serving.kserve.io", "InferenceService")))


def _reconfigured(there: list[Raw], choose: random.Random) -> list[tuple[Ref, Raw | None]]:
    maps = [obj for obj in there if obj["kind"] == "ConfigMap"]
    if not maps:
        return []
    obj: Any = copy.deepcopy(choose.choice(maps))
    data = obj.setdefault("data", {})
    if "ingress" in data and choose.random() < 0.7:
        ingress = json.loads(data["ingress"])
        ingress["ingressDomain"] = choose.choice(("example.com", "other.example", "b.example"))
        ingress["domainTemplate"] = choose.choice(
            (
                "{{ .Name }}.{{ .IngressDomain }}",
                "{{ .Name }}-{{ .Namespace }}.{{ .IngressDomain }}",
            )
        )
        data["ingress"] = json.dumps(ingress)
    elif choose.random() < 0.3 and data:
        data.pop(choose.choice(sorted(data)))
    else:
        data["unread"] = str(choose.random())
    return [(ref_of(obj), obj)]


def _edited(obj: Raw, choose: random.Random, what: str) -> Raw:
    new: Any = copy.deepcopy(obj)
    meta = new["metadata"]
    if what == "annotation":
        meta.setdefault("annotations", {})["note"] = str(choose.random())
    elif what == "label":
        meta.setdefault("labels", {})["team"] = choose.choice(("a", "b"))
    elif what == "stop":
        meta.setdefault("annotations", {})["serving.kserve.io/stop"] = choose.choice(
            ("true", "false")
        )
    else:
        key = "networking.kserve.io/visibility"
        labels = meta.setdefault("labels", {})
        if labels.pop(key, None) is None:
            labels[key] = "cluster-local"
    return new


def _twin(service: Raw, choose: random.Random) -> list[tuple[Ref, Raw | None]]:
    """A service of the same name in another namespace, which may claim the same host."""
    new: Any = copy.deepcopy(service)
    meta = new["metadata"]
    meta["namespace"] = choose.choice(("team-a", "team-b", "team-c"))
    meta["uid"] = f"uid-{meta['namespace']}-{meta['name']}"
    meta["creationTimestamp"] = choose.choice(("2020-01-01T00:00:00Z", "2026-01-01T00:00:00Z"))
    return [(ref_of(new), new)]


def _written(step: pipeline.ReconcileResult) -> list[tuple[Ref, Raw | None]]:
    """What the controller would have written for one service."""
    settled = step.changes
    new: list[tuple[Ref, Raw | None]] = [
        (ref_of(obj), obj) for obj in (*settled.created, *settled.changed)
    ]
    return [*new, *((ref, None) for ref in settled.deleted)]


def _stray(service: Raw, choose: random.Random) -> list[tuple[Ref, Raw | None]]:
    """A stale route that the service owns."""
    ref = Ref("networking.istio.io", "VirtualService", ref_of(service).namespace, "stray")
    obj: Any = _bare(ref)
    obj["apiVersion"] = "networking.istio.io/v1"
    if choose.random() < 0.7:
        obj["metadata"]["ownerReferences"] = [owner_of(service).reference()]
    return [(ref, obj)]


def _without_status(obj: Raw) -> Raw:
    return {key: value for key, value in obj.items() if key != "status"}


def _named(obj: Raw, name: str) -> Raw:
    new: Any = copy.deepcopy(obj)
    new["metadata"]["name"] = name
    new["metadata"]["uid"] = f"uid-{name}"
    return new


def _bare(ref: Ref) -> Raw:
    return {
        "apiVersion": "v1",
        "kind": ref.kind,
        "metadata": {"namespace": ref.namespace, "name": ref.name},
    }
