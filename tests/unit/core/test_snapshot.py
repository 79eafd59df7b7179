"""Snapshots, and the recording of their lookups."""

from ingressctl.api.refs import Raw, Ref
from ingressctl.core.lookups import ListLookup, ObjectLookup
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Claim, Reader, Snapshot, precedence

CONFIG = Ref("", "ConfigMap", "a", "c")


def config(name: str, namespace: str = "a", **labels: str) -> Raw:
    return {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": name, "namespace": namespace, "labels": labels},
        "data": {"k": "v"},
    }


def test_lists_by_namespace_and_labels_in_a_fixed_order() -> None:
    world = Snapshot.of([config("b", x="1"), config("a"), config("z", "b", x="1")])
    kind = ("", "ConfigMap")
    names = [obj["metadata"]["name"] for obj in world.list(kind)]
    assert names == ["a", "b", "z"]
    assert [o["metadata"]["name"] for o in world.list(kind, "a", {"x": "1"})] == ["b"]
    assert world.list(kind, "nowhere") == ()


def test_an_overlay_leaves_the_world_below_alone() -> None:
    below = Snapshot.of([config("c")])
    above = below.overlay([{**config("c"), "data": {"k": "w"}}, config("d")], without=[])
    assert below.get(CONFIG) == config("c")
    assert (above.get(CONFIG) or {})["data"] == {"k": "w"}
    assert len(below.overlay([], without=[CONFIG])) == 0


def test_an_overlay_indexes_an_object_once_however_often_it_is_named() -> None:
    world, kind = Snapshot.of([config("a"), config("c")]), ("", "ConfigMap")
    assert len(world.list(kind)) == 2
    assert len(world.overlay([config("b"), config("b")]).list(kind)) == 3
    assert len(world.overlay([], without=[CONFIG, CONFIG]).list(kind)) == 1
    assert len(world.overlay([config("c")], without=[CONFIG]).list(kind)) == 2


def test_misses_are_remembered_as_hits_are() -> None:
    reads = Reader(Snapshot.of([config("c")]), Settings(), providers={})
    reads.get(CONFIG)
    reads.get(CONFIG._replace(name="absent"))
    assert reads.config("a", "c", "k") == "v"
    assert reads.config("a", "c", "absent") is None
    reads.list(("", "Service"), "a")
    assert set(reads.lookups) == {
        ObjectLookup("get", CONFIG, True),
        ObjectLookup("get", CONFIG._replace(name="absent"), False),
        ObjectLookup("config", CONFIG, True, data_key="k"),
        ObjectLookup("config", CONFIG, False, data_key="absent"),
        ListLookup("list", ("", "Service", "a"), False),
    }


def test_claims_rank_the_holder_then_the_older_then_the_name() -> None:
    def claim(name: str, *, holds: bool = False, created: str = "") -> Claim:
        return Claim(Ref("g", "K", "ns", name), "h", holds, created)

    holder = claim("z", holds=True, created="2026-03-01")
    older, younger = claim("y", created="2026-01-01"), claim("a", created="2026-02-01")
    undated, named = claim("b"), claim("c")
    ranked = sorted([named, undated, younger, older, holder], key=precedence)
    assert ranked == [holder, older, younger, undated, named]
