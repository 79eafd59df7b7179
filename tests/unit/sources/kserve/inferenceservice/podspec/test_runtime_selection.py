"""Which runtime is chosen."""

from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.snapshot import Reader
from ingressctl.core.store.object_store import ObjectStore
from ingressctl.sources.kserve.common import default_runtimes
from ingressctl.sources.kserve.inferenceservice.errors import ModelError
from ingressctl.sources.kserve.inferenceservice.podspec import runtime_selection
from ingressctl.sources.kserve.inferenceservice.podspec.runtime_selection import RuntimeRequirements
from tests.cases import comparison, select_stage
from tests.unit.sources.kserve.inferenceservice import builders

SERVICE = Ref("serving.kserve.io", "InferenceService", "team-a", "iris")
PLAIN = RuntimeRequirements("sklearn", None, None, workers=False)

PROTOCOLS = st.lists(st.sampled_from(["v1", "v2", "grpc-v1", "grpc-v2"]), unique=True, max_size=3)
FORMATS = st.lists(
    st.fixed_dictionaries(
        {"name": st.sampled_from(["sklearn", "xgboost"]), "version": st.sampled_from(["0", "1"])},
        optional={"autoSelect": st.booleans(), "priority": st.integers(1, 3)},
    ),
    max_size=3,
)


@st.composite
def catalogues(draw: st.DrawFn) -> list[Raw]:
    """Runtimes of both scopes, of few names, times and priorities, so that ties are common."""
    found: dict[tuple[str, str], Raw] = {}
    for _ in range(draw(st.integers(0, 6))):
        name, own = draw(st.sampled_from("abc")), draw(st.booleans())
        obj: dict[str, Any] = dict(
            builders.runtime(name, *draw(FORMATS), protocolVersions=draw(PROTOCOLS))
        )
        second = draw(st.integers(0, 1))
        meta = {"name": name, "creationTimestamp": f"2026-01-01T00:00:0{second}Z"}
        if own:
            obj["kind"] = "ServingRuntime"
            meta["namespace"] = "team-a"
        found[obj["kind"], name] = {**obj, "metadata": meta}
    return list(found.values())


WANTED = st.builds(
    RuntimeRequirements,
    st.just("sklearn"),
    st.sampled_from([None, "0", "1"]),
    st.sampled_from([None, "v1", "v2"]),
    st.just(False),
)


def chosen(objects: list[Raw], wanted: RuntimeRequirements, compat: str = "kserve") -> Any:
    reads = builders.reads(objects, builders.settings(compat))
    try:
        choice = runtime_selection.choose(
            wanted, name=None, service=SERVICE, serving=None, reader=reads
        )
    except ModelError as fault:
        return str(fault)
    return choice.serves.ref


@pytest.mark.slow
@given(
    catalogues(), WANTED, st.randoms(use_true_random=False), st.sampled_from(["kserve", "better"])
)
def test_the_choice_does_not_depend_on_the_order_of_objects(
    objects: list[Raw], wanted: RuntimeRequirements, random: Any, compat: str
) -> None:
    shuffled = list(objects)
    random.shuffle(shuffled)
    assert chosen(shuffled, wanted, compat) == chosen(objects, wanted, compat)


@given(catalogues(), WANTED)
def test_a_chosen_runtime_passes_the_check_of_a_named_one(
    objects: list[Raw], wanted: RuntimeRequirements
) -> None:
    ref = chosen(objects, wanted)
    if isinstance(ref, str):
        return
    obj = next(obj for obj in objects if runtime_selection.ref_of(obj) == ref)
    runtime_selection.check(runtime_selection.parse(obj), wanted)


@given(catalogues(), WANTED)
def test_a_runtime_of_the_namespace_comes_first(
    objects: list[Raw], wanted: RuntimeRequirements
) -> None:
    found = runtime_selection.list_candidates(wanted, SERVICE, builders.reads(objects))
    scopes = [runtime.ref.kind for runtime in found]
    assert scopes == sorted(scopes, reverse=True)


def test_serving_runtime_is_kept_while_it_matches() -> None:
    """Without the switch, a runtime with a higher priority takes over."""
    old = builders.runtime("old", {**builders.SKLEARN, "priority": 1})
    new = builders.runtime("new", {**builders.SKLEARN, "priority": 2})
    serving = Ref(*runtime_selection.CLUSTER, "", "old")

    def under(compat: str) -> runtime_selection.RuntimeChoice:
        reads = builders.reads([old, new], builders.settings(compat))
        return runtime_selection.choose(
            PLAIN, name=None, service=SERVICE, serving=serving, reader=reads
        )

    kept = under("better")
    assert (kept.serves.ref.name, kept.better and kept.better.ref.name) == ("old", "new")
    assert under("kserve").serves.ref.name == "new"


def test_pod_and_annotations_from_one_object() -> None:
    """A namespaced runtime with the same name is ignored if it is not a candidate."""
    cluster = builders.runtime("rt", builders.SKLEARN)
    own = dict(builders.runtime("rt", builders.XGBOOST), kind="ServingRuntime")
    own["metadata"] = {"name": "rt", "namespace": "team-a"}

    def named(compat: str) -> Ref:
        reads = builders.reads([cluster, own], builders.settings(compat))
        choice = runtime_selection.choose(
            PLAIN, name=None, service=SERVICE, serving=None, reader=reads
        )
        assert choice.serves.ref.kind == "ClusterServingRuntime"
        return choice.named.ref

    assert named("better").kind == "ClusterServingRuntime"
    assert named("better,-R6").kind == "ServingRuntime"


def test_priority_of_the_entry_that_matches() -> None:
    """KServe uses the first entry with the format's name."""
    foreign = builders.runtime(
        "a", {**builders.SKLEARN, "version": "0", "priority": 9}, builders.SKLEARN
    )
    honest = builders.runtime("b", {**builders.SKLEARN, "priority": 2})
    wanted = PLAIN._replace(version="1")
    assert chosen([foreign, honest], wanted, "kserve").name == "a"
    assert chosen([foreign, honest], wanted, "kserve,+R5").name == "b"


def test_shipped_runtimes_are_those_that_kserve_installs() -> None:
    recorded = {obj["metadata"]["name"]: obj for obj in installed()}
    ours = {obj["metadata"]["name"]: obj for obj in default_runtimes.list_runtimes(None)}
    assert ours.keys() == recorded.keys()
    for name, obj in ours.items():
        mine, theirs = runtime_selection.parse(obj), runtime_selection.parse(recorded[name])
        assert set(mine.formats) == set(theirs.formats), name
        assert mine.protocols == theirs.protocols, name
        assert (mine.multi_model, mine.workers) == (theirs.multi_model, theirs.workers), name
        assert mine.annotations == theirs.annotations, name


def installed() -> list[dict[str, Any]]:
    return comparison.parse_documents(select_stage.SHIPPED.read_text())


@pytest.mark.parametrize(("assume", "found"), [("ready", True), ("observed", False)])
def test_shipped_runtimes_are_taken_only_where_files_are_assumed_ready(
    assume: str, found: bool
) -> None:
    reads = builders.reads([], builders.settings("better", assume=assume))
    assert bool(runtime_selection.list_candidates(PLAIN, SERVICE, reads)) is found


def test_cached_selection_records_lookups_for_every_reader() -> None:
    """A runtime made later must wake services that shared a derived choice."""
    first = builders.reads([builders.runtime("a", builders.SKLEARN)])
    second = Reader(first.snapshot, first.settings, providers={})
    for reads in (first, second):
        runtime_selection.list_candidates(PLAIN, SERVICE, reads)
    assert first.lookups == second.lookups
    kinds = {lookup.scope[:2] for lookup in second.lookups if lookup.what == "list"}
    assert kinds == {runtime_selection.NAMESPACED, runtime_selection.CLUSTER}


def test_cluster_runtimes_are_parsed_once_and_edits_requeue_all_namespaces() -> None:
    store, settings = ObjectStore(builders.settings()), builders.settings()
    services = (SERVICE, SERVICE._replace(namespace="team-b"))

    def candidates(service: Ref) -> tuple[runtime_selection.ServingRuntime, ...]:
        reads = Reader(store, settings, providers={})
        found = runtime_selection.list_candidates(PLAIN, service, reads)
        store.record_lookups(service, reads.lookups)
        return found

    runtime = builders.runtime("one", {"name": "sklearn", "autoSelect": True})
    store.apply_changes([(ref_of(runtime), runtime)])
    (first,), (second,) = map(candidates, services)
    assert first is second
    assert store.apply_changes([(ref_of(runtime), builders.runtime("one"))]) == set(services)
    assert not any(map(candidates, services))
