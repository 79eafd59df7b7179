"""Run Flux's real kustomize-controller from the subfolder `flux` of the tester's folder.

It has that program, and the CRDs of both it and source-controller. A local web server stands in for
source-controller, whose only job here is to publish each commit as an archive.
"""

import hashlib
import io
import json
import tarfile
import threading
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from datetime import UTC, datetime
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

from e2e.addons import kserve, manifests
from e2e.bed import versions
from e2e.bed.bed import Bed
from e2e.bed.processes import Process
from ingressctl.core.status import conditions

_PROGRAM = "flux/kustomize-controller"
_CRDS = (
    "flux/kustomize.toolkit.fluxcd.io_kustomizations.yaml",
    *(
        f"flux/source.toolkit.fluxcd.io_{plural}.yaml"
        for plural in ("buckets", "externalartifacts", "gitrepositories", "ocirepositories")
    ),
)
FILES = (_PROGRAM, *_CRDS)
NAME = "models"


class Repository:
    """A GitRepository with one file, and the Kustomization that applies it to a namespace."""

    def __init__(self, bed: Bed, archives: Path, url: str) -> None:
        self._bed, self._archives, self._url = bed, archives, url
        self._namespace = self._revision = ""

    def deploy(self, namespace: str, spec: Mapping[str, Any]) -> None:
        """Create both objects. `spec` has further fields of the Kustomization."""
        self._namespace = namespace
        metadata = {"name": NAME, "namespace": namespace}
        source = {
            "apiVersion": "source.toolkit.fluxcd.io/v1",
            "kind": "GitRepository",
            "metadata": metadata,
            "spec": {"interval": "1h", "url": "https://git.example.com/models"},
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

    def push(self, manifest: Mapping[str, Any]) -> None:
        """Publish a commit that has this manifest."""
        content, archive = json.dumps(manifest).encode(), io.BytesIO()
        with tarfile.open(fileobj=archive, mode="w:gz") as tar:
            member = tarfile.TarInfo("manifest.yaml")
            member.size = len(content)
            tar.addfile(member, io.BytesIO(content))
        digest = hashlib.sha256(archive.getvalue()).hexdigest()
        (self._archives / digest).write_bytes(archive.getvalue())
        self._revision = f"main@sha1:{digest[:40]}"
        artifact = {
            "url": f"{self._url}/{digest}",
            "path": digest,
            "digest": f"sha256:{digest}",
            "revision": self._revision,
            "lastUpdateTime": datetime.now(UTC).strftime("%FT%TZ"),
        }
        patch = json.dumps({"status": {"artifact": artifact}})
        self._kubectl("patch", "gitrepository", "--subresource=status", "--type=merge", "-p", patch)

    def read_verdict(self) -> str:
        """Return the reason of Ready once Flux has judged the last commit, and otherwise ""."""
        status = self._read_status()
        is_current = status.get("lastAttemptedRevision") == self._revision
        if not is_current or conditions.get_status(status, "Ready") == "Unknown":
            return ""
        return str(next(item for item in status["conditions"] if item["type"] == "Ready")["reason"])

    def request_sync(self) -> None:
        """Do what `flux reconcile` does."""
        now = datetime.now(UTC).isoformat()
        self._kubectl(
            "annotate", "kustomization", "--overwrite", f"reconcile.fluxcd.io/requestedAt={now}"
        )

    def has_synced(self) -> bool:
        """Return whether Flux has finished the last sync that was requested."""
        obj = json.loads(self._kubectl("get", "kustomization", "-o=json"))
        requested = obj["metadata"]["annotations"]["reconcile.fluxcd.io/requestedAt"]
        return bool(obj["status"].get("lastHandledReconcileAt") == requested)

    def _read_status(self) -> dict[str, Any]:
        return dict(json.loads(self._kubectl("get", "kustomization", "-o=json"))["status"])

    def _kubectl(self, verb: str, kind: str, *arguments: str) -> str:
        return self._bed.kubectl(verb, kind, NAME, "-n", self._namespace, *arguments)


@contextmanager
def run(bed: Bed) -> Iterator[Repository]:
    """Run the controller and the web server. Raises UnavailableError."""
    program = kserve.find_folder(*FILES) / _PROGRAM
    versions.record("kustomize-controller", versions.describe_program(program))
    if "kustomizations." not in bed.kubectl("get", "crds", "-o=name"):  # tests share a cluster
        bed.add_crds([obj for name in _CRDS for obj in kserve.load(name)])
    archives = bed.folder / "flux-archives"
    archives.mkdir(exist_ok=True)
    controller = Process(
        program.name,
        [program, "--metrics-addr=0", "--health-addr=0"],
        log=bed.logs / f"{program.name}.log",
        environment={"KUBECONFIG": str(bed.kubeconfig)},
    )
    handler = partial(SimpleHTTPRequestHandler, directory=str(archives))
    with ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            controller.start(lambda: "Starting workers" in controller.log.read_text("utf-8"))
            yield Repository(bed, archives, f"http://127.0.0.1:{server.server_port}")
        finally:
            controller.stop()
            server.shutdown()
