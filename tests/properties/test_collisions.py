"""Each host and object has one owner, in every order of creation and deletion.

The current owner keeps it. Otherwise the oldest claimant wins, and then the first by namespace and
name. The others report the conflict, and take over when the owner is deleted.
"""

import itertools
import json
from collections import defaultdict
from collections.abc import Iterable, Mapping
from contextlib import ExitStack
from random import Random
from typing import Any

import pytest

from ingressctl.api.refs import Raw, Ref
from ingressctl.core.kinds import HTTP_ROUTE
from ingressctl.core.status import conditions
from tests import tiers
from tests.simulator.cluster import Cluster
from tests.simulator.installations import WITHOUT_KNATIVE

ISVC = ("serving.kserve.io", "InferenceService")
FOUR = (
    ("team-a", "iris"),
    ("team-a", "iris-predictor"),  # the name, and the host, of what iris makes
    ("team-b", "iris"),
    ("team-b", "iris-predictor"),
)
ORDERS = 200
TEN = tuple(
    (space, name)
    for space in ("team-a", "team-b")
    for name in ("iris", "iris-predictor", "iris-predictor-predictor", "other", "other-predictor")
)

Place = tuple[str, str]


def select_seeds(count: int) -> list[object]:
    """Return one seed for `make test`, 19 more for `make test-slow`, and the rest as a soak."""
    soak = (pytest.param(seed, marks=pytest.mark.soak) for seed in range(20, count))
    return [*tiers.sample(range(20)), *soak]


def base() -> list[Raw]:
    ingress = {
        "enableGatewayApi": True,
        "kserveIngressGateway": "kserve/kserve-ingress-gateway",
        "ingressGateway": "knative-serving/knative-ingress-gateway",
        "ingressDomain": "example.com",
        "domainTemplate": "{{ .Name }}.{{ .IngressDomain }}",
        "urlScheme": "http",
    }
    data = {
        "ingress": json.dumps(ingress),
        "deploy": json.dumps({"defaultDeploymentMode": "Standard"}),
    }
    listener = {
        "name": "http",
        "port": 80,
        "protocol": "HTTP",
        "allowedRoutes": {"namespaces": {"from": "All"}},
    }
    return [
        _object("v1", "ConfigMap", "kserve", "inferenceservice-config", data=data),
        _object(
            "gateway.networking.k8s.io/v1",
            "Gateway",
            "kserve",
            "kserve-ingress-gateway",
            spec={"gatewayClassName": "any", "listeners": [listener]},
        ),
    ]


def service(place: Place) -> Raw:
    container = {"name": "kserve-container", "image": "x", "ports": [{"containerPort": 8080}]}
    spec = {"predictor": {"containers": [container]}}
    return _object("serving.kserve.io/v1beta1", "InferenceService", *place, spec=spec)


def _object(version: str, kind: str, namespace: str, name: str, **rest: Any) -> Raw:
    meta = {"namespace": namespace, "name": name}
    return {"apiVersion": version, "kind": kind, "metadata": meta, **rest}


def ref(place: Place) -> Ref:
    return Ref(*ISVC, *place)


def holders(cluster: Cluster) -> Mapping[str, set[Place]]:
    found: dict[str, set[Place]] = defaultdict(set)
    for route in cluster.api.list_kind(HTTP_ROUTE):
        (owner,) = route["metadata"]["ownerReferences"]
        for host in route["spec"]["hostnames"]:
            if host.endswith(".example.com"):
                found[host].add((route["metadata"]["namespace"], owner["name"]))
    return found


def describe_status(cluster: Cluster, place: Place) -> str:
    status = (cluster.api.objects.get(ref(place)) or {}).get("status") or {}
    items = {item["type"]: item for item in status.get("conditions") or ()}
    return str(items.get("IngressReady"))


def is_ready(cluster: Cluster, place: Place) -> bool:
    status = (cluster.api.objects.get(ref(place)) or {}).get("status") or {}
    return conditions.get_status(status, "IngressReady") == "True"


def check(cluster: Cluster, wanted: Iterable[Place]) -> None:
    """Require one owner for each host, and that every other claimant names it."""
    hosts = holders(cluster)
    assert all(len(owners) == 1 for owners in hosts.values()), hosts
    for place in wanted:
        host = f"{place[1]}.example.com"
        holder = next(iter(hosts.get(host, ())), None)
        assert holder is not None, (host, {each: describe_status(cluster, each) for each in wanted})
        if holder != place:
            assert not is_ready(cluster, place), place
            text = describe_status(cluster, place)
            assert "HostInUse" in text or "ObjectNotOwned" in text, text


@pytest.fixture
def start():
    """Return a function that starts a cluster, and stops the previous one."""
    with ExitStack() as stack:

        def start_next(choose, objects):
            stack.close()
            return stack.enter_context(Cluster(WITHOUT_KNATIVE, choose.random(), objects))

        yield start_next


def create(cluster: Cluster, obj: Raw, second: int) -> None:
    """Create an object with this age, whatever the time, as a restore from backup would."""
    cluster.api.skew = second - cluster.loop.time()
    cluster.apply(obj)
    cluster.api.skew = 0


@pytest.mark.parametrize("order", tiers.sample(map(list, itertools.permutations(FOUR))), ids=str)
def test_four_one_after_the_other(order: list[Place], start) -> None:
    """The first service keeps the host, which passes to the next one when it is deleted."""
    cluster = start(Random(str(order)), base())
    there: list[Place] = []
    for second, place in enumerate(order):
        before = holders(cluster)
        create(cluster, service(place), second)
        cluster.settle()
        there.append(place)
        check(cluster, there)
        assert before.items() <= holders(cluster).items()
    for place in order:
        cluster.api.remove(ref(place))
        cluster.settle()
        there.remove(place)
        check(cluster, there)
    assert not holders(cluster)


@pytest.mark.slow
@pytest.mark.parametrize("times", tiers.sample(["apart", "at once"]))
def test_four_at_the_same_time(times: str, start) -> None:
    """The oldest wins, then the first by namespace and name, in any order of reconciles."""
    ends = set()
    for order in itertools.permutations(FOUR):
        cluster = start(Random(str(order)), base())
        cluster.crash()
        for place in order:
            second = FOUR[::-1].index(place) if times == "apart" else 0
            create(cluster, service(place), second)
        cluster.start()
        for place in order:
            cluster.process.requeue(ref(place))
        cluster.settle()
        check(cluster, FOUR)
        ends.add(frozenset((host, *owners) for host, owners in holders(cluster).items()))
    (end,) = ends
    first = "team-b" if times == "apart" else "team-a"
    assert {owner for _, owner in end} <= {(first, "iris"), (first, "iris-predictor")}


@pytest.mark.parametrize("seed", select_seeds(ORDERS))
def test_ten_in_any_order(seed: int, start) -> None:
    """Services are created and deleted between reconciles, and every stable state is checked."""
    choose = Random(f"ten {seed}")
    cluster = start(choose, base())
    there: set[Place] = set()
    for second in range(16):
        before = holders(cluster) if cluster.is_quiet else {}
        place = choose.choice(TEN)
        gone = {place} if place in there else set()
        if gone:
            cluster.api.remove(ref(place))
        else:
            create(cluster, service(place), second)
        there ^= {place}
        if choose.random() < 0.5:
            continue
        cluster.settle()
        check(cluster, there)
        kept = {host: owners for host, owners in before.items() if not owners & gone}
        assert kept.items() <= holders(cluster).items()
    cluster.settle()
    check(cluster, there)


GRAPHS = ("serving.kserve.io", "InferenceGraph")
ROUTER = {
    "image": "router",
    "memoryRequest": "1Mi",
    "memoryLimit": "1Mi",
    "cpuRequest": "1m",
    "cpuLimit": "1m",
}


def graph(place: Place) -> Raw:
    steps = [{"serviceUrl": "http://model.elsewhere/"}]
    spec = {"nodes": {"root": {"routerType": "Sequence", "steps": steps}}}
    return _object("serving.kserve.io/v1alpha1", "InferenceGraph", *place, spec=spec)


@pytest.mark.slow
@pytest.mark.parametrize("seed", select_seeds(ORDERS // 4))
def test_graphs_and_services_want_the_same_hosts(seed: int, start) -> None:
    """A host has one owner of either kind, and all other claimants name it.

    A graph's Deployment can have the same name as a component's. It belongs to the object that
    created it first, and a host is not served if its owner lacks the Deployment.
    """
    choose = Random(f"graphs {seed}")
    maps, *others = base()
    maps = {**maps, "data": {**maps["data"], "router": json.dumps(ROUTER)}}
    cluster = start(choose, [maps, *others])
    there: set[tuple[str, Place]] = set()
    for second in range(10):
        kind, place = choose.choice((ISVC, GRAPHS)), choose.choice(FOUR)
        if (kind[1], place) in there:
            cluster.api.remove(Ref(*kind, *place))
        else:
            make = service if kind == ISVC else graph
            create(cluster, make(place), second)
        there ^= {(kind[1], place)}
        if choose.random() < 0.5:
            continue
        cluster.settle()
        _check_kinds(cluster, there)
    cluster.settle()
    _check_kinds(cluster, there)


def _check_kinds(cluster: Cluster, there: Iterable[tuple[str, Place]]) -> None:
    found: dict[str, set[tuple[str, Place]]] = defaultdict(set)
    for route in cluster.api.list_kind(HTTP_ROUTE):
        (owner,) = route["metadata"]["ownerReferences"]
        place = (route["metadata"]["namespace"], owner["name"])
        for host in route["spec"]["hostnames"]:
            found[host].add((owner["kind"], place))
    assert all(len(owners) == 1 for owners in found.values()), found
    for kind, place in there:
        own, what = f"{place[1]}.example.com", "IngressReady" if kind == ISVC[1] else "RouteReady"
        if found[own] != {(kind, place)}:
            obj = cluster.api.objects.get(Ref("serving.kserve.io", kind, *place)) or {}
            reason = conditions.get_reason(obj.get("status") or {}, what)
            assert reason in ("HostInUse", "ObjectNotOwned"), (kind, place, obj.get("status"))
