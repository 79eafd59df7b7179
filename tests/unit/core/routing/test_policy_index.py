"""The index of NetworkPolicies finds what testing each of them finds, and follows their changes."""

import random

import pytest

from ingressctl.api.refs import ref_of
from ingressctl.core.routing import network_policies, policy_index
from ingressctl.core.routing.policy_index import Pods, PolicyIndex, Port
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.store.object_store import ObjectStore

KEYS, VALUES = ("app", "tier", "pod-template-hash"), ("a", "b")
MODEL = Pods("team-a", {"app": "model"}, has_all_labels=True)
PROXY = Pods("gateway", {"app": "proxy"}, has_all_labels=True)
PORT = Port(8080, "http")


def build_policy(name, selector, namespace="team-a", **spec):
    return {
        "apiVersion": "networking.k8s.io/v1",
        "kind": "NetworkPolicy",
        "metadata": {"name": name, "namespace": namespace},
        "spec": {"podSelector": selector, **spec},
    }


def draw_labels(draw):
    return {key: draw.choice(VALUES) for key in KEYS if draw.random() < 0.4}


def draw_selector(draw):
    """Draw a selector, which may test a key twice or be invalid."""
    expressions = [
        {
            "key": draw.choice(KEYS),
            "operator": operator,
            "values": draw.sample(VALUES, draw.randint(0, 2)) if "In" in operator else [],
        }
        for operator in draw.sample(("In", "NotIn", "Exists", "DoesNotExist"), draw.randint(0, 2))
    ]
    return {"matchLabels": draw_labels(draw), "matchExpressions": expressions}


@pytest.mark.parametrize("seed", range(5))
def test_the_index_selects_as_each_selector_does(seed):
    draw = random.Random(seed)
    policies = [build_policy(f"p{number}", draw_selector(draw)) for number in range(60)]
    index = PolicyIndex(policies, "ingress")
    for _ in range(20):
        pods = Pods("team-a", draw_labels(draw), has_all_labels=draw.random() < 0.5)
        results = {
            ref_of(policy): network_policies.match_pods(policy["spec"]["podSelector"], pods)
            for policy in policies
        }
        certain, possible = map(index.list_refs, index.select(pods))
        assert certain == tuple(ref for ref, result in results.items() if result)
        assert possible == tuple(ref for ref, result in results.items() if result is not False)


def test_a_controller_sees_a_new_policy_and_requeues_only_for_one_that_selects_the_pods():
    store = ObjectStore(Settings())

    def evaluate():
        reader = Reader(store, Settings(), providers={})
        verdict = network_policies.evaluate(PROXY, MODEL, PORT, reader)
        store.record_lookups("model", reader.lookups)
        return verdict.is_admitted

    def add(name, app):
        policy = build_policy(name, {"matchLabels": {"app": app}})
        return store.apply_changes([(ref_of(policy), policy)])

    add("first", "job")
    assert evaluate() is True
    assert add("another", "job") == set()
    assert add("deny", "model") == {"model"}
    assert evaluate() is False


def test_equal_rules_of_many_policies_are_evaluated_once(monkeypatch):
    policies = [
        build_policy(
            f"job{number}",
            {"matchLabels": {"app": f"job{number}"}},
            namespace=f"jobs-{number % 7}",
            egress=[{"to": [{"ipBlock": {"cidr": f"10.0.{number}.0/24"}}], "ports": [{}]}],
        )
        for number in range(200)
    ]
    tested = []
    monkeypatch.setattr(policy_index, "_match_port", lambda *args: tested.append(args) or True)
    reader = Reader(Snapshot.of(policies), Settings(), providers={})
    for _ in range(3):
        assert network_policies.list_bypassed_egress((PROXY, PORT), (MODEL, PORT), reader) == ()
    assert len(tested) == 2
