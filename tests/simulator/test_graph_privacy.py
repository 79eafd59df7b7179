"""A graph is public only if everything that it reaches is, or if its owner says so."""

import pytest
import yaml

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.refs import ref_of
from ingressctl.core.status.route_status import PRIVATE_STEPS_ANNOTATION
from tests import tiers
from tests.access import builders
from tests.cli.cli_runner import run
from tests.kingress.builders import build
from tests.simulator.anonymous_callers import (
    EXPOSED,
    GATEWAYS,
    KEYS,
    MODES,
    PRIVATE,
    answers_at,
    build_graph,
    build_service,
    call,
    deploy,
    fail_if_ever_open,
    format_host,
    is_open,
    read_reason,
    read_status,
    start,
)
from tests.simulator.installations import ROUTER_IMAGE
from tests.simulator.manifests import KNATIVE_LABEL, MAPPING, SIGNS

EVERYWHERE = pytest.mark.parametrize(
    ("mode", "setup"), [(mode, setup) for mode in MODES for setup in ("alone", "beside")]
)


@EVERYWHERE
@pytest.mark.parametrize("restriction", [PRIVATE, KEYS], ids=["private", "keys"])
def test_a_new_graph_never_opens_a_restricted_model(restriction, mode, setup):
    graph = build_graph(mode)
    with start(build_service(mode, restriction), setup=setup) as cluster:
        fail_if_ever_open(cluster, "g")
        deploy(cluster, graph)
        assert not is_open(cluster, "g")
        assert read_reason(cluster, graph, "RouteReady") == "NotPublished"
        url = read_status(cluster, graph)["url"]
        assert url.endswith(".svc.cluster.local")
        assert answers_at(cluster, url)

        cluster.on_change = lambda: None
        deploy(cluster, build_graph(mode, EXPOSED))
        assert is_open(cluster, "g")
        assert read_status(cluster, graph)["url"] == f"http://{format_host('g')}"


@EVERYWHERE
@pytest.mark.parametrize("gateway", GATEWAYS)
def test_nested_graphs_follow_their_model(gateway, mode, setup):
    graphs = (
        build_graph(mode),
        build_graph(mode, name="outer", steps=[call("g.team-a.svc.cluster.local")]),
    )
    with start(build_service(), *graphs, setup=setup, gateway=gateway) as cluster:
        for metadata, expected in (({}, True), (PRIVATE, False), ({}, True)):
            deploy(cluster, build_service(metadata=metadata))
            assert (is_open(cluster, "g"), is_open(cluster, "outer")) == (expected, expected)


@pytest.mark.parametrize("mode", MODES)
def test_a_paused_graph_closes_too(mode):
    paused = build_graph(mode, {"annotations": {"ingressctl.dev/paused": "true"}})
    with start(build_service(), build_graph(mode), paused) as cluster:
        assert is_open(cluster, "g")
        deploy(cluster, build_service(metadata=PRIVATE))
        assert not is_open(cluster, "g")


@pytest.mark.parametrize("sign", ["misspelled-label", "enable-auth"])
def test_a_sign_of_privacy_on_the_model_closes_the_graph(sign):
    with start(build_service(metadata=SIGNS[sign]), build_graph()) as cluster:
        assert not is_open(cluster, "g")


@pytest.mark.parametrize(("inner", "expected"), [(PRIVATE, False), (KEYS, False), (EXPOSED, True)])
def test_a_called_graph_counts_as_its_owner_has_decided(inner, expected):
    model = build_service(metadata=PRIVATE if inner is EXPOSED else {})
    outer = build_graph(name="outer", steps=[{"graphName": "g"}])
    with start(model, build_graph(metadata=inner), outer) as cluster:
        assert is_open(cluster, "outer") == expected


def test_a_private_component_closes_only_the_graphs_that_call_it():
    model = build_service("Knative", transformer="t1", private_component="predictor")
    direct = build_graph(name="direct", steps=[call("m-predictor.team-a.svc.cluster.local")])
    with start(model, build_graph(), direct) as cluster:
        assert (is_open(cluster, "g"), is_open(cluster, "direct")) == (True, False)


def test_a_private_tag_closes_the_graph_that_calls_it():
    graph = build_graph(steps=[call("latest-m-predictor.team-a.svc.cluster.local")])
    with start(build_service("Knative", has_tags=True), graph) as cluster:
        assert is_open(cluster, "g")
        placeholder = cluster.get(build("v1", "Service", "latest-m-predictor"))
        label = {"metadata": {"labels": {KNATIVE_LABEL: "cluster-local"}}}
        deploy(cluster, apply_merge_patch(placeholder, label))
        assert not is_open(cluster, "g")


def test_a_domain_mapping_publishes_a_withheld_graph():
    mapping = builders.mapping(MAPPING.name, "serving.knative.dev/v1", "Service", "g")
    with start(build_service(metadata=PRIVATE), build_graph("Knative"), mapping) as cluster:
        assert (is_open(cluster, "g"), is_open(cluster, MAPPING.name)) == (False, True)


@EVERYWHERE
def test_a_graph_opens_only_once_no_router_has_the_private_step(mode, setup):
    models = build_service(metadata=PRIVATE), build_service(name="open")
    with start(*models, build_graph(mode), setup=setup) as cluster:
        reached = set()

        def record():
            answers = cluster.network.send_anonymous(format_host("g"))
            reached.update(item.deployment.name for item in answers if item.status == 200)

        cluster.on_change = lambda: cluster.loop.call_soon(record)
        cluster.pods.start_seconds[ROUTER_IMAGE] = 20
        deploy(cluster, build_graph(mode, steps=[{"serviceName": "open"}]))
        record()
        assert reached == {"open-predictor"}


@pytest.mark.parametrize("opt_in", tiers.sample([EXPOSED, KEYS]))
def test_a_takeover_publishes_no_graph_that_kserve_left_unrouted(opt_in):
    with start(setup="beside") as cluster:
        cluster.crash()
        for manifest in (build_service(), build_graph()):
            cluster.apply(manifest)
            cluster.run(60)
        cluster.start()
        cluster.settle()
        assert (is_open(cluster, "m"), is_open(cluster, "g")) == (True, False)
        deploy(cluster, build_graph(metadata=opt_in))
        assert answers_at(cluster, format_host("g"))


def upgrade(cluster, graph, *restricted):
    """Restart with what 0.12 leaves: a served graph, restricted models, and no record of them."""
    cluster.crash()
    stored = cluster.api.objects[ref_of(graph)]
    del stored["status"]["annotations"][PRIVATE_STEPS_ANNOTATION]
    cluster.apply(*restricted)
    cluster.run(10)
    cluster.start()
    cluster.settle()


@EVERYWHERE
@pytest.mark.parametrize("then", ["label the graph", "restrict another model"])
def test_an_upgrade_keeps_a_served_graph_until_something_changes(then, mode, setup):
    steps = [{"serviceName": "m"}, {"serviceName": "other"}]
    graph = build_graph(mode, steps=steps)
    with start(build_service(), build_service(name="other"), graph, setup=setup) as cluster:
        upgrade(cluster, graph, build_service(metadata=PRIVATE))
        assert (is_open(cluster, "m"), is_open(cluster, "g")) == (False, True)
        cluster.crash()
        cluster.start()
        cluster.settle()
        assert is_open(cluster, "g")

        if then == "label the graph":
            deploy(cluster, build_graph(mode, PRIVATE, steps=steps))
        else:
            deploy(cluster, build_service(name="other", metadata=KEYS))
        assert not is_open(cluster, "g")
        deploy(cluster, build_service(name="other"), graph)
        assert not is_open(cluster, "g")


@EVERYWHERE
def test_a_graph_that_is_paused_during_the_upgrade_tolerates_nothing_new(mode, setup):
    paused = build_graph(mode, {"annotations": {"ingressctl.dev/paused": "true"}})
    with start(build_service(), build_graph(mode), paused, setup=setup) as cluster:
        upgrade(cluster, paused)
        assert is_open(cluster, "g")
        deploy(cluster, build_service(metadata=PRIVATE))
        assert not is_open(cluster, "g")


def test_a_model_that_becomes_private_again_is_no_longer_tolerated():
    graph = build_graph()
    with start(build_service(), graph) as cluster:
        upgrade(cluster, graph, build_service(metadata=PRIVATE))
        deploy(cluster, build_service(), build_service(metadata=PRIVATE))
        assert not is_open(cluster, "g")


@pytest.mark.parametrize("mode", MODES)
def test_the_commands_agree_with_the_controller(mode, tmp_path):
    graph, dump, edit = build_graph(mode), tmp_path / "dump.yaml", tmp_path / "edit.yaml"
    flags = ("--setup=ingressctl", "--knative-serving")

    def read(*words):
        dump.write_text(yaml.safe_dump_all(cluster.api.objects.values()))
        result = run(*words, *flags)
        return " ".join((result.out + result.err).split())

    stored = ("-f", dump, "--against", "none")
    url = f"http://{format_host('g')}"
    with start(build_service(), graph) as cluster:
        edit.write_text(yaml.safe_dump(build_service(metadata=PRIVATE)))
        preview = read("preview", "-f", edit, "--against", dump)
        assert "IC6010" in preview
        assert format_host("g") in preview

        upgrade(cluster, graph, build_service(metadata=PRIVATE))
        assert "IC6011" in read("check", *stored)

        deploy(cluster, build_graph(mode, EXPOSED))
        assert not any(code in read("check", *stored) for code in ("IC6011", "IC3602"))

        deploy(cluster, graph)
        assert "IC3602" not in read("check", *stored)
        assert "because it calls InferenceService team-a/m" in read("explain", url, *stored)
        assert url not in read("describe", "isvc/m", "-n", "team-a", *stored)
