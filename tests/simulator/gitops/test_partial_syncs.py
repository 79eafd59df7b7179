"""Part of a commit opens no model and fails no request, except as the manual's exceptions say.

Each commit is synced once for each of its objects, which the API server then refuses. A table of
harms has the name of the refused object, and what happens to which host.
"""

import shutil

import pytest

from ingressctl.api.formats.merge_patch import apply_merge_patch
from tests import tiers
from tests.access import builders
from tests.simulator.anonymous_callers import (
    EXPOSED,
    KEYS,
    MODES,
    PRIVATE,
    build_graph,
    build_service,
    call,
    read_reason,
)
from tests.simulator.gitops.partial_syncs import Commit, find_harms, start
from tests.simulator.manifests import MAPPING, NAMES, PREREQUISITES, Model
from tests.simulator.pods import NEVER

pytestmark = pytest.mark.skipif(not shutil.which("helm"), reason="helm is not on the PATH")

SETUPS = ("alone", "beside")
EVERYWHERE = pytest.mark.parametrize(
    ("mode", "setup"), tiers.sample([(mode, setup) for mode in MODES for setup in SETUPS])
)
CANARY = {"canary": Model("v2", "blue"), "percent": 30}


class Manifests:
    """Builds the services `m` and `n`, and what leads to them, in one deployment mode."""

    def __init__(self, mode):
        self._mode = mode

    def m(self, metadata=None, **fields):
        return build_service(self._mode, metadata, **fields)

    def n(self, metadata=None):
        return build_service(self._mode, metadata, name="n", stable=Model("n1"))

    def graph(self, *targets, metadata=None):
        """A target is the name of an InferenceService, or that of a Service, for a `serviceUrl`."""
        steps = [
            call(NAMES.format_local_host(name)) if "-" in name else {"serviceName": name}
            for name in targets
        ]
        return build_graph(self._mode, metadata, steps=steps)

    def mapping(self, name):
        return builders.mapping(MAPPING.name, "serving.kserve.io/v1beta1", "InferenceService", name)

    def with_runtime(self, name):
        changes = {
            "metadata": {"name": name},
            "spec": {"supportedModelFormats": [{"name": "plain"}]},
        }
        service = self.m(spec={"predictor": {"model": {"runtime": name}}})
        return [apply_merge_patch(PREREQUISITES[1], changes), service]


def sync(before, after, setup, *, prunes_last=False):
    commit = Commit([*PREREQUISITES, *before], [*PREREQUISITES, *after])
    return find_harms(commit, setup, prunes_last=prunes_last)


@EVERYWHERE
def test_a_graph_waits_for_the_service_of_a_new_step(mode, setup):
    build = Manifests(mode)
    before = [build.m(), build.graph("m")]
    assert sync(before, [build.m(), build.n(), build.graph("m", "n")], setup) == {}
    harms = sync(before, [build.m(), build.n(), build.graph("m", "n-predictor")], setup)
    assert harms == ({"n": "g fails"} if setup == "beside" else {})  # KServe writes those routers


def test_a_step_that_cannot_answer_is_reported_and_blocks_no_later_edit():
    build = Manifests("Standard")
    graph = build.graph("m", "n-predictor")
    with start([*PREREQUISITES, build.m(), build.graph("m")], "alone") as application:
        cluster = application.cluster
        cluster.pods.start_seconds["n1"] = NEVER
        for manifest in (graph, build.n()):
            application.apply(manifest)
            cluster.run(60)
            assert read_reason(cluster, graph, "ServicesResolved") == "ServiceNotReady"
            assert "g" in application.read_access().answered
        application.apply(build.graph("m-predictor"))
        cluster.run(60)
        assert read_reason(cluster, graph, "Ready") == ""


@EVERYWHERE
def test_a_service_outlasts_its_runtime(mode, setup):
    build = Manifests(mode)
    assert sync(build.with_runtime("a"), build.with_runtime("b"), setup) == {}


@pytest.mark.parametrize("setup", tiers.sample(SETUPS[::-1]))
@pytest.mark.parametrize("stable", tiers.sample(["v1", "v2"]))
def test_a_removed_canary_stays_while_a_graph_calls_it(setup, stable):
    build = Manifests("Standard")
    before = [build.m(**CANARY), build.graph("m-blue-predictor")]
    after = [build.m(stable=Model(stable)), build.graph("m")]
    commit = Commit([*PREREQUISITES, *before], [*PREREQUISITES, *after])
    assert find_harms(commit, setup, prunes_last=False) == {}
    with start(commit.before, setup) as application:
        application.sync(commit)
        assert "m-blue-predictor" not in {ref.name for ref in application.cluster.api.objects}


@EVERYWHERE
def test_a_removed_transformer_stays_while_a_graph_calls_it(mode, setup):
    build = Manifests(mode)
    before = [build.m(transformer="t1"), build.graph("m-transformer")]
    assert sync(before, [build.m(), build.graph("m")], setup) == {}


@pytest.mark.slow
@pytest.mark.parametrize("setup", SETUPS)
def test_only_kserve_removes_a_tag_that_a_graph_calls(setup):
    build = Manifests("Knative")
    before = [build.m(has_tags=True), build.graph("latest-m-predictor")]
    harms = sync(before, [build.m(), build.graph("m")], setup)
    assert harms == ({"g": "g fails"} if setup == "beside" else {})


@pytest.mark.slow
@pytest.mark.parametrize("setup", SETUPS)
def test_only_kserve_deletes_a_renamed_predictor_that_a_graph_calls(setup):
    """The webhook admits the rename, since the commit also changes the graph."""
    build, blue = Manifests("Standard"), Model("v2", "blue")
    renamed = build.m(stable=blue, spec={"predictor": {"model": {"storageUri": "pvc://m/v2"}}})
    before = [build.m(canary=blue, percent=100), build.graph("m-predictor")]
    harms = sync(before, [renamed, build.graph("m-blue-predictor")], setup)
    assert harms == ({"g": "g fails"} if setup == "beside" else {})


@pytest.mark.slow
def test_a_replaced_service_keeps_its_callers_only_if_it_is_pruned_last():
    build = Manifests("Standard")
    before = [build.m(), build.graph("m"), build.mapping("m")]
    after = [build.n(), build.graph("n"), build.mapping("n")]
    assert sync(before, after, "alone", prunes_last=True) == {}
    assert sync(before, after, "alone")["n"] == "g fails, mapping fails"


@pytest.mark.parametrize(
    ("model", "graph"), tiers.sample([(KEYS, KEYS), (PRIVATE, EXPOSED)]), ids=["keys", "private"]
)
def test_a_graph_closes_rather_than_open_a_restricted_model(model, graph):
    build = Manifests("Standard")
    before, after = (
        [build.m(), build.graph("m")],
        [build.m(model), build.graph("m", metadata=graph)],
    )
    assert sync(before, after, "alone") == {"g": "g fails"}


@EVERYWHERE
def test_a_graph_can_get_keys_together_with_a_new_private_step(mode, setup):
    build = Manifests(mode)
    after = [build.m(), build.n(PRIVATE), build.graph("m", "n", metadata=KEYS)]
    assert sync([build.m(), build.graph("m")], after, setup) == {}


@pytest.mark.slow
def test_a_domain_mapping_publishes_a_private_service_without_keys():
    """That part of each commit is also how a team would ask for just that."""
    build = Manifests("Standard")
    with_keys = [build.m(KEYS), build.mapping("m")]
    assert sync([build.m(PRIVATE)], with_keys, "alone") == {"m": "mapping opens"}
    private = [build.m(PRIVATE), build.n(KEYS)]
    assert sync(with_keys, private, "alone") == {}
    assert sync(with_keys, private, "alone", prunes_last=True) == {"n": "mapping opens"}
