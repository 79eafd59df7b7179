"""While no replica responds, the API server refuses only the writes that could move a pin."""

import json

import pytest

from e2e import charts
from e2e.addons import manifests
from e2e.bed import bed as beds
from e2e.bed import poll
from e2e.bed.kubectl import KubectlError
from ingressctl.api.kserve.pins import route_pins
from ingressctl.cluster.rollouts import release_requests
from ingressctl.core.drift import managed_fields
from ingressctl.reconcile.resources import rbac

PARTS = (beds.CRDS,)
ROUTE = "routes.serving.knative.dev"
CONTROLLER = managed_fields.get_manager_name("InferenceService")
MOVE = {"spec": {"traffic": route_pins.build_targets("other", 100)}}


def render(**values):
    charts.require_helm()
    name = f"ingressctl-ingressctl{rbac.ROUTE_PINS_SUFFIX}"
    objects = charts.render({**charts.SETS["rollouts"], **values})
    return charts.find_object(objects, "MutatingWebhookConfiguration", name)


def build_route(name, **metadata):
    metadata |= {"name": name, "namespace": "default"}
    return {"apiVersion": "serving.knative.dev/v1", "kind": "Route", "metadata": metadata}


def is_admitted(bed, *arguments, **options):
    try:
        bed.kubectl(*arguments, **options)
    except KubectlError as error:
        if 'failed calling webhook "route-pins' not in str(error):
            raise
        return False
    return True


def can_create(bed, **metadata):
    """Like Knative's requests, this one names no field manager."""
    path = "/apis/serving.knative.dev/v1/namespaces/default/routes?dryRun=All"
    body = json.dumps(build_route("new", **metadata))
    return is_admitted(bed, "create", f"--raw={path}", "-f=-", stdin=body)


@pytest.fixture(scope="module")
def cluster(bed):
    mark = route_pins.build_mark("stable")["metadata"]
    ending = build_route("ending", finalizers=["example.com/keep"], **mark)
    manifests.apply(bed, [build_route("plain"), build_route("pinned", **mark), ending, render()])
    bed.kubectl("delete", ROUTE, "ending", "--wait=false")
    poll.until("the webhook is called", lambda: not can_create(bed, **mark), seconds=30)
    return bed


@pytest.mark.parametrize(
    ("name", "manager", "patch", "expected"),
    [
        ("plain", "controller", MOVE, True),
        ("pinned", "controller", MOVE, False),
        ("pinned", "controller", route_pins.build_mark(None), False),
        ("pinned", CONTROLLER, MOVE, True),
        ("pinned", release_requests.MANAGER, route_pins.build_mark(None), True),
        ("ending", "controller", {"metadata": {"finalizers": None}}, True),
    ],
)
def test_only_another_writer_of_a_pin_is_refused(cluster, name, manager, patch, expected):
    flags = ("--dry-run=server", "--type=merge", f"--field-manager={manager}")
    assert is_admitted(cluster, "patch", ROUTE, name, *flags, "-p", json.dumps(patch)) == expected


def test_a_route_without_a_pin_can_be_created(cluster):
    assert can_create(cluster)


def test_helm_keeps_the_configuration_into_which_cert_manager_injects():
    obj = render(webhook={"enabled": True, "certManager": {"enabled": True}})
    annotations = obj["metadata"]["annotations"]
    assert annotations["helm.sh/resource-policy"] == "keep"
    assert annotations["cert-manager.io/inject-ca-from"] == f"ingressctl/{rbac.WEBHOOK_SERVICE}"
