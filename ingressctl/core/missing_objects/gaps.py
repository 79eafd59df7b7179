"""Tell an object that is absent from one that the controller cannot read.

A *gap* is a list that the controller's cache lacks, because it is denied or fails. A reader records
every lookup, so its lookups show whether a result rests on a gap. Such a result opens no host
(`reconcile.served.unknown_inputs`) and deletes nothing (`reconcile.writes.safe_pruning`).
"""

from collections.abc import Container, Iterable, Iterator

from ingressctl.api.refs import Kind
from ingressctl.core.lookups import KindScope, Lookup
from ingressctl.core.snapshot import Reader


def covers(gaps: Iterable[KindScope], scope: KindScope) -> bool:
    """Return whether a gap overlaps a kind's list in a namespace. None means all namespaces."""
    return any(
        gap[:2] == scope[:2] and (gap[2] is None or scope[2] in (None, gap[2])) for gap in gaps
    )


def iter_scopes(lookups: Iterable[Lookup]) -> Iterator[KindScope]:
    """Yield the kind and the namespace that each lookup has read."""
    for lookup in lookups:
        match lookup.what:
            case "list" | "holds":
                yield lookup.scope
            case "get" | "manifest" | "exists" | "config":
                yield lookup.ref[:3]


def is_unreadable(kind: Kind, namespace: str, reader: Reader) -> bool:
    """Return whether objects of a kind may be missing from the cache, and record the lookup."""
    is_gap = covers(reader.snapshot.incomplete, (*kind, namespace))
    if is_gap:
        reader.has_any(kind, namespace)
    return is_gap


def is_unwatched(namespace: str, reader: Reader) -> bool:
    """Return whether a controller is restricted to other namespaces."""
    watched = reader.settings.watched_namespaces or (namespace,)
    return reader.snapshot.is_live and namespace not in watched


def find(reader: Reader, namespace: str, *, but: Container[Kind] = ()) -> str:
    """Return the kind of a gap that the reader has read for an object of the namespace, or "".

    A list across all namespaces ignores other tenants' gaps, or one tenant would stop all others.
    """
    gaps = [gap for gap in reader.snapshot.incomplete if gap[:2] not in but]
    near = [gap for gap in gaps if gap[2] in (None, namespace, reader.settings.config_namespace)]
    scopes = iter_scopes(reader.lookups) if gaps else ()
    return next((scope[1] for scope in scopes if covers(gaps if scope[2] else near, scope)), "")
