"""Beside the real KServe, no edit goes worse than with KServe alone, and `preview` warns of losses.

These tests need KServe's programs and manifests; see `e2e.addons.kserve`.
"""

from concurrent.futures import ThreadPoolExecutor

import pytest

from e2e.addons import chart, kserve
from e2e.bed import bed as beds
from e2e.history import kserve_cluster, load
from e2e.history.kserve_runner import (
    AloneHistory,
    BesideHistory,
    KServeService,
    PredictedHistory,
    classify,
)
from e2e.history.service import MODES
from e2e.terminal import Terminal
from ingressctl.api.formats.mappings import omit_keys

PARTS = (beds.CONTROLLERS,)
EDITS = {
    "Standard": {
        "add a canary at 0%": {"latest": 2, "canary_name": "blue"},
        "change its model and weight": {"latest": 3, "percent": 20},
        "promote by name": {"stable": 3, "percent": 0, "name": "blue", "canary_name": ""},
        "revert": {"stable": 1, "percent": 20, "name": "", "canary_name": "blue"},
        "promote": {"stable": 3, "percent": 0, "canary_name": ""},
        "rename": {"stable": 4, "latest": 4, "name": "green"},
        "add a transformer": {"has_transformer": True},
        "remove the transformer": {"has_transformer": False},
        "make it private": {"is_private": True},
    },
    "Knative": {
        "add a canary": {"latest": 2, "percent": 20},
        "raise the weight": {"percent": 80},
        "promote": {"stable": 2, "percent": 0},
        "add another canary": {"latest": 3, "percent": 20},
        "abort": {"percent": 0},
        "revert": {"latest": 2},
        "make it private": {"is_private": True},
        "make it public": {"is_private": False},
        "add a transformer": {"has_transformer": True},
        "remove the transformer": {"has_transformer": False},
    },
}
PREDICTED_EDITS = {**EDITS, "Standard": omit_keys(EDITS["Standard"], "make it private")}
"""KServe alone leaves a Standard-mode service public, so `preview` fails that edit (IC7409)."""
RACES = {("Standard", "promote by name"), ("Standard", "promote")}
"""KServe deletes a Service that has traffic. One run of KServe alone can miss that short outage."""
WRONG_MODEL_WARNINGS = {"IC7290", "IC7402"}
OUTAGE_WARNINGS = {"IC7401", "IC7403"}
WARNINGS_BY_URL = {"graph": {"IC7401", "IC7404"}, "tag": {*OUTAGE_WARNINGS, "IC7410"}}


@pytest.fixture(scope="module")
def images():
    return kserve.list_images()


@pytest.fixture(scope="module")
def run(bed, pods):
    """Provide a function that runs the modes at once, and returns a future for each."""
    kserve_cluster.install(bed)
    shell = Terminal(bed)

    def run(history_class, name, edits=EDITS):
        futures = {}
        with ThreadPoolExecutor(len(MODES)) as pool:
            for mode in MODES:
                service = KServeService(kserve_cluster.INSTALLATION, mode, f"{name}-{mode.lower()}")
                history = history_class(bed, shell, service)
                futures[mode] = pool.submit(history.run_edits, edits[mode])
        return futures

    return run


@pytest.fixture(scope="module")
def alone(run):
    return run(AloneHistory, "alone")


@pytest.fixture(scope="module")
def predicted(run):
    return run(PredictedHistory, "predicted", PREDICTED_EDITS)


@pytest.fixture(scope="module")
def beside(bed, run, alone, predicted):
    """The take-over is not undone, so the runs without ingressctl come first."""
    kserve_cluster.take_over(bed)
    return run(BesideHistory, "beside")


def list_fitting_warnings(failure):
    if failure.response.pod:
        return WRONG_MODEL_WARNINGS
    return WARNINGS_BY_URL.get(failure.url.kind, OUTAGE_WARNINGS)


def is_short_outage(failures):
    """Return whether all are server errors, within two ticks of a clock with whole seconds."""
    is_outage = all(failure.response.status >= 500 for failure in failures)
    return is_outage and len({failure.time for failure in failures}) <= 2


@pytest.mark.parametrize("mode", MODES)
def test_preview_predicts_the_routes_of_kserve_alone(predicted, mode):
    """The history fails at the first step whose backends or shares differ from the preview."""
    assert predicted[mode].result().keys() >= PREDICTED_EDITS[mode].keys()


@pytest.mark.parametrize("mode", MODES)
def test_no_step_loses_requests_that_kserve_alone_serves(alone, beside, mode):
    yardstick, worse = alone[mode].result(), []
    for step, result in beside[mode].result().items():
        known = set(map(classify, yardstick[step].failures)) if step in yardstick else ()
        extra = [failure for failure in result.failures if classify(failure) not in known]
        if not ((mode, step) in RACES and is_short_outage(extra)):
            worse += extra
    assert not worse, "\n".join(load.summarize(worse))


@pytest.mark.parametrize("mode", MODES)
def test_preview_warned_of_each_loss(beside, mode):
    unannounced = [
        failure
        for result in beside[mode].result().values()
        for failure in result.failures
        if result.warnings.isdisjoint(list_fitting_warnings(failure))
    ]
    assert not unannounced, "\n".join(load.summarize(unannounced))


@pytest.mark.parametrize("mode", MODES)
def test_no_loss_outlasts_its_step(beside, mode):
    failures = [failure for result in beside[mode].result().values() for failure in result.failures]
    lasting = [failure for failure in failures if failure.steps.startswith("after ")]
    assert not lasting, "\n".join(load.summarize(lasting))


def test_the_controller_logged_no_traceback(bed, beside):
    chart.check_controller_logs(bed)
