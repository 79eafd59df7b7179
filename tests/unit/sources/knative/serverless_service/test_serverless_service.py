"""Where the public Endpoints of a ServerlessService point."""

import pytest

from ingressctl.extensions.serving.resources import (
    DEPLOYMENT,
    ENDPOINTS,
    SERVERLESS_SERVICE,
    SERVICE,
)
from ingressctl.sources.knative.serverless_service import subset
from tests.unit.sources.knative.revision.cluster import Cluster

POD, ACTIVATORS = "10.0.0.1", ["10.1.0.1", "10.1.0.2", "10.1.0.3"]
PORTS = [{"name": "http", "port": 8012}, {"name": "http2", "port": 8013}, {"port": 9090}]


def publish(cluster, name, namespace, ready, draining=()):
    fields = {"addresses": ready, "notReadyAddresses": draining}
    item = {field: [{"ip": ip} for ip in ips] for field, ips in fields.items() if ips}
    cluster.apply(ENDPOINTS, name, namespace, subsets=[{**item, "ports": PORTS}] if item else [])


def start(pods=(POD,), activators=ACTIVATORS, **spec):
    cluster = Cluster(activator_service="system/activator")
    cluster.apply(DEPLOYMENT, spec={"selector": {"matchLabels": {"app": "iris"}}})
    for name, namespace, ready in (
        ("iris-private", "ml", pods),
        ("activator", "system", activators),
    ):
        if ready is not None:
            publish(cluster, name, namespace, ready)
    target = {"apiVersion": "apps/v1", "kind": "Deployment", "name": "iris"}
    cluster.apply(SERVERLESS_SERVICE, spec={"objectRef": target, "mode": "Proxy", **spec})
    return cluster


def list_addresses(cluster):
    return [
        address["ip"]
        for item in cluster.get(ENDPOINTS).get("subsets") or ()
        for address in (*item.get("addresses", ()), *item.get("notReadyAddresses", ()))
    ]


@pytest.mark.parametrize(
    ("mode", "pods", "activators", "expected"),
    [
        ("Serve", [POD], ACTIVATORS, [POD]),
        ("Serve", [POD], None, [POD]),
        ("Serve", [], ACTIVATORS, ACTIVATORS),
        ("Serve", None, ACTIVATORS, ACTIVATORS),
        ("Proxy", [POD], ACTIVATORS, ACTIVATORS),
        ("Proxy", [POD], [], [POD]),
        ("Proxy", [], None, []),
    ],
)
def test_the_status_says_whether_the_activator_is_in_the_path(mode, pods, activators, expected):
    cluster = start(pods, activators, mode=mode)
    assert list_addresses(cluster) == expected
    in_path = cluster.get_condition("ActivatorEndpointsPopulated", SERVERLESS_SERVICE)[0]
    assert in_path == str(expected == ACTIVATORS)
    assert cluster.get_condition("Ready", SERVERLESS_SERVICE)[0] == ("True" if pods else "Unknown")


def test_a_draining_activator_is_replaced():
    cluster = start(numActivators=2)
    draining = list_addresses(cluster)[0]
    others = [ip for ip in ACTIVATORS if ip != draining]
    publish(cluster, "activator", "system", others, [draining])
    assert list_addresses(cluster) == others


@pytest.mark.parametrize("protocol", ["http1", "h2c"])
def test_the_endpoints_have_the_port_that_the_service_names(protocol):
    cluster = start(protocolType=protocol)
    port = cluster.get(SERVICE)["spec"]["ports"][0]
    (item,) = cluster.get(ENDPOINTS)["subsets"]
    assert item["ports"] == [{"name": port["name"], "port": port["targetPort"]}]


def test_a_selector_is_removed_from_the_public_service_but_annotations_stay():
    cluster = start()
    cluster.apply(SERVICE, metadata={"annotations": {"a": "b"}}, spec={"selector": {"app": "x"}})
    assert "selector" not in cluster.get(SERVICE)["spec"]
    assert cluster.get(SERVICE)["metadata"]["annotations"] == {"a": "b"}


def test_revisions_spread_over_the_activators():
    addresses = [f"10.1.0.{number}" for number in range(20)]
    choices = [subset.choose(addresses, 3, f"model-{number}") for number in range(100)]
    assert {len(choice) for choice in choices} == {3}
    assert frozenset().union(*choices) == set(addresses)
