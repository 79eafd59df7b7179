"""Keep a kustomization buildable after its remote bases, charts or plugins were left out.

Kustomize rejects a patch for an object that does not exist, but not a target that selects nothing,
so every patch gets a target. Installations set their domain by patching KServe's or Knative's
ConfigMaps, so an empty stand-in is added for each of those that a patch names.
"""

import json
import os.path
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ingressctl.api.formats.mappings import get_list, get_mapping, get_text
from ingressctl.api.refs import Raw, group_of
from ingressctl.plan.manifests import folder_filter, partial_config, values
from ingressctl.plan.repository import patches
from ingressctl.plan.repository.patches import Patch

STAND_INS = ".inline-stand-ins.json"


def adapt(
    kustomizations: Mapping[str, dict[str, Any]], files: dict[str, bytes]
) -> dict[str, dict[str, Any]]:
    """Return the adapted kustomizations, which come bases first. New resources go to `files`."""
    defined = {
        (obj["kind"], get_text(obj, "metadata", "name"))
        for directory, content in kustomizations.items()
        for name in (*content.get("resources", ()), *content.get("bases", ()))
        for obj in values.iter_objects(
            files.get(os.path.normpath(os.path.join(directory, name)), b"")
        )
    }
    return {
        directory: _adapt_one(dict(content), directory, defined, files)
        for directory, content in kustomizations.items()
    }


def _adapt_one(
    content: dict[str, Any], directory: str, defined: set[tuple[str, str]], files: dict[str, bytes]
) -> dict[str, Any]:
    for key, kind in (("configMapGenerator", "ConfigMap"), ("secretGenerator", "Secret")):
        if generators := get_list(content, key):
            content[key] = [
                _adapt_generator(get_mapping(item), kind, defined) for item in generators
            ]
    found = [item for patch in patches.read(content, directory, files) for item in _split(patch)]
    stand_ins: dict[str, dict[str, Any]] = {}
    for patch in found:
        name = _get_config_name(patch)
        if name and ("ConfigMap", name) not in defined:
            stand_in = stand_ins.setdefault(name, _build_stand_in(name, patch))
            for operations in (body for body in patch.bodies if isinstance(body, list)):
                _add_patched_keys(stand_in, operations)
    if stand_ins:
        defined.update(("ConfigMap", name) for name in stand_ins)
        listed = {"apiVersion": "v1", "kind": "List", "items": list(stand_ins.values())}
        files[os.path.join(directory, STAND_INS)] = json.dumps(listed).encode()
        content["resources"] = [*content.get("resources", ()), f"./{STAND_INS}"]
    entries = [_select_stand_in(patch, stand_ins) for patch in found]
    return content | {"patches": entries, "patchesStrategicMerge": [], "patchesJson6902": []}


def _split(patch: Patch) -> Iterator[Patch]:
    """Yield the patch if it has a target, or else one with a target for each of its objects."""
    if patch.target or not patch.bodies:
        yield patch
        return
    for body in patch.bodies:
        target = {
            # An empty group would match every group.
            "group": f"({re.escape(group_of(get_text(body, 'apiVersion')))})",
            "kind": get_text(body, "kind"),
            "name": get_text(body, "metadata", "name").replace(".", r"\."),
            "namespace": get_text(body, "metadata", "namespace"),
        }
        options = get_mapping(patch.entry, "options")
        yield Patch({"patch": json.dumps(body), "target": target, "options": options}, (body,))


def _get_config_name(patch: Patch) -> str:
    """Return the routing ConfigMap that a patch is meant for, or ""."""
    body = get_mapping(next(iter(patch.bodies), None))
    kind = get_text(patch.target, "kind") or get_text(body, "kind") or "ConfigMap"
    name = get_text(patch.target, "name").strip("^$")
    if not re.fullmatch(r"[\w-]+", name):  # the target is a pattern or a label selector
        name = get_text(body, "metadata", "name")
    return name if kind == "ConfigMap" and folder_filter.is_routing_config(name) else ""


def _build_stand_in(name: str, patch: Patch) -> dict[str, Any]:
    namespace = get_text(patch.target, "namespace") or get_text(
        next(iter(patch.bodies), None), "metadata", "namespace"
    )
    usual = "kserve" if name == partial_config.NAME else "knative-serving"
    return partial_config.build(
        name, namespace if re.fullmatch(r"[\w-]+", namespace) else usual, {}
    )


def _select_stand_in(patch: Patch, stand_ins: Mapping[str, Raw]) -> Raw:
    """Make a patch select the placeholder for a ConfigMap by name.

    The labels of the real ConfigMap are unknown.
    """
    name = _get_config_name(patch)
    if name not in stand_ins:
        return patch.entry
    return {**patch.entry, "target": {"kind": "ConfigMap", "name": name}}


def _add_patched_keys(stand_in: dict[str, Any], operations: Sequence[Any]) -> None:
    """Add what JSON Patch operations expect to exist."""
    for operation in operations:
        pointer = get_text(operation, "path").split("/")[1:]
        keys = [key.replace("~1", "/").replace("~0", "~") for key in pointer]
        parent: Any = stand_in
        for key in keys[:-1]:
            parent = parent.setdefault(key, {}) if isinstance(parent, dict) else None
        if keys and isinstance(parent, dict) and get_text(operation, "op") != "add":
            parent.setdefault(keys[-1], get_text(operation, "value"))


def _adapt_generator(entry: Raw, kind: str, defined: set[tuple[str, str]]) -> Raw:
    """Create the object that a generator would merge into, under its own name."""
    name, behavior = get_text(entry, "name"), entry.get("behavior")
    if (kind, name) not in defined and behavior in ("merge", "replace"):
        is_partial = behavior == "merge" and name == partial_config.NAME
        annotations = {partial_config.ANNOTATION: "true"} if is_partial else {}
        options = {"disableNameSuffixHash": True, "annotations": annotations}
        entry = values.merge(entry, {"behavior": "create", "options": options})
    defined.add((kind, name))
    return entry
