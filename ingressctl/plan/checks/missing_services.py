"""Detect backend Services that do not exist (finding IC3307)."""

from ingressctl.api.refs import Ref
from ingressctl.core.kinds import SERVICE
from ingressctl.core.missing_objects import presence
from ingressctl.core.model import Service, Target
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.table import InvalidBackend
from ingressctl.finding_codes import codes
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


def report(backend: Target, problem: str, status: int, *refs: Ref, is_absent: bool) -> Finding:
    """Report a backend that the gateway cannot use, whether it is absent or has another problem."""
    service = backend.ref if isinstance(backend, Service) else None
    finding = Finding.of(codes.BACKEND_NOT_IN_INPUT, *refs, backend=problem, status=status)
    return finding.with_args(service=service, is_absent=is_absent)


def report_invalid(backend: InvalidBackend, route: Ref) -> Finding:
    """Report a backend for which the gateway responds itself."""
    return report(backend.split.target, backend.reason, backend.status, route, is_absent=False)
