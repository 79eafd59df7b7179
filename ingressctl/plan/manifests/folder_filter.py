"""Distinguish manifests from the other YAML and JSON files in a folder.

A file that was meant as a manifest must not be skipped because it is broken: with --prune, its
services would count as deleted.
"""

import os.path
import re
from collections.abc import Collection, Iterator, Mapping
from contextlib import suppress
from typing import Any

import orjson

from ingressctl.api.formats.mappings import get_list, get_text
from ingressctl.api.refs import Kind, Raw, group_of, ref_of
from ingressctl.core.kinds import CONFIG_MAP, KNATIVE_SERVING
from ingressctl.plan.manifests import encoding, values, variables, yaml_parser
from ingressctl.reconcile.resources import kinds

SUFFIXES = (".yaml", ".yml", ".json")
KUSTOMIZATIONS = ("kustomization.yaml", "kustomization.yml", "Kustomization")

_CHART_DIRECTORIES = ("templates", "charts", "ci", "tests")
_SUPPORTING_GROUPS = ("", "apps", "autoscaling", "discovery.k8s.io", "keda.sh", "opentelemetry.io")
"""The groups of the known kinds that define no route themselves."""
_ROUTING_CONFIG = re.compile(
    r"inferenceservice-config|config-(?:autoscaler|contour|defaults|deployment|domain|features"
    r"|gateway|gc|istio|kourier|network)"
)
_KIND_NAMES = frozenset((KNATIVE_SERVING[1], *(item.kind for item in kinds.RESOURCES)))
_GROUPS = frozenset(item.group for item in kinds.RESOURCES)
_ROUTING_GROUPS = _GROUPS.difference(_SUPPORTING_GROUPS) | {KNATIVE_SERVING[0]}
_TYPE_FIELD = re.compile(
    rb"""(?:^|[{,])[ \t-]*["']?(apiVersion|kind)["']?[ \t]*:[ \t]*["']?([\w./-]+)""", re.MULTILINE
)
_TEMPLATE = re.compile(
    rb"\{\{[^{}\n]*\.(?:Values|Release|Chart|Capabilities|Files)\b"
    rb'|\{\{-? *(?:include|template|define) "'
    rb"|\{%-? *(?:if|for|set|include)\b|: \{\{ *[a-z_][\w.]* *(?:\}\}|\|)|^#@ "
    rb"|\$\{\{ *values\.|\{\{ *cookiecutter\.",
    re.MULTILINE,
)
"""Helm, Jinja, ytt and scaffolders. Braces alone prove nothing: domain templates have them too."""
_SCAFFOLDING = re.compile(r"\$\{\{ *values\.|\{\{ *cookiecutter\.")
_PLACEHOLDER = re.compile(rb"name(?:space)?[\"']?\s*:[^\n,]*\{\{|" + _SCAFFOLDING.pattern.encode())
"""Spares `_has_placeholders` the parsing of a cluster dump, which has KServe's domain template."""


def is_candidate(path: str) -> bool:
    """Return whether a file of this name is read when it is found in a directory."""
    return path.endswith(SUFFIXES) or os.path.basename(path) in KUSTOMIZATIONS


def is_below(path: str, directories: Collection[str]) -> bool:
    """Return whether one of the directories contains a normalized path."""
    while directories and (parent := os.path.dirname(path)) != path:
        if parent in directories:
            return True
        path = parent
    return False


def find_tool_files(files: Mapping[str, bytes]) -> set[str]:
    """Return the kustomizations, their patches, templates, and the values of Helm charts."""
    paths = {name: os.path.split(os.path.normpath(name)) for name in files}
    charts = {directory for directory, base in paths.values() if base == "Chart.yaml"}
    inside = {os.path.join(chart, name) for chart in charts for name in _CHART_DIRECTORIES}
    patches = {
        os.path.split(os.path.normpath(os.path.join(directory, patch)))
        for name, (directory, base) in paths.items()
        if base in KUSTOMIZATIONS
        for patch in _list_patches(files[name])
    }
    return find_templates(files) | {
        name
        for name, (directory, base) in paths.items()
        if base in KUSTOMIZATIONS
        or (directory, base) in patches
        or (base.startswith("values") and directory in charts)
        or is_below(os.path.join(directory, base), inside)
    }


def find_templates(files: Mapping[str, bytes]) -> set[str]:
    """Return the files that are never applied as written: chart templates and project skeletons."""
    paths = {name: os.path.normpath(name) for name in files}
    charts = (path for path in paths.values() if os.path.basename(path) == "Chart.yaml")
    directories = {os.path.join(os.path.dirname(path), "templates") for path in charts}
    return find_skeletons(files) | {
        name
        for name, path in paths.items()
        if is_below(path, directories) or _has_placeholders(files[name])
    }


def find_skeletons(files: Mapping[str, bytes]) -> set[str]:
    """Return the files from which a scaffolder creates other repositories."""
    paths = {name: os.path.normpath(name) for name in files}
    directories = {
        os.path.normpath(os.path.join(os.path.dirname(path), url))
        for name, path in paths.items()
        if b"scaffolder.backstage.io/" in files[name]
        for url in _list_skeletons(files[name])
    }
    return {name for name, path in paths.items() if "{{" in path or is_below(path, directories)}


def _list_skeletons(data: bytes) -> Iterator[str]:
    for obj in values.iter_objects(data):
        for step in get_list(obj.get("spec"), "steps"):
            url = get_text(step, "input", "url")
            if url and get_text(step, "action").startswith("fetch:"):
                yield url


def _has_placeholders(data: bytes) -> bool:
    """Recognize a template that is valid YAML, because its placeholders are quoted."""
    for obj in values.iter_objects(data) if _PLACEHOLDER.search(data) else ():
        names = (get_text(obj, "metadata", key) for key in ("name", "namespace"))
        if "{{" in "".join(names) or (defines_routing(obj) and _SCAFFOLDING.search(str(obj))):
            return True
    return False


def is_routing_config(name: str) -> bool:
    """Return whether a ConfigMap of this name configures KServe's or Knative's routes."""
    return bool(_ROUTING_CONFIG.fullmatch(name))


def mentions_routing_config(data: bytes) -> bool:
    """Return whether a text has the name of such a ConfigMap."""
    return bool(_ROUTING_CONFIG.search(data.decode(errors="replace")))


def defines_routing(obj: Raw) -> bool:
    """Return whether an object is a route, a gateway, a served model or configuration for them."""
    ref = ref_of(obj)
    if ref.group_kind == CONFIG_MAP:
        return is_routing_config(str(ref.name))
    return _is_read(ref.group_kind) and ref.group not in _SUPPORTING_GROUPS


def mentions_routing(data: bytes) -> bool:
    """Return whether a file may contain an object that `defines_routing`, without parsing it."""
    versions = (text.decode() for key, text in _TYPE_FIELD.findall(data) if key == b"apiVersion")
    groups = _ROUTING_GROUPS.intersection(map(group_of, versions))
    if not re.search(rb"kind[\"']?\s*:\s*[\"']?Ingress", data):
        groups -= {"networking.k8s.io"}  # a NetworkPolicy
    return bool(groups) or mentions_routing_config(data)


def is_optional(value: Any) -> bool:
    """Return whether a folder can be read without this invalid document.

    That applies to other tools' kinds, and to workloads that still contain a variable.
    """
    if not isinstance(value, dict):
        return False
    version, kind = value.get("apiVersion"), value.get("kind")
    if not (version and kind and isinstance(version, str) and isinstance(kind, str)):
        return False
    if not _is_read((group_of(version), kind)):
        return kind != "List"
    has_variable = any(variables.iter_unsubstituted(value))
    return has_variable and isinstance(value.get("metadata"), dict) and not defines_routing(value)


def is_other_json(data: bytes) -> bool:
    """Recognize data such as a tokenizer vocabulary quickly, however large it is."""
    if data.lstrip()[:1] in (b"{", b"[") and not re.search(rb'"apiVersion"\s*:\s*"', data):
        with suppress(orjson.JSONDecodeError):
            return not _resembles_object(orjson.loads(data))
    return False


def is_broken_manifest(data: bytes) -> bool:
    """Return whether a file that failed to load was meant as a plain manifest."""
    data = encoding.normalize_spaces(encoding.to_utf8(data))
    if _TEMPLATE.search(data):
        return False
    try:
        documents = [item.value for item in yaml_parser.load(data)]
    except yaml_parser.YamlError:
        return any(
            _is_known_type(key.decode(), text.decode())
            for key, text in _TYPE_FIELD.findall(data.replace(b"\0", b""))
        )
    return any(map(_resembles_object, documents))


def _is_known_type(key: str, text: str) -> bool:
    if key == "kind":
        return text in _KIND_NAMES
    return "/" in text and group_of(text) in _GROUPS


def _is_read(kind: Kind) -> bool:
    return kinds.is_known(kind) or kind == KNATIVE_SERVING or bool(kinds.suggest_kind(*kind))


def _resembles_object(value: Any) -> bool:
    if isinstance(value, list):
        return any(_resembles_object(item) for item in value if isinstance(item, dict))
    if not isinstance(value, dict):
        return False
    version, kind = value.get("apiVersion"), value.get("kind")
    has_metadata = isinstance(value.get("metadata"), dict)
    if isinstance(kind, str) and kind.endswith("List"):
        return "apiVersion" in value or value.keys() <= {"kind", "items", "metadata"}
    if isinstance(version, str) and isinstance(kind, str):
        return _is_read((group_of(version), kind))
    if isinstance(version, str):
        return _is_known_type("apiVersion", version) or (version == "v1" and has_metadata)
    if isinstance(kind, str) and kind in _KIND_NAMES:
        return "apiVersion" in value or "metadata" in value or value.keys() <= {"kind", "spec"}
    return has_metadata and isinstance(value.get("spec"), dict)


def _list_patches(data: bytes) -> Iterator[str]:
    for document in values.parse_documents(data):
        for key in ("patches", "patchesStrategicMerge"):
            for entry in get_list(document, key):
                yield str(entry.get("path", "") if isinstance(entry, dict) else entry)
