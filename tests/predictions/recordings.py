"""Read recordings of KServe's real controller, which are kept outside this repository.

Each folder is one history of the service `m`, in the namespace of that name. The name starts with
`a` for KServe alone and `b` for ingressctl beside it. `NN-NAME.after.json` is a dump after a step,
`NN-NAME.yaml` its manifest, and `log.txt` lists the new pods and one response of each public host.
"""

import ast
import json
import os
import re
from dataclasses import dataclass
from pathlib import Path

import yaml

from ingressctl.api.refs import ref_of
from tests import builders

VARIABLE = "INGRESSCTL_KSERVE_RECORDINGS"

RUNTIME = yaml.safe_load("""
apiVersion: serving.kserve.io/v1alpha1
kind: ClusterServingRuntime
metadata: {name: plain}
spec:
  supportedModelFormats: [{name: plain, autoSelect: true}]
  containers: [{name: kserve-container, image: "dev.local/model:1"}]
""")
"""It lacks the real runtime's probe, so no predicted pod template equals a stored one."""


@dataclass(frozen=True)
class Step:
    """One recorded edit."""

    dump: Path
    previous_dump: Path | None

    @property
    def history(self):
        return self.dump.parent.name

    @property
    def name(self):
        return f"{self.history}/{self.dump.name.removesuffix('.after.json')}"

    @property
    def setup(self):
        return "kserve" if self.history.startswith("a") else "beside"

    def read_before(self):
        return _read_dump(self.previous_dump) if self.previous_dump else []

    def read_after(self):
        return _read_dump(self.dump)

    def read_manifests(self):
        """Return what was applied. For a step that ran a command, that is the stored result."""
        path = self.dump.parents[1] / f"{self.name}.yaml"
        if path.exists():
            return list(yaml.safe_load_all(path.read_text()))
        old = [_to_manifest(obj) for obj in self.read_before() if _is_written(obj)]
        new = [_to_manifest(obj) for obj in self.read_after() if _is_written(obj)]
        return [obj for obj in new if obj not in old]

    def list_deleted(self):
        remaining = set(map(ref_of, self.read_after()))
        return {ref_of(obj) for obj in self.read_before() if _is_written(obj)} - remaining

    def read_log(self, label):
        """Return the value that the log has for this step after `label`."""
        text = (self.dump.parent / "log.txt").read_text()
        section = text.partition(f"=== {self.history} {int(self.dump.name[:2])} ")[2]
        return ast.literal_eval(re.search(rf"^{label}: (.*)$", section, re.MULTILINE)[1])

    def build_configuration(self):
        """Return the objects outside the namespace, which no dump has."""
        is_beside = self.setup == "beside"
        config = builders.config(
            "Standard",
            kserveIngressGateway="istio-system/kserve-ingress-gateway",
            disableIngressCreation=is_beside,
            disableIstioVirtualHost=is_beside,
        )
        resources = {"cpuRequest": "100m", "cpuLimit": "1"}
        resources |= {"memoryRequest": "100Mi", "memoryLimit": "1Gi"}
        config["data"]["router"] = json.dumps({"image": "kserve/router:latest", **resources})
        config["data"]["security"] = json.dumps({"autoMountServiceAccountToken": True})
        if "disallowed" in self.name:
            disallowed = {"serviceAnnotationDisallowedList": ["ingressctl.dev/api-keys"]}
            config["data"]["inferenceService"] = json.dumps(disallowed)
        return [config, builders.autoscaler(), RUNTIME]


def list_steps():
    """Return the edits of all histories, or none if the recordings are not available."""
    folder = os.environ.get(VARIABLE)
    steps = []
    for history in sorted(Path(folder).glob("[ab]*/")) if folder else ():
        dumps = sorted(history.glob("*.after.json"))
        steps += map(Step, dumps, (None, *dumps), strict=False)
    return steps


def _read_dump(path):
    return json.loads(path.read_text())["items"]


def _is_written(obj):
    return obj["kind"] in ("InferenceService", "InferenceGraph")


def _to_manifest(obj):
    fields = ("name", "namespace", "labels", "annotations")
    metadata = {key: value for key, value in obj["metadata"].items() if key in fields}
    return {key: obj[key] for key in ("apiVersion", "kind", "spec")} | {"metadata": metadata}
