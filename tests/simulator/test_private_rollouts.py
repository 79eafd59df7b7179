"""A cluster-local service in Standard mode has only its in-cluster route to carry a weight."""

from ingressctl.api.annotations import keys
from tests.simulator import manifests
from tests.simulator.rollout import RIGHT, Rollout


def test_the_status_names_the_annotation_that_lets_the_rollout_finish(cluster):
    def add_metadata(field, entries):
        stored = cluster.api.objects[manifests.SERVICE]
        metadata = {**stored["metadata"], field: {**stored["metadata"].get(field, {}), **entries}}
        cluster.api.put({**stored, "metadata": metadata})

    rollout = Rollout(cluster)
    cluster.pods.start_seconds[RIGHT] = 20
    rollout.start(RIGHT)
    add_metadata("annotations", {keys.SPLIT_IN_CLUSTER: "false"})
    add_metadata("labels", {"networking.kserve.io/visibility": "cluster-local"})
    assert rollout.reach(f"remove the annotation {keys.SPLIT_IN_CLUSTER}").weight == 0
    add_metadata("annotations", {keys.SPLIT_IN_CLUSTER: "true"})
    assert rollout.reach("all steps").weight == 100
