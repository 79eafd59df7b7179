"""The ExternalName Service that resolves NAME.NAMESPACE.svc to the cluster-local gateway."""

from __future__ import annotations

from typing import Any

from ingressctl.api.refs import Ref
from ingressctl.core.kinds import SERVICE
from ingressctl.core.model import Route
from ingressctl.core.snapshot import Kind

PROBE_RESULT = "ingressctl.dev/probe-result"
"""The annotation of a service's alias whose probe has failed, or has only just passed."""


def build(route: Route) -> dict[str, Any]:
    """Build the Service for a route that has an alias."""
    probe = {key: text for key, text in route.annotations if key == PROBE_RESULT}
    return {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": {
            "name": route.ref.name,
            "namespace": route.ref.namespace,
            "ownerReferences": [route.owner.reference()],
            **({"annotations": probe} if probe else {}),
        },
        "spec": {"type": "ExternalName", "externalName": route.alias, "sessionAffinity": "None"},
    }


def is_dedicated(route: Route) -> bool:
    """Return whether a route exists only for its alias, unlike a Knative-mode service's own."""
    return bool(route.alias) and route.ref.name != route.owner.ref.name


def is_direct(alias: Ref, target: Ref) -> bool:
    """Return whether the target of a service's alias is its predictor, and not a gateway."""
    return target.namespace == alias.namespace and target.name.endswith("-predictor")


def list_written_kinds(declared: tuple[Kind, ...]) -> tuple[Kind, ...]:
    """Return the kinds that a provider writes, given those it declares.

    A provider that declares none delivers its routes over xDS but still writes alias Services.
    """
    return declared or (SERVICE,)
