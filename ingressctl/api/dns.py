"""DNS name validation and length limits (RFC 1035, RFC 1123)."""

import hashlib
import ipaddress
import re

LABEL_LIMIT = 63
SUBDOMAIN_LIMIT = 253
DEFAULT_CLUSTER_DOMAIN = "cluster.local"

_LABEL = re.compile(r"[a-z0-9]([-a-z0-9]*[a-z0-9])?")
_BOUNDED_LABEL = rf"[a-z0-9][-a-z0-9]{{0,{LABEL_LIMIT - 1}}}(?<!-)"
_FQDN = re.compile(rf"{_BOUNDED_LABEL}(?:\.{_BOUNDED_LABEL})+")
_CHARSET_MESSAGE = (
    "must consist of lower case alphanumeric characters or '-', and must start and end "
    "with an alphanumeric character"
)


def label_fault(label: str) -> str:
    """Return the reason `label` is not a DNS-1123 label, or "" if it is valid."""
    if not _LABEL.fullmatch(label):
        return f"label {label!r} {_CHARSET_MESSAGE}"
    if len(label) > LABEL_LIMIT:
        return f"label {label!r} has {len(label)} characters: must be no more than 63 characters"
    return ""


def subdomain_fault(name: str) -> str:
    """Return the reason `name` is not a DNS-1123 subdomain, or "" if it is valid.

    The length of individual labels is not checked.
    """
    if len(name) > SUBDOMAIN_LIMIT:
        return f"{len(name)} characters: must be no more than {SUBDOMAIN_LIMIT} characters"
    bad = next((label for label in name.split(".") if not _LABEL.fullmatch(label)), None)
    return "" if bad is None else f"label {bad!r} {_CHARSET_MESSAGE}"


def fqdn_fault(host: str) -> str:
    """Return the reason `host` is not a fully qualified domain name, or "" if it is.

    It needs at least two labels of at most 63 characters. One trailing dot is allowed.
    """
    bare = host[:-1] if host.endswith(".") else host
    if len(bare) <= SUBDOMAIN_LIMIT and _FQDN.fullmatch(bare):
        return ""
    problem = subdomain_fault(bare)
    if problem:
        return problem
    labels = bare.split(".")
    if len(labels) < 2:
        return "should be a domain with at least two segments separated by dots"
    return next(filter(None, map(label_fault, labels)), "")


def is_address(host: str) -> bool:
    """Return whether a host is an IP address instead of a name."""
    return parse_address(host) is not None


def parse_address(host: str) -> ipaddress.IPv4Address | ipaddress.IPv6Address | None:
    """Return the IP address that a host spells, or None if it is a name."""
    try:
        return ipaddress.ip_address(host)
    except ValueError:
        return None


def cut(name: str, limit: int = LABEL_LIMIT) -> str:
    """Truncate `name` to `limit` characters if needed, ending it with a hash."""
    if len(name) <= limit:
        return name
    digest = hashlib.blake2b(name.encode(), digest_size=4).hexdigest()
    return f"{name[: limit - 9].rstrip('-.')}-{digest}"


def move_to_cluster_domain(host: str, cluster_domain: str) -> str:
    """Replace the default cluster domain in a Service's host, or in `svc.cluster.local` itself.

    Stock configurations spell out the default, which does not resolve in another cluster domain.
    """
    if f".{host}".endswith(f".svc.{DEFAULT_CLUSTER_DOMAIN}"):
        return host.removesuffix(DEFAULT_CLUSTER_DOMAIN) + cluster_domain
    return host
