"""Translate rules into Envoy routes, and hosts into route configurations.

Each host has its own configuration, so a change is one small message and Envoy does not rebuild the
others. Configurations are selected by exact Host; `listeners` handles the fallbacks.

An ordinary host is built in four stages, each of which takes the routes of the one before:

1. `_build_route` translates one match of one rule, without any optional feature.
2. `_build_routes` adapts those routes to the model host, an Istio sidecar and the upload limit.
3. `_apply_public_access` adds the redirect to HTTPS and CORS, on the public listener only.
4. `_add_protected_routes` adds authentication, rate limits and external authorization.
"""

import re
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from envoy.config.core.v3 import base_pb2
from envoy.config.route.v3 import route_components_pb2 as components
from envoy.config.route.v3 import route_pb2, scoped_route_pb2
from google.protobuf import duration_pb2
from google.protobuf.any import pack

from ingressctl.api.formats.go import durations
from ingressctl.api.knative.ingresses import HASH_HEADER
from ingressctl.api.model_host import INNER_HOST_SUFFIX
from ingressctl.core.model import (
    REFUSAL_STATUS,
    Access,
    External,
    Match,
    Redirect,
    RewriteHost,
    RewritePath,
    Rule,
    ServeModels,
    Service,
    SetHeaders,
    WeightedBackend,
)
from ingressctl.providers.envoy import matches, names, pinning
from ingressctl.providers.envoy.access import authentication, enforcement
from ingressctl.providers.envoy.access.keyring import Keyring
from ingressctl.providers.envoy.access.verifiers import Verifier
from ingressctl.providers.envoy.host_bindings import HostBinding, HostKey
from ingressctl.providers.envoy.models import host_table, members, model_list
from ingressctl.providers.envoy.options import DEFAULTS, GatewayOptions
from ingressctl.providers.envoy.routing import rewrites
from ingressctl.providers.envoy.security import authorization, public_access
from ingressctl.providers.envoy.upstream import backpressure, load_balancing, sidecar
from ingressctl.providers.envoy.upstream.service_discovery import BackendResolver

SAFE_RETRIES = "connect-failure,refused-stream,reset-before-request"
"""Failures that occur before the backend receives the request, so retrying is safe."""

NO_BACKEND = 500
"""HTTP status for a rule without a backend, as required by Gateway API."""

METADATA = "ingressctl"
_GRPC = re.compile(r"application/grpc")
_DISABLED = pack(components.FilterConfig(disabled=True), deterministic=True)


class _ListenerContext(NamedTuple):
    """The settings, backends and keys with which a listener's virtual hosts are built."""

    listener: str
    resolver: BackendResolver
    options: GatewayOptions
    keyring: Keyring

    @property
    def has_authorizer(self) -> bool:
        """Whether an external service authorizes every request on the listener."""
        return bool(self.options.get_authorization(is_public=self.listener == names.PUBLIC))


def build_route_configuration(
    host_key: HostKey,
    hosts: Iterable[tuple[str, tuple[HostBinding, ...]]],
    resolver: BackendResolver,
    options: GatewayOptions = DEFAULTS,
    keyring: Keyring | None = None,
) -> route_pb2.RouteConfiguration:
    """Return the configuration for one host, or for a listener's wildcard hosts."""
    is_wildcard, listener = host_key.wildcard, host_key.listener
    configuration = route_pb2.RouteConfiguration(
        name=names.format_route_configuration(listener, host_key.host),
        vhost_header=names.HOST_HEADER if is_wildcard else "",
        request_headers_to_remove=[names.ENTRY_HEADER] if listener == names.LOCAL else [],
        # The fallback filters run only for requests whose Host matched no scope.
        typed_per_filter_config=dict.fromkeys(names.FALLBACKS, _DISABLED),
    )
    context = _ListenerContext(listener, resolver, options, keyring or Keyring())
    for name, bindings in hosts:
        host = configuration.virtual_hosts.add(name=name, domains=[name if is_wildcard else "*"])
        if bindings[0].group.dispatch:  # the model host, which selects a service by the model name
            host_table.add_routes(host, bindings, options)
        if not host.routes:
            _add_rule_routes(host, bindings, context)
        if context.has_authorizer:
            authorization.describe_host(host, bindings[0])
        _complete_virtual_host(host, bindings)
    return configuration


def _add_rule_routes(
    host: components.VirtualHost, bindings: tuple[HostBinding, ...], context: _ListenerContext
) -> None:
    """Add the routes of every service that is bound to a host."""
    for binding in bindings:
        routes = _build_routes(binding, context.resolver, context.options)
        if context.listener == names.PUBLIC:
            routes = _apply_public_access(routes, binding, context.options)
        access = enforcement.select_policy(context.listener, binding)
        _add_protected_routes(host, routes, access, bindings, context)


def _add_protected_routes(
    host: components.VirtualHost,
    routes: Iterator[components.Route],
    access: Access | None,
    bindings: tuple[HostBinding, ...],
    context: _ListenerContext,
) -> None:
    """Add routes behind their service's access policy and the listener's authorization service."""
    # Knative's readiness probes have no credentials, so Envoy answers them itself.
    if access or context.has_authorizer:
        routes = authorization.add_probe_responses(routes)
    if access:
        routes = enforcement.protect(
            routes, access, host, bindings, keyring=context.keyring, options=context.options
        )
    if context.has_authorizer:
        routes = authorization.add_exemptions(routes)
    host.routes.extend(routes)


def list_verifiers(
    listener: str, hosts: Iterable[tuple[str, tuple[HostBinding, ...]]], keyring: Keyring
) -> Iterator[Verifier]:
    """Yield the verifiers that the configuration of these hosts calls."""
    for _, bindings in hosts:
        if bindings[0].group.dispatch:
            yield from model_list.list_verifiers(host_table.select_members(bindings))
            continue
        policies = {enforcement.select_policy(listener, binding) for binding in bindings}
        for access in filter(None, policies):
            yield from authentication.list_verifiers(access, keyring)


def build_scope(host_key: HostKey) -> scoped_route_pb2.ScopedRouteConfiguration:
    """Return the scope that maps a Host to its route configuration."""
    name = names.format_route_configuration(host_key.listener, host_key.host)
    if host_key.listener == names.PUBLIC:
        return matches.build_keyed_scope(name, host_key.host)
    return matches.build_keyed_scope(name, host_key.host, host_key.listener)


def _apply_public_access(
    routes: Iterable[components.Route], binding: HostBinding, options: GatewayOptions
) -> Iterator[components.Route]:
    if binding.route.https_redirect:
        yield from public_access.build_redirects(binding, options.redirect_port)
    access = binding.route.access
    cors = binding.route.cors or (access.cors if access else None)
    for route in routes:
        if cors is not None:
            public_access.allow_cross_origin(route, cors)
        yield route


def _complete_virtual_host(host: components.VirtualHost, bindings: tuple[HostBinding, ...]) -> None:
    """Record the host's gateways, and end its routes with one that matches everything."""
    entries = dict.fromkeys(
        entry.name
        for binding in bindings
        for entry in binding.group.entries
        if entry.kind != "mesh"
    )
    host.metadata.filter_metadata[METADATA]["entries"] = ",".join(entries)
    if not (host.routes and _is_catch_all(host.routes[-1].match)):
        host.routes.append(
            _build_direct_response(names.NO_RULE, components.RouteMatch(prefix="/"), 404)
        )


def _is_catch_all(match: components.RouteMatch) -> bool:
    return bool(match.prefix == "/" and not (match.headers or match.dynamic_metadata))


def _build_routes(
    binding: HostBinding, resolver: BackendResolver, options: GatewayOptions
) -> Iterator[components.Route]:
    """Yield a route for each match of each rule, preceded by a copy for uploads if it needs one."""
    for written in binding.group.rules:
        # An Istio sidecar selects the backend by the Host header, so that is rewritten.
        rule = sidecar.address_backends(written) if options.has_sidecar else written
        for match in rule.matches:
            route = _build_route(rule, match, binding, resolver)
            if not route.HasField("route"):  # a redirect or an error, which Envoy answers itself
                yield route
                continue
            _configure_model_host_member(route, rule, binding)
            if options.has_sidecar and route.route.HasField("weighted_clusters"):
                route.route.append_x_forwarded_host = True
            if not (_is_hop_only(rule) or _is_probe(match)):
                yield backpressure.build_upload_route(route, options)
            yield route


def _configure_model_host_member(route: components.Route, rule: Rule, binding: HostBinding) -> None:
    """Adapt a route that receives requests from the model host. Leave any other unchanged."""
    if mark := rule.filter(ServeModels):
        members.configure_route(route, rule, mark, is_hop=_is_hop_only(rule))
    if binding.host.name.endswith(INNER_HOST_SUFFIX):
        members.require_dispatch(route)


def _is_probe(match: Match) -> bool:
    """Return whether only Knative's readiness probes match, which have no body."""
    return any(header.name == HASH_HEADER for header in match.headers)


def _is_hop_only(rule: Rule) -> bool:
    """Return whether all of a rule's backends are other gateways.

    All services share the cluster of a gateway hop, so only the next hop can limit them.
    """
    return all(isinstance(split.target, External) and split.target.entry for split in rule.splits)


def _build_route(
    rule: Rule, match: Match, binding: HostBinding, resolver: BackendResolver
) -> components.Route:
    name = names.format_route(binding.route.owner.ref, rule.name)
    matcher = matches.build_route_match(match, by_character=binding.is_kingress)
    redirect = rule.filter(Redirect)
    if redirect is not None:
        return components.Route(name=name, match=matcher, redirect=_build_redirect(redirect))
    if rule.refusal:
        response = {"status": REFUSAL_STATUS, "body": {"inline_string": rule.refusal}}
        return components.Route(name=name, match=matcher, direct_response=response)
    splits = [split for split in rule.splits if split.weight != 0]
    if not splits:
        return _build_direct_response(name, matcher, NO_BACKEND)
    route = components.Route(
        name=name,
        match=matcher,
        route=_build_action(rule, match, resolver),
        request_headers_to_add=_build_header_options(rule),
        request_headers_to_remove=_get_header_changes(rule).remove,
    )
    if any(split.response_headers or split.cookie for split in splits):
        _add_response_headers(route, splits)
    roles = [split.role for split in splits]
    if any(role != "stable" for role in roles):
        route.metadata.filter_metadata[METADATA]["roles"] = ",".join(roles)
    return route


def _add_response_headers(route: components.Route, splits: list[WeightedBackend]) -> None:
    """Set each backend's headers on its weighted cluster, or on a route with a single cluster."""
    holders = route.route.weighted_clusters.clusters or [route]
    for holder, split in zip(holders, splits, strict=True):
        options = holder.response_headers_to_add
        options.extend(_build_header_option(*header) for header in split.response_headers)
        if split.cookie:
            options.append(_build_header_option("Set-Cookie", split.cookie, add=True))


def _build_direct_response(
    name: str, match: components.RouteMatch, status: int
) -> components.Route:
    return components.Route(name=name, match=match, direct_response={"status": status})


def _build_redirect(redirect: Redirect) -> components.RedirectAction:
    codes = {302: "FOUND", 303: "SEE_OTHER", 307: "TEMPORARY_REDIRECT", 308: "PERMANENT_REDIRECT"}
    return components.RedirectAction(
        scheme_redirect=redirect.scheme,
        host_redirect=redirect.host,
        port_redirect=redirect.port,
        path_redirect=redirect.path,
        response_code=codes.get(redirect.status, "MOVED_PERMANENTLY"),
    )


def _build_action(rule: Rule, match: Match, resolver: BackendResolver) -> components.RouteAction:
    action = components.RouteAction(
        timeout=build_duration(rule.timeout),
        retry_policy=_build_retry_policy(rule),
        host_rewrite_literal=_get_host_rewrite(rule),
    )
    if rule.start_timeout:  # Envoy stops this timer when the response starts
        action.retry_policy.per_try_timeout.CopyFrom(build_duration(rule.start_timeout))
    splits = [split for split in rule.splits if split.weight != 0]
    if len(splits) == 1 and not splits[0].headers:
        action.cluster = resolve_upstream(splits[0], rule, resolver).name
    else:
        action.weighted_clusters.clusters.extend(
            _build_cluster_weight(split, rule, resolver) for split in splits
        )
    for mirror in rule.mirrors:
        policy = action.request_mirror_policies.add()
        policy.cluster = resolve_upstream(mirror, rule, resolver).name
        if host := next((value for name, value in mirror.headers if _is_host(name)), ""):
            policy.host_rewrite_literal = host
        if mirror.weight is not None:
            policy.runtime_fraction.default_value.numerator = mirror.weight
    rewrite = rule.filter(RewritePath)
    if rewrite is not None:
        rewrites.set_rewrite(action, rewrite, match.path)
    return action


def build_duration(text: str) -> duration_pb2.Duration:
    """Convert a Go duration. An empty string becomes 0, which disables the timeout."""
    result = duration_pb2.Duration()
    result.FromNanoseconds(durations.parse_nanoseconds(text) if text else 0)
    return result


def _build_retry_policy(rule: Rule) -> components.RetryPolicy:
    policy = rule.retries
    if policy is None or not policy.attempts:
        return load_balancing.build_retry_policy(SAFE_RETRIES)
    reasons = ",".join(policy.on) or SAFE_RETRIES
    return load_balancing.build_retry_policy(reasons, policy.attempts)


def _build_cluster_weight(
    split: WeightedBackend, rule: Rule, resolver: BackendResolver
) -> components.WeightedCluster.ClusterWeight:
    return components.WeightedCluster.ClusterWeight(
        name=resolve_upstream(split, rule, resolver).name,
        weight={"value": 1 if split.weight is None else split.weight},
        request_headers_to_add=[
            _build_header_option(name, value) for name, value in split.headers if not _is_host(name)
        ],
        host_rewrite_literal=next((value for name, value in split.headers if _is_host(name)), None),
    )


def resolve_upstream(
    split: WeightedBackend, rule: Rule, resolver: BackendResolver
) -> names.Upstream:
    """Return a backend's cluster. By default an h2c port or a gRPC-only rule uses HTTP/2."""
    upstream, mark = _select_upstream(split, rule, resolver), rule.filter(ServeModels)
    if mark and mark.has_affinity and isinstance(split.target, Service):
        return upstream._replace(has_affinity=True, is_pinned=pinning.is_pinned_rule(rule))
    return upstream


def _select_upstream(
    split: WeightedBackend, rule: Rule, resolver: BackendResolver
) -> names.Upstream:
    target = split.target
    if split.protocol and not (isinstance(target, External) and target.entry):
        h2, tls = split.protocol in ("h2c", "h2"), split.protocol in ("https", "h2")
        return names.Upstream(target, split.port, h2, tls, dns=isinstance(target, External))
    if isinstance(target, External):
        return names.Upstream(target, split.port, h2=False)
    return names.Upstream(target, split.port, _is_grpc(rule) or resolver.h2(target, split.port))


def _is_grpc(rule: Rule) -> bool:
    return all(
        any(
            header.name.lower() == "content-type" and _GRPC.search(header.value)
            for header in match.headers
        )
        for match in rule.matches
    )


def _build_header_option(name: str, value: str, *, add: bool = False) -> base_pb2.HeaderValueOption:
    option = base_pb2.HeaderValueOption
    action = option.APPEND_IF_EXISTS_OR_ADD if add else option.OVERWRITE_IF_EXISTS_OR_ADD
    # Envoy treats % as the start of a substitution, so escape it.
    header = base_pb2.HeaderValue(key=name, value=value.replace("%", "%%"))
    return base_pb2.HeaderValueOption(header=header, append_action=action, keep_empty_value=True)


def _build_header_options(rule: Rule) -> list[base_pb2.HeaderValueOption]:
    changes = _get_header_changes(rule)
    overwritten = ((name, value) for name, value in changes.headers if not _is_host(name))
    return [
        *(_build_header_option(name, value) for name, value in overwritten),
        *(_build_header_option(name, value, add=True) for name, value in changes.add),
    ]


def _get_header_changes(rule: Rule) -> SetHeaders:
    return rule.filter(SetHeaders) or SetHeaders(())


def _is_host(name: str) -> bool:
    return name.lower() in ("host", ":authority")


def _get_host_rewrite(rule: Rule) -> str:
    """Return the rewritten Host, or "" to keep the client's."""
    rewrite = rule.filter(RewriteHost)
    host_headers = [value for name, value in _get_header_changes(rule).headers if _is_host(name)]
    return host_headers[-1] if host_headers else rewrite.host if rewrite else ""
