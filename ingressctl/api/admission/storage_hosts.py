"""The storage URIs that KServe refuses since 0.22, to keep downloads out of the cluster's network.

Its webhook and its controller judge only the text of a URI. Its storage initializer also resolves
the host, which no offline check can predict.
"""

import re
from ipaddress import IPv6Address, ip_network

from ingressctl.api import dns
from ingressctl.api.formats.messages import masking

REMEDY = "move the model to object storage, a claim, an image or a public host"

_INTERNAL_NAMES = frozenset({"localhost", "metadata", "kubernetes", "kubernetes.default"})
_INTERNAL_SUFFIXES = (".localhost", ".svc", ".cluster.local", ".internal")
_INTERNAL_NETWORKS = tuple(
    map(
        ip_network,
        """
        0.0.0.0/32 10.0.0.0/8 100.64.0.0/10 127.0.0.0/8 169.254.0.0/16 172.16.0.0/12 192.0.0.0/24
        192.0.2.0/24 192.88.99.0/24 192.168.0.0/16 198.18.0.0/15 198.51.100.0/24 203.0.113.0/24
        224.0.0.0/4 ::/3 2001:db8::/32 2002::/16 3fff::/20 4000::/2 8000::/1
        """.split(),
    )
)
_URI = re.compile(
    r"(?P<scheme>[a-z][a-z0-9+.-]*)://(?:[^/?#]*@)?"
    r"(?P<host>\[[^/?#\]]*\]|[^/?#:]*)(?P<port>[^/?#]*)(?P<path>[^?#]*)"
)
_PORT = re.compile(r"(:\d*)?")
_BROKEN_ESCAPE = re.compile(r"%(?![0-9a-f]{2})")
_DISGUISED_ADDRESS = re.compile(r"\d+|(?=([^.]*\.){3}[^.]*$)(\d+\.)*0[^.].*")
"""An IPv4 address as one number, or with an octal or hexadecimal part."""


def find_refusal(uri: str) -> str:
    """Return why KServe refuses a storage URI, or ""."""
    if is_internal(uri):
        return f'http(s) storageUri "{masking.mask_text(uri)}" targets a blocked host or IP'
    parts = _URI.match(uri.lower())
    if parts is None:
        return ""
    # KServe parses a URI of any scheme as a URL, so the tag in oci://model:v1 is a port.
    if not _PORT.fullmatch(parts["port"]) or _BROKEN_ESCAPE.search(parts["path"]):
        return f'invalid storageUri: "{masking.mask_text(uri)}" has an invalid port or escape'
    return ""


def is_internal(uri: str) -> bool:
    """Return whether an http(s) URI names a host in the cluster, or an address that is private."""
    parts = _URI.match(uri.lower())
    if parts is None or parts["scheme"] not in ("http", "https"):
        return False
    host = parts["host"].strip("[]").removesuffix(".")
    if not host or host in _INTERNAL_NAMES or host.endswith(_INTERNAL_SUFFIXES):
        return True
    if (address := dns.parse_address(host)) is None:
        return _DISGUISED_ADDRESS.fullmatch(host) is not None
    if isinstance(address, IPv6Address):
        address = address.ipv4_mapped or address
    return any(address in network for network in _INTERNAL_NETWORKS)
