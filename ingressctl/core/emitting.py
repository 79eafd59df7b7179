"""Helpers for providers: object metadata and findings for unsupported features."""

from typing import Any

from ingressctl.api.formats.mappings import omit_empty
from ingressctl.core.model import Route
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes

__all__ = ["frame", "loss"]


def frame(api_version: str, kind: str, route: Route, *, name: str = "") -> dict[str, Any]:
    """Return apiVersion, kind and metadata (with owner reference) for a route object."""
    meta = {
        "name": name or route.ref.name,
        "namespace": route.ref.namespace,
        "ownerReferences": [route.owner.reference()],
        **omit_empty(labels=dict(route.labels), annotations=dict(route.annotations)),
    }
    return {"apiVersion": api_version, "kind": kind, "metadata": meta}


def loss(route: Route, provider: str, what: str, remedy: str = "") -> Finding:
    """Return the finding for a route feature that the provider cannot express."""
    return Finding.of(
        codes.UNSUPPORTED_FEATURE, route.owner.ref, provider=provider, what=what, remedy=remedy
    )
