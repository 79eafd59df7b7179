"""Detect backend Services that do not exist (finding IC3307)."""

from __future__ import annotations

from ingressctl.api.refs import Ref
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.checks.knative_services import find_revision_owner, is_placeholder

SERVICE = ("", "Service")

UNAVAILABLE_STATUS = 503
"""HTTP status for a missing backend. Gateway API implementations return 500 instead."""


def describe_if_missing(namespace: str, name: str, world: Snapshot) -> str:
    """Return a message if the Service is missing from a known namespace, else ""."""
    if not world.has_any(SERVICE, namespace) or world.get(Ref(*SERVICE, namespace, name)):
        return ""
    if is_placeholder(namespace, name, world) or find_revision_owner(namespace, name, world):
        return ""
    return f"Service {namespace}/{name} is not in the input"
