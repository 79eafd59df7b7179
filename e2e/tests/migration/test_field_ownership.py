"""After a take-over, a field that is removed from a service is removed from its objects."""

import json

import pytest

from e2e import charts, controllers
from e2e.addons import knative
from e2e.bed import bed as beds
from e2e.raw_services import VALUES, apply, available, eventually, get
from tests.apiserver import builders
from tests.apiserver.field_ownership import merge_patch
from tests.cli.cli_runner import run
from tests.unit.plan.simulate.simulation import MODE, Simulation

PARTS = (beds.CRDS,)
WRITE = "--write=routes,workloads"
FLAGS = ("--config-namespace=kserve", "--providers=ingress,istio", "--settle-seconds=0", WRITE)
POD = {
    "nodeSelector": {"pool": "a"},
    "tolerations": [{"key": "gpu", "operator": "Exists"}],
    "serviceAccountName": "models",
}
NO_POD = dict.fromkeys(POD)
INGRESS = "ingress.networking.k8s.io"
KSERVE = "--field-manager=manager"
RESTARTED_AT = "kubectl.kubernetes.io/restartedAt"


@pytest.fixture(scope="module")
def cluster(bed):
    charts.require_helm()
    charts.make_namespaces(bed)
    knative.install_api(bed)
    apply(bed, builders.config(enableGatewayApi=False))
    for name in ("taken", "earlier", "restarted"):
        deploy_like_kserve(bed, name, "Standard", {"team": "a"}, **POD)
    deploy_like_kserve(bed, "serverless", "Knative", {}, timeout=45, **POD)
    backup = get(bed, INGRESS, "restarted")
    backup["metadata"]["annotations"] = {"foreign": "kept"}
    bed.kubectl("replace", "--force", "-f", "-", stdin=json.dumps(backup))
    before = list_generations(bed)
    values = {**VALUES, "providers": ["ingress", "istio"]}
    controller = controllers.start_controller(bed, *FLAGS, values=values)
    for name in ("taken", "earlier", "restarted", "serverless"):
        eventually("a status", lambda: get(bed, "inferenceservice", name).get("status"))  # noqa: B023
    assert list_generations(bed) == before
    yield bed
    assert "IC710" not in controller.log.read_text()


def build_containers(**limits):
    resources = {"limits": {"cpu": "1", "memory": "1Gi", **limits}}
    return [{"name": "kserve-container", "image": "example/model:1", "resources": resources}]


def deploy_like_kserve(bed, name, mode, labels, **predictor):
    """Create the objects as KServe does, so that its manager also owns the server's defaults."""
    service = builders.service(name, annotations={MODE: mode}, labels=labels)
    containers = build_containers(**{"nvidia.com/gpu": "1"})
    apply(bed, {**service, "spec": {"predictor": {"containers": containers, **predictor}}})
    provider = "ingress" if mode == "Standard" else "istio"
    for obj in Simulation(get(bed, "inferenceservice", name), provider, "kserve").snapshot:
        if obj["metadata"].get("ownerReferences"):
            bed.kubectl("create", KSERVE, "-f", "-", stdin=json.dumps(obj))
    if mode == "Standard":
        available(bed, f"{name}-predictor")


def list_generations(bed):
    return bed.kubectl("get", "deployments,ksvc", "-A", "-o=jsonpath={..metadata.generation}")


def patch(bed, kind, name, body):
    bed.kubectl("patch", kind, name, "-n", "team-a", "--type=merge", "-p", json.dumps(body))


def edit_and_wait(bed, name, predictor, kind="deployment"):
    """Edit the predictor, and return its workload once that has been updated exactly once."""
    generation = get(bed, kind, f"{name}-predictor")["metadata"]["generation"]
    patch(bed, "inferenceservice", name, {"spec": {"predictor": predictor}})

    def get_updated():
        obj = get(bed, kind, f"{name}-predictor")
        return obj if obj["metadata"]["generation"] > generation else None

    updated = eventually("the update", get_updated)
    assert updated["metadata"]["generation"] == generation + 1
    return updated["spec"]


def assert_is_plain(pod):
    assert not pod.keys() & {*POD, "serviceAccount"}
    assert pod["containers"][0]["resources"]["limits"].keys() == {"cpu", "memory"}


def test_preview_predicts_what_is_removed_and_what_others_keep(cluster, tmp_path):
    bed, removal = cluster, {**NO_POD, "containers": build_containers()}
    bed.kubectl("scale", "deployment/taken-predictor", "-n", "team-a", "--replicas=3")
    foreign = {"spec": {"template": {"spec": {"priorityClassName": "high"}}}}
    patch(bed, "deployment", "taken-predictor", foreign)
    edited = merge_patch(get(bed, "inferenceservice", "taken"), {"spec": {"predictor": removal}})
    (tmp_path / "edit.json").write_text(json.dumps(edited))
    out = run("preview", "-f", tmp_path / "edit.json", "--kubeconfig", bed.kubeconfig, WRITE).out
    diff = out[out.index("changed Deployment") :].splitlines()
    removed = " ".join(line for line in diff if line.startswith("      -"))
    assert all(field in removed for field in (*POD, "nvidia.com/gpu")), out
    assert not any(field in removed for field in ("replicas", "priorityClass", "dnsPolicy")), out

    spec = edit_and_wait(bed, "taken", removal)
    assert_is_plain(spec["template"]["spec"])
    assert (spec["replicas"], spec["template"]["spec"]["priorityClassName"]) == (3, "high")


def test_fields_that_both_controllers_own_are_removed(cluster):
    bed = cluster
    edit_and_wait(bed, "earlier", {"nodeSelector": {"zone": "b"}})
    spec = edit_and_wait(bed, "earlier", {"nodeSelector": {"zone": None}})
    assert spec["template"]["spec"]["nodeSelector"] == POD["nodeSelector"]
    spec = edit_and_wait(bed, "earlier", {**NO_POD, "containers": build_containers()})
    assert_is_plain(spec["template"]["spec"])
    edit_and_wait(bed, "earlier", {"serviceAccountName": "only-ours"})
    assert_is_plain(edit_and_wait(bed, "earlier", NO_POD)["template"]["spec"])


def test_fields_are_removed_from_a_knative_service(cluster):
    spec = edit_and_wait(cluster, "serverless", {"timeout": None}, "ksvc")
    assert not spec["template"]["spec"].keys() & {"timeoutSeconds", "responseStartTimeoutSeconds"}
    edit_and_wait(cluster, "serverless", NO_POD, "ksvc")
    spec = edit_and_wait(cluster, "serverless", {"containers": build_containers()}, "ksvc")
    assert_is_plain(spec["template"]["spec"])


def test_fields_are_removed_from_an_adopted_route(cluster):
    bed, kind = cluster, INGRESS
    tls = {"metadata": {"labels": {"old": "1"}}, "spec": {"tls": [{"secretName": "old"}]}}
    bed.kubectl("label", kind, "earlier", "-n", "team-a", "foreign=kept")
    flags = ("-n", "team-a", KSERVE, "--type=merge")
    bed.kubectl("patch", kind, "earlier", *flags, "-p", json.dumps(tls))
    route = eventually(
        "the removal", lambda: "tls" not in (obj := get(bed, kind, "earlier"))["spec"] and obj
    )
    assert route["metadata"]["labels"].keys() & {"old", "foreign"} == {"foreign"}


def test_a_route_that_a_user_restored_keeps_its_foreign_annotation(cluster):
    patch(cluster, INGRESS, "restarted", {"spec": {"rules": [{"host": "by-hand.example.com"}]}})

    def get_repaired():
        obj = get(cluster, INGRESS, "restarted")
        return None if "by-hand" in json.dumps(obj["spec"]) else obj

    assert eventually("the repair", get_repaired)["metadata"]["annotations"]["foreign"] == "kept"


def test_a_rollout_restart_is_kept_and_reconciling_continues(cluster):
    bed = cluster
    bed.kubectl("rollout", "restart", "deployment/restarted-predictor", "-n", "team-a")
    for replicas in range(5):  # the status updates of a rollout
        status = json.dumps({"status": {"unavailableReplicas": replicas}})
        flags = ("-n", "team-a", "--subresource=status", "--type=merge", "-p", status)
        bed.kubectl("patch", "deployment", "restarted-predictor", *flags)
    spec = edit_and_wait(bed, "restarted", {"tolerations": None})
    assert RESTARTED_AT in spec["template"]["metadata"]["annotations"]
