"""InferenceServices and InferenceGraphs as HTTPProxies, read back as Contour would."""

import pytest

from ingressctl.api.records import replace
from ingressctl.api.refs import ref_of
from ingressctl.core.kinds import HTTP_PROXY
from ingressctl.core.model import Cors, Tls
from ingressctl.core.status import conditions
from ingressctl.providers.contour import provider
from tests.unit.plan.simulate.simulation import Simulation, canaries, service
from tests.unit.providers import routes
from tests.unit.providers.objects import get_destination, read, route_request
from tests.unit.sources.kserve.inferencegraph.builders import graph

LOCAL = {"metadata": {"labels": {"networking.knative.dev/visibility": "cluster-local"}}}
PREFLIGHT = {"origin": "https://a.app.io", "access-control-request-method": "POST"}
ROUTE = replace(routes.ROUTE, groups=routes.ROUTE.groups[:1])


def serve(obj, annotations=(), **ingress):
    obj["metadata"].setdefault("annotations", {}).update(annotations)
    return Simulation(obj, "contour", **{"ingressClassName": "contour"} | ingress)


def send(cluster, path="/", entry="contour", host="", **request):
    host = host or cluster.status["url"].partition("://")[2]
    return route_request(read(provider, *cluster.snapshot), entry, host + path, **request)


def list_hosts(cluster):
    specs = (proxy["spec"] for proxy in cluster.snapshot.list(HTTP_PROXY))
    return {spec["virtualhost"]["fqdn"]: spec["ingressClassName"] for spec in specs}


def test_a_tag_wins_over_the_sticky_cookie():
    annotations = {
        "serving.kserve.io/enable-tag-routing": "true",
        "ingressctl.dev/tag-header": "x-variant",
        "ingressctl.dev/sticky-cookie": "v",
    }
    cluster = serve(service(canary=canaries(20)), annotations)
    assert get_destination(send(cluster)) == {"iris-predictor": 0.8, "iris-c0-predictor": 0.2}
    assert get_destination(send(cluster, headers={"cookie": "v=c0"})) == "iris-c0-predictor"
    both = {"cookie": "v=c0", "x-variant": "stable"}
    assert get_destination(send(cluster, headers=both)) == "iris-predictor"


@pytest.mark.parametrize("mode", ["Standard", "Knative"])
def test_refused_tags_do_not_claim_the_host_of_paths_that_are_not_served(mode):
    annotations = {"serving.kserve.io/enable-tag-routing": "true"}
    hosts = {"pathTemplate": "/{{ .Namespace }}/{{ .Name }}", "pathTemplateHosts": ["api.test"]}
    served = list_hosts(serve(service(mode), annotations, **hosts))
    assert served.keys() == list_hosts(serve(service(mode), annotations)).keys()


@pytest.mark.parametrize("build", [service, graph])
def test_tls_redirect_and_cors(build):
    cluster = serve(
        build(), ingressTLSSecretName="tls", cors={"allowOrigins": ["https://*.app.io"]}
    )
    backend = get_destination(send(cluster, port=443, scheme="https"))
    assert isinstance(backend, str)
    assert get_destination(send(cluster, port=80)) == backend
    assert get_destination(send(cluster, method="OPTIONS", headers=PREFLIGHT)) == 200
    cluster.patch({"metadata": {"annotations": {"ingressctl.dev/https-redirect": "true"}}})
    assert send(cluster, "/v2", port=80).location.startswith("https://")
    assert get_destination(send(cluster, "/.well-known/acme-challenge/x", port=80)) == backend
    assert get_destination(send(cluster, port=443, scheme="https")) == backend


def test_knative_mode_reaches_the_local_gateway_through_the_placeholder_service():
    cluster = serve(service("Knative"), ingressTLSSecretName="tls", cors={"allowOrigins": ["*"]})
    namespace = cluster.ref.namespace
    internal = f"iris.{namespace}.svc.cluster.local"
    for hop in (
        send(cluster, entry="contour-external"),
        send(cluster, entry="contour-internal", host=internal, method="OPTIONS", headers=PREFLIGHT),
    ):
        assert get_destination(hop) == "iris-predictor"
        assert hop.host == f"iris-predictor.{namespace}.svc.cluster.local"
    assert get_destination(send(cluster, entry="contour-external", host=internal)) == 404
    cluster.patch(LOCAL)
    assert set(list_hosts(cluster).values()) == {"contour-internal"}


def test_a_private_service_loses_its_proxies():
    cluster = serve(service())
    assert len(list_hosts(cluster)) == 2
    cluster.patch({"metadata": {"labels": {"networking.kserve.io/visibility": "cluster-local"}}})
    assert list_hosts(cluster) == {}


def test_the_class_comes_from_the_settings_only():
    cluster = serve(
        service(), {"projectcontour.io/ingress.class": "other"}, ingressClassName="edge"
    )
    assert read(provider, *cluster.snapshot).entries == ("edge",)
    cluster.configure(ingressClassName="istio")
    assert read(provider, *cluster.snapshot).entries == ("contour",)


def test_a_host_keeps_its_object_when_the_domains_change():
    def map_names():
        proxies = cluster.snapshot.list(HTTP_PROXY)
        return {proxy["spec"]["virtualhost"]["fqdn"]: ref_of(proxy) for proxy in proxies}

    cluster = serve(service(), additionalIngressDomains=["a.io", "b.io"])
    before = map_names()
    cluster.configure(additionalIngressDomains=["b.io"])
    assert map_names() == {host: ref for host, ref in before.items() if not host.endswith("a.io")}


def test_components_cannot_share_a_host():
    cluster = serve(service(), domainTemplate="{{ .Namespace }}.{{ .IngressDomain }}")
    assert list_hosts(cluster) == {}
    assert "one HTTPProxy per host" in cluster.ready["message"]


def test_timeouts_and_grpc_ports():
    grpc = routes.service("iris-predictor")
    grpc["spec"]["ports"][0]["name"] = "grpc"
    group = replace(ROUTE.groups[0], rules=(replace(routes.PREDICT, timeout=""),))
    proxy = provider.emit((ROUTE.with_groups((group,)),), reads=routes.reads(grpc)).objects[0]
    (route,) = proxy["spec"]["routes"]
    assert route["timeoutPolicy"] == {"response": "infinity", "idle": "infinity"}
    assert [item.get("protocol") for item in route["services"]] == ["h2c", None]


@pytest.mark.parametrize(
    ("route", "lost"),
    [
        (routes.ROUTE, "the path rewrite"),
        (replace(ROUTE, https_redirect=True), "which has no certificate"),
        (
            ROUTE.with_groups(
                (
                    replace(
                        ROUTE.groups[0],
                        rules=(replace(routes.PREDICT, mirrors=routes.PREDICT.splits),),
                    ),
                )
            ),
            "more than one backend",
        ),
    ],
)
def test_unsupported_features_are_findings(route, lost):
    emission = provider.emit((route,), reads=routes.reads())
    assert lost in dict(emission.findings[0].args)["what"]
    assert not read(provider, *emission.objects).refusals


def test_cors_and_secret_fields():
    policy = Cors(("https://a.io",), ("POST",), max_age=60)
    route = replace(ROUTE, cors=policy, tls=(Tls(("iris.other.org",), "cert", "certs"),))
    assert provider.emit((route,), reads=routes.reads()).objects[1]["spec"]["virtualhost"] == {
        "fqdn": "iris.other.org",
        "tls": {"secretName": "certs/cert"},
        "corsPolicy": {"allowOrigin": ["https://a.io"], "allowMethods": ["POST"], "maxAge": "60s"},
    }


@pytest.mark.parametrize(
    ("valid", "expected"),
    [
        (None, ("False", "HTTPProxyNotReconciled")),
        ({"status": "True", "observedGeneration": 1}, ("Unknown", "StatusOutdated")),
        ({"status": "True", "observedGeneration": 2}, ("True", None)),
        (
            {"status": "False", "errors": [{"reason": "SecretNotValid", "message": "not found"}]},
            ("False", "SecretNotValid"),
        ),
    ],
)
def test_readiness_follows_the_status(valid, expected):
    cluster = serve(service(predictor={"containers": [{"name": "kserve-container", "image": "a"}]}))
    status = (
        {"conditions": [{"type": "Valid", **valid}]}
        if valid
        else {"currentStatus": "NotReconciled"}
    )
    for deployment in cluster.snapshot.list(("apps", "Deployment")):
        available = {"conditions": [{"type": "Available", "status": "True"}]}
        cluster.patch({"status": available}, ref_of(deployment))
    for proxy in cluster.snapshot.list(HTTP_PROXY):
        cluster.patch({"metadata": {"generation": 2}, "status": status}, ref_of(proxy))
    cluster.restart(assume="observed")
    condition = conditions.get_condition(cluster.status, "IngressReady")
    assert (condition["status"], condition.get("reason")) == expected
