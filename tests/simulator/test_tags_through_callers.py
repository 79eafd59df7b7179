"""A tag is refused only if another version could answer it, and no other version ever does."""

import copy
import json
from contextlib import contextmanager

import pytest

from ingressctl.api.refs import Ref
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.core.kinds import CONFIG_MAP, SERVICE
from ingressctl.core.status import conditions
from ingressctl.core.status.route_status import TAGGED_STEPS_ANNOTATION
from ingressctl.core.waits import MOUNT_SECONDS
from tests.simulator import installations
from tests.simulator.cluster import Cluster
from tests.simulator.kserve.cluster import KServeCluster
from tests.simulator.manifests import PREREQUISITES
from tests.simulator.network import TAG_HEADER
from tests.simulator.pods import EARLIER_ROUTER
from tests.simulator.tagged_callers import (
    EXPLAIN,
    NAMESPACE,
    PROPAGATED,
    TRANSFORMER,
    at,
    configure_router,
    graph,
    host,
    measure,
    model,
    service,
)

GATEWAYS = ("istio", "gateway_api", "envoy")
PRIVATE = {"networking.kserve.io/visibility": "cluster-local"}
EXPLAINER = {"containers": [{"name": "kserve-container", "image": "e1"}]}
FAILED = {"failed": 100}


@contextmanager
def start(*manifests, setup="istio"):
    is_beside = setup == "beside"
    cluster = KServeCluster("istio", 1) if is_beside else Cluster(installations.BY_NAME[setup], 1)
    with cluster:
        for batch in (PREREQUISITES, *([manifest] for manifest in manifests)):
            cluster.apply(*batch)
            cluster.settle()
        yield cluster


def watch(cluster, edit, tag, to=None, seconds=90, **request):
    """Apply an edit, and return all that answers the tag meanwhile."""
    cluster.apply(edit)
    seen = set()
    for _ in range(seconds * 10):
        cluster.run(0.1)
        seen.update(measure(cluster, tag, to, **request))
    return seen


@pytest.mark.parametrize("setup", GATEWAYS)
def test_the_tag_of_the_version_with_all_traffic_passes_a_transformer_that_drops_it(setup):
    def at_share(percent):
        return service(percent=percent, transformer=TRANSFORMER)

    with start(at_share(None), setup=setup) as cluster:
        assert watch(cluster, at_share(0), "stable") == {"v1"}
        assert measure(cluster, "blue") == measure(cluster, "blue", host("m-transformer")) == FAILED
        assert watch(cluster, at_share(50), "stable", seconds=30) - {"v1"} == {"failed"}
        assert measure(cluster, "") == {"v1": 50, "v2": 50}
        assert watch(cluster, at_share(100), "blue", seconds=30) == {"v2", "failed"}
        assert (measure(cluster, "blue"), measure(cluster, "stable")) == ({"v2": 100}, FAILED)
        assert watch(cluster, at_share(50), "blue", seconds=30) - {"v2"} == {"failed"}
        assert watch(cluster, at_share(0), "stable", seconds=30) == {"v1", "failed"}
        assert measure(cluster, "stable") == {"v1": 100}


@pytest.mark.parametrize("setup", ["istio", "gateway_api", "beside"])
def test_latest_passes_a_transformer_during_an_ordinary_knative_update(setup):
    def with_model(version, **fields):
        return service(model(version, **fields), mode="Knative", transformer=TRANSFORMER)

    with start(with_model("v1"), setup=setup) as cluster:
        cluster.pods.default_start_seconds = 20
        assert watch(cluster, with_model("v2"), "latest") == {"v1", "v2"}
        assert "v3" not in watch(cluster, with_model("v3", canaryTrafficPercent=0), "prev")
        previous = FAILED if setup == "beside" else {"v2": 100}  # KServe's next share cannot wait
        assert (measure(cluster, "prev"), measure(cluster, "latest")) == (previous, FAILED)
        raised = with_model("v3", canaryTrafficPercent=50)
        assert "v3" not in watch(cluster, raised, "prev", seconds=20)
        assert measure(cluster, "") == {"v2": 50, "v3": 50}


@pytest.mark.parametrize("setup", [*GATEWAYS, "beside"])
def test_a_canary_that_is_promoted_by_name_keeps_its_tag_and_its_host(setup):
    with start(
        service(), service(percent=100), service(model("v2", name="blue")), setup=setup
    ) as cluster:
        cluster.run(120)
        assert measure(cluster, "blue") == measure(cluster, "stable") == {"v2": 100}
        assert measure(cluster, "", host("blue-m-predictor")) == {"v2": 100}
        cluster.apply(service(model("v2", name="green")))
        cluster.settle()
        assert measure(cluster, "blue") == FAILED


@pytest.mark.parametrize("setup", GATEWAYS)
def test_the_predictors_host_reads_the_tag_without_knative(setup):
    canary = service(model("v2", canaryTrafficPercent=10), mode="Knative")
    with start(service(mode="Knative"), canary, setup=setup) as cluster:
        found = [measure(cluster, tag, host("m-predictor")) for tag in ("prev", "latest", "")]
        assert found == [{"v1": 100}, {"v2": 100}, {"v1": 90, "v2": 10}]


@pytest.mark.parametrize(
    ("graphs", "to"),
    [
        ([graph()], host("g")),
        ([graph(mode="Knative")], host("g")),
        ([graph(labels=PRIVATE)], f"g.{NAMESPACE}.svc.cluster.local"),
        ([graph(name="inner"), graph({"graphName": "inner"})], host("g")),
        ([graph(at("m-incluster"), namespace="apps")], host("g", "apps")),
    ],
    ids=["public", "knative", "private", "nested", "other-namespace"],
)
def test_our_router_forwards_the_tag(graphs, to):
    with start(service(), service(percent=10), *graphs) as cluster:
        found = [measure(cluster, tag, to) for tag in ("stable", "blue", "red")]
        assert found == [{"v1": 100}, {"v2": 100}, FAILED]


def test_a_graph_refuses_the_tags_that_a_named_predictors_service_would_ignore():
    named = model("v1", name="red")
    graphs = graph(at("m-red-predictor"), name="inner"), graph({"graphName": "inner"})
    with start(service(named), service(named, percent=10), *graphs) as cluster:
        found = [measure(cluster, tag, host("g")) for tag in ("stable", "red", "blue")]
        assert found == [{"v1": 100}, {"v1": 100}, FAILED]


def test_a_graph_refuses_a_new_canarys_tag_until_its_routers_have_moved_to_the_alias():
    with start(service(), graph()) as cluster:
        cluster.pods.start_seconds["router"] = 30
        assert watch(cluster, service(percent=0), "blue", host("g")) == {"failed", "v2"}
        edited = graph()
        edited["spec"]["timeout"] = 30
        assert watch(cluster, edited, "blue", host("g")) == {"v2"}


IN_CLUSTER = f"g.{NAMESPACE}.svc.cluster.local"
ANY_GRAPH = pytest.mark.parametrize(
    ("graphs", "to"),
    [
        ([graph()], host("g")),
        ([graph(mode="Knative")], host("g")),
        ([graph(labels=PRIVATE)], IN_CLUSTER),
        ([graph(name="inner"), graph({"graphName": "inner"}, labels=PRIVATE)], IN_CLUSTER),
    ],
    ids=["public", "knative", "private", "nested"],
)


def behind_transformer(percent):
    return service(percent=percent, transformer=TRANSFORMER)


def has_gateway_rules(cluster):
    routes = (obj for ref, obj in cluster.api.objects.items() if ref.name == "g-graph")
    return any(TAG_HEADER in json.dumps(obj.get("spec")).lower() for obj in routes)


@ANY_GRAPH
def test_our_router_refuses_the_tags_that_a_transformer_drops_without_a_restart(graphs, to):
    with start(behind_transformer(None), *graphs) as cluster:
        routers = cluster.pods.list_all("router")
        assert watch(cluster, behind_transformer(0), "stable", to, 30) == {"v1"}
        assert measure(cluster, "blue", to) == measure(cluster, "red", to) == FAILED
        assert watch(cluster, behind_transformer(10), "stable", to, 30) == {"v1", "failed"}
        assert measure(cluster, "blue", to) == FAILED
        assert measure(cluster, "", to) == {"v1": 90, "v2": 10}
        assert watch(cluster, behind_transformer(100), "blue", to, 30) == {"v2", "failed"}
        assert watch(cluster, behind_transformer(50), "blue", to, 30) == {"v2", "failed"}
        assert cluster.pods.list_all("router") == routers
        assert not has_gateway_rules(cluster)


@ANY_GRAPH
def test_our_router_refuses_the_tags_of_a_knative_canary_behind_a_transformer(graphs, to):
    def with_model(version, **fields):
        return service(model(version, **fields), mode="Knative", transformer=TRANSFORMER)

    with start(with_model("v1"), *graphs) as cluster:
        assert measure(cluster, "latest", to) == {"v1": 100}
        cluster.apply(with_model("v2", canaryTrafficPercent=10))
        cluster.settle()
        assert measure(cluster, "latest", to) == measure(cluster, "prev", to) == FAILED


def test_a_router_whose_pod_cannot_be_annotated_reloads_its_filter_later():
    def deny(write):
        if write.ref.kind == "Pod":
            raise ApiStatusError(403, "pods is forbidden", reason="Forbidden")

    with start(behind_transformer(None), graph(labels=PRIVATE)) as cluster:
        cluster.api.intercept = deny
        assert watch(cluster, behind_transformer(10), "blue", IN_CLUSTER, 120) == {"failed"}
        assert measure(cluster, "stable", IN_CLUSTER) == FAILED
        ready = conditions.get_status(cluster.get(graph())["status"], "Ready")
        assert ready == "True"


def test_an_inner_graph_passes_the_tag_of_an_outer_step():
    other = service(model("w1"), name="n")
    inner = graph({"serviceName": "n"}, name="inner")
    outer = graph({"graphName": "inner"}, {"serviceName": "m"})
    with start(other, service(), service(percent=10), inner, outer) as cluster:
        assert measure(cluster, "blue", host("g")) == {"w1": 100, "v2": 100}


def test_a_private_graph_passes_a_private_tag():
    labels = {"networking.knative.dev/visibility": "cluster-local"}
    metadata = {"name": "latest-m-predictor", "namespace": NAMESPACE, "labels": labels}
    placeholder = {"apiVersion": "v1", "kind": SERVICE[1], "metadata": metadata}
    model_service = service(mode="Knative", transformer=TRANSFORMER)
    with start(model_service, placeholder, graph(labels=PRIVATE)) as cluster:
        assert measure(cluster, "latest", IN_CLUSTER) == {"v1": 100}


@pytest.mark.parametrize(("setup", "start_seconds"), [("istio", 1), ("gateway_api", 130)])
def test_the_gateway_refuses_a_tag_until_the_routers_of_an_earlier_release_are_gone(
    setup, start_seconds
):
    with start(behind_transformer(None), behind_transformer(10), setup=setup) as cluster:
        upgraded = configure_router(cluster)
        cluster.apply(configure_router(cluster, image=EARLIER_ROUTER))
        cluster.run(1)
        cluster.apply(graph())
        cluster.run(2 * MOUNT_SECONDS)
        assert measure(cluster, "blue", host("g")) == FAILED
        cluster.pods.default_start_seconds = start_seconds
        assert watch(cluster, upgraded, "blue", host("g"), start_seconds + 30) == {"failed"}
        assert not has_gateway_rules(cluster)
        assert measure(cluster, "", host("g")) == {"v1": 90, "v2": 10}


def test_the_gateway_refuses_a_tag_until_new_routers_have_the_filter_that_an_upgrade_adds():
    with start(behind_transformer(None), behind_transformer(10), graph()) as cluster:
        cluster.crash()
        mounted = copy.deepcopy(cluster.api.objects[Ref(*CONFIG_MAP, NAMESPACE, "g-graph")])
        spec = json.loads(mounted["data"]["graph.json"])
        del spec["tagFilters"]
        cluster.apply({**mounted, "data": {"graph.json": json.dumps(spec)}})
        cluster.run(2 * MOUNT_SECONDS)
        restart_without_records(cluster, [graph()])
        cluster.run(10)
        assert has_gateway_rules(cluster)
        cluster.run(MOUNT_SECONDS)
        assert not has_gateway_rules(cluster)
        assert measure(cluster, "blue", host("g")) == FAILED


def restart_without_records(cluster, graphs, *edits):
    cluster.crash()
    cluster.apply(*edits)
    for obj in graphs:
        del cluster.get(obj)["status"]["annotations"][TAGGED_STEPS_ANNOTATION]
    cluster.start()


DIRECT_AND_NESTED = pytest.mark.parametrize(
    "graphs",
    [[graph()], [graph(name="inner"), graph({"graphName": "inner"})]],
    ids=["direct", "nested"],
)


@DIRECT_AND_NESTED
@pytest.mark.parametrize("setup", GATEWAYS)
def test_a_tag_passes_the_routers_that_an_upgrade_replaces(graphs, setup):
    with start(service(), service(percent=10), *graphs, setup=setup) as cluster:
        cluster.apply(configure_router(cluster, **PROPAGATED))  # as 0.13.0 requires
        cluster.run(60)
        cluster.pods.default_start_seconds = 20
        config = configure_router(cluster, image="router:next")
        cluster.apply(config)
        cluster.run(5)  # the old controller sees the new image first
        restart_without_records(cluster, graphs)
        assert watch(cluster, config, "blue", host("g"), seconds=60) == {"v2"}


@DIRECT_AND_NESTED
@pytest.mark.parametrize("state", ["stuck", "edited during the restart"])
def test_a_tag_passes_the_routers_of_an_unsettled_graph_during_an_upgrade(graphs, state):
    edited = copy.deepcopy(graphs[0])
    edited["spec"]["timeout"] = 30
    with start(service(), service(percent=10), *graphs) as cluster:
        cluster.apply(configure_router(cluster, **PROPAGATED))
        cluster.run(60)
        cluster.pods.default_start_seconds = 1000
        cluster.apply(edited if state == "stuck" else configure_router(cluster, image="router:2"))
        cluster.run(MOUNT_SECONDS)
        restart_without_records(cluster, graphs, edited)
        assert watch(cluster, edited, "blue", host("g"), seconds=30) == {"v2"}


def test_an_upgrade_lets_no_tag_reach_the_routers_that_were_just_moved_to_the_alias():
    with start(service(), service(percent=10), graph(at("m-predictor"))) as cluster:
        cluster.apply(configure_router(cluster, **PROPAGATED))
        cluster.run(MOUNT_SECONDS)
        cluster.pods.default_start_seconds = 20
        cluster.apply(graph())
        cluster.run(5)
        restart_without_records(cluster, [graph()])
        assert watch(cluster, graph(), "blue", host("g")) == {"failed", "v2"}


@DIRECT_AND_NESTED
@pytest.mark.parametrize("header", ["added", "added before a crash", "configured"])
def test_a_graph_refuses_a_tag_until_all_routers_forward_its_header(graphs, header):
    untagged = service(percent=10)
    del untagged["metadata"]["annotations"]["serving.kserve.io/enable-tag-routing"]
    with start(untagged, *graphs) as cluster:
        cluster.run(60)
        cluster.pods.default_start_seconds = 20
        cluster.apply(service(percent=10))
        if header == "configured":
            cluster.apply(configure_router(cluster, **PROPAGATED))
        cluster.run(5)  # until the gateway has the refusal
        if header == "added before a crash":
            restart_without_records(cluster, graphs)
        assert watch(cluster, service(percent=10), "blue", host("g")) == {"failed", "v2"}


def test_kserves_router_is_judged_by_its_pods_and_not_by_the_config_map():
    with start(service(), service(percent=0), graph(at("m-incluster")), setup="beside") as cluster:
        assert measure(cluster, "stable", host("g")) == {"v1": 100}
        config = configure_router(cluster, **PROPAGATED)
        assert "v1" not in watch(cluster, config, "blue", host("g"), seconds=30)
        edited = graph(at("m-incluster"))
        edited["spec"]["timeout"] = 30
        assert "v1" not in watch(cluster, edited, "blue", host("g"))
        assert measure(cluster, "blue", host("g")) == {"v2": 100}


@pytest.mark.parametrize("mode", ["Standard", "Knative"])
def test_a_private_tag_is_not_reached_through_a_public_graph(mode):
    canary = service(model("v2", canaryTrafficPercent=0), mode="Knative")
    with start(service(mode="Knative"), canary, graph(mode=mode)) as cluster:
        assert measure(cluster, "latest", host("g")) == {"v2": 100}
        labels = {"networking.knative.dev/visibility": "cluster-local"}
        metadata = {"name": "latest-m-predictor", "namespace": NAMESPACE, "labels": labels}
        cluster.apply({"apiVersion": "v1", "kind": SERVICE[1], "metadata": metadata})
        cluster.settle()
        assert measure(cluster, "latest", host("g")) == FAILED
        assert measure(cluster, "prev", host("g")) == {"v1": 100}


@pytest.mark.parametrize("setup", GATEWAYS)
@pytest.mark.parametrize(
    "last",
    [model("v1"), model("v2"), model("v2", name="blue")],
    ids=["removed", "in-place", "by-name"],
)
def test_the_explainer_calls_the_version_that_has_all_traffic(setup, last):
    def at_share(percent):
        return service(percent=percent, explainer=EXPLAINER)

    with start(at_share(None), at_share(50), setup=setup) as cluster:
        assert measure(cluster, "", path=EXPLAIN) == {"v1": 100}
        assert "v2" not in watch(cluster, at_share(100), "stable", seconds=40, path=EXPLAIN)
        assert measure(cluster, "", path=EXPLAIN) == {"v2": 100}
        assert measure(cluster, "blue", path=EXPLAIN) == {"v2": 100}
        version = last["model"]["env"][0]["value"]
        seen = watch(cluster, service(last, explainer=EXPLAINER), "", seconds=60, path=EXPLAIN)
        assert seen == {"v2", version}
        assert measure(cluster, "", path=EXPLAIN) == {version: 100}


@pytest.mark.parametrize("setup", GATEWAYS)
def test_a_step_without_a_canary_ignores_only_the_tags_of_the_other_steps(setup):
    other = service(model("w1"), name="n")
    other["metadata"]["annotations"]["ingressctl.dev/split-in-cluster"] = "true"
    chain = graph({"serviceName": "n"}, {"serviceName": "m"})
    with start(other, service(), service(percent=100), chain, setup=setup) as cluster:
        assert measure(cluster, "blue", host("g")) == {"w1": 100, "v2": 100}
        cluster.apply(service(model("v2", name="blue")))
        cluster.settle()
        cluster.run(120)
        assert measure(cluster, "blue", host("g")) == {"w1": 100, "v2": 100}
        assert measure(cluster, "red", host("g")).keys() == {"failed"}
