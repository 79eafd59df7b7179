"""The real Flux installs and upgrades the chart, and deploys a model, as the manual says.

These tests need its programs; see `e2e.addons.flux`.
"""

import json

import pytest
import yaml

from e2e import charts, deployed_model, terminal
from e2e.addons import chart, flux, git_server, manifests
from e2e.bed import bed as beds
from e2e.bed import poll
from e2e.deployed_model import (
    CHART,
    PAGE,
    build_canary,
    build_invalid_service,
    build_marker,
    build_service,
)
from e2e.mesh import scenarios
from e2e.terminal import Terminal

PARTS = (beds.CRDS, beds.CONTROLLERS)
FLUX = "flux-system"
TEAM = "team"
APPLIED, REFUSED = "ReconciliationSucceeded", "ReconciliationFailed"


@pytest.fixture(scope="module")
def models(bed, pods):
    with flux.run(bed) as repository:
        yield repository


@pytest.fixture(scope="module")
def project(bed, models):
    """Provide the repository from which the manual's example has installed the chart."""
    example = list(yaml.safe_load_all(terminal.read_block("Install with Flux", "yaml", PAGE)))
    source, _, release = example
    release["spec"]["values"] |= {"replicas": 1, "gateway": {"replicas": 1}}
    with git_server.serve(bed) as repository:
        source["spec"]["url"] = repository.url
        deployed_model.copy_project(repository.folder)
        revision = repository.commit()
        bed.kubectl("create", "namespace", FLUX)
        manifests.apply(bed, example)
        poll.until(
            "the gateway's Service",
            lambda: "ingressctl-gateway" in bed.kubectl("get", "services", "-A"),
            seconds=300,
            interval=2,
        )
        manifests.expose(bed, charts.NAMESPACE, "ingressctl-gateway")
        wait_for_release(bed, revision)
        bed.apply(scenarios.RUNTIME)
        yield repository


def wait_for_release(bed, revision):
    def is_deployed():
        text = bed.kubectl("get", "helmrelease", "ingressctl", "-n", FLUX, "-o=json")
        status = json.loads(text)["status"]
        latest = (status.get("history") or [{}])[0]
        return revision[:12] in latest.get("chartVersion", "") and latest["status"] == "deployed"

    poll.until(f"the release (logs: {bed.logs})", is_deployed, seconds=420, interval=2)
    chart.wait_for_release(bed)


def upgrade(bed, project):
    """Commit the repository's files, and return the release's pods once Flux has upgraded it."""
    revision = project.commit()
    flux.reconcile(bed, "gitrepository", "ingressctl", FLUX)
    wait_for_release(bed, revision)
    return list_release_pods(bed)


def list_release_pods(bed):
    return set(bed.kubectl("get", "pods", "-n", charts.NAMESPACE, "-o=name").split())


def sync(models, *objects, verdict=APPLIED):
    models.push(*objects)
    poll.until(verdict, lambda: models.read_verdict() == verdict, seconds=300, interval=1)


def fetch_with_https(shell, host):
    """Return the model's response, trusting only the certificate that the release has made."""
    address = manifests.LOAD_BALANCER
    shell.run(f"""
        kubectl get secret -n {charts.NAMESPACE} ingressctl-self-signed \\
            -o=jsonpath='{{.data.tls\\.crt}}' | base64 -d > gateway.crt
    """)
    command = f"curl -fsS --cacert gateway.crt --connect-to ::{address}: https://{host}/"
    return json.loads(shell.run(command))


def test_a_canary_a_refusal_a_revert_and_an_upgrade(bed, models, project):
    old = build_marker("old")
    bed.kubectl("create", "namespace", TEAM)
    models.deploy(TEAM, {"interval": "1h", "wait": True})
    sync(models, build_service(), old)
    # Flux can mistake a new object, which has no status yet, for a healthy one.
    bed.kubectl("wait", "isvc/iris", "-n", TEAM, "--for=condition=Ready", "--timeout=2m")
    deployed_model.wait_for_versions(TEAM, "v1")
    shell = Terminal(bed)
    assert fetch_with_https(shell, f"iris-{TEAM}.example.com")["version"] == "v1"
    assert shell.check() == []
    sync(models, build_canary(50), old)
    deployed_model.wait_for_versions(TEAM, "v1", "v2")

    sync(models, build_invalid_service(), build_marker("new"), verdict=REFUSED)
    assert "denied the request" in bed.kubectl("get", "kustomizations", "-n", TEAM)
    assert deployed_model.list_markers(bed, TEAM) == {"old"}

    sync(models, build_service(), old)
    deployed_model.wait_for_versions(TEAM, "v1")

    stable, before = deployed_model.list_stable_pods(bed, TEAM), list_release_pods(bed)
    assert upgrade(bed, project) == before
    values = project.folder / CHART / "values" / "standalone.yaml"
    values.write_text(f"{values.read_text()}\npodAnnotations: {{example.com/upgrade: done}}\n")
    assert upgrade(bed, project) != before
    deployed_model.wait_for_versions(TEAM, "v1")
    assert deployed_model.list_stable_pods(bed, TEAM) == stable
    chart.check_controllers(bed)
