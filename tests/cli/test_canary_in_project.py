"""`canary -f` and `wait -f` in a repository, where other files install and configure KServe."""

import copy
import json

import pytest
import yaml

from tests.cli.cli_runner import run
from tests.cli.standard_cluster import BLUE, STABLE, Cluster

SERVICE = """\
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata: {name: churn, namespace: shop}
spec:
  predictor:
    maxReplicas: 20
    model: {modelFormat: {name: sklearn}, storageUri: "gs://models/churn/v1"}
  canary:
    - trafficPercent: 5
      predictor:
        name: blue
        model: {name: "", modelFormat: {name: sklearn}, storageUri: "gs://models/churn/v2"}
"""
RELEASE = """\
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: kserve, namespace: kserve}
spec:
  chart: {spec: {chart: kserve-resources, version: v0.22.0, sourceRef: {name: k}}}
  values:
    kserve:
      controller:
        deploymentMode: Standard
        gateway:
          domain: shop.test
          ingressGateway: {enableGatewayApi: true, kserveGateway: kserve/in}
"""
MANIFEST = ("-f", "apps/churn.yaml")


@pytest.fixture
def project(tmp_path, monkeypatch):
    files = {".ingressctl.yaml": "{}", "apps/churn.yaml": SERVICE, "infra/kserve.yaml": RELEASE}
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(text)
    monkeypatch.chdir(tmp_path)
    return tmp_path


def test_the_release_and_the_settings_come_from_the_project(project):
    done = run("canary", "churn", "set", "7", *MANIFEST, "--dry-run", "-o", "yaml")
    assert done.code == 0, done.err
    assert "KServe 0.22" in done.err
    assert "churn-shop.shop.test" in done.out


@pytest.mark.parametrize(
    ("values", "edits"),
    [(None, 3), ({"write": ["rollouts"]}, 3), ({"write": ["routes"]}, 1)],
    ids=["kserve", "rollouts", "beside"],
)
def test_a_promotion_takes_the_edits_that_the_installed_controllers_need(project, values, edits):
    if values:
        release = yaml.safe_load(RELEASE.replace("kserve-resources", "ingressctl"))
        release["metadata"]["name"], release["spec"]["values"] = "ingressctl", values
        (project / "infra" / "ingressctl.yaml").write_text(yaml.safe_dump(release))
    for _ in range(edits):
        assert "canary:" in (project / "apps" / "churn.yaml").read_text()
        done = run("canary", "churn", "promote", *MANIFEST)
        assert done.code == 0, done.err
    assert "canary:" not in (project / "apps" / "churn.yaml").read_text()


def test_a_mistake_in_another_file_blocks_no_abort(project):
    (project / "infra" / "broken.yaml").write_text("apiVersion: v1\nkind: Service\nspec: [")
    done = run("canary", "churn", "abort", *MANIFEST)
    assert done.code == 0, done.err
    assert "trafficPercent: 0" in (project / "apps" / "churn.yaml").read_text()


@pytest.mark.parametrize(("share", "is_too_large"), [("9", False), ("50", True)])
def test_set_warns_of_a_share_that_the_fixed_pods_cannot_carry(project, share, is_too_large):
    done = run("canary", "churn", "set", share, *MANIFEST)
    assert done.code == 0, done.err
    assert ("has 1 pod for 50% of the traffic; that share takes 10" in done.err) == is_too_large
    assert ("does not autoscale" in done.err) == is_too_large


def test_the_advised_sizes_remove_the_warning(project):
    def list_codes():
        (project / "apps" / "churn.yaml").write_text(yaml.safe_dump(service))
        done = run("check", "-f", ".", "-R", "--against", "none", "-o", "json")
        assert done.code == 0, done.out
        return {item["code"] for item in json.loads(done.out)["findings"]}

    service = yaml.safe_load(SERVICE)
    (canary,) = service["spec"]["canary"]
    canary["trafficPercent"] = 100
    before = list_codes()
    canary["predictor"]["minReplicas"] = 20
    service["spec"]["predictor"] |= {"minReplicas": 20}
    assert (before - (after := list_codes()), after - before) == ({"IC3206"}, set())


def test_wait_takes_the_services_of_a_folder_from_the_cluster(api, project):
    cluster = Cluster(api, project)
    (project / "apps" / "churn.yaml").write_text(
        SERVICE.replace("churn, namespace: shop", "iris, namespace: demo")
    )
    done = cluster.run("wait", "-f", "apps", "--timeout", "0")
    assert (done.code, done.out) == (0, "inferenceservice.serving.kserve.io/iris condition met\n")
    assert "churn" not in done.err


def test_wait_watches_each_object_and_fails_if_one_does(api, tmp_path):
    cluster = Cluster(api, tmp_path)
    stable, blue = (cluster.find("Deployment", name) for name in (STABLE, BLUE))
    available = copy.deepcopy(stable)
    available["metadata"]["resourceVersion"] = blue["metadata"]["resourceVersion"] = "200"
    for condition in (*stable["status"]["conditions"], *blue["status"]["conditions"]):
        condition["status"] = "Unknown"
    events = [{"type": "MODIFIED", "object": available}, {"type": "DELETED", "object": blue}]
    api.watch_scripts["deployments"] = [events]
    done = cluster.run("wait", f"deploy/{BLUE}", f"deploy/{STABLE}", "--for", "condition=Available")
    assert (done.code, done.out) == (3, f"deployment.apps/{STABLE} condition met\n"), done.err
    assert f"{BLUE} will not become Available=True: it was deleted" in done.err
