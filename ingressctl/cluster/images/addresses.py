"""Classify the hosts that a user's image name, or its registry, can make the controller contact."""

import ipaddress
import socket

import aiohttp
from aiohttp.abc import AbstractResolver
from yarl import URL

from ingressctl.api import dns

_PRIVATE_SUFFIXES = (".local", ".localhost", ".svc")
_NAT64 = ipaddress.IPv6Network("64:ff9b::/96")


class ForbiddenAddressError(OSError):
    """The address is link-local, like a cloud's metadata service, or is not a single host's."""


class PrivateAddressError(OSError):
    """A server on the internet has referred to an address that is not."""


def check(host: str) -> None:
    """Raise ForbiddenAddressError if `host` is an IP address that no registry can have."""
    address = parse(host)
    if address and (address.is_link_local or address.is_unspecified or address.is_multicast):
        raise ForbiddenAddressError(host)


def create_socket(target: aiohttp.AddrInfoType) -> socket.socket:
    """Return a socket for a resolved address, so that DNS cannot lead to a forbidden one."""
    family, kind, protocol, _, address = target
    check(str(address[0]))
    return socket.socket(family, kind, protocol)


def create_public_socket(target: aiohttp.AddrInfoType) -> socket.socket:
    """Return a socket for a resolved address on the internet. Raises PrivateAddressError."""
    if not is_public(str(target[4][0])):
        raise PrivateAddressError
    return create_socket(target)


def is_public(host: str) -> bool:
    """Return whether `host` is an IP address on the internet."""
    address = parse(host)
    if isinstance(address, ipaddress.IPv6Address) and address in _NAT64:
        address = ipaddress.IPv4Address(address.packed[-4:])
    return address is not None and address.is_global


async def is_public_by_name(url: URL, resolver: AbstractResolver) -> bool:
    """Classify a host that a proxy connects to. Often only the proxy can resolve public names."""
    host = url.host or ""
    if parse(host):
        return is_public(host)
    try:
        found = await resolver.resolve(host, family=socket.AF_UNSPEC)
    except OSError:
        return "." in host and not is_private(url)
    return all(is_public(item["host"]) for item in found)


def parse(host: str | None) -> ipaddress.IPv4Address | ipaddress.IPv6Address | None:
    """Return the IP address, or None if the host is a name."""
    address = dns.parse_address(host or "")
    return (isinstance(address, ipaddress.IPv6Address) and address.ipv4_mapped) or address


def is_loopback(url: URL) -> bool:
    """Return whether a URL names this machine."""
    address = parse(url.host)
    return address.is_loopback if address else url.host == "localhost"


def is_private(url: URL) -> bool:
    """Return whether a URL names a host that is not on the internet."""
    address = parse(url.host)
    if address:
        return address.is_private
    return is_loopback(url) or (url.host or "").endswith(_PRIVATE_SUFFIXES)
