"""`canary compare` finds the rows on which two sklearn models in KServe's model server disagree."""

import base64
import json
import shlex
import subprocess
import sys
from pathlib import Path

import pytest

from e2e import second_hop
from e2e.addons import istio_mesh, manifests
from e2e.bed import bed as beds
from e2e.bed import ports
from e2e.bed.processes import Process
from e2e.mesh import scenarios
from e2e.pods import images
from tests.cli.cli_runner import run
from tests.envoy.tag_guide import BLUE, CANARY, FIRST, KNATIVE

PARTS = (beds.CONTROLLERS,)
SERVER = Path(images.__file__).with_name("sklearn_server.py")
CHANGED_LINES = [7, 64, 131]

# A tree reproduces its labels, so the second model differs exactly where they were changed.
TRAIN = f"""
import json, pathlib, joblib
from sklearn import datasets, tree
rows, labels = datasets.load_iris(return_X_y=True)
for version, lines in (("1", []), ("2", {CHANGED_LINES})):
    for line in lines:
        labels[line - 1] += 1
    pathlib.Path(version).mkdir()
    joblib.dump(tree.DecisionTreeClassifier().fit(rows, labels), version + "/model.joblib")
bodies = (json.dumps(dict(instances=[row])) for row in rows.tolist())
pathlib.Path("requests.jsonl").write_text("\\n".join(bodies))
"""


@pytest.fixture(scope="module")
def models(kserve, tmp_path_factory):
    folder = tmp_path_factory.mktemp("models")
    subprocess.run((kserve, "-c", TRAIN), cwd=folder, check=True)
    return folder


@pytest.fixture(scope="module")
def shell(bed, pods):
    istio_mesh.install(bed)
    istio_mesh.enable_injection(bed, "default")
    return scenarios.install(bed, scenarios.MESH_PAGE)


def build_command(kserve, folder, name):
    flags = (f"--model_name={name}", f"--model_dir={folder}", "--enable_grpc=false")
    return [str(kserve), str(SERVER), *flags]


def check_comparison(name, models, *flags):
    done = run("canary", name, "compare", "-d", f"@{models}/requests.jsonl", "-o", "json", *flags)
    assert done.code == 1, done.err
    report = json.loads(done.out)
    assert [item["line"] for item in report["differences"]] == CHANGED_LINES
    for side, version in (("stable", 1), ("canary", 2)):
        assert report[side]["model"] == f"gs://models/iris/{version}"
        assert report[side]["statusCodes"] == {"200": 150}


@second_hop.each_mode
def test_through_up(kserve, models, tmp_path, mode):
    old, new = (FIRST, FIRST + BLUE) if mode == "Standard" else (KNATIVE, CANARY)
    (tmp_path / "old.yaml").write_text(old)
    (tmp_path / "new.yaml").write_text(new)
    files = ("-f", str(tmp_path / "new.yaml"), "--against", str(tmp_path / "old.yaml"))
    backends = {
        "Standard": ("iris-predictor", "iris-blue-predictor"),
        "Knative": ("iris-predictor-00001", "iris-predictor-00002"),
    }[mode]
    (port,) = ports.allocate(1)
    command = [sys.executable, "-m", "ingressctl", "up", *files, f"--port={port}"]
    for version, backend in zip("12", backends, strict=True):
        server = shlex.join(build_command(kserve, models / version, "iris"))
        command += ("--run", f"{backend}={server} --http_port=$PORT")
    log = tmp_path / "up.log"
    up = Process("up", command, log=log)
    up.start(lambda: "\ntag " in log.read_text())
    try:
        check_comparison("iris", models, *files, "--gateway", f"127.0.0.1:{port}")
    finally:
        up.stop()


@second_hop.each_mode
def test_on_istio(kserve, models, bed, shell, mode):
    name = mode.lower()
    old, new = (
        scenarios.build_model(
            version,
            storageUri=f"gs://models/iris/{version}",
            command=build_command(kserve, models / version, name),
        )
        for version in "12"
    )
    if mode == "Standard":
        canary = {"trafficPercent": 0, "predictor": {"name": "blue", "model": new}}
        second_hop.deploy(shell, name, mode, predictor={"model": old}, canary=[canary])
    else:
        second_hop.deploy(shell, name, mode, predictor={"model": old})
        second_hop.deploy(shell, name, mode, predictor={"model": new, "canaryTrafficPercent": 0})
    shell.run(f"ingressctl wait isvc/{name} -n default --for rollout")
    secret = ("secret/ingressctl-ingressctl-self-signed", "-n", istio_mesh.NAMESPACE)
    encoded = bed.kubectl("get", *secret, r"-o=jsonpath={.data.tls\.crt}")
    (models / "gateway.crt").write_bytes(base64.b64decode(encoded))
    flags = f"-n default --gateway {manifests.LOAD_BALANCER} --cacert {models}/gateway.crt"
    check_comparison(name, models, "--kubeconfig", bed.kubeconfig, *flags.split())
    passing = f"-d @{models}/requests.jsonl --min-agreement 98%"
    assert "Passed" in shell.run(f"ingressctl canary {name} compare {flags} {passing}")
