"""Keep the listeners that accept client connections, and their certificates, up to date."""

from collections.abc import Iterator

from envoy.config.listener.v3 import listener_pb2
from google.protobuf.message import Message

from ingressctl.api.records import replace
from ingressctl.core.snapshot import Snapshot
from ingressctl.providers.envoy import names
from ingressctl.providers.envoy.host_bindings import HostKey
from ingressctl.providers.envoy.listener import listeners
from ingressctl.providers.envoy.options import GatewayOptions
from ingressctl.providers.envoy.security import authorization, tls
from ingressctl.providers.envoy.security.certificate_selection import CertificateSelector, Selection

Update = tuple[tuple[str, str], Message | None]
"""The type URL and name of a resource, with its content or None if it is removed."""


class ListenerSet:
    """The public and internal listeners, each for HTTP and HTTPS.

    An HTTPS listener exists only while it has a server name.
    """

    def __init__(self, address: str, port: int, options: GatewayOptions) -> None:
        self.certificates = CertificateSelector()
        self._address = address
        self._port = port
        self._options = options
        self._is_stale = True
        self._model_hosts: set[HostKey] = set()
        self._sharing_hosts: set[HostKey] = set()
        self._plain: dict[str, listener_pb2.Listener] = {}
        self._selection: Selection = {}
        self._server_names: dict[str, list[HostKey]] = {}

    def configure(self, options: GatewayOptions, snapshot: Snapshot) -> None:
        """Switch to new options, and read Secrets from `snapshot`."""
        self._is_stale |= options != self._options
        self._options = options
        secrets = {names.PUBLIC: options.certificates, names.LOCAL: options.local_certificates}
        enabled = {name: refs for name, refs in secrets.items() if self._get_https_port(name)}
        self.certificates.configure(snapshot, enabled)

    def set_models(self, host_key: HostKey, *, has_models: bool) -> None:
        """Record whether a host needs the model host's filters.

        The options alone are not enough, because the mass-change guard can keep a removed host.
        """
        if has_models != (host_key in self._model_hosts):
            self._model_hosts ^= {host_key}
            self._is_stale = True

    def set_shared_limits(self, host_key: HostKey, *, has_any: bool) -> None:
        """Record whether a host needs the filters for shared rate limits.

        They are added on demand, because a proxy from an older chart has no local cluster and
        would reject a listener that has them.
        """
        if has_any != (host_key in self._sharing_hosts):
            self._sharing_hosts ^= {host_key}
            self._is_stale |= len(self._sharing_hosts) == int(has_any)  # the first or the last

    def build_updates(self) -> Iterator[Update]:
        """Yield the resources that may have changed since the last call."""
        was_stale = self._is_stale
        if was_stale:
            self._is_stale, self._server_names = False, {}
            self._plain = dict(self._build_plain_listeners())
            yield from (
                ((names.LISTENER, listener.name), listener) for listener in self._plain.values()
            )
            yield (
                (names.FILTER, names.AUTHZ_FILTER),
                authorization.build_discovered_filter(self._options.authorization),
            )
            bundle = self._options.trust_bundle
            yield (
                (names.SECRET, names.TRUST_BUNDLE),
                tls.build_trust_bundle(bundle) if bundle else None,
            )
        selection = self.certificates.select_if_changed()
        if selection is not None:
            yield from self._update_secrets(selection)
        if selection is not None or was_stale:  # an HTTPS listener copies the plain one's filters
            yield from self._update_https_listeners()

    def _get_https_port(self, listener: str) -> int:
        options = self._options
        if listener == names.PUBLIC:
            return options.https_port
        return options.internal_https_port if options.internal_port else 0

    def _build_plain_listeners(self) -> Iterator[tuple[str, listener_pb2.Listener]]:
        """Yield each listener with the name under which its route tables are filed."""
        address, options = self._address, self._options
        if self._model_hosts:
            options = replace(options, has_model_host=True)
        if self._sharing_hosts and options.max_replicas:
            options = replace(options, has_shared_limits=True)
        yield names.PUBLIC, listeners.build_public_listener(self._port, address, options)
        if options.internal_port:
            yield names.LOCAL, listeners.internal(address, options)

    def _update_secrets(self, selection: Selection) -> Iterator[Update]:
        before, self._selection = self._selection, selection
        for key in {**before, **selection}:
            if (certificate := selection.get(key)) != before.get(key):
                name = names.format_secret(*key)
                yield (names.SECRET, name), certificate and tls.build_secret(name, certificate)

    def _update_https_listeners(self) -> Iterator[Update]:
        for name, plain in self._plain.items():
            keys = sorted(key for key in self._selection if key.listener == name)
            if keys == self._server_names.get(name):
                continue
            self._server_names[name] = keys
            port = self._get_https_port(name)
            listener = tls.build_https_listener(plain, port, keys, self._options) if keys else None
            yield (names.LISTENER, names.format_https_listener(plain.name)), listener
