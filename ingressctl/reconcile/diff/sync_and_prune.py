"""Diff an owner's desired and stored objects, and prune its stale routes.

The result lists the objects to create, update and delete. Objects with another owner are never
modified, under any `--compat` setting. Workloads are compared in `workload_updates`, and
`reconcile.writes.safe_pruning` decides when each deletion is safe.
"""

from collections.abc import Container, Iterable, Iterator, Mapping

from ingressctl.api.kserve import releases
from ingressctl.api.kserve.inferenceservices import GROUP
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.refs import Owner, Raw, Ref, annotations_of, controller_ref, is_alias, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.drift import managed_fields
from ingressctl.core.kinds import HTTP_ROUTE, KNATIVE_INGRESS, LLM_INFERENCE_SERVICE, SERVICE
from ingressctl.core.provider_support.extensions import get_format
from ingressctl.core.results.outcome import Finding, PrunePolicy
from ingressctl.core.routing import alias_service
from ingressctl.core.snapshot import Kind, Reader
from ingressctl.core.values import Value
from ingressctl.finding_codes import codes
from ingressctl.reconcile.diff import equality, exact_updates, workload_updates


class SyncResult(Value, frozen=True):
    """The changes to one owner's objects. `changed` holds complete new objects.

    `blocked` lists desired objects whose name is taken by an object with another owner.
    """

    created: tuple[Raw, ...] = ()
    changed: tuple[Raw, ...] = ()
    deleted: tuple[Ref, ...] = ()
    findings: tuple[Finding, ...] = ()
    blocked: tuple[Ref, ...] = ()

    @property
    def is_empty(self) -> bool:
        """Whether there is nothing to write."""
        return not (self.created or self.changed or self.deleted)


def compute_changes(
    owner: Owner,
    desired: Iterable[Raw],
    *,
    kinds: tuple[Kind, ...],
    keep: PrunePolicy,
    reader: Reader,
    obsolete: Iterable[Ref] = (),
    exact: Container[Ref] = (),
) -> SyncResult:
    """Return the changes that bring the owner's stored objects to the desired state.

    Owned routes of `kinds` that are no longer desired are deleted unless `keep` retains them. Owned
    objects in `obsolete`, which the source lists explicitly, are deleted too. The objects in
    `exact` are compared by `exact_updates`.
    """
    desired_by_ref = {ref_of(obj): obj for obj in desired}
    created: list[Raw] = []
    changed: list[Raw] = []
    blocked: list[Ref] = []
    for ref, obj in desired_by_ref.items():
        stored = reader.get(ref)
        if stored is None:
            created.append(obj)
        elif not owner.controls(stored):
            blocked.append(ref)
        elif new := (
            exact_updates.compute_update(stored, obj)
            if ref in exact
            else compute_update(stored, obj, reader)
        ):
            changed.append(new)
    deleted = {
        *_find_stale_routes(owner, desired_by_ref, kinds, keep, reader),
        *(ref for ref in obsolete if owner.controls(reader.get(ref) or {})),
    }
    findings = tuple(_report_blocked(ref, owner, kinds, reader) for ref in blocked)
    return SyncResult(
        tuple(created), tuple(changed), tuple(sorted(deleted)), findings, tuple(blocked)
    )


def _report_blocked(ref: Ref, owner: Owner, kinds: tuple[Kind, ...], reader: Reader) -> Finding:
    stored, controller = reader.get(ref) or {}, reader.settings.controller
    is_kserve_route = owner.ref.group == GROUP and is_routing(stored, kinds)
    if controller.routes.respects_owners or not is_kserve_route:
        return report_not_owned(ref, owner)
    is_checked = ref.group_kind == HTTP_ROUTE and controller.has(Feature.ROUTE_OWNER_CHECK)
    if is_checked and controller_ref(stored):
        return report_not_owned(ref, owner)
    return report_not_owned(ref, owner, codes.KSERVE_OVERWRITES_ROUTE)


def report_not_owned(ref: Ref, owner: Owner, code: str = codes.OBJECT_NOT_OWNED) -> Finding:
    """Return the finding for a name that is taken by another owner's object."""
    return Finding.of(
        code,
        ref,
        owner.ref,
        kind=ref.kind,
        namespace=ref.namespace,
        name=ref.name,
        owner=str(owner.ref),
    )


def _find_stale_routes(
    owner: Owner,
    desired: Mapping[Ref, Raw],
    kinds: tuple[Kind, ...],
    keep: PrunePolicy,
    reader: Reader,
) -> Iterator[Ref]:
    for obj in reader.owned(owner, but=desired) if kinds else ():
        if is_routing(obj, kinds) and is_prunable(obj, keep, reader):
            yield ref_of(obj)


def is_prunable(route: Raw, keep: PrunePolicy, reader: Reader) -> bool:
    """Return whether a stored route is deleted if it is not desired."""
    if not keep.retains(ref_of(route)):
        return True
    domain = reader.settings.cluster_domain
    return keep.remove_public and get_format(route, reader.providers).is_exposed(route, domain)


def is_routing(obj: Raw, kinds: tuple[Kind, ...]) -> bool:
    """Return whether the object is of a routing kind. Only ExternalName Services count."""
    ref = ref_of(obj)
    if ref.group_kind == SERVICE:
        return SERVICE in kinds and is_alias(obj)
    return ref.group_kind in kinds


def compute_update(stored: Raw, desired: Raw, reader: Reader) -> Raw | None:
    """Return the object that should replace `stored`, or None if it is up to date."""
    kind = str(desired.get("kind"))
    if workload_updates.is_workload(desired):
        return workload_updates.compute_update(stored, desired, reader)
    if kind == "Service":
        return _update_service(stored, desired)
    keep_foreign = reader.is_enabled(Switch.KEEP_FOREIGN_METADATA)
    if kind == "HTTPRoute" and _is_compared_loosely(stored, reader):
        # ingressctl never copies the releases in which a removed canary keeps its weight.
        lacking = releases.find(reader.settings.kserve_release).lacking
        if equality.is_derivative(desired, stored, lacking - {Feature.ROUTE_LENGTH_COMPARISON}):
            return None
    elif kind == "Ingress" and not reader.is_enabled(Switch.SYNC_INGRESS_ANNOTATIONS):
        if desired.get("spec") == stored.get("spec"):
            return None
    elif equality.is_equal(desired, stored, ignore_foreign=keep_foreign):
        return None
    return _merge_metadata(stored, desired, keep_foreign=keep_foreign)


def _is_compared_loosely(route: Raw, reader: Reader) -> bool:
    """Return whether a route is compared as KServe would compare it.

    That comparison misses removed fields, so it applies only to routes that KServe could have
    written.
    """
    if reader.is_enabled(Switch.EXACT_ROUTE_UPDATES):
        return False
    spec = route.get("spec") or {}
    filters = (item for rule in spec.get("rules") or () for item in rule.get("filters") or ())
    return not (
        (controller_ref(route) or ())[:2] in (KNATIVE_INGRESS, LLM_INFERENCE_SERVICE)
        or any(parent.get("port") for parent in spec.get("parentRefs") or ())
        or any(item.get("type") == "CORS" for item in filters)
    )


def _merge_metadata(stored: Raw, desired: Raw, *, keep_foreign: bool) -> Raw:
    """Keep server-managed metadata and, optionally, others' labels and annotations."""
    merged = workload_updates.merge_metadata(stored, desired)
    meta = merged["metadata"]
    for field in managed_fields.MERGED if keep_foreign else ():
        kept = equality.get_foreign_keys(desired, stored, field)
        if kept:
            meta[field] = {**kept, **(meta.get(field) or {})}
    return merged


def _update_service(stored: Raw, desired: Raw) -> Raw | None:
    """Replace a Service's spec if it differs, keeping its labels and others' annotations."""
    stored_spec, current = stored.get("spec") or {}, annotations_of(stored)
    others = {key: text for key, text in current.items() if key not in alias_service.RECORDS}
    annotations = {**others, **annotations_of(desired)}
    if annotations != current:
        stored = {**stored, "metadata": {**stored["metadata"], "annotations": annotations}}
    elif all(stored_spec.get(key) == value for key, value in (desired.get("spec") or {}).items()):
        return None
    return {**stored, "spec": desired["spec"]}
