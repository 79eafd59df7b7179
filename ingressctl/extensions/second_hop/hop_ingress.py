"""Serve a KIngress through the second hop.

The KIngress is split in two. The adapter of the user's gateway gets a copy whose paths all lead to
Envoy, and Envoy gets the real rules.

Knative probes a gateway for a *version*, which is normally the hash of the KIngress's spec. Adding
the hop does not change the spec, so a route that still bypasses Envoy would pass that probe. Both
halves therefore get another version, and a probe passes only once both gateways have changed.
"""

import hashlib
from collections.abc import Iterator
from datetime import datetime

from ingressctl.api.knative import ingresses, keys
from ingressctl.api.knative.ingresses import HASH_HEADER, HeaderMatch, KIngress, Path, Split
from ingressctl.api.kserve import route_labels
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref
from ingressctl.core import model
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import route_record
from ingressctl.core.values import Value
from ingressctl.extensions.kingress import adapter as adapters
from ingressctl.extensions.kingress import adapter_registry
from ingressctl.extensions.second_hop import envoy_hop, hop_routes, hop_usage
from ingressctl.extensions.second_hop.envoy_hop import EnvoyHop


class Forwarding(Value, frozen=True):
    """The two halves of a KIngress. Without the hop, both KIngresses here are the original."""

    for_adapter: KIngress
    """The KIngress that the adapter of the user's gateway translates. Its paths lead to Envoy."""
    for_status: KIngress
    """The KIngress with its real paths, and with the version that the probes must see."""
    routes: tuple[model.Route, ...] = ()
    """The real rules, as routes for Envoy."""
    pending: adapters.Pending | None = None
    """Set while the hop cannot answer. A KIngress that was Ready is not probed again."""
    is_open: bool = False
    """Whether a stored route still admits anonymous requests, although credentials are required."""


def split(
    obj: Raw,
    ingress: KIngress,
    access: model.Access | None,
    *,
    provider: str,
    reader: Reader,
    now: datetime,
) -> Forwarding:
    """Divide a valid KIngress between its own gateways and the hop. Raises TranslationError."""
    hop = envoy_hop.find(provider, reader)
    if hop is None:
        return Forwarding(ingress, ingress)
    if hop_usage.select(obj, access, provider, reader) is None:
        # The KIngress is not forwarded, but Envoy may still receive requests for its hosts.
        is_served = hop_usage.is_lingering(obj, hop, reader, now) or any(
            hop_usage.is_served(caller, hop) for caller in _iter_callers(obj, ingress, hop, reader)
        )
        routes = (_build_hop_route(ingress, hop, reader),) if is_served else ()
        return Forwarding(ingress, ingress, routes)
    hop_services = {ingresses.EXTERNAL: hop.public}
    if access and access.in_cluster:
        hop_services[ingresses.CLUSTER_LOCAL] = hop.local
    version = hashlib.sha256(" ".join((ingress.hash, *hop_services)).encode()).hexdigest()
    versioned = replace(ingress, hash=version)
    rules = tuple(_forward_rule(rule, hop_services.get(rule.visibility)) for rule in ingress.rules)
    used = {hop_services[rule.visibility] for rule in rules if rule.visibility in hop_services}
    is_open = False
    if used and access and access.requires_credentials and _predates_policy(obj, used, reader):
        # The spec is unchanged, but the KIngress must be probed again.
        versioned = replace(versioned, is_ready=False)
        is_open = reader.snapshot.is_live and hop_usage.is_bypassed(ingress.owner, hop, reader)
    outage = hop_usage.describe_outage(hop, reader) if used else ""
    return Forwarding(
        replace(versioned, rules=rules),
        versioned,
        (_build_hop_route(versioned, hop, reader),),
        pending=adapters.Pending(hop_usage.UNAVAILABLE, outage, is_failed=True) if outage else None,
        is_open=is_open,
    )


def _predates_policy(obj: Raw, hop_services: set[Ref], reader: Reader) -> bool:
    """Return whether a KIngress's routes, or its status after a restart, predate its policy."""
    if not hop_services.issubset(hop_usage.list_forwarded(obj, reader)):
        return True
    return reader.snapshot.is_live and not route_record.is_protected(obj)


def _iter_callers(obj: Raw, ingress: KIngress, hop: EnvoyHop, reader: Reader) -> Iterator[Raw]:
    """Yield the objects that call this KIngress's hosts. At the hop, such a call stays in Envoy."""
    # An InferenceService or InferenceGraph routes to its components.
    for kind, label in route_labels.BY_KIND.items():
        if label not in ingress.labels:
            continue
        if parent := reader.get(Ref(*kind, ingress.namespace, ingress.labels[label])):
            yield parent
    # A DomainMapping can keep a KIngress at the hop, but cannot move one to the hop.
    if not hop_usage.is_served(obj, hop):
        return
    hosts = {host for rule in ingress.rules for host in rule.hosts}
    selector = {keys.DOMAIN_MAPPING_NAMESPACE: ingress.namespace}
    for mapping in reader.list(ingresses.KIND, ingress.namespace, selector):
        paths = (path for rule in ingresses.parse_rules(mapping) for path in rule.paths)
        if any(path.rewrite_host in hosts for path in paths):
            yield mapping


def _forward_rule(rule: ingresses.Rule, service: Ref | None) -> ingresses.Rule:
    if service is None:
        return rule
    return replace(rule, http=ingresses.Http(tuple(_iter_forwarding_paths(rule, service))))


def _iter_forwarding_paths(rule: ingresses.Rule, service: Ref) -> Iterator[Path]:
    """Yield the KIngress paths that forward a rule's requests to the second hop.

    ACME challenges keep paths of their own, which adapters exempt from redirects.
    """
    http, grpc = (
        (Split(service.namespace, service.name, port, 100),)
        for port in (envoy_hop.HTTP_PORT, envoy_hop.GRPC_PORT)
    )
    for path in rule.paths:
        if path.path.startswith(model.ACME_PATH):
            yield Path(path.path, splits=http)
    for name in envoy_hop.GRPC_TYPES:
        yield Path(headers={"content-type": HeaderMatch(name)}, splits=grpc)
    yield Path(splits=http)


def _build_hop_route(ingress: KIngress, hop: EnvoyHop, reader: Reader) -> model.Route:
    adapter = adapter_registry.get_adapter(reader.providers[envoy_hop.ENVOY])
    assert isinstance(adapter, adapters.RouteBuilder)
    route = adapter.build_route(replace(ingress, http_option="", tls=()), reader=reader)
    groups = tuple(
        replace(group, rules=tuple(_accept_version(rule, ingress.hash) for rule in group.rules))
        for group in route.groups
    )
    return hop_routes.attach(route.with_groups(groups), hop)


def _accept_version(rule: model.Rule, version: str) -> model.Rule:
    """Make a probe rule also match the version that the user's gateway has put in the header."""
    (match,) = rule.matches
    headers = tuple(
        replace(header, value=version) if header.name == HASH_HEADER else header
        for header in match.headers
    )
    if headers == match.headers:
        return rule
    return replace(rule, matches=(match, replace(match, headers=headers)))
