"""Track xDS resources that Envoy received before the controller restarted.

After a restart an owner's routes may be unknown, because its reconcile fails or its backends are
not ready. Kubernetes objects would survive that, but xDS routes exist only in the Envoys. So until
the routes are known, Envoys keep the route tables for the owner's hosts. A table that this process
has published is never inherited.
"""

from collections import Counter
from collections.abc import Iterable, Iterator
from typing import cast

from ingressctl.api.refs import Ref
from ingressctl.core.model import Service, Target
from ingressctl.core.results.outcome import PrunePolicy
from ingressctl.providers.envoy import names
from ingressctl.providers.envoy.snapshot import Key

_TABLE_TYPES = (names.SCOPE, names.ROUTES)


class InheritedRoutes:
    """The route tables retained for owners whose routes have been unknown since startup.

    Supports `in` with the (type URL, name) of a resource.
    """

    def __init__(self) -> None:
        self._tables: Counter[str] = Counter()
        self._by_owner: dict[Ref, tuple[str, ...]] = {}
        self._known: set[Ref] = set()
        self._released: dict[str, None] = {}
        self._namespaces: Counter[str] = Counter()
        self._excluded: set[str] = set()

    def __contains__(self, key: object) -> bool:
        kind, name = cast(Key, key)
        return kind in _TABLE_TYPES and name in self._tables and name not in self._excluded

    def __bool__(self) -> bool:
        return bool(self._tables)

    def record(self, owner: Ref, keep: PrunePolicy, hosts: Iterable[str]) -> None:
        """Record a reconcile of an owner that may have been served at `hosts`.

        With `keep.remove_public`, the public tables of those hosts are not retained.
        """
        self._release(owner)
        if keep.remove_public:
            for host in hosts:
                self._exclude(names.format_route_configuration(names.PUBLIC, host))
        if not keep.retains_any:
            self._known.add(owner)
        elif owner not in self._known:
            inherited = (name for name in _list_table_names(hosts) if name not in self._excluded)
            self._retain(owner, tuple(inherited))

    def mark_published(self, table: str) -> None:
        """Record that this process published a table and now manages its lifetime."""
        self._excluded.add(table)

    def remove_owner(self, owner: Ref) -> None:
        """Release the tables of a deleted owner."""
        self._release(owner)
        self._known.discard(owner)

    @property
    def has_released(self) -> bool:
        """Whether `pop_released` would return anything."""
        return bool(self._released)

    def pop_released(self) -> tuple[Key, ...]:
        """Return the resources that stopped being retained since the last call."""
        released, self._released = self._released, {}
        return tuple((kind, name) for name in released for kind in _TABLE_TYPES)

    def has_tables(self, owner: Ref) -> bool:
        """Return whether any table is retained for an owner."""
        return owner in self._by_owner

    def may_target(self, target: Target) -> bool:
        """Return whether an inherited table could route to a target.

        It could route to Services in its owner's namespace, and to external targets such as a
        next-hop gateway.
        """
        if isinstance(target, Service):
            return target.namespace in self._namespaces
        return bool(self)

    def _exclude(self, table: str) -> None:
        self._excluded.add(table)
        if table in self._tables:
            self._released[table] = None

    def _retain(self, owner: Ref, tables: tuple[str, ...]) -> None:
        if tables:
            self._by_owner[owner] = tables
            self._namespaces[owner.namespace] += 1
        for name in tables:
            self._tables[name] += 1
            self._released.pop(name, None)

    def _release(self, owner: Ref) -> None:
        tables = self._by_owner.pop(owner, ())
        if tables:
            _decrement(self._namespaces, owner.namespace)
        for name in tables:
            if not _decrement(self._tables, name):
                self._released[name] = None


def _decrement(counts: Counter[str], name: str) -> int:
    """Decrement a count, removing it at zero, and return the new value."""
    counts[name] -= 1
    return counts[name] or counts.pop(name)


def _list_table_names(hosts: Iterable[str]) -> Iterator[str]:
    for host in dict.fromkeys(hosts):
        yield names.format_route_configuration(names.LOCAL, host)
        yield names.format_route_configuration(names.PUBLIC, host)
