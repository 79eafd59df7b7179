"""Tell manifests from the other YAML and JSON files in a folder.

A file that was meant as a manifest must not be skipped because it is broken: with --prune, its
services would count as deleted.
"""

from __future__ import annotations

import os.path
import re
from collections.abc import Iterator, Mapping
from pathlib import PurePath
from typing import Any

from ingressctl.api.refs import group_of
from ingressctl.plan.manifests import yaml_parser
from ingressctl.reconcile.resources import kinds

KUSTOMIZATIONS = ("kustomization.yaml", "kustomization.yml")
_TYPE_KEY = re.compile(rb"""(?:^|[{,])[ \t]*["']?(?:apiVersion|kind)["']?[ \t]*:""", re.MULTILINE)
_TEMPLATE = re.compile(
    rb"\{\{[^{}\n]*\.(?:Values|Release|Chart|Capabilities|Files)\b"
    rb'|\{\{-? *(?:include|template|define) "'
)
"""Helm syntax. Braces alone prove nothing, because domain templates contain them too."""


def find_tool_files(files: Mapping[str, bytes]) -> set[str]:
    """Return the kustomizations, their patches and the templates of Helm charts."""
    paths = {name: PurePath(os.path.normpath(name)) for name in files}
    templates = {path.parent / "templates" for path in paths.values() if path.name == "Chart.yaml"}
    patches = {
        PurePath(os.path.normpath(path.parent / patch))
        for name, path in paths.items()
        if path.name in KUSTOMIZATIONS
        for patch in _list_patches(files[name])
    }
    return {
        name
        for name, path in paths.items()
        if path.name in KUSTOMIZATIONS or path in patches or not templates.isdisjoint(path.parents)
    }


def is_broken_manifest(data: bytes) -> bool:
    """Return whether a file that failed to load was meant as a plain manifest."""
    if _TEMPLATE.search(data):
        return False
    try:
        return any(_resembles_object(item.value) for item in yaml_parser.load(data))
    except yaml_parser.YamlError:
        return bool(_TYPE_KEY.search(data.replace(b"\0", b"")))


def _resembles_object(value: Any) -> bool:
    if isinstance(value, list):
        return any(_resembles_object(item) for item in value if isinstance(item, dict))
    if not isinstance(value, dict):
        return False
    group, kind = group_of(str(value.get("apiVersion"))), str(value.get("kind"))
    if group == "kustomize.config.k8s.io":
        return False
    if kind.endswith("List") or any(kind == item.kind for item in kinds.RESOURCES):
        return (
            "apiVersion" in value
            or "metadata" in value
            or value.keys() <= {"kind", "spec", "items"}
        )
    keys = value.keys() & {"apiVersion", "kind", "metadata", "spec"}
    return len(keys) > 1 and keys != {"apiVersion", "kind"}


def _list_patches(data: bytes) -> Iterator[str]:
    try:
        documents = [item.value for item in yaml_parser.load(data) if isinstance(item.value, dict)]
    except yaml_parser.YamlError:
        return
    for document in documents:
        for key in ("patches", "patchesStrategicMerge"):
            entries = document.get(key)
            for entry in entries if isinstance(entries, list) else ():
                yield str(entry.get("path", "") if isinstance(entry, dict) else entry)
