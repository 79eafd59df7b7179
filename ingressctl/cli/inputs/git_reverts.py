"""Recognize the services and settings that a change returns to a recent version of theirs in Git.

The webhook admits such a return from the history in the cluster, which files do not have.
"""

from collections.abc import Iterable, Mapping
from typing import NamedTuple

from ingressctl.api.kserve import inferenceservices, rollouts
from ingressctl.api.refs import Raw, Ref, annotations_of, get_manifest, kind_of, ref_of
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.core.snapshot import Reader
from ingressctl.plan.manifests.loader import Document
from ingressctl.plan.manifests.overlay import InputObject, Overlay
from ingressctl.reconcile.admission import admission_review, decisions
from ingressctl.reconcile.guard import baseline
from ingressctl.sources import registry


class Reverts(NamedTuple):
    """The edited objects that match an earlier version: as a whole, or in the edited models."""

    reverted: frozenset[Ref]
    withdrawn: frozenset[Ref]


class _Version(NamedTuple):
    spec: str
    models: Mapping[str, str]


def find(
    overlaid: Overlay,
    reader: Reader,
    current: Iterable[Document],
    earlier: Iterable[Iterable[Document]],
) -> Reverts:
    """Return the edited objects that match a version in `earlier`, where that changes a finding.

    Each earlier commit costs a build, so they are read only until every object has matched.
    """
    edited = {item.ref for item in overlaid.inputs if _does_revert_matter(item, reader)}
    edited = edited or _list_edited_settings(overlaid, reader)
    wanted = {_locate(item): item.obj for item in current if ref_of(item.obj) in edited}
    reverted: set[Ref] = set()
    withdrawn: set[Ref] = set()
    for documents in earlier if wanted else ():
        for item in (item for item in documents if _locate(item) in wanted):
            ref = ref_of(item.obj)
            versions = (item.obj, overlaid.base.get(ref) or item.obj, wanted[_locate(item)])
            past, old, new = (_identify(obj, reader) for obj in versions)
            if past == new:
                reverted.add(ref)
            changed = new.models.items() - old.models.items()
            if changed and changed <= past.models.items():
                withdrawn.add(ref)
        if reverted == edited:
            break
    return Reverts(frozenset(reverted), frozenset(withdrawn))


def _locate(item: Document) -> tuple[object, ...]:
    """Identify an object in its environment, since another may have had a version first."""
    return ref_of(item.obj), item.location, item.cluster


def _identify(obj: Raw, reader: Reader) -> _Version:
    source = registry.find_source(obj)
    identify = source and source.admission.identify_version
    if kind_of(obj) == CONFIG_MAP or not identify or admission_review.check_limits(obj):
        return _Version(repr(obj.get("data")), {})
    return _Version(*identify(obj, reader))


def _list_edited_settings(overlaid: Overlay, reader: Reader) -> set[Ref]:
    """Return the edited ConfigMaps that decide hosts, unless another edit may cost a host too."""
    edited = {
        item.ref
        for item in overlaid.inputs
        if item.before is None
        or get_manifest(item.before) != get_manifest(item.obj)
        or item.before.get("data") != item.obj.get("data")
    }
    is_all = edited <= set(baseline.list_config_maps(reader.settings)) and not overlaid.deleted
    return edited if is_all else set()


def _does_revert_matter(item: InputObject, reader: Reader) -> bool:
    if item.before and get_manifest(item.before) == get_manifest(item.obj):
        return False
    if item.ref.group_kind != inferenceservices.KIND or admission_review.check_limits(item.obj):
        return False
    if item.before is None:  # it may be restored, with tags that have never been routed
        has_tags = inferenceservices.TAG_ANNOTATION in annotations_of(item.obj)
        return has_tags and not reader.settings.controller.routes.routes_standard_tags
    if _list_components(item.before) - _list_components(item.obj):
        return True  # its host is lost
    if rollouts.read_plan(item.obj):
        return True  # a revert skips the plan
    harms = decisions.find_harms(item.obj, item.before, reader)
    return any(not harm.finding.is_minor for harm in harms)


def _list_components(obj: Raw) -> set[str]:
    service = inferenceservices.parse_lenient(obj)
    return {service.object_name(name) for name, _ in service.components} if service else set()
