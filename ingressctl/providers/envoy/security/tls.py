"""Build the HTTPS listeners and the certificates that they fetch over SDS, and TLS to backends.

Each server name has its own filter chain and its own SDS resource. Envoy drains only the chains
that change, so adding a name disturbs no connection. Replacing a certificate, even with that of
another Secret, changes no chain at all.
"""

from collections.abc import Iterable
from datetime import timedelta

from envoy.config.core.v3 import base_pb2
from envoy.config.listener.v3 import listener_pb2
from envoy.extensions.filters.listener.tls_inspector.v3 import tls_inspector_pb2
from envoy.extensions.transport_sockets.tls.v3 import secret_pb2, tls_pb2
from google.protobuf.any import pack
from google.protobuf.message import Message

from ingressctl.api.formats.network.certificates import Certificate
from ingressctl.core.model import Service
from ingressctl.providers.envoy import names
from ingressctl.providers.envoy.host_bindings import HostKey
from ingressctl.providers.envoy.options import GatewayOptions


def build_https_listener(
    plain: listener_pb2.Listener, port: int, keys: Iterable[HostKey], options: GatewayOptions
) -> listener_pb2.Listener:
    """Return a listener that serves the routes of `plain` over TLS, for these server names."""
    listener = listener_pb2.Listener()
    listener.CopyFrom(plain)
    listener.name = names.format_https_listener(plain.name)
    listener.address.socket_address.port_value = port
    listener.ClearField("filter_chains")
    listener.ClearField("default_filter_chain")
    inspector = listener.listener_filters.add(name="envoy.filters.listener.tls_inspector")
    inspector.typed_config.Pack(tls_inspector_pb2.TlsInspector())
    templates = [
        chain for chain in (*plain.filter_chains, plain.default_filter_chain) if chain.filters
    ]
    handshake_timeout = timedelta(seconds=options.header_timeout_seconds)
    for key in keys:
        socket = build_socket(_build_server_context(key, options))
        for template in templates:
            chain = listener.filter_chains.add()
            chain.CopyFrom(template)
            chain.transport_socket.CopyFrom(socket)
            chain.transport_socket_connect_timeout.FromTimedelta(handshake_timeout)
            if key.host != names.ANY_SERVER_NAME:
                chain.filter_chain_match.server_names.append(key.host)
    return listener


def build_secret(name: str, certificate: Certificate) -> secret_pb2.Secret:
    """Return the SDS resource of a server certificate. It contains the private key."""
    secret = secret_pb2.Secret(name=name)
    secret.tls_certificate.certificate_chain.inline_bytes = certificate.chain_pem
    secret.tls_certificate.private_key.inline_bytes = certificate.key_pem
    return secret


def build_trust_bundle(pem: bytes) -> secret_pb2.Secret:
    """Return the SDS resource with the authorities of TLS backends."""
    context = {"trusted_ca": {"inline_bytes": pem}}
    return secret_pb2.Secret(name=names.TRUST_BUNDLE, validation_context=context)


def build_upstream_socket(upstream: names.Upstream) -> base_pb2.TransportSocket:
    """Connect over TLS 1.3 to Knative's activator, or to a revision in the Service's namespace."""
    context = tls_pb2.UpstreamTlsContext()
    common = context.common_tls_context
    common.alpn_protocols.extend(["h2"] if upstream.h2 else [])
    common.tls_params.tls_minimum_protocol_version = common.tls_params.TLSv1_3
    common.tls_params.tls_maximum_protocol_version = common.tls_params.TLSv1_3
    validation = common.combined_validation_context
    validation.validation_context_sds_secret_config.CopyFrom(_build_sds_config(names.TRUST_BUNDLE))
    identities = ["kn-routing"]
    if isinstance(upstream.target, Service):
        identities.append(f"kn-user-{upstream.target.namespace}")
    for identity in identities:
        validation.default_validation_context.match_typed_subject_alt_names.add(
            san_type="DNS", matcher={"exact": identity}
        )
    return build_socket(context)


def _build_server_context(key: HostKey, options: GatewayOptions) -> tls_pb2.DownstreamTlsContext:
    context = tls_pb2.DownstreamTlsContext()
    common = context.common_tls_context
    common.alpn_protocols.extend(("h2", "http/1.1"))
    common.tls_params.tls_minimum_protocol_version = common.tls_params.TLSv1_2
    common.tls_params.cipher_suites.extend(options.cipher_suites)
    common.tls_certificate_sds_secret_configs.append(_build_sds_config(names.format_secret(*key)))
    return context


def _build_sds_config(name: str) -> secret_pb2.SdsSecretConfig:
    source = {"resource_api_version": "V3", "ads": {}}
    return secret_pb2.SdsSecretConfig(name=name, sds_config=source)


def build_socket(context: Message) -> base_pb2.TransportSocket:
    """Return the transport socket for an upstream or downstream TLS context."""
    config = pack(context, deterministic=True)
    return base_pb2.TransportSocket(name="envoy.transport_sockets.tls", typed_config=config)
