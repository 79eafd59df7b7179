"""The HTTPRoutes of a manifest. test_emit_policies.py sends requests through CORS and redirects."""

import pytest

from ingressctl.api.records import replace
from ingressctl.core.model import (
    External,
    GatewayRef,
    Match,
    PathMatch,
    Redirect,
    Rule,
    SetHeaders,
    WeightedBackend,
)
from ingressctl.providers.gateway_api import emit
from tests.unit.providers import crowded, routes
from tests.unit.providers.crowded import LOCAL, A, B
from tests.unit.specification import PATH_TEMPLATE, Cluster, parse

CANARY = "spec: {canary: [{trafficPercent: 20, predictor: {name: blue}}]}"


def list_specs(manifest="", mode="Standard", **ingress):
    cluster = Cluster(manifest, mode=mode, provider="gateway_api", ingress=ingress)
    return {name: obj["spec"] for name, obj in cluster.list("HTTPRoute").items()}


def list_canary_rules(annotation=""):
    return list_specs(f"metadata: {{annotations: {{{annotation}}}}}\n{CANARY}")["iris"]["rules"]


def test_a_service_in_standard_mode():
    assert list_specs("spec: {predictor: {timeout: 30}}")["iris"] == parse("""
        parentRefs:
        - {group: gateway.networking.k8s.io, kind: Gateway, namespace: edge, name: kserve}
        hostnames: [iris-demo.example.com]
        rules:
        - matches: [path: {type: RegularExpression, value: ^/.*$}]
          filters:
          - type: RequestHeaderModifier
            requestHeaderModifier:
              set:
              - {name: KServe-Isvc-Name, value: iris}
              - {name: KServe-Isvc-Namespace, value: demo}
          backendRefs: [{kind: Service, name: iris-predictor, namespace: demo, port: 80}]
          timeouts: {request: 30s}
    """)


def test_knative_mode_rewrites_the_host_for_the_local_gateway():
    [rule] = list_specs(mode="Knative")["iris"]["rules"]
    assert rule["backendRefs"] == parse(
        "[{kind: Service, name: local, namespace: edge, port: 80, weight: 100}]"
    )
    assert rule["filters"][-1] == parse("""
        type: URLRewrite
        urlRewrite: {hostname: iris-predictor.demo.svc.cluster.local}
    """)


def test_a_gateway_without_regexes_gets_exact_paths_and_a_prefix():
    rules = list_specs("spec: {explainer: {}}", httpRoutePathMatchType="PathPrefix")["iris"][
        "rules"
    ]
    assert [match["path"] for rule in rules for match in rule["matches"]] == [
        {"type": "Exact", "value": "/v1/models/iris:explain"},
        {"type": "Exact", "value": "/v2/models/iris/explain"},
        {"type": "PathPrefix", "value": "/"},
    ]


@pytest.mark.parametrize(
    ("host", "hostnames"), [("api.example.com", ["api.example.com"]), ("*", [])]
)
def test_a_shared_host_gets_its_own_route_because_rules_apply_to_all_hostnames(host, hostnames):
    spec = list_specs(**PATH_TEMPLATE, pathTemplateHosts=[host])["iris-path"]
    [rule] = spec["rules"]
    assert spec["hostnames"] == hostnames
    assert rule["matches"] == [{"path": {"type": "PathPrefix", "value": "/demo/iris"}}]
    assert rule["filters"][-1]["urlRewrite"] == parse(
        "path: {type: ReplacePrefixMatch, replacePrefixMatch: /}"
    )


def test_a_canary_is_a_second_backend():
    [rule] = list_canary_rules()
    assert rule["backendRefs"] == parse("""
        - {kind: Service, name: iris-predictor, namespace: demo, port: 80, weight: 80}
        - {kind: Service, name: iris-blue-predictor, namespace: demo, port: 80, weight: 20}
    """)


def test_a_tag_names_its_variant_in_a_filter_of_the_rule_and_a_split_in_one_of_the_backend():
    _, blue, refusal, split = list_canary_rules("serving.kserve.io/enable-tag-routing: 'true'")
    variant = parse("""
        type: ResponseHeaderModifier
        responseHeaderModifier: {set: [{name: X-Ingressctl-Variant, value: blue}]}
    """)
    assert blue["matches"][0]["headers"] == parse(
        "[{type: Exact, name: Knative-Serving-Tag, value: blue}]"
    )
    assert blue["backendRefs"] == parse(
        "[{kind: Service, name: iris-blue-predictor, namespace: demo, port: 80}]"
    )
    assert blue["filters"][-1] == variant
    assert not refusal["backendRefs"]
    [error] = refusal["filters"][0]["responseHeaderModifier"]["set"]
    assert (error["name"], "names no version" in error["value"]) == ("X-Ingressctl-Error", True)
    assert split["backendRefs"][1]["filters"] == [variant]


def test_a_sticky_cookie_is_set_by_the_split_and_matched_before_it():
    _, blue, split = list_canary_rules("ingressctl.dev/sticky-cookie: v")
    assert blue["matches"][0]["headers"] == [
        {"type": "RegularExpression", "name": "cookie", "value": "^(.*[;,] *)?v=blue([;,].*)?$"}
    ]
    assert split["backendRefs"][1]["filters"][0]["responseHeaderModifier"]["add"] == [
        {"name": "Set-Cookie", "value": "v=blue; Path=/; Max-Age=3600; HttpOnly"}
    ]


@pytest.mark.parametrize(("mirror", "percent"), [("blue=30", {"percent": 30}), ("blue=100", {})])
def test_only_a_partial_mirror_has_a_percent_because_older_crds_lack_it(mirror, percent):
    [rule] = list_canary_rules(f"ingressctl.dev/mirror: {mirror}")
    backend = parse(
        "{group: '', kind: Service, name: iris-blue-predictor, namespace: demo, port: 80}"
    )
    assert rule["filters"][-1] == {
        "type": "RequestMirror",
        "requestMirror": {"backendRef": backend, **percent},
    }


def test_a_redirect_is_a_second_route_on_port_80_with_neither_regex_nor_cors():
    specs = list_specs(httpsRedirect=True, cors={"allowOrigins": ["*"]})
    secure, plain = specs["iris"], specs["iris-https-redirect"]
    assert [spec["parentRefs"][0]["port"] for spec in (secure, plain)] == [443, 80]
    assert secure["rules"][0]["filters"][-1]["type"] == "CORS"
    assert plain["rules"][-1] == parse("""
        matches: [path: {type: PathPrefix, value: /}]
        filters: [{type: RequestRedirect, requestRedirect: {scheme: https, statusCode: 301}}]
        backendRefs: []
    """)


def test_a_split_in_the_mesh_attaches_to_the_service_and_has_no_hostnames():
    specs = list_specs(
        "metadata: {annotations: {ingressctl.dev/split-in-cluster: 'true'}}\n" + CANARY
    )
    [spec] = (spec for spec in specs.values() if "hostnames" not in spec)
    assert spec["parentRefs"] == parse(
        "[{group: '', kind: Service, name: iris-predictor, port: 80}]"
    )


def test_filters_and_parents_that_no_inference_service_uses():
    filters = (SetHeaders((), remove=("X-Old",)), Redirect(host="b.test", port=8443, path="/new"))
    entries = (GatewayRef("class", "nginx"), GatewayRef("gateway", "edge/a", listener="web"))
    group = replace(
        routes.ROUTE.groups[0], entries=entries, rules=(replace(routes.PREDICT, filters=filters),)
    )
    spec = emit.build_http_route(routes.ROUTE, group, regex_paths=True)["spec"]
    assert [(parent["name"], parent["sectionName"]) for parent in spec["parentRefs"]] == [
        ("a", "web")
    ]
    assert spec["rules"][0]["filters"] == parse("""
        - {type: RequestHeaderModifier, requestHeaderModifier: {set: [], remove: [X-Old]}}
        - type: RequestRedirect
          requestRedirect:
            hostname: b.test
            port: 8443
            path: {type: ReplaceFullPath, replaceFullPath: /new}
            statusCode: 301
    """)


def test_a_name_without_a_namespace_is_in_that_of_the_route():
    assert emit.get_backend_name(WeightedBackend(External("local"), 80), "demo") == (
        "local",
        "demo",
    )
    assert emit.format_parent_name({"name": "web"}, "demo") == "demo/web"
    assert emit.format_parent_name({"name": "web", "namespace": "edge"}, "demo") == "edge/web"


def build_spec(group, *, regex_paths=True, **fields):
    route = crowded.build_route(group, **fields)
    return emit.build_http_route(route, group, regex_paths=regex_paths)["spec"]


def test_a_route_with_two_of_everything():
    gateways = [replace(A, listener="web"), replace(B, port=8443)]
    assert build_spec(crowded.build_group("b.test *.a.test", gateways, crowded.RULE)) == parse(r"""
        parentRefs:
        - {group: gateway.networking.k8s.io, kind: Gateway, namespace: edge, name: a,
           sectionName: web}
        - {group: gateway.networking.k8s.io, kind: Gateway, namespace: other, name: b, port: 8443}
        hostnames: [b.test, "*.a.test"]
        rules:
        - matches:
          - path: {type: Exact, value: /one}
            headers:
            - {type: Exact, name: a, value: "1"}
            - {type: RegularExpression, name: b, value: '2\..*'}
            method: GET
          - path: {type: PathPrefix, value: /two}
            headers:
            - {type: RegularExpression, name: c, value: ^3$}
            - {type: RegularExpression, name: d, value: .*}
            method: PUT
          filters:
          - type: RequestHeaderModifier
            requestHeaderModifier: {set: [{name: H, value: "1"}, {name: I, value: "2"}]}
          - type: URLRewrite
            urlRewrite: {hostname: inner.test, path: {type: ReplaceFullPath, replaceFullPath: /new}}
          - type: RequestMirror
            requestMirror:
              backendRef: {group: "", kind: Service, name: m, namespace: ns-m, port: 85}
              percent: 10
          - type: RequestMirror
            requestMirror:
              backendRef: {group: "", kind: Service, name: "n", namespace: ns-n, port: 86}
          backendRefs:
          - {kind: Service, name: x, namespace: ns-x, port: 82, weight: 0, filters: [{
              type: ResponseHeaderModifier,
              responseHeaderModifier: {set: [{name: R, value: "1"}, {name: S, value: "2"}]}}]}
          - {kind: Service, name: "y", namespace: ns-y, port: 83, weight: 30, filters: [{
              type: ResponseHeaderModifier,
              responseHeaderModifier: {add: [{name: Set-Cookie, value: v=y}]}}]}
          - {kind: Service, name: z, namespace: ns-z, port: 84, weight: 70, filters: [{
              type: ResponseHeaderModifier,
              responseHeaderModifier: {
                set: [{name: R, value: "3"}], add: [{name: Set-Cookie, value: v=z}]}}]}
          timeouts: {request: 0s}
    """)


@pytest.mark.parametrize(
    ("gateways", "expected"),
    [([A, B], [True, False, True]), ([A, LOCAL], [False] * 3), ([LOCAL], [False] * 3)],
)
def test_cors_is_on_each_forwarding_rule_unless_a_gateway_is_local(gateways, expected):
    redirect = Rule("redirect", (), filters=(Redirect("https"),))
    group = crowded.build_group("a.test", gateways, crowded.RULE, redirect, crowded.PLAIN)
    rules = build_spec(group, cors=crowded.CORS)["rules"]
    types = [[item["type"] for item in rule["filters"]] for rule in rules]
    assert ["CORS" in names for names in types] == expected
    assert "URLRewrite" in types[0]


@pytest.mark.parametrize(
    ("kinds", "catch_all"),
    [
        (["exact"], "RegularExpression"),
        (["exact", "prefix"], "PathPrefix"),
        (["prefix", "regex"], "RegularExpression"),
    ],
)
def test_the_catch_all_is_a_prefix_if_a_regex_would_outrank_another_prefix(kinds, catch_all):
    matches = tuple(Match(PathMatch(kind, "/a")) for kind in kinds)
    rules = (crowded.PLAIN, replace(crowded.PLAIN, matches=matches), crowded.PLAIN)
    spec = build_spec(crowded.build_group("a.test", [A], *rules))
    assert spec["rules"][-1]["matches"][0]["path"]["type"] == catch_all


def test_a_redirect_keeps_its_status():
    assert emit.build_redirect_filter(Redirect(status=302))["requestRedirect"] == {
        "statusCode": 302
    }


@pytest.mark.parametrize("length", [63, 253])
def test_long_names_stay_distinct_and_are_cut_only_if_they_must_be(length):
    route = replace(routes.ROUTE, ref=routes.ROUTE.ref._replace(name="a" * length))
    groups = [crowded.build_group("a.test", [A], suffix=suffix) for suffix in ("", "x", "y")]
    names = {emit.get_object_name(route, group) for group in groups}
    assert len(names) == 3
    assert max(map(len, names)) == min(length + 2, 253)
