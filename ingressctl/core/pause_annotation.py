"""The annotation that pauses all writes for an object."""

from __future__ import annotations

from ingressctl.api.refs import Raw, annotations_of

PAUSED = "ingressctl.dev/paused"
"""Can be set on an owner or on a single generated object."""


def is_paused(obj: Raw | None) -> bool:
    """Return whether the object's pause annotation is "true"."""
    return obj is not None and annotations_of(obj).get(PAUSED, "").lower() == "true"
