"""Determine whether requests to a Knative revision pass through the activator."""

from __future__ import annotations

from ingressctl.api.refs import Ref
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.source.checks import get_spec
from ingressctl.extensions.serving.resources import SERVERLESS_SERVICE


def is_in_path(namespace: str, revision: str, snapshot: Snapshot) -> bool | None:
    """Return whether the revision's ServerlessService is in Proxy mode, or None if it has none."""
    obj = snapshot.get(Ref(*SERVERLESS_SERVICE.identity, namespace, revision))
    return None if obj is None else get_spec(obj).get("mode") == "Proxy"


def format_path(uses_activator: bool | None) -> str:
    """Describe the result of `is_in_path`."""
    if uses_activator is None:
        return ""
    return "through the activator" if uses_activator else "directly to the pods"
