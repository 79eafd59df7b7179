"""Convert xDS resources to and from protobuf JSON, as in Envoy's config dump."""

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

# A message inside an Any can be decoded only after its module is imported.
from envoy.config.cluster.v3 import cluster_pb2
from envoy.config.core.v3 import extension_pb2
from envoy.config.endpoint.v3 import endpoint_pb2
from envoy.config.listener.v3 import listener_pb2
from envoy.config.route.v3 import route_pb2, scoped_route_pb2
from envoy.extensions.transport_sockets.tls.v3 import secret_pb2
from google.protobuf import json_format, message

from ingressctl.api.refs import Raw
from ingressctl.providers.envoy import names
from ingressctl.providers.envoy import snapshot as _inside_any
from ingressctl.providers.envoy.access import enforcement
from ingressctl.providers.envoy.security import authorization

assert _inside_any

MESSAGES: Mapping[str, type[message.Message]] = {
    names.CLUSTER: cluster_pb2.Cluster,
    names.ENDPOINTS: endpoint_pb2.ClusterLoadAssignment,
    names.FILTER: extension_pb2.TypedExtensionConfig,
    names.LISTENER: listener_pb2.Listener,
    names.SCOPE: scoped_route_pb2.ScopedRouteConfiguration,
    names.ROUTES: route_pb2.RouteConfiguration,
    names.SECRET: secret_pb2.Secret,
}

REDACTED = "[redacted]"


def dump_resources(resources: Mapping[tuple[str, str], bytes]) -> Iterator[dict[str, Any]]:
    """Yield the resources as dictionaries with ``@type``, in delivery order and without keys."""
    for kind, name in sorted(resources, key=lambda key: (names.ORDER.index(key[0]), key[1])):
        body = MESSAGES[kind].FromString(resources[kind, name])
        if kind == names.FILTER and body == authorization.build_discovered_filter(None):
            continue  # no listener refers to it
        if kind == names.SECRET and body.HasField("tls_certificate"):
            body.tls_certificate.private_key.inline_string = REDACTED
        for host in body.virtual_hosts if kind == names.ROUTES else ():
            enforcement.redact(host, REDACTED)
        fields = json_format.MessageToDict(body, preserving_proto_field_name=True)
        yield {"@type": kind, **fields}


def parse_route_configurations(dumped: Iterable[Raw]) -> Iterator[route_pb2.RouteConfiguration]:
    """Yield the RouteConfigurations among dumped resources."""
    for obj in dumped:
        if obj.get("@type") == names.ROUTES:
            fields = {key: value for key, value in obj.items() if key != "@type"}
            yield json_format.ParseDict(fields, route_pb2.RouteConfiguration())
