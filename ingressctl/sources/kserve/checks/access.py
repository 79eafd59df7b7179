"""Check for ways around a service's authentication."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import islice

from ingressctl.api import limits
from ingressctl.api.access import settings
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import inferencegraphs, inferenceservices
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, format_annotation_path, ref_of
from ingressctl.core import remedies
from ingressctl.core.access import policy
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.cluster_local import is_marked_private
from ingressctl.core.status import route_status
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext
from ingressctl.sources.kserve.inferencegraph import callees, publication

_MAX_CALLERS = 100


def check(context: KServeContext) -> Iterator[Finding]:
    """Report open graphs and incomplete in-cluster protection."""
    for service in context.services:
        yield from _check_in_cluster(service.raw, context)
    for _, graph in context.list_objects(inferencegraphs.KIND):
        yield from _check_graph(graph, context.reader)


def check_ignored_annotations(obj: Raw, reader: Reader) -> Iterator[Finding]:
    """Report annotations that look as if they required authentication."""
    is_managed = reader.settings.manages_workloads
    is_enabled = inferenceservices.is_openshift_auth_requested(obj)
    if is_managed and is_enabled and not policy.requires_credentials(obj):
        path = format_annotation_path(inferenceservices.OPENSHIFT_AUTH_ANNOTATION)
        yield Finding.of(codes.ENABLE_AUTH_HAS_NO_EFFECT, ref_of(obj), path=path)


def check_references(obj: Raw, reader: Reader) -> Iterator[Finding]:
    """Report the protected services that an open graph calls, or the open graphs that call one."""
    ref = ref_of(obj)
    if not policy.requires_credentials(obj):
        yield from _check_graph(obj, reader) if ref.group_kind == inferencegraphs.KIND else ()
        return
    updated = reader.over([obj])
    for graph in reader.list(inferencegraphs.KIND, ref.namespace)[:_MAX_CALLERS]:
        if ref_of(graph) != ref and not limits.find_violation(graph):
            calls = (finding for finding in _check_graph(graph, updated) if ref in finding.refs)
            yield from (replace(finding, path="") for finding in islice(calls, 1))


def _check_graph(graph: Raw, reader: Reader) -> Iterator[Finding]:
    """A router calls its steps inside the cluster, where they need no credentials."""
    if is_marked_private(graph) or policy.requires_credentials(graph):
        return
    if _is_unpublished(graph, reader):
        return
    ref, protected = ref_of(graph), dict[str, Ref]()
    for path, called in callees.iter_called(graph, reader):
        if policy.requires_credentials(called):
            protected.setdefault(path, ref_of(called))
    for path, target in protected.items():
        code = codes.GRAPH_CALLS_PROTECTED_SERVICE
        remedy = remedies.offer(
            reader.settings.controller, remedies.REQUIRE_CREDENTIALS, "make the graph cluster-local"
        )
        yield Finding.of(
            code, ref, target, path=path, graph=str(ref), target=str(target), remedy=remedy
        )


def _is_unpublished(graph: Raw, reader: Reader) -> bool:
    annotations = get_mapping(graph, "status", "annotations")
    is_marked = route_status.UNPUBLISHED_ANNOTATION in annotations
    return is_marked and publication.find_obstacle(graph, reader) is not None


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
