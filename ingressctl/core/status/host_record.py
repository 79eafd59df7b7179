"""Record in a service's route objects which component or tag each of their hosts serves.

With selected gateways, a Knative-mode service's own routes have the hosts of its components and
tags. A host's name does not show which one it serves: any template may have produced it, and the
namespace or the domain may contain the name of a component.
"""

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.formats.network import urls
from ingressctl.api.refs import Raw, annotations_of, owner_of
from ingressctl.core.control_annotations import COMPONENT_HOSTS
from ingressctl.core.model import Pairs
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import stored_routes


class Target(NamedTuple):
    """A component, or one of its tags."""

    component: str
    tag: str = ""


def build_annotations(targets: Mapping[str, Target]) -> Pairs:
    """Return the annotation for these hosts, or nothing if there are none."""
    entries = (f"{host}={'/'.join(filter(None, target))}" for host, target in targets.items())
    return ((COMPONENT_HOSTS, ",".join(sorted(entries))),) if targets else ()


def parse(annotations: Mapping[str, str]) -> dict[str, Target]:
    """Return the hosts that a route's annotations record."""
    entries = filter(None, annotations.get(COMPONENT_HOSTS, "").split(","))
    pairs = (entry.partition("=") for entry in entries)
    return {host: Target(*target.split("/", 1)) for host, _, target in pairs}


def read(obj: Raw, reader: Reader) -> Iterator[tuple[str, Target]]:
    """Yield the recorded hosts of a service, each with what it serves.

    The status has the same facts for xDS routes, and for route objects from before the annotation.
    """
    for route in stored_routes.list_objects(owner_of(obj), reader):
        yield from parse(annotations_of(route)).items()
    own_host = urls.get_host(get_text(obj, "status", "url"))
    for component in get_mapping(obj, "status", "components"):
        status = get_mapping(obj, "status", "components", component)
        for holder in (status, *list_items(status, "traffic")):
            host = urls.get_host(get_text(holder, "url"))
            if host not in ("", own_host):
                yield host, Target(component, get_text(holder, "tag"))
