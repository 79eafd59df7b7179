"""The chart's objects for the built-in Knative Serving."""

import json

import pytest
import yaml

from e2e import charts
from e2e.bed import helm
from ingressctl.api.gateway_features import ENVOY_GATEWAY
from ingressctl.core.settings import Settings
from ingressctl.providers.gateway_api.knative import config as gateway_config
from ingressctl.providers.istio.knative import config as istio_config

SCALE_TO_ZERO = f"--values={helm.CHART / 'values' / 'scale-to-zero.yaml'}"
CLASS_SUFFIX = ".ingress.networking.knative.dev"


@pytest.fixture(autouse=True, scope="module")
def _require_helm():
    charts.require_helm()


def render(values):
    """Render the values as a second file after scale-to-zero.yaml."""
    return helm.template(values, SCALE_TO_ZERO, namespace=charts.NAMESPACE)


def read_config(objects, name):
    return charts.find_object(objects, "ConfigMap", name).get("data", {})


def list_arguments(objects):
    pod = charts.find_object(objects, "Deployment", "ingressctl")["spec"]["template"]["spec"]
    return pod["containers"][0]["args"]


def test_config_values_are_merged_over_the_generated_keys_as_strings():
    config = {
        "autoscaler": {"max-scale-limit": 1000000, "enable-scale-to-zero": False},
        "domain": {"example.org": "", "internal.example.org": {"selector": {"team": "a"}}},
        "network": {"default-external-scheme": "http"},
    }
    objects = render({"knativeServing": {"config": config}})
    assert read_config(objects, "config-autoscaler") == {
        "max-scale-limit": "1000000",
        "enable-scale-to-zero": "false",
    }
    domains = read_config(objects, "config-domain")
    assert domains.keys() == config["domain"].keys()
    assert yaml.safe_load(domains["internal.example.org"]) == {"selector": {"team": "a"}}
    network = read_config(objects, "config-network")
    assert network["default-external-scheme"] == "http"
    assert network["ingress-class"] == f"kourier{CLASS_SUFFIX}"


def test_allowed_registries_reach_the_controller():
    objects = render({"knativeServing": {"allowedRegistries": ["*.example.com", "[::1]:5000"]}})
    assert "--allowed-registries=*.example.com,[::1]:5000" in list_arguments(objects)
    assert "--allowed-registries" not in " ".join(list_arguments(render({})))


def test_uninstalling_keeps_knatives_namespace_and_configuration():
    kept = [
        obj["metadata"].get("annotations", {}).get("helm.sh/resource-policy")
        for obj in render({})
        if obj["kind"] == "Namespace" or obj["metadata"]["name"].startswith("config-")
    ]
    assert set(kept) == {"keep"}


def test_argo_cd_never_prunes_what_helm_keeps():
    annotations = [obj["metadata"].get("annotations", {}) for obj in render({})]
    kept = [item for item in annotations if "helm.sh/resource-policy" in item]
    assert {item["argocd.argoproj.io/sync-options"] for item in kept} == {
        "Prune=false,Delete=false"
    }


def test_on_istio_cluster_local_hosts_get_their_own_gateway():
    objects = render(helm.load_values("istio"))
    assert {"--knative", "--knative-ingress-class=istio"} <= set(list_arguments(objects))
    config = istio_config.parse(read_config(objects, "config-istio"), Settings())
    (public,), (local,) = config.external, config.local
    ingress = json.loads(read_config(objects, "inferenceservice-config")["ingress"])
    assert (public.name, local.name) == (ingress["ingressGateway"], ingress["localGateway"])
    assert ingress["localGatewayService"] == local.host
    assert charts.find_object(objects, "Service", local.service.name)["spec"]["type"] == "ClusterIP"


def test_on_gateway_api_the_charts_gateway_is_only_the_public_one():
    values = {
        **helm.load_values("gateway-api"),
        "gatewayResource": {"create": True, "className": "eg"},
    }
    objects = render(values)
    assert read_config(objects, "config-network")["ingress-class"] == f"gateway-api{CLASS_SUFFIX}"
    config = gateway_config.parse(read_config(objects, "config-gateway"))
    assert config.public.entry.name == f"{charts.NAMESPACE}/ingressctl"
    assert config.local == gateway_config.DEFAULT.local
    ingress = json.loads(read_config(objects, "inferenceservice-config")["ingress"])
    assert ingress["localGateway"] == config.local.entry.name


def test_beside_kserve_only_canaries_and_knatives_kinds_are_mutated_and_no_config_map_is_written():
    objects = charts.render(charts.SETS["serving beside kserve"])
    mutating = charts.find_object(objects, "MutatingWebhookConfiguration", "ingressctl-ingressctl")
    (canaries,) = (
        item for item in mutating["webhooks"] if item["name"].startswith("canary-fields")
    )
    serving, traffic = (item for item in mutating["webhooks"] if item is not canaries)
    assert canaries["failurePolicy"] == "Ignore"
    assert (serving["failurePolicy"], traffic["failurePolicy"]) == ("Fail", "Ignore")
    rules = (*serving["rules"], *traffic["rules"])
    assert all(rule["apiGroups"][0].endswith("knative.dev") for rule in rules)
    namespaces = {obj["metadata"]["namespace"] for obj in objects if obj["kind"] == "ConfigMap"}
    assert "knative-serving" not in namespaces


@pytest.mark.parametrize("has_hop", [True, False])
def test_on_kubeflow_the_release_may_call_the_activator(has_hop):
    """The second hop calls it, and so does the controller when it compares two revisions."""
    values = {**helm.load_values("kubeflow"), "gateway": {"secondHop": {"enabled": has_hop}}}
    policy = charts.find_object(
        charts.render(values), "AuthorizationPolicy", "ingressctl-activator"
    )
    sources = [item["source"] for item in policy["spec"]["rules"][0]["from"]]
    assert {"namespaces": [charts.NAMESPACE]} in sources


def test_on_envoy_gateway_the_local_gateway_trusts_the_public_ones_scheme():
    objects = render(helm.load_values("envoy-gateway"))
    policy = charts.find_object(objects, "ClientTrafficPolicy", "ingressctl-local")["spec"]
    assert [ref["name"] for ref in policy["targetRefs"]] == ["ingressctl-local"]
    assert policy["clientIPDetection"] == {"xForwardedFor": {"numTrustedHops": 1}}
    config = gateway_config.parse(read_config(objects, "config-gateway"))
    assert config.local.implementation == config.public.implementation == ENVOY_GATEWAY
