"""The chart's values for OpenShift, CRI-O, proxies, load balancers and other cluster domains."""

import json

import pytest

from e2e import charts
from e2e.bed import helm

ALL_PODS = helm.load_values("scale-to-zero")
IDS = {"runAsUser", "runAsGroup", "fsGroup"}
EXTRAS = {
    "extraEnv": [{"name": "HTTPS_PROXY", "value": "http://proxy:3128"}],
    "extraArgs": ["--log-level=debug"],
    "extraVolumes": [{"name": "ca", "configMap": {"name": "ca"}}],
    "extraVolumeMounts": [{"name": "ca", "mountPath": "/etc/ca"}],
}


@pytest.fixture(autouse=True, scope="module")
def _require_helm():
    charts.require_helm()


def render(*flags, **values):
    overrides = [f"--set-json={key}={json.dumps(value)}" for key, value in values.items()]
    return helm.template(ALL_PODS, *overrides, *flags, namespace=charts.NAMESPACE)


def list_pods(objects):
    pods = [obj["spec"]["template"]["spec"] for obj in objects if obj["kind"] == "Deployment"]
    assert len(pods) == 3
    return pods


def test_pods_have_no_service_links_and_python_servers_have_startup_probes():
    for pod in list_pods(render()):
        assert pod["enableServiceLinks"] is False
        assert all("startupProbe" in item for item in pod["containers"] if item["name"] != "envoy")


def test_every_default_image_names_its_registry():
    text = json.dumps(render("--set=image.repository=registry.example.com/ingressctl"))
    assert "docker.io/kserve/" in text
    assert '"kserve/' not in text
    assert '"envoyproxy/' not in text


@pytest.mark.parametrize(
    ("flags", "has_ids"),
    [
        ([], True),
        (["--set=openShift=true"], False),
        (["--api-versions=security.openshift.io/v1"], False),
        (["--api-versions=security.openshift.io/v1", "--set=openShift=false"], True),
    ],
)
def test_openshift_assigns_the_user_and_group_ids(flags, has_ids):
    for pod in list_pods(render(*flags)):
        assert IDS & set(pod["securityContext"]) == (IDS if has_ids else set())
        assert pod["securityContext"]["runAsNonRoot"]


def test_security_context_fields_can_be_replaced_and_removed():
    objects = render(
        podSecurityContext={"runAsUser": 1234, "fsGroup": ""},
        containerSecurityContext={"readOnlyRootFilesystem": False},
    )
    for pod in list_pods(objects):
        assert pod["securityContext"]["runAsUser"] == 1234
        assert "fsGroup" not in pod["securityContext"]
        for container in pod["containers"]:
            assert container["securityContext"]["readOnlyRootFilesystem"] is False
            assert container["securityContext"]["capabilities"] == {"drop": ["ALL"]}


def test_each_deployment_takes_extra_variables_flags_and_volumes():
    prefixes = ("", "gateway.", "knativeServing.activator.")
    objects = render(
        **{prefix + key: value for prefix in prefixes for key, value in EXTRAS.items()}
    )
    for pod in list_pods(objects):
        container = pod["containers"][0]
        found = [container["env"], container["args"], pod["volumes"], container["volumeMounts"]]
        assert [items[-1:] for items in found] == list(EXTRAS.values())


def test_the_gateway_service_takes_load_balancer_settings():
    settings = {
        "ipFamilyPolicy": "PreferDualStack",
        "externalTrafficPolicy": "Local",
        "loadBalancerClass": "example.com/internal",
        "loadBalancerSourceRanges": ["192.0.2.0/24", "2001:db8::/32"],
    }
    objects = render(**{f"gateway.service.{key}": value for key, value in settings.items()})
    spec = charts.find_object(objects, "Service", "ingressctl-gateway")["spec"]
    assert {key: spec[key] for key in settings} == settings


@pytest.mark.parametrize(
    ("flags", "admits_all"),
    [
        ([], False),
        (["--set=knativeServing.activator.allowAllSources=true"], True),
        (
            [
                "--set=providers={gateway_api},provider=gateway_api",
                "--set=gateway.enabled=false,tls.enabled=false",
            ],
            True,
        ),
    ],
)
def test_the_activator_admits_gateways_that_are_not_pods(flags, admits_all):
    policy = charts.find_object(render(*flags), "NetworkPolicy", "ingressctl-activator")
    rule = next(item for item in policy["spec"]["ingress"] if {"port": "http"} in item["ports"])
    assert ("from" not in rule) == admits_all


def test_the_cluster_domain_replaces_the_default_everywhere():
    text = json.dumps(render(clusterDomain="corp.internal"))
    assert "--cluster-domain=corp.internal" in text
    assert "svc.cluster.local" not in text


@pytest.mark.parametrize("name", sorted(path.stem for path in (helm.CHART / "values").iterdir()))
def test_rendering_twice_without_a_cluster_gives_the_same_objects(name):
    """Otherwise Argo CD would report the Application as OutOfSync forever."""
    values, flags = helm.load_values(name), ["--set=gatewayResource.className=any"]
    if name == "production":  # it adds to an installation, and its certificate needs a gateway
        flags.append(f"--values={helm.CHART / 'values' / 'standalone.yaml'}")
    first, second = (helm.template(values, *flags, namespace=charts.NAMESPACE) for _ in range(2))
    assert first == second
