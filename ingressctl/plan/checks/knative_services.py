"""Recognize the Services that Knative creates, which manifests do not include."""

from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.snapshot import Snapshot


def is_placeholder(service: Ref, snapshot: Snapshot) -> bool:
    """Return whether a Service has the name of a Knative Service or of one of its tags."""
    parts = service.name.split("-")
    for index in range(len(parts)):
        tag = "-".join(parts[:index])
        obj = snapshot.get(Ref(*KNATIVE_SERVICE, service.namespace, "-".join(parts[index:])))
        if obj and (not tag or tag in route_pins.list_tags(route_pins.apply(obj))):
            return True
    return False


def find_revision_owner(service: Ref, snapshot: Snapshot) -> Raw | None:
    """Return the Knative Service that a generated revision name belongs to, or None."""
    name, _, number = service.name.removesuffix("-private").rpartition("-")
    owner = Ref(*KNATIVE_SERVICE, service.namespace, name)
    return snapshot.get(owner) if number.isdecimal() else None


def is_generated(service: Ref, snapshot: Snapshot) -> bool:
    """Return whether Knative creates a Service of this name, for a route or for a revision."""
    return is_placeholder(service, snapshot) or bool(find_revision_owner(service, snapshot))
