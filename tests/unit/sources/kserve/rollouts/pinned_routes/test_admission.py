"""The edits that the webhook refuses for a service whose Route is pinned."""

import copy

import pytest

from ingressctl.api import backups
from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve import rollout_holds, rollouts
from ingressctl.api.kserve.inferenceservices import STOP_ANNOTATION
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION, Observed
from ingressctl.api.records import replace
from ingressctl.reconcile.admission import decisions
from ingressctl.sources.kserve.inferenceservice.views import DISABLE_AUTO_UPDATE
from ingressctl.sources.kserve.rollouts.pinned_routes import admission
from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.sources.kserve.rollouts.knative_objects import (
    PLAN,
    SETTINGS,
    Service,
)
from tests.unit.sources.kserve.rollouts.standard_objects import SERVING

REFUSED = ["IC7215"]
PLANNED = {PLAN_ANNOTATION: PLAN}
STOPPED = {**PLANNED, STOP_ANNOTATION: "true"}


def list_errors(obj, old, reader):
    return decisions.review_rollout(obj, old, reader).errors


def review(service, annotations, image):
    obj = copy.deepcopy(service.obj)
    obj["metadata"]["annotations"] = annotations
    obj["spec"]["predictor"]["containers"][0]["image"] = image
    reader = service.build_reader()
    return [finding.code for finding in list_errors(obj, service.obj, reader)]


@pytest.mark.parametrize("annotations", [STOPPED, {}], ids=["stop", "no plan"])
@pytest.mark.parametrize(
    ("stored", "applied", "codes"),
    [("v1", "v1", []), ("v1", "v2", REFUSED), ("v2", "v2", REFUSED), ("v2", "v1", REFUSED)],
)
def test_a_pin_may_end_only_while_the_accepted_model_serves(annotations, stored, applied, codes):
    service = Service(predictor="v1")
    service.commit(predictor=stored)
    service.settle()
    is_return = (stored, applied) == ("v2", "v1") and not annotations  # the pin outlasts it
    assert review(service, annotations, applied) == ([] if is_return else codes)
    assert review(service, PLANNED, applied) == []


@pytest.mark.parametrize(
    ("skip", "codes"), [("", REFUSED), ("skip: INC-1", REFUSED), ("skip: INC-2", [])]
)
def test_only_an_unused_skip_admits_a_new_model_with_a_stop(skip, codes):
    service = Service(predictor="v1")
    service.edit("skip: INC-1")
    service.settle()
    service.obj["metadata"]["annotations"] = dict(PLANNED)
    service.settle()
    assert review(service, {**STOPPED, PLAN_ANNOTATION: PLAN + skip}, "v2") == codes


SKIPPED = {PLAN_ANNOTATION: PLAN + "skip: INC-1"}
INVALID = {PLAN_ANNOTATION: "steps: []"}
HAS_REVISION = {"components": {"predictor": {"latestReadyRevision": "v1"}}}


def build(annotations, image="v1", status=None, percent=None, stamp=""):
    obj = builders.service(
        {"predictor": {"containers": [{"image": image}]}}, annotations=annotations
    )
    return rollout_holds.with_hold({**obj, "status": status or {}}, "predictor", percent, stamp)


def build_reader():
    return builders.reads([builders.config("Knative")], SETTINGS)


@pytest.mark.parametrize(
    ("old", "new", "text"),
    [
        (build(STOPPED), build(STOPPED, "v2"), "resume the service first"),
        (build(STOPPED), build(PLANNED, "v2"), "resume the service first"),
        (build(STOPPED | SKIPPED), build(SKIPPED, "v2"), "resume the service first"),
        (build(STOPPED | SKIPPED), build(PLANNED, "v2"), "resume the service first"),
        (
            build({}, status=HAS_REVISION),
            build(PLANNED, "v2"),
            "add the plan in a commit of its own",
        ),
        (
            build({}, status=HAS_REVISION),
            build(SKIPPED, "v2"),
            "add the plan in a commit of its own",
        ),
        (build(PLANNED, status=HAS_REVISION), build(PLANNED, "v2"), "try again"),
        (None, build(INVALID), "invalid rollout plan"),
        (build({}), build(INVALID), "invalid rollout plan"),
        (build(PLANNED), build(INVALID), "invalid rollout plan"),
        (
            build(PLANNED),
            build(PLANNED | {"ingressctl.dev/weights": "external"}),
            "another controller",
        ),
        (build({}), {**build(PLANNED), "spec": {"predictor": 1}}, "cannot be read"),
    ],
)
def test_a_refusal_names_its_cause_or_its_remedy(old, new, text):
    admitted, _ = admission.mutate(new, old, build_reader())
    (finding,) = list_errors(admitted, old, build_reader())
    assert text in str(finding.args)


@pytest.mark.parametrize(
    ("old", "new"),
    [
        pytest.param(None, build(PLANNED), id="a new service"),
        pytest.param(build(STOPPED), build(PLANNED), id="resuming"),
        pytest.param(
            build(PLANNED), {**build(PLANNED), "spec": {"predictor": 1}}, id="the pin stays"
        ),
        pytest.param(build(STOPPED), build(SKIPPED, "v2"), id="resuming with a skip"),
        pytest.param(
            build({STOP_ANNOTATION: "true"}), build(PLANNED, "v2"), id="stopped without a plan"
        ),
        pytest.param(build({}, status=HAS_REVISION), build(PLANNED), id="only the plan"),
        pytest.param(build({}), build(PLANNED, "v2"), id="nothing serves yet"),
        pytest.param(build(PLANNED), build({}, "v2"), id="no stable revision"),
        pytest.param(build(INVALID), build(INVALID, "v2"), id="already invalid"),
        pytest.param(
            build(PLANNED, "v1", HAS_REVISION, 0, "a"), build(PLANNED, "v2"), id="held by 0.8.0"
        ),
    ],
)
def test_an_edit_that_releases_nothing_is_admitted(old, new):
    assert list(list_errors(new, old, build_reader())) == []


@pytest.mark.parametrize(
    ("patch", "codes"),
    [({"minReplicas": 2}, []), ({"model": {"storageUri": "s3://bucket/new"}}, REFUSED)],
)
def test_without_a_runtime_the_spec_identifies_the_model(patch, codes):
    old = builders.service({"predictor": {"model": builders.model()}}, annotations=STOPPED)
    new = apply_merge_patch(old, {"spec": {"predictor": patch}})
    assert [finding.code for finding in list_errors(new, old, build_reader())] == codes


@pytest.mark.parametrize(
    ("old", "new", "codes"),
    [
        (None, build(PLANNED), []),
        (None, build(PLANNED, percent=0), ["IC7216"]),
        (None, build({}, percent=10), []),
        (None, build(PLANNED, percent=0, stamp="a"), []),
        (build(PLANNED, percent=10), build(PLANNED, percent=10), []),
        (build(PLANNED, percent=10), build(PLANNED), []),
        (build(PLANNED, percent=10, stamp="a"), build(PLANNED, percent=0), []),
        (build(PLANNED, percent=10, stamp="a"), build(PLANNED, percent=20), ["IC7216"]),
        (None, build(PLANNED, status=rollouts.with_progress({}, SERVING)), ["IC7210"]),
        (build(PLANNED), build(PLANNED, status=rollouts.with_progress({}, SERVING)), []),
        (
            None,
            apply_merge_patch(
                build(PLANNED), {"metadata": {"labels": {backups.RESTORE_LABEL: "a"}}}
            ),
            ["IC7210"],
        ),
        (None, build(PLANNED | {DISABLE_AUTO_UPDATE: "true"}), ["IC7201"]),
    ],
)
def test_a_field_or_a_plan_without_effect_draws_a_warning(old, new, codes):
    assert [finding.code for finding in admission.mutate(new, old, build_reader())[1]] == codes


@pytest.mark.parametrize(
    ("stored", "annotations", "image", "given", "expected"),
    [
        (50, PLANNED, "v1", None, (50, "a")),
        (50, PLANNED, "v2", None, (0, "")),
        (50, {}, "v1", 50, (None, "")),
        (50, {}, "v1", 20, (20, "")),
        (None, {}, "v1", 20, (20, "")),
        (None, PLANNED, "v1", 20, (20, "a")),
        (None, PLANNED, "v2", 20, (20, "")),
    ],
)
def test_the_hold_of_0_8_0_is_kept_while_it_is_needed(stored, annotations, image, given, expected):
    old, new = build(PLANNED, percent=stored, stamp="a"), build(annotations, image, percent=given)
    obj, _ = admission.mutate(new, old, build_reader())
    assert obj == rollout_holds.with_hold(new, "predictor", *expected)


def test_a_users_own_percentage_outlasts_the_plan():
    progress = replace(SERVING, canary="predictor", kserve=Observed(edit="1"))
    old = build(PLANNED, status=rollouts.with_progress({}, progress), percent=20, stamp="a")
    assert admission.mutate(build({}, percent=20, stamp="a"), old, build_reader())[0] == build(
        {}, percent=20
    )


@pytest.mark.parametrize(
    ("annotations", "patch", "codes"),
    [
        ({}, {"metadata": {"annotations": None}}, REFUSED),
        ({}, {"metadata": {"annotations": None}, "spec": {"transformer": None}}, []),
        ({}, {"metadata": {"annotations": PLANNED}}, REFUSED),
        ({STOP_ANNOTATION: "true"}, {}, []),
    ],
)
def test_an_unaccepted_component_may_be_removed_or_stay_stopped(annotations, patch, codes):
    service = Service(predictor="v1", transformer="t1")
    service.commit("canary: transformer", transformer="t2")
    service.settle()
    service.annotate(annotations)
    findings = list_errors(apply_merge_patch(service.obj, patch), service.obj, build_reader())
    assert [finding.code for finding in findings] == codes


def test_a_pinned_service_that_serves_may_get_a_new_model():
    service = Service(predictor="v1")
    service.patch(status=HAS_REVISION)
    assert review(service, PLANNED, "v2") == []


def test_naming_the_selected_runtime_is_no_new_model():
    old = builders.service({"predictor": {"model": builders.model()}}, annotations=STOPPED)
    new = apply_merge_patch(old, {"spec": {"predictor": {"model": {"runtime": "sklearn"}}}})
    reader = builders.reads(
        [builders.config("Knative"), builders.runtime("sklearn", builders.SKLEARN)], SETTINGS
    )
    assert list(list_errors(new, old, reader)) == []


def test_a_hold_without_a_stamp_is_kept_too():
    progress = replace(SERVING, canary="predictor", kserve=Observed(has_hold=True))
    old = build(PLANNED, status=rollouts.with_progress({}, progress), percent=20)
    assert admission.mutate(build(PLANNED), old, build_reader())[0] == build(PLANNED, percent=20)
