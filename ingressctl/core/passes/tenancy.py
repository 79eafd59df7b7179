"""Enforce the administrator's tenant policies on hosts and annotations.

Invalid policies raise ConfigError, so that no route is written without them.
"""

from collections.abc import Mapping

from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.config.tenants import TenantPolicy
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.core.model import Host, Route
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes

CODE = codes.HOST_NOT_ALLOWED
RESERVED = codes.HOST_RESERVED_FOR_MODELS


def apply(
    routes: tuple[Route, ...], reader: Reader
) -> tuple[tuple[Route, ...], tuple[Finding, ...]]:
    """Remove the public hosts that the owner's namespace may not use."""
    if not routes:
        return routes, ()
    owner = routes[0].owner.ref
    if find_policy(owner.namespace, reader) is None and not get_model_host(reader):
        return routes, ()
    denied = {
        host.name: finding
        for route in routes
        for host in route.hosts()
        if _is_restricted(host) and (finding := check_host(host.name, owner, reader))
    }
    if not denied:
        return routes, ()
    kept = (_drop_hosts(route, denied) for route in routes)
    return tuple(route for route in kept if route.groups or route.alias), tuple(denied.values())


def find_policy(namespace: str, reader: Reader) -> TenantPolicy | None:
    """Return the first policy that lists the namespace, or None."""
    if not reader.settings.controller.routes.reads_extensions:
        return None
    policies = reader.derived(("tenants", reader.settings.config_namespace), _load_policies)
    return next((policy for policy in policies if policy.is_for_namespace(namespace)), None)


def get_model_host(reader: Reader) -> str:
    """Return the model host, or "". No object may have it, or it would get every model's keys."""
    if not reader.settings.controller.routes.reads_extensions:
        return ""
    return reader.derived(("model-host-name", reader.settings.config_namespace), _load_model_host)


def list_shared_hosts(reader: Reader) -> frozenset[str]:
    """Return the lowercase hosts of path-based routing, which no policy restricts."""
    return reader.derived(("shared-hosts", reader.settings.config_namespace), _load_shared_hosts)


def check_host(host: str, owner: Ref, reader: Reader) -> Finding | None:
    """Return a finding if the owner's namespace may not use a public host."""
    if _is_model_host(host, reader):
        return Finding.of(RESERVED, owner, host=host)
    policy = find_policy(owner.namespace, reader)
    if policy is None or policy.is_host_allowed(host, owner.namespace):
        return None
    allowed = ", ".join(policy.list_suffixes(owner.namespace)) or "none"
    return Finding.of(CODE, owner, host=host, namespace=owner.namespace, allowed=allowed)


def can_claim(host: str, namespace: str, reader: Reader) -> bool:
    """Return whether a claim counts. All do while the policies are invalid and routes are kept."""
    if _is_model_host(host, reader):
        return False
    try:
        policy = find_policy(namespace, reader)
    except configmaps.ConfigError:
        return True
    return policy is None or policy.is_host_allowed(host, namespace)


def filter_annotations(
    annotations: Mapping[str, str], namespace: str, reader: Reader
) -> Mapping[str, str]:
    """Return the annotations that an object in `namespace` may copy to its routes."""
    policy = find_policy(namespace, reader)
    if policy is None:
        return annotations
    return {key: value for key, value in annotations.items() if policy.is_annotation_allowed(key)}


def _load_policies(reader: Reader) -> tuple[TenantPolicy, ...]:
    namespace = reader.settings.config_namespace
    return configmaps.parse_tenants(reader.config(namespace, configmaps.NAME, "ingress"))


def _load_model_host(reader: Reader) -> str:
    namespace = reader.settings.config_namespace
    return configmaps.find_model_host(reader.config(namespace, configmaps.NAME, "ingress"))


def _load_shared_hosts(reader: Reader) -> frozenset[str]:
    try:
        config = configmaps.parse_ingress(reader.kserve_config("ingress"), gateway_optional=True)
    except configmaps.ConfigError:
        return frozenset()
    if not config.pathTemplate:
        return frozenset()
    hosts = config.pathTemplateHosts or (config.ingressDomain,)
    return frozenset(map(str.lower, hosts))


def _is_model_host(host: str, reader: Reader) -> bool:
    name = get_model_host(reader)
    return bool(name) and host.lower().removesuffix(".") == name


def _is_restricted(host: Host) -> bool:
    """Return whether tenant policies apply to a host.

    The hosts of path-based routes are shared, and only the administrator chooses them.
    """
    return host.reach == "public" and host.origin != "shared"


def _drop_hosts(route: Route, denied: Mapping[str, Finding]) -> Route:
    kept = route.filter_hosts(lambda host: not (_is_restricted(host) and host.name in denied))
    certificates = tuple(
        replace(tls, hosts=names)
        for tls in route.tls
        if (names := tuple(name for name in tls.hosts if name not in denied))
    )
    return replace(kept, tls=certificates)
