"""Run Argo CD's real application controller and repo server from the tester's subfolder `argo-cd`.

It has the program `argocd`, which takes its role from the name that it is started under, a script
that it runs for each commit, and two CRDs.
"""

import json
import os
import socket
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager
from functools import partial
from pathlib import Path
from typing import Any

from e2e.addons import kserve, manifests
from e2e.bed import conda, go_build, poll, programs, versions
from e2e.bed.bed import Bed
from e2e.bed.processes import Process

_PROGRAM = "argo-cd/argocd"
_CRDS = ("argo-cd/application-crd.yaml", "argo-cd/appproject-crd.yaml")
FILES = (_PROGRAM, "argo-cd/git-verify-wrapper.sh", *_CRDS)
REDIS = conda.Package("redis-server", "8.8.0")
NAMESPACE = "argocd"
_SETTLED = ("Synced", "Healthy", "Succeeded")
_HOST = "127.0.0.1"
_REDIS_PORT, _REPO_SERVER_PORT, _METRICS_PORT = 6379, 8081, 8082
"""The tests run in a network namespace of their own."""


class Application:
    """An Application that syncs automatically."""

    def __init__(self, bed: Bed, manifest: Mapping[str, Any]) -> None:
        self._bed, self._name = bed, manifest["metadata"]["name"]
        manifests.apply(bed, [dict(manifest)])

    def read_status(self) -> dict[str, Any]:
        """Return the stored status."""
        return dict(json.loads(self._kubectl("get", "-o=json")).get("status", {}))

    def refresh(self) -> None:
        """Do what `argocd app get --refresh` does."""
        self._kubectl("annotate", "--overwrite", "argocd.argoproj.io/refresh=normal")
        poll.until(
            "the refresh",
            lambda: "argocd.argoproj.io/refresh" not in self._kubectl("get", "-o=yaml"),
            seconds=300,
            interval=2,
        )

    def patch(self, fields: Mapping[str, Any]) -> None:
        """Merge these fields into the Application."""
        self._kubectl("patch", "--type=merge", "-p", json.dumps(fields))

    def sync(self) -> None:
        """Do what `argocd app sync` does, which takes the options from the sync policy."""
        options = json.loads(self._kubectl("get", "-o=json"))["spec"]["syncPolicy"]["syncOptions"]
        self.patch({"operation": {"sync": {"syncOptions": options}}})
        poll.until(
            "the sync",
            lambda: not self._kubectl("get", "-o=jsonpath={.operation}"),
            seconds=300,
            interval=2,
        )

    def wait_for_health(self, revision: str) -> None:
        """Wait until a revision is synced and healthy, with no operation left running."""

        def is_healthy() -> bool:
            status = self.read_status()
            sync, operation = status.get("sync", {}), status.get("operationState", {})
            is_current = revision in sync.get("revisions", [sync.get("revision")])
            states = sync.get("status"), status.get("health", {}).get("status")
            return is_current and (*states, operation.get("phase")) == _SETTLED

        self.refresh()
        try:
            poll.until(f"{self._name} is healthy", is_healthy, seconds=420, interval=2)
        except poll.WaitTimeoutError as error:
            error.add_note(json.dumps(self.read_status(), indent=1))
            raise

    def _kubectl(self, verb: str, *arguments: str) -> str:
        return self._bed.kubectl(verb, "application", self._name, "-n", NAMESPACE, *arguments)


@contextmanager
def run(bed: Bed, settings: Mapping[str, str]) -> Iterator[None]:
    """Run Argo CD with this data in `argocd-cm`. Raises UnavailableError."""
    program = kserve.find_folder(*FILES) / _PROGRAM
    versions.record("Argo CD", versions.describe_program(program))
    bed.add_crds([obj for name in _CRDS for obj in kserve.load(name)])
    bed.kubectl("create", "namespace", NAMESPACE)
    manifests.apply(bed, _build_objects(settings))

    folder = bed.folder / "argo-cd"
    folder.mkdir()
    helm = go_build.ensure_built(programs.HELM)
    environment = {
        "PATH": os.pathsep.join([str(helm.parent), str(program.parent), os.environ["PATH"]]),
        "TMPDIR": str(folder),
        "KUBECONFIG": str(bed.kubeconfig),
        "ARGOCD_ASK_PASS_SOCK": str(folder / "ask-pass.sock"),
        "ARGOCD_FAKE_IN_CLUSTER": "true",
        "ARGOCD_GPG_ENABLED": "false",
        "REDIS_SERVER": f"{_HOST}:{_REDIS_PORT}",
    }
    repo_server, controller = (
        folder / "argocd-repo-server",
        folder / "argocd-application-controller",
    )
    for link in (repo_server, controller):
        link.symlink_to(program)
    commands: dict[int, list[str | Path]] = {
        _REDIS_PORT: [conda.ensure_program(REDIS), "--bind", _HOST, "--save", ""],
        _REPO_SERVER_PORT: [repo_server, f"--address={_HOST}", f"--metrics-address={_HOST}"],
        _METRICS_PORT: [
            controller,
            f"-n={NAMESPACE}",
            f"--repo-server={_HOST}:{_REPO_SERVER_PORT}",
        ],
    }
    with ExitStack() as stack:
        for port, command in commands.items():
            name = Path(command[0]).name
            process = Process(name, command, log=bed.logs / f"{name}.log", environment=environment)
            stack.callback(process.stop)
            process.start(partial(_is_listening, port), seconds=180)
        yield


def _build_objects(settings: Mapping[str, str]) -> list[manifests.Object]:
    def build(api_version: str, kind: str, name: str, **fields: Any) -> manifests.Object:
        labels = {"app.kubernetes.io/part-of": "argocd"}
        metadata = {"name": name, "namespace": NAMESPACE, "labels": labels}
        return {"apiVersion": api_version, "kind": kind, "metadata": metadata, **fields}

    project = {
        "sourceRepos": ["*"],
        "destinations": [{"server": "*", "namespace": "*"}],
        "clusterResourceWhitelist": [{"group": "*", "kind": "*"}],
    }
    return [
        build("v1", "ConfigMap", "argocd-cm", data=dict(settings)),
        build("v1", "Secret", "argocd-secret", stringData={"server.secretkey": "unused"}),
        build("argoproj.io/v1alpha1", "AppProject", "default", spec=project),
    ]


def _is_listening(port: int) -> bool:
    with socket.socket() as connection:
        return connection.connect_ex((_HOST, port)) == 0
