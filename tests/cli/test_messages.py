"""Commands name what is missing instead of giving a partial answer."""

from ingressctl.cli.inputs import manifest_files
from tests.cli.cli_runner import run
from tests.cli.manifests import service, write


def test_check_fails_if_services_cannot_be_listed(api, tmp_path):
    api.errors["inferenceservices"] = 403
    done = run("check", "--kubeconfig", api.kubeconfig(tmp_path / "config"))
    assert (done.code, done.out) == (2, "")
    assert "cannot check the cluster" in done.err


def test_get_includes_the_namespaces_of_the_input(api, tmp_path):
    config = api.kubeconfig(tmp_path / "config", namespace="a")
    args = ("get", "routes", "-f", write(tmp_path / "m.yaml", service()), "--kubeconfig", config)
    assert "iris-lab" in run(*args).out
    assert not run(*args, "-n", "a").out


def test_wait_names_the_rejected_field(api, tmp_path):
    obj = service(minReplicas=5, maxReplicas=2)
    obj["metadata"]["uid"] = "1"
    api.manifests.append(obj)
    config = api.kubeconfig(tmp_path / "config", namespace="lab")
    done = run("wait", "isvc/iris", "--timeout", "0", "--kubeconfig", config)
    assert done.code == 3
    assert "spec.predictor.maxReplicas: " in done.err


def test_a_missing_kubeconfig_is_named(tmp_path):
    path = str(tmp_path / "absent")
    assert path in run("get", "routes", variables={"KUBECONFIG": path}).err


def test_oversized_json_is_not_advised_to_become_json(monkeypatch):
    monkeypatch.setattr(manifest_files, "JSON_LIMIT", 5000)
    assert "help: split it\n" in run("check", "-f", "-", stdin=b"{" + b" " * 5000).err
