"""The entries of a traffic report."""

from collections.abc import Mapping
from typing import Literal

from ingressctl.api.refs import Ref
from ingressctl.core.model import WeightedBackend
from ingressctl.core.table import Request, TableRule
from ingressctl.core.values import Value

ChangeKind = Literal[
    "lost",
    "public",
    "unprotected",
    "access",
    "shadowed",
    "gateway",
    "backend",
    "weight",
    "step",
    "timeout",
    "rewrite",
    "mirror",
    "new",
    "restart",
]
"""In the order of the report."""

Shares = tuple[tuple[str, float], ...]
"""Backends, sorted by name, with their percentage of the requests."""


class Destination(Value, frozen=True):
    """The final backends of a request.

    `rule` and `match` belong to the first gateway, or to Envoy if that one only forwards to it.
    """

    gateway: str
    owner: Ref
    rule: TableRule
    match: str
    backends: Shares
    services: tuple[Ref, ...]
    """The backend Services, and the routes of later hops."""
    timeout: float | None
    """The shortest timeout in seconds: infinite if disabled, None for the gateway's default."""
    paths: tuple[str, ...]
    """The paths that the backends receive."""
    mirrors: Shares
    error_percent: float = 0
    """The percentage of the requests that get an error from a gateway."""
    guard: Ref | None = None
    """The first gateway's own policy that keeps anonymous clients out."""
    targets: tuple[tuple[str, WeightedBackend], ...] = ()
    """The `backends` that requests are forwarded to, by their name there."""
    provider: str = ""
    """Set if Istio and Gateway API each have a Gateway named `gateway`, as with the chart."""
    routed: Destination | None = None
    """If the backends are those that a component calls, the destination of the routes alone."""
    headers: Mapping[str, str] = {}
    """The headers that the backends receive."""

    @property
    def is_closed(self) -> bool:
        """Whether anonymous clients are kept out, by the route or by a gateway's policy."""
        return bool(self.guard or (self.rule.access and self.rule.access.requires_credentials))

    @property
    def address(self) -> str:
        """The name that distinguishes the first gateway from all others."""
        return f"{self.gateway} ({self.provider})" if self.provider else self.gateway


class TrafficChange(Value, frozen=True):
    """One effect on traffic. `request` demonstrates it, except for a graph's steps or a restart."""

    kind: ChangeKind
    owner: Ref
    subject: str
    """A URL pattern, a graph's node, or the workload that restarts."""
    detail: str = ""
    host: str = ""
    is_public: bool = False
    request: Request | None = None
    before: Destination | None = None
    after: Destination | None = None
    waits_for: tuple[Ref, ...] = ()
    """The workloads whose new pods must become ready before the change takes effect."""
    selector: str = ""
    """The language model, or the path of its service, if all of its rules change in this way."""
    workload: Ref | None = None
    """The object whose pods restart."""
    served_meanwhile_by: tuple[Ref, ...] = ()
    """The workloads whose current pods answer a new URL until their new pods are ready."""
    left_gateways: tuple[str, ...] = ()
    """The gateways that stop answering a URL which others still answer."""
    via: str = ""
    """The transformer or explainer that the URL leads to, if the backends are those it calls."""
    is_one_listener: bool = False
    """Whether the gateway serves the `selector` at another listener, which does not change."""
    is_whole_match: bool = False
    """Whether a shadowed rule keeps no request of its match."""

    def list_unmatched_headers(self) -> list[str]:
        """Return the request's headers that its rule did not read before."""
        if self.request is None or self.before is None:
            return []
        matches = self.before.rule.matches
        read = {header.name.lower() for item in matches for header in item.match.headers}
        return sorted(self.request.headers.keys() - read)


def format_shares(shares: Shares) -> str:
    """Format ``a:80 70%, b:80 30%``, omitting a share of 100%."""
    parts = (name if share == 100 else f"{name} {share:g}%" for name, share in shares)
    return ", ".join(parts) or "none"


def format_shift(before: Shares, after: Shares) -> str:
    """Format the shares that change, as in ``a:80 100% -> 70%, b:80 0% -> 30%``."""
    old, new = dict(before), dict(after)
    return ", ".join(
        f"{name} {old.get(name, 0):g}% -> {new.get(name, 0):g}%"
        for name in old | new
        if old.get(name) != new.get(name)
    )
