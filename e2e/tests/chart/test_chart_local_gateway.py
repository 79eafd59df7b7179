"""The cluster-local gateway that the chart creates for the aliases of Standard mode."""

import json

import pytest

from e2e import charts
from e2e.bed import helm
from ingressctl.core import waits

ENVOY_GATEWAY = helm.load_values("envoy-gateway")
BESIDE = helm.load_values("beside-kserve")
ON_ISTIOS_CLASS = {
    **helm.load_values("gateway-api"),
    "gatewayResource": {"create": True, "className": "istio"},
}


@pytest.fixture(autouse=True, scope="module")
def _require_helm():
    charts.require_helm()


def list_marked(objects):
    marked = (obj for obj in objects if "ingressctl.dev/local-gateway" in obj["metadata"]["labels"])
    return [f"{obj['metadata']['namespace']}/{obj['metadata']['name']}" for obj in marked]


@pytest.mark.parametrize("values", [ENVOY_GATEWAY, helm.load_values("istio"), ON_ISTIOS_CLASS])
def test_standard_mode_alone_has_one_that_the_configuration_names(values):
    objects = charts.render(values)
    config = charts.find_object(objects, "ConfigMap", "inferenceservice-config")
    assert list_marked(objects) == [json.loads(config["data"]["ingress"])["localGateway"]]


@pytest.mark.parametrize("gateway", [{"className": "eg"}, {"namespace": "istio-system"}])
def test_beside_kserve_it_is_in_the_namespace_of_the_configuration(gateway):
    values = {**BESIDE, "gatewayResource": gateway}
    (name,) = list_marked(charts.render(values))
    assert name.startswith("kserve/")
    # Argo CD cannot tell whether aliases lead to it, so a dry run must not delete it.
    assert list_marked(charts.render({**values, "dryRun": True})) == [name]


@pytest.mark.parametrize(
    "values",
    [
        {**ENVOY_GATEWAY, "localGateway": {"create": False}},
        {**ON_ISTIOS_CLASS, "gatewayResource": {"create": True, "className": "gke-l7-rilb"}},
        BESIDE,
    ],
)
def test_there_is_none_if_it_is_declined_or_might_be_public(values):
    assert list_marked(charts.render(values)) == []


def test_on_envoy_gateway_it_ends_connections_and_declares_that():
    objects = charts.render(ENVOY_GATEWAY)
    policy = charts.find_object(objects, "ClientTrafficPolicy", "ingressctl-local")["spec"]
    limit = policy["connection"]["connectionLimit"]
    assert limit == {"maxConnectionDuration": f"{waits.CONNECTION_SECONDS}s"}
    gateway = charts.find_object(objects, "Gateway", "ingressctl-local")
    assert gateway["metadata"]["annotations"]["ingressctl.dev/ends-connections"] == "true"


def test_on_envoy_gateway_it_has_two_pods_and_changes_no_request():
    objects = charts.render(ENVOY_GATEWAY)
    proxy = charts.find_object(objects, "EnvoyProxy", "ingressctl-local")["spec"]["provider"]
    assert proxy["kubernetes"]["envoyDeployment"]["replicas"] == 2
    assert proxy["kubernetes"]["envoyPDB"]["maxUnavailable"] == 1
    policy = charts.find_object(objects, "ClientTrafficPolicy", "ingressctl-local")["spec"]
    assert policy["headers"]["withUnderscoresAction"] == "Allow"
    assert policy["path"]["escapedSlashesAction"] == "KeepUnchanged"
    service = charts.find_object(objects, "Service", "ingressctl-ingressctl-local")
    assert 9000 in {port["port"] for port in service["spec"]["ports"]}


@pytest.mark.parametrize(
    ("namespace", "name"),
    [
        ("envoy-gateway-system", "envoy-ingressctl-ingressctl-local-37d9c5f4"),
        (charts.NAMESPACE, "ingressctl-local"),
    ],
)
def test_its_proxies_keep_the_default_name_of_either_mode_of_envoy_gateway(namespace, name):
    gateway = {**ENVOY_GATEWAY["gatewayResource"], "proxyNamespace": namespace}
    objects = charts.render({**ENVOY_GATEWAY, "gatewayResource": gateway})
    proxy = charts.find_object(objects, "EnvoyProxy", "ingressctl-local")["spec"]["provider"]
    settings = proxy["kubernetes"]
    assert settings.pop("useListenerPortAsContainerPort") is False
    kinds = ("Service", "ServiceAccount", "Deployment", "Hpa", "PDB")
    names = {field: value["name"] for field, value in settings.items()}
    assert names == {f"envoy{kind}": name for kind in kinds}
