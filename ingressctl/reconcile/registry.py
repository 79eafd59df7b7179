"""The installed providers, and the kinds that they write."""

from collections.abc import Mapping
from functools import lru_cache

from ingressctl.core.provider import Provider
from ingressctl.core.provider_support.installed import load_providers as load_providers  # noqa: PLC0414 - re-export
from ingressctl.core.routing import alias_service
from ingressctl.core.snapshot import Kind


def list_routing_kinds(by_name: Mapping[str, Provider]) -> tuple[Kind, ...]:
    """Return the kinds that these providers write, which are the kinds to prune."""
    return _merge_kinds(*[tuple(provider.kinds) for provider in by_name.values()])


@lru_cache(maxsize=64)
def _merge_kinds(*declared: tuple[Kind, ...]) -> tuple[Kind, ...]:
    written = map(alias_service.list_written_kinds, declared)
    return tuple({kind: None for kinds in written for kind in kinds})
