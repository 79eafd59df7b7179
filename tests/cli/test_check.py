"""`check` separates the findings that a change introduces from existing and suppressed ones."""

import json
from pathlib import Path

import pytest

from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.checks import finding_report
from tests import tiers
from tests.cli.cli_runner import run

INPUTS = Path(__file__).parent / "inputs"
MODEL = INPUTS / "model.yaml"
LOSSY = ("--provider", "ingress")


@pytest.fixture
def held(tmp_path: Path) -> Path:
    folder = tmp_path / "held"
    folder.mkdir()
    for path in (INPUTS / "base" / "config.yaml", MODEL):
        (folder / path.name).write_bytes(path.read_bytes())
    return folder


def codes(found: list[dict[str, str]]) -> list[str]:
    return [item["code"] for item in found]


def test_findings_are_introduced_fixed_or_unchanged(held: Path, tmp_path: Path) -> None:
    second = tmp_path / "second.yaml"
    second.write_text(MODEL.read_text().replace("name: churn", "name: other"))
    done = run("check", "-f", second, "--against", held, "-o", "json", *LOSSY)
    found = json.loads(done.out)
    named = {
        group: {item["objects"][0]["name"] for item in found[group] if item["code"] == "IC4001"}
        for group in ("introduced", "fixed", "unchanged")
    }
    assert named == {"introduced": {"other"}, "fixed": set(), "unchanged": {"churn"}}
    for form in ("text", "json"):
        words = ("check", "-f", MODEL, "--against", held, "-o", form, "--fail-on", "warning")
        assert run(*words, *LOSSY).code == 0, "what stays does not fail a change"


def test_fixed_findings_are_listed(held: Path, tmp_path: Path) -> None:
    private = tmp_path / "private.yaml"
    label = "team: crm\n    networking.kserve.io/visibility: cluster-local"
    private.write_text(MODEL.read_text().replace("team: crm", label))
    found = json.loads(run("check", "-f", private, "--against", held, "-o", "json", *LOSSY).out)
    assert "IC4001" in codes(found["fixed"])
    assert "IC4001" not in codes(found["introduced"])


def test_a_retired_code_can_still_be_ignored() -> None:
    assert (
        run("check", "--against=none", "-f", MODEL, "--ignore=IC7217", "--fail-on=error").code == 0
    )


def test_a_finding_can_be_ignored_by_code_object_or_annotation(tmp_path: Path) -> None:
    words = ("check", "--against", "none", "-o", "json", *LOSSY)
    place = "IC4001=InferenceService/team-a/churn"
    assert "IC4001" in codes(json.loads(run(*words, "-f", MODEL).out)["findings"])
    for ignore in ("IC4001", place, place.lower().replace("ic", "IC", 1)):
        found = json.loads(run(*words, "-f", MODEL, "--ignore", ignore).out)["findings"]
        assert "IC4001" not in codes(found)
        assert "IC1501" not in codes(found)
    annotated = tmp_path / "m.yaml"
    note = "annotations:\n    ingressctl.dev/ignore: IC4001"
    annotated.write_text(MODEL.read_text().replace("annotations:", note))
    assert "IC4001" not in codes(json.loads(run(*words, "-f", annotated).out)["findings"])


def test_unused_suppression_is_reported(tmp_path: Path) -> None:
    words = ("check", "-f", MODEL, "--against", "none", "-o", "json")
    found = json.loads(run(*words, *LOSSY, "--ignore", "IC4001=Service/a/b").out)["findings"]
    assert {"IC4001", "IC1501"} <= set(codes(found))
    annotated = tmp_path / "m.yaml"
    note = "annotations:\n    ingressctl.dev/ignore: IC2001"
    annotated.write_text(MODEL.read_text().replace("annotations:", note))
    done = run("check", "-f", annotated, "--against", "none")
    assert "info [IC1501] (InferenceService team-a/churn" in done.out


def test_a_repeated_suppression_counts_once() -> None:
    metadata = {"name": "a", "annotations": {finding_report.ANNOTATION: "IC2001, IC4001 IC2001"}}
    snapshot = Snapshot.of([{"apiVersion": "v1", "kind": "Namespace", "metadata": metadata}])
    suppressions = finding_report.read_suppressions(snapshot)
    assert [suppression.code for suppression in suppressions] == ["IC2001", "IC4001"]


def test_two_owners_of_one_host_are_found_across_namespaces(tmp_path: Path) -> None:
    """A domain template without the namespace gives both models the same host."""
    second = tmp_path / "second.yaml"
    second.write_text(MODEL.read_text().replace("namespace: team-a", "namespace: team-b"))
    done = run(
        "check", "-f", MODEL, "-f", second, "-f", INPUTS / "base", "--against", "none",
        "--set", "inferenceservice-config.ingress.domainTemplate={{.Name}}.{{.IngressDomain}}",
    )  # fmt: skip
    assert done.code == 1
    assert "IC2101" in done.out


def test_configuration_error_is_reported_once_for_all_services(tmp_path: Path) -> None:
    many = tmp_path / "many.yaml"
    texts = [MODEL.read_text().replace("name: churn", f"name: churn-{n}") for n in range(9)]
    many.write_text("---\n".join(texts))
    config = tmp_path / "config.yaml"
    text = (INPUTS / "base" / "config.yaml").read_text()
    config.write_text(text.replace('"enableGatewayApi": true,', '"enableGatewayApi": true,,'))
    done = run("preview", "-f", many, "-f", config, "--against", "none")
    assert done.code == 2
    lines = [line for line in done.err.splitlines() if line.startswith("error")]
    assert len(lines) == 1
    assert "(ConfigMap kserve/inferenceservice-config" in lines[0]
    assert f"{config}:" in lines[0]
    assert "data.ingress" in lines[0]


@pytest.mark.parametrize("provider", tiers.sample(["istio", "ingress", "gateway_api"]))
def test_preview_output_is_accepted_as_a_base(tmp_path: Path, provider: str) -> None:
    words = ("-f", MODEL, "-f", INPUTS / "base", "--against", "none", "--provider", provider)
    (tmp_path / "dump.yaml").write_text(run("preview", *words, "-o", "yaml").out)
    over = ("--against", tmp_path, "--provider", provider)
    assert run("preview", "-f", MODEL, *over, "-o", "json").code == 0
    second = tmp_path.parent / "second.yaml"
    second.write_text(MODEL.read_text().replace("name: churn", "name: other"))
    for files in ((), ("-f", MODEL), ("-f", second)):
        assert "IC5101" not in run("check", *files, *over).out


def test_summary_counts_preexisting_errors(held: Path) -> None:
    """An error that was there before does not fail a change, but it is counted."""
    config = held / "config.yaml"
    both = '"domainTemplate": "{{.Name}}.{{.IngressDomain}}", "enableGatewayApi": true,'
    config.write_text(config.read_text().replace('"enableGatewayApi": true,', both))
    second = MODEL.read_text().replace("namespace: team-a", "namespace: team-b")
    (held / "second.yaml").write_text(second)
    assert "IC2101" not in run("check", "-f", MODEL, "--against", held).out
    done = run("check", "-f", MODEL, "--against", held, "--show-all")
    listed = [line for line in done.out.splitlines() if line.startswith("  error")]
    assert any("IC2101" in line for line in listed)
    assert f"unchanged ({len(listed)} error" in done.out.splitlines()[-2]
    assert done.code == 0


def test_check_fails_when_preview_cannot_render(tmp_path: Path) -> None:
    """A graph needs the ConfigMap's `router` key."""
    given = tmp_path / "graph.yaml"
    given.write_text(GRAPH_WITHOUT_ROUTER)
    previewed = run("preview", "-f", given, "--against", "none")
    checked = run("check", "-f", given, "--against", "none", "-o", "json")
    assert (previewed.code, checked.code) == (2, 1)
    errors = [
        item["code"] for item in json.loads(checked.out)["findings"] if item["level"] == "error"
    ]
    assert errors == ["IC1102"]


GRAPH_WITHOUT_ROUTER = """
apiVersion: v1
kind: ConfigMap
metadata: {name: inferenceservice-config, namespace: kserve}
data:
  deploy: '{"defaultDeploymentMode": "Standard"}'
  ingress: '{"ingressGateway": "a/b", "enableGatewayApi": true, "kserveIngressGateway": "a/b"}'
---
apiVersion: serving.kserve.io/v1alpha1
kind: InferenceGraph
metadata: {name: pipe, namespace: team-a}
spec:
  nodes:
    root:
      routerType: Sequence
      steps: [{serviceUrl: "http://model.elsewhere/"}]
"""
