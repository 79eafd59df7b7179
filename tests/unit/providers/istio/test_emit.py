"""The VirtualServices of a manifest. CORS and redirects are in test_emit_policies.py."""

import pytest

from ingressctl.api import dns
from ingressctl.api.records import replace
from ingressctl.core.model import Match, PathMatch, Rule, SetHeaders
from ingressctl.providers.istio import provider
from tests.unit.providers import crowded, routes
from tests.unit.providers.crowded import LOCAL, A, B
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
    _, blue, refusal, split = list_rules(f"""
        metadata: {{annotations: {{serving.kserve.io/enable-tag-routing: "true"}}}}
        {CANARY}
    """)
    assert refusal["match"][0]["headers"] == {"Knative-Serving-Tag": {"regex": ".+"}}
    assert refusal["directResponse"]["status"] == 400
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


def emit_specs(*groups, **fields):
    output = provider.emit((crowded.build_route(*groups, **fields),), reads=routes.reads())
    return {obj["metadata"]["name"]: obj["spec"] for obj in output.objects}


def test_a_rule_with_two_of_everything():
    [http] = emit_specs(crowded.build_group("*", [A, B], crowded.RULE))["iris.wildcard"]["http"]
    assert http == parse("""
        match:
        - gateways: [edge/a, other/b]
          headers: {a: {exact: "1"}, b: {prefix: "2."}}
          method: {exact: GET}
          uri: {exact: /one}
        - &second
          gateways: [edge/a, other/b]
          headers: {c: {regex: ^3$}, d: {}}
          method: {exact: PUT}
          uri: {prefix: /two/}
        - {<<: *second, uri: {exact: /two}}
        route:
        - destination: {host: x.ns-x.svc.cluster.local, port: {number: 82}}
          weight: 0
          headers: {response: {set: {R: "1", S: "2"}}}
        - destination: {host: y.ns-y.svc.cluster.local, port: {number: 83}}
          weight: 30
          headers: {response: {add: {Set-Cookie: v=y}}}
        - destination: {host: z.ns-z.svc.cluster.local, port: {number: 84}}
          weight: 70
          headers: {response: {set: {R: "3"}, add: {Set-Cookie: v=z}}}
        headers: {request: {set: {Host: inner.test, H: "1", I: "2"}}}
        mirrors:
        - destination: {host: m.ns-m.svc.cluster.local, port: {number: 85}}
          percentage: {value: 10}
        - destination: {host: n.ns-n.svc.cluster.local, port: {number: 86}}
          percentage: {value: 100}
        rewrite: {uri: /new}
        retries: {attempts: 3}
    """)


def test_request_and_response_headers_do_not_replace_each_other():
    split = crowded.build_backend("x", 80, headers=(("Q", "1"),), cookie="v=x")
    filters = (SetHeaders((("H", "1"),)), SetHeaders((("I", "2"),)))
    rules = (Rule("tag", (split,), filters=filters, pinned=True), Rule("rest", (split,)))
    pinned, rest = emit_specs(crowded.build_group("a.test", [A], *rules))["iris"]["http"]
    request, response = {"request": {"set": {"Q": "1"}}}, {"add": {"Set-Cookie": "v=x"}}
    assert pinned["headers"] == {"request": {"set": {"H": "1", "I": "2"}}, "response": response}
    assert pinned["route"][0]["headers"] == request
    assert rest["route"][0]["headers"] == request | {"response": response}


def list_targets(http):
    """Return the first label of each match's host, with its gateways."""
    return [(match["authority"]["regex"][5], *match["gateways"]) for match in http["match"]]


def test_each_host_is_matched_only_at_the_gateways_of_its_group():
    other = replace(crowded.PLAIN, splits=(crowded.build_backend("q", 80),))
    spec = emit_specs(
        crowded.build_group("b.test a.test", [B, A], crowded.PLAIN),
        crowded.build_group("c.test", [LOCAL], other),
        crowded.build_group("a.test", [LOCAL], crowded.PLAIN),
    )["iris"]
    assert spec["hosts"] == ["b.test", "a.test", "c.test"]
    assert spec["gateways"] == ["other/b", "edge/a", "edge/local"]
    assert [list_targets(http) for http in spec["http"]] == [
        [("b", "other/b", "edge/a"), ("a", "other/b", "edge/a"), ("a", "edge/local")],
        [("c", "edge/local")],
    ]


def test_a_dead_group_binds_no_gateway_even_for_a_wildcard():
    specs = emit_specs(
        crowded.build_group("a.test", [LOCAL], crowded.PLAIN),
        crowded.build_group("b.test *.c.test", [A], crowded.PLAIN, dead=True),
    )
    assert {name: spec["gateways"] for name, spec in specs.items()} == {"iris": ["edge/local"]}


def test_a_wildcard_of_two_groups_has_one_object_with_a_valid_name():
    host = f"*.{'.'.join(['A' * 60] * 4)}.test"
    groups = (crowded.build_group(host, [gateway], crowded.PLAIN) for gateway in (A, B))
    output = provider.emit((crowded.build_route(*groups),), reads=routes.reads())
    [obj] = output.objects
    assert obj["metadata"]["name"].startswith(f"iris.wildcard.{'a' * 60}.")
    assert not dns.subdomain_fault(obj["metadata"]["name"])
    assert obj["spec"]["gateways"] == ["edge/a", "other/b"]


def test_a_prefix_may_end_in_a_slash():
    rule = replace(crowded.PLAIN, matches=(Match(PathMatch("prefix", "/a/")),))
    [http] = emit_specs(crowded.build_group("a.test", [A], rule))["iris"]["http"]
    assert [match["uri"] for match in http["match"]] == [{"prefix": "/a/"}, {"exact": "/a"}]


def test_a_redirect_keeps_the_conditions_of_each_rule_at_each_public_host():
    rules = [replace(crowded.PLAIN, matches=(match,)) for match in crowded.MATCHES]
    groups = (
        crowded.build_group("a.test b.test", [A, LOCAL], *rules),
        crowded.build_group("c.test", [B], *rules, crowded.PLAIN),
    )
    redirect, *_ = emit_specs(*groups, https_redirect=True)["iris"]["http"]
    assert list_targets(redirect) == [("a", "edge/a")] * 3 + [("b", "edge/a")] * 3 + [
        ("c", "other/b")
    ]
    headers = [sorted(match["headers"]) for match in redirect["match"]]
    first, second = ["a", "b", "x-forwarded-proto"], ["c", "d", "x-forwarded-proto"]
    assert headers == [first, second, second] * 2 + [["x-forwarded-proto"]]


@pytest.mark.parametrize("https_redirect", [False, True])
def test_cors_is_on_every_public_rule_and_on_no_local_one(https_redirect):
    group = crowded.build_group("a.test", [A, LOCAL], crowded.RULE, crowded.PLAIN)
    rules = emit_specs(group, cors=crowded.CORS, https_redirect=https_redirect)["iris"]["http"]
    policy = parse("""
        allowOrigins: [exact: "https://a.test", exact: "https://b.test"]
        allowMethods: [GET, PUT]
        allowHeaders: [X, Y]
        exposeHeaders: [Z, W]
    """)
    expected = [(["edge/local"], None)] * 2 + [(["edge/a"], policy)] * 2
    assert [(http["match"][0]["gateways"], http.get("corsPolicy")) for http in rules] == [
        *[(["edge/a"], None)] * https_redirect,
        *expected,
    ]
