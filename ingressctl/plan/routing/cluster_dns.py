"""Resolve in-cluster requests that address a Service by DNS name and need no route.

A pod's resolver expands ``name.ns`` and ``name.ns.svc``, so both short forms are accepted.
"""

from ingressctl.api import service_hosts
from ingressctl.api.formats.mappings import get_text
from ingressctl.api.kserve.derived_names import ALIAS_SUFFIX
from ingressctl.api.refs import Ref
from ingressctl.core import naming
from ingressctl.core.model import Service, WeightedBackend
from ingressctl.core.routing import alias_service
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import Hop, Request, SkippedRule, TableRule

PROVIDER = "cluster DNS"
HTTP_PORT = 80
_DEFAULT_PORTS = {"http": HTTP_PORT, "https": 443}


def build_direct_hop(
    request: Request, losers: tuple[SkippedRule, ...], reader: Reader
) -> Hop | None:
    """Return a hop straight to the Service named by the host, or None if it is missing."""
    ref = service_hosts.parse_local(request.bare_host, reader.settings.cluster_domain)
    if ref is None or reader.get(ref) is None:
        return None
    _, _, port = request.host.rpartition(":")
    number = int(port) if port.isdecimal() else _DEFAULT_PORTS[request.scheme]
    split = WeightedBackend(Service(ref.namespace, ref.name), number, 100)
    rule = TableRule(ref, "itself", (), (split,))
    return Hop(
        request.entry, rule, request.bare_host, request.host, request.path, request.headers, losers
    )


def follow_alias(ref: Ref, reader: Reader) -> Ref:
    """Return the predictor's Service if `ref` is an alias that leads there, and otherwise `ref`."""
    stored = reader.get(ref) if ref.name.endswith(ALIAS_SUFFIX) else None
    host = get_text(stored, "spec", "externalName")
    target = service_hosts.parse_local(host, reader.settings.cluster_domain)
    return target if target and alias_service.is_direct(ref, target) else ref


def is_local_host(request: Request, reader: Reader) -> bool:
    """Return whether only the cluster's DNS resolves the request's host."""
    domain = reader.settings.cluster_domain
    return naming.is_in_cluster(request.bare_host, domain) or is_service(request, reader)


def is_service(request: Request, reader: Reader) -> bool:
    """Return whether the request's host is the DNS name of an existing Service."""
    ref = service_hosts.parse_local(request.bare_host, reader.settings.cluster_domain)
    return ref is not None and reader.get(ref) is not None
