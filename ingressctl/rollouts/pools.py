"""An adapter's observations of the pods of a rollout's two versions, and the sizes it gets back."""

from datetime import datetime, timedelta

from ingressctl.api.kserve.rollout_plans import Surge
from ingressctl.api.kserve.rollout_sizes import Scale, Size
from ingressctl.api.kserve.rollout_waits import Shortage, Wait
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.values import Value


class Pool(Value, frozen=True):
    """The pods of one version."""

    ready: int = 0
    placed: int = 0
    """The pods that take up room, including those that start or terminate."""
    desired: int = 0
    """The size that its autoscaler has chosen."""
    minimum: int = 0
    maximum: int = 0
    """The owner's bounds for the whole service. A maximum of 0 is no limit."""
    floor: int = 0
    """The size up to which `desired` may come from a minimum, and so says nothing about load."""
    is_fixed: bool = False
    """Whether it has no autoscaler that could change `desired`."""
    shortage: Shortage | None = None
    is_blocking: bool = False
    """Whether no share can rise until it stops asking for the pods that it cannot get."""
    terminating: str = ""
    """The name of a pod that should have terminated by now."""
    failure: str = ""
    """Why a pod that has room cannot start, such as a download that keeps failing."""
    is_stopped: bool = False

    @property
    def lacks_room(self) -> bool:
        """Whether it asks for a pod that it may get if the other version gives one up."""
        return self.shortage is not None and self.shortage.lacks_room

    def limit(self, pods: int) -> int:
        """Return as many of `pods` as the owner allows."""
        return min(pods, self.maximum or pods)


class RolloutCapacity(Value, frozen=True):
    """The two versions, and the canary's desired and served percentages."""

    stable: Pool
    canary: Pool
    weight: int
    served: int
    is_open: bool
    """Whether the canary has traffic, or can still get some."""
    is_wanted: bool = True
    """Whether its last step asks for any traffic."""
    settled: int | None = None
    """An earlier share that gateways may still serve. No pod goes before its traffic has."""
    is_gradual: bool = True
    """Whether a share may stay above the weight until the stable version can carry the rest."""
    is_promoting: bool = False
    is_promoted: bool = False
    """Whether the rollout has succeeded, so that `stable` is the former canary."""
    is_atomic: bool = False
    """Whether the canary must get its whole weight at one moment."""
    has_started: bool = True
    """Whether the canary has had a ready pod."""
    max_surge: Surge | None = None
    may_stop_stable: bool = False
    may_stop_canary: bool = False
    """Whether an edit of the owner's allows that version's last pod to stop."""
    retired: int = 0
    """The pods of earlier versions that still take up room."""
    room: int | None = None
    """At most how many more pods the namespace's quotas admit, or None if none is known."""
    can_scale: bool = True
    follows_share: bool = True
    """Whether an autoscaler measures only its own version's requests. Memory does not."""
    has_scaled_followers: bool = False
    """Whether a transformer or explainer is scaled too, which needs a record until it has ended."""
    window: timedelta = timedelta(minutes=1)
    """The time that an autoscaler takes to measure a new load."""

    @property
    def moved(self) -> int:
        """The percentage that has arrived at the version to which the traffic moves."""
        shares = (self.served, self.served if self.settled is None else self.settled)
        return FULL_PERCENT - max(shares) if self.is_returning else min(shares)

    @property
    def is_returning(self) -> bool:
        """Whether traffic moves from the canary to the stable version."""
        return self.served > self.weight

    @property
    def has_no_spare(self) -> bool:
        """Whether the owner has agreed, with `maxSurge: 0`, to serve with one pod less."""
        return self.can_scale and self.max_surge is not None and self.max_surge.is_zero


class Sizing(Value, frozen=True):
    """The canary's share for now, and the sizes. None leaves a size to the owner's bounds."""

    share: int
    size: Size | None = None
    stable: Scale | None = None
    canary: Scale | None = None
    wait: Wait | None = None
    due: datetime | None = None
    """When to decide again, even if nothing changes."""
    has_shortage: bool = False
    leaving_share: int = 0
    """The share of a replaced canary (`Size.leaving`), to which `canary` then applies."""
    is_stop_due: bool = False
    """Whether the stable version's last pod is to stop, once nothing needs its answers."""
    stall: str = ""
    """Why the canary for which a pod has stopped makes no progress, so that it must give up."""


def divide_up(dividend: int, divisor: int) -> int:
    """Divide, and round up to a whole pod."""
    return -(-dividend // divisor)


def count_part(pods: int, percent: int) -> int:
    """Return how many of `pods` a percentage of their traffic takes."""
    return divide_up(pods * percent, FULL_PERCENT)
