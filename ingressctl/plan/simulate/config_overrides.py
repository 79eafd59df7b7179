"""Apply ``--set`` overrides to the KServe and Knative ConfigMaps.

``config-domain.data.models.example.com=`` sets a whole key, which may contain dots.
``inferenceservice-config.ingress.ingressDomain=x.org`` sets one field of the JSON in the `ingress`
key. The result is treated as an input manifest, so it appears in the diff. If
inferenceservice-config does not exist, the override is applied to KServe's defaults.
"""

import json
from collections.abc import Iterable, Mapping
from typing import Any

from ingressctl.api.formats.mappings import parse_json
from ingressctl.api.formats.messages import spelling
from ingressctl.api.knative import config_mistakes
from ingressctl.api.kserve.config import config_checks, configmaps
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.manifests import overlay, partial_config
from ingressctl.plan.manifests.loader import Document
from ingressctl.plan.manifests.overlay import Overlay
from ingressctl.sources.kserve.common import configuration


class OverrideError(ValueError):
    """A --set value cannot be applied. The message is user-facing."""


def build_documents(
    overrides: Iterable[str], snapshot: Snapshot, settings: Settings
) -> tuple[Document, ...]:
    """Return the ConfigMaps with the overrides applied. Raises OverrideError."""
    changed: dict[Ref, dict[str, Any]] = {}
    for text in overrides:
        target, equals, value = text.partition("=")
        name, _, path = target.partition(".")
        if full_name := _find_full_name(target):
            raise OverrideError(f"{target}: name the setting in full, as {full_name}")
        if not (equals and name and path):
            raise OverrideError(
                f"{text!r} is not CONFIGMAP.data.KEY=VALUE or CONFIGMAP.KEY.FIELD=VALUE"
            )
        ref = Ref("", "ConfigMap", _resolve_namespace(name, target, settings), name)
        stored = changed.get(ref) or _get_or_create_config_map(ref, snapshot)
        data = _apply_override(stored.get("data") or {}, path, value, text)
        changed[ref] = {**stored, "data": data}
    return tuple(Document(obj, overlay.SET_FLAG_ORIGIN) for obj in changed.values())


def revert(overlaid: Overlay, files: Iterable[Document]) -> Overlay | None:
    """Return the overlay without its overrides, or None if it has none."""
    kept = [item for item in overlaid.inputs if item.origin != overlay.SET_FLAG_ORIGIN]
    if len(kept) == len(overlaid.inputs):
        return None
    written = {ref_of(document.obj): document.obj for document in files}
    restored = (
        replace(item, obj=overlay.merge_object(item.before, written[item.ref]))
        for item in overlaid.inputs
        if item.origin == overlay.SET_FLAG_ORIGIN and item.ref in written
    )
    return overlaid.with_inputs((*kept, *restored))


def _find_full_name(target: str) -> str:
    """Return the setting that a name without its ConfigMap or key stands for, or ""."""
    names = {key: f"{name}.data.{key}" for name, key in config_mistakes.list_keys()}
    for key, model in (("deploy", configmaps.DeployConfig), ("ingress", configmaps.IngressConfig)):
        names |= {field: f"{configuration.NAME}.{key}.{field}" for field in model.model_fields}
    short = target.removeprefix(f"{configuration.NAME}.")
    if short in config_checks.KNOWN_KEYS:
        return ""
    return names.get(short if "." in short else spelling.suggest(short, names), "")


def _resolve_namespace(name: str, target: str, settings: Settings) -> str:
    if name == configuration.NAME:
        return settings.config_namespace
    if name.startswith("config-"):
        return settings.knative_namespace
    if name in configmaps.KSERVE_DEFAULTS or name in configuration.DEFAULT_CONFIG:
        raise OverrideError(f"{target}: {name} is a key; use {configuration.NAME}.{target}")
    raise OverrideError(
        f"ConfigMap {name!r} does not affect routing; "
        "use inferenceservice-config or a Knative ConfigMap such as config-domain"
    )


def _get_or_create_config_map(ref: Ref, snapshot: Snapshot) -> dict[str, Any]:
    stored: Raw | None = snapshot.get(ref)
    if stored is not None:
        return dict(stored)
    metadata = {"name": ref.name, "namespace": ref.namespace}
    empty = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata}
    if ref.name == configuration.NAME:
        return {**empty, "data": partial_config.build_default_data()}
    return empty


def _apply_override(data: Mapping[str, str], path: str, value: str, text: str) -> dict[str, str]:
    if path.startswith("data."):
        return {**data, path.removeprefix("data."): value}
    key, *fields = path.split(".")
    if not fields:
        raise OverrideError(f"{text!r}: use data.{key} to set the whole key {key}")
    suggestion = "" if key in data else spelling.suggest(key, config_checks.KNOWN_KEYS)
    if suggestion and suggestion != key:
        raise OverrideError(f"{text!r}: unknown key {key}; did you mean {suggestion}?")
    parsed = parse_json(data.get(key) or "{}")
    if not isinstance(parsed, dict):
        raise OverrideError(f"{text!r}: key {key} does not contain a JSON object")
    _set_field(parsed, fields, value, text)
    return {**data, key: json.dumps(parsed, indent=2)}


def _set_field(parsed: dict[str, Any], fields: list[str], value: str, text: str) -> None:
    *parents, last = fields
    for part in parents:
        parsed = parsed.setdefault(part, {})
        if not isinstance(parsed, dict):
            raise OverrideError(f"{text!r}: {part} is not a JSON object")
    parsed[last] = _parse_value(value, parsed.get(last))


def _parse_value(text: str, before: Any) -> Any:
    """Parse the value as JSON if possible, unless it replaces a string."""
    if isinstance(before, str):
        return text
    try:
        return json.loads(text)
    except ValueError:
        return text
