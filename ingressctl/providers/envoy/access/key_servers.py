"""Fetch JWT signing keys from a key server."""

from envoy.config.core.v3 import base_pb2, http_uri_pb2
from envoy.extensions.filters.http.jwt_authn.v3 import config_pb2 as jwt_pb2
from envoy.extensions.transport_sockets.tls.v3 import tls_pb2

from ingressctl.api.formats.network import key_servers
from ingressctl.core.model import External
from ingressctl.providers.envoy import names
from ingressctl.providers.envoy.security import tls

CACHE_SECONDS = 300
RETRY_SECONDS = 5
TIMEOUT_SECONDS = 5


def get_upstream(uri: str) -> names.Upstream:
    """Return the cluster that serves a key set."""
    url = key_servers.parse_url(uri)
    return names.Upstream(
        External(url.host), url.port, h2=False, tls=url.is_https, dns=True, is_key_server=True
    )


def build_remote_jwks(uri: str) -> jwt_pb2.RemoteJwks:
    """Configure Envoy to fetch the keys in the background.

    Only then does it keep them if a refresh fails. With `fast_listener`, a slow server delays no
    route update.
    """
    return jwt_pb2.RemoteJwks(
        http_uri=build_http_uri(uri, get_upstream(uri)),
        cache_duration={"seconds": CACHE_SECONDS},
        async_fetch={"fast_listener": True, "failed_refetch_duration": {"seconds": RETRY_SECONDS}},
    )


def build_http_uri(uri: str, upstream: names.Upstream) -> http_uri_pb2.HttpUri:
    """Return the location of a key set."""
    timeout = {"seconds": TIMEOUT_SECONDS}
    return http_uri_pb2.HttpUri(uri=uri, cluster=upstream.name, timeout=timeout)


def build_socket(host: str, roots: bytes) -> base_pb2.TransportSocket:
    """Connect over TLS, and verify the server's name against these certificate authorities."""
    is_address = host.replace(".", "").isdecimal()
    context = tls_pb2.UpstreamTlsContext(sni="" if is_address else host)
    validation = context.common_tls_context.validation_context
    validation.trusted_ca.inline_bytes = roots
    validation.match_typed_subject_alt_names.add(
        san_type="IP_ADDRESS" if is_address else "DNS", matcher={"exact": host}
    )
    context.common_tls_context.tls_params.tls_maximum_protocol_version = "TLSv1_3"
    return tls.build_socket(context)
