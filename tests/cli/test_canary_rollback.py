"""Which model `canary abort` and a revert give the traffic to, in Knative mode beside KServe."""

import json

import pytest
import yaml

from ingressctl.api.knative import keys
from ingressctl.api.kserve.inferenceservices import SOURCE_URI_ANNOTATION
from tests import tiers
from tests.builders import inference_service
from tests.cli.cli_runner import run


def build_service(model, percent, **numbers):
    """Return a service whose status has the revision numbers, such as ``latestReady=2``."""
    predictor = {"model": {"modelFormat": {"name": "sklearn"}, "storageUri": f"gs://{model}"}}
    if percent is not None:
        predictor["canaryTrafficPercent"] = percent
    service = inference_service(
        {"predictor": predictor},
        name="m",
        namespace="a",
        annotations={"serving.kserve.io/deploymentMode": "Knative"},
    )
    if numbers:
        status = {f"{key}Revision": f"m-predictor-{value:05}" for key, value in numbers.items()}
        service["status"] = {"components": {"predictor": status}}
    return service


def build_revision(number, model, retired=None):
    """Return a revision that was created at the hour `number`, and left the route at `retired`."""
    return {
        "apiVersion": "serving.knative.dev/v1",
        "kind": "Revision",
        "metadata": {
            "name": f"m-predictor-{number:05}",
            "namespace": "a",
            "creationTimestamp": f"2026-01-01T0{number}:00:00Z",
            "labels": {
                keys.CONFIGURATION: "m-predictor",
                keys.CONFIGURATION_GENERATION: str(number),
                keys.ROUTING_STATE: "reserve" if retired else "active",
            },
            "annotations": {
                SOURCE_URI_ANNOTATION: f"gs://{model}",
                keys.ROUTING_STATE_MODIFIED: f"2026-01-01T{retired or '00:00'}:00Z",
            },
        },
        "spec": {"containers": [{"image": "sklearn"}]},
    }


def build_history(model, percent, retired, **numbers):
    """Return a service whose third revision is starting, while the second counts as rolled out."""
    status = {"previousRolledout": 1, "latestRolledout": 2, "latestReady": 2, "latestCreated": 3}
    return [
        build_service(model, percent, **(status | numbers)),
        build_revision(1, "v1", retired),
        build_revision(2, "v2"),
        build_revision(3, model),
    ]


@pytest.fixture
def canary(tmp_path):
    def edit(objects, words, setup="beside"):
        path, text = tmp_path / "m.yaml", yaml.safe_dump_all(objects)
        path.write_text(text)
        done = run("canary", "m", *words.split(), "-f", path, "--setup", setup)
        assert done.code == 0 or path.read_text() == text
        return done

    return edit


@pytest.mark.parametrize(("model", "percent"), [("v3", 30), ("v3", None), ("v1", 30)])
def test_abort_names_a_promoted_revision(canary, model, percent):
    done = canary(build_history(model, percent, "02:30"), "abort -o json")
    assert json.loads(done.out)["returnsTo"] == ["m-predictor-00002 (gs://v2)"]


@pytest.mark.parametrize(
    ("model", "percent", "retired"),
    tiers.sample(
        [("v1", None, "03:00"), ("v3", None, "03:01"), ("v1", 0, "03:00"), ("v1", None, None)], 2
    ),
    ids=["revert", "fixed model", "already pinned", "labels lag"],
)
def test_abort_refuses_an_abandoned_revision(canary, model, percent, retired):
    history = build_history(model, percent, retired)
    done = canary(history, "abort")
    assert done.code == 2
    assert "abandoned revision m-predictor-00002 (gs://v2)" in done.err
    forced = canary(history, "set latest=0")
    assert forced.code == 0
    assert "abandoned revision" in forced.err


@pytest.mark.parametrize(("model", "shortcut", "code"), [("v1", "Accepted", 2), ("v3", "", 0)])
def test_abort_does_not_undo_a_revert_under_a_plan(canary, model, shortcut, code):
    numbers = {"previousRolledout": 2, "latestRolledout": 3, "latestReady": 3}
    service, *revisions = build_history(model, None, "02:30", **numbers)
    progress = {"canary": "predictor", "phase": "Succeeded", "step": 1, "steps": 1, "weight": 100}
    service["metadata"]["annotations"]["ingressctl.dev/rollout"] = "steps: [{weight: 100}]"
    service["status"]["annotations"] = {
        "ingressctl.dev/rollout-progress": json.dumps({**progress, "shortcut": shortcut})
    }
    done = canary([service, *revisions], "abort")
    assert done.code == code, done.err
    assert ("no rollout to abort" in done.err) == bool(code)


@pytest.mark.parametrize(("retired", "is_suggested"), [("02:30", True), ("03:00", False)])
def test_only_a_promoted_revision_is_suggested(canary, retired, is_suggested):
    numbers = {"previousRolledout": 2, "latestRolledout": 3, "latestReady": 3}
    done = canary(build_history("v1", None, retired, **numbers), "abort")
    assert ("set latest=0" in done.err) == is_suggested


def test_abort_fails_without_an_earlier_revision(canary):
    service = build_service("bad", 0, latestRolledout=1, latestReady=1, latestCreated=1)
    done = canary([service], "abort")
    assert (done.code, done.out) == (2, "")
    assert "no earlier revision" in done.err


def test_abort_says_that_a_manifest_has_no_revisions(canary):
    assert "--against cluster" in canary([build_service("v2", 10)], "abort").err


@pytest.mark.parametrize("words", ["promote", "set 50"])
def test_the_share_cannot_rise_before_the_restored_model_is_ready(canary, words):
    history = build_history("v1", 0, None, latestRolledout=1)
    done = canary(history, words, "kserve")
    assert done.code == 2
    assert "abandoned revision m-predictor-00002" in done.err
    assert "has no traffic yet" in canary(history, words).err  # the webhook holds it


@pytest.mark.parametrize("command", tiers.sample(["check", "preview"]))
@pytest.mark.parametrize(
    ("before", "after", "is_reported"),
    tiers.sample(
        [
            (("v2", 0), ("v1", None), True),
            (("v2", 10), ("v3", 50), True),
            (("v2", 10), ("v1", 0), False),
            (("v1", 0), ("v1", None), False),
            (("v1", None), ("v2", None), False),
        ],
        2,
    ),
)
def test_an_unsafe_revert_is_reported_against_files(tmp_path, command, before, after, is_reported):
    for name, version in (("before", before), ("after", after)):
        (tmp_path / name).mkdir()
        (tmp_path / name / "m.yaml").write_text(yaml.safe_dump(build_service(*version)))
    files = ("-f", tmp_path / "after", "--against", tmp_path / "before")
    for setup in ("kserve", "beside", "rollouts"):  # beside KServe, the webhook holds the traffic
        done = run(command, *files, "--setup", setup)
        assert ("IC7290" in done.out + done.err) == (is_reported and setup == "kserve")
