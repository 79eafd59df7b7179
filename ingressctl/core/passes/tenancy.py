"""Enforce the administrator's tenant policies on hosts and annotations.

Invalid policies raise ConfigError, so that no route is written without them.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ingressctl.api.kserve import configmaps
from ingressctl.api.kserve.tenants import TenantPolicy
from ingressctl.api.refs import Ref
from ingressctl.core.model import Host, Route
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.values import replace

CODE = "IC2701"
RESERVED = "IC8104"


def apply(
    routes: tuple[Route, ...], reads: Reader
) -> tuple[tuple[Route, ...], tuple[Finding, ...]]:
    """Remove the public hosts that the owner's namespace may not use."""
    if not routes:
        return routes, ()
    owner = routes[0].owner.ref
    if find_policy(owner.namespace, reads) is None and not get_model_host(reads):
        return routes, ()
    denied = {
        name: finding
        for route in routes
        for name in _iter_restricted_hosts(route)
        if (finding := check_host(name, owner, reads))
    }
    if not denied:
        return routes, ()
    kept = (_drop_hosts(route, denied) for route in routes)
    return tuple(route for route in kept if route.groups or route.alias), tuple(denied.values())


def find_policy(namespace: str, reads: Reader) -> TenantPolicy | None:
    """Return the first policy that lists the namespace, or None."""
    policies = reads.derived(("tenants", reads.settings.config_namespace), _load_policies)
    return next((policy for policy in policies if policy.is_for_namespace(namespace)), None)


def get_model_host(reads: Reader) -> str:
    """Return the model host, or "". No object may have it, or it would get every model's keys."""
    return reads.derived(("model-host-name", reads.settings.config_namespace), _load_model_host)


def check_host(host: str, owner: Ref, reads: Reader) -> Finding | None:
    """Return a finding if the owner's namespace may not use a public host."""
    if _is_model_host(host, reads):
        return Finding.of(RESERVED, owner, host=host)
    policy = find_policy(owner.namespace, reads)
    if policy is None or policy.is_host_allowed(host, owner.namespace):
        return None
    allowed = ", ".join(policy.list_suffixes(owner.namespace)) or "none"
    return Finding.of(CODE, owner, host=host, namespace=owner.namespace, allowed=allowed)


def can_claim(host: str, namespace: str, reads: Reader) -> bool:
    """Return whether a claim counts. All do while the policies are invalid and routes are kept."""
    if _is_model_host(host, reads):
        return False
    try:
        policy = find_policy(namespace, reads)
    except configmaps.ConfigError:
        return True
    return policy is None or policy.is_host_allowed(host, namespace)


def filter_annotations(
    annotations: Mapping[str, str], namespace: str, reads: Reader
) -> Mapping[str, str]:
    """Return the annotations that an object in `namespace` may copy to its routes."""
    policy = find_policy(namespace, reads)
    if policy is None:
        return annotations
    return {key: value for key, value in annotations.items() if policy.is_annotation_allowed(key)}


def _load_policies(reads: Reader) -> tuple[TenantPolicy, ...]:
    namespace = reads.settings.config_namespace
    return configmaps.parse_tenants(reads.config(namespace, configmaps.NAME, "ingress"))


def _load_model_host(reads: Reader) -> str:
    namespace = reads.settings.config_namespace
    return configmaps.find_model_host(reads.config(namespace, configmaps.NAME, "ingress"))


def _is_model_host(host: str, reads: Reader) -> bool:
    name = get_model_host(reads)
    return bool(name) and host.lower().removesuffix(".") == name


def _is_restricted(host: Host) -> bool:
    """The hosts of path-based routes are shared, and only the administrator chooses them."""
    return host.reach == "public" and host.origin != "shared"


def _iter_restricted_hosts(route: Route) -> Iterator[str]:
    return (host.name for host in route.hosts() if _is_restricted(host))


def _drop_hosts(route: Route, denied: Mapping[str, Finding]) -> Route:
    kept = route.filter_hosts(lambda host: not (_is_restricted(host) and host.name in denied))
    certificates = tuple(
        replace(tls, hosts=names)
        for tls in route.tls
        if (names := tuple(name for name in tls.hosts if name not in denied))
    )
    return replace(kept, tls=certificates)
