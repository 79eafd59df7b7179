"""A reset of KServe's setting gives the routes two writers, until it is reverted."""

import copy
import json

import pytest

from ingressctl.api.refs import Ref
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.core.status.route_status import READY_ANNOTATION, STATUS_ANNOTATION
from tests.simulator.kserve.cluster import KServeCluster
from tests.simulator.kserve.controller import MANAGER
from tests.simulator.manifests import PREREQUISITES
from tests.simulator.tagged_callers import measure, service

CONFIG = Ref(*CONFIG_MAP, "kserve", "inferenceservice-config")
RULES = {"VirtualService": "http", "HTTPRoute": "rules"}


def set_kserve_routes(cluster, *, is_on):
    data = dict(cluster.api.objects[CONFIG]["data"])
    ingress = json.loads(data["ingress"]) | {"disableIngressCreation": not is_on}
    data["ingress"] = json.dumps(ingress)
    metadata = {"name": CONFIG.name, "namespace": CONFIG.namespace}
    cluster.apply({"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data})


def start_overwriting(cluster):
    """Remove the tag rules from the service's route whenever KServe's routes are on."""

    def overwrite(ref):
        route = copy.deepcopy(cluster.api.objects[ref])
        ingress = json.loads(cluster.api.objects[CONFIG]["data"]["ingress"])
        rules = route["spec"][RULES[ref.kind]]
        kept = [rule for rule in rules if "knative-serving-tag" not in json.dumps(rule).lower()]
        if kept != rules and not ingress["disableIngressCreation"]:
            rules[:] = kept
            cluster.api.put(route, MANAGER)

    def watch(ref, *_):
        if ref.kind in RULES and ref.name == "m":
            cluster.loop.call_later(0.1, overwrite, ref)

    cluster.api.watchers.append(watch)
    for ref in cluster.api.objects:
        watch(ref)


@pytest.mark.parametrize("gateway", ["istio", "gateway_api", "envoy_gateway"])
def test_overwritten_routes_are_not_ready_until_the_setting_is_reverted(gateway):
    def read_annotation(key):
        return cluster.get(service())["status"]["annotations"][key]

    with KServeCluster(gateway, 1) as cluster:
        for batch in (PREREQUISITES, [service()], [service(percent=0)]):
            cluster.apply(*batch)
            cluster.settle()
        assert measure(cluster, "blue") == {"v2": 100}

        set_kserve_routes(cluster, is_on=True)
        start_overwriting(cluster)
        cluster.run(5)
        writes = len(cluster.api.writes)
        for _ in range(120):
            assert read_annotation(READY_ANNOTATION) == "False"
            cluster.run(1)
        assert "ObjectContested" in read_annotation(STATUS_ANNOTATION)
        assert measure(cluster, "blue") == {"v1": 100}
        assert len(cluster.api.writes) == writes

        set_kserve_routes(cluster, is_on=False)
        cluster.run(10)
        assert measure(cluster, "blue") == {"v2": 100}
        assert read_annotation(READY_ANNOTATION) == "True"
