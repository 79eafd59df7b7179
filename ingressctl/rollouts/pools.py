"""What an adapter observes about the pods of a rollout's two versions."""

from __future__ import annotations

from datetime import datetime, timedelta

from ingressctl.api.kserve.rollout_plans import Surge
from ingressctl.api.kserve.rollout_waits import Shortage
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
    """The user's bounds for the whole service. A maximum of 0 is no limit."""
    floor: int = 0
    """The size up to which `desired` may come from a minimum, and so says nothing about load."""
    shortage: Shortage | None = None
    is_blocking: bool = False
    """Whether no share can rise until it stops asking for the pods that it cannot get."""


class Split(Value, frozen=True):
    """The two versions, and the canary's desired and served percentages."""

    stable: Pool
    canary: Pool
    weight: int
    served: int
    is_open: bool
    """Whether the canary has traffic, or can still get some."""
    settled: int | None = None
    """An earlier share that gateways may still serve. No pod goes before its traffic has."""
    is_gradual: bool = True
    """Whether a share may stay above the weight until the stable version can carry the rest."""
    is_promoting: bool = False
    is_atomic: bool = False
    """Whether the canary must get its whole weight at one moment."""
    max_surge: Surge | None = None
    paused_since: datetime | None = None
    short_since: datetime | None = None
    """Since when the same share has waited for pods."""
    retired: int = 0
    """The pods of earlier versions that still take up room."""
    can_scale: bool = True
    has_canary_autoscaler: bool = True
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


def divide_up(dividend: int, divisor: int) -> int:
    """Divide, and round up to a whole pod."""
    return -(-dividend // divisor)
