"""Load the fields, labels, annotations and settings of each release of Knative Serving.

``make upstream`` generates the files in ``upstream_data/`` from the release's tag. Most commands
read only those of the newest release.
"""

from collections.abc import Mapping
from functools import cache
from pathlib import Path

import msgspec

from ingressctl.api.formats.field_types import Types, split_type
from ingressctl.api.knative import releases
from ingressctl.api.knative.releases import Version
from ingressctl.api.records import Record

_FOLDER = Path(__file__).with_name("upstream_data")
_NETWORKING_LABELS = ("certificate-type", "trust-bundle", "visibility", "wildcardDomain")


class DeclaredSettings(Record):
    """The keys of one release's labels and annotations, and those of each of its ConfigMaps."""

    metadata: frozenset[str]
    config: Mapping[str, tuple[str, ...]]


def _read(release: Version, name: str) -> bytes:
    return (_FOLDER / releases.format_version(release[:2]) / f"{name}.json").read_bytes()


@cache
def load_settings(release: Version = releases.NEWEST) -> DeclaredSettings:
    """Return the settings of an entry of `releases.KNOWN`."""
    return msgspec.json.decode(_read(release, "settings"), type=DeclaredSettings)


@cache
def load_types() -> Types:
    """Return the fields of the newest release's kinds."""
    return msgspec.json.decode(_read(releases.NEWEST, "fields"), type=dict)


@cache
def list_fields(path: str) -> frozenset[str]:
    """Return the fields at a path that starts with a kind, as in ``Route.spec.traffic``."""
    type_name, *names = path.split(".")
    for name in names:
        _, type_name = split_type(load_types()[type_name][name])
    return frozenset(load_types()[type_name])


def list_annotations(domain: str) -> list[str]:
    """Return the names of the newest release's annotations in a domain, kebab-case ones first."""
    parts = (key.partition("/") for key in load_settings().metadata)
    names = (name for own, _, name in parts if own == domain and name not in _NETWORKING_LABELS)
    return sorted(names, key=lambda name: (not name.islower(), name))


def is_declared_key(key: str) -> bool:
    """Return whether any known release reads or writes a label or an annotation."""
    known = map(load_settings, reversed(releases.KNOWN))
    return ".knative.dev/" in key and any(key in settings.metadata for settings in known)


def is_declared_setting(config_map: str, key: str) -> bool:
    """Return whether any known release reads a key of a ConfigMap."""
    known = map(load_settings, reversed(releases.KNOWN))
    return any(key in settings.config.get(config_map, ()) for settings in known)
