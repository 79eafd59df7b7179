"""Choose the endpoint for a request."""

import math
import random
from collections.abc import Mapping, Sequence
from enum import StrEnum

from ingressctl.extensions.serving.activator import affinity

_MAX_PACKED_CONCURRENCY = 3


class Policy(StrEnum):
    """Load balancing among endpoints with a free slot. All but the first policy are Knative's."""

    LEAST_BUSY = "least-busy"
    TWO_CHOICES = "random-choice-2"
    FIRST_AVAILABLE = "first-available"
    ROUND_ROBIN = "round-robin"


def choose_knative_policy(container_concurrency: int) -> Policy:
    """Return the policy that Knative's activator uses."""
    if not container_concurrency:
        return Policy.TWO_CHOICES
    is_packed = container_concurrency <= _MAX_PACKED_CONCURRENCY
    return Policy.FIRST_AVAILABLE if is_packed else Policy.ROUND_ROBIN


class LoadBalancer:
    """Applies a policy. Endpoints that are equally good take turns."""

    def __init__(self, policy: Policy) -> None:
        self._policy = policy
        self._turn = 0
        self._hashed: tuple[Sequence[str], affinity.MaglevTable] | None = None

    def pick(self, endpoints: Sequence[str], running: Mapping[str, int], limit: int) -> str | None:
        """Return an endpoint with fewer than `limit` running requests. 0 means no limit."""
        if len(endpoints) == 1:  # the most common case behind an activator
            self._turn = 1
            return None if 0 < limit <= running[endpoints[0]] else endpoints[0]
        if self._turn >= len(endpoints) or self._policy is Policy.FIRST_AVAILABLE:
            self._turn = 0
        rotated = (*endpoints[self._turn :], *endpoints[: self._turn])
        free = [endpoint for endpoint in rotated if not 0 < limit <= running[endpoint]]
        if not free:
            return None
        if self._policy is Policy.TWO_CHOICES:
            free = random.sample(free, min(2, len(free)))
        elif self._policy is not Policy.LEAST_BUSY:
            free = free[:1]
        chosen = min(free, key=running.__getitem__)
        self._turn = endpoints.index(chosen) + 1
        return chosen

    def pick_by_key(
        self, key: str, endpoints: Sequence[str], running: Mapping[str, int], limit: int
    ) -> str | None:
        """Return the first of the key's endpoints that has a free slot and is not overloaded."""
        if not endpoints:
            return None
        mean = (sum(running[endpoint] for endpoint in endpoints) + 1) / len(endpoints)
        bound = min(math.ceil(mean * affinity.BALANCE_PERCENT / 100), limit or math.inf)
        free = {endpoint for endpoint in endpoints if running[endpoint] < bound}
        if len(free) > 1:
            for endpoint in self._get_table(endpoints).list_choices(key):
                if endpoint in free:
                    return endpoint
        return min(free, default=None)

    def find_pinned(self, key: str, endpoints: Sequence[str]) -> str:
        """Return the key's own endpoint, however busy it is. There must be one."""
        return next(self._get_table(endpoints).list_choices(key))

    def _get_table(self, endpoints: Sequence[str]) -> affinity.MaglevTable:
        if self._hashed is None or self._hashed[0] != endpoints:
            self._hashed = endpoints, affinity.MaglevTable(endpoints)
        return self._hashed[1]
