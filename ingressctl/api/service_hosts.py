"""Read the Kubernetes Service that a DNS name such as ``iris.ml.svc.cluster.local`` refers to.

`split` is the parser, and the other functions differ in the names that they accept. Use `parse` for
a host that is known to be a Service's. For one that may also be public, use `resolve` if a pod
calls it, and `parse_local` if the caller's namespace is unknown.
"""

import re

from ingressctl.api.kinds import SERVICE
from ingressctl.api.refs import Ref

_BEFORE_SVC = re.compile(r"(?:^|\.)([^.]*\.[^.]*)\.svc(?:\.|\Z)")
"""Captures ``iris.ml`` in ``iris.ml.svc`` and in ``10-0-0-1.iris.ml.svc.cluster.local``."""


def split(host: str) -> tuple[str, str, str]:
    """Return the name, the namespace and the rest with its leading dot. A missing part is ""."""
    name, _, domain = host.partition(".")
    namespace, dot, rest = domain.partition(".")
    return name, namespace, dot + rest


def parse(address: str, namespace: str = "") -> Ref:
    """Return the Service that the first two labels name. `namespace` applies to a bare name."""
    name, own_namespace, _ = split(address)
    return Ref(*SERVICE, own_namespace or namespace, name)


def get_name(host: str) -> str:
    """Return the name of a host's Service, which is its first label."""
    return split(host)[0]


def resolve(host: str, namespace: str) -> Ref | None:
    """Return the Service that a host names for a pod of the namespace, or None if it is public.

    A pod's name below its Service, as in ``10-0-0-1.iris.ml.svc``, counts as the Service.
    """
    host = host.lower().removesuffix(".")
    short = found[1] if (found := _BEFORE_SVC.search(host)) else host
    name, own_namespace, rest = split(short)
    if rest or not name:
        return None
    return Ref(*SERVICE, own_namespace if "." in short else namespace, name)


def parse_local(host: str, cluster_domain: str) -> Ref | None:
    """Return the Service of ``name.ns``, ``name.ns.svc`` or the full name, and None for others."""
    short = host.rstrip(".").removesuffix(f".{cluster_domain}").removesuffix(".svc")
    name, namespace, rest = split(short)
    return Ref(*SERVICE, namespace, name) if namespace and not rest else None


def is_qualified(host: str, cluster_domain: str) -> bool:
    """Return whether a host is a full in-cluster name, which ends in ``.svc`` and the domain."""
    return host.endswith(f".svc.{cluster_domain}")
