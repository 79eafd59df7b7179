"""The sizes that a rollout gives to its two versions, and what its progress stores about them."""

from datetime import datetime
from typing import Annotated, NamedTuple

import msgspec

from ingressctl.api.refs import Raw

Time = Annotated[datetime, msgspec.Meta(tz=True)]


class Scale(NamedTuple):
    """The minimum that replaces the user's. If it is capped, it is the maximum too."""

    pods: int
    is_capped: bool = False
    maximum: int | None = None
    """Otherwise, the owner's maximum, unless the version has that one anyway. 0 is no limit."""

    def apply_maximum(self, component: Raw) -> Raw:
        """Return a Standard-mode component's spec with this scale's `maxReplicas`."""
        maximum = self.pods if self.is_capped else self.maximum
        return component if maximum is None else {**component, "maxReplicas": maximum}


STOPPED = Scale(0, is_capped=True)
"""No pod at all. No autoscaler can express that, so the version is taken from its autoscaler."""


class Exchange(msgspec.Struct, frozen=True, omit_defaults=True, rename="camel"):
    """Why the stable version gives up pods to the canary, and how many spare pods there are."""

    cause: str = "there is no room for more pods"
    surge: int = 1
    """The pods above the need that were seen to fit, or 0 if only `maxSurge` limits them."""
    keeps_pending: bool = False
    """Whether the pods that do not fit still exist, so that a node autoscaler can see them."""
    false_room: int | None = None
    """The pods for which the quotas seemed to have room when they were full, if they were read."""


class Handover(msgspec.Struct, frozen=True, omit_defaults=True, rename="camel"):
    """The size to which a version was last asked to shrink, and when it got there."""

    pods: int
    is_canary: bool = False
    freed_at: Time | None = None
    capped_until: Time | None = None


class Basis(msgspec.Struct, frozen=True, omit_defaults=True, rename="camel"):
    """The inputs of the last decision whose change restarts a clock."""

    weight: int = 0
    served: int = 0
    minimum: int = 0
    is_open: bool = False


class Edits(msgspec.Struct, frozen=True, omit_defaults=True):
    """With `maxSurge: 0`, hashes of the owner's edits for which no pod has to stop."""

    stable: str = ""
    """The edit that the stable version has."""
    tried: str = ""
    """The last edit that has had its outage, or needed none."""
    runtime: str = ""
    """A hash of the runtime that the stable version has."""


class Size(msgspec.Struct, frozen=True, omit_defaults=True, rename="camel"):
    """The pods of a service that a rollout sizes, during that rollout and briefly afterwards."""

    needed: int
    """The pods that all traffic takes."""
    measured: int = 0
    """The same by the stable version's autoscaler alone, or 0 if the minimum covers the load."""
    initial: int = 0
    """The need before the canary had traffic. Only then does one autoscaler see all of the load."""
    fitting_pods: int = 0
    """With `maxSurge: 0`, the pods that are known to fit, because the service has had them."""
    ready: int = 0
    wanted: int = 0
    """The canary's ready pods, and those that its weight takes."""
    is_adopted: bool = False
    """Whether the canary's share is older than this record, and stays while its pods start."""
    missing: int = 0
    """The ready pods that the stable version lacks for all traffic."""
    settled_share: int | None = None
    """The canary's last share that every gateway is known to have had."""
    unschedulable_since: Time | None = None
    exchange_at: Time | None = msgspec.field(name="fullAt", default=None)
    """When the exchange began."""
    exchange: Exchange = Exchange()
    handover: Handover | None = None
    leaving: str = ""
    """The revision of a replaced canary, while it still has traffic."""
    waiting_for: str = ""
    release_at: Time | None = None
    """When the versions return to their autoscalers, unless traffic moves before that."""
    basis: Basis | None = None
    lowered_at: Time | None = None
    """When a lowered minimum applies, until the autoscalers have shown the load below it."""
    outage_since: Time | None = None
    """With `maxSurge: 0`, since when the service has been down, or one pod short."""
    stalled_since: Time | None = None
    """Since when the new pod has made no progress during that time."""
    given_up: str = ""
    """Why an accepted model has given the only pod back."""

    @property
    def is_stable_stopped(self) -> bool:
        """Whether the stable version has given its last pod to the canary."""
        return self.handover is not None and not (self.handover.pods or self.handover.is_canary)

    @property
    def is_stable_restarting(self) -> bool:
        """Whether the stable version is getting its only pod back from the canary."""
        return self.handover is not None and not self.handover.pods and self.handover.is_canary

    def describe_outage(self) -> str:
        """Return what `outage_since` means for the service's clients."""
        return "down" if self.needed == 1 else "up to one pod short"
