"""Determine the hosts at which an object may already have been served."""

from collections.abc import Iterator, Mapping
from typing import Any
from urllib.parse import urlsplit

from ingressctl.api.refs import Raw, ref_of
from ingressctl.core import naming
from ingressctl.core.store.object_store import ObjectStore
from ingressctl.sources import registry


def list_hosts(obj: Raw, store: ObjectStore, cluster_domain: str) -> frozenset[str]:
    """Return the object's status and claimed hosts, except those with another owner.

    An object with no URL in its status has never been served.
    """
    source = registry.find_source(obj)
    if source is not None and source.hosts.list_served is not None:
        return source.hosts.list_served(obj)
    status_hosts = frozenset(filter(None, map(_parse_host, _find_urls(obj.get("status")))))
    if not status_hosts:
        return status_hosts
    owned = store.get_owned_hosts(ref_of(obj), status_hosts)
    return frozenset(
        name for host in owned for name in naming.with_short_forms(host, cluster_domain)
    )


def _find_urls(value: Any) -> Iterator[str]:
    """Yield every nested field whose name ends in "url", such as `grpcUrl`."""
    if isinstance(value, Mapping):
        for key, child in value.items():
            if isinstance(child, str) and str(key).lower().endswith("url"):
                yield child
            yield from _find_urls(child)
    elif isinstance(value, list | tuple):
        for child in value:
            yield from _find_urls(child)


def _parse_host(url: str) -> str:
    try:
        parts = urlsplit(url)
    except ValueError:  # status URLs are not validated
        return ""
    return (parts.hostname or "").rstrip(".") if parts.scheme in ("http", "https") else ""
