"""Classify the hosts that a user's image name, or its registry, can make the controller contact."""

from __future__ import annotations

import ipaddress
import socket

import aiohttp
from yarl import URL

_PRIVATE_SUFFIXES = (".local", ".localhost", ".svc")


class ForbiddenAddressError(OSError):
    """The address is link-local, like a cloud's metadata service, or is not a single host's."""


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


def parse(host: str | None) -> ipaddress.IPv4Address | ipaddress.IPv6Address | None:
    """Return the IP address, or None if the host is a name."""
    try:
        address = ipaddress.ip_address(host or "")
    except ValueError:
        return None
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
