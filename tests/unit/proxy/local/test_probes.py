"""Which of a manifest's probes `up --run` uses."""

import pytest

from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.core.model import Service
from ingressctl.core.snapshot import Snapshot
from ingressctl.proxy.local import probes, workloads
from ingressctl.proxy.local.probes import GrpcProbe, HttpProbe

HEALTH = {"readinessProbe": {"httpGet": {"path": "/health", "port": 8080}}}
PORTS = [{"name": "http1", "containerPort": 8080}]


@pytest.mark.parametrize(
    ("probe", "expected"),
    [
        ({"httpGet": {"port": "http1"}}, HttpProbe("http", "/", ())),
        ({"httpGet": {"path": "a", "host": "other.test"}}, HttpProbe("http", "/a", ())),
        ({"httpGet": {"path": "@other.test/"}}, HttpProbe("http", "/@other.test/", ())),
        (
            {"httpGet": {"scheme": "HTTPS", "httpHeaders": [{"name": "A", "value": "b"}]}},
            HttpProbe("https", "/", (("A", "b"),)),
        ),
        ({"grpc": {"port": 8080}}, GrpcProbe("")),
        ({"httpGet": {"port": 9090}}, None),
        ({"tcpSocket": {"port": 8080}}, None),
        ({"exec": {"command": ["touch", "x"]}}, None),
    ],
)
def test_only_network_probes_of_the_serving_port_apply(probe, expected):
    found = probes.read_probes({"ports": PORTS, "readinessProbe": probe})
    assert found == ((expected,) if expected else ())


def test_an_invalid_probe_names_its_field():
    with pytest.raises(ConfigError, match=r"readinessProbe\.httpGet\.path"):
        probes.read_probes({"readinessProbe": {"httpGet": {"path": 1}}})


def build(kind, name, spec, version="serving.kserve.io/v1beta1", namespace="ns"):
    metadata = {"name": name, "namespace": namespace}
    return {"apiVersion": version, "kind": kind, "metadata": metadata, "spec": spec}


@pytest.mark.parametrize(
    "objects",
    [
        [build("InferenceService", "m", {"predictor": {"model": HEALTH}})],
        [
            build("InferenceService", "m", {"predictor": {"model": {"runtime": "r"}}}),
            build("ServingRuntime", "r", {"containers": [{"name": "kserve-container", **HEALTH}]}),
        ],
        [
            build(
                "Service",
                "m-predictor",
                {"template": {"spec": {"containers": [{}, {"ports": PORTS, **HEALTH}]}}},
                "serving.knative.dev/v1",
            )
        ],
    ],
    ids=["model", "runtime", "sidecar first"],
)
def test_the_probe_comes_from_the_serving_container(objects):
    workload = workloads.find_workload(Service("ns", "m-predictor"), Snapshot.of(objects))
    assert probes.read_probes(workload.container) == (HttpProbe("http", "/health", ()),)
