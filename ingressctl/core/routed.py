"""What an owner's stored routes have, hosts and shares: the one word that no status can forge."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ingressctl.api.refs import Owner, ref_of
from ingressctl.core.world import Reads


def has_host(owner: Owner, name: str, reads: Reads) -> bool:
    """Anywhere in a spec, for the kinds of template providers have their hosts where they like."""
    whole = re.compile(rf"(?<![\w.-]){re.escape(name)}(?![\w.-])", re.IGNORECASE)
    return any(_has(spec, whole) for spec in _specs(owner, reads))


def weight(owner: Owner, service: str, reads: Reads) -> int | None:
    """The greatest weight that a Service has; None where stored routes do not tell."""
    specs = _specs(owner, reads)
    if specs and not names_service(specs, service):
        return 0
    return max(_weights(specs, service), default=None)


def names_service(value: Any, name: str) -> bool:
    """Whether a value has the name of a Service at any depth, alone or as the start of a host."""
    if isinstance(value, str):
        return value == name or value.startswith(f"{name}.")
    return any(names_service(part, name) for part in _parts(value))


def _specs(owner: Owner, reads: Reads) -> list[Any]:
    kinds = {kind for one in reads.providers.values() for kind in one.kinds} - {("", "Service")}
    return [obj.get("spec") for obj in reads.owned(owner) if ref_of(obj)[:2] in kinds]


def _weights(value: Any, service: str) -> Iterator[int]:
    own = value.get("weight") if isinstance(value, Mapping) else None
    if isinstance(own, int) and names_service(value, service):
        yield own
    for part in _parts(value):
        yield from _weights(part, service)


def _has(value: Any, host: re.Pattern[str]) -> bool:
    if isinstance(value, str):
        return bool(host.search(value))
    return any(_has(part, host) for part in _parts(value))


def _parts(value: Any) -> Iterable[Any]:
    if isinstance(value, Mapping):
        return value.values()
    return value if isinstance(value, list | tuple) else ()
