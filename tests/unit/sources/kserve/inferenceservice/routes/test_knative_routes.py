"""In Knative mode, each request goes to the local gateway with the Host of a component."""

import itertools

import pytest

from ingressctl.api.kserve.inferenceservices import KNATIVE_VISIBILITY, KSERVE_VISIBILITY
from tests.unit.specification import PATH_TEMPLATE, Cluster, parse

URL, PATH_URL = "http://iris.demo.example.com", "http://example.com/demo/iris"
PREDICTOR = "iris-predictor.demo.svc.cluster.local"
TRANSFORMER = "iris-transformer.demo.svc.cluster.local"
EXPLAINER = "iris-explainer.demo.svc.cluster.local"
PRIVATE = "metadata: {labels: {networking.knative.dev/visibility: cluster-local}}"
NO_REGEX = {"httpRoutePathMatchType": "PathPrefix"}
GATEWAYS = {"ingressGateways": ["edge/public", "edge/partners"]}
LOCAL_GATEWAY = parse("""
    - apiVersion: v1
      kind: Service
      metadata: {namespace: edge, name: local}
      spec:
        ports: [{name: http, port: 80}, {name: h2c, port: 81, appProtocol: kubernetes.io/h2c}]
    - apiVersion: gateway.networking.k8s.io/v1beta1
      kind: ReferenceGrant
      metadata: {namespace: edge, name: demo}
      spec:
        from: [{group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: demo}]
        to: [{group: "", kind: Service}]
""")


def deploy(manifest="", mode="Knative", **options):
    return Cluster(manifest, mode=mode, objects=LOCAL_GATEWAY, **options)


@pytest.mark.parametrize(
    ("url", "gateway"),
    [(URL, "edge/public"), ("http://iris.demo", "edge/local"), ("http://iris.demo.svc", "mesh")],
)
def test_every_gateway_rewrites_the_host_and_retries_nothing(url, gateway):
    hop = deploy().send(f"{url}/v1/models", gateway=gateway)
    assert (hop.host, hop.path, hop.rule.retries) == (PREDICTOR, "/v1/models", 0)


def test_the_name_of_the_service_resolves_to_the_local_gateway():
    assert deploy().get("Service")["spec"]["externalName"] == "local.edge.svc.cluster.local"


@pytest.mark.parametrize(
    ("provider", "ingress"), [("istio", {}), ("gateway_api", {}), ("gateway_api", NO_REGEX)]
)
def test_the_path_selects_the_component_and_loses_its_prefix(provider, ingress):
    cluster = deploy(
        "spec: {transformer: {}, explainer: {}}", provider=provider, ingress=PATH_TEMPLATE | ingress
    )
    for url in (URL, PATH_URL):
        for path, host in (
            ("/v1/models/iris:predict", TRANSFORMER),
            ("/v1/models/iris:explain", EXPLAINER),
            ("/v2/models/iris/explain", EXPLAINER),
        ):
            hop = cluster.send(url + path)
            assert (hop.host, hop.path) == (host, path)
    assert cluster.send(f"{PATH_URL}-2/") is None


@pytest.mark.parametrize(
    ("provider", "ingress", "hosts"),
    [
        ("istio", {}, [EXPLAINER, EXPLAINER]),
        ("gateway_api", {}, [EXPLAINER, PREDICTOR]),
        ("gateway_api", NO_REGEX, [PREDICTOR, PREDICTOR]),
    ],
)
def test_explaining_a_model_of_another_name_needs_a_regex(provider, ingress, hosts):
    cluster = deploy("spec: {explainer: {}}", provider=provider, ingress=PATH_TEMPLATE | ingress)
    assert [cluster.send(f"{url}/v1/models/b:explain").host for url in (URL, PATH_URL)] == hosts


def test_without_an_explainer_the_predictor_explains():
    cluster = deploy(ingress=PATH_TEMPLATE)
    for url in (URL, PATH_URL):
        assert cluster.send(f"{url}/v1/models/iris:explain").host == PREDICTOR


def test_kserve_0_13_has_neither_the_mesh_nor_an_explainer_below_the_path():
    cluster = deploy(
        "spec: {explainer: {}}",
        ingress=PATH_TEMPLATE | {"ingressService": "public.edge.svc.cluster.local"},
        compat="kserve",
        kserve_alone=True,
        mode="Serverless",
        kserve_release="0.13.1",
    )
    assert cluster.get("VirtualService")["spec"]["gateways"] == ["edge/local", "edge/public"]
    assert cluster.send(f"{PATH_URL}/v1/models/iris:explain").host == PREDICTOR


def test_the_model_learns_the_public_host_unless_a_wildcard_matched():
    shared = {"pathTemplateHosts": ["api.test", "*.b.test"], "additionalIngressDomains": ["a.test"]}
    cluster = deploy(ingress=PATH_TEMPLATE | shared)
    for host in ("iris.demo.example.com", "iris.demo.a.test", "api.test"):
        assert cluster.send(f"http://{host}/demo/iris").headers["x-forwarded-host"] == host
    assert "x-forwarded-host" not in cluster.send("http://a.b.test/demo/iris").headers


def test_each_public_host_has_a_route_of_its_own_in_the_order_of_kserve():
    ingress = PATH_TEMPLATE | {"additionalIngressDomains": ["a.test", "b.test"]}
    objects = deploy(provider="gateway_api", ingress=ingress).result.output.objects
    assert [(obj["metadata"]["name"], *obj["spec"]["hostnames"]) for obj in objects] == [
        ("iris", "iris.demo.example.com"),
        ("iris-path", "example.com"),
        ("iris-additional", "iris.demo.a.test"),
        ("iris-additional-1", "iris.demo.b.test"),
    ]


@pytest.mark.parametrize(
    ("provider", "gateway"),
    [
        ("istio", "edge/public"),
        ("envoy", "edge/public"),
        ("gateway_api", "edge/kserve"),
        ("ingress", "nginx"),
    ],
)
def test_the_public_gateway_comes_from_the_setting_of_the_provider(provider, gateway):
    [route] = deploy(provider=provider, ingress={"ingressClassName": "nginx"}).result.outcome.routes
    assert [entry.name for entry in route.groups[-1].entries] == [gateway]


@pytest.mark.parametrize(
    ("provider", "ingress", "ports"),
    [
        ("gateway_api", {}, [80, 81, 81]),
        ("gateway_api", NO_REGEX, [80, 81, 80]),
        ("istio", {}, [80, 80, 80]),
        ("envoy", {}, [80, 80, 80]),
    ],
)
def test_only_an_http_route_needs_the_http2_port_for_grpc(provider, ingress, ports):
    cluster = deploy(provider=provider, ingress=ingress)
    types = ("application/json", "application/grpc", "application/grpc+thrift")
    hops = [cluster.send(f"{URL}/", {"content-type": name}) for name in types]
    assert [hop.rule.splits[0].port for hop in hops] == ports


@pytest.mark.parametrize(
    ("provider", "ingress", "timeout"),
    [
        ("gateway_api", {}, "0s"),
        ("gateway_api", {"disableHTTPRouteTimeout": True}, ""),
        ("istio", {}, ""),
    ],
)
def test_the_timeout_is_left_to_the_revision(provider, ingress, timeout):
    cluster = deploy("spec: {predictor: {timeout: 30}}", provider=provider, ingress=ingress)
    assert cluster.send(f"{URL}/").rule.timeout == timeout


@pytest.mark.parametrize("compat", ["kserve", "better"])
def test_a_private_service_is_never_at_the_public_gateway(compat):
    cluster = deploy(PRIVATE, ingress=PATH_TEMPLATE, compat=compat)
    assert cluster.get("VirtualService")["spec"]["gateways"] == ["edge/local", "mesh"]
    for provider in ("istio", "gateway_api", "envoy"):
        assert (
            deploy(PRIVATE, ingress=PATH_TEMPLATE, compat=compat, provider=provider).send(PATH_URL)
            is None
        )


def test_kserve_writes_dead_path_rules_and_the_shared_host():
    spec = deploy(PRIVATE, ingress=PATH_TEMPLATE, compat="kserve").get("VirtualService")["spec"]
    assert spec["hosts"] == ["iris.demo.svc.cluster.local", "example.com"]
    assert [match["gateways"] for match in spec["http"][-1]["match"]] == [["edge/public"]] * 2
    better = deploy(PRIVATE, ingress=PATH_TEMPLATE).get("VirtualService")["spec"]
    assert "example.com" not in better["hosts"]


def test_a_chosen_gateway_also_serves_the_hosts_of_components_and_tags():
    metadata = """
        metadata:
          annotations:
            serving.kserve.io/ingress-gateways: edge/partners
            serving.kserve.io/enable-tag-routing: "true"
    """
    canary = "    spec: {predictor: {canaryTrafficPercent: 10, containers: [image: 'model:2']}}"
    cluster = deploy(metadata, provider="gateway_api", ingress=GATEWAYS).edit(metadata + canary)
    hosts = cluster.list_hosts("edge/partners")
    header = {"knative-serving-tag": "prev"}
    assert {host: cluster.send(f"http://{host}/", header).host for host in hosts} == {
        "iris.demo.example.com": f"prev-{PREDICTOR}",
        "iris-predictor.demo.example.com": f"prev-{PREDICTOR}",
        "prev-iris-predictor.demo.example.com": f"prev-{PREDICTOR}",
        "latest-iris-predictor.demo.example.com": f"latest-{PREDICTOR}",
    }
    assert sorted(cluster.list("HTTPRoute")) == [
        "iris",
        "iris-predictor",
        "iris-predictor-latest",
        "iris-predictor-prev",
    ]
    assert cluster.list_hosts("edge/kserve") == set()
    [route] = cluster.result.outcome.routes
    assert [host.name for host in route.hosts() if host.origin == "tag"] == [
        "latest-iris-predictor.demo.example.com",
        "prev-iris-predictor.demo.example.com",
    ]


def test_a_chosen_gateway_serves_no_private_component():
    manifest = """
        metadata: {annotations: {serving.kserve.io/ingress-gateways: edge/partners}}
        spec:
          transformer: {}
          predictor: {labels: {networking.knative.dev/visibility: cluster-local}}
    """
    assert deploy(manifest, ingress=GATEWAYS).list_hosts() == {
        "iris.demo.example.com",
        "iris-transformer.demo.example.com",
    }


def test_the_rules_of_a_path_have_stable_names():
    cluster = deploy("spec: {explainer: {}}", provider="gateway_api", ingress=PATH_TEMPLATE)
    rules = cluster.result.outcome.routes[0].groups[-1].rules
    assert [rule.name for rule in rules] == ["path-explain", "path-explain1", "path-predict"]


MOVING = {"additionalProviders": {"Knative": ["istio"]}}
"""Knative keeps Istio, so the routes of the new provider also serve the hosts of components."""
CHOSEN = "metadata: {annotations: {serving.kserve.io/ingress-gateways: edge/partners}}\n"


@pytest.mark.parametrize("content_type", ["application/json", "application/grpc"])
def test_each_host_leads_to_its_own_component_in_every_protocol(content_type):
    manifest = CHOSEN + "spec: {transformer: {}, explainer: {}}"
    cluster = deploy(manifest, provider="gateway_api", ingress=GATEWAYS)
    headers = {"content-type": content_type}
    hops = {host: cluster.send(f"http://{host}/", headers) for host in cluster.list_hosts()}
    assert {host: hop.host for host, hop in hops.items()} == {
        "iris.demo.example.com": TRANSFORMER,
        "iris-predictor.demo.example.com": PREDICTOR,
        "iris-transformer.demo.example.com": TRANSFORMER,
        "iris-explainer.demo.example.com": EXPLAINER,
    }
    port = 81 if "grpc" in content_type else 80
    assert {hop.rule.splits[0].port for hop in hops.values()} == {port}


@pytest.mark.parametrize(
    ("private", "public"),
    [
        (["predictor"], {"iris", "iris-transformer", "iris-explainer"}),
        (["predictor", "explainer"], {"iris", "iris-transformer"}),
    ],
)
def test_the_builder_drops_private_components_before_their_urls_change(private, public):
    """The desired routes are checked, because a later restriction would hide a mistake."""
    components = {"predictor": {}, "transformer": {}, "explainer": {}}
    cluster = deploy(f"spec: {components}", provider="gateway_api", ingress=MOVING)
    components |= {name: parse(PRIVATE)["metadata"] for name in private}
    routes = cluster.build_routes(f"spec: {components}")
    hosts = {host.name for route in routes for host in route.hosts() if host.reach == "public"}
    assert hosts == {f"{name}.demo.example.com" for name in public}


@pytest.mark.parametrize("label", [KNATIVE_VISIBILITY, KSERVE_VISIBILITY])
def test_the_builder_drops_every_public_host_before_the_urls_change(label):
    spec = "spec: {transformer: {}}"
    ingress = MOVING | PATH_TEMPLATE | {"additionalIngressDomains": ["a.test"]}
    cluster = deploy(spec, provider="gateway_api", ingress=ingress)
    metadata = {"labels": {label: "cluster-local"}}
    [route] = cluster.build_routes(f"metadata: {metadata}\n{spec}")
    assert {host.reach for host in route.hosts()} == {"local"}


def test_a_tag_host_serves_grpc_from_its_own_revision():
    metadata = parse(CHOSEN)["metadata"]
    metadata["annotations"]["serving.kserve.io/enable-tag-routing"] = "true"
    cluster = deploy(f"metadata: {metadata}", provider="gateway_api", ingress=GATEWAYS)
    headers = {"content-type": "application/grpc"}
    hop = cluster.send("http://latest-iris-predictor.demo.example.com/", headers)
    assert (hop.host, hop.rule.splits[0].port) == (f"latest-{PREDICTOR}", 81)


def test_every_rule_has_the_headers_of_the_service_and_the_shared_host_only_its_own():
    manifest = CHOSEN + "spec: {transformer: {}, explainer: {}}"
    cluster = deploy(manifest, provider="gateway_api", ingress=GATEWAYS | PATH_TEMPLATE)
    urls = [f"http://{host}" for host in cluster.list_hosts()] + [PATH_URL]
    for url, path in itertools.product(urls, ("/", "/v1/models/iris:explain")):
        headers = cluster.send(url + path, gateway="edge/partners").headers
        assert (headers["kserve-isvc-name"], headers["kserve-isvc-namespace"]) == ("iris", "demo")
        assert headers["x-forwarded-host"] == url.split("/")[2]
    assert cluster.send("http://example.com/v1/models/iris:explain") is None


def test_the_route_has_the_metadata_and_the_policies_of_the_service():
    manifest = "metadata: {labels: {team: fraud}, annotations: {owner: anna}}"
    ingress = NO_REGEX | {"httpsRedirect": True, "cors": {"allowOrigins": ["https://a.test"]}}
    [route] = deploy(manifest, provider="gateway_api", ingress=ingress).result.outcome.routes
    assert (("team", "fraud") in route.labels, ("owner", "anna") in route.annotations) == (
        True,
        True,
    )
    assert (route.https_redirect, route.cors.origins) == (True, ("https://a.test",))
    assert not route.regex_paths


def test_a_path_may_end_in_a_slash():
    cluster = deploy(
        "spec: {explainer: {}}",
        provider="gateway_api",
        ingress=NO_REGEX | {"pathTemplate": "/{{ .Namespace }}/{{ .Name }}/"},
    )
    for path, host in (("/v1/models/iris:explain", EXPLAINER), ("/v1", PREDICTOR)):
        hop = cluster.send(PATH_URL + path)
        assert (hop.host, hop.path) == (host, path)


def test_grpc_uses_the_http2_port_with_any_provider_while_gateways_move():
    cluster = deploy(ingress={"additionalProviders": {"Knative": ["gateway_api"]}})
    hop = cluster.send(f"{URL}/", {"content-type": "application/grpc"})
    assert hop.rule.splits[0].port == 81


@pytest.mark.parametrize(
    ("provider", "ingress"), [("istio", {}), ("gateway_api", {}), ("gateway_api", NO_REGEX)]
)
@pytest.mark.parametrize(
    "path", ["/v2/models/iris/explain/a", "/v1/models/iris:explain2", "/a/v2/models/iris/explain"]
)
def test_a_path_that_only_resembles_an_explanation_goes_to_the_predictor(provider, ingress, path):
    cluster = deploy("spec: {explainer: {}}", provider=provider, ingress=PATH_TEMPLATE | ingress)
    for url in (URL, PATH_URL):
        hop = cluster.send(url + path)
        assert (hop.host, hop.path) == (PREDICTOR, path)


def test_a_service_with_a_private_entry_routes_no_other_component():
    manifest = f"spec: {{transformer: {parse(PRIVATE)['metadata']}}}"
    [route] = deploy(manifest, provider="gateway_api", ingress=MOVING).build_routes(manifest)
    assert {host.reach for host in route.hosts()} == {"local"}


def test_an_unready_service_already_has_its_alias():
    ingress = {"knativeLocalGatewayService": "kourier.knative.svc.cluster.local"}
    [route] = deploy(ingress=ingress, assume="observed").result.outcome.routes
    assert (route.groups, route.alias) == ((), "local.edge.svc.cluster.local")


def test_the_builder_drops_a_private_tag_before_its_url_changes():
    manifest = "metadata: {annotations: {serving.kserve.io/enable-tag-routing: 'true'}}"
    cluster = deploy(manifest, provider="gateway_api", ingress=MOVING)

    def list_public_hosts():
        [route] = cluster.build_routes(manifest)
        return {host.name.partition(".")[0] for host in route.hosts() if host.reach == "public"}

    assert list_public_hosts() == {"iris", "iris-predictor", "latest-iris-predictor"}
    placeholder = parse("""
        apiVersion: v1
        kind: Service
        metadata:
          namespace: demo
          name: latest-iris-predictor
          labels: {networking.knative.dev/visibility: cluster-local}
    """)
    cluster.snapshot = cluster.snapshot.overlay([placeholder])
    assert list_public_hosts() == {"iris", "iris-predictor"}


def test_a_gateway_without_timeouts_is_not_asked_to_lift_one():
    cluster = deploy(provider="gateway_api", ingress={"gatewayImplementation": "gke"})
    [route] = cluster.result.outcome.routes
    assert {rule.timeout for group in route.groups for rule in group.rules} == {""}
