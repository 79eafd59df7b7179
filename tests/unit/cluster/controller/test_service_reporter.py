"""The metrics name the service for which Envoy Gateway sends its own 503."""

from ingressctl.api.refs import Ref
from ingressctl.core.kinds import DEPLOYMENT, HTTP_ROUTE
from tests.simulator import installations
from tests.simulator.cluster import Cluster
from tests.simulator.manifests import PREREQUISITES, SERVICE, Desired
from tests.simulator.pods import NEVER


def list_without_endpoints(cluster):
    families = {family.name: family for family in cluster.process.metrics.services.collect()}
    samples = families["ingressctl_service_without_endpoints"].samples
    return [sample.labels["name"] for sample in samples]


def test_a_service_is_reported_once_the_gateway_finds_no_endpoints():
    with Cluster(installations.ENVOY_GATEWAY) as cluster:
        cluster.apply(*PREREQUISITES, Desired("Standard", "Standard").build()[SERVICE])
        cluster.settle()
        cluster.pods.start_seconds["v1"] = NEVER
        cluster.api.remove(Ref(*DEPLOYMENT, SERVICE.namespace, "m-predictor"))
        cluster.settle()
        assert list_without_endpoints(cluster) == []

        route = cluster.api.objects[Ref(*HTTP_ROUTE, SERVICE.namespace, SERVICE.name)]
        (parent,) = route["status"]["parents"]
        missing = {"type": "BackendsAvailable", "status": "False", "reason": "EndpointsNotFound"}
        parent = {**parent, "conditions": [*parent["conditions"], missing]}
        cluster.api.set_status(route, {"parents": [parent]}, "envoy-gateway")
        cluster.settle()
        assert list_without_endpoints(cluster) == ["m"]
