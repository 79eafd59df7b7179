"""Recover the role of a backend that was read from a route object, which does not record it."""

from ingressctl.core.calls import backends
from ingressctl.core.model import Role, Service
from ingressctl.core.snapshot import Reader
from ingressctl.plan.explain.walker import Edge

_REVISION_HEADER = "Knative-Serving-Revision"
_COMPONENT_ROLES: dict[str, Role] = {"transformer": "transformer", "explainer": "explainer"}


def find(edge: Edge, reader: Reader) -> Role:
    """Return the role of an edge's backend. One that belongs to no model is ``stable``."""
    split = edge.split
    if split.role != "stable":
        return split.role
    if any(name == _REVISION_HEADER for name, _ in split.headers):
        return "revision"
    if edge.sent.entry:
        return "gateway"
    return _find_in_model(split.target, reader) if isinstance(split.target, Service) else "stable"


def _find_in_model(target: Service, reader: Reader) -> Role:
    found = backends.identify(target.ref, reader)
    if found is None:
        return "stable"
    return "canary" if found.role == "canary" else _COMPONENT_ROLES.get(found.component, "stable")
