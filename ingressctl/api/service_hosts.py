"""Read the Kubernetes Service that a DNS name such as ``iris.ml.svc.cluster.local`` refers to.

Use `parse` for a host that is known to be a Service's. For one that may also be public, use
`resolve` if a pod calls it, and `parse_local` if the caller's namespace is unknown.
"""

from ingressctl.api.kinds import SERVICE
from ingressctl.api.refs import Ref


def parse(address: str, namespace: str = "") -> Ref:
    """Return the Service that the first two labels name. `namespace` applies to a bare name."""
    name, _, domain = address.partition(".")
    return Ref(*SERVICE, get_name(domain) or namespace, name)


def get_name(host: str) -> str:
    """Return the name of a host's Service, which is its first label."""
    return host.partition(".")[0]


def resolve(host: str, namespace: str) -> Ref | None:
    """Return the Service that a host names for a pod of the namespace, or None if it is public.

    A pod's name below its Service, as in ``10-0-0-1.iris.ml.svc``, counts as the Service.
    """
    labels = host.lower().removesuffix(".").split(".")
    if "svc" in labels[2:]:
        labels = labels[: labels.index("svc", 2)][-2:]
    if len(labels) > 2 or not labels[0]:
        return None
    return Ref(*SERVICE, labels[1] if len(labels) == 2 else namespace, labels[0])


def parse_local(host: str, cluster_domain: str) -> Ref | None:
    """Return the Service of ``name.ns``, ``name.ns.svc`` or the full name, and None for others."""
    bare = host.rstrip(".").removesuffix(f".{cluster_domain}").removesuffix(".svc")
    service = parse(bare)
    return service if service.namespace and bare.count(".") == 1 else None


def is_qualified(host: str, cluster_domain: str) -> bool:
    """Return whether a host is a full in-cluster name, which ends in ``.svc`` and the domain."""
    return host.endswith(f".svc.{cluster_domain}")
