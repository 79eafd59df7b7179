"""Read the keys that access policies name, and track which hosts use each Secret."""

from collections.abc import Callable, Iterable, Mapping

from ingressctl.api.access import credentials
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.access import policy
from ingressctl.core.model import Access
from ingressctl.core.snapshot import Snapshot
from ingressctl.providers.envoy.host_bindings import HostKey


class Keyring:
    """The keys in a snapshot's Secrets.

    A missing or invalid Secret has no keys. Unlike a certificate, its last valid content is not
    kept, because the edit may have been meant to revoke a key. Reconcilers report the error.
    """

    def __init__(self) -> None:
        self.snapshot = Snapshot({})
        self._api_keys: dict[Ref, Mapping[str, str]] = {}
        self._jwks: dict[Ref, str] = {}
        self._by_host: dict[HostKey, set[Ref]] = {}
        self._by_secret: dict[Ref, set[HostKey]] = {}

    def get_api_keys(self, secret: Ref) -> Mapping[str, str]:
        """Return the client names by key."""
        if secret not in self._api_keys:
            self._api_keys[secret] = self._read(secret, credentials.parse_api_keys) or {}
        return self._api_keys[secret]

    def get_jwks(self, secret: Ref) -> str:
        """Return the JSON Web Key Set, or ""."""
        if secret not in self._jwks:
            self._jwks[secret] = self._read(secret, credentials.parse_jwks) or ""
        return self._jwks[secret]

    def clear_cache(self) -> None:
        """Forget the parsed Secrets. Call after each update, which then parses each only once."""
        self._api_keys.clear()
        self._jwks.clear()

    def track(self, host_key: HostKey, policies: Iterable[Access | None]) -> None:
        """Record the policies of a host's routes."""
        for ref in self._by_host.pop(host_key, ()):
            self._by_secret[ref].remove(host_key)
            if not self._by_secret[ref]:
                del self._by_secret[ref]
        for access in filter(None, policies):
            for ref in policy.list_secrets(access):
                self._by_host.setdefault(host_key, set()).add(ref)
                self._by_secret.setdefault(ref, set()).add(host_key)

    def list_hosts(self, secret: Ref | None = None) -> tuple[HostKey, ...]:
        """Return the hosts that use a Secret, or any Secret."""
        return tuple(self._by_host if secret is None else self._by_secret.get(secret, ()))

    def _read[T](self, secret: Ref, parse: Callable[[Raw], T]) -> T | None:
        try:
            return parse(self.snapshot.get(secret) or {})
        except credentials.CredentialsError:
            return None
