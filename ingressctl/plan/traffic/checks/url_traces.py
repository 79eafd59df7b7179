"""Trace every published URL and user-written rule as `explain` does, and report those that fail.

The requests carry whatever credentials a policy asks for, so that authentication is no failure.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from datetime import UTC, datetime
from functools import cache, partial
from typing import TYPE_CHECKING, NamedTuple

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import inferencegraphs, inferenceservices
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, controller_ref
from ingressctl.core import finding_facts, findings
from ingressctl.core.deferred import DeferredModule
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.source.checks import CheckContext
from ingressctl.core.table import Table
from ingressctl.finding_codes import codes, symptoms
from ingressctl.plan.checks import runner
from ingressctl.plan.explain.checks.pools import pool_checks
from ingressctl.plan.explain.tracer import Tracer
from ingressctl.plan.routing import predicted_routes, proxy_routes, references
from ingressctl.plan.routing.host_tables import HostTables
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.plan.traffic.checks import (
    comparison_path,
    detached_policies,
    empty_canaries,
    envoy_gateway_checks,
    exposed_services,
    mesh_checks,
    partial_protection,
    probed_services,
    replaced_labels,
    traced_urls,
)
from ingressctl.plan.traffic.checks.shared_traces import SharedTraces
from ingressctl.plan.traffic.checks.traced_urls import TracedUrl
from ingressctl.plan.traffic.checks.url_checker import UrlChecker
from ingressctl.reconcile import pipeline

if TYPE_CHECKING:
    from ingressctl.plan.traffic.checks import graph_steps, step_policies
else:
    graph_steps = DeferredModule("ingressctl.plan.traffic.checks.graph_steps")
    step_policies = DeferredModule("ingressctl.plan.traffic.checks.step_policies")

_SYMPTOMS = {
    codes.REQUEST_FAILS: symptoms.TRACED & symptoms.NO_ROUTE,
    codes.BACKEND_NOT_IN_INPUT: symptoms.TRACED & symptoms.SERVER_ERROR,
}
"""The findings of a trace, each with the causes that are reported in its place."""

_PATH_CHECKS = (
    mesh_checks.check,
    comparison_path.check,
    envoy_gateway_checks.check,
    partial_protection.check,
    detached_policies.check,
    replaced_labels.check,
    pool_checks.check,
    probed_services.check,
    empty_canaries.check,
)
"""The checks that need the route tables and policies which `explain` evaluates."""


class _Scope(NamedTuple):
    """The objects about which findings are reported. Without `only`, that is all of them."""

    only: Collection[Ref] | None
    context: CheckContext

    def has(self, ref: Ref) -> bool:
        """Return whether an object is in `only` or was reconciled.

        A policy or a gateway in `only` can break the URLs of any reconciled object.
        """
        return self.only is None or ref in self.only or ref in self.context.steps

    def has_any(self, refs: Iterable[Ref]) -> bool:
        """Return whether one of the objects is in scope."""
        return self.only is None or any(map(self.has, refs))

    def names_any(self, refs: Iterable[Ref]) -> bool:
        """Return whether one of the objects is in `only` itself."""
        return self.only is None or any(ref in self.only for ref in refs)


def find_failures(
    simulation: Simulation,
    settings: Settings,
    known: Iterable[Finding],
    only: Collection[Ref] | None = None,
    shared: SharedTraces | None = None,
) -> list[Finding]:
    """Trace the URLs of a simulation's result. `only` limits the objects that are reported.

    A `known` warning that explains a failed request is returned again, with that request's URL.
    """
    context = runner.build_context(simulation, base=simulation.start, settings=settings)
    scope = _Scope(only, context)

    # Select the URLs, and run the checks that need no trace.
    urls = (
        *filter(_build_url_filter(only, context), traced_urls.list_published(context, scope.has)),
        *traced_urls.list_written(context, scope.has),
    )
    found = list(_check_paths(context, scope))
    reader, now = context.reader, simulation.now or datetime.now(UTC)
    graphs = [ref for ref, _ in context.list_objects(inferencegraphs.KIND) if scope.has(ref)]
    subjects = {*(only or ()), *graphs, *(url.subject for url in urls)}
    sources = _list_knative_sources(subjects, context)
    restricted = exposed_services.list_restricted(context, only)
    if not any((urls, sources, graphs, restricted)):
        return found

    # Build the route tables only now, since they are the expensive part.
    proxy_tables = proxy_routes.build_tables(simulation, settings, reader.providers)
    tables = HostTables(reader, proxy_tables, sources if only is not None else None)
    tracer = Tracer(tables, now, has_credentials=True, evaluate=Table.match_briefly)
    found += (finding for finding in tables.knative.iter_findings() if scope.has(finding.refs[0]))

    # Trace the paths to restricted services, the steps of the graphs, and then the URLs.
    known = tuple(known)
    exposures = exposed_services.check(restricted, tracer, proxy_tables, known)
    found += (finding for finding in exposures if scope.has_any(finding.refs))
    found += _check_graphs(graphs, tracer, context)
    checker = UrlChecker(tracer, context)
    for subject, finding in _check_urls(urls, checker, shared or SharedTraces(), (*known, *found)):
        if scope.names_any((subject, *finding.refs)):
            found.append(finding)
    return found


def _check_paths(context: CheckContext, scope: _Scope) -> Iterator[Finding]:
    """Yield the findings of `_PATH_CHECKS` about objects whose owners are in scope."""
    for check in _PATH_CHECKS:
        for finding in check(context):
            if scope.has_any(map(context.get_owner, finding.refs)):
                yield finding


def _check_graphs(graphs: list[Ref], tracer: Tracer, context: CheckContext) -> Iterator[Finding]:
    """Trace the steps of each graph, and check the policies that apply to them."""
    for graph in filter(None, map(context.snapshot.get, graphs)):
        yield from graph_steps.check(graph, tracer)
        yield from dict.fromkeys(step_policies.check_graph(graph, tracer))
        yield from dict.fromkeys(step_policies.check_connections(graph, tracer))


def _list_knative_sources(subjects: Collection[Ref], context: CheckContext) -> list[Raw]:
    """Return Knative's Services and DomainMappings, without the components of unrelated models."""
    sources = predicted_routes.list_sources(context.reader)
    list_referenced = cache(partial(references.list_names, context.snapshot))
    has_graphs = any(ref.group_kind == inferencegraphs.KIND for ref in subjects)

    def is_related(owner: Ref | None) -> bool:
        if owner is None or has_graphs:
            return True
        return owner in subjects or owner.name in list_referenced() or not _has_url(owner, context)

    return [obj for obj in sources if is_related(controller_ref(obj))]


def _has_url(ref: Ref, context: CheckContext) -> bool:
    return bool(get_mapping(context.snapshot.get(ref) or {}, "status").get("url"))


def _build_url_filter(
    only: Collection[Ref] | None, context: CheckContext
) -> Callable[[TracedUrl], bool]:
    """Return a test for whether a URL's requests can meet one of the objects in `only`.

    One InferenceService's requests meet the routes of another only if both have the same host.
    """
    if only is None or any(ref.group_kind not in pipeline.SOURCES for ref in only):
        return lambda _: True  # a gateway, a policy or a route can affect any URL
    steps = filter(None, map(context.steps.get, only))
    routes = (route for step in steps for route in (*step.outcome.routes, *step.output.routes))
    hosts = {host.name for route in routes for host in route.hosts()}
    has_wildcard = any(not name or "*" in name for name in hosts)

    def is_affected(url: TracedUrl) -> bool:
        if url.subject in only or url.subject.group_kind != inferenceservices.KIND:
            return True
        return has_wildcard or url.request.bare_host in hosts

    return is_affected


def _check_urls(
    urls: Sequence[TracedUrl], checker: UrlChecker, shared: SharedTraces, known: Iterable[Finding]
) -> Iterator[tuple[Ref, Finding]]:
    """Yield each URL's subject with its findings, or with the `known` ones that explain them."""
    causes: dict[Ref, list[Finding]] = {}
    for finding in known:
        for ref in finding.refs if finding.code in symptoms.TRACED and not finding.is_minor else ():
            causes.setdefault(ref, []).append(finding)
    failing: set[tuple[Ref, str]] = set()
    for url, finding in shared.check(urls, checker.check):
        # Report only the first failing URL of each object, or of each user-written rule.
        if finding.code == codes.REQUEST_FAILS:
            if (key := (url.subject, url.rule.name if url.rule else "")) in failing:
                continue
            failing.add(key)
        possible = _SYMPTOMS.get(finding.code, ())
        related = (cause for ref in finding.refs for cause in causes.get(ref, ()))
        explaining = [
            cause
            for cause in related
            if cause.code in possible and not _names_other_backend(cause, finding)
        ]
        if not explaining:
            yield url.subject, finding
        for cause in explaining:
            if finding.failed_urls and findings.is_warning_or_error(cause):
                yield url.subject, replace(cause, failed_urls=finding.failed_urls)
    yield from ((finding.refs[0], finding) for finding in checker.written.iter_findings())


def _names_other_backend(cause: Finding, symptom: Finding) -> bool:
    """Return whether both report a missing backend of a route, but not the same one."""
    if cause.code != symptom.code:
        return False
    return finding_facts.MISSING_BACKEND.read(cause) != finding_facts.MISSING_BACKEND.read(symptom)
