"""Print what a release's simulator holds: a Knative-mode service's states, and whole clusters.

`record.py` runs this with that release on the path, so it uses only what every simulator has.
"""

import copy
import importlib
import json
import logging

import ingressctl
from tests.simulator import installations
from tests.simulator.cluster import Cluster
from tests.simulator.manifests import GRAPH, MAPPING, PREREQUISITES, Desired
from tests.simulator.pods import NEVER

STEPS = [{"weight": 50, "pause": "10h"}, {"weight": 100}]
MINOR_VERSION = int(ingressctl.__version__.split(".")[1])


def build_service(version, plan, annotations=(), **fields):
    model = {"modelFormat": {"name": "plain"}, "env": [{"name": "VERSION", "value": version}]}
    annotations = {
        "serving.kserve.io/deploymentMode": "Knative",
        "ingressctl.dev/rollout": json.dumps({"steps": STEPS, **plan}),
        **dict(annotations),
    }
    return {
        "apiVersion": "serving.kserve.io/v1beta1",
        "kind": "InferenceService",
        "metadata": {"name": "m", "namespace": "team-a", "annotations": annotations},
        "spec": {"predictor": {"model": model, **fields}},
    }


def iter_states(cluster, setup, clusters):
    """Yield the service in each state, and add all objects in mid-step to `clusters`."""

    def commit(state, seconds, *arguments, **fields):
        service = build_service(*arguments, **fields)
        cluster.apply(service)
        cluster.run(seconds)
        stored = cluster.get(service)
        metadata = {**stored["metadata"], "labels": {"state": f"{setup}-{state}"}}
        status = {"annotations": stored["status"].get("annotations", {})}
        return {**stored, "metadata": metadata, "status": status}

    with cluster:
        cluster.apply(*PREREQUISITES)
        cluster.run(1)
        commit("idle", 60, "v1", {})
        cluster.pods.start_seconds["v2"] = NEVER
        yield commit("starting", 20, "v2", {"readyTimeout": "1m"})
        yield commit("rejected", 120, "v2", {"readyTimeout": "1m"})
        if setup == "alone":
            others = Desired("Knative", "Standard", graph_timeout=30, has_mapping=True).build()
            cluster.apply(others[GRAPH], others[MAPPING])
        yield commit("paused", 120, "v3", {})
        clusters[setup] = list(cluster.api.objects.values())
        if MINOR_VERSION >= 11:
            commit("grown", 120, "v3", {}, minReplicas=4)
            cluster.pods.stop_seconds = 600
            yield commit("exchanging", 60, "v3", {"maxSurge": 1}, minReplicas=4)
        if setup == "alone":
            yield commit("stopped", 30, "v3", {}, {"serving.kserve.io/stop": "true"})


def add_aliases(cluster, setup, clusters):
    """Add a Standard-mode canary whose alias leads to the gateway, and then to its fallback."""
    callers = importlib.import_module("tests.simulator.in_cluster_callers")
    steps = importlib.import_module("tests.simulator.test_alias_fallback")
    with cluster:
        callers.start(cluster, callers.BEHIND_TRANSFORMER)
        steps.apply(cluster, steps.build_service(is_named=setup == "beside"), seconds=120)
        clusters[f"alias-{setup}"] = copy.deepcopy(list(cluster.api.objects.values()))
        steps.apply(cluster, steps.POLICY, seconds=120)
        clusters[f"alias-fallback-{setup}"] = list(cluster.api.objects.values())


def main():
    logging.disable()
    clusters = {}
    states = list(iter_states(Cluster(installations.ENVOY), "alone", clusters))
    if MINOR_VERSION >= 8:
        cluster = importlib.import_module("tests.simulator.kserve.rollouts").RolloutsCluster()
        states += iter_states(cluster, "beside", clusters)
    if MINOR_VERSION >= 14:
        add_aliases(Cluster(installations.ISTIO), "alone", clusters)
        cluster = importlib.import_module("tests.simulator.kserve.cluster").KServeCluster("istio")
        add_aliases(cluster, "beside", clusters)
    print(json.dumps({"states": states, **clusters}))


if __name__ == "__main__":
    main()
