"""Lookups that the KIngress source and several adapters share."""

from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Reader


def needs_gateway_certificate(reader: Reader) -> bool:
    """Return whether public URLs use HTTPS without Knative requesting their certificates."""
    network = knative_hosts.load_network_config(reader)
    return network.scheme == "https" and not network.tls


def has_internal_tls(reader: Reader) -> bool:
    """Return whether config-network asks for TLS between the gateway and its backends."""
    return knative_hosts.load_network_config(reader).internal_tls
