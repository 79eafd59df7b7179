"""KServe's loose comparison of HTTPRoutes."""

import pytest

from ingressctl.api.kserve import releases
from ingressctl.api.kserve.releases import NO_FEATURES
from ingressctl.api.refs import Raw
from ingressctl.reconcile.diff import equality


def build_route(*backends: Raw) -> Raw:
    return {"kind": "HTTPRoute", "spec": {"rules": [{"backendRefs": list(backends)}]}}


def test_an_unset_weight_matches_any_but_zero_does_not() -> None:
    stored = build_route({"name": "iris", "weight": 10})
    assert equality.is_derivative(build_route({"name": "iris"}), stored, NO_FEATURES)
    assert not equality.is_derivative(
        build_route({"name": "iris", "weight": 0}), stored, NO_FEATURES
    )


def test_only_the_count_reveals_a_removed_backend() -> None:
    desired = build_route({"name": "iris"})
    stored = build_route({"name": "iris"}, {"name": "iris-v2"})
    assert equality.is_derivative(desired, stored, releases.find("0.20").lacking)
    assert not equality.is_derivative(desired, stored, releases.find("0.21").lacking)


@pytest.mark.parametrize("field", ["matches", "filters"])
def test_from_0_22_a_longer_list_in_a_rule_is_noticed(field: str) -> None:
    desired, stored = build_route(), build_route()
    stored["spec"]["rules"][0][field] = [{"type": "extra"}]
    assert equality.is_derivative(desired, stored, releases.find("0.21").lacking)
    assert not equality.is_derivative(desired, stored, releases.find("0.22").lacking)
