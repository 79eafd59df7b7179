"""`describe` on a cluster and on files."""

import json
from pathlib import Path

import pytest
import yaml

from tests.apiserver.threaded import ThreadedApiServer
from tests.cli.cli_runner import run
from tests.unit.plan.describe import owner_chains

INPUTS = Path(__file__).parent / "inputs"
MODEL, BASE = INPUTS / "model.yaml", INPUTS / "base"


def test_the_first_line_is_the_first_cause(api: ThreadedApiServer, tmp_path: Path) -> None:
    api.manifests += owner_chains.build_stuck_canary()
    config = api.kubeconfig(tmp_path / "config", namespace="a")
    done = run("describe", "isvc/m", "--kubeconfig", config)
    assert done.out.startswith(
        "InferenceService a/m is not ready: Pod a/m-two-predictor-1-x: ImagePullBackOff"
    )
    assert {method for method, _, _ in api.requests} == {"GET"}
    assert not [path for _, path, _ in api.requests if path.startswith("/api/v1/pods")]


def test_missing_permission_is_reported_with_a_partial_description(
    api: ThreadedApiServer, tmp_path: Path
) -> None:
    api.manifests += owner_chains.build_stuck_canary()
    api.errors["pods"] = 403
    config = api.kubeconfig(tmp_path / "config", namespace="a")
    done = run("describe", "isvc/m", "--kubeconfig", config)
    assert "no permission to list pods in namespace a (skipped): pods is forbidden" in done.err
    assert "request list permission on pods in namespace a" in done.err
    assert done.out.startswith("InferenceService a/m is not ready: ")
    assert "Deployment a/m-two-predictor" in done.out.splitlines()[0]


def test_unreadable_runtimes_are_not_reported_as_missing(
    api: ThreadedApiServer, tmp_path: Path
) -> None:
    api.manifests += owner_chains.build_stuck_canary()
    api.errors |= {"pods": 403, "clusterservingruntimes": 403, "servingruntimes": 403}
    config = api.kubeconfig(tmp_path / "config", namespace="a")
    done = run("describe", "isvc/m", "--kubeconfig", config)
    assert "no runtime" not in done.out.splitlines()[0]
    assert "no permission to list clusterservingruntimes.serving.kserve.io" in done.err


def test_a_kind_that_may_not_be_listed_is_the_reason_why_it_is_not_found(
    api: ThreadedApiServer, tmp_path: Path
) -> None:
    api.errors["inferenceservices"] = 403
    config = api.kubeconfig(tmp_path / "config", namespace="a")
    done = run("describe", "isvc/m", "--kubeconfig", config)
    assert (done.code, done.out) == (2, "")
    assert "no permission to list inferenceservices.serving.kserve.io" in done.err


def test_kind_without_a_crd_is_reported(api: ThreadedApiServer, tmp_path: Path) -> None:
    config = api.kubeconfig(tmp_path / "config", namespace="a")
    done = run("describe", "ksvc/m", "--kubeconfig", config)
    assert done.code == 2
    assert "does not serve services.serving.knative.dev" in done.err


@pytest.mark.parametrize("form", ["json", "yaml"])
def test_structured_output_is_complete(form: str, api: ThreadedApiServer, tmp_path: Path) -> None:
    api.manifests += owner_chains.build_stuck_canary()
    config = api.kubeconfig(tmp_path / "config", namespace="a")
    done = run("describe", "isvc/m", "--kubeconfig", config, "-o", form)
    value = json.loads(done.out) if form == "json" else yaml.safe_load(done.out)
    assert value["firstCause"]["object"]["kind"] == "Pod"
    assert value["ready"] == "False"
    assert [share["wanted"] for share in value["splits"][0]["shares"]] == [90, 10]
    assert {"Deployment"} <= {item["kind"] for item in value["below"]}
    assert isinstance(value["findings"], list)


def test_exit_code_follows_the_findings(tmp_path: Path) -> None:
    foreign = tmp_path / "foreign.yaml"
    foreign.write_text(
        "apiVersion: gateway.networking.k8s.io/v1\nkind: HTTPRoute\n"
        "metadata: {name: churn, namespace: team-a, uid: x}\nspec: {}\n"
    )
    for form in ("text", "json", "yaml"):
        words = ("describe", "isvc/churn", "-f", MODEL, "-f", foreign, "-o", form)
        words = (*words, "--against", BASE)
        assert run(*words).code == 1
        assert run(*words, "--exit-zero").code == 0


@pytest.mark.parametrize(
    ("words", "message"),
    [
        (("isvc",), "use KIND/NAME"),
        (("isvc/",), "use KIND/NAME"),
        (("isv/churn",), "did you mean isvc"),
        (("isvc/chrun", "-f", MODEL), "did you mean churn"),
        (("isvc/churn", "-f", MODEL, "-n", "other"), "choose -n team-a"),
        (("svc/nothing", "-f", MODEL), "Service default/nothing not found"),
    ],
)
def test_mistakes_are_named(words: tuple[str, ...], message: str) -> None:
    done = run("describe", *words)
    assert (done.code, done.out) == (2, "")
    assert message in done.err


def test_ambiguous_kind_must_be_qualified(tmp_path: Path) -> None:
    both = tmp_path / "both.yaml"
    both.write_text(
        "apiVersion: v1\nkind: Service\nmetadata: {name: s, namespace: a}\n---\n"
        "apiVersion: serving.knative.dev/v1\nkind: Service\nmetadata: {name: s, namespace: a}\n"
        "spec: {template: {spec: {containers: [{image: x}]}}}\n"
    )
    done = run("describe", "services/s", "-f", both)
    assert done.code == 2
    assert "use service/s or service.serving.knative.dev/s" in done.err
    assert run("describe", "ksvc/s", "-f", both).code == 0


def test_an_object_that_is_refused_is_not_called_missing(tmp_path: Path) -> None:
    loop = {"routerType": "Sequence", "steps": [{"nodeName": "root"}]}
    graph = {
        "apiVersion": "serving.kserve.io/v1alpha1",
        "kind": "InferenceGraph",
        "metadata": {"name": "g", "namespace": "zoo"},
        "spec": {"nodes": {"root": loop}},
    }
    (tmp_path / "g.yaml").write_text(yaml.safe_dump(graph))
    for command in ("describe", "graph"):
        done = run(command, "ig/g", "-f", str(tmp_path / "g.yaml"), "--against", "none")
        assert done.code == 2
        assert "InferenceGraph zoo/g was rejected" in done.err


@pytest.mark.parametrize(("plural", "found"), [("servingruntimes", False), ("pods", True)])
def test_missing_runtime_is_reported_only_if_runtimes_are_readable(
    api: ThreadedApiServer, tmp_path: Path, plural: str, *, found: bool
) -> None:
    api.manifests.append(owner_chains.service(**owner_chains.ready("True")))
    api.errors[plural] = 403
    config = api.kubeconfig(tmp_path / "config", namespace="a")
    done = run("describe", "isvc/m", "--kubeconfig", config)
    assert ("IC3001" in done.out, done.code) == (found, int(found))
