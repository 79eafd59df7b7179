"""KServe's loose comparison of HTTPRoutes."""

from ingressctl.api.refs import Raw
from ingressctl.reconcile.diff import equality


def build_route(*backends: Raw) -> Raw:
    return {"kind": "HTTPRoute", "spec": {"rules": [{"backendRefs": list(backends)}]}}


def test_an_unset_weight_matches_any_but_zero_does_not() -> None:
    stored = build_route({"name": "iris", "weight": 10})
    assert equality.is_derivative(build_route({"name": "iris"}), stored)
    assert not equality.is_derivative(build_route({"name": "iris", "weight": 0}), stored)


def test_only_the_count_reveals_a_removed_backend() -> None:
    desired = build_route({"name": "iris"})
    stored = build_route({"name": "iris"}, {"name": "iris-v2"})
    assert equality.has_fields(desired, stored)
    assert not equality.is_derivative(desired, stored)
