"""Strategic merge of a runtime's container and the service's."""

import pytest

from ingressctl.sources.kserve.pods import strategic_merge


@pytest.mark.parametrize(
    ("base", "patch", "order"),
    [
        ("", "xy", "xy"),
        ("ab", "", "ab"),
        ("ab", "x", "xab"),
        ("ab", "b", "ab"),
        ("ab", "ba", "ba"),
        ("ab", "xb", "xab"),
        ("abc", "bx", "abxc"),
    ],
)
def test_order_of_merged_lists(base: str, patch: str, order: str) -> None:
    """A new entry precedes unpatched base entries, unless those preceded a shared entry."""

    def ports(letters: str) -> list[dict[str, object]]:
        return [{"containerPort": ord(letter), "name": letter} for letter in letters]

    merged = strategic_merge.merge_fields({"ports": ports(base)}, {"ports": ports(patch)})
    assert "".join(port["name"] for port in merged["ports"]) == order


def test_arguments_are_joined_and_other_lists_replaced() -> None:
    base = {"args": ["--a"], "command": ["server"], "envFrom": [{"prefix": "a"}]}
    patch = {"args": ["--b"], "command": [], "envFrom": [{"prefix": "b"}]}
    assert strategic_merge.merge_container(base, patch) == {
        "args": ["--a", "--b"],
        "command": ["server"],
        "envFrom": [{"prefix": "b"}],
    }


def test_a_variable_has_one_source() -> None:
    base = {"env": [{"name": "A", "valueFrom": {"fieldRef": {}}}, {"name": "B", "value": "1"}]}
    patch = {"env": [{"name": "A", "value": "2"}, {"name": "B", "valueFrom": {"x": 1}}]}
    assert strategic_merge.merge_fields(base, patch)["env"] == patch["env"]


def test_maps_are_merged_key_by_key() -> None:
    base = {"resources": {"limits": {"cpu": "1", "memory": "2Gi"}}}
    patch = {"resources": {"limits": {"cpu": "4"}, "requests": {}}}
    merged = strategic_merge.merge_fields(base, patch)
    assert merged == {"resources": {"limits": {"cpu": "4", "memory": "2Gi"}}}
    assert base == {"resources": {"limits": {"cpu": "1", "memory": "2Gi"}}}, "nothing is changed"


def test_a_probe_has_one_handler() -> None:
    """The patch's handler replaces the base's, and the other fields are merged."""
    port = {"port": 8080}
    base = {"readinessProbe": {"httpGet": {"path": "/r", **port}, "periodSeconds": 5}}
    other = {"readinessProbe": {"tcpSocket": port, "failureThreshold": 9}}
    merged = strategic_merge.merge_container(
        strategic_merge.drop_replaced_probe_handlers(base, other), other
    )["readinessProbe"]
    assert merged == {"tcpSocket": port, "periodSeconds": 5, "failureThreshold": 9}
    for same in ({"httpGet": {"path": "/x"}}, {"failureThreshold": 9}):
        assert strategic_merge.drop_replaced_probe_handlers(base, {"readinessProbe": same}) == base
    assert (
        strategic_merge.drop_replaced_probe_handlers(base, {"livenessProbe": {"exec": {}}}) == base
    )


def test_a_canary_replaces_lists_and_joins_maps() -> None:
    stable = {"args": ["--a"], "labels": {"x": "1"}, "timeout": 5}
    own = {"args": ["--b"], "labels": {"y": "2"}, "timeout": 0, "name": ""}
    assert strategic_merge.overlay(stable, own) == {
        "args": ["--b"],
        "labels": {"x": "1", "y": "2"},
        "timeout": 0,
    }
