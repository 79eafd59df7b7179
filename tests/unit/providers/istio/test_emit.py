"""The VirtualServices of a manifest. CORS and redirects are in test_emit_policies.py."""

from ingressctl.api.records import replace
from ingressctl.core.model import Match, PathMatch
from ingressctl.providers.istio import provider
from tests.unit.providers import routes
from tests.unit.specification import PATH_TEMPLATE, Cluster, parse

CANARY = "spec: {canary: [{trafficPercent: 20, predictor: {name: blue}}]}"


def list_rules(manifest="", **options):
    return Cluster(manifest, **options).get("VirtualService")["spec"]["http"]


def test_a_service_in_standard_mode():
    obj = Cluster("spec: {predictor: {timeout: 30}}").get("VirtualService")
    assert obj["apiVersion"] == "networking.istio.io/v1beta1"
    assert obj["spec"] == parse(r"""
        hosts: [iris-demo.example.com]
        gateways: [edge/public]
        http:
        - match:
          - gateways: [edge/public]
            authority: {regex: '(?i)^iris-demo\.example\.com(?::\d{1,5})?$'}
          route:
          - destination: {host: iris-predictor.demo.svc.cluster.local, port: {number: 80}}
            weight: 100
          headers: {request: {set: {KServe-Isvc-Name: iris, KServe-Isvc-Namespace: demo}}}
          timeout: 30s
          retries: {attempts: 0}
    """)


def test_hosts_with_the_same_rule_share_one_http_route_as_in_kserve():
    assert Cluster(mode="Knative", compat="kserve").get("VirtualService")["spec"] == parse(r"""
        hosts: [iris.demo.svc.cluster.local, iris.demo.example.com]
        gateways: [edge/local, mesh, edge/public]
        http:
        - match:
          - gateways: [edge/local, mesh]
            authority: {regex: '^iris\.demo\.svc\.cluster\.local(?::\d{1,5})?$'}
          - gateways: [edge/public]
            authority: {regex: '^iris\.demo\.example\.com(?::\d{1,5})?$'}
          route:
          - destination: {host: local.edge.svc.cluster.local, port: {number: 80}}
            weight: 100
          headers:
            request:
              set:
                Host: iris-predictor.demo.svc.cluster.local
                KServe-Isvc-Name: iris
                KServe-Isvc-Namespace: demo
    """)


def test_a_canary_is_a_second_destination():
    [rule] = list_rules(CANARY)
    assert rule["route"] == parse("""
        - destination: {host: iris-predictor.demo.svc.cluster.local, port: {number: 80}}
          weight: 80
        - destination: {host: iris-blue-predictor.demo.svc.cluster.local, port: {number: 80}}
          weight: 20
    """)


def test_a_tag_is_a_named_rule_before_the_split():
    _, blue, split = list_rules(f"""
        metadata: {{annotations: {{serving.kserve.io/enable-tag-routing: "true"}}}}
        {CANARY}
    """)
    assert blue["name"] == "tag-blue-predictor"
    assert blue["match"][0]["headers"] == {"Knative-Serving-Tag": {"exact": "blue"}}
    assert blue["headers"]["response"] == {"set": {"X-Ingressctl-Variant": "blue"}}
    assert blue["route"] == parse("""
        - destination: {host: iris-blue-predictor.demo.svc.cluster.local, port: {number: 80}}
          weight: 100
    """)
    assert split["route"][1]["headers"] == {"response": {"set": {"X-Ingressctl-Variant": "blue"}}}


def test_each_destination_of_a_sticky_split_sets_its_cookie():
    *_, split = list_rules("metadata: {annotations: {ingressctl.dev/sticky-cookie: v}}\n" + CANARY)
    assert [item["headers"]["response"]["add"] for item in split["route"]] == [
        {"Set-Cookie": "v=stable; Path=/; Max-Age=3600; HttpOnly"},
        {"Set-Cookie": "v=blue; Path=/; Max-Age=3600; HttpOnly"},
    ]


def test_a_mirror():
    [rule] = list_rules("metadata: {annotations: {ingressctl.dev/mirror: blue=30}}\n" + CANARY)
    assert rule["mirrors"] == parse("""
        - destination: {host: iris-blue-predictor.demo.svc.cluster.local, port: {number: 80}}
          percentage: {value: 30}
    """)


def test_a_path_prefix_needs_two_matches_because_istio_compares_characters():
    *_, rule = list_rules(ingress=PATH_TEMPLATE)
    assert [match["uri"] for match in rule["match"]] == [
        {"prefix": "/demo/iris/"},
        {"exact": "/demo/iris"},
    ]
    assert rule["rewrite"] == {"uri": "/"}


def test_the_root_prefix_needs_one_match():
    rule = replace(routes.PREDICT, matches=(Match(PathMatch("prefix", "/")),))
    route = routes.ROUTE.with_groups((replace(routes.ROUTE.groups[1], rules=(rule,)),))
    [obj] = provider.emit((route,), reads=routes.reads()).objects
    assert [match["uri"] for match in obj["spec"]["http"][0]["match"]] == [{"prefix": "/"}]


def test_an_explainer_below_a_path_is_rewritten_by_regex():
    *_, rule, _ = list_rules("spec: {explainer: {}}", mode="Knative", ingress=PATH_TEMPLATE)
    pattern = "/demo/iris(/(?:v1/models/.+:|v2/models/.+/)explain)$"
    assert rule["match"][0]["uri"] == {"regex": pattern}
    assert rule["rewrite"] == {"uriRegexRewrite": {"match": pattern, "rewrite": r"\1"}}


def test_each_wildcard_gets_its_own_object_because_istio_rejects_overlapping_hosts():
    ingress = PATH_TEMPLATE | {"pathTemplateHosts": ["*.example.com", "*"]}
    objects = Cluster(ingress=ingress).list("VirtualService")
    assert {name: obj["spec"]["hosts"] for name, obj in objects.items()} == {
        "iris": ["iris-demo.example.com"],
        "iris-predictor": ["iris-predictor-demo.example.com"],
        "iris.wildcard.example.com": ["*.example.com"],
        "iris.wildcard": ["*"],
    }
    assert objects["iris.wildcard"]["spec"]["http"][0]["match"] == parse("""
        - {gateways: [edge/public], uri: {prefix: /demo/iris/}}
        - {gateways: [edge/public], uri: {exact: /demo/iris}}
    """)


def test_a_split_in_the_mesh_matches_the_port_whatever_name_the_caller_uses():
    cluster = Cluster(
        "metadata: {annotations: {ingressctl.dev/split-in-cluster: 'true'}}\n" + CANARY
    )
    specs = [obj["spec"] for obj in cluster.list("VirtualService").values()]
    [spec] = (spec for spec in specs if spec["gateways"] == ["mesh"])
    assert spec["hosts"] == ["iris-predictor.demo.svc.cluster.local"]
    assert spec["http"][-1]["match"] == [{"gateways": ["mesh"], "port": 80}]
