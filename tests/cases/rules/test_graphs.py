"""Step URLs and readiness of an InferenceGraph under `--compat kserve`."""

import pytest

from tests.unit.sources.kserve.inferencegraph.builders import (
    DEPLOYMENT,
    Cluster,
    config,
    graph,
    parse_graph_argument,
    service,
)


def container(name="kserve-container", **env):
    entries = [{"name": key, "value": value} for key, value in env.items()]
    return {"name": name, "image": "example/ranker:4", "env": entries}


@pytest.mark.parametrize(
    ("component", "containers", "path"),
    [
        ("predictor", [container(THREADS="4")], "/v1/models/iris:predict"),
        ("predictor", [container(THREADS="4", PROTOCOL="v2")], "/v2/models/iris/infer"),
        (
            "predictor",
            [container(), container("transformer-container", PROTOCOL="v2")],
            "/v2/models/iris/infer",
        ),
        ("transformer", [container(PROTOCOL="v2")], "/v2/models/iris/infer"),
        ("transformer", [container() | {"args": ["--model_name=eu"]}], "/v1/models/eu:predict"),
    ],
)
def test_step_path_comes_from_the_receiving_container(component, containers, path):
    target = service()
    target["spec"][component] = {"containers": containers}
    cluster = Cluster.of(config(), target, graph({"serviceName": "iris"}), compat="kserve")
    cluster.reconcile()
    (step,) = parse_graph_argument(cluster.get(DEPLOYMENT))["nodes"]["root"]["steps"]
    assert step["serviceUrl"] == f"http://iris.team-a.svc{path}"


def test_graph_is_ready_when_its_router_is_available():
    cluster = Cluster.of(config(), graph(), compat="kserve")
    cluster.reconcile()
    cluster.available()
    cluster.reconcile()
    assert cluster.condition("Ready")[0] == "True"
    assert cluster.url() == "http://pipe-team-a.example.com"


def test_scheduling_and_resources_reach_the_router_pod():
    term = {"matchExpressions": [{"key": "pool", "operator": "Exists"}]}
    required = {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [term]}}
    scheduling = {
        "affinity": {"nodeAffinity": required},
        "tolerations": [{"key": "spot", "operator": "Exists"}],
    }
    resources = {"requests": {"cpu": "350m"}, "limits": {"cpu": "3"}}
    cluster = Cluster.of(config(), graph(resources=resources, **scheduling), compat="kserve")
    cluster.reconcile()
    pod = cluster.get(DEPLOYMENT)["spec"]["template"]["spec"]
    assert {key: pod[key] for key in scheduling} == scheduling
    assert pod["containers"][0]["resources"] == resources
