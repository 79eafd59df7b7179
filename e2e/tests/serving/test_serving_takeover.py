"""The controller takes over Knative Serving's objects without a new Revision or a restart.

Only an API server runs, without KServe's CRDs. The KIngresses are left to another network layer.
"""

import json
from pathlib import Path

import pytest

from e2e import charts, controllers, serving_dump
from e2e.addons import manifests
from e2e.bed import crds, poll
from e2e.pods import objects
from ingressctl.api.refs import ref_of

PARTS = ()
DUMP = Path(__file__).parents[3] / "tests" / "takeover" / "knative-serving"
FLAGS = ("--config-namespace=kserve", "--providers=istio", "--knative-serving")
VALUES = {
    "providers": ["istio"],
    "beside": "",
    "knativeServing": {"enabled": True},
    "webhook": {"enabled": True},
}
RECONCILED = "ksvc,cfg,rev,rt,domainmappings,kpa,metrics.autoscaling.internal.knative.dev,sks"
QUIET_POLLS = 10
REROUTED = ("rolling", "tag-local")
"""The first continues its rollout. The second stops serving a private tag on its public host."""


def get(bed, *arguments):
    return json.loads(bed.kubectl("get", *arguments, "-o=json"))


def read(bed, kinds, field):
    """Return a top-level field of the objects of these kinds."""
    return {
        ref: obj.get(field)
        for obj in get(bed, kinds, "-A")["items"]
        if (ref := ref_of(obj)).name not in REROUTED
    }


def read_readiness(bed):
    return {
        key: [item["status"] for item in status["conditions"] if item["type"] == "Ready"]
        for key, status in read(bed, "ksvc,cfg,rev,rt,domainmappings", "status").items()
    }


def patch(bed, kind, name, body, *flags):
    bed.kubectl("patch", kind, name, "-n=shop", "--type=merge", "-p", json.dumps(body), *flags)


def wait_until(description, condition):
    return poll.until(description, condition, seconds=60, interval=poll.KUBECTL_INTERVAL)


def wait_until_idle(controller):
    counts = []

    def is_idle():
        counts.append(controller.value("ingressctl_writes_total"))
        return counts[-QUIET_POLLS:] == [counts[-1]] * QUIET_POLLS

    poll.until("the controller stops writing", is_idle, seconds=60, interval=0.3)


@pytest.fixture(scope="module")
def taken_over(bed):
    """Start the controller, and return the specs, addresses and readiness from before."""
    charts.require_helm()
    bed.add_crds(list(crds.load_project_crds("knative/*.yaml")))
    charts.make_namespaces(bed)
    manifests.apply(bed, map(objects.build_namespace, ("shop", "istio-system")))
    serving_dump.restore(bed, DUMP)
    before = read_state(bed)
    controller = controllers.start_controller(bed, *FLAGS, values=VALUES)
    total = len(get(bed, RECONCILED, "-A")["items"])
    wait_until(
        "every object is reconciled",
        lambda: controller.value("controller_runtime_reconcile_total") >= total,
    )
    wait_until_idle(controller)
    yield before
    controller.check()
    assert "internal error" not in controller.log.read_text()


def read_state(bed):
    specs = read(bed, f"{RECONCILED},king,deployments,services", "spec")
    return {
        "specs": specs,
        "addresses": read(bed, "endpoints", "subsets"),
        "ready": read_readiness(bed),
    }


@pytest.mark.parametrize("aspect", ["specs", "addresses", "ready"])
def test_no_revision_pod_template_replica_count_or_route_changes(bed, taken_over, aspect):
    assert read_state(bed)[aspect] == taken_over[aspect]


@pytest.mark.usefixtures("taken_over")
def test_a_traffic_target_that_knative_wrote_is_removed(bed):
    traffic = get(bed, "ksvc", "split", "-n=shop")["spec"]["traffic"]
    assert len(traffic) == 2
    patch(bed, "ksvc", "split", {"spec": {"traffic": [{**traffic[0], "percent": 100}]}})
    wait_until(
        "one target is left",
        lambda: len(get(bed, "ksvc", "split", "-n=shop")["status"]["traffic"]) == 1,
    )
    for rule in get(bed, "king", "split", "-n=shop")["spec"]["rules"]:
        (split,) = rule["http"]["paths"][-1]["splits"]
        assert split["serviceName"] == traffic[0]["revisionName"]


@pytest.mark.usefixtures("taken_over")
def test_a_new_template_gets_the_next_revision_and_the_traffic(bed):
    annotations = {"autoscaling.knative.dev/initial-scale": "0"}  # Ready without a pod
    patch(bed, "ksvc", "grpc", {"spec": {"template": {"metadata": {"annotations": annotations}}}})
    wait_until(
        "the KIngress leads to the new revision",
        lambda: "grpc-00002" in json.dumps(get(bed, "king", "grpc", "-n=shop")["spec"]),
    )
    revisions = get(bed, "rev", "-n=shop", "-l=serving.knative.dev/service=grpc")["items"]
    assert [obj["metadata"]["name"] for obj in revisions] == ["grpc-00001", "grpc-00002"]


@pytest.mark.usefixtures("taken_over")
def test_a_placeholder_service_changes_its_type_in_place(bed):
    def read_service():
        obj = get(bed, "service", "warm", "-n=shop")
        address = obj["spec"].get("clusterIP", "alias")
        return obj["metadata"]["uid"], address if address in ("alias", "None") else "allocated"

    uid, _ = read_service()
    headless, alias = ({"ip": "10.244.0.10"}, "None"), ({"domainInternal": "gateway.test"}, "alias")
    mesh = ({"meshOnly": True}, "allocated")
    for entry, expected in (headless, mesh, headless, alias, mesh, alias):
        status = {f"{kind}LoadBalancer": {"ingress": [entry]} for kind in ("public", "private")}
        patch(bed, "king", "warm", {"status": status}, "--subresource=status")
        wait_until(
            f"the Service follows {entry}",
            lambda expected=expected: read_service() == (uid, expected),
        )


@pytest.mark.usefixtures("taken_over")
def test_domain_mappings_can_be_deleted_without_a_controller(bed):
    def list_finalizers():
        return [meta.get("finalizers") for meta in read(bed, "domainmappings", "metadata").values()]

    assert list_finalizers()
    wait_until("Knative's finalizers are released", lambda: not any(list_finalizers()))
