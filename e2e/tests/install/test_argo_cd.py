"""The real Argo CD installs and upgrades the chart, and deploys a model, as the manual says.

These tests need that program; see `e2e.addons.argo_cd`.
"""

import json
from contextlib import contextmanager

import pytest
import yaml

from e2e import charts, deployed_model, terminal
from e2e.addons import argo_cd, chart, git_server, istio
from e2e.bed import bed as beds
from e2e.bed import poll
from e2e.deployed_model import (
    CHART,
    PAGE,
    build_canary,
    build_invalid_service,
    build_marker,
    build_predictor,
    build_service,
)
from e2e.mesh import scenarios
from ingressctl.api.formats.merge_patch import apply_merge_patch

PARTS = (beds.CRDS, beds.CONTROLLERS)


def read_example(heading):
    return yaml.safe_load(terminal.read_block(heading, "yaml", PAGE))


@pytest.fixture(scope="module")
def repository(bed):
    """Provide a repository with this checkout's CRDs and chart."""
    with git_server.serve(bed) as repository:
        deployed_model.copy_project(repository.folder)
        yield repository


@pytest.fixture(scope="module")
def release(bed, pods, repository):
    istio.install(bed)
    manifest = read_example("Install with Argo CD")
    for source in manifest["spec"]["sources"]:
        source["repoURL"] = repository.url
    manifest["spec"]["sources"][1]["helm"]["valuesObject"]["replicas"] = 1
    with argo_cd.run(bed, read_example("Argo CD")["data"]):
        revision = repository.commit()
        application = argo_cd.Application(bed, manifest)
        application.wait_for_health(revision)
        bed.apply(scenarios.RUNTIME)
        yield application


class Team:
    """Has a namespace, a folder of the repository and an Application."""

    def __init__(self, bed, repository, namespace):
        self._bed, self._repository, self.namespace = bed, repository, namespace

    def commit(self, *manifests):
        path = self._repository.folder / self.namespace / "manifests.yaml"
        path.parent.mkdir(exist_ok=True)
        path.write_text(yaml.safe_dump_all(manifests))
        return self._repository.commit()

    def sync(self, *manifests):
        self.application.wait_for_health(self.commit(*manifests))

    @contextmanager
    def deploy(self, manifests):
        """Create the Application with the default options. It makes one attempt per commit."""
        spec = {
            "project": "default",
            "destination": {"name": "in-cluster", "namespace": self.namespace},
            "source": {"repoURL": self._repository.url, "path": self.namespace},
            "syncPolicy": {"automated": {"prune": True}, "retry": {"limit": 0}},
        }
        manifest = {
            "apiVersion": "argoproj.io/v1alpha1",
            "kind": "Application",
            "metadata": {"name": self.namespace, "namespace": argo_cd.NAMESPACE},
            "spec": spec,
        }
        self._bed.kubectl("create", "namespace", self.namespace)
        revision = self.commit(*manifests)
        self.application = argo_cd.Application(self._bed, manifest)
        self.application.wait_for_health(revision)
        yield
        self._bed.kubectl("delete", "application", self.namespace, "-n", argo_cd.NAMESPACE)
        self.kubectl("delete", "isvc", "--all", "--wait=false")

    def wait_for_refusal(self, manifests):
        """Commit an invalid service, and return the status once it has the webhook's message."""
        self.commit(*manifests)
        self.application.refresh()

        def read_refusal():
            status = self.application.read_status()
            return "denied the request" in json.dumps(status.get("conditions")) and status

        return poll.until("the refusal", read_refusal, seconds=300, interval=2)

    def kubectl(self, *arguments):
        return self._bed.kubectl(*arguments, "-n", self.namespace)


def test_a_canary_a_refusal_a_revert_and_an_upgrade(bed, repository, release):
    team, old = Team(bed, repository, "careful"), build_marker("old")
    with team.deploy([build_service(), old]):
        deployed_model.wait_for_versions(team.namespace, "v1")
        team.sync(build_canary(50), old)
        deployed_model.wait_for_versions(team.namespace, "v1", "v2")

        # The canary was applied client-side, and the advice must not keep it from being removed.
        team.application.patch(read_example("After a refusal"))
        team.application.sync()
        status = team.wait_for_refusal([build_invalid_service(), build_marker("new")])
        assert [item["type"] for item in status["conditions"]] == ["ComparisonError"]
        assert deployed_model.list_markers(bed, team.namespace) == {"old"}

        team.sync(build_service(), old)
        deployed_model.wait_for_versions(team.namespace, "v1")

        pods = deployed_model.list_stable_pods(bed, team.namespace)
        values = repository.folder / CHART / "values" / "istio.yaml"
        values.write_text(f"{values.read_text()}\npodAnnotations: {{example.com/upgrade: done}}\n")
        release.wait_for_health(repository.commit())
        chart.wait_for_release(bed)
        assert "example.com/upgrade" in bed.kubectl(
            "get", "pods", "-n", charts.NAMESPACE, "-o=json"
        )
        deployed_model.wait_for_versions(team.namespace, "v1")
        assert deployed_model.list_stable_pods(bed, team.namespace) == pods
    chart.check_controllers(bed)


def test_by_default_the_rest_is_applied_and_a_replacement_is_a_deployers(bed, repository, release):
    def build_with_port(name, number):
        ports = [{"name": name, "containerPort": number}]
        return build_service(predictor=build_predictor("v1", ports=ports))

    team = Team(bed, repository, "default-options")
    with team.deploy([build_with_port("http1", 8080), build_marker("old")]):
        team.wait_for_refusal([build_invalid_service(), build_marker("new")])
        assert deployed_model.list_markers(bed, team.namespace) == {"new"}
        deployed_model.wait_for_versions(team.namespace, "v1")

        # Argo CD has the administrator's account here, and names no field manager for this write.
        options = {"annotations": {"argocd.argoproj.io/sync-options": "Replace=true"}}
        team.commit(apply_merge_patch(build_with_port("http", 9000), {"metadata": options}))
        team.application.refresh()
        poll.until(
            "the Event",
            lambda: "RiskyEditAdmitted" in team.kubectl("get", "events"),
            seconds=300,
            interval=2,
        )
