"""Find out how a stored object was last applied. The next apply is assumed to work the same way."""

from enum import Enum, auto
from typing import Any

import orjson

from ingressctl.api.deployers import ARGO_CD, FLUX, HELM_PREFIXES
from ingressctl.api.formats.mappings import get_mapping, parse_json
from ingressctl.api.formats.merge_patch import apply_merge_patch, build_merge_patch
from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, annotations_of
from ingressctl.plan.manifests import deployer_habits
from ingressctl.plan.manifests.field_owners import FieldOwners, Manager

ANNOTATION = "kubectl.kubernetes.io/last-applied-configuration"

_DEPLOYERS = frozenset({"kubectl", "helm", "helm-controller", ARGO_CD, FLUX})


class Method(Enum):
    """A way to apply a manifest."""

    CLIENT_SIDE = auto()
    SERVER_SIDE = auto()
    HELM = auto()
    """Helm 3, or Helm 4 without server-side apply."""
    UNKNOWN = auto()
    """The object comes from a dump that has no record of its writers."""


class LastApply(Record):
    """The fields that were applied, and the field managers that count as the applier."""

    method: Method
    applied: Raw
    managers: tuple[Manager, ...] = ()


def find(live: Raw, manifest: Raw, owners: FieldOwners) -> LastApply:
    """Return the apply that a manifest follows. Of several, it is the most similar one."""
    candidates = []
    for manager in owners.managers:
        if manager.is_server_side or manager.name.startswith(HELM_PREFIXES):
            is_merged = deployer_habits.is_merged_by_flux(live, manifest)
            managers = (manager,) if is_merged else (manager, *_list_replaced(manager, owners))
            method = Method.SERVER_SIDE if manager.is_server_side else Method.HELM
            applied = owners.extract(*managers)
            # Controllers use server-side apply too, for example to add an annotation.
            if manager.name in _DEPLOYERS or _rate_similarity(applied, manifest):
                candidates.append(LastApply(method, applied, managers))
    if annotated := read_applied(live):
        writers = tuple(filter(_has_written_annotation, owners.managers))
        # After a switch to server-side apply, the annotation stays without its writer.
        if writers or not any(item.managers[0].name in _DEPLOYERS for item in candidates):
            candidates.insert(0, LastApply(Method.CLIENT_SIDE, annotated, writers))
    if candidates:
        return max(candidates, key=lambda candidate: _rank(candidate, manifest))
    if owners.managers:  # it was only created, so the first apply has nothing to remove
        return LastApply(Method.CLIENT_SIDE, {})
    return LastApply(Method.UNKNOWN, live)


def read_applied(live: Raw) -> Raw | None:
    """Return the manifest that client-side apply has recorded."""
    return get_mapping(parse_json(annotations_of(live).get(ANNOTATION, ""), orjson.loads)) or None


def record_edit(live: Raw, edited: Raw) -> Raw:
    """Return an edited object whose spec the next `kubectl apply` resets to its manifest.

    kubectl removes only the fields that its annotation lists, so those that were added join it.
    """
    applied = read_applied(live)
    patch = build_merge_patch(get_mapping(edited, "spec"), get_mapping(live, "spec"))
    if not (patch and applied and "spec" in applied):
        return edited
    text = orjson.dumps(apply_merge_patch(applied, {"spec": patch})).decode()
    return apply_merge_patch(edited, {"metadata": {"annotations": {ANNOTATION: text}}})


def _list_replaced(applier: Manager, owners: FieldOwners) -> list[Manager]:
    """Return the field managers whose fields the applier takes over.

    Flux takes over what kubectl has written, in order to undo manual edits.
    """
    prefixes = ("kubectl", "before-first-apply") if applier.name == FLUX else ()
    return [manager for manager in owners.managers if manager.name.startswith(prefixes)]


def _has_written_annotation(manager: Manager) -> bool:
    annotations = get_mapping(manager.fields, "f:metadata", "f:annotations")
    return not manager.is_server_side and f"f:{ANNOTATION}" in annotations


def _rank(candidate: LastApply, manifest: Raw) -> tuple[int, str]:
    time = max((manager.time for manager in candidate.managers), default="")
    return _rate_similarity(candidate.applied, manifest), time


def _rate_similarity(applied: Raw, manifest: Raw) -> int:
    return sum(_count_shared(applied.get(key), manifest.get(key)) for key in ("spec", "data"))


def _count_shared(first: Any, second: Any) -> int:
    """Count the fields that both values set, apart from those that only hold other fields."""
    if isinstance(first, dict) and isinstance(second, dict):
        return sum(_count_shared(value, second.get(key)) for key, value in first.items())
    return int(first is not None and second is not None)
