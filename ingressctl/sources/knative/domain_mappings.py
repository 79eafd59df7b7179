"""Translate a DomainMapping into the route that Knative creates for it."""

from __future__ import annotations

from ingressctl.api.refs import Raw, Ref, owner_of, ref_of
from ingressctl.core import naming
from ingressctl.core.model import (
    Entry,
    Group,
    Host,
    Retries,
    RewriteHost,
    Route,
    Rule,
    Service,
    Split,
)
from ingressctl.core.outcome import Finding
from ingressctl.core.world import Kind, Reads
from ingressctl.sources.knative import gateways, traffic

KIND: Kind = ("serving.knative.dev", "DomainMapping")
CLAIM: Kind = ("networking.internal.knative.dev", "ClusterDomainClaim")


def build_route(obj: Raw, *, reads: Reads) -> Route | None:
    """Return the route, or None if there is no target or another namespace has the domain."""
    ref, name = ref_of(obj), _get_text(obj, "spec", "ref", "name")
    if not name or _find_claimant(ref, reads) not in ("", ref.namespace):
        return None
    host = naming.internal_host(name, ref.namespace, reads.settings.cluster_domain)
    split = Split(
        Service(ref.namespace, name), traffic.HTTP1_PORT, 100, (("K-Original-Host", ref.name),)
    )
    rule = Rule("mapping", (split,), filters=(RewriteHost(host),), retries=Retries(0))
    public = tuple(Entry("gateway", gateway) for gateway, _ in gateways.find(reads).public)
    group = Group((Host(ref.name),), public, (rule,))
    return Route(Ref(*KIND, ref.namespace, traffic.get_route_name(ref)), owner_of(obj), (group,))


def check_claim(ref: Ref, reads: Reads) -> Finding | None:
    """Report a DomainMapping whose namespace is not known to hold its domain."""
    claimant = _find_claimant(ref, reads)
    namespace = reads.settings.knative_namespace
    automatic = reads.config(namespace, "config-network", "autocreate-cluster-domain-claims")
    if claimant == ref.namespace or (not claimant and str(automatic).lower() == "true"):
        return None
    why = f"it belongs to namespace {claimant}" if claimant else "none is in the input"
    return Finding.of("IC3322", ref, host=ref.name, namespace=ref.namespace, why=why)


def _find_claimant(ref: Ref, reads: Reads) -> str:
    return _get_text(reads.get(Ref(*CLAIM, "", ref.name)), "spec", "namespace")


def _get_text(value: object, *path: str) -> str:
    for key in path:
        value = value.get(key) if isinstance(value, dict) else None
    return value if isinstance(value, str) else ""
