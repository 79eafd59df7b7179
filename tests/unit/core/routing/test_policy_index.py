"""The index of NetworkPolicies finds what testing each of them finds, and follows their changes."""

import random
from functools import partial

import pytest

from ingressctl.api.refs import ref_of
from ingressctl.core.missing_objects import namespace_selectors
from ingressctl.core.routing import network_policies, policy_index
from ingressctl.core.routing.istio_policy_index import IstioPolicyIndex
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


@pytest.mark.parametrize("seed", range(5))
def test_the_index_admits_as_each_peer_does(seed):
    draw = random.Random(seed)
    peers = [
        {"podSelector": draw_selector(draw), "namespaceSelector": draw_selector(draw)}
        for _ in range(100)
    ]
    index = PolicyIndex(
        (build_policy(f"p{i}", {}, ingress=[{"from": [peer]}]) for i, peer in enumerate(peers)),
        "ingress",
    )
    for _ in range(20):
        pods = Pods("other", draw_labels(draw), has_all_labels=draw.random() < 0.5)
        metadata = {"name": "other", "labels": draw_labels(draw)}
        stored = [{"apiVersion": "v1", "kind": "Namespace", "metadata": metadata}]
        reader = Reader(Snapshot.of(stored[: draw.randint(0, 1)]), Settings(), providers={})
        read = partial(namespace_selectors.read_labels, "other", reader, {})
        certain, possible = index.find_admitting(None, pods, PORT, read)
        for position, peer in enumerate(peers):
            by_pods = network_policies.match_pods(peer["podSelector"], pods)
            by_namespace = namespace_selectors.match(peer["namespaceSelector"], "other", reader)
            expected = network_policies.match_all((by_pods, by_namespace))
            assert certain >> position & 1 == (expected is True)
            assert possible >> position & 1 == (expected is not False)


@pytest.mark.parametrize("seed", range(5))
def test_the_index_of_istio_policies_keeps_each_that_may_select_the_pods(seed):
    draw = random.Random(seed)
    policies = [
        build_policy(f"p{number}", None, draw.choice(("team-a", "team-b")))
        | {"spec": {"selector": {"matchLabels": draw_labels(draw)}}}
        for number in range(60)
    ]
    index = IstioPolicyIndex(policies)
    for _ in range(20):
        pods = Pods("team-a", draw_labels(draw), has_all_labels=draw.random() < 0.5)
        found = index.list_candidates(["team-a"], pods.labels, is_complete=pods.has_all_labels)
        for policy in policies:
            result = network_policies.match_pods(policy["spec"]["selector"], pods)
            is_near = ref_of(policy).namespace == "team-a"
            assert (policy in found) == (is_near if result is None else result)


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
    assert len(tested) == 1
