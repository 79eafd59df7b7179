"""Configure the routes of a service that the model host hands requests to.

The headers with credentials are removed. A client sends its key with every request, so an open
model could otherwise collect the keys of other services.
"""

from envoy.config.core.v3 import base_pb2
from envoy.config.route.v3 import route_components_pb2 as components

from ingressctl.core.model import Rule, ServeModels, Service, Target
from ingressctl.extensions.serving.activator import affinity
from ingressctl.providers.envoy import pinning
from ingressctl.providers.envoy.models import scripts

BACKEND_HEADER = "x-ingressctl-backend"
"""Tells the member script which cluster responded. In Knative mode only the local gateway knows it.
The script removes it."""

_FIELD_HEADER = "x-ingressctl-model-field"
"""Tells the script on the last hop where the body has its model."""

_REWRITE_BUFFER_BYTES = 16 << 20
"""The largest body whose model name can be rewritten. The script buffers all of it.
This is also the model host's default limit."""


def configure_route(
    route: components.Route, rule: Rule, mark: ServeModels, *, is_hop: bool
) -> None:
    """Record the usage of the route's responses, rewrite its models, and apply the affinity key."""
    scripts.select(route, scripts.MEMBER)
    if is_hop:
        return
    route.request_headers_to_remove.append(_FIELD_HEADER)
    route.response_headers_to_add.add(
        header={"key": BACKEND_HEADER, "value": "%UPSTREAM_CLUSTER_RAW%"},
        append_action=base_pb2.HeaderValueOption.OVERWRITE_IF_EXISTS_OR_ADD,
    )
    weighted = route.route.weighted_clusters.clusters
    splits = (split for split in rule.splits if split.weight != 0)
    for holder, split in zip(weighted or [route], splits, strict=True):
        if served := _map_names(mark, split.target):
            scripts.select(holder, scripts.REWRITE, served)
            route.request_body_buffer_limit.value = _REWRITE_BUFFER_BYTES
    if mark.has_affinity:
        route.route.hash_policy.add(header={"header_name": affinity.HEADER})
    if weighted and pinning.is_pinned_rule(rule):
        route.route.weighted_clusters.use_hash_policy.value = True


def require_dispatch(route: components.Route) -> None:
    """Match only requests that the dispatch script has marked, which a client cannot imitate."""
    route.match.dynamic_metadata.add(
        filter=scripts.METADATA, path=[{"key": "model"}], value={"present_match": True}
    )


def _map_names(mark: ServeModels, target: Target) -> dict[str, str]:
    """Return the name that a backend expects for each rewritten model."""
    backends = ("", target.name) if isinstance(target, Service) else ("",)
    return {
        rewrite.model: rewrite.served
        for name in backends
        for rewrite in mark.rewrites
        if rewrite.backend == name
    }
