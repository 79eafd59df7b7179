"""Build the serialized xDS resources for a set of routes.

`SnapshotBuilder` updates them incrementally. A change to one owner rebuilds only that owner's
hosts, regardless of the total number.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from itertools import chain

from google.protobuf.message import Message

from ingressctl.api.formats.mappings import group_by
from ingressctl.api.refs import Ref
from ingressctl.core.model import Route, Target
from ingressctl.core.snapshot import Snapshot
from ingressctl.providers.envoy import host_bindings, names
from ingressctl.providers.envoy.access import enforcement, rate_limits
from ingressctl.providers.envoy.access.keyring import Keyring
from ingressctl.providers.envoy.access.verifier_set import VerifierSet
from ingressctl.providers.envoy.host_bindings import HostBinding, HostKey
from ingressctl.providers.envoy.listener import listeners, verifier_listener
from ingressctl.providers.envoy.listener.listener_set import ListenerSet
from ingressctl.providers.envoy.options import DEFAULTS, GatewayOptions
from ingressctl.providers.envoy.routing import routes
from ingressctl.providers.envoy.security import authorization
from ingressctl.providers.envoy.security.certificate_selection import (
    CertificateSelector,
    find_route_secret,
)
from ingressctl.providers.envoy.upstream import clusters
from ingressctl.providers.envoy.upstream.service_discovery import (
    Address,
    BackendResolver,
    NullResolver,
)

Key = tuple[str, str]
"""(type URL, name)"""

Changes = Mapping[Key, bytes | None]
"""Updated resources by key. None means that the resource was removed."""

Resources = dict[Key, bytes]

Hosts = tuple[tuple[str, tuple[HostBinding, ...]], ...]
"""The hosts of one route configuration, each with its admitted bindings."""


_AUTHORIZATION = HostKey("", names.AUTHZ_FILTER)
"""Stands in for a host, so that the cluster of the authorization service counts as used."""


def build_resources(
    owned: Iterable[Route], *, facts: BackendResolver | None = None, port: int = 0
) -> Resources:
    """Return all resources for an Envoy that listens on `port`."""
    builder = SnapshotBuilder(facts or NullResolver(), port=port)
    by_owner = group_by(owned, lambda route: route.owner.ref)
    builder.update({ref: tuple(found) for ref, found in by_owner.items()})
    return builder.resources


@dataclass(slots=True)
class SnapshotBuilder:
    """The current xDS resources of all owners, updated incrementally."""

    facts: BackendResolver
    port: int
    address: str = "127.0.0.1"
    resources: Resources = field(default_factory=dict)
    bindings: dict[HostKey, list[HostBinding]] = field(default_factory=dict)
    options: GatewayOptions = field(default=DEFAULTS, kw_only=True)
    keyring: Keyring = field(default_factory=Keyring, init=False)
    """The keys of access policies. After a Secret changes, pass its hosts to `update` as stale."""
    _routes_by_owner: dict[Ref, tuple[Route, ...]] = field(default_factory=dict)
    _upstreams_by_host: dict[HostKey, tuple[names.Upstream, ...]] = field(default_factory=dict)
    _ref_counts: dict[names.Upstream, int] = field(default_factory=dict)
    _addresses: dict[names.Upstream, tuple[Address, ...]] = field(default_factory=dict)
    _hosts_by_target: dict[Target, dict[HostKey, None]] = field(default_factory=dict)
    _pinned: dict[Target, dict[names.Upstream, None]] = field(default_factory=dict)
    _listeners: ListenerSet = field(init=False)
    _verifiers: VerifierSet = field(default_factory=VerifierSet, init=False)

    def __post_init__(self) -> None:
        self._listeners = ListenerSet(self.address, self.port, self.options)

    @property
    def certificates(self) -> CertificateSelector:
        """The TLS Secrets in use. Changes to them are applied by the next `update`."""
        return self._listeners.certificates

    def configure(self, options: GatewayOptions, snapshot: Snapshot) -> Changes:
        """Switch to new options, read Secrets from `snapshot`, and return the changed resources."""
        before, self.options = self.options, options
        self._listeners.configure(options, snapshot)
        stale = () if snapshot is self.keyring.snapshot else self.keyring.list_hosts()
        self.keyring.snapshot = snapshot
        if before == options:
            return self.update({}, stale=stale)
        has_local = (names.LISTENER, names.LOCAL) in self.resources
        local = self._commit(self._build_local_listener() if has_local else {})
        is_stale = _get_route_options(before) != _get_route_options(options)
        stale = tuple(self.bindings) if is_stale else stale
        return {**local, **self.update({}, stale=stale)}

    def update(
        self,
        owned: Mapping[Ref, tuple[Route, ...]],
        *,
        stale: Iterable[HostKey] = (),
        recheck: Iterable[names.Upstream] = (),
    ) -> Changes:
        """Set the given owners' routes and return the changed resources.

        Empty routes remove an owner. Hosts in `stale` are also rebuilt, and the upstreams in
        `recheck` are resolved again.
        """
        touched: dict[HostKey, None] = dict.fromkeys(stale)
        for ref, new in owned.items():
            touched.update(self._remove_owner(ref))
            touched.update(self._add_owner(ref, new))
        affected: dict[names.Upstream, None] = dict.fromkeys(recheck)
        affected.update(self._update_ref_counts(_AUTHORIZATION, _list_authorizers(self.options)))
        changes: dict[Key, bytes | None] = {}
        for host_key in _collapse_wildcards(touched):
            hosts = self._collect_hosts(host_key)
            affected.update(
                self._update_ref_counts(host_key, tuple(_iter_upstreams(hosts, self.facts)))
            )
            changes.update(self._build_host_resources(host_key, hosts))
            self.keyring.track(
                host_key, (served.route.access for _, found in hosts for served in found)
            )
            called = routes.list_verifiers(host_key.listener, hosts, self.keyring)
            self._verifiers.set_called(host_key, called)
            self.certificates.set_route_secret(host_key, self._find_route_secret(host_key, hosts))
            self.certificates.set_served(host_key, is_served=bool(hosts))
            self._listeners.set_models(host_key, has_models=_has_models(hosts))
            self._listeners.set_shared_limits(host_key, has_any=_has_shared_limits(hosts))
        for upstream in affected:
            changes.update(self._sync_upstream(upstream))
        changes.update(self._sync_local_listener(touched, affected))
        changes.update(self._sync_verifier_listener())
        updates = (self._listeners.build_updates(), self._verifiers.build_updates(self.keyring))
        for key, resource in chain(*updates):
            changes[key] = None if resource is None else _serialize(resource)
        self.keyring.clear_cache()
        return self._commit(changes)

    @property
    def owners(self) -> frozenset[Ref]:
        """The owners that have routes."""
        return frozenset(self._routes_by_owner)

    @property
    def upstreams(self) -> tuple[names.Upstream, ...]:
        """The upstreams that are routed to or pinned."""
        return tuple(self._ref_counts)

    def replace(self, owned: Mapping[Ref, tuple[Route, ...]], facts: BackendResolver) -> Changes:
        """Replace all routes and the resolver, removing owners that are not in `owned`."""
        self.facts = facts
        removed: dict[Ref, tuple[Route, ...]] = {
            ref: () for ref in self._routes_by_owner if ref not in owned
        }
        new = {
            ref: found for ref, found in owned.items() if self._routes_by_owner.get(ref) != found
        }
        return self.update(
            {**removed, **new},
            stale=self._find_stale_hosts(_collapse_wildcards(self.bindings)),
            recheck=tuple(self._ref_counts),
        )

    def refresh_targets(self, targets: Iterable[Target]) -> Changes:
        """Resolve the targets' protocols and addresses again and return the changes."""
        used = {
            host_key: None
            for target in targets
            for host_key in self._hosts_by_target.get(target, ())
        }
        recheck = dict.fromkeys(
            upstream
            for host_key in used
            for upstream in self._upstreams_by_host.get(host_key, ())
            if upstream.target in targets
        )
        for target in targets:
            recheck.update(self._pinned.get(target, {}))
        return self.update({}, stale=self._find_stale_hosts(used), recheck=recheck)

    def get_routes(self, owner: Ref) -> tuple[Route, ...]:
        """Return an owner's routes."""
        return self._routes_by_owner.get(owner, ())

    def is_routed(self, target: Target) -> bool:
        """Return whether any route uses the target."""
        return target in self._hosts_by_target

    def is_pinned(self, target: Target) -> bool:
        """Return whether any upstream of the target is pinned."""
        return target in self._pinned

    def pin(self, upstreams: Iterable[names.Upstream]) -> Changes:
        """Serve these upstreams until `unpin`, because Envoy may have older routes to them."""
        new = dict.fromkeys(
            upstream
            for upstream in upstreams
            if upstream not in self._pinned.get(upstream.target, ())
        )
        for upstream in new:
            self._pinned.setdefault(upstream.target, {})[upstream] = None
            self._ref_counts[upstream] = self._ref_counts.get(upstream, 0) + 1
        return self.update({}, recheck=new)

    def unpin(self, stays: Callable[[Target], bool]) -> Changes:
        """Release the pinned targets, except those that the predicate accepts."""
        ended = [target for target in self._pinned if not stays(target)]
        recheck = [upstream for target in ended for upstream in self._pinned.pop(target)]
        for upstream in recheck:
            self._ref_counts[upstream] -= 1
        return self.update({}, recheck=recheck)

    def _find_stale_hosts(self, tables: Iterable[HostKey]) -> tuple[HostKey, ...]:
        """Return the hosts whose clusters changed because a backend's protocol did."""
        return tuple(
            host_key
            for host_key in tables
            if tuple(_iter_upstreams(self._collect_hosts(host_key), self.facts))
            != self._upstreams_by_host.get(host_key, ())
        )

    def _remove_owner(self, ref: Ref) -> Iterator[tuple[HostKey, None]]:
        for route in self._routes_by_owner.pop(ref, ()):
            for host_key, binding in host_bindings.iter_bindings(route):
                remaining = [
                    other for other in self.bindings[host_key] if other.route is not binding.route
                ]
                self.bindings[host_key] = remaining
                yield host_key, None

    def _add_owner(self, ref: Ref, new: tuple[Route, ...]) -> Iterator[tuple[HostKey, None]]:
        if new:
            self._routes_by_owner[ref] = new
        for host_key, binding in host_bindings.group_by_host(new).items():
            self.bindings.setdefault(host_key, []).extend(binding)
            yield host_key, None

    def _collect_hosts(self, host_key: HostKey) -> Hosts:
        keys = [host_key]
        if host_key.wildcard:
            wildcards = (key for key in self.bindings if key.wildcard)
            keys = sorted(key for key in wildcards if key.listener == host_key.listener)
        for candidate in keys:
            if not self.bindings.get(candidate):
                self.bindings.pop(candidate, None)
        present = [candidate for candidate in keys if candidate in self.bindings]
        return tuple(
            (candidate.host, host_bindings.admit_bindings(self.bindings[candidate]))
            for candidate in present
        )

    def _build_host_resources(
        self, host_key: HostKey, hosts: Hosts
    ) -> Iterator[tuple[Key, bytes | None]]:
        """Yield a host's scope and route configuration, or their removal if it is unused."""
        name = names.format_route_configuration(host_key.listener, host_key.host)
        if not hosts:
            yield (names.SCOPE, name), None
            yield (names.ROUTES, name), None
            return
        table = routes.build_route_configuration(
            host_key, hosts, self.facts, self.options, self.keyring
        )
        yield (names.SCOPE, name), _serialize(routes.build_scope(host_key))
        yield (names.ROUTES, name), _serialize(table)

    def _find_route_secret(self, host_key: HostKey, hosts: Hosts) -> Ref | None:
        if not hosts:
            return None
        _, bindings = hosts[0]
        return find_route_secret(host_key, bindings, self.get_routes(bindings[0].route.owner.ref))

    def _update_ref_counts(
        self, host_key: HostKey, found: tuple[names.Upstream, ...]
    ) -> Iterator[tuple[names.Upstream, None]]:
        """Set the upstreams that a host uses, and yield each one affected."""
        for upstream in self._upstreams_by_host.pop(host_key, ()):
            self._ref_counts[upstream] -= 1
            self._unlink(upstream.target, host_key)
            yield upstream, None
        for upstream in found:
            self._ref_counts[upstream] = self._ref_counts.get(upstream, 0) + 1
            self._hosts_by_target.setdefault(upstream.target, {})[host_key] = None
            yield upstream, None
        if found:
            self._upstreams_by_host[host_key] = found

    def _unlink(self, target: Target, host_key: HostKey) -> None:
        tables = self._hosts_by_target.get(target, {})
        tables.pop(host_key, None)
        if not tables:
            self._hosts_by_target.pop(target, None)

    def _sync_upstream(self, upstream: names.Upstream) -> Iterator[tuple[Key, bytes | None]]:
        """Yield an upstream's cluster and endpoints, or their removal if it is unused."""
        cluster, load = (names.CLUSTER, upstream.name), (names.ENDPOINTS, upstream.name)
        if not self._ref_counts.get(upstream):
            self._ref_counts.pop(upstream, None)
            self._addresses.pop(upstream, None)
            yield cluster, None
            yield load, None
            return
        if cluster not in self.resources:
            yield cluster, _serialize(clusters.build_cluster(upstream, self.options))
        if upstream.dns or clusters.is_inside_envoy(upstream):
            return
        addresses = self.facts.addresses(upstream.target, upstream.port)
        if self._addresses.get(upstream) != addresses:
            self._addresses[upstream] = addresses
            yield load, _serialize(clusters.build_endpoints(upstream, addresses))

    def _sync_local_listener(
        self, touched: Iterable[HostKey], affected: Iterable[names.Upstream]
    ) -> Iterator[tuple[Key, bytes | None]]:
        """Yield the listener for gateway hops, or its removal if nothing uses it."""
        if not (any(map(_is_local, touched)) or any(map(clusters.is_gateway_hop, affected))):
            return
        needed = any(map(_is_local, self.bindings)) or any(
            map(clusters.is_gateway_hop, self._ref_counts)
        )
        key = (names.LISTENER, names.LOCAL)
        if not needed:
            yield key, None
        elif key not in self.resources:
            yield from self._build_local_listener().items()

    def _sync_verifier_listener(self) -> Iterator[tuple[Key, bytes | None]]:
        """Yield the verifiers' listener, which exists together with its cluster."""
        key = (names.LISTENER, names.VERIFIER)
        if names.VERIFIERS not in self._ref_counts:
            yield key, None
        elif key not in self.resources:
            yield key, _serialize(verifier_listener.build_listener())

    def _build_local_listener(self) -> Changes:
        listener = listeners.build_internal_listener(self.options)
        return {(names.LISTENER, names.LOCAL): _serialize(listener)}

    def _commit(self, changes: Mapping[Key, bytes | None]) -> Changes:
        """Apply the changes and return those that had an effect."""
        effective = {key: new for key, new in changes.items() if self.resources.get(key) != new}
        for key, new in effective.items():
            if new is None:
                del self.resources[key]
            else:
                self.resources[key] = new
        return effective


def _get_route_options(options: GatewayOptions) -> tuple[object, ...]:
    """Return what route configurations take from the options."""
    return options.redirect_port, options.authorization and options.authorization.is_public_only


def _list_authorizers(options: GatewayOptions) -> tuple[names.Upstream, ...]:
    config = options.authorization
    return (authorization.get_upstream(config),) if config and all(config.address) else ()


def _collapse_wildcards(touched: Iterable[HostKey]) -> Iterable[HostKey]:
    """Map hosts to route configuration keys. A listener's wildcards share one."""
    return dict.fromkeys(
        HostKey(host_key.listener, names.WILDCARDS) if host_key.wildcard else host_key
        for host_key in touched
    )


def _serialize(resource: Message) -> bytes:
    """Serialize deterministically, because resource versions derive from the bytes."""
    data: bytes = resource.SerializeToString(deterministic=True)
    return data


def _has_models(hosts: Hosts) -> bool:
    return any(bindings[0].group.dispatch for _, bindings in hosts)


def _has_shared_limits(hosts: Hosts) -> bool:
    policies = (binding.route.access for _, bindings in hosts for binding in bindings)
    return any(map(rate_limits.has_shared_limit, policies))


def _is_local(host_key: HostKey) -> bool:
    return host_key.listener == names.LOCAL


def list_upstreams(owned: Iterable[Route], facts: BackendResolver) -> tuple[names.Upstream, ...]:
    """Return the distinct upstreams that the routes use."""
    found = (
        routes.resolve_upstream(split, rule, facts)
        for route in owned
        for group in route.groups
        for rule in group.rules
        for split in (*rule.splits, *rule.mirrors)
    )
    return tuple(dict.fromkeys(found))


def _iter_upstreams(hosts: Hosts, facts: BackendResolver) -> Iterator[names.Upstream]:
    found = (
        routes.resolve_upstream(split, rule, facts)
        for _, bindings in hosts
        for binding in bindings
        for rule in binding.group.rules
        for split in (*rule.splits, *rule.mirrors)
    )
    for_access = (
        upstream for _, bindings in hosts for upstream in enforcement.list_upstreams(bindings)
    )
    yield from dict.fromkeys((*found, *for_access))
