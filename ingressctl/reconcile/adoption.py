"""Give restored objects back to their owners.

A restore from backup creates every object with a new UID, and without its status and owner
references. What remains are the labels that name the owner, and usually the field managers.

An object is not adopted if it has an owner, or if the service is paused. A canary gets its share
back once it has a ready pod, and a rollout's pause starts again. A Knative-mode service that was at
zero starts one pod, as a new service does.
"""

from collections.abc import Collection, Iterator, Mapping
from typing import NamedTuple

from ingressctl.api import backups
from ingressctl.api.knative import ingresses, keys
from ingressctl.api.kserve import inferencegraphs, inferenceservices, route_labels
from ingressctl.api.refs import Kind, Raw, Ref, is_terminating, kind_of, labels_of, ref_of, uid_of
from ingressctl.core import findings
from ingressctl.core.control_annotations import is_paused
from ingressctl.core.drift import managed_fields
from ingressctl.core.kinds import COLLECTOR, CONFIG_MAP, SCALED_OBJECT, Resource
from ingressctl.core.provider_support.installed import load_providers
from ingressctl.core.results.outcome import FREEZE, PRUNE_PUBLIC, Event, Finding, Outcome
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.kingress import adapter_registry
from ingressctl.extensions.serving import resources
from ingressctl.finding_codes import codes


class _ChildLabeling(NamedTuple):
    """The label in which children have their owner's name, and the kinds that have it."""

    label: str
    kinds: tuple[Kind, ...]
    has_routes: bool = False
    other_labels: tuple[str, ...] = ()
    """The labels that some KIngress adapters use instead."""


def _list_kinds(*items: Resource) -> tuple[Kind, ...]:
    return tuple(item.identity for item in items)


_DOMAIN_MAPPING = resources.DOMAIN_MAPPING.identity
_WORKLOADS = (
    *_list_kinds(resources.SERVICE, resources.DEPLOYMENT, resources.HPA, resources.KSERVICE),
    CONFIG_MAP,
    SCALED_OBJECT,
    COLLECTOR,
)
_LABELINGS: Mapping[Kind, _ChildLabeling] = {
    inferenceservices.KIND: _ChildLabeling(route_labels.SERVICE_LABEL, _WORKLOADS, has_routes=True),
    inferencegraphs.KIND: _ChildLabeling(route_labels.GRAPH_LABEL, _WORKLOADS, has_routes=True),
    ingresses.KIND: _ChildLabeling(ingresses.INGRESS_LABEL, (), has_routes=True),
    resources.KSERVICE.identity: _ChildLabeling(
        keys.SERVICE, _list_kinds(resources.CONFIGURATION, resources.ROUTE)
    ),
    resources.CONFIGURATION.identity: _ChildLabeling(
        keys.CONFIGURATION, _list_kinds(resources.REVISION)
    ),
    resources.REVISION.identity: _ChildLabeling(
        keys.REVISION, _list_kinds(resources.DEPLOYMENT, resources.POD_AUTOSCALER)
    ),
    resources.POD_AUTOSCALER.identity: _ChildLabeling(
        keys.REVISION, _list_kinds(resources.SERVERLESS_SERVICE, resources.METRIC, resources.HPA)
    ),
    resources.SERVERLESS_SERVICE.identity: _ChildLabeling(
        keys.SERVERLESS_SERVICE, _list_kinds(resources.SERVICE, resources.ENDPOINTS)
    ),
    resources.ROUTE.identity: _ChildLabeling(
        keys.ROUTE,
        _list_kinds(
            resources.KINGRESS, resources.CERTIFICATE, resources.SERVICE, resources.ENDPOINTS
        ),
    ),
    _DOMAIN_MAPPING: _ChildLabeling(keys.DOMAIN_MAPPING_UID, ()),
}
_OWNER_UID_LABELS = {
    resources.CONFIGURATION.identity: keys.SERVICE_UID,
    resources.REVISION.identity: keys.CONFIGURATION_UID,
}
_KNATIVE_GROUPS = ".knative.dev"


def is_restored(obj: Raw) -> bool:
    """Return whether the object has Velero's label, or has evidently lost its owner reference."""
    if backups.get_restore_name(obj):
        return True
    if obj["metadata"].get("ownerReferences"):
        return False
    label = _OWNER_UID_LABELS.get(kind_of(obj))
    return label in labels_of(obj) or managed_fields.has_owner_field(obj)


def wait_for_owner(obj: Raw, reader: Reader) -> Outcome | None:
    """Return the outcome for a restored Knative object whose owner is missing, otherwise None.

    The owner has the protection and the traffic split, so the object is not served without it. The
    restored routes of a DomainMapping are removed, because the garbage collector never finds them.
    """
    ref = ref_of(obj)
    if obj.get("status") or not (uid_of(obj) and ref.group.endswith(_KNATIVE_GROUPS)):
        return None
    if is_terminating(obj):  # its reconciler must remove the finalizer that was restored with it
        return None
    owners = _list_labeled_owners(obj, reader.settings) if is_restored(obj) else ()
    missing = next((owner for owner in owners if not reader.exists(owner)), None)
    if missing is None:
        return None
    label = _LABELINGS[missing.group_kind].label
    finding = Finding.of(codes.OWNER_NOT_RESTORED, ref, owner=str(missing), label=label)
    message = findings.format_with_help(finding)
    events = (Event("Warning", "OwnerNotRestored", message),)
    if missing.group_kind == _DOMAIN_MAPPING:
        return Outcome(keep=PRUNE_PUBLIC, findings=(finding,), events=events, is_fallback=True)
    return Outcome(objects=(), keep=FREEZE, findings=(finding,), events=events)


def _list_labeled_owners(obj: Raw, settings: Settings) -> Iterator[Ref]:
    """Yield the owners at any level that the labels name, if ingressctl manages their children."""
    ref, labels = ref_of(obj), labels_of(obj)
    if ref.group_kind == _DOMAIN_MAPPING or keys.DOMAIN_MAPPING_UID in labels:
        # A KIngress's own child, such as Contour's, inherits the labels but not the name.
        is_ownerless = not obj["metadata"].get("ownerReferences")
        if ref.group_kind == ingresses.KIND and is_ownerless and settings.replaces_serving:
            yield Ref(*_DOMAIN_MAPPING, ref.namespace, ref.name)
        return  # its labels name the target
    kinds: list[Kind] = []
    if settings.manages_workloads:
        kinds += route_labels.BY_KIND
    if settings.replaces_serving and ref.group_kind != resources.KSERVICE.identity:
        kinds.append(resources.KSERVICE.identity)
    for kind in kinds:
        if (name := labels.get(_LABELINGS[kind].label)) and kind not in settings.absent:
            yield Ref(*kind, ref.namespace, name)


def find_orphans(
    owner: Raw, blocked: Collection[Ref], route_kinds: tuple[Kind, ...], reader: Reader
) -> tuple[Raw, ...]:
    """Return the ownerless objects that were generated for this owner.

    `blocked` has the desired objects whose name is taken.
    """
    ref = ref_of(owner)
    labeling = _LABELINGS.get(ref.group_kind)
    if labeling is None or not _may_have_orphans(owner, blocked, reader.settings):
        return ()
    if ref.group_kind == ingresses.KIND:
        # Ask every installed adapter, because the class may have changed since the backup.
        for adapter in adapter_registry.list_adapters(load_providers()).values():
            if label := adapter.access.owner_label:
                labeling = labeling._replace(other_labels=(*labeling.other_labels, label))
            if name_child := adapter.access.name_unlabeled_child:
                blocked = (*blocked, ref._replace(name=name_child(ref.name)))
    search = _Search(ref, labeling, blocked, route_kinds if labeling.has_routes else (), reader)
    return tuple(filter(search.is_child, search.list_ownerless()))


def _may_have_orphans(owner: Raw, blocked: Collection[Ref], settings: Settings) -> bool:
    """Return whether to search for the owner's orphans now.

    A Configuration always searches, because its Revisions determine which name it needs.
    """
    kind = kind_of(owner)
    if kind == resources.KSERVICE.identity and not settings.replaces_serving:
        return False
    is_new = not owner.get("status") and is_restored(owner)
    is_due = bool(blocked) or is_new or kind == resources.CONFIGURATION.identity
    return is_due and not (is_terminating(owner) or is_paused(owner))


class _Search:
    """One owner's search for its children."""

    def __init__(
        self,
        owner: Ref,
        labeling: _ChildLabeling,
        blocked: Collection[Ref],
        route_kinds: tuple[Kind, ...],
        reader: Reader,
    ) -> None:
        self._owner, self._labeling, self._blocked = owner, labeling, blocked
        self._route_kinds, self._reader = route_kinds, reader
        self._labels = (labeling.label, *labeling.other_labels)
        services = self._list(resources.SERVICE.identity) if route_kinds else ()
        self._backends = {ref_of(obj).name for obj in services}

    def list_ownerless(self) -> Iterator[Raw]:
        """Yield the candidates. KServe's routes may have no label, and may be obsolete."""
        found = [*filter(None, map(self._reader.get, self._blocked))]
        for kind in (*self._labeling.kinds, *self._route_kinds):
            found += self._list(kind)
        for kind in self._route_kinds if self._backends else ():
            found += self._reader.snapshot.list(kind, self._owner.namespace)
        for obj in {ref_of(obj): obj for obj in found}.values():
            if uid_of(obj) and not (obj["metadata"].get("ownerReferences") or is_terminating(obj)):
                yield obj

    def is_child(self, obj: Raw) -> bool:
        """Return whether an ownerless object was generated for this owner.

        No single sign is enough: a user's object can have the label, and another operator's object
        can have had an owner.
        """
        ref = ref_of(obj)
        is_needed, is_linked = ref in self._blocked, self._is_linked(obj)
        if not (is_linked or labels_of(obj).keys().isdisjoint(self._labels)):
            return False
        if managed_fields.has_manager(obj, managed_fields.get_manager_name(self._owner.kind)):
            return is_needed or is_linked
        if not self._owner.group.endswith(_KNATIVE_GROUPS):
            return is_needed and is_linked and managed_fields.has_owner_field(obj)
        return is_linked and (is_needed or ref.group_kind == resources.REVISION.identity)

    def _is_linked(self, obj: Raw) -> bool:
        """Return whether the label names the owner, or the object routes to its Services."""
        if name := next(filter(None, map(labels_of(obj).get, self._labels)), ""):
            return name == self._owner.name or self._labeling.label == keys.DOMAIN_MAPPING_UID
        is_route = kind_of(obj) in self._route_kinds
        named = _list_service_names(obj.get("spec"), self._owner.namespace) if is_route else ()
        return not self._backends.isdisjoint(named)

    def _list(self, kind: Kind) -> Iterator[Raw]:
        for label in self._labels:
            yield from self._reader.list(kind, self._owner.namespace, {label: self._owner.name})


def _list_service_names(value: object, namespace: str) -> Iterator[str]:
    """Yield each `name` or `host` in a route of any provider, without a Service's domain."""
    if isinstance(value, list | tuple):
        for item in value:
            yield from _list_service_names(item, namespace)
    elif isinstance(value, Mapping):
        for key, item in value.items():
            if key in ("name", "host") and isinstance(item, str):
                yield item.partition(f".{namespace}.svc")[0]
            else:
                yield from _list_service_names(item, namespace)
