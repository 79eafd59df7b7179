"""On Envoy Gateway, no write creates, changes or removes a cluster that has traffic."""

import random
from datetime import timedelta

import pytest

from ingressctl.api.refs import ref_of
from ingressctl.core import waits
from ingressctl.core.drift import managed_fields
from ingressctl.core.kinds import HTTP_ROUTE
from ingressctl.core.routing.stages import Stage, Step
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.status import conditions
from ingressctl.providers.gateway_api.envoy_gateway import rule_positions
from ingressctl.providers.gateway_api.inactive_rules import PLACEHOLDER, is_inactive
from ingressctl.providers.gateway_api.overflow import MAX_RULES
from ingressctl.providers.gateway_api.route_format import HttpRouteFormat
from tests.access import builders
from tests.access.builders import NOW
from tests.access.hop_steps import go_live, reconcile
from tests.properties.exposure_cluster import HOP, Cluster
from tests.unit.providers.gateway_api.envoy_gateway import CONTROLLER

LATER = NOW + timedelta(seconds=waits.LOAD_SECONDS)


def build_rule(*backends, header="", rewrite=""):
    """Each backend has a filter, and so a cluster of its own, like a Knative revision."""
    filters = [{"type": "RequestHeaderModifier", "requestHeaderModifier": {}}]
    match = {"path": {"type": "PathPrefix", "value": "/"}}
    if header:
        match["headers"] = [{"name": header, "value": "1"}]
    refs = [{"name": name, "port": 80, "weight": 1, "filters": filters} for name in backends]
    rewrites = [{"type": "URLRewrite", "urlRewrite": {"hostname": rewrite}}] if rewrite else []
    return {"matches": [match], "backendRefs": refs, "filters": rewrites}


def build_route(*rules, host="iris.example.com"):
    spec = {"parentRefs": [{"name": "gateway"}], "hostnames": [host], "rules": list(rules)}
    return {"metadata": {"name": "iris"}, "spec": spec}


def store(route, *, is_reported=True):
    """Return the route as written at NOW, with Envoy Gateway's status for this or an older one."""
    entry = {"manager": managed_fields.PREFIX, "operation": "Apply", "time": NOW.isoformat()}
    found = [
        {"type": kind, "status": "True", "observedGeneration": 2 if is_reported else 1}
        for kind in ("Accepted", "ResolvedRefs")
    ]
    parents = [
        {"controllerName": CONTROLLER, "conditions": found, "parentRef": parent}
        for parent in route["spec"].get("parentRefs", [{}])
    ]
    metadata = {**route["metadata"], "generation": 2, "managedFields": [entry]}
    return {**route, "metadata": metadata, "status": {"parents": parents}}


def list_active(route):
    return {at: rule for at, rule in enumerate(route["spec"]["rules"]) if not is_inactive(rule)}


def get_cluster(route, at):
    (rule,) = route["spec"]["rules"][at : at + 1] or [{}]
    backends = [{**item, "weight": bool(item["weight"])} for item in rule.get("backendRefs", ())]
    return backends, rule.get("filters")


def write_next(desired, stored):
    """Return the next stage. Envoy may combine its routes and clusters with the stored ones."""
    stage = rule_positions.stage(desired, store(stored), is_loaded=True)
    for at in {*list_active(stored), *list_active(stage.obj)}:
        assert get_cluster(stored, at) == get_cluster(stage.obj, at)
    return stage


@pytest.mark.parametrize("seed", range(20))
def test_any_sequence_of_interrupted_updates_keeps_the_clusters_that_have_traffic(seed):
    rng = random.Random(seed)

    def choose():
        return build_route(
            *(
                build_rule(*rng.sample("abc", rng.randint(1, 2)), header=header, rewrite=rewrite)
                for header in ("", "tag")[: rng.randint(1, 2)]
                for rewrite in [rng.choice(("", "local"))]
            )
        )

    stored = choose()
    for _ in range(10):
        stored = write_next(choose(), stored).obj
        desired = choose()
        for _ in range(3):
            stage = write_next(desired, stored)
            stored = stage.obj
        assert stage.step is Step.RELEASE
        assert sorted(map(str, list_active(stored).values())) == sorted(
            map(str, desired["spec"]["rules"])
        )
        assert all(rule == PLACEHOLDER for rule in stored["spec"]["rules"] if is_inactive(rule))
        assert len(stored["spec"]["rules"]) <= 6


@pytest.mark.parametrize(
    ("is_reported", "seconds"),
    [(True, waits.LOAD_SECONDS), (False, waits.UNREPORTED_LOAD_SECONDS)],
)
def test_traffic_moves_once_the_new_rule_is_loaded(is_reported, seconds):
    old, new = build_route(build_rule("a")), build_route(build_rule("a", "b"))
    stored = store(write_next(new, old).obj, is_reported=is_reported)
    reader, route_format = Reader(Snapshot({}), Settings(), providers={}), HttpRouteFormat()
    before = NOW + timedelta(seconds=seconds - 1)
    early = route_format.stage(new, stored, reader, before)
    assert (early.obj["spec"], early.step) == (stored["spec"], Step.PRELOAD)
    assert waits.compute_load(stored, route_format.is_status_current(stored), before) == 1
    due = route_format.stage(new, stored, reader, NOW + timedelta(seconds=seconds))
    assert list_active(due.obj) == {1: build_rule("a", "b")}


def test_a_change_of_weights_is_one_write():
    old, new = build_route(build_rule("a", "b")), build_route(build_rule("a", "b"))
    new["spec"]["rules"][0]["backendRefs"][0]["weight"] = 9
    stage = rule_positions.stage(new, store(old), is_loaded=False)
    assert stage == Stage(new, Step.RELEASE)


def test_an_aborted_canary_loses_its_requests_with_the_first_write():
    sticky = build_rule("canary", header="cookie")
    stage = write_next(
        build_route(build_rule("stable")), build_route(sticky, build_rule("stable", "canary"))
    )
    (split,) = list_active(stage.obj).values()
    assert stage.step is Step.PRELOAD
    assert [backend["weight"] for backend in split["backendRefs"]] == [1_000_000, 1]


def test_the_old_rules_are_never_served_at_a_new_host():
    old, new = build_route(build_rule("a")), build_route(build_rule("b"), host="new.example.com")
    stage = rule_positions.stage(new, store(old), is_loaded=True)
    assert stage.obj["spec"]["rules"] == [PLACEHOLDER, build_rule("b")]


def test_rules_that_tie_keep_their_order():
    first, second = build_rule("a", header="one"), build_rule("b", header="two")
    route = rule_positions.finish(build_route(second, first), store(build_route(first, second)))
    assert list(list_active(route).values()) == [second, first]


def test_a_new_tag_precedes_the_rule_that_refuses_all_tags():
    tag, refusal = build_rule("a", header="tag"), build_rule(header="tag")
    refusal["matches"][0]["headers"][0].update(type="RegularExpression", value=".+")
    route = rule_positions.finish(build_route(tag, refusal), store(build_route(refusal)))
    assert list(list_active(route).values()) == [tag, refusal]


def test_a_route_without_room_for_both_versions_is_replaced_at_once():
    old, new = (
        build_route(*(build_rule(name, header=f"h{at}") for at in range(MAX_RULES - 1)))
        for name in "ab"
    )
    stage = rule_positions.stage(new, store(old), is_loaded=True)
    assert stage == Stage(new, Step.RELEASE)


def test_a_service_that_gets_keys_is_not_ready_before_its_open_rules_are_gone(monkeypatch):
    cluster = Cluster("gateway_api", monkeypatch, secondHop=HOP)
    cluster.apply(builders.service(annotations={}))
    routes, history = cluster.snapshot.list(HTTP_ROUTE), []
    for _ in range(3):
        cluster.snapshot = cluster.snapshot.overlay(
            store({**cluster.snapshot.get(ref_of(route)), "spec": route["spec"]})
            for route in routes
        )
        go_live(cluster)
        step, plan = reconcile(cluster, builders.service(), LATER)
        assert not plan.deletes
        routes = step.output.objects
        active = (rule for route in routes for rule in list_active(route).values())
        backends = {backend["name"] for rule in active for backend in rule["backendRefs"]}
        history.append(
            (backends, conditions.get_reason(plan.status, "Ready"), step.has_more_stages)
        )
    assert history[:2] == [
        ({"iris-predictor"}, "GatewaySettling", True),
        ({"hop"}, "GatewaySettling", True),
    ]
    assert history[2][::2] == ({"hop"}, False)
