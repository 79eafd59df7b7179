"""Without --for, `wait` succeeds only if what the manifest asks for is being served."""

import json

import pytest

from tests.builders import inference_service
from tests.cli.cli_runner import run
from tests.simulator import installations
from tests.simulator.cluster import Cluster
from tests.simulator.comparisons import COMPARE, WRONG
from tests.simulator.manifests import NAMESPACE, PREREQUISITES
from tests.simulator.pods import NEVER


def predictor(version, **fields):
    env = [{"name": "VERSION", "value": version}]
    model = {"modelFormat": {"name": "plain"}, "storageUri": f"pvc://models/{version}", "env": env}
    return {"model": model, **fields}


def service(version, mode, plan=None, **spec):
    annotations = {"serving.kserve.io/deploymentMode": mode}
    annotations |= {"ingressctl.dev/rollout": json.dumps(plan)} if plan else {}
    return inference_service(
        {"predictor": predictor(version), **spec},
        name="m",
        namespace=NAMESPACE,
        annotations=annotations,
    )


def release(mode, version, pause):
    plan = {"steps": [{"weight": 10, "pause": pause}, {"weight": 100}], "compare": COMPARE}
    if mode == "Knative":
        return service("v1", mode, plan), service(version, mode, plan)
    return service("v1", mode, plan), with_canary(version, 0, plan)


def with_canary(version, percent, plan=None):
    canary = {"trafficPercent": percent, "predictor": predictor(version, name="next")}
    return service("v1", "Standard", plan, canary=[canary])


def wait(tmp_path, first, second):
    """Return the exit codes by default, for the rollout and for Ready, some time after an edit."""
    with Cluster(installations.BY_NAME["envoy"], 1) as cluster:
        cluster.apply(*PREREQUISITES, first)
        cluster.settle()
        cluster.pods.start_seconds["broken"] = NEVER
        cluster.apply(second)
        cluster.run(200)
        items = list(cluster.api.objects.values())
    dump = tmp_path / "dump.json"
    dump.write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": items}))
    words = ("wait", "isvc/m", "-n", NAMESPACE, "--against", dump, "--setup", "ingressctl")
    conditions = ((), ("--for=rollout",), ("--for=condition=Ready",))
    return tuple(run(*words, *flags).code for flags in conditions)


@pytest.mark.parametrize("mode", ["Standard", "Knative"])
@pytest.mark.parametrize(
    ("version", "pause", "codes"),
    [("v2", "10s", (0, 0, 0)), ("v2", "1h", (0, 3, 0)), (f"v2{WRONG}", "10s", (3, 3, 0))],
    ids=["succeeded", "pausing", "rolled back"],
)
def test_a_plan(tmp_path, mode, version, pause, codes):
    assert wait(tmp_path, *release(mode, version, pause)) == codes


@pytest.mark.parametrize(("version", "codes"), [("v2", (0, 0, 0)), ("broken", (3, 3, 0))])
def test_a_canary_without_a_plan(tmp_path, version, codes):
    assert wait(tmp_path, service("v1", "Standard"), with_canary(version, 20)) == codes
