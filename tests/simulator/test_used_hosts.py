"""A host that the spec no longer needs answers for as long as a graph calls it, and no longer."""

from dataclasses import replace

import pytest

from ingressctl.api.annotations.keys import SPLIT_IN_CLUSTER
from ingressctl.api.refs import Ref
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.core import waits
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.core.status import conditions
from tests import tiers
from tests.access import builders
from tests.kingress.builders import build
from tests.simulator import installations
from tests.simulator.cluster import Cluster
from tests.simulator.installations import ROUTER_IMAGE
from tests.simulator.manifests import GRAPH, PREREQUISITES, SERVICE, Desired, Model
from tests.simulator.network import PREDICT
from tests.simulator.pods import NEVER

STANDARD, KNATIVE = Desired("Standard", "Standard"), Desired("Knative", "Standard")
CANARY, PROMOTED = {"canary": Model("v2", "blue"), "percent": 10}, {"stable": Model("v2")}
REMOVALS = {
    "prev-m-predictor": (KNATIVE, CANARY, PROMOTED),
    "latest-m-predictor": (KNATIVE, {"has_tags": True}, {}),
    "latest-m-transformer": (replace(KNATIVE, has_tags=True), {"transformer": "t1"}, {}),
    "m-blue-predictor": (STANDARD, CANARY, PROMOTED),
}
"""The first manifest, and the edits that add and remove each Service."""


def build_service(desired, **changes):
    return replace(desired, **changes).build()[SERVICE]


def build_graph(name=""):
    url = f"http://{name}.{SERVICE.namespace}.svc.cluster.local{PREDICT}"
    step = {"serviceUrl": url} if name else {"serviceName": SERVICE.name}
    return builders.graph(GRAPH.name, {}, "Standard", step)


def deploy(cluster, *manifests):
    for manifest in manifests:
        cluster.apply(manifest)
        cluster.settle()


def require_answers(cluster):
    """From now on, fail at any change after which the graph does not answer."""

    def check():
        answers = cluster.network.send(STANDARD.format_host(GRAPH.name))
        assert {answer.status for answer in answers} == {200}, answers

    cluster.on_change = lambda: cluster.loop.call_soon(check)
    cluster.api.watchers.append(lambda *_: cluster.on_change())
    cluster.pods.start_seconds[ROUTER_IMAGE] = 20


def has_service(cluster, name):
    return Ref("", "Service", SERVICE.namespace, name) in cluster.api.objects


@pytest.mark.parametrize("gateway", tiers.sample(tuple(installations.BY_NAME)))
@pytest.mark.parametrize("name", tiers.sample(REMOVALS))
def test_a_removed_host_stays_until_the_graph_has_moved(name, gateway):
    first, added, removed = REMOVALS[name]
    with Cluster(installations.BY_NAME[gateway]) as cluster:
        cluster.apply(*PREREQUISITES)
        deploy(cluster, build_service(first), build_service(first, **added), build_graph(name))
        require_answers(cluster)
        deploy(cluster, build_service(first, **removed))
        cluster.run(waits.HANDOVER_SECONDS + 10)
        status = cluster.api.objects[SERVICE]["status"]
        assert conditions.get_status(status, "Ready") == "True"
        assert not conditions.get_status(status, "Reconciling")
        deploy(cluster, build_graph())
        assert not has_service(cluster, name)


def test_the_in_cluster_alias_answers_while_the_graph_moves_back():
    split = build_service(STANDARD)
    split["metadata"]["annotations"][SPLIT_IN_CLUSTER] = "true"
    with Cluster(installations.ENVOY) as cluster:
        deploy(cluster, *PREREQUISITES, split, build_graph())
        assert has_service(cluster, "m-incluster")
        require_answers(cluster)
        split["metadata"]["annotations"][SPLIT_IN_CLUSTER] = "false"
        spec = {"podSelector": {}, "ingress": [{"from": [{"podSelector": {}}]}]}
        kind = ("networking.k8s.io/v1", "NetworkPolicy")
        deploy(cluster, split, build(*kind, "own", SERVICE.namespace, spec=spec))
        cluster.run(90)
        assert has_service(cluster, "m-incluster")
        assert not any("incluster" in host for host in cluster.network.list_loaded_hosts())


def test_a_router_whose_update_is_refused_keeps_the_hosts_of_its_earlier_graph():
    """The ConfigMap has the new graph, and only the checksum shows that the router does not."""

    def refuse_router(write):
        if write.ref == Ref(*DEPLOYMENT, GRAPH.namespace, GRAPH.name):
            raise ApiStatusError(503, "etcd is unavailable")

    with Cluster(installations.ISTIO) as cluster:
        deploy(cluster, *PREREQUISITES, build_service(STANDARD, transformer="t1"), build_graph())
        require_answers(cluster)
        cluster.api.intercept = refuse_router
        cluster.apply(build_service(STANDARD))
        cluster.run(60)
        assert has_service(cluster, "m-transformer")
        cluster.api.intercept = lambda _: None
        cluster.settle()
        assert not has_service(cluster, "m-transformer")


@pytest.mark.parametrize("name", tiers.sample(["m-blue-predictor", "prev-m-predictor"]))
def test_a_slow_router_keeps_its_backend(name):
    first, added, removed = REMOVALS[name]
    with Cluster(installations.ISTIO) as cluster:
        cluster.apply(*PREREQUISITES)
        deploy(cluster, build_service(first), build_service(first, **added), build_graph(name))
        require_answers(cluster)
        cluster.pods.start_seconds[ROUTER_IMAGE] = 3 * waits.HANDOVER_SECONDS
        cluster.apply(build_graph("m-predictor"), build_service(first, **removed))
        cluster.run(3 * waits.HANDOVER_SECONDS + 60)
        assert not has_service(cluster, name)


@pytest.mark.parametrize("callee", tiers.sample(["m-predictor", "other"]))
def test_a_canary_goes_if_a_router_needs_its_room_or_is_not_known_to_call_it(callee):
    with Cluster(installations.ISTIO) as cluster:
        cluster.apply(*PREREQUISITES)
        deploy(cluster, build_service(STANDARD), build_service(STANDARD, **CANARY), build_graph())
        cluster.pods.start_seconds[ROUTER_IMAGE] = NEVER
        if callee == "m-predictor":
            cluster.pods.limit(quota=cluster.pods.count_created())
        cluster.apply(build_graph(callee), build_service(STANDARD))
        cluster.run(waits.HANDOVER_SECONDS - 10)
        assert has_service(cluster, "m-blue-predictor")
        cluster.run(3 * waits.HANDOVER_SECONDS)
        assert not has_service(cluster, "m-blue-predictor")
