"""Conflicts between the listeners of one Gateway."""

import pytest

from ingressctl.providers.gateway_api import listeners


@pytest.mark.parametrize(
    ("protocol", "port", "is_conflict"), [("TCP", 80, True), ("TCP", 81, False), ("UDP", 80, False)]
)
def test_both_sides_of_a_conflict_fail(protocol, port, is_conflict):
    own = [
        {"name": "http", "port": 80, "protocol": "HTTP"},
        {"name": "other", "port": port, "protocol": protocol},
        {"name": "https", "port": 443, "protocol": "HTTPS"},
    ]
    header = {"apiVersion": "gateway.networking.k8s.io/v1", "kind": "Gateway"}
    merged = listeners.merge(header | {"metadata": {"name": "g"}, "spec": {"listeners": own}}, ())
    assert [bool(item.conflict) for item in merged] == [is_conflict, is_conflict, False]
