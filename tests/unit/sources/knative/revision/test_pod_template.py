"""What a Revision's pods look like."""

import json

import pytest

from ingressctl.extensions.serving.resources import REVISION
from tests.unit.sources.knative.revision.cluster import Cluster, build_spec, deploy, get_env

QUEUE = "queue.sidecar.serving.knative.dev/"
LOCAL = {"port": 8080, "host": "127.0.0.1"}


@pytest.mark.parametrize(("port_name", "queue_port"), [("http1", 8012), ("h2c", 8013)])
def test_the_sidecar_forwards_to_the_serving_port(port_name, queue_port):
    cluster = deploy(ports=[{"name": port_name, "containerPort": 9000}])
    model, sidecar = cluster.template["spec"]["containers"]
    assert get_env(model)["PORT"] == get_env(sidecar)["USER_PORT"] == "9000"
    assert get_env(sidecar)["QUEUE_SERVING_PORT"] == str(queue_port)
    assert sidecar["readinessProbe"]["httpGet"]["port"] == queue_port
    assert cluster.template["spec"]["terminationGracePeriodSeconds"] == 60


@pytest.mark.parametrize(
    ("probe", "delegated", "stays"),
    [
        ({"tcpSocket": {"port": 0}}, {"tcpSocket": LOCAL}, False),
        ({"exec": {"command": ["true"]}}, {"tcpSocket": LOCAL}, True),
        ({"grpc": {"service": ""}}, {"grpc": {"port": 8080, "service": ""}}, False),
        (
            {"httpGet": {"path": "/up?a&b", "port": "http1"}, "periodSeconds": 2},
            {
                "httpGet": {"path": "/up?a&b", **LOCAL, "scheme": "HTTP"},
                "timeoutSeconds": 1,
                "periodSeconds": 2,
            },
            False,
        ),
    ],
)
def test_the_sidecar_runs_the_readiness_probe(probe, delegated, stays):
    model, sidecar = deploy(readinessProbe=probe).template["spec"]["containers"]
    assert json.loads(get_env(sidecar)["SERVING_READINESS_PROBE"]) == delegated
    assert ("readinessProbe" in model) == stays


def test_other_containers_are_probed_if_the_feature_is_on():
    cluster = Cluster()
    cluster.configure("features", {"multi-container-probing": "Enabled"})
    spec = build_spec(ports=[{"containerPort": 8080}])
    helper = {"name": "cache", "image": "redis", "readinessProbe": {"tcpSocket": {"port": 6379}}}
    cluster.apply(REVISION, spec={**spec, "containers": [helper, *spec["containers"]]})
    probes = json.loads(get_env(cluster.sidecar)["SERVING_READINESS_PROBE"])
    assert [probe["tcpSocket"]["port"] for probe in probes] == [8080, 6379]
    assert "PORT" not in get_env(cluster.template["spec"]["containers"][0])


def test_the_kubelets_probes_get_the_serving_port():
    probes = {"livenessProbe": {"httpGet": {"port": 0}}, "startupProbe": {"tcpSocket": {}}}
    model = deploy(**probes).template["spec"]["containers"][0]
    assert model["livenessProbe"]["httpGet"] == model["startupProbe"]["tcpSocket"] == {"port": 8080}


@pytest.mark.parametrize(
    ("annotations", "requests", "limits"),
    [
        ({}, {"cpu": "25m"}, None),
        ({"resource-percentage": "10"}, {"cpu": "100m", "memory": "100Mi"}, {"memory": "200Mi"}),
        (
            {"resourcePercentage": "2", "memory-resource-limit": "1Gi"},
            {"cpu": "40m", "memory": "50Mi"},
            {"memory": "1Gi"},
        ),
        ({"resource-percentage": "NaN", "cpu-resource-request": "lots"}, {"cpu": "25m"}, None),
    ],
)
def test_annotations_size_the_sidecar(annotations, requests, limits):
    given = {"requests": {"cpu": "2", "memory": "1000Mi"}, "limits": {"memory": "1000Mi"}}
    cluster = deploy({QUEUE + key: value for key, value in annotations.items()}, resources=given)
    resources = cluster.sidecar["resources"]
    assert (resources["requests"], resources.get("limits")) == (requests, limits)


def test_settings_add_volumes():
    cluster = deploy({"features.knative.dev/queueproxy-podinfo": "Enabled"})
    cluster.configure("features", {"queueproxy.mount-podinfo": "allowed"})
    cluster.configure("deployment", {"queue-sidecar-token-audiences": "vault, "})
    cluster.configure("observability", {"logging.enable-var-log-collection": "true"})
    spec = cluster.template["spec"]
    mounts = [
        [mount["mountPath"] for mount in container["volumeMounts"]]
        for container in spec["containers"]
    ]
    assert mounts == [["/var/log"], ["/etc/podinfo", "/var/run/secrets/tokens"]]
    assert len(spec["volumes"]) == 3


def test_the_most_specific_runtime_class_wins():
    cluster = deploy()
    classes = "runc: {}\nkata: {selector: {trust: 'no'}}\n'': {selector: {trust: 'yes'}}"
    cluster.configure("deployment", {"runtime-class-name": classes})
    for trust, expected in (("some", "runc"), ("no", "kata"), ("yes", None)):
        cluster.apply(REVISION, metadata={"labels": {"trust": trust}})
        assert cluster.template["spec"].get("runtimeClassName") == expected


def test_observability_settings_reach_the_sidecar_and_the_status():
    cluster = deploy()
    tracing = {"protocol": "grpc", "endpoint": "otel:4317", "sampling-rate": "0.5"}
    data = {f"tracing-{key}": value for key, value in tracing.items()}
    cluster.configure(
        "observability", {**data, "logging.revision-url-template": "/${REVISION_UID}"}
    )
    document = json.loads(get_env(cluster.sidecar)["OBSERVABILITY_CONFIG"])
    assert document["tracing"] == {"protocol": "grpc", "endpoint": "otel:4317", "samplingRate": 0.5}
    assert cluster.get(REVISION)["status"]["logUrl"] == "/Revision-uid"
