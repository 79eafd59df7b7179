"""Field ownership is the same when read from `managedFields` and from its digest."""

from typing import Any

from ingressctl.core.drift import managed_fields


def entry(manager: str, *keys: str, time: str = "2026-01-01T00:00:00Z", **more: Any) -> Any:
    labels = {f"f:{key}": {} for key in keys}
    return {
        "manager": manager,
        "operation": "Apply",
        "time": time,
        "apiVersion": "v1",
        "fieldsType": "FieldsV1",
        "fieldsV1": {
            "f:metadata": {"f:labels": {".": {}, **labels}},
            "f:spec": {"f:x": {}},
            "f:status": {"f:y": {}},
        },
        **more,
    }


def obj(*entries: Any) -> dict[str, Any]:
    return {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": {"name": "x", "labels": {"a": "1"}, "managedFields": list(entries)},
        "spec": {"x": 1},
    }


OURS, KSERVE = managed_fields.get_manager_name("InferenceService"), "manager"


def test_our_keys_are_those_of_our_controllers_and_of_kserve() -> None:
    found = managed_fields.get_owned_keys(
        obj(entry(OURS, "a/b"), entry(KSERVE, "c"), entry("kubectl", "d")), "labels"
    )
    assert found == {"a/b", "c"}
    assert managed_fields.get_owned_keys(obj(), "labels") == frozenset()


def test_last_write_time_ignores_other_managers_and_status() -> None:
    stored = obj(
        entry(OURS, time="2026-01-01T00:00:01Z"),
        entry("ingressctl-other", time="2026-01-01T00:00:02Z"),
        entry("kubectl", time="2026-01-01T00:00:03Z"),
        entry(OURS, time="2026-01-01T00:00:04Z", subresource="status"),
    )
    when = managed_fields.get_last_write_time(stored)
    assert when is not None
    assert when.second == 2
    assert managed_fields.get_last_write_time(obj(entry("kubectl"))) is None


def test_other_managers_are_listed_newest_first() -> None:
    stored = obj(
        entry("early", time="2026-01-01T00:00:01Z"),
        entry("late", time="2026-01-01T00:00:03Z"),
        entry("early", time="2026-01-01T00:00:02Z"),
        entry(OURS),
        entry("status", subresource="status"),
    )
    assert managed_fields.list_other_managers(stored) == ("late", "early")


def test_compaction_preserves_ownership_and_is_idempotent() -> None:
    stored = obj(entry(OURS, "a"), entry(KSERVE, "b"), entry("kubectl", "c"))
    short = managed_fields.compact(stored)
    assert (
        managed_fields.get_owned_keys(short, "labels")
        == managed_fields.get_owned_keys(stored, "labels")
        == {"a", "b"}
    )
    assert managed_fields.get_last_write_time(short) == managed_fields.get_last_write_time(stored)
    assert managed_fields.list_other_managers(short) == managed_fields.list_other_managers(stored)
    assert "f:status" not in str(short), "nobody asks who owns which field of a status"
    assert short["spec"] == stored["spec"]
    assert managed_fields.compact(short) == short
    bare = {"metadata": {"name": "x"}}
    assert managed_fields.compact(bare) is bare


def test_another_operator_named_manager_is_not_kserve() -> None:
    def build(creator: str) -> dict[str, Any]:
        first = entry(creator, "a")
        first["fieldsV1"]["f:metadata"]["f:ownerReferences"] = {'k:{"uid":"u"}': {}}
        stored = obj(first, entry("manager", "b", operation="Update"))
        owner = {"apiVersion": "serving.kserve.io/v1beta1", "uid": "u", "controller": True}
        stored["metadata"]["ownerReferences"] = [owner]
        return managed_fields.compact(stored)

    for creator in (OURS, KSERVE):
        assert managed_fields.get_owned_keys(build(creator), "labels") == {"a"}
