"""The in-cluster split, and what happens when traffic bypasses it."""

import json
import shlex

import pytest

from ingressctl.api.kserve.config.configmaps import KSERVE_DEFAULTS
from ingressctl.api.refs import Ref, ref_of
from ingressctl.core.missing_objects.namespace_selectors import NAME_LABEL
from ingressctl.plan.preview import redaction
from ingressctl.sources.kserve.inferenceservice.alias.in_cluster import ANNOTATION
from tests.unit.plan.simulate.simulation import MODEL, canaries
from tests.unit.sources.kserve.inferencegraph.builders import config, graph, parse_graph_argument
from tests.unit.sources.kserve.inferenceservice.alias.builders import (
    ALIAS,
    AMBIENT,
    ANY_NAMESPACE,
    OWN_PODS,
    ROUTE,
    SIDECARS,
    STRICT,
    WAYPOINT,
    api_gateway,
    build,
    gateway_service,
    istio_policy,
    network_policy,
    transformer,
)
from tests.unit.sources.kserve.inferenceservice.in_cluster_simulation import (
    CANARY,
    GATEWAY,
    SPLIT,
    STABLE,
    InCluster,
)
from tests.webhook.harness import apply_patch

MESH_ROUTE = ROUTE._replace(name="iris-incluster-mesh")
TRANSFORMER = Ref("apps", "Deployment", "team-a", "iris-transformer")
DIRECT = "http://iris-predictor.team-a"
FALLBACK = {
    "type": "ExternalName",
    "externalName": "iris-predictor.team-a.svc.cluster.local",
    "sessionAffinity": "None",
}

every_provider = pytest.mark.parametrize("provider", ["istio", "gateway_api", "envoy"])
every_mesh = pytest.mark.parametrize("provider", ["istio", "gateway_api"])


def predictor_url(cluster):
    args = cluster.specs[TRANSFORMER]["template"]["spec"]["containers"][0]["args"]
    return f"http://{args[args.index('--predictor_host') + 1]}"


def istio_gateway(hosts=("*",), number=8081, app="gateway"):
    server = {"port": {"name": "http", "number": number, "protocol": "HTTP"}, "hosts": [*hosts]}
    spec = {"selector": {"app": app}, "servers": [server]}
    return build("Gateway", "local", "gateways", "networking.istio.io/v1", **spec)


def owned_service(kind):
    labels = {f"{ROUTE.group}/gateway-name": "local"}
    service = build("Service", "made", "gateways", type=kind, selector=labels)
    return {**service, "metadata": {**service["metadata"], "labels": labels}}


@every_provider
def test_a_cluster_local_service_is_split_by_default(provider):
    cluster = InCluster(provider)
    assert (cluster.shares(), cluster.may_shrink) == (SPLIT, True)
    assert not {"IC3230", "IC3231"} & set(cluster.findings)
    assert not cluster.bypass
    assert cluster.ready["status"] == "True"
    assert not cluster.mentions("example.com")


@every_provider
def test_a_service_without_a_canary_gets_an_alias_only_on_request(provider):
    cluster = InCluster(provider, canary=None)
    assert ALIAS not in cluster.specs
    cluster.annotate("true")
    assert cluster.specs[ALIAS]["externalName"] == GATEWAY
    assert not cluster.mentions(ANNOTATION)


@every_provider
def test_transformer_calls_are_split(provider):
    cluster = InCluster(provider, split="false", private=False, transformer=transformer())
    assert ("IC3204" in cluster.findings, cluster.may_shrink) == (True, False)
    assert cluster.status["canaryStatuses"][0]["trafficPercent"] == 0
    cluster.annotate(None)
    assert (cluster.shares(predictor_url(cluster)), cluster.may_shrink) == (SPLIT, True)
    assert cluster.shares() == {"iris-transformer:80": 1}
    assert "IC3204" not in cluster.findings


@every_provider
def test_graph_steps_are_split(provider):
    cluster = InCluster(provider, split="false", private=False)
    assert (cluster.may_shrink, cluster.bypass["reason"]) == (True, "AddressNotSplit")
    cluster.add(graph({"serviceName": "iris"}))
    assert (cluster.may_shrink, cluster.bypass["reason"]) == (False, "CallersNotSplit")
    assert "team-a/pipe" in str(cluster.findings["IC3230"].args)
    cluster.annotate(None)
    router = cluster.snapshot.get(Ref("apps", "Deployment", "team-a", "pipe"))
    (step,) = parse_graph_argument(router)["nodes"]["root"]["steps"]
    assert (cluster.shares(step["serviceUrl"]), cluster.may_shrink) == (SPLIT, True)
    assert "IC3230" not in cluster.findings


def test_only_a_mesh_intercepts_an_explicit_step_url():
    cluster = InCluster("istio")
    cluster.add(graph({"serviceUrl": f"{DIRECT}/v1/models/iris:predict"}))
    assert not cluster.may_shrink
    assert "iris-incluster.team-a.svc.cluster.local/v1/models" in str(
        cluster.findings["IC3230"].args
    )
    cluster.label_namespace(SIDECARS)
    assert cluster.may_shrink


def test_a_graph_that_names_the_alias_keeps_it_without_a_canary():
    cluster = InCluster("istio", canary=None)
    cluster.add(graph({"serviceUrl": "http://iris-incluster.team-a/v1/models/iris:predict"}))
    assert cluster.shares("http://iris-incluster.team-a") == {STABLE: 1}


@pytest.mark.parametrize(
    ("spec", "is_bypassed"),
    [
        (transformer("--predictor_host=iris-predictor.team-a:80"), True),
        (transformer("--predictor_host", "iris-predictor"), True),
        (transformer("--predictor_host", "iris-incluster.team-a"), False),
    ],
)
def test_transformer_settings_can_bypass_the_split(spec, is_bypassed):
    cluster = InCluster("istio", transformer=spec)
    assert (cluster.may_shrink, "IC3204" in cluster.findings) == (not is_bypassed, is_bypassed)


@pytest.mark.parametrize(
    "args",
    [
        (),
        ("--workers=2",),
        ("--predictor_host", "iris-predictor", "--workers=2"),
        ("--predictor_host=iris-predictor.team-a:80",),
        ("python -m t --predictor_host iris-predictor --workers 2",),
    ],
)
@pytest.mark.parametrize("field", ["args", "command"])
def test_the_printed_patch_moves_the_transformer(args, field):
    spec = transformer()
    spec["containers"][0][field] = [*args]
    cluster = InCluster("istio", transformer=spec)
    cluster.restart(write=frozenset({"routes"}))
    patch = shlex.split(dict(cluster.findings["IC3204"].args)["remedy"].split("`")[1])[-1]
    obj = cluster.snapshot.get(cluster.ref)
    if not (container := obj["spec"]["transformer"]["containers"][0])["args"]:
        del container["args"]
    cluster.add(apply_patch(obj, json.loads(patch)))
    assert "IC3204" not in cluster.findings
    assert cluster.mentions("--workers") or "--workers" not in "".join(args)


def test_a_transformer_that_uses_tls_keeps_its_address():
    cluster = InCluster("istio", transformer=transformer("--predictor_use_ssl", "true"))
    assert predictor_url(cluster) == DIRECT
    assert "over TLS" in dict(cluster.findings["IC3204"].args)["remedy"]


@pytest.mark.parametrize(
    ("labels", "spec", "is_meshed"),
    [
        (SIDECARS, {}, True),
        (SIDECARS, {"annotations": {"sidecar.istio.io/inject": "false"}}, False),
        ({}, {"labels": {"sidecar.istio.io/inject": "true"}}, True),
        ({"istio-injection": "disabled"}, {}, False),
        (AMBIENT, {}, False),
        (WAYPOINT, {}, True),
        (WAYPOINT | {"istio.io/ingress-use-waypoint": "true"}, {}, False),
    ],
)
@every_mesh
def test_only_a_transformer_with_a_proxy_keeps_its_address(provider, labels, spec, is_meshed):
    cluster = InCluster(provider, transformer=transformer(**spec))
    cluster.label_namespace(labels)
    assert (predictor_url(cluster) == DIRECT) == is_meshed
    assert (cluster.shares(predictor_url(cluster)), cluster.may_shrink) == (SPLIT, True)
    assert (cluster.shares(DIRECT) == SPLIT) == (is_meshed or labels == SIDECARS)


@pytest.mark.parametrize("labels", [{}, SIDECARS])
def test_an_explainer_stays_with_the_stable_model(labels):
    cluster = InCluster("istio", explainer=transformer())
    cluster.label_namespace(labels)
    assert "iris-incluster" not in str(cluster.specs[TRANSFORMER._replace(name="iris-explainer")])
    assert (cluster.shares(DIRECT), cluster.shares()) == ({STABLE: 1}, SPLIT)
    assert cluster.bypass["reason"] == "ExplainerUsesStable"
    assert "IC3232" in cluster.findings


DENY_ALL = istio_policy()
DATABASE = {"matchLabels": {"app": "database"}}
OTHER_APP = {"podSelector": {"matchLabels": {"app": "web"}}, "policyTypes": ["Egress"]}


@pytest.mark.parametrize(
    ("policy", "has_alias"),
    [
        (network_policy(), False),
        (network_policy(ingress=OWN_PODS), False),
        (network_policy(podSelector={"matchLabels": {"app": "isvc.iris-c0-predictor"}}), False),
        (network_policy(policyTypes=["Egress"], egress=[{"to": [{"podSelector": {}}]}]), False),
        (network_policy(**OTHER_APP, egress=[{"to": [{"podSelector": {}}]}]), False),
        (network_policy(**OTHER_APP, egress=[{"to": [{"podSelector": DATABASE}]}]), True),
        (network_policy("ingressctl", ingress=OWN_PODS), False),
        (network_policy(ingress=[{}]), True),
        (network_policy(podSelector={"matchLabels": {"app": "database"}}), True),
        (network_policy("elsewhere"), True),
        (DENY_ALL, False),
        (istio_policy(namespace="istio-system"), False),
        (istio_policy(namespace="ingressctl", action="CUSTOM", rules=[{}]), False),
        (istio_policy(rules=[{}]), True),
        (istio_policy(selector={"matchLabels": {"app": "database"}}), True),
        (istio_policy("PeerAuthentication", **STRICT), False),
        (istio_policy("PeerAuthentication", mtls={"mode": "PERMISSIVE"}), True),
    ],
)
def test_the_alias_passes_no_policy(policy, has_alias):
    cluster = InCluster("istio", canary=None)
    cluster.add(policy)
    cluster.patch({"spec": {"canary": canaries(20)}})
    assert (ALIAS in cluster.specs, cluster.mentions("incluster")) == (has_alias, has_alias)
    assert has_alias or policy["kind"] in cluster.bypass["message"]


def test_a_mesh_splits_behind_its_own_policies():
    cluster = InCluster("istio", canary=None, transformer=transformer())
    cluster.label_namespace(SIDECARS)
    cluster.add(DENY_ALL)
    cluster.patch({"spec": {"canary": canaries(20)}})
    assert ALIAS not in cluster.specs
    assert (cluster.shares(predictor_url(cluster)), cluster.may_shrink) == (SPLIT, True)


def test_an_owner_can_accept_the_gateway_as_a_client_unless_it_is_blocked():
    cluster = InCluster("istio", split="true")
    cluster.label_namespace({})
    gateways = [{"from": [{"namespaceSelector": {"matchLabels": {NAME_LABEL: "ingressctl"}}}]}]
    cluster.add(network_policy(ingress=gateways))
    assert '"gateway"' in cluster.bypass["message"]
    cluster.annotate("gateway")
    assert (cluster.shares(), cluster.may_shrink) == (SPLIT, True)
    cluster.add(network_policy(ingress=OWN_PODS))
    assert (cluster.shares(), cluster.may_shrink) == ({STABLE: 1}, False)


@pytest.mark.parametrize(
    "annotation",
    [("ingressctl.dev/protect-in-cluster", "true"), ("ingressctl.dev/weights", "external")],
)
def test_keys_and_external_weights_rule_out_a_default_alias(annotation):
    cluster = InCluster("envoy", canary=None)
    cluster.annotate("keys", "ingressctl.dev/api-keys")
    cluster.annotate(*reversed(annotation))
    cluster.patch({"spec": {"canary": canaries(20)}})
    assert (ALIAS in cluster.specs, cluster.bypass["reason"]) == (False, "NoCallerIsSplit")


@pytest.mark.parametrize(
    ("provider", "objects", "problem"),
    [
        ("istio", [istio_gateway(), gateway_service()], ""),
        ("istio", [gateway_service(), gateway_service("lb", 8080, type="LoadBalancer")], ""),
        ("istio", [gateway_service(), gateway_service("lb", type="LoadBalancer")], "is public"),
        ("envoy", [gateway_service(type="NodePort")], "is public"),
        ("istio", [config(localGateway="a/b", ingressGateway="a/b")], "is public"),
        ("istio", [istio_gateway(["*.example.com"])], "does not admit"),
        ("istio", [istio_gateway(number=8443), gateway_service()], "does not admit"),
        ("istio", [istio_gateway(app="other"), gateway_service()], "does not lead"),
        ("gateway_api", [api_gateway(**ANY_NAMESPACE)], ""),
        ("gateway_api", [api_gateway(**ANY_NAMESPACE), owned_service("NodePort")], "is public"),
        (
            "gateway_api",
            [api_gateway(**ANY_NAMESPACE), owned_service("ClusterIP")],
            "made.gateways",
        ),
        ("gateway_api", [api_gateway()], "does not admit"),
        ("gateway_api", [api_gateway(hostname="*.example.com", **ANY_NAMESPACE)], "does not admit"),
        ("gateway_api", [config(**KSERVE_DEFAULTS["ingress"])], "was not found"),
    ],
)
def test_the_gateway_must_be_private_and_take_the_route(provider, objects, problem):
    cluster = InCluster(provider, canary=None)
    for obj in objects:
        cluster.add(obj)
    cluster.patch({"spec": {"canary": canaries(20)}})
    assert cluster.mentions("incluster") == (not problem)
    assert problem in cluster.bypass.get("message", "")


def test_the_route_leaves_a_gateway_that_becomes_public_even_if_it_has_callers():
    cluster = InCluster("istio", transformer=transformer("--predictor_host=iris-incluster.team-a"))
    cluster.add(gateway_service(type="LoadBalancer"))
    assert [ref for ref in cluster.specs if ref.name == ALIAS.name] == [ALIAS]
    assert cluster.shares("http://iris-incluster.team-a") == {STABLE: 1}


def test_a_transformer_gets_no_sticky_cookie():
    cluster = InCluster("istio", private=False, transformer=transformer())
    cluster.annotate("variant", "ingressctl.dev/sticky-cookie")
    routes = {ref.name: str(spec) for ref, spec in cluster.specs.items() if "http" in spec}
    assert ("Set-Cookie" in routes["iris-predictor"], "Cookie" in routes[ALIAS.name]) == (
        True,
        False,
    )


@every_provider
def test_the_alias_serves_rest_and_grpc_on_one_port(provider):
    ports = [{"name": "http", "containerPort": 8080}, {"name": "grpc", "containerPort": 9000}]
    cluster = InCluster(provider, predictor={"model": {**MODEL["model"], "ports": ports}})
    url = cluster.status["address"]["url"]
    assert cluster.shares(url) == SPLIT
    grpc = f"{url}/inference.GRPCInferenceService/ModelInfer"
    assert cluster.shares(grpc, {"content-type": "application/grpc"}) == {
        "iris-predictor:9000": 0.8,
        "iris-c0-predictor:9000": 0.2,
    }


def test_transformer_of_another_controller_is_not_redirected():
    cluster = InCluster("envoy", transformer=transformer())
    cluster.restart(write=frozenset({"routes"}))
    assert "--predictor_host to iris-incluster.team-a" in str(cluster.findings["IC3204"].args)


@every_mesh
def test_each_port_keeps_its_protocol(provider):
    numbers = {"http": 8080, "grpc": 9000, "metrics": 9090}
    ports = [{"name": name, "containerPort": number} for name, number in numbers.items()]
    cluster = InCluster(provider, predictor={"model": {**MODEL["model"], "ports": ports}})
    cluster.label_namespace(SIDECARS)
    assert cluster.shares(DIRECT) == SPLIT
    assert cluster.shares(f"{DIRECT}:9000") == {
        "iris-predictor:9000": 0.8,
        "iris-c0-predictor:9000": 0.2,
    }
    assert cluster.shares(f"{DIRECT}:9090") == {"iris-predictor:9090": 1}
    assert set(cluster.findings) <= set(InCluster(provider).findings)


@every_provider
def test_tag_header_reaches_a_canary_without_traffic(provider):
    cluster = InCluster(provider, canary=canaries(0))
    cluster.annotate("true", "serving.kserve.io/enable-tag-routing")
    assert cluster.shares(headers={"knative-serving-tag": "c0"}) == {CANARY: 1}
    assert cluster.shares(headers={"knative-serving-tag": "unknown"}) == {}
    assert not cluster.mentions("example.com")


@every_provider
def test_unready_canary_gets_no_traffic(provider):
    cluster = InCluster(provider)
    status = {"replicas": 1, "conditions": [{"type": "Available", "status": "False"}]}
    cluster.patch({"status": status}, TRANSFORMER._replace(name="iris-c0-predictor"))
    assert (cluster.shares(), cluster.replicas) == ({STABLE: 1}, 5)


@every_provider
def test_promotion_by_name_moves_the_route(provider):
    cluster = InCluster(provider)
    cluster.patch({"spec": {"canary": None, "predictor": {"name": "c0"}}})
    assert cluster.shares() == {CANARY: 1}


@every_provider
def test_invalid_value_changes_nothing(provider):
    cluster = InCluster(provider)
    before = cluster.specs
    cluster.annotate("yes")
    cluster.restart()
    assert "'yes' is not a boolean" in cluster.ready["message"]
    assert any(ANNOTATION in finding.path for finding in cluster.findings.values())
    assert (cluster.specs, cluster.shares()) == (before, SPLIT)


def test_preview_shows_the_group_of_a_service_parent():
    cluster = InCluster("gateway_api")
    cluster.label_namespace(SIDECARS)
    shown = redaction.redact(cluster.snapshot.get(MESH_ROUTE))
    assert shown["spec"]["parentRefs"] == [
        {"group": "", "kind": "Service", "name": "iris-predictor", "port": 80}
    ]


def test_a_rejected_alias_is_not_ready():
    cluster = InCluster("gateway_api")
    cluster.patch({"status": {"parents": []}}, ROUTE)
    assert "gateway has not accepted route iris-incluster" in cluster.ready["message"]


def test_a_route_that_no_mesh_accepts_splits_nothing():
    cluster = InCluster("gateway_api", transformer=transformer())
    cluster.label_namespace(SIDECARS)
    cluster.patch({"status": {"parents": []}}, MESH_ROUTE)
    assert (cluster.may_shrink, cluster.bypass["reason"]) == (False, "NoCallerIsSplit")


@pytest.mark.parametrize(
    ("provider", "obj"),
    [
        ("ingress", config()),
        ("istio", config(disableIngressCreation=True)),
        (
            "envoy",
            config(localGatewayService="knative-local-gateway.istio-system.svc.cluster.local"),
        ),
        (
            "envoy",
            {
                "apiVersion": "v1",
                "kind": "Service",
                "metadata": {"name": ALIAS.name, "namespace": ALIAS.namespace},
            },
        ),
    ],
)
def test_unavailable_split_is_reported(provider, obj):
    cluster = InCluster(provider, split="false")
    cluster.label_namespace({})
    cluster.add(obj)
    before = cluster.specs, cluster.status["address"]
    fallback = {} if ref_of(obj) == ALIAS else {ALIAS: FALLBACK}
    cluster.annotate("true")
    assert {"IC3230", "IC3231"} <= set(cluster.findings)
    assert (cluster.specs, cluster.status["address"]) == (before[0] | fallback, before[1])
    assert cluster.snapshot.get(ref_of(obj)) == obj


def test_provider_without_weights_keeps_all_replicas():
    assert not InCluster("ingress", split=None, private=False).may_shrink


def test_kserve_compatibility_is_unaffected():
    cluster = InCluster("gateway_api", split="true", compat="kserve")
    assert cluster.specs == InCluster("gateway_api", split=None, compat="kserve").specs
    assert cluster.replicas == 4
    assert "IC3230" not in cluster.findings


def test_false_restores_the_address_but_keeps_the_alias():
    cluster = InCluster("envoy")
    published = cluster.status["address"]["url"]
    cluster.annotate("false")
    assert (cluster.shares(), cluster.shares(published)) == ({STABLE: 1}, SPLIT)
    assert ALIAS not in InCluster("envoy", split="false").specs


@every_provider
def test_a_later_policy_leads_the_alias_to_the_predictor(provider):
    cluster = InCluster(provider, transformer=transformer())
    called = predictor_url(cluster)
    cluster.add(network_policy(ingress=OWN_PODS))
    assert predictor_url(cluster) == called != DIRECT
    assert cluster.specs[ALIAS] == FALLBACK
    cluster.annotate("false")
    assert predictor_url(cluster) == DIRECT
    assert [ref for ref in cluster.specs if ref.name == ALIAS.name] == [ALIAS]
    assert "incluster" not in str([route.groups for route in cluster.xds])


@pytest.mark.parametrize(
    "selector", [{}, {"namespace": "team-a"}, {"sectionName": "iris-predictor"}]
)
def test_explain_follows_a_handwritten_service_parent(selector):
    cluster = InCluster("istio", split="false")
    spec = {
        "parentRefs": [{"group": "", "kind": "Service", "name": "iris-predictor", **selector}],
        "hostnames": ["ignored.example.com"],
        "rules": [{"backendRefs": [{"name": "iris-c0-predictor", "port": 80}]}],
    }
    metadata = {"name": "manual", "namespace": "team-a"}
    cluster.add(
        {"apiVersion": f"{ROUTE.group}/v1", "kind": ROUTE.kind, "metadata": metadata, "spec": spec}
    )
    assert cluster.shares() == cluster.shares(DIRECT) == {CANARY: 1}
