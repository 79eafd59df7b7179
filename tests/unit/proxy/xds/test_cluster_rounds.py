"""Routing changes reach Envoy while new clusters keep arriving."""

import random

import pytest
from envoy.config.route.v3 import route_pb2

from ingressctl.providers.envoy import names
from ingressctl.proxy.xds.session import DeltaSession
from tests.unit.proxy.xds.dialogue import started


class SlowEnvoy:
    """Handles one response per step. The body of a route table names its cluster."""

    def __init__(self):
        self.dialogue = started()
        self.inbox, self.paused_acks = [], []
        self.clusters, self.warming, self.tables = {"a"}, set(), {"a": "a"}

    def add_backend(self, name, table=None):
        self.dialogue.change((names.CLUSTER, name), (names.ENDPOINTS, name))
        if table is None:
            self.dialogue.change((names.SCOPE, name))
        self.dialogue.change((names.ROUTES, table or name), body=name.encode())

    def step(self):
        self.inbox += self.dialogue.answers()
        if not self.inbox:
            return
        response = self.inbox.pop(0)
        updated = {item.name: item.resource.value.decode() for item in response.resources}
        self._apply(response.type_url, updated, set(response.removed_resources))
        if response.type_url == names.CLUSTER:
            self.paused_acks.append(response)
        else:
            self.dialogue.accept(response)
        while self.paused_acks and not self.warming:
            self.dialogue.accept(self.paused_acks.pop(0))
        assert set(self.tables.values()) <= self.clusters - self.warming

    def _apply(self, kind, updated, removed):
        if kind == names.CLUSTER:
            self.clusters = (self.clusters | updated.keys()) - removed
            self.warming |= updated.keys()
            self.dialogue.ask(names.ENDPOINTS, *updated)
        elif kind == names.ENDPOINTS:
            self.warming -= updated.keys() | removed
        elif kind == names.SCOPE:
            self.dialogue.ask(names.ROUTES, *updated)
        else:
            self.tables = {k: v for k, v in (self.tables | updated).items() if k not in removed}


def run_burst(envoy, steps=30):
    for number in range(steps):
        envoy.add_backend(f"burst-{number}")
        envoy.step()


def test_a_route_change_is_sent_during_a_burst():
    envoy = SlowEnvoy()
    envoy.add_backend("b", table="a")
    run_burst(envoy)
    assert envoy.tables["a"] == "b"
    assert envoy.tables["burst-0"] == "burst-0"


def test_a_host_is_removed_during_a_burst():
    envoy = SlowEnvoy()
    envoy.dialogue.change((names.SCOPE, "a"), (names.ROUTES, "a"), body=None)
    run_burst(envoy)
    assert "a" not in envoy.tables


@pytest.mark.parametrize("seed", range(20))
def test_a_route_never_precedes_its_cluster_and_everything_arrives(seed):
    envoy, generator = SlowEnvoy(), random.Random(seed)
    expected = {"a": "a"}
    for number in range(60):
        name, table = f"c{number}", generator.choice([None, *expected])
        envoy.add_backend(name, table)
        expected[table or name] = name
        for _ in range(generator.randrange(4)):
            envoy.step()
    for _ in range(100):
        envoy.step()
    assert envoy.tables == expected
    assert envoy.dialogue.session.idle


def test_the_first_scopes_that_an_envoy_receives_are_complete():
    dialogue = started()
    dialogue.change((names.SCOPE, "b"))
    dialogue.session = DeltaSession(dialogue.store, dialogue.refused.append)
    for kind in (names.CLUSTER, names.SCOPE):
        dialogue.ask(kind)
    dialogue.ask(names.ENDPOINTS, "a")
    dialogue.sent()
    dialogue.change((names.CLUSTER, "c"), (names.SCOPE, "b"))
    assert dialogue.settle() == [(names.CLUSTER, ["c"], []), (names.SCOPE, ["a", "b"], [])]


def test_routes_of_a_rejected_round_are_not_sent_before_the_retry():
    dialogue = started()
    dialogue.change((names.CLUSTER, "b"), (names.CLUSTER, "c"), (names.ROUTES, "a"))
    (both,) = dialogue.answers()
    dialogue.accept(both, error="one of them")
    assert {response.type_url for response in dialogue.answers()} == {names.CLUSTER}


def test_a_table_waits_for_its_verifier_also_during_a_burst():
    dialogue, verifier = started(), f"verifier/{'0' * 32}"
    dialogue.change((names.CLUSTER, "b"), (names.SCOPE, verifier), (names.ROUTES, verifier))
    dialogue.change((names.ROUTES, "a"), body=f"/{verifier}/check".encode())
    assert dialogue.sent() == [(names.CLUSTER, ["b"], [])]
    dialogue.change((names.CLUSTER, "c"))
    assert dialogue.settle() == [(names.SCOPE, [verifier], []), (names.CLUSTER, ["c"], [])]
    dialogue.ask(names.ROUTES, verifier)
    assert dialogue.settle() == [(names.ROUTES, [verifier], []), (names.ROUTES, ["a"], [])]
    assert dialogue.session.idle


def forward_to(host, *, is_split=False):
    rewrite = {"host_rewrite_literal": host}
    action = {"weighted_clusters": {"clusters": [rewrite]}} if is_split else rewrite
    table = route_pb2.RouteConfiguration(virtual_hosts=[{"routes": [{"route": action}]}])
    return table.SerializeToString()


def add_local_host(dialogue, host, next_hop=""):
    name = f"local/{host}"
    dialogue.change((names.SCOPE, name), (names.ROUTES, name), body=forward_to(next_hop))
    return name


@pytest.mark.parametrize("is_split", [False, True])
def test_a_table_waits_for_the_new_host_that_it_forwards_to(is_split):
    dialogue = started()
    new = add_local_host(dialogue, "new")
    dialogue.change((names.ROUTES, "a"), body=forward_to("new", is_split=is_split))
    assert dialogue.settle() == [(names.SCOPE, [new], [])]
    dialogue.ask(names.ROUTES, new)
    assert dialogue.settle() == [(names.ROUTES, [new], []), (names.ROUTES, ["a"], [])]
    assert dialogue.session.idle


def test_a_table_does_not_wait_for_another_new_host():
    dialogue = started()
    new = add_local_host(dialogue, "new")
    dialogue.change((names.ROUTES, "a"), body=forward_to("old"))
    assert dialogue.settle() == [(names.SCOPE, [new], []), (names.ROUTES, ["a"], [])]


def test_a_table_stops_waiting_for_a_host_that_is_removed():
    dialogue = started()
    new = add_local_host(dialogue, "new")
    dialogue.change((names.ROUTES, "a"), body=forward_to("new"))
    dialogue.settle()
    dialogue.change((names.SCOPE, new), (names.ROUTES, new), body=None)
    assert dialogue.settle() == [(names.ROUTES, ["a"], []), (names.SCOPE, [], [new])]


def test_new_hosts_that_forward_to_each_other_are_sent():
    dialogue = started()
    new = [add_local_host(dialogue, "one", "two"), add_local_host(dialogue, "two", "one")]
    dialogue.settle()
    dialogue.ask(names.ROUTES, *new)
    assert dialogue.settle() == [(names.ROUTES, new, [])]
