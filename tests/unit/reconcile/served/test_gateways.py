"""A service that selects gateways is served at those alone, in every mode and state."""

import dataclasses

import pytest

from ingressctl.api.refs import Ref, ref_of
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions
from ingressctl.core.table import Hop, Request
from tests.access import builders
from tests.properties.exposure_cluster import PROVIDERS, Cluster

PUBLIC, STAFF = "edge/public", "edge/staff"
CHOICE = "serving.kserve.io/ingress-gateways"
TAGS = {"serving.kserve.io/enable-tag-routing": "true"}
GRANT = {
    "apiVersion": "gateway.networking.k8s.io/v1beta1",
    "kind": "ReferenceGrant",
    "metadata": {"name": "models", "namespace": "istio-system"},
    "spec": {
        "from": [
            {"group": "gateway.networking.k8s.io", "kind": "HTTPRoute", "namespace": "team-a"}
        ],
        "to": [{"group": "", "kind": "Service"}],
    },
}
SETUPS = [
    (provider, mode) for provider in ("istio", "gateway_api") for mode in ("Standard", "Knative")
]


def build_model(mode, gateways=None, **annotations):
    chosen = {CHOICE: gateways} if gateways else {}
    mode = {"serving.kserve.io/deploymentMode": mode}
    return builders.service(annotations={**mode, **TAGS, **chosen, **annotations})


def build_graph(mode, gateways):
    annotations = {"serving.kserve.io/deploymentMode": mode, CHOICE: gateways}
    steps = [{"serviceUrl": "http://models.example.org/"}]
    return {
        "apiVersion": "serving.kserve.io/v1alpha1",
        "kind": "InferenceGraph",
        "metadata": {"name": "flow", "namespace": "team-a", "annotations": annotations},
        "spec": {"nodes": {"root": {"routerType": "Sequence", "steps": steps}}},
    }


def start(provider, monkeypatch, **ingress):
    cluster = Cluster(provider, monkeypatch, ingressGateways=[PUBLIC, STAFF], **ingress)
    cluster.apply(GRANT)
    return cluster


def map_hosts(cluster):
    """Return the hosts that each public gateway forwards."""
    reader, found = Reader(cluster.snapshot, cluster.settings, providers=PROVIDERS), {}
    for name in ("istio", "gateway_api", "ingress", "contour"):
        table = PROVIDERS[name].read(cluster.snapshot, reads=reader)
        for entry in (
            entry
            for entry in table.entries
            if "local" not in entry and "internal" not in entry and entry != "mesh"
        ):
            for host in {host for item in table.hosts for host in item.hosts if "example" in host}:
                if isinstance(table.match(Request("POST", host, "/", entry=entry)), Hop):
                    found.setdefault(entry, set()).add(host)
    return found


def get_status(cluster, obj):
    return cluster.snapshot.get(ref_of(obj))["status"]


@pytest.mark.parametrize(("provider", "mode"), SETUPS)
def test_every_host_moves_to_the_chosen_gateway_and_back(provider, mode, monkeypatch):
    cluster, model = start(provider, monkeypatch), build_model(mode)
    cluster.apply(model)
    before, url = map_hosts(cluster), get_status(cluster, model)["url"]
    hosts = set().union(*before.values())
    assert len(hosts) == 3  # the service, the predictor and a tag

    cluster.apply(build_model(mode, STAFF))
    assert map_hosts(cluster) == {STAFF: hosts}
    assert get_status(cluster, model)["url"] == url
    assert conditions.get_status(get_status(cluster, model), "Ready") == "True"

    cluster.apply(model)
    assert map_hosts(cluster) == before


@pytest.mark.parametrize(("provider", "mode"), SETUPS)
def test_a_graph_is_served_only_at_its_gateway(provider, mode, monkeypatch):
    cluster, graph = start(provider, monkeypatch), build_graph(mode, STAFF)
    cluster.apply(graph)
    assert map_hosts(cluster) == {
        STAFF: {get_status(cluster, graph)["url"].removeprefix("http://")}
    }


@pytest.mark.parametrize("mode", ["Standard", "Knative"])
@pytest.mark.parametrize(
    ("provider", "gateways", "allowed", "reason"),
    [
        ("istio", f"{STAFF}, edge/typo", None, "GatewayNotConfigured"),
        ("gateway_api", PUBLIC, [STAFF], "GatewayNotAllowed"),
        ("istio", None, [], "GatewayNotAllowed"),
        *((name, STAFF, None, "GatewayNotAllowed") for name in ("ingress", "contour", "envoy")),
    ],
)
def test_an_invalid_choice_removes_the_public_routes(
    provider, gateways, allowed, reason, mode, monkeypatch
):
    cluster, model = start(provider, monkeypatch), build_model(mode, gateways)
    cluster.apply(build_model(mode))
    assert cluster.find_reached()
    cluster.switch(provider, tenants=[{"namespaces": ["*"], "allowedGateways": allowed}])
    cluster.apply(model)
    assert not cluster.find_reached()
    assert not map_hosts(cluster)
    assert conditions.get_reason(get_status(cluster, model), "IngressReady") == reason
    assert "url" not in get_status(cluster, model)


@pytest.mark.parametrize(("provider", "mode"), SETUPS)
def test_a_policy_chooses_for_a_service_without_the_annotation(provider, mode, monkeypatch):
    tenants = [{"namespaces": ["team-*"], "allowedGateways": [STAFF]}]
    cluster = start(provider, monkeypatch, tenants=tenants)
    cluster.apply(build_model(mode))
    assert list(map_hosts(cluster)) == [STAFF]


@pytest.mark.parametrize("provider", ["istio", "gateway_api"])
@pytest.mark.parametrize("state", ["unready", "crashed", "paused"])
def test_retained_routes_move_too(provider, state, monkeypatch):
    cluster, model = start(provider, monkeypatch), build_model("Standard")
    cluster.apply(model)
    hosts = set().union(*map_hosts(cluster).values())
    if state == "unready":
        cluster.settings = dataclasses.replace(cluster.settings, assume="observed")
        deployment = cluster.snapshot.get(Ref("apps", "Deployment", "team-a", "iris-predictor"))
        status = {"conditions": [{"type": "Available", "status": "False"}]}
        cluster.apply({**deployment, "status": status})
    elif state == "crashed":
        cluster.crashed.add(ref_of(model))
    paused = {"ingressctl.dev/paused": "true"} if state == "paused" else {}
    cluster.apply(build_model("Standard", STAFF, **paused))
    assert map_hosts(cluster) == {STAFF: hosts}


def test_the_model_host_does_not_publish_a_service_at_another_gateway(monkeypatch):
    cluster = start(
        "istio", monkeypatch, modelHost="models.example.com", secondHop="ingressctl/hop"
    )
    for gateways, expected in ((f"{PUBLIC},{STAFF}", "True"), (STAFF, "False")):
        model = build_model("Standard", gateways, **{"ingressctl.dev/models": "small"})
        cluster.apply(model)
        assert conditions.get_status(get_status(cluster, model), "ModelsPublished") == expected
        groups = [group for route in cluster.list_routes() for group in route.groups]
        assert any(group.dispatch for group in groups) == (expected == "True")
