"""Keep the verifiers that hosts call up to date."""

from collections import Counter
from collections.abc import Iterable, Iterator

from google.protobuf.message import Message

from ingressctl.providers.envoy import matches, names
from ingressctl.providers.envoy.access import verifier_tables, verifiers
from ingressctl.providers.envoy.access.keyring import Keyring
from ingressctl.providers.envoy.access.verifiers import Verifier
from ingressctl.providers.envoy.host_bindings import HostKey


class VerifierSet:
    """The verifiers in use. Each is rebuilt with any of its hosts, but once for all of them."""

    def __init__(self) -> None:
        self._by_host: dict[HostKey, frozenset[Verifier]] = {}
        self._ref_counts: Counter[Verifier] = Counter()
        self._stale: set[Verifier] = set()

    def set_called(self, host_key: HostKey, called: Iterable[Verifier]) -> None:
        """Record the verifiers that a rebuilt host calls."""
        before, after = self._by_host.pop(host_key, frozenset()), frozenset(called)
        if after:
            self._by_host[host_key] = after
        self._ref_counts.update(after - before)
        self._ref_counts.subtract(before - after)
        self._stale |= before | after

    def build_updates(self, keyring: Keyring) -> Iterator[tuple[tuple[str, str], Message | None]]:
        """Yield the resources that may have changed since the last call. None removes one."""
        stale, self._stale = self._stale, set()
        for verifier in stale:
            name = verifiers.format_name(verifier)
            if self._ref_counts[verifier]:
                # The first two segments of a request's path select the verifier.
                yield (names.SCOPE, name), matches.build_keyed_scope(name, *name.split("/"))
                yield (names.ROUTES, name), verifier_tables.build_table(verifier, keyring)
            else:
                del self._ref_counts[verifier]
                yield (names.SCOPE, name), None
                yield (names.ROUTES, name), None
