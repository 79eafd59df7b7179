"""Detect backend Services that do not exist (finding IC3307)."""

from ingressctl.api.refs import Ref
from ingressctl.core.kinds import SERVICE
from ingressctl.core.missing_objects import presence
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.plan.checks import knative_services

UNAVAILABLE_STATUS = 503
"""HTTP status for a missing backend. Gateway API implementations return 500 instead."""


def describe_if_missing(
    namespace: str,
    name: str,
    snapshot: Snapshot,
    *,
    port: int = 0,
    settings: Settings | None = None,
) -> str:
    """Return a message if the Service is known to be missing, else ""."""
    ref = Ref(*SERVICE, namespace, name)
    reader = Reader(snapshot, settings or Settings(), providers={})
    is_known = snapshot.has_any(SERVICE, namespace) or ref in reader.settings.pruned
    if not (is_known and presence.is_missing(ref, reader, port=port)):
        return ""
    if knative_services.is_generated(ref, snapshot):
        return ""
    return f"Service {namespace}/{name} is not in the input"
