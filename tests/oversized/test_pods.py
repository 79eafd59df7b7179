"""The pod webhook refuses a pod that is too large to be stored."""

from tests.oversized.generator import put
from tests.unit.sources.kserve.pods.builders import mutate, pod


def test_a_pod_is_refused_only_beyond_the_api_servers_limit():
    def with_args(count):
        return put(pod("s3://b/m"), ("spec", "containers", 0, "args"), ["a"] * count)

    assert not mutate(with_args(10_000)).refusal
    assert "the limit is 1,572,864" in mutate(with_args(400_000)).refusal
