"""Find the private parts of an InferenceService or graph, even if its spec is invalid.

A host is *private* if no public gateway may serve it. Users ask for that with a label:

    on the service or graph       all its hosts are private
    on a component                the hosts of that component and of its tags are
    on a tag's placeholder        the host of that tag is, and no public request may select the tag

Knative creates a Kubernetes Service named ``TAG-NAME`` for each tag, its *placeholder*. A *target*
is a component, or one tag of a component. A host's name does not show its target, so `host_record`
stores that in the routes.

`find_visibility` collects all this in a `Visibility`, and `reconcile.served` then closes whatever
contradicts it. It reads only stored objects: the owner's labels, its Knative Services, their
placeholders and its routes. A host must close even while the reconcile fails, so nothing here may
depend on the reconcile's result.

A stop or the end of a canary deletes a placeholder together with its label, and the tag would
return as a public one. `record_tags` therefore keeps the names of private placeholders in the
owner's status (`private_tags`). If Knative recreates one without its label, the `Visibility` has a
patch that restores it.
"""

from collections.abc import Container, Iterator

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.kserve.inferenceservices import CLUSTER_LOCAL, KNATIVE_VISIBILITY, LEGACY_SUFFIX
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, labels_of, owner_of, ref_of, uid_of, version_of
from ingressctl.api.switches import Switch
from ingressctl.core import naming
from ingressctl.core.kinds import KNATIVE_SERVICE, SERVICE
from ingressctl.core.results.outcome import Outcome, Patch
from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import cluster_local, privacy_signs
from ingressctl.core.source.visibility import PUBLIC, Visibility
from ingressctl.core.status import host_record, private_tags, route_status
from ingressctl.core.status.host_record import Target
from ingressctl.core.status.stored_routes import OtherKinds


def find_visibility(obj: Raw, reader: Reader) -> Visibility:
    """Return the hosts, backends and tags of an object that its labels make private."""
    if not cluster_local.can_withdraw(obj, reader):
        return PUBLIC
    private = list_private_targets(obj, reader)
    recorded = host_record.read(obj, reader) if private else ()
    children = (
        ref_of(service)
        for service in _list_knative_services(obj, reader)
        if Target(_get_component(service)) in private
    )
    is_marked = cluster_local.is_marked_private(obj)
    return Visibility(
        is_private=cluster_local.is_enforced(obj, reader),
        reason=None if is_marked else privacy_signs.find_unenforced_privacy_setting(obj, reader),
        private_backends=frozenset(_iter_private_backends(obj, reader)),
        withdrawals=tuple(_iter_label_patches(obj, reader)),
        private_hosts=frozenset(
            host.lower() for host, target in recorded if is_private(target, private)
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


def list_private_tags(obj: Raw, component: str, reader: Reader) -> set[str]:
    """Return the tags of a component that are labeled private. No response may name them."""
    targets = list_private_targets(obj, reader)
    return {target.tag for target in targets if target.tag and target.component == component}


def has_private_explainer(obj: Raw, reader: Reader) -> bool:
    """Return whether a service has an explainer that no request from outside may reach."""
    if not (
        get_mapping(obj, "spec", "explainer") and reader.is_enabled(Switch.CLOSE_UNPROTECTED_HOSTS)
    ):
        return False
    if privacy_signs.is_in_knative_mode(obj, reader):
        return cluster_local.has_private_component(obj, "explainer", reader)
    return privacy_signs.has_private_explainer(obj, reader)


def is_private(target: Target, private: Container[Target]) -> bool:
    """Return whether a component or tag is private. A private component has only private tags."""
    return target in private or Target(target.component) in private


def can_restore_tags(reader: Reader) -> bool:
    """Return whether a private tag outlasts a stop. KServe then clears the status."""
    is_kept = reader.settings.controller.workloads.restores_private_tags
    return is_kept and reader.is_enabled(Switch.HIDE_PRIVATE_TAGS)


def list_private_placeholders(obj: Raw, reader: Reader) -> set[str]:
    """Return the names of the placeholder Services of the current and former private tags."""
    names = {name for name in private_tags.read(obj) if private_tags.is_private(obj, name, reader)}
    for service in _list_knative_services(obj, reader):
        names.update(name for _, name in _iter_private_tags(obj, service, reader))
    return names


def record_tags(obj: Raw, outcome: Outcome, reader: Reader) -> Outcome:
    """Record the private tags in the status, which is written before a placeholder is deleted."""
    if outcome.status is None or not reader.is_enabled(Switch.HIDE_PRIVATE_TAGS):
        return outcome
    names = list_private_placeholders(obj, reader)
    if not (names or private_tags.read(obj)):
        return outcome
    text = private_tags.serialize({name: _find_labeled_uid(obj, name, reader) for name in names})
    status = route_status.annotate(outcome.status, private_tags.ANNOTATION, text)
    return replace(outcome, status=status)


def _find_labeled_uid(obj: Raw, name: str, reader: Reader) -> str:
    """Return the UID of a tag's placeholder Service that was labeled private, or "".

    Where ingressctl creates the placeholders, none is needed: each has its label from the start.
    """
    if reader.settings.replaces_serving:
        return ""
    placeholder = reader.get(Ref(*SERVICE, ref_of(obj).namespace, name)) or {}
    is_labeled = labels_of(placeholder).get(KNATIVE_VISIBILITY)
    return uid_of(placeholder) if is_labeled else private_tags.read(obj).get(name, "")


def _iter_label_patches(obj: Raw, reader: Reader) -> Iterator[Patch]:
    """Yield a patch that restores the label of each placeholder that Knative has recreated."""
    for name in private_tags.read(obj):
        placeholder = reader.get(Ref(*SERVICE, ref_of(obj).namespace, name))
        if placeholder and private_tags.has_lost_label(obj, placeholder):
            body = {"metadata": {"labels": {KNATIVE_VISIBILITY: CLUSTER_LOCAL}}}
            yield Patch(ref_of(placeholder), body, version=version_of(placeholder))


def _iter_private_backends(obj: Raw, reader: Reader) -> Iterator[str]:
    """Yield the names of the Services of a private explainer and of its tags.

    Closing its own host is not enough, because the service's hosts send it ``:explain`` requests.
    """
    if not has_private_explainer(obj, reader):
        return
    name = f"{ref_of(obj).name}-explainer"
    yield from (name, f"{name}{LEGACY_SUFFIX}")
    for service in _list_knative_services(obj, reader):
        if _get_component(service) == "explainer":
            yield from (placeholder for _, placeholder in _iter_tags(service, reader))


def _list_knative_services(obj: Raw, reader: Reader) -> tuple[Raw, ...]:
    """Return the stored Knative Services of the object's components."""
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
    """Yield each private tag of a Knative Service, with the name of its placeholder."""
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
