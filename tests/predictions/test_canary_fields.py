"""From 0.21, KServe rejects a canary without a model name unless its webhook changes something."""

import json
import re
from pathlib import Path

import pytest
import yaml

from ingressctl.api.admission import canary_fields
from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.plan.manifests import last_applied
from tests import builders
from tests.cli.cli_runner import run
from tests.cli.conftest import alone  # noqa: F401
from tests.predictions.releases import MODE, MODEL, config, service, write

ROOT = Path(__file__).parents[2]
NEXT = {**MODEL, "storageUri": "s3://m/2"}
RESOURCES = {key: {"cpu": "1", "memory": "1Gi"} for key in ("requests", "limits")}
BARE = {"name": "kserve-container", "image": "prepare:1"}
SIZED = {**BARE, "resources": RESOURCES}
NAME = "spec.canary[0].predictor.model.name"


@pytest.fixture(autouse=True)
def _in_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def build(blue=None, percent=20, mode="Standard", annotations=None, **spec):
    canary = {"name": "blue", **(blue or {"model": NEXT})}
    obj = service(mode, annotations, canary=[{"trafficPercent": percent, "predictor": canary}])
    return apply_merge_patch(obj, {"spec": spec})


def check(new, old=None, flags="--setup kserve --kserve-release 0.21"):
    """Return the paths that are rejected, and those that the next apply will be rejected for."""
    settings = [config("Standard", enableGatewayApi=True), builders.runtime()]
    write(Path("new.json"), [*settings, new])
    write(Path("old.json"), [*settings, *([old] if old else [])])
    result = run("check", "-f", "new.json", "--against", "old.json", "-ojson", *flags.split())
    found = json.loads(result.out)["introduced"]
    return tuple(
        sorted({item["path"] for item in found if item["code"] == code})
        for code in ("IC1302", "IC7455")
    )


def store(obj):
    """Return a service as a cluster has it after `kubectl apply`."""
    annotations = {"modelFormat": "sklearn", last_applied.ANNOTATION: json.dumps(obj)}
    patch = {"metadata": {"uid": "m", "annotations": annotations}}
    return apply_merge_patch(canary_fields.complete_like_kserve(obj), patch)


@pytest.mark.parametrize("as_baseline", [dict, store], ids=["file", "dump"])
@pytest.mark.parametrize(
    ("fields", "is_rejected"),
    [
        ({}, True),
        ({"transformer": {"containers": [SIZED]}}, True),
        ({"transformer": {"containers": [BARE]}}, False),
        ({"transformer": {"containers": [{**SIZED, "name": "prepare"}]}}, False),
        ({"predictor": {"model": None, "sklearn": {"storageUri": "s3://m/1"}}}, False),
        ({"mode": "RawDeployment"}, False),
    ],
)
def test_an_update_passes_only_if_a_default_changes_it(as_baseline, fields, is_rejected):
    rejected, _ = check(build(percent=50, **fields), as_baseline(build(**fields)))
    assert rejected == [NAME] * is_rejected


@pytest.mark.parametrize(
    ("old", "new", "is_rejected"),
    [
        (build(), build(tracing={}), False),
        (build(tracing={}), build(percent=50, tracing={}), True),
        (build(annotations={"modelFormat": "sklearn"}), build(percent=50), False),
        (build(mode=""), build(percent=50, mode=""), True),
    ],
)
def test_a_default_outside_a_list_is_set_only_once(old, new, is_rejected):
    assert check(new, old)[0] == [NAME] * is_rejected


def test_a_create_passes_and_warns_only_if_the_next_apply_fails():
    assert check(build()) == ([], [NAME])
    assert check(build(transformer={"containers": [BARE]})) == ([], [])


def test_a_create_that_needs_no_default_is_rejected():
    assert check(build(annotations={"modelFormat": "sklearn"}))[0] == [NAME]


def test_an_unchanged_manifest_fails_only_against_a_cluster():
    assert check(build(), build())[0] == []
    assert check(build(), store(build()))[0] == [NAME]


def test_a_stored_canary_without_a_name_shows_that_the_crd_needs_none():
    old = apply_merge_patch(build(), {"metadata": {"uid": "m", "annotations": {MODE: "Standard"}}})
    assert check(build(percent=50), old) == ([], [])


@pytest.mark.parametrize(
    ("predictor", "field"),
    [
        ({"sklearn": {"storageUri": "s3://m/2"}}, "sklearn.name"),
        ({"model": {"name": "", "storageUri": "s3://m/2"}}, "model.modelFormat"),
        (
            {"model": {**NEXT, "name": "", "readinessProbe": {"httpGet": {"path": "/"}}}},
            "model.readinessProbe.httpGet.port",
        ),
    ],
)
def test_the_other_required_fields_follow_the_same_rule(predictor, field):
    path = f"spec.canary[0].predictor.{field}"
    assert check(build(predictor)) == ([], [path])
    assert check(build(predictor), service("Standard"))[0] == [path]


@pytest.mark.parametrize(
    "flags",
    [
        "--setup kserve --kserve-release 0.20",
        "--setup beside --kserve-release 0.21",
        "--setup rollouts --kserve-release 0.22",
        "--setup ingressctl",
    ],
)
def test_an_update_passes_where_a_webhook_adds_the_name(flags):
    assert check(build(percent=50), build(), flags) == ([], [])


@pytest.mark.parametrize("action", ["set blue=50", "abort", "promote blue"])
@pytest.mark.parametrize("model", [NEXT, {"storageUri": "s3://m/2"}])
def test_kserve_accepts_each_edit_of_a_file(action, model):
    old = build({"model": model})
    Path("m.yaml").write_text(yaml.safe_dump(old))
    result = run("canary", "m", *action.split(), "-f", "m.yaml", "--setup", "kserve")
    assert result.code == 0, result.err
    new = yaml.safe_load(Path("m.yaml").read_text())
    assert new["spec"]["canary"][0]["predictor"]["model"]["name"] == ""
    assert new["spec"]["predictor"]["model"] == (NEXT if "promote" in action else MODEL)
    assert check(new, old) == ([], [])


def build_with_inherited_port():
    def probe(**fields):
        return {"readinessProbe": {"httpGet": fields}}

    return build({"model": NEXT | probe(path="/b")}, predictor={"model": probe(path="/", port=81)})


def test_a_promotion_keeps_the_port_that_the_canary_inherited():
    Path("m.yaml").write_text(yaml.safe_dump(canary_fields.complete(build_with_inherited_port())))
    assert run("canary", "m", "promote", "-f", "m.yaml").code == 0
    model = yaml.safe_load(Path("m.yaml").read_text())["spec"]["predictor"]["model"]
    assert model == NEXT | {"readinessProbe": {"httpGet": {"path": "/b", "port": 81}}}


def test_the_empty_values_restart_no_pod():
    old = build_with_inherited_port()
    write(Path("old.json"), [builders.runtime(), old])
    write(Path("new.json"), [builders.runtime(), canary_fields.complete_like_kserve(old)])
    for setup in ("kserve", "beside", "ingressctl"):
        result = run("preview", "-f", "new.json", "--against", "old.json", "--setup", setup)
        assert result.code < 2, result.err
        assert "restart" not in result.out


def iter_published_specs():
    """Yield the YAML of the examples, the manual and the explanations of findings."""
    for path in (ROOT / "examples").rglob("*.yaml"):
        yield path, path.read_text()
    explanations = (ROOT / "ingressctl" / "finding_codes").glob("*.py")
    for path in (ROOT / "README.md", *(ROOT / "docs").rglob("*.md"), *explanations):
        for block in re.findall(r"(?ms)^```yaml.*?\n(.*?)^```", path.read_text()):
            yield path, block


def test_kserve_accepts_each_published_canary_on_an_update():
    found = [
        (path.name, canary_fields.list_missing(obj))
        for path, text in iter_published_specs()
        if "trafficPercent" in text
        for obj in yaml.safe_load_all(text)
    ]
    assert {"canaries.md", "canary.yaml", "traffic.py"} <= dict(found).keys()
    assert [item for item in found if item[1]] == []
