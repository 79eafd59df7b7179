"""The example provider runs in the controller, with the chart's roles, as its guide describes."""

import json
import tomllib

import pytest

from e2e import charts, terminal
from e2e.addons import chart
from e2e.bed import bed as beds
from e2e.bed import poll
from e2e.pods.images import table
from e2e.terminal import Terminal
from ingressctl.core.provider_support import installed

PARTS = (beds.CONTROLLERS,)
PACKAGE = terminal.ROOT / "examples/my-gateway"
GUIDE = terminal.ROOT / "docs/gateways/custom.md"
STABLE = {"iris-predictor": 100}


@pytest.fixture(scope="module")
def images(tmp_path_factory):
    """The guide's image is ingressctl with the package and its entry point on the path."""
    project = tomllib.loads((PACKAGE / "pyproject.toml").read_text("utf-8"))["project"]
    [(name, target)] = project["entry-points"][installed.GROUP].items()
    site = tmp_path_factory.mktemp("site")
    (folder := site / "my_gateway-1.dist-info").mkdir()
    (folder / "METADATA").write_text("Name: my-gateway\nVersion: 1\n")
    (folder / "entry_points.txt").write_text(f"[{installed.GROUP}]\n{name} = {target}\n")
    python_path, *command = table.build_ingressctl_command(terminal.ROOT)
    return {"my-gateway": [f"{python_path}:{PACKAGE}:{site}", *command]}


@pytest.fixture(scope="module")
def shell(bed, pods):
    charts.require_helm()
    shell = Terminal(bed)
    copy, *_ = terminal.read_commands("Write a Python provider", GUIDE)[0].splitlines()
    shell.run(copy)
    shell.run(terminal.read_commands("Run it in a cluster", GUIDE)[0])
    return shell


def read_weights(bed):
    """Return the backends of the last rule of each Mapping."""
    mappings = json.loads(bed.kubectl("get", "mappings", "-o=json"))["items"]
    rules = {obj["metadata"]["name"]: obj["spec"]["rules"][-1] for obj in mappings}
    return {
        name: {backend["service"]: backend["weight"] for backend in rule["backends"]}
        for name, rule in rules.items()
    }


def wait_for(bed, weights, **others):
    expected = dict.fromkeys(("iris", "iris-predictor") if weights else (), weights) | others
    poll.until(
        f"the Mappings are {expected} (see {bed.logs})",
        lambda: read_weights(bed) == {f"{name}.public": item for name, item in expected.items()},
        seconds=180,
        interval=1,
    )


def patch(bed, name, **spec):
    bed.kubectl("patch", name, "--type=merge", "-p", json.dumps({"spec": spec}))


def test_mappings_are_created_changed_repaired_pruned_and_closed(bed, shell):
    (shell.folder / "iris.yaml").write_text(terminal.read_block("Serve a model", "yaml"))
    script, listed = terminal.read_commands("See its objects", GUIDE)
    assert shell.run(script).endswith(f"{listed}\n")
    wait_for(bed, STABLE)

    model = {"modelFormat": {"name": "sklearn"}, "storageUri": "gs://models/iris/2"}
    canary = {"trafficPercent": 10, "predictor": {"name": "blue", "model": model}}
    patch(
        bed,
        "isvc/iris",
        canary=[canary],
        explainer={"containers": [{"name": "kserve-container", "image": "stub"}]},
    )
    split = {"iris-predictor": 90, "iris-blue-predictor": 10}
    explainer = {"iris-explainer": {"iris-explainer": 100}}
    wait_for(bed, split, **explainer)

    patch(bed, "mapping/iris.public", rules=[{"backends": []}])
    bed.kubectl("delete", "mapping/iris-predictor.public", "--wait=false")
    wait_for(bed, split, **explainer)

    patch(bed, "isvc/iris", canary=None, explainer=None)
    wait_for(bed, STABLE)

    bed.kubectl("label", "isvc/iris", "networking.kserve.io/visibility=cluster-local")
    wait_for(bed, None)
    chart.check_controllers(bed)
