"""The annotation by which a person stops all writing for an object."""

from __future__ import annotations

from ingressctl.api.refs import Raw, annotations_of

PAUSED = "ingressctl.dev/paused"
"""On an object somebody wrote, or on one that was made: nothing is written for it."""


def is_paused(obj: Raw | None) -> bool:
    """Whether somebody asked that nothing be written for an object."""
    return obj is not None and annotations_of(obj).get(PAUSED, "").lower() == "true"
