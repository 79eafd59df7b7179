"""Which models of a Standard-mode predictor are accepted, and which have bypassed the plan."""

import pytest

from ingressctl.api.kserve import rollout_plans, rollouts
from ingressctl.api.kserve.model_records import MAX_ENTRIES, ModelRecord, Rejection
from ingressctl.api.kserve.rollouts import MODELS_ANNOTATION, PROGRESS_ANNOTATION
from ingressctl.api.records import replace
from ingressctl.api.refs import ref_of
from ingressctl.sources.kserve.rollouts import acceptance, model_identity
from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.sources.kserve.rollouts.knative_objects import REJECTED
from tests.unit.sources.kserve.rollouts.managed_objects import ManagedService
from tests.unit.sources.kserve.rollouts.model_records import rename_models
from tests.unit.sources.kserve.rollouts.standard_objects import (
    AVAILABLE,
    SERVING,
    STABLE,
    STEPS,
    UNAVAILABLE,
    build_scope,
    build_service,
)

EARLIER = ModelRecord(("earlier.model",))
BYPASS = ["IC7210"]


@pytest.fixture
def model():
    return model_identity.identify_component(build_scope(build_service()), "predictor")


def load(progress, record, plan="", status=AVAILABLE):
    """Return the updated record, and the codes of the findings."""
    deployment = builders.owned("Deployment", STABLE, status)
    scope = build_scope(build_service(progress, record), deployment)
    history = acceptance.load_history(scope, rollout_plans.parse(STEPS + plan))
    return history.record, [finding.code for finding in acceptance.check(scope, history, None)]


@pytest.mark.parametrize(
    ("changes", "is_accepted"),
    [
        ({}, True),
        ({"phase": "Succeeded"}, True),
        ({"held": True, "weight": 0}, False),
        ({"phase": "RolledBack", "weight": 0}, False),
        ({"phase": "Succeeded", "weight": 100, "shortcut": "Unchecked"}, False),
        ({"model": "another.model"}, False),
    ],
)
def test_a_promotion_accepts_only_a_model_that_has_reached_its_steps(model, changes, is_accepted):
    record, codes = load(replace(SERVING, **{"model": model, **changes}), EARLIER)
    assert (model in record.accepted, codes) == (is_accepted, [] if is_accepted else BYPASS)


@pytest.mark.parametrize(("status", "is_accepted"), [(AVAILABLE, True), (UNAVAILABLE, False)])
def test_the_first_model_is_accepted_once_it_has_served(model, status, is_accepted):
    record, codes = load(None, None, status=status)
    assert (model in record.accepted, codes) == (is_accepted, [])


@pytest.mark.parametrize(
    ("stored", "is_accepted"),
    [
        pytest.param(EARLIER, True, id="first value"),
        pytest.param(EARLIER.use_skip("INC-1"), True, id="new value"),
        pytest.param(EARLIER.use_skip("INC-2").use_skip("INC-3"), False, id="used value"),
        pytest.param(None, False, id="lost record"),
    ],
)
def test_each_value_of_skip_accepts_one_model(model, stored, is_accepted):
    record, _ = load(None, stored, "skip: INC-2", UNAVAILABLE)
    assert (model in record.accepted, record.skips.count("INC-2")) == (is_accepted, 1)


def test_canaries_do_not_push_the_stable_model_out_of_the_record(model):
    record = ModelRecord((model,))
    for number in range(MAX_ENTRIES):
        progress = replace(SERVING, phase="Succeeded", weight=100, model=f"canary.{number}")
        record, codes = load(progress, record)
    assert (model in record.accepted, codes) == (True, [])


@pytest.mark.parametrize(("mode", "component"), [("Standard", "canary"), ("Knative", "predictor")])
def test_an_entry_of_0_7_0_stands_for_the_model_in_the_manifest(mode, component):
    service = ManagedService(mode, predictor="v1")
    service.commit(**{component: "v2"})
    service.store(**REJECTED)
    service.reconcile()
    record = service.record
    old = rename_models(record, lambda model: rollouts.split_model(model)[0])
    service.patch(
        status={"annotations": {PROGRESS_ANNOTATION: None, MODELS_ANNOTATION: old.encode()}}
    )
    service.reconcile()
    assert (service.progress.stage, service.warnings) == ("RolledBack", [])
    assert service.record.rejected == record.rejected


@pytest.mark.parametrize(
    ("mode", "canary", "component"),
    [("Standard", "next", "predictor"), ("Knative", "transformer", "transformer")],
)
def test_a_skip_accepts_the_predictor_or_the_planned_knative_component(mode, canary, component):
    obj = build_service(None, EARLIER)
    obj["spec"]["transformer"] = {"containers": [{"image": "t1"}]}
    scope = replace(build_scope(obj), mode=mode)
    history = acceptance.load_history(
        scope, rollout_plans.parse(f"{STEPS}canary: {canary}\nskip: INC-1")
    )
    assert history.record.accepted[1:] == (model_identity.identify_component(scope, component),)


def test_a_skip_is_not_used_up_while_the_runtime_is_unknown():
    obj = {**build_service(None, EARLIER), "spec": {"predictor": {"model": builders.model()}}}
    assert (
        acceptance.load_history(build_scope(obj), rollout_plans.parse(STEPS + "skip: INC-1")).record
        == EARLIER
    )


@pytest.mark.parametrize("record", [None, ModelRecord(), EARLIER])
def test_files_are_assumed_to_have_served_their_first_or_promoted_model(model, record):
    obj = build_service(
        replace(SERVING, model=model, held=True) if record == EARLIER else None, record
    )
    scope = build_scope(obj, fresh=frozenset({ref_of(obj)}))
    assert model in acceptance.load_history(scope, rollout_plans.parse(STEPS)).record.accepted


def test_a_bypass_is_reported_before_its_pods_start():
    assert load(None, EARLIER, status=UNAVAILABLE) == (EARLIER, BYPASS)


def test_an_entry_of_0_7_0_in_both_lists_accepts_the_stable_model(model):
    prefix, _ = rollouts.split_model(model)
    rejected = (Rejection(prefix, 1, "wrong"),)
    record, codes = load(None, ModelRecord(("earlier.model", prefix), rejected))
    assert (record, codes) == (ModelRecord(("earlier.model", model), rejected), [])
