"""How many more pods a namespace's ResourceQuotas admit."""

import pytest

from ingressctl.sources.kserve.rollouts import quotas
from tests.unit.sources.kserve.rollouts.knative_objects import Service

GPUS = "requests.nvidia.com/gpu"
POD = {"containers": [{"resources": {"limits": {"nvidia.com/gpu": 2}}}]}


@pytest.mark.parametrize(
    ("hard", "used", "pods"),
    [
        ({"pods": "5"}, {"pods": "3"}, 2),
        ({"pods": "2"}, {"pods": "3"}, 0),
        ({"pods": "9", GPUS: "7"}, {"pods": "2", GPUS: "4"}, 1),
        ({"secrets": "1"}, {"secrets": "1"}, None),
    ],
)
def test_the_tightest_limit_counts(hard, used, pods):
    service = Service(predictor="v1")
    service.put("v1", "ResourceQuota", "team", status={"hard": hard, "used": used})
    room = quotas.find_room(service.build_scope(), POD)
    assert (room and room.pods) == pods
