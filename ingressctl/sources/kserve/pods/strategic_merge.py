"""Merge pod specs like a Kubernetes strategic merge patch.

The runtime is the base and the service is the patch. Lists with a merge key are merged, args are
concatenated, and other lists are replaced.
"""

from collections.abc import Container, Sequence
from typing import Any

from ingressctl.api.formats.mappings import omit_keys
from ingressctl.api.refs import MAPPINGS, Raw

MERGE_KEYS = {
    "env": "name",
    "ports": "containerPort",
    "volumeMounts": "mountPath",
    "volumeDevices": "devicePath",
    "volumes": "name",
    "imagePullSecrets": "name",
    "initContainers": "name",
    "resourceClaims": "name",
}
PROBES = ("startupProbe", "livenessProbe", "readinessProbe")
HANDLERS = ("exec", "httpGet", "tcpSocket", "grpc")
"""Probe handlers in the API server's validation order. A probe may have only one."""

_SOURCES = ("value", "valueFrom")


def merge_container(base: Raw, patch: Raw, *, replaces_flags: bool = False) -> dict[str, Any]:
    """Merge the service's container into the runtime's, concatenating args.

    With `replaces_flags`, the runtime's args lose the flags that the service sets.
    """
    merged = merge_fields(base, omit_keys(patch, "args"))
    inherited, own = base.get("args") or (), patch.get("args") or ()
    if replaces_flags and own:
        inherited = drop_flags(inherited, list_flags(own))
    if args := [*inherited, *own]:
        merged["args"] = args
    return merged


def list_flags(args: Sequence[Any]) -> set[str]:
    """Return the names of the flags among a container's args, such as ``--port``."""
    return {text.partition("=")[0] for text in map(str, args) if text.startswith("-")}


def drop_flags(args: Sequence[Any], flags: Container[str]) -> list[Any]:
    """Return the args without these flags, whether a value follows ``=`` or is the next one."""
    kept, expects_value = [], False
    for arg in args:
        name, equals, _ = str(arg).partition("=")
        is_flag = name.startswith("-")
        is_dropped = name in flags if is_flag else expects_value
        expects_value = is_flag and is_dropped and not equals
        if not is_dropped:
            kept.append(arg)
    return kept


def merge_fields(base: Raw, patch: Raw) -> dict[str, Any]:
    """Apply `patch` to `base`, ignoring empty values as Go's omitempty does.

    Only top-level lists are merged by key. Nested lists are replaced.
    """
    merged = overlay(base, patch)
    for key, entries in patch.items():
        merge_key = MERGE_KEYS.get(key)
        if merge_key and _has_keys(base.get(key), merge_key) and _has_keys(entries, merge_key):
            merged[key] = _merge_list(key, base[key], entries)
    return merged


def drop_replaced_probe_handlers(base: Raw, patch: Raw) -> Raw:
    """Return `base` without probe handlers that `patch` replaces with another type."""
    replaced = {
        probe: {
            key: value
            for key, value in base[probe].items()
            if key not in HANDLERS or key in patch[probe]
        }
        for probe in PROBES
        if base.get(probe) and any(handler in (patch.get(probe) or ()) for handler in HANDLERS)
    }
    return {**base, **replaced} if replaced else base


def drop_replaced_storage(base: Raw, patch: Raw) -> Raw:
    """Return the model `base` without its location if `patch` gives one in the other form."""
    if has_storage_path(patch):
        return omit_keys(base, "storageUri")
    if patch.get("storageUri") and has_storage_path(base):
        return omit_keys(base, "storage")
    return base


def has_storage_path(model: Raw) -> bool:
    """Return whether a model sets storage.path, which excludes storageUri."""
    return (model.get("storage") or {}).get("path") is not None


def _is_set(value: Any) -> bool:
    """Return whether Go would serialize the value. Numbers and booleans are pointers."""
    return bool(value) or value == 0


def _has_keys(entries: Any, merge_key: str) -> bool:
    """Return whether this is a nonempty list of items with the merge key. Input is unvalidated."""
    if not (entries and isinstance(entries, list | tuple)):
        return False
    return all(
        isinstance(entry, MAPPINGS) and isinstance(entry.get(merge_key), str | int)
        for entry in entries
    )


def _merge_list(key: str, base: Sequence[Raw], patch: Sequence[Raw]) -> list[Raw]:
    """Merge items by key, in the order of Kubernetes' strategicpatch package.

    Patch items keep their order. A base-only item stays ahead of shared items that it preceded.
    """
    merge_key = MERGE_KEYS[key]
    merge = _merge_env_var if key == "env" else merge_fields
    stored = {entry.get(merge_key): entry for entry in base}
    positions = {name: index for index, name in enumerate(stored)}
    named = {entry.get(merge_key) for entry in patch}
    rest = [entry for entry in base if entry.get(merge_key) not in named]
    merged: list[Raw] = []
    for entry in patch:
        name = entry.get(merge_key)
        while name in positions and rest and positions[rest[0].get(merge_key)] < positions[name]:
            merged.append(rest.pop(0))
        merged.append(merge(stored[name], entry) if name in stored else entry)
    return [*merged, *rest]


def _merge_env_var(base: Raw, patch: Raw) -> dict[str, Any]:
    """Merge a variable. The patch's value or valueFrom replaces both in the base."""
    if not any(patch.get(source) is not None for source in _SOURCES):
        return merge_fields(base, patch)
    return {**omit_keys(base, *_SOURCES), **patch}


def overlay(base: Raw, patch: Raw) -> dict[str, Any]:
    """Apply the non-empty fields of `patch`, merging maps and replacing lists."""
    merged = dict(base)
    for key, value in patch.items():
        if not _is_set(value):
            continue
        present = base.get(key)
        if isinstance(value, MAPPINGS) and isinstance(present, MAPPINGS):
            merged[key] = overlay(present, value)
        else:
            merged[key] = value
    return merged
