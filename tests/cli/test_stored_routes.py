"""With KServe alone, its stored routes correct what is predicted."""

import copy
import json

import pytest
import yaml

from ingressctl.api.kserve import kserve_controller
from tests.apiserver.threaded import ThreadedApiServer
from tests.cli import recorded_cluster
from tests.cli.cli_runner import run
from tests.predictions import releases
from tests.unit.plan.installation.objects import deployment

SERVICE = "iris"


class Cluster:
    """One service of a recorded cluster, whose objects a test edits."""

    def __init__(self, folder):
        recorded = ThreadedApiServer()
        recorded_cluster.load(recorded)
        self.folder = folder
        self.objects = [obj for obj in recorded.manifests if is_shared_or_own(obj)]
        self.objects.append(
            deployment("kserve-controller-manager", kserve_controller.LABELS, namespace="kserve")
        )

    def find(self, kind, name=SERVICE):
        return next(
            obj for obj in self.objects if (obj["kind"], obj["metadata"]["name"]) == (kind, name)
        )

    def set_domain(self, domain):
        data = self.find("ConfigMap", "inferenceservice-config")["data"]
        data["ingress"] = json.dumps(json.loads(data["ingress"]) | {"ingressDomain": domain})

    def leave_canary_weight(self):
        backends = self.find("HTTPRoute")["spec"]["rules"][0]["backendRefs"]
        backends.append({**backends[0], "name": "iris-blue-predictor"})

    def run(self, *args):
        (self.folder / "dump.yaml").write_text(yaml.dump_all(self.objects, Dumper=yaml.CSafeDumper))
        result = run(*args, "--against", self.folder / "dump.yaml")
        return " ".join((result.out + result.err).split())

    def edit(self, *args, **annotations):
        service = copy.deepcopy(self.find("InferenceService"))
        service["spec"]["predictor"]["maxReplicas"] = 7
        service["metadata"]["annotations"] |= annotations
        (self.folder / "edit.yaml").write_text(yaml.safe_dump(service))
        return self.run(*args, "-f", self.folder / "edit.yaml")


def is_shared_or_own(obj):
    metadata = obj["metadata"]
    if obj["kind"] == "InferenceService":
        return metadata["name"] == SERVICE
    return all(owner["name"] == SERVICE for owner in metadata.get("ownerReferences", ()))


@pytest.fixture
def cluster(tmp_path):
    return Cluster(tmp_path)


def test_routes_as_predicted_draw_no_finding(cluster):
    output = cluster.edit("preview")
    assert "maxReplicas" in output
    assert "IC3503" not in output
    assert "IC7430" not in output


@pytest.mark.parametrize("command", ["preview", "check"])
def test_other_hosts_than_predicted_are_not_checked_and_no_outage(cluster, command):
    cluster.set_domain("other.org")
    output = cluster.edit(command)
    assert "[IC3503]" in output
    assert "has the host iris-predictor-default.example.com" in output
    assert "answering" not in output
    assert "other.org" not in output


def test_a_route_that_kserve_never_stored_is_not_predicted(cluster):
    cluster.objects.remove(cluster.find("HTTPRoute", "iris-predictor"))
    output = cluster.edit("preview")
    assert "KServe has not stored the predicted HTTPRoute iris-predictor" in output
    assert "1 to create" not in output


def test_check_without_files_judges_the_stored_routes(cluster):
    cluster.find("HTTPRoute")["spec"]["rules"][0]["backendRefs"][0]["name"] = "gone"
    assert "Service default/gone" in cluster.run("check")


def test_check_reports_a_split_that_kserve_does_not_notice(cluster):
    cluster.leave_canary_weight()
    output = cluster.run("check", "--kserve-release", "0.20")
    assert "KServe will not update HTTPRoute iris: it has the backend iris-blue-predictor" in output
    assert "kubectl annotate httproute iris -n default" in output


@pytest.mark.parametrize(("annotations", "stays"), [({}, True), ({"team": "a"}, False)])
def test_such_a_split_stays_until_kserve_sees_a_difference(cluster, annotations, stays):
    cluster.leave_canary_weight()
    flags = ("-n", "default", "-o", "yaml", "--kserve-release", "0.20")
    output = cluster.edit("get", "routes", *flags, **annotations)
    assert ("iris-blue-predictor" in output) == stays


@pytest.mark.parametrize(
    ("release", "is_reported"), [("0.15", False), ("0.16", True), ("0.20", True), ("master", False)]
)
def test_only_some_releases_leave_an_additional_backend(cluster, release, is_reported):
    cluster.leave_canary_weight()
    assert ("IC7430" in cluster.run("check", "--kserve-release", release)) == is_reported


def test_an_upgrade_to_0_22_removes_a_host_that_0_21_left(cluster):
    cluster.find("HTTPRoute")["spec"]["hostnames"].append("old.example.org")
    cluster.objects[-1] = releases.manager("kserve/kserve-controller:v0.21.0")
    assert "it has the host old.example.org" in cluster.run("check")
    upgrade = releases.write(cluster.folder / "up.json", [releases.kserve_deployment("0.22.0")])
    assert "- old.example.org stops answering" in cluster.run("preview", "-f", upgrade)


@pytest.mark.parametrize("is_disabled", [False, True], ids=["routing", "not routing"])
def test_check_reports_a_route_that_kserve_does_not_generate(cluster, is_disabled):
    data = cluster.find("ConfigMap", "inferenceservice-config")["data"]
    ingress = json.loads(data["ingress"]) | {"disableIngressCreation": is_disabled}
    data["ingress"] = json.dumps(ingress)
    route = copy.deepcopy(cluster.find("HTTPRoute"))
    route["metadata"] |= {"name": "iris-predictor-tag-stable", "uid": "2"}
    route["spec"]["hostnames"] = ["stable-iris-predictor-default.example.com"]
    cluster.objects.append(route)
    assert "kubectl delete httproute iris-predictor-tag-stable -n default" in cluster.run("check")


def test_the_configuration_is_read_from_kserves_own_namespace(cluster, api):
    cluster.set_domain("ml.example.org")
    cluster.find("ConfigMap", "inferenceservice-config")["metadata"]["namespace"] = "kubeflow"
    cluster.find("Deployment", "kserve-controller-manager")["metadata"]["namespace"] = "kubeflow"
    service = cluster.find("InferenceService")
    manifest = {key: service[key] for key in ("apiVersion", "kind", "spec")}
    manifest["metadata"] = {"name": "new", "annotations": service["metadata"]["annotations"]}
    (cluster.folder / "new.yaml").write_text(yaml.safe_dump(manifest))
    api.manifests += cluster.objects
    kubeconfig = api.kubeconfig(cluster.folder / "config", namespace="default")
    result = run("preview", "-f", cluster.folder / "new.yaml", "--kubeconfig", kubeconfig)
    assert "new-default.ml.example.org" in result.out


def test_assumed_defaults_copy_no_model_format_to_the_routes():
    service = releases.service(mode="")
    rendered = run(
        "render",
        "-f",
        "-",
        "--against",
        "none",
        "--setup",
        "kserve",
        stdin=json.dumps(service).encode(),
    )
    assert "kind: VirtualService" in rendered.out
    assert "modelFormat: sklearn" not in rendered.out


@pytest.mark.parametrize("labels", [{}, {"networking.kserve.io/visibility": "cluster-local"}])
def test_check_reports_the_alias_that_ingressctl_has_left(cluster, labels):
    cluster.find("InferenceService")["metadata"]["labels"] = labels
    route = copy.deepcopy(cluster.find("HTTPRoute"))
    route["metadata"] |= {"name": "iris-incluster", "uid": "2"}
    route["spec"]["hostnames"] = ["iris-incluster.default"]
    alias = {"apiVersion": "v1", "kind": "Service", "metadata": {**route["metadata"], "uid": "3"}}
    cluster.objects += (route, {**alias, "spec": {"type": "ExternalName", "externalName": "a.b"}})
    output = cluster.run("check")
    assert output.count("kubectl delete httproute iris-incluster -n default") == 1
    assert "kubectl delete service iris-incluster -n default" in output


def test_check_reports_an_address_that_ingressctl_has_moved_to_the_alias(cluster):
    address = {"url": "http://iris-incluster.default.svc.cluster.local"}
    cluster.find("InferenceService")["status"]["address"] = address
    output = cluster.run("check", "--setup", "kserve")
    assert "[IC3619]" in output
    assert "--overwrite ingressctl.dev/split-in-cluster=false" in output
