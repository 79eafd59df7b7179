"""Decide which certificate Envoy presents for each TLS server name.

A gateway certificate serves the DNS names that it contains. A route's certificate serves only the
exact hosts that the route's owner holds, whatever other names it contains, so one owner cannot
replace the certificate of another's host.

A gateway certificate that is replaced by one for other names stays in use for the served hosts that
would be left without a certificate, such as those that the mass-change guard holds.

The owner's certificate comes first, but never for a wildcard host or for the host that all path
routes share. Next is the first gateway certificate that has the name, or else the one with the
closest wildcard. The first gateway certificate is the default, also for clients that send no server
name.
"""

import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from itertools import product
from typing import NamedTuple

from ingressctl.api.formats.network import certificates
from ingressctl.api.formats.network.certificates import Certificate, CertificateError
from ingressctl.api.refs import Ref
from ingressctl.core.kinds import SECRET
from ingressctl.core.model import Route, Tls
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.store.withheld_secrets import is_withheld
from ingressctl.providers.envoy import names
from ingressctl.providers.envoy.host_bindings import HostBinding, HostKey

Selection = Mapping[HostKey, Certificate | None]
"""Certificates by listener and server name.

With None, a running Envoy keeps the certificate that it has, and a new one refuses the name.
"""

_SERVER_NAME = re.compile(r"(\*\.)?[a-z0-9_-]+(\.[a-z0-9_-]+)*")
"""The names that Envoy can match. Any other would make it reject the whole listener."""


class LoadResult(NamedTuple):
    """The state of a Secret: its last valid certificate, and its current error or ""."""

    secret: Ref
    certificate: Certificate | None = None
    error: str = ""


def get_secret_ref(tls: Tls, route: Route) -> Ref:
    """Return the Secret of one of a route's certificates."""
    return Ref(*SECRET, tls.namespace or route.ref.namespace, tls.secret)


def find_route_secret(
    host_key: HostKey, bindings: Sequence[HostBinding], routes: Iterable[Route]
) -> Ref | None:
    """Return the Secret that the `routes` of a host's holder name for it, if they may choose."""
    is_exclusive = all(binding.host.origin != "shared" for binding in bindings)
    is_reachable = host_key.listener == names.PUBLIC or bindings[0].host.reach == "local"
    if host_key.wildcard or not (is_exclusive and is_reachable):
        return None
    entries = [(tls, route) for route in routes for tls in route.tls]
    found = (
        get_secret_ref(tls, route)
        for name in certificates.list_covering_names(host_key.host)
        for tls, route in entries
        if name in map(str.lower, tls.hosts)
    )
    return next(found, None)


class CertificateSelector:
    """The Secrets in use, each with its last valid certificate.

    `on_load` is called when a Secret's certificate or error changes, and `on_use` with all Secrets
    in use when they change.
    """

    def __init__(self) -> None:
        self.on_load: Callable[[LoadResult], None] = lambda _: None
        self.on_use: Callable[[Iterable[Ref]], None] = lambda _: None
        self._secrets: dict[Ref, LoadResult] = {}
        self._world = Snapshot({})
        self._gateway_secrets: Mapping[str, tuple[Ref, ...]] = {}
        self._route_secrets: dict[HostKey, Ref] = {}
        self._served: set[HostKey] = set()
        self._replaced: list[tuple[Ref, Certificate]] = []
        """Earlier contents of the gateway's Secrets, newest first."""
        self._inherited: set[HostKey] = set()
        self._has_inherited_routes: Callable[[HostKey], bool] = lambda _: False
        self._is_stale = False

    def configure(self, snapshot: Snapshot, gateway_secrets: Mapping[str, tuple[Ref, ...]]) -> None:
        """Set the source of Secrets, and the gateway certificates of each HTTPS listener."""
        is_new_world = snapshot is not self._world
        self._world, self._gateway_secrets, self._is_stale = snapshot, gateway_secrets, True
        for ref in self._secrets if is_new_world else ():
            self._load(ref)

    def set_route_secret(self, host_key: HostKey, ref: Ref | None) -> None:
        """Set or clear the Secret that a host's holder has chosen."""
        if self._route_secrets.get(host_key) == ref:
            return
        self._is_stale = True
        if ref is None:
            del self._route_secrets[host_key]
        else:
            self._route_secrets[host_key] = ref

    def set_served(self, host_key: HostKey, *, is_served: bool) -> None:
        """Record whether a host has routes."""
        if is_served != (host_key in self._served):
            self._served ^= {host_key}
            self._is_stale |= bool(self._replaced)

    def list_in_use(self) -> Iterator[tuple[Ref, Certificate]]:
        """Yield the certificates to store: the gateway's, those of invalid Secrets, then others."""
        gateway = self._list_gateway_secrets()
        ranked = sorted(
            (ref not in gateway, not secret.error, ref) for ref, secret in self._secrets.items()
        )
        current = [(ref, found) for *_, ref in ranked if (found := self._get(ref))]
        yield from (item for item in current if item[0] in gateway)
        yield from self._replaced
        yield from (item for item in current if item[0] not in gateway)

    def list_results(self) -> tuple[LoadResult, ...]:
        """Return the state of every Secret in use."""
        return tuple(self._secrets.values())

    def restore(self, stored: Iterable[tuple[Ref, Certificate]]) -> None:
        """Load the certificates that a previous process served, unless their Secret is unused."""
        for ref, certificate in stored:
            result = self._secrets.get(ref)
            if result is not None and result.certificate is None:
                self._secrets[ref] = result._replace(certificate=certificate)
                self.on_load(self._secrets[ref])
            elif result is not None:
                self._replaced.append((ref, certificate))
        self._is_stale = True

    def handle_change(self, ref: Ref) -> None:
        """Read a changed Secret again, if it is in use."""
        if ref in self._secrets:
            self._load(ref)
            self._is_stale = True

    def inherit(self, keys: Iterable[HostKey], has_routes: Callable[[HostKey], bool]) -> None:
        """Keep server names that Envoy got from an earlier process while their source is unknown.

        That is while a gateway certificate has never been readable, or `has_routes` reports that
        Envoy keeps the host's routes too.
        """
        self._inherited.update(keys)
        self._has_inherited_routes, self._is_stale = has_routes, True

    def recheck_inherited(self) -> None:
        """Mark inherited server names for review, since Envoy has dropped some host's routes."""
        self._is_stale |= bool(self._inherited)

    def select_if_changed(self) -> Selection | None:
        """Return the current selection, or None if nothing changed since the last call."""
        if not self._is_stale:
            return None
        self._is_stale = False
        self._sync_secrets()
        gateway = dict(self._iter_gateway_names())
        gateway |= self._select_replaced(gateway)
        selection = {**dict.fromkeys(self._list_inherited(gateway)), **gateway}
        for key, ref in self._route_secrets.items():
            if key.listener in self._gateway_secrets and _SERVER_NAME.fullmatch(key.host):
                is_loading = not self._secrets[ref].error
                fallback = None if is_loading else _find_covering(key, gateway)
                selection[key] = self._get(ref) or fallback
        return selection

    def _sync_secrets(self) -> None:
        """Read the Secrets that came into use, and forget those that left it."""
        listeners = self._gateway_secrets
        used = {ref for key, ref in self._route_secrets.items() if key.listener in listeners}
        used.update(*listeners.values())
        if used != self._secrets.keys():
            self.on_use(used)
        self._secrets = {ref: result for ref, result in self._secrets.items() if ref in used}
        for ref in sorted(used.difference(self._secrets)):
            self._load(ref)

    def _load(self, ref: Ref) -> None:
        before = self._secrets.get(ref, LoadResult(ref))
        if is_withheld(self._world.get(ref)):  # it changes once its data has been read
            self._secrets[ref] = before
            return
        try:
            result = LoadResult(ref, _read_certificate(ref, self._world))
        except CertificateError as error:
            result = before._replace(error=str(error))
        self._secrets[ref] = result
        if before.certificate and before.certificate != result.certificate:
            self._replaced.insert(0, (ref, before.certificate))
        if result != before:
            self.on_load(result)

    def _get(self, ref: Ref) -> Certificate | None:
        return self._secrets[ref].certificate

    def _iter_gateway_names(self) -> Iterator[tuple[HostKey, Certificate | None]]:
        """Yield the names of the gateway certificates, with the preferred certificate last."""
        for listener, refs in self._gateway_secrets.items():
            for certificate in filter(None, map(self._get, reversed(refs))):
                for name in filter(_SERVER_NAME.fullmatch, certificate.dns_names):
                    yield HostKey(listener, name), certificate
            if refs:
                yield HostKey(listener, names.ANY_SERVER_NAME), self._get(refs[0])

    def _list_gateway_secrets(self) -> set[Ref]:
        return {ref for refs in self._gateway_secrets.values() for ref in refs}

    def _select_replaced(self, gateway: Selection) -> dict[HostKey, Certificate]:
        """Return the names that need a replaced certificate, and drop the unneeded ones."""
        if not self._replaced:
            return {}
        uncovered = {
            HostKey(key.listener, name)
            for key in self._served.difference(self._route_secrets)
            if _find_covering(key, gateway) is None
            for name in certificates.list_covering_names(key.host)
        }
        selected: dict[HostKey, Certificate] = {}
        for ref, certificate in self._replaced:
            listeners = (name for name, refs in self._gateway_secrets.items() if ref in refs)
            for key in map(HostKey._make, product(listeners, certificate.dns_names)):
                if key in uncovered and _SERVER_NAME.fullmatch(key.host):
                    selected.setdefault(key, certificate)
        self._replaced = [item for item in self._replaced if item[1] in selected.values()]
        return selected

    def _list_inherited(self, gateway: Selection) -> list[HostKey]:
        unknown = {
            listener
            for listener, refs in self._gateway_secrets.items()
            if not all(map(self._get, refs))
        }
        self._inherited = {
            key
            for key in self._inherited
            if key.listener in unknown
            or (key.listener in self._gateway_secrets and self._has_inherited_routes(key))
        }
        return [key for key in self._inherited if key not in gateway]


def _read_certificate(ref: Ref, snapshot: Snapshot) -> Certificate:
    secret = snapshot.get(ref)
    if secret is None:
        raise CertificateError("it does not exist, or its namespace is not watched")
    return certificates.parse_secret(secret)


def _find_covering(key: HostKey, gateway: Selection) -> Certificate | None:
    candidates = (
        HostKey(key.listener, name) for name in certificates.list_covering_names(key.host)
    )
    return next(filter(None, map(gateway.get, candidates)), None)
