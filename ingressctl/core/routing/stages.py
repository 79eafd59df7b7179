"""Shared functions for providers that update a route object in several writes.

Some gateways hand Envoy its routes and its clusters separately, so a request fails if its route
arrives before its cluster or outlasts it. An inactive rule, which no request matches, loads a
cluster ahead of its traffic and keeps it afterward.
"""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from ingressctl.api.refs import Raw
from ingressctl.core.drift import managed_fields
from ingressctl.core.values import Value

INACTIVE_HEADER = "ingressctl-inactive-rule"
NO_VALUE = r"[^\s\S]"
"""A regular expression that matches nothing, because its character class is empty."""

LOAD_SECONDS = 2.0
"""The wait after the gateway has updated the object's status. Timestamps omit up to 1 s of it."""
MAX_WAIT_SECONDS = 10.0
"""The wait after a write that the gateway does not report on."""


class Stage(Value, frozen=True):
    """A version of a route object. Unless it is final, the next one follows in `wait` seconds."""

    obj: Raw
    wait: float | None = None


def compute_wait(stored: Raw, reports: Iterable[Raw], now: datetime) -> float:
    """Return the seconds until the proxies have loaded an object with these status conditions."""
    written = managed_fields.get_last_write_time(stored)
    if written is None:
        return 0.0
    wait = MAX_WAIT_SECONDS - (now - written).total_seconds()
    generation = stored["metadata"].get("generation")
    if any(one.get("observedGeneration") == generation for one in reports):
        reported = max(written, managed_fields.get_last_status_time(stored) or written)
        wait = min(wait, LOAD_SECONDS - (now - reported).total_seconds())
    return max(0.0, wait)
