"""Run Flux's real controllers from the subfolder `flux` of the tester's folder.

It has those programs and their CRDs.
"""

import json
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager
from datetime import UTC, datetime
from functools import partial
from tempfile import mkdtemp
from typing import Any

from e2e.addons import git_server, kserve, manifests
from e2e.bed import versions
from e2e.bed.bed import Bed
from e2e.bed.processes import Process
from ingressctl.core.status import conditions

_SOURCE_CONTROLLER = "source-controller"
_CONTROLLERS = (_SOURCE_CONTROLLER, "kustomize-controller", "helm-controller")
_SOURCES = (
    *("buckets", "externalartifacts", "gitrepositories"),
    *("helmcharts", "helmrepositories", "ocirepositories"),
)
_CRDS = (
    "flux/helm.toolkit.fluxcd.io_helmreleases.yaml",
    "flux/kustomize.toolkit.fluxcd.io_kustomizations.yaml",
    *(f"flux/source.toolkit.fluxcd.io_{plural}.yaml" for plural in _SOURCES),
)
FILES = (*(f"flux/{name}" for name in _CONTROLLERS), *_CRDS)
NAME = "models"
_STORAGE = "127.0.0.1:9095"
"""The tests run in a network namespace of their own."""


class Repository:
    """A GitRepository with one file, and the Kustomization that applies it to a namespace."""

    def __init__(self, bed: Bed, git: git_server.Repository) -> None:
        self._bed, self._git = bed, git
        self._namespace = self._revision = ""

    def deploy(self, namespace: str, spec: Mapping[str, Any]) -> None:
        """Create both objects. `spec` has further fields of the Kustomization."""
        self._namespace = namespace
        metadata = {"name": NAME, "namespace": namespace}
        source = {
            "apiVersion": "source.toolkit.fluxcd.io/v1",
            "kind": "GitRepository",
            "metadata": metadata,
            "spec": {"interval": "1h", "url": self._git.url, "ref": {"branch": git_server.BRANCH}},
        }
        kustomization = {
            "apiVersion": "kustomize.toolkit.fluxcd.io/v1",
            "kind": "Kustomization",
            "metadata": metadata,
            "spec": {
                "sourceRef": {"kind": source["kind"], "name": NAME},
                "targetNamespace": namespace,
                "prune": True,
                **spec,
            },
        }
        manifests.apply(self._bed, [source, kustomization])

    def push(self, *objects: Mapping[str, Any]) -> None:
        """Commit these objects, and have Flux fetch the commit."""
        text = "\n---\n".join(map(json.dumps, objects))
        (self._git.folder / "manifests.yaml").write_text(text)
        self._revision = self._git.commit()
        reconcile(self._bed, "gitrepository", NAME, self._namespace)

    def read_verdict(self) -> str:
        """Return the reason of Ready once Flux has judged the last commit, and otherwise ""."""
        status = self._read()["status"]
        is_current = status.get("lastAttemptedRevision", "").endswith(self._revision)
        if not is_current or conditions.get_status(status, "Ready") == "Unknown":
            return ""
        return str(next(item for item in status["conditions"] if item["type"] == "Ready")["reason"])

    def request_sync(self) -> None:
        """Have Flux apply the last commit again."""
        reconcile(self._bed, "kustomization", NAME, self._namespace)

    def has_synced(self) -> bool:
        """Return whether Flux has finished the last sync that was requested."""
        obj = self._read()
        requested = obj["metadata"]["annotations"]["reconcile.fluxcd.io/requestedAt"]
        return bool(obj["status"].get("lastHandledReconcileAt") == requested)

    def _read(self) -> dict[str, Any]:
        text = self._bed.kubectl("get", "kustomization", NAME, "-n", self._namespace, "-o=json")
        return dict(json.loads(text))


def reconcile(bed: Bed, kind: str, name: str, namespace: str) -> None:
    """Do what `flux reconcile` does, without waiting."""
    request = f"reconcile.fluxcd.io/requestedAt={datetime.now(UTC).isoformat()}"
    bed.kubectl("annotate", kind, name, "-n", namespace, "--overwrite", request)


@contextmanager
def run(bed: Bed) -> Iterator[Repository]:
    """Run the controllers, and serve a new repository. Raises UnavailableError."""
    folder = kserve.find_folder(*FILES) / "flux"
    if "kustomizations." not in bed.kubectl("get", "crds", "-o=name"):  # tests share a cluster
        bed.add_crds([obj for name in _CRDS for obj in kserve.load(name)])
    storage = (
        f"--storage-path={mkdtemp(prefix='flux-', dir=bed.folder)}",
        f"--storage-addr={_STORAGE}",
        f"--storage-adv-addr={_STORAGE}",
    )
    with ExitStack() as stack:
        for name in _CONTROLLERS:
            versions.record(name, versions.describe_program(folder / name))
            flags = storage if name == _SOURCE_CONTROLLER else ("--requeue-dependency=2s",)
            controller = Process(
                name,
                [folder / name, "--metrics-addr=0", "--health-addr=0", *flags],
                log=bed.logs / f"{name}.log",
                environment={"KUBECONFIG": str(bed.kubeconfig)},
            )
            stack.callback(controller.stop)
            controller.start(partial(_has_started, controller))
        yield Repository(bed, stack.enter_context(git_server.serve(bed)))


def _has_started(controller: Process) -> bool:
    return "Starting workers" in controller.log.read_text("utf-8")
