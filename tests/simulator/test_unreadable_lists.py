"""What the controller cannot read opens no host, and takes nothing away that serves."""

from dataclasses import replace

import pytest

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.refs import owner_of, ref_of
from ingressctl.core import kinds
from tests import tiers
from tests.simulator import installations
from tests.simulator.anonymous_callers import (
    EXPOSED,
    KEYS,
    MODES,
    PRIVATE,
    build_graph,
    build_service,
    call,
    deploy,
    fail_if_ever_open,
    is_open,
    read_reason,
    start,
)
from tests.simulator.cluster import Cluster
from tests.simulator.controller import WATCHED
from tests.simulator.manifests import PREREQUISITES
from tests.simulator.unreadable import GapHistory, restore

BY_URL = [call("m-predictor.team-a.svc.cluster.local")]
SEEDS = list(enumerate(sorted(WATCHED)))
RESTRICTIONS = pytest.mark.parametrize("restriction", [PRIVATE, KEYS], ids=["private", "keys"])


def restart_without(cluster, kind):
    cluster.crash()
    cluster.deny_list(kind)
    cluster.start()
    cluster.run(60)


def allow(cluster):
    cluster.allow_lists()
    cluster.settle()


@pytest.mark.slow
@pytest.mark.parametrize(("seed", "kind"), SEEDS, ids=[".".join(kind) for _, kind in SEEDS])
def test_a_history_with_a_denied_list_and_a_restore_keeps_the_invariants(seed, kind):
    GapHistory.draw_for(kind, seed).check()


@RESTRICTIONS
@pytest.mark.parametrize("mode", MODES)
def test_a_graph_stays_closed_while_its_model_cannot_be_listed(mode, restriction):
    with start(build_service(metadata=restriction), build_graph(mode, steps=BY_URL)) as cluster:
        fail_if_ever_open(cluster, "g")
        restart_without(cluster, kinds.INFERENCE_SERVICE)
        allow(cluster)
        assert not is_open(cluster, "g")


@pytest.mark.parametrize("mode", MODES)
def test_a_public_graph_keeps_its_host_and_a_new_one_waits_for_the_list(mode):
    with start(build_service(), build_graph(mode, steps=BY_URL)) as cluster:
        restart_without(cluster, kinds.INFERENCE_SERVICE)
        edited = apply_merge_patch(build_graph(mode, steps=BY_URL), {"spec": {"timeout": 9}})
        cluster.apply(edited, build_graph(mode, name="new", steps=BY_URL))
        cluster.run(60)
        assert (is_open(cluster, "g"), is_open(cluster, "new")) == (True, False)
        allow(cluster)
        assert (is_open(cluster, "g"), is_open(cluster, "new")) == (True, True)


def test_a_public_graph_closes_for_a_new_step_that_cannot_be_judged():
    models = build_service(metadata=KEYS), build_service(name="p")
    with start(*models, build_graph(steps=[call("p-predictor.team-a")])) as cluster:
        restart_without(cluster, kinds.INFERENCE_SERVICE)
        cluster.apply(build_graph(steps=BY_URL))
        cluster.run(60)
        assert not is_open(cluster, "g")


@pytest.mark.parametrize(("restriction", "expected"), [(PRIVATE, False), (KEYS, False), ({}, True)])
def test_orphaning_a_model_changes_nothing_for_its_graph(restriction, expected):
    model = build_service(metadata=restriction)
    with start(model, build_graph(steps=BY_URL)) as cluster:
        cluster.crash()
        for child in cluster.snapshot.owned(owner_of(cluster.get(model))):
            cluster.apply(apply_merge_patch(child, {"metadata": {"ownerReferences": None}}))
        cluster.api.remove(ref_of(model))
        cluster.start()
        cluster.settle()
        assert is_open(cluster, "g") == expected
        deploy(cluster, build_graph(metadata=EXPOSED, steps=BY_URL))
        assert is_open(cluster, "g")


@pytest.mark.parametrize(
    ("host", "expected"), [("iris-predictor.team-b.svc", "NotPublished"), ("example.com", "")]
)
def test_a_step_in_an_unwatched_namespace_keeps_a_new_graph_closed(host, expected):
    changes = {**installations.ISTIO.changes, "watched_namespaces": frozenset({"team-a", "kserve"})}
    graph = build_graph(steps=[call(host)])
    with Cluster(replace(installations.ISTIO, changes=changes)) as cluster:
        deploy(cluster, *PREREQUISITES, graph)
        assert read_reason(cluster, graph, "RouteReady") == expected


@RESTRICTIONS
def test_a_restore_that_brings_the_model_last_does_not_open_its_graph(restriction):
    with start(build_service(metadata=restriction), build_graph(steps=BY_URL)) as cluster:
        fail_if_ever_open(cluster, "g")
        restore(cluster, "team-a", last=kinds.INFERENCE_SERVICE)
        assert not is_open(cluster, "g")


@pytest.mark.parametrize("gateway", tiers.sample(list(installations.BY_NAME)))
def test_a_private_service_opens_only_once_every_list_can_be_read(gateway):
    with start(build_service(metadata=PRIVATE), gateway=gateway) as cluster:
        cluster.deny_list(kinds.CONFIG_MAP)
        cluster.apply(build_service())
        cluster.run(60)
        assert not is_open(cluster, "m")
        assert read_reason(cluster, build_service(), "IngressReady") == "ListUnreadable"
        allow(cluster)
        assert is_open(cluster, "m")


def test_a_host_closes_while_a_list_is_denied():
    with start(build_service()) as cluster:
        cluster.deny_list(kinds.CONFIG_MAP)
        cluster.apply(build_service(metadata=PRIVATE))
        cluster.run(30)
        assert not is_open(cluster, "m")


@pytest.mark.parametrize("kind", [kinds.NETWORK_POLICY, kinds.HPA, kinds.NAMESPACE])
def test_a_list_without_a_say_in_access_delays_no_host(kind):
    with start() as cluster:
        restart_without(cluster, kind)
        cluster.apply(build_service())
        cluster.run(60)
        assert is_open(cluster, "m")


@pytest.mark.parametrize("restriction", [PRIVATE, KEYS], ids=["private", "keys"])
def test_knative_hosts_stay_closed_beside_kserve_while_their_service_is_unknown(restriction):
    labels = {"networking.kserve.io/visibility": "cluster-local"}  # KServe does not pass it on
    metadata = {"labels": labels} if restriction is PRIVATE else restriction
    with start(build_service("Knative", metadata), setup="beside") as cluster:
        fail_if_ever_open(cluster, "m-predictor")
        restart_without(cluster, kinds.INFERENCE_SERVICE)
        assert not is_open(cluster, "m-predictor")
