"""The annotation that hands route weights over to another controller."""

from __future__ import annotations

from ingressctl.api.refs import Raw, annotations_of

WEIGHTS = "ingressctl.dev/weights"


def is_external(owner: Raw) -> bool:
    """Return whether another controller manages the weights of the owner's routes."""
    return annotations_of(owner).get(WEIGHTS, "") == "external"
