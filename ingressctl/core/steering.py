"""The annotation by which somebody else steers the weights of routes (plan/external.py)."""

from __future__ import annotations

from ingressctl.api.refs import Raw, annotations_of

WEIGHTS = "ingressctl.dev/weights"


def is_external(owner: Raw) -> bool:
    """Whether somebody else steers the weights of the owner's routes."""
    return annotations_of(owner).get(WEIGHTS, "") == "external"
