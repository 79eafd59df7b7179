"""The commands and the controller work with the standard CRDs of Gateway API 1.4."""

import json
import subprocess
import sys

import pytest

from e2e import charts, controllers, verdicts
from e2e.addons import manifests
from e2e.bed import crds, go_modules
from e2e.pods import objects
from e2e.raw_services import FLAGS, VALUES, apply, eventually, get
from tests import random_configurations
from tests.acceptance import mutations
from tests.apiserver.builders import config, gateway, service
from tests.worlds import build_object

GROUP = "gateway.networking.k8s.io"
SEEDS = 40


@pytest.fixture(scope="module")
def bed(make_bed):
    cluster = make_bed(())
    standard = go_modules.load_manifests(
        go_modules.OLDEST_GATEWAY_API, "config/crd/standard/*.yaml"
    )
    cluster.add_crds([*standard, *crds.load_project_crds()])
    charts.require_helm()
    charts.make_namespaces(cluster)
    manifests.apply(cluster, map(objects.build_namespace, ("other", mutations.NAMESPACE)))
    apply(cluster, config(), gateway())
    return cluster


def run(bed, *arguments):
    command = [sys.executable, "-m", "ingressctl", *arguments, f"--kubeconfig={bed.kubeconfig}"]
    done = subprocess.run(command, capture_output=True, text=True, timeout=120, check=False)
    return done.stdout + done.stderr


def test_only_the_cors_filter_is_too_new(bed):
    generated = [
        obj for seed in range(SEEDS) for obj in random_configurations.render(seed, "gateway_api")
    ]
    assert len(generated) > 2 * SEEDS
    for obj in generated:
        obj["metadata"]["namespace"] = mutations.NAMESPACE
        refusal = verdicts.dry_run(bed, obj)
        assert bool(refusal) == ('"type": "CORS"' in json.dumps(obj)), refusal


def test_check_reports_the_cors_filter(bed, tmp_path):
    obj = service("browser")
    path = tmp_path / "service.json"
    path.write_text(json.dumps(obj))
    assert "IC3328" not in run(bed, "check", "-f", str(path), "--setup=ingressctl")
    obj["metadata"].setdefault("annotations", {})["ingressctl.dev/cors"] = "https://a.example.com"
    path.write_text(json.dumps(obj))
    assert "since Gateway API 1.5" in run(bed, "check", "-f", str(path), "--setup=ingressctl")


def test_explain_sees_a_grant_that_is_served_only_as_v1beta1(bed):
    parent = {key: gateway()["metadata"][key] for key in ("name", "namespace")}
    rules = [{"backendRefs": [{"name": "a", "namespace": "other", "port": 80}]}]
    route = {"parentRefs": [parent], "hostnames": ["a.example.com"], "rules": rules}
    apply(
        bed,
        build_object("v1", "Service", "a", "other", spec={"ports": [{"port": 80}]}),
        build_object(f"{GROUP}/v1", "HTTPRoute", "a", "team-a", spec=route),
    )
    assert "no ReferenceGrant" in run(bed, "explain", "http://a.example.com/")

    grant = {
        "from": [{"group": GROUP, "kind": "HTTPRoute", "namespace": "team-a"}],
        "to": [{"group": "", "kind": "Service"}],
    }
    apply(bed, build_object(f"{GROUP}/v1beta1", "ReferenceGrant", "all", "other", spec=grant))
    output = run(bed, "explain", "http://a.example.com/")
    assert ("a.other" in output, "no ReferenceGrant" in output) == (True, False), output


def test_the_controller_watches_grants_and_writes_routes(bed):
    controller = controllers.start_controller(bed, *FLAGS, values=VALUES)
    apply(bed, service("iris"))
    eventually("a Deployment", lambda: get(bed, "deployment", "iris-predictor"))
    ready = {"replicas": 1, "readyReplicas": 1, "availableReplicas": 1, "updatedReplicas": 1}
    conditions = [{"type": kind, "status": "True"} for kind in ("Available", "Progressing")]
    patch = json.dumps({"status": {**ready, "observedGeneration": 1, "conditions": conditions}})
    bed.kubectl(
        "patch", "deployment/iris-predictor", "-nteam-a", "--subresource=status", f"-p={patch}"
    )
    eventually("an HTTPRoute", lambda: get(bed, "httproute", "iris"))
    series = bed.kubectl("get", "--raw=/metrics").splitlines()
    watches = [line for line in series if line.startswith("apiserver_longrunning_requests")]
    assert any('resource="referencegrants"' in line for line in watches)
    assert "ReferenceGrant" not in controller.log.read_text()
