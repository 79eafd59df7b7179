"""The ExternalName Service of a Knative-mode InferenceService."""

from ingressctl.api.refs import Ref
from ingressctl.core.kinds import HTTP_PROXY, SERVICE
from tests.access import builders
from tests.properties.exposure_cluster import Cluster


def test_it_declares_the_port_that_a_domain_mapping_routes_to(monkeypatch):
    cluster = Cluster("contour", monkeypatch)
    target = ("serving.kserve.io/v1beta1", "InferenceService", "iris")
    service = builders.service(annotations={}, mode="Knative")
    cluster.apply(service, builders.mapping("iris.example.org", *target))
    routes = (
        route for proxy in cluster.snapshot.list(HTTP_PROXY) for route in proxy["spec"]["routes"]
    )
    used = {
        service["port"]
        for route in routes
        for service in route["services"]
        if service["name"] == "iris"
    }
    alias = cluster.snapshot.get(Ref(*SERVICE, builders.NAMESPACE, "iris"))
    assert used == {port["port"] for port in alias["spec"]["ports"]} == {80}
