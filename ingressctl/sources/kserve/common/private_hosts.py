"""Find the private hosts of an InferenceService or graph, even if its spec is invalid.

A label can make the whole object, one component or one tag private. Knative creates a Kubernetes
Service named ``TAG-NAME`` for each tag, the tag's *placeholder*, and users put a tag's label there.
"""

from __future__ import annotations

from collections.abc import Container, Iterator

from ingressctl.api.formats.mappings import list_items
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, labels_of, owner_of, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core import naming
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.results.outcome import Outcome
from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import cluster_local
from ingressctl.core.source.visibility import PUBLIC, Visibility
from ingressctl.core.status import host_record, private_tags, route_status
from ingressctl.core.status.host_record import Target
from ingressctl.core.status.stored_routes import OtherKinds


def find_visibility(obj: Raw, reader: Reader) -> Visibility:
    """Return what the labels of the object, its components and its tags make private."""
    if not cluster_local.can_withdraw(obj, reader):
        return PUBLIC
    private = list_private_targets(obj, reader)
    recorded = host_record.read(obj, reader) if private else ()
    children = (
        ref_of(service)
        for service in _list_knative_services(obj, reader)
        if Target(_get_component(service)) in private
    )
    return Visibility(
        is_private=cluster_local.is_enforced(obj, reader),
        private_hosts=frozenset(
            host.lower() for host, target in recorded if is_covered(target, private)
        ),
        private_children=frozenset(children if "workloads" in reader.settings.write else ()),
        private_tags=frozenset(target.tag for target in private if target.tag),
        public_tag_targets=frozenset(_iter_public_tag_targets(obj, reader) if private else ()),
        has_forwarded_requests=True,  # a DomainMapping cannot know the service's tag header
    )


def list_private_targets(obj: Raw, reader: Reader) -> set[Target]:
    """Return the private components and tags of the object's stored Knative Services."""
    private = set()
    for service in _list_knative_services(obj, reader):
        component = _get_component(service)
        if cluster_local.is_component_private(obj, component, reader):
            private.add(Target(component))
        if reader.is_enabled(Switch.HIDE_PRIVATE_TAGS):
            tags = _iter_private_tags(obj, service, reader)
            private.update(Target(component, tag) for tag, _ in tags)
    return private


def is_covered(target: Target, private: Container[Target]) -> bool:
    """Return whether a component or tag is private. A private component has only private tags."""
    return target in private or Target(target.component) in private


def can_restore_tags(reader: Reader) -> bool:
    """Return whether a deleted placeholder's label can be recorded in the status, and restored.

    That needs ingressctl to write both the status and the placeholders.
    """
    settings = reader.settings
    writes_both = settings.replaces_serving and settings.controller.workloads.restores_private_tags
    return writes_both and reader.is_enabled(Switch.HIDE_PRIVATE_TAGS)


def list_private_placeholders(obj: Raw, reader: Reader) -> set[str]:
    """Return the names of the placeholder Services of the current and former private tags."""
    names = {name for name in private_tags.read(obj) if private_tags.is_private(obj, name, reader)}
    for service in _list_knative_services(obj, reader):
        names.update(name for _, name in _iter_private_tags(obj, service, reader))
    return names


def record_tags(obj: Raw, outcome: Outcome, reader: Reader) -> Outcome:
    """Record the private tags in the status, which is written before a placeholder is deleted."""
    if outcome.status is None or not can_restore_tags(reader):
        return outcome
    names = list_private_placeholders(obj, reader)
    if not (names or private_tags.read(obj)):
        return outcome
    status = route_status.annotate(outcome.status, private_tags.ANNOTATION, ",".join(sorted(names)))
    return replace(outcome, status=status)


def _list_knative_services(obj: Raw, reader: Reader) -> tuple[Raw, ...]:
    all_other_kinds = OtherKinds({KNATIVE_SERVICE})
    return reader.owned(owner_of(obj), but=all_other_kinds)


def _get_component(service: Raw) -> str:
    return labels_of(service).get("component", "")


def _iter_public_tag_targets(obj: Raw, reader: Reader) -> Iterator[str]:
    """Yield NAME.NAMESPACE of each Knative Service, and of each placeholder that is not private."""
    for service in _list_knative_services(obj, reader):
        ref = ref_of(service)
        yield f"{ref.name}.{ref.namespace}"
        for _, name in _iter_tags(service, reader):
            if not private_tags.is_private(obj, name, reader):
                yield f"{name}.{ref.namespace}"


def _iter_private_tags(obj: Raw, service: Raw, reader: Reader) -> Iterator[tuple[str, str]]:
    tags = _iter_tags(service, reader)
    return ((tag, name) for tag, name in tags if private_tags.is_private(obj, name, reader))


def _iter_tags(service: Raw, reader: Reader) -> Iterator[tuple[str, str]]:
    """Yield each tag of a Knative Service, with the name of its placeholder Service."""
    ref = ref_of(service)
    for target in list_items(service.get("status"), "traffic"):
        if not (tag := str(target.get("tag") or "")):
            continue
        try:
            name = knative_hosts.render_tagged_name(ref.name, tag, reader=reader)
        except naming.InvalidNameError:  # the placeholder predates the broken tag-template
            name = f"{tag}-{ref.name}"
        yield tag, name
