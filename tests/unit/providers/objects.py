"""Helpers for testing how providers read existing routing objects."""

from typing import Any

import yaml

from ingressctl.api.refs import Raw
from ingressctl.core.model import External, Service
from ingressctl.core.provider import Provider
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.table import Hop, NoRoute, Request, Table


def objects(text: str) -> list[Raw]:
    """Parse YAML manifests."""
    return [document for document in yaml.load_all(text, yaml.CSafeLoader) if document]


def read(provider: Provider, *manifests: str | Raw) -> Table:
    """Build a routing table from manifests, given as YAML or as objects."""
    found = [
        obj for item in manifests for obj in (objects(item) if isinstance(item, str) else [item])
    ]
    return provider.read(found, reads=Reader(Snapshot.of(found), Settings(), providers={}))


def route_request(
    table: Table,
    entry: str,
    url: str,
    *,
    method: str = "GET",
    headers: dict[str, str] | None = None,
    **more: Any,
) -> Hop | NoRoute:
    """Route a request for ``host/path`` through a gateway."""
    host, slash, path = url.partition("/")
    return table.match(Request(method, host, slash + path or "/", headers or {}, entry, **more))


def get_destination(result: Hop | NoRoute) -> Any:
    """Return the backend's name, the shares of several backends, or the status."""
    if isinstance(result, NoRoute) or result.rule.status:
        return result.status if isinstance(result, NoRoute) else result.rule.status
    shares = {}
    for split, share in result.rule.shares():
        assert isinstance(split.target, Service | External)
        target = split.target
        shares[target.name if isinstance(target, Service) else target.host] = share
    return next(iter(shares)) if len(shares) == 1 else shares


def reasons(result: Hop | NoRoute) -> str:
    """Describe why the other rules were not chosen."""
    return "\n".join(f"{loss.source} {loss.rule}: {loss.reason}" for loss in result.losers)
