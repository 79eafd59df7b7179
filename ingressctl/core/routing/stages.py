"""Shared functions for providers that update a route object in several writes.

Some gateways hand Envoy its routes and its clusters separately, so a request fails if its route
arrives before its cluster or outlasts it. An inactive rule, which no request matches, loads a
cluster ahead of its traffic and keeps it afterward.
"""

from enum import Enum, auto

from ingressctl.api.refs import Raw
from ingressctl.core.values import Value

INACTIVE_HEADER = "ingressctl-inactive-rule"
NO_VALUE = r"[^\s\S]"
"""A regular expression that matches nothing, because its character class is empty."""


class Step(Enum):
    """The writes of a staged update, in order. Each waits until the one before is loaded."""

    PRELOAD = auto()
    """The old rules serve, and the new ones are inactive."""
    SWITCH = auto()
    """The new rules serve, and the old ones are inactive."""
    RELEASE = auto()
    """Only the new rules are left. An update that needs no new cluster is this one write."""


class Stage(Value, frozen=True):
    """The version of a route object that one step writes."""

    obj: Raw
    step: Step = Step.RELEASE
