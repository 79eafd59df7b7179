"""A takeover does not publish a graph that had no route."""

from datetime import UTC, datetime

import pytest

from ingressctl.api.backups import RESTORE_LABEL
from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve.inferenceservices import KSERVE_VISIBILITY, STOP_ANNOTATION
from ingressctl.api.refs import Ref, annotations_of, ref_of
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.status.route_status import UNPUBLISHED_ANNOTATION
from ingressctl.plan.simulate import engine
from tests.access.builders import KEYS, POD, graph, secret
from tests.unit.plan.checks import objects

NOW = datetime(2026, 1, 1, tzinfo=UTC)
PRIVATE = {"labels": {KSERVE_VISIBILITY: "cluster-local"}}
EXPOSED = {"labels": {KSERVE_VISIBILITY: "exposed"}}
BY_NAME = {"serviceName": "iris"}
SETUPS = pytest.mark.parametrize("setup", ["beside", "ingressctl"])


def build_service(metadata):
    obj = objects.obj(
        "serving.kserve.io/v1beta1",
        "InferenceService",
        "iris",
        annotations=objects.STANDARD,
        spec={"predictor": POD},
    )
    return apply_merge_patch(obj, {"metadata": metadata})


def build_graph(name="chain", step=BY_NAME, **metadata):
    """Return a graph with the status that KServe writes."""
    status = {
        "url": f"http://{name}-team-a.example.com",
        "conditions": [{"type": "Ready", "status": "True"}],
    }
    changes = {"metadata": {"uid": name, **metadata}, "status": status}
    return apply_merge_patch(graph(name, {}, step=step), changes)


GRAPH = ref_of(build_graph())


def simulate(stored, setup):
    settings = Settings(assume="ready", provider="istio", has_second_hop=True).with_setup(setup)
    return engine.run(Snapshot.of([secret(), *stored]), settings, now=NOW)


def edit(simulation, ref, metadata, setup):
    edited = apply_merge_patch(simulation.snapshot.get(ref), {"metadata": metadata})
    return simulate(simulation.snapshot.overlay([edited]), setup)


def is_published(simulation):
    return any(ref_of(obj).name == "chain-graph" and "spec" in obj for obj in simulation.snapshot)


@SETUPS
@pytest.mark.parametrize("restriction", [{}, PRIVATE, {"annotations": KEYS}])
@pytest.mark.parametrize(
    "step",
    [BY_NAME, {"serviceUrl": "http://iris-predictor.team-a/v1"}, {"serviceUrl": "http://inner/"}],
)
def test_a_graph_from_kserve_gets_no_route(setup, restriction, step):
    stored = [build_service(restriction), build_graph(step=step), build_graph("inner")]
    simulation = simulate(stored, setup)
    assert not is_published(simulation)
    (result,) = (result for result in simulation.steps if result.ref == GRAPH)
    assert [finding.code for finding in result.findings] == ["IC6010"]


@SETUPS
@pytest.mark.parametrize("opt_in", [EXPOSED, {"annotations": KEYS}])
def test_its_owner_can_ask_for_the_route(setup, opt_in):
    simulation = simulate([build_service(PRIVATE), build_graph()], setup)
    assert is_published(edit(simulation, GRAPH, opt_in, setup))


@SETUPS
def test_a_graph_that_was_published_needs_its_label_only_for_private_steps(setup):
    service = build_service({})
    simulation = simulate([service, build_graph(**EXPOSED)], setup)
    simulation = edit(simulation, GRAPH, {"labels": None}, setup)
    assert is_published(simulation)
    assert not is_published(edit(simulation, ref_of(service), PRIVATE, setup))


def test_it_stays_unpublished_after_kserve_is_removed_and_after_a_stop():
    simulation = simulate([build_service(PRIVATE), build_graph()], "beside")
    for value in ("false", "true", "false"):
        annotations = {STOP_ANNOTATION: value}
        simulation = edit(simulation, GRAPH, {"annotations": annotations}, "ingressctl")
        assert not is_published(simulation)


def restore(simulation, *, keeps_service):
    """Return the objects as Velero restores them, with the graph's status lost."""
    labels = {"metadata": {"labels": {RESTORE_LABEL: "monday"}}, "status": None}
    restored = apply_merge_patch(simulation.snapshot.get(GRAPH), labels)
    lost = () if keeps_service else [Ref("", "Service", GRAPH.namespace, GRAPH.name)]
    return simulation.snapshot.overlay([restored], without=lost)


@pytest.mark.parametrize("keeps_service", [True, False])
@pytest.mark.parametrize("is_new", [False, True], ids=["withheld", "published"])
def test_a_restore_keeps_a_graph_as_it_was(is_new, keeps_service):
    stored = apply_merge_patch(build_graph(), {"status": None} if is_new else {})
    simulation = simulate([build_service({}), stored], "ingressctl")
    restored = simulate(restore(simulation, keeps_service=keeps_service), "ingressctl")
    assert is_published(restored) == is_new


def test_the_routers_service_has_the_mark_until_the_graph_is_published():
    def is_marked(simulation):
        service = simulation.snapshot.get(Ref("", "Service", GRAPH.namespace, GRAPH.name))
        return UNPUBLISHED_ANNOTATION in annotations_of(service)

    simulation = simulate([build_service(PRIVATE), build_graph()], "ingressctl")
    assert is_marked(simulation)
    without_status = apply_merge_patch(simulation.snapshot.get(GRAPH), {"status": None})
    assert not is_published(simulate(simulation.snapshot.overlay([without_status]), "ingressctl"))
    assert not is_marked(edit(simulation, GRAPH, EXPOSED, "ingressctl"))


@SETUPS
def test_a_new_graph_of_public_models_is_published(setup):
    stored = [build_service({}), graph("chain", {}, step=BY_NAME)]
    assert is_published(simulate(stored, setup))
