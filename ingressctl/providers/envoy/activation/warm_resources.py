"""Build the xDS resources with which an activator's Envoy forwards warm requests by itself.

Each revision is a routing scope, selected by the Knative-Serving headers, so a change costs the
same however many revisions there are. A request that matches no route goes to the activator.
"""

from collections.abc import Iterator
from typing import NamedTuple

from envoy.config.cluster.v3.cluster_pb2 import Cluster
from envoy.config.core.v3 import base_pb2
from envoy.config.endpoint.v3.endpoint_pb2 import ClusterLoadAssignment
from envoy.config.route.v3.route_components_pb2 import FilterConfig, HeaderMatcher, Route
from envoy.config.route.v3.route_pb2 import RouteConfiguration
from envoy.extensions.load_balancing_policies.least_request.v3.least_request_pb2 import LeastRequest
from envoy.extensions.router.cluster_specifiers.lua.v3.lua_pb2 import LuaConfig
from google.protobuf.message import Message
from google.protobuf.wrappers_pb2 import BytesValue, StringValue

from ingressctl.extensions.serving.activator import affinity, header_protocol, sidecar, warm_route
from ingressctl.extensions.serving.activator.state import RevisionKey, RevisionSpec
from ingressctl.extensions.serving.activator.warm_route import SizeClass, WarmOptions, WarmRoute
from ingressctl.providers.envoy.activation import activator as shared
from ingressctl.providers.envoy.activation import activator_bootstrap as bootstrap
from ingressctl.providers.envoy.activation import warm_listener
from ingressctl.providers.envoy.matches import build_keyed_scope
from ingressctl.providers.envoy.names import CLUSTER, ENDPOINTS, ROUTES, SCOPE
from ingressctl.providers.envoy.routing.routes import SAFE_RETRIES
from ingressctl.providers.envoy.upstream import backpressure, clusters, load_balancing

_MAX_SECONDS = 1 << 30
"""Envoy rejects much longer durations, and with them the other routes of the same update."""

_SLOT_CHECK = "slots"
_SLOT_SCRIPT = """
function envoy_on_route(handle)
  local pods = handle:getCluster("{pods}")
  local has_slot = pods and pods:numPendingRequests() + pods:numRequests() < {slots}
  return has_slot and "{attempts}" or "{overflow}"
end
"""
"""Selects a request's cluster. All workers share these counts. A circuit breaker would check the
same ones, but Envoy answers 503 when it trips, and never retries that."""


class ResourceId(NamedTuple):
    """The type URL and the name of a resource."""

    type_url: str
    name: str


class Resource(NamedTuple):
    """A serialized resource, which Envoy may get once it has accepted those that it `needs`."""

    body: bytes
    needs: frozenset[ResourceId] = frozenset()


Resources = dict[ResourceId, Resource]


def build_default_resources() -> Resources:
    """Return the scope of the requests that the activator has handled."""
    config = bootstrap.build_route_config(reads_ahead=True)
    return _build_scope(sidecar.HELD_SCOPE, config, frozenset())


def build_resources(route: WarmRoute, options: WarmOptions) -> Resources:
    """Return the clusters, endpoints and routes of a revision.

    A revision without slots keeps only its clusters, which count the requests that are still open.
    """
    upstreams: Resources = {}
    routes: list[Route] = []
    protocol = _select_protocol(route.spec)
    for is_hashed in (True, False) if route.has_affinity and route.slots is None else (False,):
        name = name_cluster(route.key, route.spec, is_hashed=is_hashed)
        attempts = _build_attempts(name)
        for type_url, resource_name, message in (
            (CLUSTER, name, _build_cluster(name, protocol, options, is_hashed=is_hashed)),
            (CLUSTER, attempts.name, attempts),
            (ENDPOINTS, name, _build_endpoints(name, route)),
        ):
            upstreams[ResourceId(type_url, resource_name)] = Resource(_serialize(message))
        routes += _build_routes(route, attempts.name, is_hashed=is_hashed)
    if route.slots == 0:
        return upstreams
    config = _build_route_config(route, routes)
    if route.slots:
        _check_slots(config, name, route.slots * len(route.endpoints))
    return upstreams | _build_scope(identify_scope(route.key).name, config, frozenset(upstreams))


def identify_scope(key: RevisionKey) -> ResourceId:
    """Return the resource without which a revision has no warm requests."""
    return ResourceId(SCOPE, "/".join(key))


def name_cluster(key: RevisionKey, spec: RevisionSpec, *, is_hashed: bool = False) -> str:
    """Return the name of the cluster that has a revision's pods."""
    return f"{key}/{_select_protocol(spec)}/{'hashed' if is_hashed else 'balanced'}"


def _select_protocol(spec: RevisionSpec) -> str:
    return bootstrap.H2C if spec.is_h2c else bootstrap.HTTP1


def _check_slots(config: RouteConfiguration, cluster: str, slots: int) -> None:
    """Make the routes pass a request to the activator if the cluster has that many already."""
    routes, overflow = config.virtual_hosts[0].routes, sidecar.OVERFLOW_CLUSTER
    script = _SLOT_SCRIPT.format(
        pods=cluster, slots=slots, attempts=routes[0].route.cluster, overflow=overflow
    )
    lua = LuaConfig(source_code={"inline_string": script}, default_cluster=overflow)
    plugin = config.cluster_specifier_plugins.add(extension={"name": _SLOT_CHECK})
    plugin.extension.typed_config.Pack(lua, deterministic=True)
    for route in routes:
        route.route.cluster_specifier_plugin = _SLOT_CHECK


def _serialize(message: Message) -> bytes:
    return bytes(message.SerializeToString(deterministic=True))


def _build_scope(name: str, config: RouteConfiguration, needs: frozenset[ResourceId]) -> Resources:
    config.name = name
    scope = build_keyed_scope(name, name)
    return {
        ResourceId(SCOPE, name): Resource(_serialize(scope), needs),
        ResourceId(ROUTES, name): Resource(_serialize(config), needs),
    }


def _build_cluster(name: str, protocol: str, options: WarmOptions, *, is_hashed: bool) -> Cluster:
    cluster = clusters.build_base_cluster(name, bootstrap.build_pod_protocol(protocol))
    cluster.type = Cluster.EDS
    cluster.eds_cluster_config.eds_config.CopyFrom(bootstrap.build_xds_source())
    cluster.connect_timeout.seconds = bootstrap.CONNECT_SECONDS
    backpressure.limit_unsent_data(cluster)
    small, large = (options.max_requests.get(size, 0) for size in SizeClass)
    backpressure.limit_requests(cluster, requests=small, uploads=large)
    if is_hashed:
        load_balancing.enable_affinity(cluster)
    else:
        method = LeastRequest.FULL_SCAN if options.prefers_least_busy else LeastRequest.N_CHOICES
        policy = cluster.load_balancing_policy.policies.add().typed_extension_config
        policy.name = "envoy.load_balancing_policies.least_request"
        policy.typed_config.Pack(LeastRequest(selection_method=method))
    return cluster


def _build_attempts(pods: str) -> Cluster:
    """Return the cluster that sends a first attempt to a pod and a second to the activator."""
    cluster = Cluster(name=f"{pods}/attempts", lb_policy=Cluster.CLUSTER_PROVIDED)
    backpressure.limit_requests(cluster, requests=0, uploads=0)
    cluster.cluster_type.name = bootstrap.COMPOSITE_CLUSTER
    config = cluster.cluster_type.typed_config
    config.type_url = bootstrap.COMPOSITE_CONFIG
    # The protobuf package lacks this type. Its list and each entry's name are both field 1.
    config.value = b"".join(
        _serialize(BytesValue(value=_serialize(StringValue(value=name))))
        for name in (pods, bootstrap.FALLBACK)
    )
    return cluster


def _build_endpoints(name: str, route: WarmRoute) -> ClusterLoadAssignment:
    assignment = ClusterLoadAssignment(cluster_name=name)
    group = assignment.endpoints.add(locality={})
    for address in route.endpoints:
        ip, _, port = address.rpartition(":")
        endpoint = group.lb_endpoints.add().endpoint
        endpoint.hostname = route.passthrough_host or address
        endpoint.address.socket_address.address = ip.strip("[]")
        endpoint.address.socket_address.port_value = int(port)
    return assignment


def _build_route_config(route: WarmRoute, routes: list[Route]) -> RouteConfiguration:
    """Build the route configuration of a warm revision.

    It changes the same headers as `header_protocol.build_forwarded_headers`.
    """
    config = RouteConfiguration(validate_clusters={"value": False})
    host = config.virtual_hosts.add(name="warm", domains=route.hosts, routes=routes)
    for name in (shared.PROCESSOR_FILTER, bootstrap.READ_AHEAD_FILTER):
        host.typed_per_filter_config[name].Pack(FilterConfig(disabled=True))
    bootstrap.add_proxy_headers(host)
    actions = base_pb2.HeaderValueOption
    headers = [
        (header_protocol.ORIGINAL_HOST, f"%REQ({header_protocol.HOST})%", actions.ADD_IF_ABSENT),
    ]
    if route.passthrough_host:
        headers.append((header_protocol.PASSTHROUGH, "true", actions.OVERWRITE_IF_EXISTS_OR_ADD))
    else:
        host.request_headers_to_remove.append(header_protocol.PASSTHROUGH)
    for name, value, action in headers:
        host.request_headers_to_add.add(header={"key": name, "value": value}, append_action=action)
    return config


def _build_routes(warm: WarmRoute, cluster: str, *, is_hashed: bool) -> Iterator[Route]:
    timeouts = warm.spec.timeouts
    template = shared.build_route(cluster)
    template.match.headers.extend(_build_matchers(warm.key, is_hashed=is_hashed))
    warm_listener.describe_route(template, warm.key, timeouts.from_arrival)
    action = template.route
    action.auto_host_rewrite.value = True
    action.retry_policy.retry_on = SAFE_RETRIES
    if not timeouts.is_long:
        action.retry_policy.per_try_timeout.seconds = max(1, int(timeouts.from_arrival))
    # With max_stream_duration, Envoy would overwrite a gRPC client's deadline.
    longest_wait = timeouts.from_arrival if warm.slots else 0
    action.timeout.seconds = min(max(1, int(longest_wait + timeouts.once_started)), _MAX_SECONDS)
    if is_hashed:
        action.hash_policy.add(header={"header_name": affinity.HEADER})
    for size, matchers in _SIZE_MATCHERS:
        route = Route(name=warm_route.format_route_name(warm.key, size))
        route.MergeFrom(template)
        route.match.headers.extend(matchers)
        if size is SizeClass.LARGE:
            route.route.priority = backpressure.UPLOAD_PRIORITY
            route.request_body_buffer_limit.value = sidecar.RETRY_BUFFER_BYTES
        yield route


def _build_matchers(key: RevisionKey, *, is_hashed: bool) -> Iterator[HeaderMatcher]:
    """Yield the header matchers that a request must pass to take a revision's warm route.

    The whole request ID is compared, because only its start selects the routing scope.
    """
    yield HeaderMatcher(name=header_protocol.REQUEST_ID, string_match={"exact": "/".join(key)})
    yield HeaderMatcher(
        name=affinity.HEADER,
        string_match={"exact": ""},
        invert_match=is_hashed,
        treat_missing_header_as_empty=True,
    )
    if is_hashed:  # this cluster bounds the load, so the activator places pinned requests
        pinned = {"prefix": affinity.PINNED}
        yield HeaderMatcher(name=affinity.HEADER, string_match=pinned, invert_match=True)
    for name in (header_protocol.PROBE, header_protocol.KUBELET_PROBE, header_protocol.UPGRADE):
        yield HeaderMatcher(name=name, present_match=False)
    yield HeaderMatcher(
        name=header_protocol.USER_AGENT,
        string_match={"prefix": header_protocol.KUBELET_AGENT},
        invert_match=True,
        treat_missing_header_as_empty=True,
    )


def _match_length(size: SizeClass) -> HeaderMatcher:
    end = warm_route.MAX_BODY_BYTES[size] + 1
    return HeaderMatcher(name=header_protocol.CONTENT_LENGTH, range_match={"end": end})


_NO_LENGTH = HeaderMatcher(name=header_protocol.CONTENT_LENGTH, present_match=False)
_MAY_STREAM = HeaderMatcher(name=":method", string_match={"prefix": "P"})  # POST, PUT, PATCH
_SIZE_MATCHERS = (
    (SizeClass.SMALL, [_match_length(SizeClass.SMALL)]),
    (SizeClass.LARGE, [_match_length(SizeClass.LARGE)]),
    (SizeClass.LARGE, [_NO_LENGTH, _MAY_STREAM]),
    (SizeClass.SMALL, [_NO_LENGTH]),
)
