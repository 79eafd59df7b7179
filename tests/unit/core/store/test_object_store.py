"""Which stored objects are decoded, and for how long."""

from ingressctl.api.refs import Ref
from ingressctl.core.store import serialization
from ingressctl.core.store.object_store import LazyObjectMap

OWN, OTHER, SHARED = (Ref("", "ConfigMap", "ns", name) for name in ("own", "other", "shared"))


def config_map(ref: Ref, **data: str) -> dict:
    meta = {"namespace": ref.namespace, "name": ref.name}
    return {"apiVersion": "v1", "kind": ref.kind, "metadata": meta, "data": data}


def filled() -> LazyObjectMap:
    stored = LazyObjectMap()
    for ref in (OWN, OTHER, SHARED):
        stored.put(serialization.serialize(config_map(ref)))
    return stored


def test_object_is_decoded_once_per_reconcile() -> None:
    stored = filled()
    assert stored[OWN] is stored[OWN]
    assert stored[OWN] == config_map(OWN)


def test_only_repeatedly_read_objects_stay_decoded() -> None:
    stored = filled()
    shared, own = stored[SHARED], stored[OWN]
    stored.evict_decoded()
    assert stored[OWN] is not own
    assert stored[SHARED] is not shared
    shared = stored[SHARED]
    stored.evict_decoded()
    other = stored[OTHER]
    assert stored[SHARED] is shared
    stored.evict_decoded()
    assert stored[SHARED] is shared
    assert stored[OTHER] is not other


def test_a_change_is_seen_at_once() -> None:
    stored = filled()
    assert stored[OWN]["data"] == {}
    stored.put(serialization.serialize(config_map(OWN, key="new")))
    assert stored[OWN]["data"] == {"key": "new"}
