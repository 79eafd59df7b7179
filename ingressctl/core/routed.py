"""Whether an owner's stored routes have a host: the one word on it that no status can forge."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from ingressctl.api.refs import Owner, ref_of
from ingressctl.core.world import Reads


def has_host(owner: Owner, name: str, reads: Reads) -> bool:
    """Anywhere in a spec, for the kinds of template providers have their hosts where they like."""
    kinds = {kind for one in reads.providers.values() for kind in one.kinds}
    whole = re.compile(rf"(?<![\w.-]){re.escape(name)}(?![\w.-])", re.IGNORECASE)
    routes = (obj for obj in reads.owned(owner) if ref_of(obj)[:2] in kinds)
    return any(_has(obj.get("spec"), whole) for obj in routes)


def _has(value: Any, host: re.Pattern[str]) -> bool:
    if isinstance(value, Mapping):
        return any(_has(part, host) for part in value.values())
    if isinstance(value, list | tuple):
        return any(_has(part, host) for part in value)
    return isinstance(value, str) and bool(host.search(value))
