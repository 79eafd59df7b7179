"""The state of the node, a pod and a container, which their lifecycles write and `status` reads."""

import asyncio
import datetime
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from e2e.pods import api
from e2e.pods.images import table
from e2e.pods.network import namespaces
from ingressctl.api.formats import quantities

NODE_CPUS = 64


def now() -> str:
    """Return the current time in Kubernetes' timestamp format."""
    return datetime.datetime.now(datetime.UTC).strftime("%Y-%m-%dT%H:%M:%SZ")


@dataclass(frozen=True, slots=True)
class NodeContext:
    """The state shared by all pods on this node."""

    client: api.Client
    node: namespaces.Node
    name: str
    folder: Path
    images: table.ImageTable


class ContainerState:
    """The fields that make up a container's status."""

    def __init__(self, spec: dict[str, Any]) -> None:
        self.spec = spec
        self.name: str = spec["name"]
        self.restarts = 0
        self.ready = False
        self.started = asyncio.Event()
        self.exit_code: int | None = None
        self.state: dict[str, Any] = {"waiting": {"reason": "PodInitializing"}}
        self.last_state: dict[str, Any] = {}


class PodState:
    """A pod's object, its resources on the node and the fields that make up its status."""

    def __init__(self, obj: Mapping[str, Any], context: NodeContext) -> None:
        self.obj = obj
        self.context = context
        meta = obj["metadata"]
        self.namespace, self.name, self.uid = meta["namespace"], meta["name"], meta["uid"]
        self.folder = context.folder / self.uid
        self.sandbox: namespaces.Sandbox | None = None
        self.started = now()
        self.inits: Sequence[ContainerState] = ()
        self.containers: Sequence[ContainerState] = ()
        self.initialized = False
        self.conditions: dict[str, Mapping[str, Any]] = {}
        self._dirty = asyncio.Event()

    def is_unschedulable(self) -> bool:
        """Return whether the pod is unbound, and alone requests more CPU than the node has."""
        spec = self.obj["spec"]
        requests = (item.get("resources", {}).get("requests", {}) for item in spec["containers"])
        cpus = sum(quantities.parse_quantity(request.get("cpu")) or 0 for request in requests)
        return not spec.get("nodeName") and cpus > NODE_CPUS

    def mark_dirty(self) -> None:
        """Schedule a status update."""
        self._dirty.set()
