"""Changes that are ruled out without a simulation."""

import pytest

from ingressctl.plan.coverage import screening
from tests import llm_manifests as m


@pytest.mark.parametrize(
    ("after", "is_inert"),
    [
        (m.deployment("shop", 80, image="shop:2"), True),
        (m.deployment("shop", 81), False),
        (m.deployment("shop", 80, replicas=0), False),
    ],
    ids=["image", "port", "no replicas"],
)
def test_an_edit_of_a_deployment_is_inert_if_its_pods_stay_reachable(after, is_inert):
    assert screening.is_inert(m.deployment("shop", 80), after) == is_inert
