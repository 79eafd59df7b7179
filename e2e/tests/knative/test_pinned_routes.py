"""The real Knative follows a pinned Route, and no loss of a pin releases a model.

The rollouts-only chart runs in pods, with its own roles, webhooks and hook. KServe is not needed.
`main/test_main_pins.py` has the abort and the crash.
"""

import json
import re
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from e2e.addons import knative, manifests
from e2e.bed import bed as beds
from e2e.history.kserve_cluster import INSTALL_ROLLOUTS
from e2e.history.kserve_rollouts import START_CONTROLLER, STOP_CONTROLLER
from e2e.knative import client, network_layers
from e2e.knative.client import NAMESPACE
from e2e.knative.planned_service import ROUTE, serve_canary, start_canary
from e2e.terminal import Terminal
from ingressctl.api.kserve.pins import rollout_pins, route_pins
from tests.apiserver import builders

PARTS = (beds.CRDS, beds.CONTROLLERS)
REST_SECONDS = 10


@pytest.fixture(scope="module")
def shell(bed, pods):
    layer = network_layers.ENVOY
    knative.install(bed, layer.knative_config, client.FAST_SCALE_TO_ZERO, knative.LONG_LEASES)
    layer.install(bed, {"replicas": 1})
    manifests.apply(bed, [builders.config()])
    return Terminal(bed)


@pytest.fixture
def service(bed, shell):
    """Provide a service whose version `two` has half of the traffic."""
    shell.run(INSTALL_ROLLOUTS)
    with serve_canary(bed) as service:
        yield service


def promote(shell, service):
    shell.run(f"ingressctl canary {service.name} promote -n {NAMESPACE}")
    service.wait_for("Succeeded", 100)
    service.wait_for_versions("two")


def count_requests(bed):
    """Return the API server's counts of webhook calls, and of writes to the serving APIs."""
    calls = r"apiserver_admission_webhook_request_total\{.*ingressctl"
    writes = r'apiserver_request_total\{.*group="serving\..*verb="(?:APPLY|PATCH|POST|PUT)"'
    return re.findall(f"^(?:{calls}|{writes}).*", bed.kubectl("get", "--raw=/metrics"), re.M)


def run_beside_kserve(shell, service, script):
    with ThreadPoolExecutor() as executor:
        running = executor.submit(shell.run, script)
        while not running.done():
            service.reconcile()
            time.sleep(1)
    return running.result()


def check_released(bed, service, *, is_outage=False):
    def is_released():
        route = client.get(bed, ROUTE, service.predictor)
        has_latest = any(item["latestRevision"] for item in route_pins.list_targets(route))
        return has_latest and client.is_ready(route) and not route_pins.get_stable(route)

    client.wait_until("KServe's traffic", is_released)
    assert ("route-pins" in bed.kubectl("get", "mutatingwebhookconfigurations")) == is_outage


def test_a_pin_at_rest_causes_no_write_and_no_webhook_call(bed, shell, service):
    promote(shell, service)
    client.wait_for_zero_pods(bed, f"{service.predictor}-00001")
    assert client.is_ready(client.get(bed, "ksvc", service.predictor))
    time.sleep(REST_SECONDS)  # Knative has yet to record that the pod has gone
    before = count_requests(bed)
    assert any("-pins.ingressctl.dev" in line for line in before)
    time.sleep(REST_SECONDS)
    assert count_requests(bed) == before


def test_without_the_webhook_a_pin_holds_and_other_routes_work(bed, shell, service):
    shell.run(STOP_CONTROLLER)
    # An edit of the runtime reaches the Knative Service without any webhook of ingressctl's.
    path = "/spec/template/spec/containers/0/env/0/value"
    patch = f'[{{"op": "replace", "path": "{path}", "value": "unchecked"}}]'
    bed.kubectl("patch", "ksvc", service.predictor, "-n", NAMESPACE, "--type=json", "-p", patch)
    client.deploy(bed, client.build_service("unplanned", "one"))
    latest = f"{service.predictor}-00003"
    client.wait_until(latest, lambda: client.is_ready(client.get(bed, "revision", latest)))
    assert service.sample() == {"one", "two"}
    bed.kubectl("delete", "ksvc", "unplanned", "-n", NAMESPACE)
    shell.run(START_CONTROLLER)


def check_and_commit(bed, shell, service, version):
    """Apply a model that `check` passes, wait for its revision, and return the report."""
    (shell.folder / "model.json").write_text(json.dumps(service.build(version)))
    report = shell.run("ingressctl check -f model.json")
    assert "IC7206" not in report, "no rollout starts"
    service.commit(version)

    def is_loaded():
        stored = client.get(bed, "ksvc", service.predictor)
        status = stored["status"]
        is_current = status["observedGeneration"] == stored["metadata"]["generation"]
        return is_current and client.is_ready(stored)

    client.wait_until(f"version {version}", is_loaded)
    service.reconcile()
    return report


def read_webhooks(bed):
    """Return the webhooks of each configuration, with the CA that the controller has added."""
    kinds = "mutatingwebhookconfigurations,validatingwebhookconfigurations"
    items = json.loads(bed.kubectl("get", kinds, "-o=json"))["items"]
    return {(item["kind"], item["metadata"]["name"]): item["webhooks"] for item in items}


def test_check_passes_fixes_during_an_outage_and_prints_the_patch_for_a_hold(bed, shell, service):
    webhooks = read_webhooks(bed)
    shell.run(STOP_CONTROLLER)
    run_beside_kserve(shell, service, "ingressctl release-rollouts --outage")
    check_released(bed, service, is_outage=True)
    service.wait_for_versions("one")

    report = check_and_commit(bed, shell, service, "three")
    assert service.sample() == {"one"}
    shell.run(re.search(r"kubectl patch isvc .*'", report)[0])
    service.reconcile()
    service.wait_for_versions("three", never="two")

    assert "IC7219" not in check_and_commit(bed, shell, service, "four")
    service.wait_for_versions("four", never="two")

    # The controller returns before the release is upgraded.
    shell.run(START_CONTROLLER)
    client.wait_until("the pin", lambda: rollout_pins.get_pinned(service.read(), "predictor"))
    time.sleep(REST_SECONDS)
    before = client.get(bed, ROUTE, service.predictor)
    time.sleep(REST_SECONDS)
    assert route_pins.is_pinned(before)
    assert client.get(bed, ROUTE, service.predictor)["metadata"] == before["metadata"]
    start_canary(service, "five", stable="four")
    assert read_webhooks(bed).keys() < webhooks.keys()
    shell.run(INSTALL_ROLLOUTS)
    client.wait_until("the upgrade restores the webhooks", lambda: read_webhooks(bed) == webhooks)


def test_an_uninstall_leaves_all_traffic_on_the_last_accepted_model(bed, shell, service):
    promote(shell, service)
    start_canary(service, "three", stable="two")
    run_beside_kserve(shell, service, "helm uninstall ingressctl -n rollouts")
    check_released(bed, service)
    assert service.sample() == {"two"}

    shell.run(INSTALL_ROLLOUTS)
    service.wait_for_versions("two", "three", never="one")
