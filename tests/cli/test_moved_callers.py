"""`check` does not pass a caller that moves to a host which nothing provides."""

from pathlib import Path

import pytest
import yaml

from tests.cli.cli_runner import run
from tests.cli.gate_inputs import GRAPH, PRIVATE, check, service
from tests.cli.recorded_cluster import load

SETUP = ("--setup=beside", "--provider=istio")
WRONG = ("m-incluster.demo", "m-inclustr.team-a", "m-predictor.team-a.cluster.local", "legacy")
LEGACY = {
    "apiVersion": "v1",
    "kind": "Service",
    "metadata": {"name": "legacy", "namespace": "team-a"},
    "spec": {"ports": [{"port": 80}]},
}


@pytest.fixture(autouse=True)
def _in_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def calling(host, version="v1", name="m"):
    obj = service(version, name=name)
    args = [f"--predictor_host={host}"] if host else []
    container = {"name": "kserve-container", "image": "prepare:1", "args": args}
    obj["spec"]["transformer"] = {"containers": [container]}
    return obj


def graph(*hosts):
    steps = [{"serviceUrl": f"http://{host}/v1/models/m:predict"} for host in hosts]
    nodes = {"root": {"routerType": "Sequence", "steps": steps}}
    metadata = GRAPH["metadata"] | {"labels": PRIVATE}
    return GRAPH | {"metadata": metadata, "spec": {"nodes": nodes}}


def assert_not_checked(result, host):
    assert (result.code, "[IC1701]" in result.out) == (1, True), result.out
    assert f"requests to {host}," in result.out


@pytest.mark.parametrize("host", WRONG)
def test_a_move_to_an_unknown_host_is_not_checked(host):
    assert_not_checked(check([calling("m-predictor.team-a")], [calling(host)], *SETUP), host)


@pytest.mark.parametrize("old", [calling(""), service(), service(name="other")])
def test_a_host_that_is_copied_from_another_namespace_is_not_checked(old):
    assert_not_checked(check([old], [calling(WRONG[0])], *SETUP), WRONG[0])


def test_a_step_that_moves_to_an_unknown_host_is_not_checked():
    old, new = graph("m-predictor.team-a"), graph("m-predictor.demo")
    assert_not_checked(check([service(), old], [service(), new], *SETUP), "m-predictor.demo")


HARMLESS = {
    "a new model": ([calling("legacy.web")], [calling("legacy.web", "v2")]),
    "another spelling": ([calling("legacy.web")], [calling("legacy.web.svc.cluster.local")]),
    "a new service": ([service()], [service(), calling("legacy.web", name="oak")]),
    "a host in use": (
        [calling(""), calling("legacy.web", name="oak")],
        [calling("legacy.web"), calling("legacy.web", name="oak")],
    ),
    "a Service of the files": ([calling("")], [calling("legacy.team-a"), LEGACY]),
    "the alias": ([calling("")], [calling("m-incluster.team-a")]),
    "the repair": ([calling(WRONG[0])], [calling("m-predictor.team-a")]),
    "another step": (
        [service(), graph("m-predictor.team-a")],
        [service(), graph("m-predictor.team-a", "legacy.web")],
    ),
}


@pytest.mark.parametrize("name", HARMLESS)
def test_other_edits_of_callers_pass(name):
    result = check(*HARMLESS[name], *SETUP)
    assert result.code == 0, result.out


@pytest.mark.parametrize(
    ("host", "is_missing"),
    [
        ("m-incluster.demo", True),
        ("m-inclustr.default", True),
        ("legacy.web.svc.cluster.local", True),
        ("m-predictor.default", False),
        ("churn-xgb-predictor.default", False),
        ("models.com", False),
    ],
)
def test_a_host_that_the_cluster_lacks_fails(api, tmp_path, host, is_missing):
    load(api)
    obj = calling(host)
    obj["metadata"]["namespace"] = "default"
    obj["spec"]["predictor"]["model"]["modelFormat"]["name"] = "xgboost"
    Path("m.yaml").write_text(yaml.safe_dump(obj))
    config = api.kubeconfig(tmp_path / "config")
    result = run("check", "-f", "m.yaml", "--against", "cluster", "--kubeconfig", config)
    assert (result.code, "[IC3609]" in result.out) == (int(is_missing), is_missing), result.out
    assert "[IC1701]" not in result.out


def store_caller(api, host):
    load(api)
    (stored,) = (
        obj
        for obj in api.manifests
        if (obj["kind"], obj["metadata"]["name"]) == ("InferenceService", "churn-xgb")
    )
    stored["spec"]["transformer"] = calling(host)["spec"]["transformer"]


def test_a_stored_caller_of_a_missing_host_fails_a_check_of_the_cluster(api, tmp_path):
    store_caller(api, "churn-xgb-incluster.demo")
    result = run("check", "--against", "cluster", "--kubeconfig", api.kubeconfig(tmp_path / "c"))
    assert (result.code, "error [IC3609]" in result.out) == (1, True), result.out


@pytest.mark.parametrize(
    ("host", "is_wrong"),
    [
        ("churn-xgb-incluster.demo", True),
        ("churn-xgb-predictr.default", True),
        ("churn-xgb-predictor.default", False),
    ],
)
def test_wait_and_the_status_report_a_missing_host(api, tmp_path, host, is_wrong):
    store_caller(api, host)
    flags = ("-n", "default", "--kubeconfig", api.kubeconfig(tmp_path / "c"))
    message = f"--predictor_host {host} names a Service that does not exist"
    waited = run("wait", "isvc/churn-xgb", "--timeout=0s", *flags)
    status = run("canary", "churn-xgb", "status", *flags)
    for text in (waited.err, status.out):
        assert (message in " ".join(text.split())) == is_wrong, text
    assert not is_wrong or (waited.code, "will not become ready" in waited.err) == (3, True)
