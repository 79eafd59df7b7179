"""Migrating a recorded KServe cluster and going back removes no served host without approval."""

import asyncio
import contextlib
import json
import re

import pytest

from e2e import charts, controllers
from e2e.bed import bed as beds
from e2e.bed import poll
from e2e.kserve_dump import SECONDS, is_idle, restore
from ingressctl.api.refs import ref_of
from ingressctl.reconcile.resources import rbac

PARTS = (beds.CRDS,)
CONFIG = ("configmap", "inferenceservice-config", "-n", "kserve")
ROUTES = "/apis/gateway.networking.k8s.io/v1/httproutes"
HELD = "ingressctl_mass_change_held_services"
FLAGS = ("--config-namespace=kserve", "--providers=gateway_api", "--settle-seconds=0")
MODES = {
    "dry-run": (("--beside=kserve", "--dry-run"), {"dryRun": True}),
    "beside": (("--beside=kserve",), {}),
    "alone": (("--write=routes,workloads",), {"write": ["routes", "workloads"], "beside": ""}),
}


@pytest.fixture
def kserve_cluster(bed):
    charts.require_helm()
    charts.make_namespaces(bed)
    asyncio.run(restore(bed))
    return bed


@contextlib.contextmanager
def running(bed, mode):
    """Run the controller with the chart's permissions, and enter once it has no work left."""
    flags, values = MODES[mode]
    values = {"providers": ["gateway_api"], **values}
    controller = controllers.start_controller(bed, *FLAGS, *flags, values=values, pod=mode)
    poll.until("the first pass", lambda: is_idle(controller), seconds=SECONDS)
    yield controller
    controller.check()
    assert not controller.value("controller_runtime_reconcile_panics_total")
    bed.processes.remove(controller)
    controller.stop()


def wait_for_hold(controller):
    """Return the arguments of the kubectl command that the log asks for."""
    poll.until("the hold", lambda: controller.value(HELD) >= 30, seconds=SECONDS)
    return re.findall(r'approve it with: kubectl ([^"]+)', controller.log.read_text())[-1].split()


def disable_kserve_routing(bed, *, disabled):
    ingress = json.loads(bed.kubectl("get", *CONFIG, "-o=jsonpath={.data.ingress}"))
    ingress |= {"disableIngressCreation": disabled, "disableIstioVirtualHost": disabled}
    bed.kubectl("patch", *CONFIG, "--patch", json.dumps({"data": {"ingress": json.dumps(ingress)}}))


def list_routes(bed):
    return json.loads(bed.kubectl("get", "--raw", ROUTES))


def list_services(bed):
    return set(bed.kubectl("get", "services", "-A", "-o=jsonpath={.items[*].metadata.uid}").split())


def assert_no_host_was_removed(bed, before):
    """Replay every change since `before`, so that even a brief gap is found."""
    hosts = {ref_of(route): set(route["spec"]["hostnames"]) for route in before["items"]}
    query = f"watch=true&timeoutSeconds=2&resourceVersion={before['metadata']['resourceVersion']}"
    for event in map(json.loads, bed.kubectl("get", "--raw", f"{ROUTES}?{query}").splitlines()):
        route = event["object"]
        assert event["type"] in ("ADDED", "MODIFIED"), route
        assert hosts.get(ref_of(route), set()) <= set(route["spec"]["hostnames"])
    assert hosts.keys() <= set(map(ref_of, list_routes(bed)["items"]))


def test_migration_removes_no_host_without_approval(kserve_cluster):
    bed = kserve_cluster
    routes, services = list_routes(bed), list_services(bed)
    assert len(routes["items"]) == 76
    with running(bed, "dry-run"):
        assert list_routes(bed)["items"] == routes["items"]
    disable_kserve_routing(bed, disabled=True)
    with running(bed, "beside") as controller:
        maps = ("get", "configmaps", "-n", "kserve")
        poll.until("the baseline", lambda: rbac.BASELINE in bed.kubectl(*maps), seconds=SECONDS)
        assert not controller.value(HELD)
    with running(bed, "alone") as controller:
        command = wait_for_hold(controller)
        events = ("get", "events", "-n", "kserve")
        poll.until("the Event", lambda: command[-1] in bed.kubectl(*events), seconds=SECONDS)
    with running(bed, "alone") as controller:
        assert wait_for_hold(controller) == command
        disable_kserve_routing(bed, disabled=False)
        poll.until("the release", lambda: not controller.value(HELD), seconds=SECONDS)
    disable_kserve_routing(bed, disabled=True)
    with running(bed, "beside") as controller:
        assert not controller.value(HELD)
    with running(bed, "dry-run"):
        disable_kserve_routing(bed, disabled=False)
    with running(bed, "alone") as controller:
        disable_kserve_routing(bed, disabled=True)
        command = wait_for_hold(controller)
        assert_no_host_was_removed(bed, routes)
        assert services <= list_services(bed)
        bed.kubectl(*command)
        exempt = 2  # the routes of the service with serving.kserve.io/disable-auto-update
        poll.until(
            "the approved removal",
            lambda: len(list_routes(bed)["items"]) == exempt,
            seconds=SECONDS,
        )
