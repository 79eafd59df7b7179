"""`check` neither refuses a repository nor reports an error because of what it could not read."""

import pytest
import yaml

from tests.cli.cli_runner import run
from tests.repros.folders import REPROS

STORE = {"apiVersion": "v1", "kind": "Service", "spec": {"ports": [{"port": 9000}]}}
CHECK = ("check", "-R", "--against", "none", "--setup", "kserve", "-f")


@pytest.mark.parametrize("name", ["$NS", "$ns", "$(NS)", "<your namespace>", "%NS%", "__NS__"])
def test_a_placeholder_in_an_unrelated_object(tmp_path, name):
    store = STORE | {"metadata": {"name": "store", "namespace": name}}
    (tmp_path / "store.yaml").write_text(yaml.safe_dump(store))
    model = REPROS["bare-variable-taken-literally"] / "repo" / "models" / "churn.yaml"
    (tmp_path / "model.yaml").write_text(model.read_text())
    result = run(*CHECK, tmp_path)
    assert (result.code, f"the variable {name} is not substituted" in result.err) == (0, True)


@pytest.mark.parametrize(
    ("old", "new", "level"),
    [
        ("selector:", "selector:", None),
        ("deploymentMode: Standard", "deploymentMode: Knative", "error"),
        ("    - list:", "    - plugin:", "info"),
    ],
    ids=["Standard mode", "Knative mode", "not evaluated"],
)
def test_the_mode_behind_an_application_set(tmp_path, old, new, level):
    source = REPROS["selector-hides-kserve-mode"] / "repo"
    for path in source.rglob("*.yaml"):
        target = tmp_path / path.relative_to(source)
        target.parent.mkdir(parents=True, exist_ok=True)
        target.write_text(path.read_text().replace(old, new))
    out = run(*CHECK, tmp_path).out
    assert [line.split()[0] for line in out.splitlines() if "[IC1302]" in line] == (
        [level] if level else []
    )


@pytest.mark.parametrize(
    ("chart", "template", "level"),
    [
        ("ingress-nginx", "kind: Gateway", "error"),
        ("redis", "apiVersion: serving.kserve.io/v1beta1\nkind: InferenceService", "error"),
        ("opendatahub", "kind: Service", "info"),
        ("redis", "kind: ConfigMap\nmetadata: {name: inferenceservice-config}", "info"),
    ],
    ids=["gateways", "another model", "a distribution of KServe", "KServe's ConfigMap"],
)
def test_which_unread_parts_may_set_the_mode(tmp_path, chart, template, level):
    text = (REPROS["unrelated-release-hides-error"] / "input.yaml").read_text()
    (tmp_path / "input.yaml").write_text(text.replace("chart: redis", f"chart: {chart}"))
    (tmp_path / "object.yaml.j2").write_text(template)
    assert f"{level} [IC1302]" in run(*CHECK, tmp_path).out
