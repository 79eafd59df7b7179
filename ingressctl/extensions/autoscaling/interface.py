"""The interface between the activator and whatever runs a revision's replicas.

The owner of the replicas reports ready endpoints, and receives the desired scale.
"""

from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Protocol

from ingressctl.core.results.scaling import Decision, ScalingSpec

REVISION_METADATA = "x-ingressctl-revision"
"""The gRPC metadata in which Envoy names the revision. It comes from Envoy's configuration."""

ENDPOINT_NAMESPACE = "ingressctl.activator"
ENDPOINT_KEY = "endpoint"
"""The dynamic metadata that carries the chosen endpoint. Unlike a header, no client can set it."""

ScaleHandler = Callable[[Decision], None]


class Revision(Protocol):
    """A revision that the activator serves. Endpoints have the form ``IP:PORT``."""

    def update(self, spec: ScalingSpec) -> None:
        """Apply new settings."""

    def set_endpoints(self, endpoints: Sequence[str]) -> None:
        """Replace the ready endpoints. Requests on a removed endpoint continue."""

    async def wait_until_drained(self, endpoint: str) -> None:
        """Wait until a removed endpoint has no requests."""

    def reject_waiting(self, cause: str) -> None:
        """Answer the held requests with 503, because no replica can start."""


class Activator(Protocol):
    """Holds requests until a replica has capacity, and scales revisions with their load."""

    async def start(self, socket_path: Path) -> None:
        """Accept Envoy's connections on a Unix socket."""

    def add_revision(self, name: str, spec: ScalingSpec, on_scale: ScaleHandler) -> Revision:
        """Serve a revision that has no replicas. `on_scale` is called whenever its size changes."""

    async def stop(self) -> None:
        """End all requests and stop scaling."""
