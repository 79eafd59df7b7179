"""Annotations that pause writes or hand route weights over to another controller."""

from ingressctl.api.annotations import keys
from ingressctl.api.refs import Raw, annotations_of

PAUSED = keys.PAUSED
"""Can be set on an owner or on a single generated object."""

WEIGHTS = keys.WEIGHTS

PROVISIONAL_HOSTS = "ingressctl.dev/provisional-hosts"
"""Route annotation that lists the hosts added by a change that the mass-change guard holds."""

COMPONENT_HOSTS = "ingressctl.dev/component-hosts"
"""Route annotation such as ``a.example.com=predictor,b.example.com=predictor/latest``."""


def is_paused(obj: Raw | None) -> bool:
    """Return whether the object's pause annotation is "true"."""
    return obj is not None and annotations_of(obj).get(PAUSED, "").lower() == "true"


def is_external(owner: Raw) -> bool:
    """Return whether another controller manages the weights of the owner's routes."""
    return annotations_of(owner).get(WEIGHTS, "") == "external"
