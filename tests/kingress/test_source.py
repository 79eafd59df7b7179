"""The KIngress source, simulated without a cluster."""

import json
from datetime import UTC, datetime, timedelta

import pytest

from ingressctl.api.knative import ingresses, names
from ingressctl.api.refs import ref_of
from ingressctl.cluster.controller.probes.pod_prober import PodProber
from ingressctl.core.compat.differences import Compat
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.simulate import engine
from ingressctl.reconcile import pipeline
from ingressctl.reconcile.writes import planner
from tests.kingress import builders
from tests.kingress.builders import get_ready, kingress, local_rule, rule, split
from tests.tls import Authority

NOW = datetime(2026, 1, 1, tzinfo=UTC)
VIRTUAL_SERVICE = ("networking.istio.io", "VirtualService")
PUBLIC = "knative-serving/knative-ingress-gateway"


def simulate(*objects, compat="better", assume="ready", now=NOW):
    settings = Settings(Compat.parse(compat), assume=assume)
    return engine.run(Snapshot.of(objects), settings, now=now).snapshot


def plan(obj, world, context):
    result = pipeline.reconcile_one(
        obj, pipeline.SOURCES[ingresses.KIND], world, Settings(), now=NOW
    )
    return planner.build_plan(obj, result, world, Settings(), kinds=(), context=context, now=NOW)


def edit(world, obj, **changes):
    """Return the objects of a snapshot in which the stored KIngress has a new generation."""
    stored = world.get(ref_of(obj))
    meta = {**stored["metadata"], **obj["metadata"], "generation": 2, **changes}
    return world.overlay([{**stored, "metadata": meta, "spec": obj["spec"]}])


def list_public_hosts(world):
    return {
        match["authority"]["prefix"]
        for obj in world.list(VIRTUAL_SERVICE)
        for route in obj["spec"]["http"]
        for match in route["match"]
        if PUBLIC in match["gateways"]
    }


def build_path(**fields):
    return rule("web.example.com", **fields)


@pytest.mark.parametrize(
    ("bad", "text"),
    [
        ({"hosts": ["web.example.com"]}, "rules[0].http: is required"),
        ({"hosts": ["web.example.com"], "http": {}}, "paths: at least one path"),
        ({"hosts": ["web.example.com"], "http": {"paths": [{}]}}, "at least one split"),
        ({"hosts": "web.example.com"}, "spec.rules[0].hosts: Expected array, got str"),
        (rule("web.example.com", visibility="clusterlocal"), "rules[0].visibility: Invalid enum"),
        (rule("web.example.com/x"), "hosts[0]: is not a valid host"),
        (build_path(splits=[split(percent=60), split(percent=60)]), "add up to 120"),
        (build_path(splits=[split(percent=110), split(percent=-10)]), "between 0 and 100"),
        (build_path(splits=[split(serviceNamespace="other")]), "must be team-a"),
        (build_path(splits=[split(servicePort=70000)]), "servicePort: must be"),
        (build_path(splits=[split(appendHeaders={"a": "b\r\nc: d"})]), "control character"),
        (build_path(headers={"a b": {"exact": "c"}}), "not a valid header name"),
        (build_path(path="api"), "must start with /"),
        (build_path(rewriteHost="a b"), "rewriteHost: is not a valid host"),
    ],
)
@pytest.mark.parametrize("compat", ["kserve", "better"])
def test_an_invalid_spec_names_the_field_and_keeps_the_routes(bad, text, compat):
    served = simulate(kingress(), compat=compat)
    after = simulate(*edit(served, kingress("web", bad)), compat=compat)
    status, reason, message = get_ready(after.get(ref_of(kingress())))
    assert (status, reason) == ("False", "InvalidSpec")
    assert text in message
    assert after.list(VIRTUAL_SERVICE) == served.list(VIRTUAL_SERVICE)


@pytest.mark.parametrize(
    "splits",
    [[split(percent=5)] * 2, [split(percent="all")], [split(percent=5)] * 3000],
    ids=["wrong sum", "malformed", "oversized"],
)
def test_a_kingress_that_becomes_private_is_unpublished_even_if_it_is_invalid(splits):
    private = kingress("web", local_rule(splits=splits))
    assert list_public_hosts(simulate(*edit(simulate(kingress()), private))) == set()


def test_a_cluster_local_host_in_a_public_rule_stays_private():
    mixed = kingress("web", rule("web.example.com", "web.team-a", "web.team-a.svc.cluster.local"))
    assert list_public_hosts(simulate(mixed)) == {"web.example.com"}


def test_defaults_do_not_change_the_hash():
    explicit = kingress("web", rule("web.example.com"))
    implicit = kingress("web", rule("web.example.com", visibility="", splits=[split(percent=None)]))
    assert ingresses.parse(implicit) == ingresses.parse(explicit)


def test_a_named_port_is_resolved_or_reported():
    named = kingress("web", build_path(splits=[split(servicePort="grpc")]))
    ready = get_ready(simulate(named, builders.service()).get(ref_of(named)))
    assert ready == ("False", "ServicePortNotFound", "Service team-a/web-1 has no port named grpc")
    world = simulate(named, builders.service(ports=[{"name": "grpc", "port": 81}]))
    (route,) = world.list(VIRTUAL_SERVICE)
    assert route["spec"]["http"][-1]["route"][0]["destination"]["port"] == {"number": 81}


def test_an_edit_cannot_take_a_host_from_a_newer_kingress():
    old = kingress("old", meta={"creationTimestamp": "2020-01-01T00:00:00Z"})
    new = kingress("new", meta={"creationTimestamp": "2021-01-01T00:00:00Z"})
    world = simulate(*edit(simulate(old, new), kingress("old", rule("new.example.com"))))
    assert get_ready(world.get(ref_of(old)))[:2] == ("False", "DomainConflict")
    assert get_ready(world.get(ref_of(new)))[0] == "True"


def test_a_tenant_policy_removes_only_the_forbidden_hosts():
    tenants = [{"namespaces": ["team-a"], "hostSuffixes": ["a.example.com"]}]
    data = {"ingress": json.dumps({"tenants": tenants})}
    config = builders.build("v1", "ConfigMap", "inferenceservice-config", "kserve", data=data)
    obj = kingress("web", local_rule(), rule("web.a.example.com", "bank.example.com"))
    world = simulate(config, obj)
    assert list_public_hosts(world) == {"web.a.example.com"}
    assert get_ready(world.get(ref_of(obj)))[:2] == ("False", "HostNotAllowed")


def test_the_previous_class_serves_until_the_new_one_has_been_ready_for_a_while():
    world = simulate(
        *edit(simulate(kingress()), kingress(ingress_class="kourier")), assume="observed"
    )
    assert len(world.list(VIRTUAL_SERVICE)) == 2
    obj = simulate(*world).get(ref_of(kingress()))
    times = [
        {**condition, "lastTransitionTime": NOW.isoformat()}
        for condition in obj["status"]["conditions"]
    ]
    ready = {**obj, "status": {**obj["status"], "conditions": times}}
    for seconds, remaining in ((59, 2), (60, 0)):
        later = NOW + timedelta(seconds=seconds)
        after = simulate(*world, ready, assume="observed", now=later)
        assert len(after.list(VIRTUAL_SERVICE)) == remaining


def test_a_finalizer_stays_while_the_secrets_cannot_be_listed():
    obj = kingress(tls=builders.tls("web.example.com"))
    secret = Authority().issue_secret("team-a", "web-tls", "web.example.com")
    served = simulate(obj, secret, *builders.istio_gateways())
    world = edit(served, obj, deletionTimestamp=NOW.isoformat(), finalizers=[ingresses.FINALIZER])
    deleted = world.get(ref_of(obj))
    complete = plan(deleted, world, planner.ApplyContext())
    assert [item.ref[1:3] for item in complete.deletes] == [("Secret", "istio-system")]
    assert complete.finalizers.remove == (ingresses.FINALIZER,)
    incomplete = planner.ApplyContext(incomplete=frozenset({("", "Secret", None)}))
    assert plan(deleted, world, incomplete).is_empty


@pytest.mark.parametrize(("parent", "suffix"), [(70, "-mesh"), (40, "-" + "b" * 40), (5, "-" * 70)])
def test_a_long_child_name_is_a_distinct_dns_label(parent, suffix):
    first, second = (names.build_child_name("a" * parent + end, suffix) for end in "12")
    assert first != second
    assert len(first) <= 63
    assert first[-1].isalnum()


@pytest.mark.parametrize("length", [5, 57, 58, 63])
def test_the_last_generation_is_read_from_shortened_revision_names_too(length):
    parent = "a" * length
    own = [names.build_revision_name(parent, generation) for generation in (1, 12, 3)]
    others = [names.build_revision_name(parent[:-1] + "b", 40), f"{parent}-blue", f"{parent}-²", ""]
    assert max(map(len, own)) <= 63
    assert names.find_last_generation(parent, own + others) == 12
    assert names.find_last_generation(parent, others) == 0


def test_envoy_keeps_its_routes_while_the_next_class_is_not_ready():
    world = edit(simulate(kingress(ingress_class="kourier")), kingress())
    world.is_live, world.probes = True, PodProber(print)
    reconcile = pipeline.SOURCES[ingresses.KIND]
    old, new = (
        pipeline.reconcile_one(obj, reconcile, snapshot, Settings(), now=NOW).outcome
        for obj, snapshot in (
            (kingress(ingress_class="kourier"), Snapshot.of(())),
            (world.get(ref_of(kingress())), world),
        )
    )
    assert old.routes
    assert new.keep.select(old.routes, new.routes) == ((), old.routes)
