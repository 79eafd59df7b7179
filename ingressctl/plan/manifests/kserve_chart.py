"""Derive KServe's release and its inferenceservice-config from the values of its Helm chart.

The chart itself is in a registry, and offline commands download nothing. The generated data of each
release therefore has the values that decide routes, with their defaults.
"""

import json
import re
from collections.abc import Mapping
from typing import Any

from ingressctl.api.formats.mappings import get_mapping, get_text, iter_leaves
from ingressctl.api.kserve import releases, upstream
from ingressctl.api.kserve.upstream import ChartValue
from ingressctl.api.refs import Raw
from ingressctl.plan.manifests import partial_config
from ingressctl.plan.manifests.helm_releases import Release

UNKNOWN_VALUES = "some of KServe's settings are unknown, because chart values cannot be read"

_OLD_NAME, _NAME = "kserve", "kserve-resources"
"""The chart's name up to 0.16, and since 0.17."""


def is_kserve(release: Release) -> bool:
    """Return whether a release is of KServe's chart, or of one that has it as a dependency."""
    return _is_upstream(release) or bool(_find_values(release).get("controller"))


def _is_upstream(release: Release) -> bool:
    return release.chart_name in (_OLD_NAME, _NAME)


def _find_values(release: Release) -> Raw:
    """Return the values below the key `kserve`. A parent chart nests them one level deeper."""
    for scope in (release.values, *release.values.values()):
        if "controller" in (found := get_mapping(scope, "kserve")):
            return found
    return get_mapping(release.values, "kserve") if _is_upstream(release) else {}


def read_version(release: Release) -> str:
    """Return the version of the controller that a release installs, or "" if it is unknown."""
    values = _find_values(release)
    version = get_text(values, "controller", "tag")
    # In the old chart, `kserve.version` is only a YAML anchor, so an override has no effect.
    if not version and release.chart_name != _OLD_NAME:
        version = get_text(values, "version")
    if not version and _is_upstream(release):
        version = _resolve_range(release.version)
    is_known = releases.is_version(version) and version != releases.DEVELOPMENT
    return version.removeprefix("v") if is_known else ""


def _resolve_range(text: str) -> str:
    """Return the minor version of a range that allows only one, or else the text itself."""
    if match := re.fullmatch(r"[~^] *v?(0\.\d+)(?:\.[\w*.-]+)?", text):  # ~0.16.0
        return match[1]
    bounds = r">=? *v?0\.(\d{1,4})(?:\.[\w.-]+)?[ ,]+< *v?0\.(\d{1,4})(?:\.0(?:-0)?)?"
    match = re.fullmatch(bounds, text)  # >=0.16.0 <0.17.0
    if match and int(match[2]) == int(match[1]) + 1:
        return f"0.{match[1]}"
    return text.lstrip("= ")


def build_config_map(release: Release) -> Raw | None:
    """Return the routing keys of the ConfigMap, or None if the release is not known to have one."""
    values = _find_values(release)
    if not is_kserve(release) or not _creates_config(values):
        return None
    if release.unknown and "controller" not in values:
        return None  # the settings are probably in the values that could not be read
    version = read_version(release)
    data: dict[str, dict[str, Any]] = {}
    for setting, source in _list_chart_values(version).items():
        key, _, field = setting.partition(".")
        value = _read_value(values, source)
        if value not in (None, "", []) or source.default:
            data.setdefault(key, {})[field] = value
    texts = {key: json.dumps(value, indent=2) for key, value in data.items()}
    return partial_config.build(partial_config.NAME, release.namespace, texts, version)


def _creates_config(values: Raw) -> bool:
    enabled = get_text(values, "inferenceServiceConfig", "enabled")
    return (enabled or get_text(values, "createSharedResources")) != "false"


def _list_chart_values(version: str) -> Mapping[str, ChartValue]:
    """Return the values of a version's chart, by the field of the ConfigMap that each sets.

    The value of a later chart is included if the controller lacks its field, so that the check of
    the ConfigMap names the release that it needs.
    """
    declared = upstream.load_settings(releases.find(version))
    later = {
        setting: ChartValue(source.value, None)
        for setting, source in upstream.load_settings(releases.NEWEST).chart.items()
        if not declared.has_field(*setting.split("."))
    }
    return {**later, **declared.chart}


def _read_value(values: Raw, source: ChartValue) -> Any:
    *parents, last = source.value.split(".")
    value = get_mapping(values, *parents).get(last)
    if value is None:
        return source.default
    # The template prints a boolean without quotes, so the string "true" works too.
    return str(value).lower() == "true" if isinstance(source.default, bool) else value


def collect_unread_values(release: Release) -> Raw:
    """Return the values of any release that `build_config_map` ignores, by their dotted paths."""
    read = _list_chart_values(read_version(release)).values() if is_kserve(release) else ()
    suffixes = tuple(f".kserve.{source.value}" for source in read)
    flat = dict(iter_leaves(release.values, ""))
    return {path: flat[path] for path in sorted(flat) if not path.endswith(suffixes)}
