"""After any history, no anonymous public request reaches a private or protected service's pods.

Requests are walked through the route tables of all providers, and judged by the Service that they
arrive at. A namespace may publish its own private service, so those chains are left out for it.
"""

import re
from contextlib import ExitStack
from random import Random

import pytest

from ingressctl.api.access import settings
from ingressctl.api.knative import ingresses
from ingressctl.api.knative.names import CONTOUR_PROBE_DOMAIN
from ingressctl.api.refs import Ref, ref_of
from ingressctl.core.status import conditions
from tests import tiers
from tests.access.builders import KEYS, NAMESPACE
from tests.kingress.builders import rule, split
from tests.properties.exposure_cluster import CLASSES, FORWARDING, HOP, LOCAL_GATEWAY
from tests.properties.exposure_history import ControlledCluster
from tests.properties.exposure_objects import (
    OTHER,
    OWNERS,
    build_alias,
    build_chain,
    build_ingress,
    build_mapping,
    build_owner,
    deploy,
    list_ways_to,
    start,
)

# For example, app-00001.gen-1.rt.team-a.net-contour.invalid belongs to the KIngress rt.
PROBE_HOST = re.compile(rf"[^.]+\.gen-\d+\.(?P<ingress>.+)\.{NAMESPACE}\.{CONTOUR_PROBE_DOMAIN}")
PAUSED = {"ingressctl.dev/paused": "true"}
PRIVATE = dict.fromkeys(
    ("networking.knative.dev/visibility", "networking.kserve.io/visibility"), "cluster-local"
)


@pytest.fixture
def run():
    """Return a function that starts a controller and deploys the owners."""
    with ExitStack() as stack:
        yield lambda provider, *more, **ingress: deploy(
            ControlledCluster(provider, stack, **ingress), *more
        )


def is_own_publication(host):
    """Contour's probe host for such a KIngress stays here, because nothing answers its probes."""
    if probe := PROBE_HOST.fullmatch(host):
        ingress = probe["ingress"]
        return bool(re.fullmatch(r"rt|way-\d+", ingress)) or is_own_publication(ingress)
    return host.startswith((f"{NAMESPACE}-", "rt.", "mapped."))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("provider", "hop"),
    tiers.sample([*((name, "") for name in CLASSES), *((name, HOP) for name in FORWARDING)], 2),
)
@pytest.mark.parametrize(
    "seed",
    [
        *tiers.sample(range(2)),
        *(pytest.param(seed, marks=pytest.mark.soak) for seed in range(2, 40)),
    ],
)
def test_no_anonymous_request_reaches_a_private_or_protected_pod(provider, hop, seed, run):
    random = Random(f"{provider}{hop} {seed}")
    chains = [obj for number in range(6) for obj in build_chain(random, number, provider)]
    cluster = run(provider, *chains, secondHop=hop)
    assert all(list_ways_to(owner, cluster) for owner in ("iris", "app"))
    closed = {}
    for step in range(8):
        event = random.choice(("edit",) * 4 + ("crash", "switch", "hold", "chain"))
        if event == "crash":
            sources = [ref_of(obj) for obj in cluster.snapshot if "status" in obj]
            kinds = ("InferenceService", "Ingress", "DomainMapping")
            cluster.crashed.clear()
            cluster.crashed.update(random.sample([ref for ref in sources if ref.kind in kinds], 3))
        elif event == "chain":
            cluster.apply(*build_chain(random, 6 + step, provider))
        elif event != "edit":
            domain = random.choice(("example.com", "example.net"))
            changes = {"ingressDomain": domain}
            if hop:
                changes["secondHop"] = random.choice((hop, hop, ""))
            cluster.switch(random.choice(list(CLASSES)), is_held=event == "hold", **changes)
        name, how = random.choice(OWNERS), random.choice(("keys", "keys", "private", ""))
        annotations = (KEYS if how == "keys" else {}) | random.choice(({}, {}, PAUSED))
        labels = PRIVATE if how == "private" else {}
        owner = build_owner(name, annotations, labels, is_valid=random.random() < 0.7)
        print(event, cluster.settings.provider, cluster.crashed, owner)
        cluster.apply(owner)
        closed[name] = how
        for name, how in closed.items():
            ways = list_ways_to(name, cluster) if how else ()
            assert not [host for host in ways if how == "keys" or not is_own_publication(host)], (
                name
            )


@pytest.mark.parametrize("provider", tiers.sample(FORWARDING))
def test_every_way_in_takes_the_hop_and_returns_without_it(provider, monkeypatch):
    cluster = start(provider, monkeypatch, secondHop=HOP)
    ways = cluster.find_reached()
    assert all(list_ways_to(name, cluster) for name in OWNERS)
    assert not cluster.list_routes()
    cluster.apply(*(build_owner(name, KEYS) for name in OWNERS))
    assert not cluster.find_reached()
    assert cluster.find_reached(has_key=True) == ways
    cluster.apply(*map(build_owner, OWNERS))
    assert cluster.find_reached() == ways
    cluster.apply()  # the hop keeps its routes until a reconcile sees the direct ones
    assert not cluster.list_routes()


def get_policy(cluster, host):
    routes = (route for route in cluster.list_routes() if host in (h.name for h in route.hosts()))
    return next(routes).access


def test_a_domain_mapping_to_a_route_inherits_the_keys_of_its_configuration(monkeypatch):
    cluster = start("envoy", monkeypatch)
    assert "mapped.example.org" in list_ways_to("app", cluster)
    cluster.apply(build_owner("app", KEYS))
    assert get_policy(cluster, "mapped.example.org").api_keys == "keys"


@pytest.mark.parametrize("provider", tiers.sample(["envoy", "istio"]))
@pytest.mark.parametrize("closed", [{"annotations": KEYS}, {"labels": PRIVATE}], ids=str)
def test_another_namespace_cannot_publish_a_closed_service(provider, closed, monkeypatch):
    rewrite = {"rewriteHost": f"app.{NAMESPACE}.svc.cluster.local"}
    rewritten = build_ingress("rewritten", OTHER, provider, "c.example.org", "gateway", **rewrite)
    cluster = start(
        provider,
        monkeypatch,
        build_alias("model", OTHER, f"iris-predictor.{NAMESPACE}.svc.cluster.local"),
        build_alias("gateway", OTHER, LOCAL_GATEWAY),
        build_mapping("a.example.org", OTHER, "model"),
        build_ingress("direct", OTHER, provider, "b.example.org", "model"),
        rewritten,
    )
    ways = list_ways_to(("iris", "app"), cluster)
    assert ways >= {"a.example.org", "b.example.org", "c.example.org"}
    cluster.apply(build_owner("iris", **closed), build_owner("app", **closed))
    assert all(map(is_own_publication, list_ways_to(("iris", "app"), cluster)))
    if "labels" in closed:
        status = cluster.snapshot.get(ref_of(rewritten))["status"]
        assert conditions.get_reason(status, "Ready") == "BackendNotPublic"


def test_a_rewrite_to_a_protected_public_host_gets_its_policy(monkeypatch):
    rewrite = {"rewriteHost": f"app.{NAMESPACE}.example.com"}
    ingress = build_ingress("rewritten", OTHER, "envoy", "c.example.org", "gateway", **rewrite)
    cluster = start("envoy", monkeypatch, build_alias("gateway", OTHER, LOCAL_GATEWAY), ingress)
    cluster.apply(build_owner("app", KEYS))
    assert get_policy(cluster, "c.example.org").holder == ref_of(build_owner("app"))


@pytest.mark.slow
def test_keys_close_an_istio_route_that_the_guard_holds(run):
    cluster = run("istio")
    cluster.switch("envoy", is_held=True, ingressDomain="example.net")
    assert any(host.endswith(".com") for host in list_ways_to("iris", cluster))
    cluster.apply(build_owner("iris", KEYS))
    assert not list_ways_to("iris", cluster)


@pytest.mark.parametrize("name", tiers.sample(OWNERS))
@pytest.mark.parametrize(("annotations", "labels"), [(KEYS, {}), ({}, PRIVATE)])
def test_a_pause_does_not_keep_a_closed_service_open(name, annotations, labels, run):
    cluster = run("istio")
    cluster.apply(build_owner(name, PAUSED))
    assert list_ways_to(name, cluster)
    cluster.apply(build_owner(name, PAUSED | annotations, labels))
    assert all(map(is_own_publication, list_ways_to(name, cluster)))


@pytest.mark.parametrize("provider", tiers.sample(["contour", "envoy", "istio", "gateway_api"]))
@pytest.mark.parametrize("obstacle", tiers.sample(["crash", "pause", "invalid", "none"]))
def test_a_kingress_whose_rules_become_local_loses_every_public_host(provider, obstacle, run):
    """The KIngress has no visibility label. On Contour, its child has a public probe host."""
    public = build_ingress("web", NAMESPACE, provider, "web.example.org", "iris-predictor")
    cluster = run(provider, public)
    assert [host for host in list_ways_to("iris", cluster) if "web." in host]
    local_host = f"web.{NAMESPACE}.svc.cluster.local"
    private = build_ingress(
        "web", NAMESPACE, provider, local_host, "iris-predictor", visibility="ClusterLocal"
    )
    if obstacle == "crash":
        cluster.crashed.add(ref_of(private))
    elif obstacle == "pause":
        private["metadata"]["annotations"] |= PAUSED
    elif obstacle == "invalid":
        private["spec"]["rules"][0]["http"]["paths"][0]["splits"][0]["percent"] = 30
    cluster.apply(private)
    assert not [host for host in list_ways_to("iris", cluster) if "web." in host]


@pytest.mark.parametrize("provider", tiers.sample(["contour", "envoy", "istio", "gateway_api"]))
@pytest.mark.parametrize(
    ("host", "visibility"),
    tiers.sample(
        [("web.example.org", "ExternalIP"), (f"web.{NAMESPACE}.svc.cluster.local", "ClusterLocal")]
    ),
)
def test_a_crash_alone_removes_no_route_of_a_kingress(provider, host, visibility, run):
    web = build_ingress("web", NAMESPACE, provider, host, "iris-predictor", visibility=visibility)
    cluster = run(provider, web)
    objects, routes = set(map(ref_of, cluster.snapshot)), cluster.list_routes()
    cluster.crashed.add(ref_of(web))
    cluster.switch(provider)  # a restart reconciles every object
    assert objects <= set(map(ref_of, cluster.snapshot))
    assert cluster.list_routes() == routes


def test_a_domain_mapping_that_repeats_the_keys_shares_the_limit(monkeypatch):
    app = build_owner("app", KEYS | {settings.RATE_LIMIT: "5/second"})
    kind = ("serving.knative.dev/v1", "Service")
    mapping = build_mapping("same.example.org", NAMESPACE, "app", kind, KEYS)
    policy = get_policy(start("envoy", monkeypatch, app, mapping), "same.example.org")
    assert (policy.holder, policy.limit.requests) == (ref_of(app), 5)


def test_a_retained_route_keeps_the_policy_of_its_old_backend(monkeypatch):
    ingress = build_ingress("web", NAMESPACE, "envoy", "web.example.org", "iris-predictor")
    cluster = start("envoy", monkeypatch, ingress, build_owner("iris", KEYS))
    ingress["spec"]["rules"] = [rule("web.example.org", splits=[split("elsewhere", 30)])]
    cluster.apply(ingress)
    stored = cluster.snapshot.get(Ref(*ingresses.KIND, NAMESPACE, "web"))
    assert conditions.get_reason(stored["status"], "Ready") == "InvalidSpec"
    assert get_policy(cluster, "web.example.org").api_keys == "keys"
