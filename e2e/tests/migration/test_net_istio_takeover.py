"""The controller takes over a cluster from net-istio without writing to any of its objects."""

import json

import pytest

from e2e import charts, controllers
from e2e.addons import manifests
from e2e.bed import bed as beds
from e2e.bed import poll
from e2e.istio_settings import FLAGS, VALUES
from e2e.pods import objects
from tests.takeover.net_istio import load

PARTS = (beds.CRDS,)
KINDS = "king,virtualservices,gateways.networking.istio.io,secrets"
SERVER_FIELDS = ("uid", "resourceVersion", "managedFields", "creationTimestamp", "generation")


def as_list(items):
    return json.dumps({"apiVersion": "v1", "kind": "List", "items": items})


def restore(bed, items, uids):
    """Create objects as net-istio. `uids` maps the UIDs in the dump to this cluster's."""
    previous = [obj["metadata"].get("uid") for obj in items]
    for obj in items:
        obj["metadata"] = {k: v for k, v in obj["metadata"].items() if k not in SERVER_FIELDS}
    text = as_list(items)
    for old, new in uids.items():
        text = text.replace(old, new)
    flags = ("--field-manager=net-istio", '-o=jsonpath={.metadata.uid}{"\\n"}')
    created = bed.kubectl("create", *flags, "-f", "-", stdin=text).split()
    uids |= {old: new for old, new in zip(previous, created, strict=True) if old}


def restore_statuses(bed):
    statuses = {get_key(obj): obj.get("status") for obj in load("ingresses")}
    stored = json.loads(bed.kubectl("get", "king", "-A", "-o=json"))["items"]
    observed = [
        {**obj, "status": {**status, "observedGeneration": 1}}
        for obj in stored
        if (status := statuses[get_key(obj)])
    ]
    bed.kubectl("replace", "--subresource=status", "-f", "-", stdin=as_list(observed))


def get_key(obj):
    return obj["kind"], obj["metadata"]["namespace"], obj["metadata"]["name"]


def read_versions(bed):
    stored = json.loads(bed.kubectl("get", KINDS, "-A", "-o=json"))["items"]
    return {get_key(obj): obj["metadata"]["resourceVersion"] for obj in stored}


@pytest.fixture(scope="module")
def cluster(bed):
    charts.require_helm()
    charts.make_namespaces(bed)
    manifests.apply(bed, map(objects.build_namespace, ("shop", "istio-system")))
    origins = [obj for obj in load("secrets") if obj["metadata"]["namespace"] == "shop"]
    copies = [obj for obj in load("secrets") if obj not in origins]
    uids = {}
    restore(bed, [*load("configmaps"), *load("services"), *origins, *load("ingresses")], uids)
    restore(bed, [*copies, *load("gateways-istio"), *load("virtualservices-istio")], uids)
    restore_statuses(bed)
    return bed


def test_nothing_is_written_until_a_kingress_changes(cluster):
    before = read_versions(cluster)
    controller = controllers.start_controller(cluster, *FLAGS, "--compat=kserve", values=VALUES)
    total = len(load("ingresses"))
    poll.until(
        "every KIngress is reconciled",
        lambda: controller.value("controller_runtime_reconcile_total") >= total,
        seconds=60,
    )
    assert controller.value("ingressctl_writes_total") == 0
    assert read_versions(cluster) == before

    enabled = json.dumps({"spec": {"httpOption": "Enabled"}})
    cluster.kubectl("patch", "king", "shop.example.org", "-n=shop", "--type=merge", "-p", enabled)
    gateway = ("get", "gateways.networking.istio.io", "905643595-3797421420", "-n=shop", "-o=json")
    poll.until(
        "the redirect that net-istio wrote is removed",
        lambda: "httpsRedirect" not in cluster.kubectl(*gateway),
        seconds=60,
        interval=poll.KUBECTL_INTERVAL,
    )
