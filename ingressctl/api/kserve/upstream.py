"""Load the fields, keys, defaults, runtimes and presets of each release of KServe.

``make upstream`` generates the files in ``upstream_data/`` from the release's tag. They are part of
the package, and each is read when it is first needed. Most commands need those of two releases: the
cluster's and the newest. The others are read only to find the release that has an unknown name.
"""

from collections.abc import Callable, Mapping
from functools import cache, lru_cache
from pathlib import Path
from typing import Any

import msgspec

from ingressctl.api.formats.field_types import Types
from ingressctl.api.kserve import releases
from ingressctl.api.kserve.releases import Release
from ingressctl.api.records import Record
from ingressctl.api.refs import Raw

_FOLDER = Path(__file__).with_name("upstream_data")


class ChartValue(Record):
    """A value of KServe's Helm chart: its dotted path below ``kserve``, and its default."""

    value: str
    default: Any


class DeclaredSettings(Record):
    """The settings of one release."""

    metadata: frozenset[str]
    """The keys of the labels and annotations under ``kserve.io`` that it reads or writes."""
    config: Mapping[str, frozenset[str]]
    """The keys of inferenceservice-config, with the fields of those that ingressctl reads."""
    defaults: Mapping[str, Raw]
    """The values of those keys in the ConfigMap that its manifests install."""
    chart: Mapping[str, ChartValue]
    """The chart's values that decide routes, by the field that each sets: ``ingress.urlScheme``."""

    def has_field(self, key: str, field: str) -> bool:
        """Return whether the release reads a field of a ConfigMap key. Go ignores its case."""
        return field.lower() in map(str.lower, self.config.get(key, ()))

    def is_default(self, key: str, field: str, value: object) -> bool:
        """Return whether an installation has this value too. Go takes an absent one as empty."""
        source = self.chart.get(f"{key}.{field}")
        default = source.default if source else self.defaults.get(key, {}).get(field)
        return value == default or not (value or default)


def _load[T](release: Release, name: str, result: type[T]) -> T:
    return msgspec.json.decode((_FOLDER / release.name / f"{name}.json").read_bytes(), type=result)


@cache
def load_settings(release: Release) -> DeclaredSettings:
    """Return a release's keys of metadata and of the ConfigMap, and their defaults."""
    return _load(release, "settings", DeclaredSettings)


@cache
def load_types(release: Release) -> Types:
    """Return the fields of a release's kinds."""
    return _load(release, "fields", dict)


@cache
def load_runtimes(release: Release) -> Mapping[str, Raw]:
    """Return the `annotations` and the reduced `spec` of each ClusterServingRuntime, by name."""
    return _load(release, "runtimes", dict)


@cache
def load_presets(release: Release) -> Mapping[str, Raw]:
    """Return the routing fields in the spec of each LLMInferenceServiceConfig, by its name."""
    return _load(release, "presets", dict)


def find_later(release: Release, has_name: Callable[[Release], bool]) -> Release | None:
    """Return the first release after this one that has something, if the newest still has it."""
    if not has_name(releases.NEWEST):
        return None
    return next(filter(has_name, releases.RELEASES[releases.RELEASES.index(release) + 1 :]), None)


@lru_cache(maxsize=1024)
def find_first_with_key(key: str, release: Release) -> Release | None:
    """Return the first release that has a label or an annotation, if this one precedes it."""
    if not has_kserve_prefix(key) or key in load_settings(release).metadata:
        return None
    return find_later(release, lambda later: key in load_settings(later).metadata)


def has_kserve_prefix(key: str) -> bool:
    """Return whether a label or an annotation is under ``kserve.io`` or one of its subdomains."""
    return f".{key.partition('/')[0]}".endswith(".kserve.io")


@lru_cache(maxsize=1024)
def is_declared_key(key: str) -> bool:
    """Return whether any known release reads or writes a label or an annotation."""
    if not has_kserve_prefix(key):
        return False
    return any(key in load_settings(release).metadata for release in reversed(releases.RELEASES))
