"""The sizes that a rollout gives to its two versions, and what its progress stores about them."""

from __future__ import annotations

from datetime import datetime
from typing import Annotated, NamedTuple

import msgspec

from ingressctl.api.refs import Raw

Time = Annotated[datetime, msgspec.Meta(tz=True)]


class Scale(NamedTuple):
    """The minimum that replaces the user's. If it is capped, it is the maximum too."""

    pods: int
    is_capped: bool = False

    def apply_cap(self, component: Raw) -> Raw:
        """Return the spec of a Standard-mode component with that maximum."""
        return {**component, "maxReplicas": self.pods} if self.is_capped else component


class Exchange(msgspec.Struct, frozen=True, omit_defaults=True, rename="camel"):
    """Why the stable version gives up pods to the canary, and how many spare pods there are."""

    cause: str = "there is no room for more pods"
    surge: int = 1
    """The pods above the need that were seen to fit, or 0 if only `maxSurge` limits them."""
    keeps_pending: bool = False
    """Whether the pods that do not fit still exist, so that a node autoscaler can see them."""


class Handover(msgspec.Struct, frozen=True, omit_defaults=True, rename="camel"):
    """The size to which a version was last asked to shrink, and when it got there."""

    pods: int
    is_canary: bool = False
    freed_at: Time | None = None


class Size(msgspec.Struct, frozen=True, omit_defaults=True, rename="camel"):
    """The pods of a service that needs several, during a rollout and briefly afterwards."""

    needed: int
    """The pods that all traffic takes."""
    measured: int = 0
    """The same as far as an autoscaler has shown it, or 0 if the user's minimum covers the load."""
    initial: int = 0
    """The need before the canary had traffic. Only then does one autoscaler see all of the load."""
    ready: int = 0
    wanted: int = 0
    """The canary's ready pods, and those that its weight takes."""
    missing: int = 0
    """The ready pods that the stable version lacks for all traffic."""
    settled_share: int | None = None
    """The canary's last share that every gateway is known to have had."""
    unschedulable_since: Time | None = None
    exchange_at: Time | None = msgspec.field(name="fullAt", default=None)
    """When the exchange began. 0.10.0 stored this too, and no `exchange`."""
    exchange: Exchange = Exchange()
    handover: Handover | None = None
    leaving: str = ""
    """The revision of a replaced canary, while it still has traffic."""
    waiting_for: str = ""
    release_at: Time | None = None
    """When the serving version returns to its own minimum."""
