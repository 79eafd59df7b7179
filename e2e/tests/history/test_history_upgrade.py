"""An upgrade from the latest release, and a rollback, fail no request and restart no model.

A rollout in progress keeps its step, its weight and, in the upgrade, the start of its pause.
"""

import contextlib
import json
from concurrent.futures import ThreadPoolExecutor
from functools import partial

from e2e import terminal
from e2e.addons import chart, manifests
from e2e.bed import bed as beds
from e2e.bed import poll, releases
from e2e.history import installations, load
from e2e.history.runner import History
from e2e.history.service import MODES, NAME, Service
from e2e.history.steps import State
from ingressctl.api.kserve import rollouts

PARTS = (beds.CONTROLLERS,)
RELEASE = releases.LATEST
LAYERS = (installations.ISTIO, installations.ENVOY_GATEWAY, installations.ENVOY)
PLAN = "steps: [{weight: 10, pause: 6h}, {weight: 100}]"
STATES = {"open": State(has_domain=True), "keys": State(has_domain=True, has_keys=True)}


def list_replica_sets(bed):
    """A changed pod template adds one. The pods themselves come and go with the autoscaler."""
    selector = "--selector=serving.kserve.io/inferenceservice"
    return bed.kubectl("get", "replicasets", "-A", selector, "-o=jsonpath={.items[*].metadata.uid}")


def read_position(bed, service):
    """Return a rollout's step, weight and start of the pause, or None unless it is pausing."""
    obj = json.loads(bed.kubectl("get", "isvc", NAME, "-n", service.namespace, "-o=json"))
    progress = rollouts.read_progress(obj)
    if progress and progress.phase == "Progressing" and progress.serving_since:
        return progress.step, progress.weight, progress.serving_since
    return None


def start_rollout(bed, service):
    """Deploy a service, and take its second model to the plan's first pause."""
    service.installation.add_namespace(bed, service.namespace)
    for state in (State(), State(latest=2, canary_name="next")):
        obj, _graph = service.build(state)
        obj["metadata"]["annotations"][rollouts.PLAN_ANNOTATION] = PLAN
        manifests.apply(bed, [obj])
        poll.until("the service is Ready", lambda: is_ready(bed, service), seconds=300, interval=1)
    return poll.until(
        "the rollout pauses", lambda: read_position(bed, service), seconds=300, interval=1
    )


def is_ready(bed, service):
    ready = '-o=jsonpath={.status.conditions[?(@.type=="Ready")].status}'
    return bed.kubectl("get", "isvc", NAME, "-n", service.namespace, ready).strip() == "True"


def wait_for_reconcile(bed, service):
    """Lengthen the plan, and wait until the running controller has stored its number of steps."""
    target = ("isvc", NAME, "-n", service.namespace)
    longer = PLAN.replace("{weight: 100}", "{weight: 50}, {weight: 100}")
    bed.kubectl("annotate", *target, "--overwrite", f"{rollouts.PLAN_ANNOTATION}={longer}")

    def is_stored():
        return rollouts.read_progress(json.loads(bed.kubectl("get", *target, "-o=json"))).steps == 3

    poll.until("the longer plan is stored", is_stored, seconds=120, interval=1)


def test_the_documented_upgrade(bed, pods, layer, released):
    shell = layer.install(bed, "--set image.tag=released", released)
    histories = [
        History(bed, shell, Service(layer, mode, f"{name}-{mode.lower()}"), state)
        for name, state in STATES.items()
        for mode in MODES
    ]
    planned = [Service(layer, mode, f"plan-{mode.lower()}") for mode in MODES]
    positions = [start_rollout(bed, service) for service in planned]
    assert [position[:2] for position in positions] == [(1, 10)] * len(planned)
    with contextlib.ExitStack() as started, ThreadPoolExecutor() as pool:
        rate = load.RATE / len(histories)
        list(pool.map(started.enter_context, (history.serve(rate) for history in histories)))
        before = list_replica_sets(bed)
        assert len(before.split()) == len(histories) + 2 * len(planned)
        revision = json.loads(shell.run("helm status ingressctl -n ingressctl -o json"))["version"]
        shell.run(terminal.read_commands("Update the CRDs")[0])
        shell.run(terminal.read_commands("Upgrade the release")[0])
        chart.wait_for_release(bed)
        assert "released" not in bed.kubectl("get", "pods", "-n", "ingressctl", "-o=yaml")
        assert list_replica_sets(bed) == before
        # The new release has to change the routes that the old one wrote.
        list(pool.map(lambda history: history.run(["canary"], seed=1), histories))
        assert [read_position(bed, service) for service in planned] == positions
        chart.check_controllers(bed)
        before = list_replica_sets(bed)
        shell.run(f"helm rollback ingressctl {revision} -n ingressctl")
        chart.wait_for_release(bed)
        assert "released" in bed.kubectl("get", "pods", "-n", "ingressctl", "-o=yaml")
        assert list_replica_sets(bed) == before
        for service, position in zip(planned, positions, strict=True):
            wait_for_reconcile(bed, service)
            # That release restarts a pause when it writes its own routes again.
            pausing = partial(read_position, bed, service)
            assert poll.until("the pause", pausing, seconds=120, interval=1)[:2] == position[:2]
        # Check before the namespaces terminate, when the API server refuses their Events with 403.
        chart.check_controllers(bed)
    for service in planned:
        bed.kubectl("delete", "namespace", service.namespace, "--wait=false")
    failures = [failure for history in histories for failure in history.load.failures]
    assert not failures, "\n".join(load.summarize(failures))
