"""Check for ways around a service's authentication."""

from collections.abc import Iterator
from itertools import islice
from typing import TYPE_CHECKING

from ingressctl.api import calls, limits
from ingressctl.api.access import settings
from ingressctl.api.kserve import inferencegraphs, inferenceservices
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, format_annotation_path, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.access import policy
from ingressctl.core.calls import backends
from ingressctl.core.controllers import remedies
from ingressctl.core.deferred import DeferredModule
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import privacy_signs
from ingressctl.core.source.cluster_local import is_marked_private
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext

if TYPE_CHECKING:
    from ingressctl.api.admission.graphs import locations
    from ingressctl.extensions.graph_privacy import publication
    from ingressctl.sources.kserve.inferencegraph import privacy
else:
    locations = DeferredModule("ingressctl.api.admission.graphs.locations")
    publication = DeferredModule("ingressctl.extensions.graph_privacy.publication")
    privacy = DeferredModule("ingressctl.sources.kserve.inferencegraph.privacy")

_MAX_CALLERS = 100


def check(context: KServeContext) -> Iterator[Finding]:
    """Report open graphs and incomplete in-cluster protection."""
    for service in context.services:
        yield from _check_in_cluster(service.raw, context)
    for _, graph in context.list_objects(inferencegraphs.KIND):
        yield from _check_graph(graph, context.reader)


def check_ignored_annotations(obj: Raw, reader: Reader) -> Iterator[Finding]:
    """Report annotations that look as if they required authentication."""
    is_closed = reader.is_enabled(Switch.CLOSE_UNPROTECTED_HOSTS)
    found = privacy_signs.find_ignored_authentication(obj, reader)
    if (
        found
        and found.code == codes.ENABLE_AUTH_HAS_NO_EFFECT
        and (is_closed or reader.settings.manages_workloads)
    ):
        yield found


def check_references(obj: Raw, reader: Reader) -> Iterator[Finding]:
    """Report a graph that calls a restricted service, or the graphs that call such a service."""
    ref = ref_of(obj)
    if ref.group_kind == inferencegraphs.KIND:
        yield from _review_graph(obj, reader)
    updated = reader.over([obj])
    is_restricted = policy.requires_credentials(obj) or is_marked_private(obj)
    for graph in (
        reader.list(inferencegraphs.KIND, ref.namespace)[:_MAX_CALLERS] if is_restricted else ()
    ):
        if ref_of(graph) != ref:
            calls = (finding for finding in _review_graph(graph, updated) if ref in finding.refs)
            yield from (replace(finding, path="") for finding in islice(calls, 1))


def _review_graph(graph: Raw, reader: Reader) -> Iterator[Finding]:
    if obstacle := privacy.find_obstacle(graph, reader):
        yield obstacle
    yield from _check_graph(graph, reader)


def _check_graph(graph: Raw, reader: Reader) -> Iterator[Finding]:
    """Report a graph that stays open, although it calls a service that needs credentials."""
    if publication.is_decided(graph, reader) or privacy.find_visibility(graph, reader).is_private:
        return
    ref = ref_of(graph)
    protected: dict[Ref, str] = {}
    for call in () if limits.find_violation(graph) else calls.list_calls(graph):
        for callee in backends.iter_identities(call.target, reader) if call.target else ():
            if policy.requires_credentials(reader.get(callee.owner) or {}):
                protected.setdefault(callee.owner, locations.format_path(call.field))
    for target, path in protected.items():
        code = codes.GRAPH_CALLS_PROTECTED_SERVICE
        remedy = remedies.offer(
            reader.settings.controller, remedies.REQUIRE_CREDENTIALS, "make the graph cluster-local"
        )
        yield Finding.of(
            code, ref, target, path=path, graph=str(ref), target=str(target), remedy=remedy
        )


def _check_in_cluster(obj: Raw, context: KServeContext) -> Iterator[Finding]:
    access, ref = policy.read_declared(obj), ref_of(obj)
    result = context.steps.get(ref)
    if not (access and access.in_cluster and result and result.outcome.routes):
        return
    path = format_annotation_path(settings.IN_CLUSTER)
    groups = (
        group for route in result.outcome.routes for group in route.groups if not group.mesh_port
    )
    if not any(host.reach == "local" for group in groups for host in group.hosts):
        text = "in-cluster calls go straight to the Service, so the gateway cannot check them"
        yield Finding.of(codes.IN_CLUSTER_PROTECTION_IS_INCOMPLETE, ref, path=path, text=text)
    elif access.requires_credentials and any(
        map(obj["spec"].get, inferenceservices.OPTIONAL_COMPONENTS)
    ):
        text = "the gateway denies calls from the transformer or explainer, which send no key"
        yield Finding.of(codes.IN_CLUSTER_PROTECTION_IS_INCOMPLETE, ref, path=path, text=text)
