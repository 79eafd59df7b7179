"""Requests that verify that every gateway pod serves the current routes, and their results.

Reconcilers list the requests and read the results. The controller sends them in the background.
"""

from collections.abc import Mapping
from typing import Literal, Protocol

from ingressctl.api.refs import Raw
from ingressctl.core.values import Value

Scheme = Literal["http", "https"]


class ProbeRequest(Value, frozen=True):
    """One request to one gateway pod. It passes if the response reports `version`.

    Requests with the same `key` verify the same object.
    """

    key: str
    version: str
    pod: str
    address: str
    port: int
    host: str
    path: str = "/healthz"
    scheme: Scheme = "http"
    headers: tuple[tuple[str, str], ...] = ()
    accepts_redirect: bool = False
    proxy_protocol: bool = False
    component: str = ""
    """If set, the request passes if this component of Knative answers, whatever the version."""
    accepts_denial: bool = False
    """Whether the request also passes if the gateway demands credentials."""
    plain_port: int = 0
    """The port to try if a mesh's sidecar refuses the request at `port`."""

    @property
    def endpoint(self) -> str:
        """The pod's address and port."""
        host = f"[{self.address}]" if ":" in self.address else self.address
        return f"{host}:{self.port}"


class ProbeResult(Value, frozen=True):
    """The latest result of a request. `answer` describes a failure, as in "answered 503"."""

    passed: bool
    answer: str = ""


ProbeResults = Mapping[ProbeRequest, ProbeResult | None]
"""The requests in progress for one owner. The result is None until there is one to report."""


class ProbeLog(Protocol):
    """The results of a running prober."""

    def get_results(self, owner: Raw) -> ProbeResults:
        """Return the requests that the owner last asked for, with their results."""
        ...
