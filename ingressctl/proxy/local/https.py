"""The HTTPS port and certificates of `ingressctl up`."""

from collections.abc import Iterable

from ingressctl.api.formats.network.certificates import CHAIN_FIELD
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.core.kinds import SECRET
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.providers.envoy import names
from ingressctl.providers.envoy.gateway_config import GatewayConfig
from ingressctl.providers.envoy.options import DEFAULTS, GatewayOptions
from ingressctl.providers.envoy.security.certificate_selection import LoadResult
from ingressctl.proxy import system_roots
from ingressctl.proxy.local import envoy

DEFAULT_PORT = 8443

REDIRECT_WARNING = (
    "warning: requests are redirected to HTTPS, but there is no certificate to serve; "
    "add the TLS Secrets to the files"
)


class LocalHttps:
    """Chooses the HTTPS port. Unless the user names one, it waits for a TLS Secret."""

    def __init__(self, address: str, settings: Settings) -> None:
        self.port = 0
        self._address = address
        self._config = GatewayConfig(
            replace(DEFAULTS, load_key_server_roots=system_roots.load), settings
        )

    def claim_port(self, port: int) -> None:
        """Use this port, or a free one if it is 0. Raises EnvoyError."""
        self.port = envoy.claim_port(port, self._address, flag="--https-port")

    def load_options(self, snapshot: Snapshot, http_port: int) -> GatewayOptions:
        """Return the gateway's options for the current files."""
        if not self.port and any(map(_has_certificate, snapshot.list(SECRET))):
            try:
                self.claim_port(0 if http_port == DEFAULT_PORT else DEFAULT_PORT)
            except envoy.EnvoyError:
                self.claim_port(0)
        return replace(self._config.load(snapshot), https_port=self.port, redirect_port=self.port)


def is_serving(resources: Iterable[tuple[str, str]]) -> bool:
    """Return whether the xDS resources include a certificate for the public listener."""
    prefix = names.format_secret(names.PUBLIC, "")
    return any(kind == names.SECRET and name.startswith(prefix) for kind, name in resources)


def describe_error(result: LoadResult) -> str:
    """Return the warning for a Secret that cannot be used."""
    effect = "; still serving its last valid certificate" if result.certificate else ""
    return f"warning: {result.secret} cannot be used: {result.error}{effect}"


def _has_certificate(secret: Raw) -> bool:
    sections = (secret.get("data"), secret.get("stringData"))
    return any(isinstance(section, dict) and CHAIN_FIELD in section for section in sections)
