"""A rollout plan, and access to the stored progress of a simulated service."""

from ingressctl.api.kserve import rollouts
from ingressctl.api.records import replace

PLAN = "steps: [{weight: 10}, {weight: 50}, {weight: 100}]\n"
NEW_MODEL = {"model": {"modelFormat": {"name": "sklearn"}, "storageUri": "gs://models/new"}}


def annotate(cluster, value, key=rollouts.PLAN_ANNOTATION):
    cluster.patch({"metadata": {"annotations": {key: value}}})


def progress(cluster):
    return rollouts.read_progress(cluster.snapshot.get(cluster.ref))


def store(cluster, **changes):
    cluster.patch({"status": rollouts.with_progress({}, replace(progress(cluster), **changes))})
