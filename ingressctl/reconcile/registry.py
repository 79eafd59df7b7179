"""Discover providers through the ``ingressctl.providers`` entry point group."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache, lru_cache
from importlib import metadata
from types import MappingProxyType

from ingressctl.core.provider import Provider
from ingressctl.core.routing import alias_service
from ingressctl.core.snapshot import Kind

GROUP = "ingressctl.providers"


@cache
def load_providers() -> Mapping[str, Provider]:
    """Return every installed provider by name."""
    found = {point.name: point.load() for point in metadata.entry_points(group=GROUP)}
    return MappingProxyType(dict(sorted(found.items())))


def list_routing_kinds(by_name: Mapping[str, Provider]) -> tuple[Kind, ...]:
    """Return the kinds that these providers write, which are the kinds to prune."""
    return _merge_kinds(*[tuple(provider.kinds) for provider in by_name.values()])


@lru_cache(maxsize=64)
def _merge_kinds(*declared: tuple[Kind, ...]) -> tuple[Kind, ...]:
    written = map(alias_service.list_written_kinds, declared)
    return tuple({kind: None for kinds in written for kind in kinds})
