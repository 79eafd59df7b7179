"""The Ingress of a manifest, and the finding for what an Ingress cannot express."""

from ingressctl.api.records import replace
from ingressctl.core import findings
from ingressctl.core.model import External, GatewayRef, Match, PathMatch, Rule, Tls, WeightedBackend
from ingressctl.providers.ingress import emit
from tests.unit.providers import crowded, routes
from tests.unit.specification import PATH_TEMPLATE, Cluster, parse


def deploy(manifest="", **ingress):
    return Cluster(manifest, provider="ingress", ingress=ingress)


def test_one_ingress_has_the_hosts_of_the_service_and_its_components():
    [obj] = deploy(ingressClassName="nginx").list("Ingress").values()
    assert (obj["apiVersion"], obj["metadata"]["name"]) == ("networking.k8s.io/v1", "iris")
    assert obj["spec"] == parse("""
        ingressClassName: nginx
        rules:
        - host: iris-demo.example.com
          http: &predictor
            paths:
            - path: /
              pathType: Prefix
              backend: {service: {name: iris-predictor, port: {number: 80}}}
        - host: iris-predictor-demo.example.com
          http: *predictor
    """)


def test_without_a_class_the_default_of_the_cluster_applies():
    assert list(deploy().get("Ingress")["spec"]) == ["rules"]


def test_an_explainer_gets_exact_paths_and_a_transformer_the_rest():
    rules = deploy("spec: {explainer: {}, transformer: {}}").get("Ingress")["spec"]["rules"]
    [rule] = (rule for rule in rules if rule["host"] == "iris-demo.example.com")
    assert rule["http"]["paths"] == parse("""
        - path: /v1/models/iris:explain
          pathType: Exact
          backend: {service: {name: iris-explainer, port: {number: 80}}}
        - path: /v2/models/iris/explain
          pathType: Exact
          backend: {service: {name: iris-explainer, port: {number: 80}}}
        - path: /
          pathType: Prefix
          backend: {service: {name: iris-transformer, port: {number: 80}}}
    """)


def test_the_certificate_covers_every_host():
    assert deploy(ingressTLSSecretName="models").get("Ingress")["spec"]["tls"] == parse("""
        - {hosts: [iris-demo.example.com, iris-predictor-demo.example.com], secretName: models}
    """)


def test_a_canary_gets_no_traffic_and_comes_first_in_the_only_finding():
    cluster = deploy("""
        spec:
          predictor: {timeout: 30}
          canary: [{trafficPercent: 20, predictor: {name: blue}}]
    """)
    assert cluster.get("Ingress")["spec"] == deploy().get("Ingress")["spec"]
    [finding] = cluster.result.output.findings
    assert (finding.code, finding.is_minor) == ("IC4001", False)
    assert findings.format_message(finding).endswith(
        "a traffic split, so the canary iris-blue-predictor gets no traffic; the timeout 30s"
    )


def test_the_loss_of_headers_that_no_user_asked_for_is_not_reported():
    assert deploy().result.output.findings == ()


def test_a_path_that_needs_a_rewrite_is_not_routed():
    cluster = deploy(**PATH_TEMPLATE)
    assert cluster.send("http://example.com/demo/iris/v1") is None


def test_the_metadata_comes_from_the_first_route():
    first, second = deploy().result.outcome.routes
    obj = emit.build_ingress((replace(first, labels=(("team", "a"),)), second))
    assert obj["metadata"]["labels"] == {"team": "a"}


def test_an_ingress_with_two_of_everything():
    matches = (Match(PathMatch("exact", "/one")), Match(PathMatch("prefix", "/two")))
    external = WeightedBackend(External("local.edge.svc.cluster.local"), 82)
    rules = (Rule("paths", (external,), matches), crowded.PLAIN)
    unnamed, nginx = GatewayRef("class"), GatewayRef("class", "nginx")
    first = crowded.build_route(
        crowded.build_group("b.test a.test", [unnamed], *rules),
        crowded.build_group("empty.test", [unnamed]),
        crowded.build_group("c.test", [unnamed, nginx], crowded.PLAIN),
        ref=routes.ROUTE.ref._replace(name="iris-predictor"),
        tls=(Tls(("b.test", "a.test"), "one"), Tls(("c.test",), "two")),
    )
    second = crowded.build_route(
        crowded.build_group("d.test", [unnamed], crowded.PLAIN), tls=(Tls(("d.test",), "three"),)
    )
    obj = emit.build_ingress((first, second))
    assert obj["metadata"]["name"] == "iris"
    assert obj["spec"] == parse("""
        ingressClassName: nginx
        rules:
        - host: b.test
          http: &both
            paths:
            - path: /one
              pathType: Exact
              backend: &local {service: {name: local, port: {number: 82}}}
            - {path: /two, pathType: Prefix, backend: *local}
            - &plain {path: /, pathType: Prefix, backend: {service: {name: p, port: {number: 81}}}}
        - {host: a.test, http: *both}
        - {host: c.test, http: {paths: [*plain]}}
        - {host: d.test, http: {paths: [*plain]}}
        tls:
        - {hosts: [b.test, a.test], secretName: one}
        - {hosts: [c.test], secretName: two}
        - {hosts: [d.test], secretName: three}
    """)


def test_without_a_loss_there_is_no_finding():
    assert emit.merge_findings(()) == ()
