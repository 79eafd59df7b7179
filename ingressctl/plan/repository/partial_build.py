"""Keep a kustomization buildable after its remote bases, charts or plugins were left out.

Kustomize rejects a patch for an object that does not exist, so such patches are dropped. A patch
for a ConfigMap becomes a resource instead: that is how installations set Knative's domain.
"""

from __future__ import annotations

import json
import os.path
from collections import defaultdict
from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import Any

from ingressctl.api.refs import Raw, ref_of
from ingressctl.plan.manifests import yaml_parser


def adapt(
    kustomizations: Mapping[str, dict[str, Any]], files: dict[str, bytes]
) -> dict[str, dict[str, Any]]:
    """Return the adapted kustomizations, which come bases first. New resources go to `files`."""
    names: dict[str, set[str]] = defaultdict(set)
    for directory, content in kustomizations.items():
        for name in (*content.get("resources", ()), *content.get("bases", ())):
            for obj in _iter_objects(_read(name, directory, files)):
                names[obj["kind"]].add(str(ref_of(obj).name))
    return {
        directory: _adapt_one(dict(content), directory, names, files)
        for directory, content in kustomizations.items()
    }


def _adapt_one(
    content: dict[str, Any], directory: str, names: dict[str, set[str]], files: dict[str, bytes]
) -> dict[str, Any]:
    for key, kind in (("configMapGenerator", "ConfigMap"), ("secretGenerator", "Secret")):
        if isinstance(content.get(key), list):
            generators = (item for item in content[key] if isinstance(item, dict))
            content[key] = [_adapt_generator(item, names[kind]) for item in generators]
    entries = content.get("patches")
    patches, added = [], []
    for entry in (
        *content.pop("patchesStrategicMerge", ()),
        *(entries if isinstance(entries, list) else ()),
    ):
        if isinstance(entry, dict) and entry.get("target"):
            patches.append(entry)
            continue
        text = entry.get("path") or entry.get("patch") if isinstance(entry, dict) else entry
        for obj in _iter_objects(_read(str(text), directory, files) or str(text).encode()):
            name = str(ref_of(obj).name)
            if any(known in name for known in names[obj["kind"]]):  # it may have a prefix by now
                patches.append({"patch": json.dumps(obj)})
            elif obj["kind"] == "ConfigMap" and "$patch" not in obj:
                names["ConfigMap"].add(name)
                data = obj.get("data") if isinstance(obj.get("data"), dict) else {}
                added.append(
                    {**obj, "data": {k: v for k, v in (data or {}).items() if v is not None}}
                )
    if added:
        listed = {"apiVersion": "v1", "kind": "List", "items": added}
        files[os.path.join(directory, ".patched.json")] = json.dumps(listed).encode()
        content["resources"] = [*content.get("resources", ()), "./.patched.json"]
    return content | {"patches": patches}


def _adapt_generator(entry: dict[str, Any], names: set[str]) -> dict[str, Any]:
    """Create the object that a generator would merge into, under its own name."""
    name = str(entry.get("name"))
    if name not in names and entry.get("behavior") in ("merge", "replace"):
        entry = entry | {"behavior": "create", "options": {"disableNameSuffixHash": True}}
    names.add(name)
    return entry


def _read(name: str, directory: str, files: Mapping[str, bytes]) -> bytes:
    return files.get(os.path.normpath(os.path.join(directory, name)), b"")


def _iter_objects(data: bytes) -> Iterator[Raw]:
    with suppress(yaml_parser.YamlError):  # kustomize reports it
        for value in (item.value for item in yaml_parser.load(data)):
            match value:
                case {"kind": str(), "metadata": dict()}:
                    yield value
