"""Compute the public hosts that an InferenceGraph claims.

In Knative mode this is the host of a Knative Service with the graph's name, which conflicts with an
InferenceService of the same name. Stopped and cluster-local graphs claim nothing.
"""

from collections.abc import Iterator

from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.inferenceservices import FieldTypeError
from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.core import naming
from ingressctl.core.snapshot import Claim, Reader
from ingressctl.sources.kserve.common import claim_priority, configuration
from ingressctl.sources.kserve.inferencegraph import (
    knative_workload,
    route_builder,
    view,
)
from ingressctl.sources.kserve.inferencegraph.scope import GraphScope, resolve_mode


def list_claims(obj: Raw, reader: Reader) -> tuple[Claim, ...]:
    """Return a claim for each public host of the graph."""
    try:
        names = tuple(list_hosts(obj, reader))
    except configmaps.ConfigError, FieldTypeError, naming.InvalidNameError:
        return claim_priority.build_claims(obj, (), reader, kept=True)
    return claim_priority.build_claims(obj, names, reader)


def list_hosts(obj: Raw, reader: Reader) -> Iterator[str]:
    """Return the public hosts. Raises ConfigError, FieldTypeError or InvalidNameError."""
    graph = view.read(obj, reader)
    config, router = configuration.load(reader), configmaps.RouterConfig()
    mode = resolve_mode(graph, reader)
    return _iter_public_hosts(GraphScope(graph, config, router, mode, reader, graph.spec))


def _iter_public_hosts(scope: GraphScope) -> Iterator[str]:
    if scope.graph.stopped:
        return
    if not scope.is_standard:
        if found := knative_workload.render_public_host(scope):
            yield found
        return
    if not scope.reader.is_enabled(Switch.GRAPH_CREATE_ROUTE):
        return
    ingress = scope.load_ingress()
    if route_builder.is_private(scope, ingress):
        return
    top = route_builder.render_host(scope, ingress)
    yield top
    for host in route_builder.list_additional_hosts(scope, ingress, top):
        yield host.name
