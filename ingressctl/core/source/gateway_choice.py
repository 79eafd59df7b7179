"""The public gateways to which an annotation or a tenant policy limits an object."""

from __future__ import annotations

from ingressctl.core.results.outcome import Finding
from ingressctl.core.values import Value


class GatewayChoice(Value, frozen=True):
    """The chosen gateways, as ``namespace/name``, or the reason that there can be none."""

    names: tuple[str, ...] = ()
    obstacle: Finding | None = None
    omits_default: bool = True
    """Whether a gateway of the services without a choice is left out."""
    local: str = ""
    """The gateway for cluster-local hosts, which the choice does not affect."""
