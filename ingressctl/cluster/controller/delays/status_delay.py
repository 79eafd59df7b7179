"""Delay status updates while gateways process a bulk update or a new service's routes.

When thousands of routes are rewritten, gateways need time to accept them all. That is normal and
should not make their owners' statuses flap. A new service would report the same wait with a write
and a Warning, only to replace them a moment later.

A new service's first status and its URL are never deferred, because they pin the deployment mode,
the runtime and the host.
"""

import time
from collections.abc import Callable

from ingressctl.api.refs import Ref

MIN_SECONDS, SECONDS_PER_OBJECT, MAX_SECONDS = 1.0, 0.05, 300.0
"""The delay grows with the number of waiting objects, as gateways process routes one at a time."""


class StatusDelay:
    """Tracks the objects whose status update is deferred, and for how long."""

    def __init__(self, clock: Callable[[], float] = time.monotonic) -> None:
        self._clock = clock
        self._since: dict[Ref, float] = {}
        self._peak = 0
        """The largest backlog since it was last empty; the last object waits for all others."""

    def __contains__(self, ref: Ref) -> bool:
        return ref in self._since

    def defer(self, ref: Ref) -> bool:
        """Start or continue deferring a status. Return False once the delay has elapsed."""
        if not self._since:
            self._peak = 0
        self._since.setdefault(ref, self._clock())
        self._peak = max(self._peak, len(self._since))
        if self.get_remaining(ref) > 0.0:
            return True
        self.forget(ref)
        return False

    def get_remaining(self, ref: Ref) -> float:
        """Return the seconds left in a deferred object's delay."""
        delay = min(MAX_SECONDS, max(MIN_SECONDS, SECONDS_PER_OBJECT * self._peak))
        return self._since[ref] + delay - self._clock()

    def forget(self, ref: Ref) -> None:
        """Stop deferring an object's status."""
        self._since.pop(ref, None)
