"""Without Prometheus, gates read each Istio gateway that serves a service, and no other."""

import json

import pytest

from ingressctl.api.formats import request_metrics
from ingressctl.cli import plugins
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.sources.kserve.rollouts import gateway_services, scopes
from tests.unit.plan.simulate.simulation import service

GATEWAY_API, ISTIO = "gateway.networking.k8s.io/v1", "networking.istio.io/v1"
GATEWAY_NAME = "gateway.networking.k8s.io/gateway-name"
ON_GATEWAY_API = {"enableGatewayApi": True, "kserveIngressGateway": "edge/public"}
ON_ISTIO = {"provider": {"Standard": "istio"}, "ingressGateway": "edge/public"}


def build(api_version, kind, name, spec=None, **metadata):
    namespace, name = name.split("/")
    metadata |= {"namespace": namespace, "name": name}
    return {"apiVersion": api_version, "kind": kind, "metadata": metadata, "spec": spec or {}}


def build_config(name, data):
    return {**build("v1", "ConfigMap", name), "data": data}


def list_services(*objects, mode="Standard", chosen="", **ingress):
    """Return each Service's name, with a `!` if the gateway is unread without it."""
    settings = Settings(lacks_prometheus=True)
    name = f"{settings.config_namespace}/inferenceservice-config"
    config = build_config(name, {"ingress": json.dumps({"ingressGateway": "a/b", **ingress})})
    reader = Reader(Snapshot.of([config, *objects]), settings, providers=plugins.load_providers())
    obj = service(mode)
    obj["metadata"]["annotations"]["serving.kserve.io/ingress-gateways"] = chosen
    series = (request_metrics.select_istio_service("team-a", "iris"),)
    found = gateway_services.list_gateways(scopes.build(obj, reader), series)
    return [f"{gateway}{'!' * gateway.is_required}" for gateway in found]


@pytest.mark.parametrize(
    ("spec", "annotations", "expected"),
    [
        ({"gatewayClassName": "istio"}, {}, "edge/public-istio!"),
        ({"gatewayClassName": "mesh"}, {}, "edge/public-mesh!"),
        ({"gatewayClassName": "istio"}, {"gateway.istio.io/name-override": "own"}, "edge/own!"),
        ({"addresses": [{"value": "manual.edge.svc.cluster.local"}]}, {}, "edge/manual"),
    ],
)
def test_a_gateways_service_has_the_name_that_istio_gives_it(spec, annotations, expected):
    gateway = build(GATEWAY_API, "Gateway", "edge/public", spec, annotations=annotations)
    assert list_services(gateway, **ON_GATEWAY_API) == [expected]


def test_a_service_is_read_at_the_gateways_that_it_selects():
    labelled = build("v1", "Service", "edge/any-name", labels={GATEWAY_NAME: "staff"})
    offered = {**ON_GATEWAY_API, "ingressGateways": ["edge/staff", "edge/other"]}
    assert list_services(labelled, chosen="edge/staff", **offered) == ["edge/any-name!"]


def test_an_istio_gateway_leads_to_no_tenants_service():
    selector = {"selector": {"istio": "staff"}}
    objects = (
        build(ISTIO, "Gateway", "edge/staff", selector),
        build(
            "v1", "Service", "istio-system/staff-proxy", {"selector": {"istio": "staff", "a": "b"}}
        ),
        build("v1", "Service", "team-b/imitation", selector),
    )
    found = list_services(*objects, **ON_ISTIO, ingressGateways=["edge/staff", "edge/unknown"])
    assert found == ["istio-system/staff-proxy", "edge/unknown!"]


def test_the_only_istio_gateway_is_knatives_and_kserves_namespace_is_not_guessed():
    ingress = {**ON_ISTIO, "kserveIngressGateway": "kserve/kserve-ingress-gateway"}
    found = list_services(**ingress, localGatewayService="local.edge.svc.cluster.local")
    assert found == ["istio-system/istio-ingressgateway", "edge/local"]


def test_knative_on_gateway_api_has_the_gateways_of_config_gateway():
    network = {"ingress-class": "gateway-api.ingress.networking.knative.dev"}
    gateways = {
        "external-gateways": "[{class: istio, gateway: edge/public}]",
        "local-gateways": "[{class: istio, gateway: edge/local, service: edge/inside}]",
    }
    configs = (
        build_config("knative-serving/config-network", network),
        build_config("knative-serving/config-gateway", gateways),
    )
    assert list_services(*configs, mode="Knative") == ["edge/public-istio!", "edge/inside"]
