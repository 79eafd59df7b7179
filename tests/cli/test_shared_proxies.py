"""`check` reports Gateways whose proxies Envoy Gateway would give the same objects."""

import pytest

from tests.cli.gateway_api_inputs import build, offline

GATEWAY_API, ENVOY_GATEWAY = "gateway.networking.k8s.io/v1", "gateway.envoyproxy.io/v1alpha1"
PARAMETERS = {"group": "gateway.envoyproxy.io", "kind": "EnvoyProxy"}
NAMED = {"envoyService": {"name": "edge"}}
RENAMED = {"envoyService": {"name": "inner"}}
PATCHED = {"envoyService": {"patch": {"value": {"metadata": {"name": "edge"}}}}}


def build_proxy(name, settings, **spec):
    provider = {"type": "Kubernetes", "kubernetes": settings}
    return build(ENVOY_GATEWAY, "EnvoyProxy", name, provider=provider, **spec)


def check(shared, own, *, merge_type="JSONMerge", **class_spec):
    gateway_class = build(
        GATEWAY_API,
        "GatewayClass",
        "eg",
        controllerName="gateway.envoyproxy.io/gatewayclass-controller",
        parametersRef={**PARAMETERS, "name": "class", "namespace": "shop"},
    )
    del gateway_class["metadata"]["namespace"]
    spec = {"gatewayClassName": "eg", "listeners": [{"name": "a", "port": 80, "protocol": "HTTP"}]}
    infrastructure = {"parametersRef": {**PARAMETERS, "name": "own"}}
    local = build(GATEWAY_API, "Gateway", "local", infrastructure=infrastructure, **spec)
    local["metadata"]["labels"] = {"ingressctl.dev/local-gateway": "true"}
    proxies = (
        build_proxy("class", shared, **class_spec),
        build_proxy("own", own, mergeType=merge_type),
    )
    public = build(GATEWAY_API, "Gateway", "public", **spec)
    return offline([gateway_class, *proxies, public, local], "check")


@pytest.mark.parametrize(
    ("shared", "own", "kind"),
    [
        (NAMED, {"envoyService": {"type": "ClusterIP"}}, "Service"),
        (PATCHED, RENAMED, "Service"),
        ({"envoyDeployment": {"name": "edge"}}, RENAMED, "Deployment"),
        ({"envoyHpa": {"name": "edge", "maxReplicas": 3}}, RENAMED, "HorizontalPodAutoscaler"),
    ],
)
def test_an_inherited_name_is_an_error(shared, own, kind):
    output = check(shared, own)
    assert "error [IC4710]" in output
    assert f"shop/local and shop/public the same {kind} edge" in output


@pytest.mark.parametrize(
    ("shared", "own", "options"),
    [
        (NAMED, RENAMED, {}),
        ({}, {"envoyService": {"type": "ClusterIP"}}, {}),
        (NAMED, {}, {"merge_type": "Replace"}),
        (NAMED, {}, {"mergeGateways": True}),
    ],
)
def test_own_names_and_merged_gateways_pass(shared, own, options):
    assert "IC4710" not in check(shared, own, **options)


def build_pod_patch(**spec):
    return {"envoyDeployment": {"patch": {"value": {"spec": {"template": {"spec": spec}}}}}}


def test_a_local_gateway_must_not_inherit_host_ports():
    own = build_pod_patch(hostNetwork=False)
    assert "IC4711" not in check(build_pod_patch(hostNetwork=True), own)
    container = {"name": "envoy", "ports": [{"containerPort": 10080, "hostPort": 80}]}
    output = check(build_pod_patch(containers=[container]), own)
    assert output.count("error [IC4711] (Gateway shop/local") == output.count("[IC4711]") == 1
