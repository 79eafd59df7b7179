"""Find the fields that a manager owns beyond the desired ones, from `fieldsV1`."""

import orjson
import pytest

from ingressctl.core.drift import field_sets, managed_fields

CONTAINER = {"name": "a", "image": "x", "env": [{"name": "K", "value": "v"}]}
OWNED = {
    "f:replicas": {},
    "f:containers": {
        'k:{"name":"a"}': {
            ".": {},
            "f:name": {},
            "f:image": {},
            "f:env": {'k:{"name":"K"}': {".": {}, "f:name": {}, "f:value": {}}},
        }
    },
}


def exceed(owned: dict, wanted: dict) -> bool:
    return field_sets.has_extra_fields(field_sets.parse(orjson.dumps(owned)), wanted)


@pytest.mark.parametrize(
    ("wanted", "more"),
    [
        ({"replicas": 1, "containers": [CONTAINER]}, False),
        ({"replicas": 1, "containers": [CONTAINER, {"name": "b"}], "more": 1}, False),
        ({"containers": [CONTAINER]}, True),
        ({"replicas": 1, "containers": [{**CONTAINER, "env": []}]}, True),
        ({"replicas": 1, "containers": [{**CONTAINER, "name": "b"}]}, True),
        ({"replicas": 1}, True),
    ],
)
def test_owned_fields_missing_from_the_desired_object_are_detected(
    wanted: dict, more: bool
) -> None:
    assert exceed(OWNED, wanted) is more


def test_ports_are_found_by_their_default_protocol() -> None:
    owned = {"f:ports": {'k:{"containerPort":80,"protocol":"TCP"}': {"f:containerPort": {}}}}
    assert not exceed(owned, {"ports": [{"containerPort": 80}]})
    assert exceed(owned, {"ports": [{"containerPort": 81}]})


def test_sets_are_compared_by_value() -> None:
    owned = {"f:finalizers": {'v:"a"': {}}}
    assert not exceed(owned, {"finalizers": ["a", "b"]})
    assert exceed(owned, {"finalizers": ["b"]})


@pytest.mark.parametrize("manager", ["ingressctl-inferenceservice", "kubectl"])
def test_only_fields_applied_by_ingressctl_are_stale_even_after_compaction(manager: str) -> None:
    entry = {"manager": manager, "operation": "Apply", "fieldsV1": {"f:spec": OWNED}}
    stored = {"kind": "Deployment", "metadata": {"managedFields": [entry]}}
    wanted = {"spec": {"replicas": 1}}
    ours = manager.startswith("ingressctl-")
    assert managed_fields.has_stale_fields(stored, wanted) is ours
    assert managed_fields.has_stale_fields(managed_fields.compact(stored), wanted) is ours
