"""Tags, mirrors and sticky cookies as a service changes."""

import copy

import pytest

from ingressctl.api.records import replace
from ingressctl.api.refs import Ref, owner_of, ref_of
from ingressctl.cli import plugins
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions, stored_routes
from ingressctl.core.table import NoRoute, Request
from ingressctl.plan.routing import proxy_routes
from ingressctl.plan.simulate import engine
from tests.unit.plan.simulate.simulation import MODEL, NOW, Simulation, canaries, service

TAGS = {"serving.kserve.io/enable-tag-routing": "true"}
STICKY = {"ingressctl.dev/sticky-cookie": "v"}
MIRROR = {"ingressctl.dev/mirror": "c0"}
EXTERNAL = {"ingressctl.dev/weights": "external"}
REFUSED = {"istio": 400, "gateway_api": 500, "envoy": 400}
HEADER = {"knative-serving-tag": "c0"}
STABLE, CANARY = {"iris-predictor": 1}, {"iris-c0-predictor": 1}
CONTAINER = {"containers": [{"name": "kserve-container", "image": "image"}]}
PROVIDERS = plugins.load_providers()
gateways = pytest.mark.parametrize("provider", ["istio", "gateway_api", "envoy"])


class Cluster(Simulation):
    def __init__(self, annotations, provider="istio", compat="better", **spec):
        obj = service(**{"canary": canaries(0)} | spec)
        obj["metadata"]["annotations"] |= annotations
        super().__init__(obj, provider, compat)

    def reconcile(self):
        self.result = engine.run(self.snapshot, self.settings, now=NOW, providers=PROVIDERS)
        self.snapshot = self.result.snapshot
        (self.step,) = (step for step in self.result.steps if step.ref == self.ref)
        self.xds = sum(self.step.outcome.keep.select(self.xds, self.step.output.routes), ())
        self.reads = Reader(self.snapshot, self.settings, providers=PROVIDERS)

    def annotate(self, annotations):
        self.patch({"metadata": {"annotations": annotations}})

    def add_service(self, name):
        other = service()
        other["metadata"] |= {"name": name, "uid": f"uid-{name}"}
        self.snapshot = self.snapshot.overlay([other])
        self.reconcile()
        return conditions.get_condition(self.snapshot.get(ref_of(other))["status"], "Ready")

    def route(self, name="iris", headers=None, path="/"):
        """Return each backend's share of a request, or the gateway's status code."""
        (table,) = proxy_routes.build_tables(self.result, self.settings, PROVIDERS) or (
            PROVIDERS[self.settings.provider].read(self.snapshot, reads=self.reads),
        )
        request = Request("POST", f"{name}-team-a.example.com", path, headers or {})
        hop = table.match(replace(request, entry=next(iter(table.entries), "")))
        if isinstance(hop, NoRoute):
            return hop.status
        shares = {split.target.name: share for split, share in hop.rule.shares() if share}
        return hop.rule.status or shares


def named(name):
    return [{"trafficPercent": 0, "predictor": {"name": name, **MODEL}}]


@pytest.mark.parametrize(
    ("provider", "by_header"), [("ingress", STABLE), ("openshift", STABLE), ("traefik", CANARY)]
)
def test_limited_providers_serve_tag_hosts_and_report_the_rest(provider, by_header):
    cluster = Cluster(TAGS | STICKY | MIRROR, provider)
    assert cluster.route("c0-iris-predictor") == CANARY
    assert cluster.route(headers=HEADER) == by_header
    assert cluster.route() == STABLE
    lost = [dict(item.args)["what"] for item in cluster.step.findings if item.code == "IC4001"]
    assert {"shadow traffic", "sticky canaries"} <= set(lost)
    assert ("tag routing by the header Knative-Serving-Tag" in lost) == (by_header == STABLE)


@gateways
def test_tags_never_bypass_components_on_the_service_host(provider):
    cluster = Cluster(TAGS, provider, transformer=CONTAINER, explainer=CONTAINER)
    assert cluster.route(headers=HEADER) == REFUSED[provider]
    assert cluster.route(headers=HEADER, path="/v1/models/iris:explain") == REFUSED[provider]
    assert cluster.route("iris-predictor", HEADER) == cluster.route("c0-iris-predictor") == CANARY


def test_options_change_no_workload():
    cluster = Cluster(TAGS)
    before = cluster.specs
    cluster.annotate({"ingressctl.dev/tag-header": "X-Tag"} | STICKY | MIRROR)
    assert cluster.route(headers={"x-tag": "c0"}) == CANARY
    assert cluster.route(headers=HEADER) == STABLE
    assert {ref.kind for ref, spec in cluster.specs.items() if spec != before[ref]} == {
        "VirtualService"
    }


def test_kserve_compatibility_ignores_the_annotation():
    assert (
        Cluster(TAGS, "envoy", "kserve").xds[0].groups
        == Cluster({}, "envoy", "kserve").xds[0].groups
    )


def test_overlong_host_falls_back_to_the_header():
    tag = "c" * 45
    cluster = Cluster(TAGS, canary=named(tag))
    assert [item.code for item in cluster.step.findings].count("IC3222") == 1
    assert cluster.ready["status"] == "True"
    assert cluster.route(headers={"knative-serving-tag": tag}) == {f"iris-{tag}-predictor": 1}


@gateways
def test_private_service_loses_its_tag_hosts(provider):
    cluster = Cluster(TAGS, provider)
    assert cluster.mentions("c0-iris-predictor-team-a.example.com")
    cluster.patch({"metadata": {"labels": {"networking.kserve.io/visibility": "cluster-local"}}})
    assert not cluster.mentions("example.com")


@gateways
def test_unready_canary_gets_nothing(provider):
    cluster = Cluster(TAGS | STICKY | MIRROR, provider, canary=canaries(50))
    status = {"conditions": [{"type": "Available", "status": "False"}]}
    cluster.patch({"status": status}, Ref("apps", "Deployment", "team-a", "iris-c0-predictor"))
    assert cluster.route("c0-iris-predictor") == 404
    assert cluster.route(headers=HEADER) == REFUSED[provider]
    assert cluster.route() == STABLE
    assert "iris-c0-predictor" not in repr(cluster.step.outcome.routes)


@gateways
def test_cookie_does_not_select_a_variant_at_zero_percent(provider):
    cluster = Cluster(STICKY, provider, canary=canaries(1))
    assert cluster.route(headers={"cookie": "v=c0"}) == CANARY
    cluster.patch({"spec": {"canary": canaries(0)}})
    assert cluster.route(headers={"cookie": "v=c0"}) == STABLE
    assert not cluster.mentions("Max-Age")
    cluster.patch({"spec": {"canary": canaries(100)}})
    assert cluster.route(headers={"cookie": "v=stable"}) == CANARY


def test_fifteen_canaries_fit_into_http_routes():
    cluster = Cluster(TAGS | STICKY, "gateway_api", canary=canaries(*[5] * 15))
    assert cluster.ready["status"] == "True"
    assert cluster.route(headers={"cookie": "v=c14"}) == {"iris-c14-predictor": 1}
    assert cluster.route(headers={"cookie": "v=c14"} | HEADER) == CANARY
    assert len(cluster.route()) == 16


@pytest.mark.parametrize(
    ("provider", "kind", "rules", "backends"),
    [
        ("istio", "VirtualService", "http", "route"),
        ("gateway_api", "HTTPRoute", "rules", "backendRefs"),
    ],
)
def test_tag_rules_do_not_count_as_weights(provider, kind, rules, backends):
    cluster = Cluster(EXTERNAL, provider)
    (ref,) = (ref for ref in cluster.specs if (ref.kind, ref.name) == (kind, "iris"))
    spec = copy.deepcopy(cluster.specs[ref])
    for backend in spec[rules][0][backends]:
        backend["weight"] = 50
    cluster.patch({"spec": spec}, ref)
    for annotations in (TAGS, dict.fromkeys(TAGS)):
        cluster.annotate(annotations)
        assert cluster.route() == {"iris-predictor": 0.5, "iris-c0-predictor": 0.5}
        owner = owner_of(cluster.snapshot.get(cluster.ref))
        assert stored_routes.get_weight(owner, "iris-c0-predictor", cluster.reads) == 50


@pytest.mark.parametrize(
    ("annotations", "name", "message"),
    [
        (TAGS, "stable", 'spec.canary[0].predictor.name: a canary cannot be named "stable"'),
        (MIRROR, "blue", "cannot mirror to 'c0'"),
        ({"ingressctl.dev/mirror": "c0=101"}, "c0", "from 0 to 100"),
        ({"ingressctl.dev/mirror": "c0,c0=1"}, "c0", "listed twice"),
        ({"ingressctl.dev/tag-header": "Content-Type"}, "c0", "not a custom header name"),
        ({"ingressctl.dev/tag-header": "Host"}, "c0", "not a custom header name"),
        ({"ingressctl.dev/tag-header": "a\n"}, "c0", "not a custom header name"),
        ({"ingressctl.dev/sticky-cookie": "a; b"}, "c0", "not a cookie name"),
        ({"ingressctl.dev/sticky-cookie": "c" * 54}, "c0", "the limit is 60"),
        ({"ingressctl.dev/sticky-seconds": "0"}, "c0", "not a number of seconds"),
        (STICKY | EXTERNAL, "c0", "external weights"),
    ],
)
def test_invalid_settings_change_nothing(annotations, name, message):
    cluster = Cluster({}, canary=canaries(10))
    before = cluster.specs
    cluster.patch({"metadata": {"annotations": annotations}, "spec": {"canary": named(name)}})
    assert message in cluster.ready["message"]
    assert cluster.specs == before


def test_stable_is_a_valid_name_without_tags():
    assert Cluster({}, canary=named("stable")).ready["status"] == "True"


@gateways
def test_tag_cannot_take_the_host_of_another_service(provider):
    cluster = Cluster({}, provider)
    cluster.add_service("c0-iris")
    before = cluster.specs, cluster.xds, cluster.status["url"]
    cluster.annotate(TAGS)
    assert "belongs to InferenceService team-a/c0-iris" in cluster.ready["message"]
    assert (cluster.specs, cluster.xds, cluster.status["url"]) == before


@gateways
def test_new_service_cannot_take_a_tag_host(provider):
    cluster = Cluster(TAGS, provider)
    assert cluster.add_service("c0-iris")["reason"] == "HostInUse"
    assert cluster.ready["status"] == "True"
    assert cluster.route("c0-iris-predictor") == CANARY
