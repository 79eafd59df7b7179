"""Trace every published URL and user-written rule as `explain` does, and report those that fail.

The requests carry whatever credentials a policy asks for, so that authentication is no failure.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from datetime import UTC, datetime
from functools import partial
from http import HTTPStatus
from itertools import chain, islice, product
from urllib.parse import urlsplit

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import inferencegraphs, inferenceservices
from ingressctl.api.kserve.inferenceservices import CLUSTER_LOCAL
from ingressctl.api.refs import Raw, Ref, controller_ref, kind_of, labels_of, ref_of
from ingressctl.core import findings
from ingressctl.core.finding_codes import codes
from ingressctl.core.kinds import KNATIVE_SERVICE, SERVICE
from ingressctl.core.model import Service, Target
from ingressctl.core.results.outcome import Finding
from ingressctl.core.results.probes import Scheme
from ingressctl.core.settings import Settings
from ingressctl.core.source import visibility_mistakes
from ingressctl.core.source.checks import CheckContext
from ingressctl.core.table import Hop, NoRoute, Request, VirtualHost
from ingressctl.core.values import replace
from ingressctl.plan.checks import knative_services, runner
from ingressctl.plan.describe import owner_chain, ready_state
from ingressctl.plan.explain import dead_ends, pool_members
from ingressctl.plan.explain.checks import policy_rules
from ingressctl.plan.explain.checks.pools import pool_checks
from ingressctl.plan.explain.model import Attempt, Explanation, Leaf, iter_leaves
from ingressctl.plan.explain.tracer import Tracer
from ingressctl.plan.routing import predicted_routes, proxy_routes, references
from ingressctl.plan.routing.host_tables import HostTables
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.plan.traffic.checks import (
    detached_policies,
    envoy_gateway_checks,
    graph_steps,
    mesh_checks,
    partial_protection,
    traced_urls,
)
from ingressctl.plan.traffic.checks.traced_urls import TracedUrl
from ingressctl.plan.traffic.checks.written_routes import WrittenRoutes
from ingressctl.reconcile import pipeline
from ingressctl.sources import registry

FAILURE_CODES = frozenset(
    {
        codes.ROUTING_LOOP,
        codes.POLICY_BLOCKS_KNATIVE_PROBES,
        codes.POLICY_DENIES_REQUEST,
        codes.POLICY_DENIES_ALL_REQUESTS,
        codes.REQUEST_FAILS,
        codes.LOCAL_GATEWAY_IS_PUBLIC,
        codes.GATEWAY_SELECTS_NO_PODS,
        codes.SERVICE_SELECTS_NO_PODS,
        codes.PORT_NOT_SERVED,
        codes.SERVERS_CONFLICT,
        codes.NETWORK_POLICY_BLOCKS,
        codes.NETWORK_POLICY_MAY_BLOCK,
    }
)
"""The findings of a trace that `check` reports, besides all errors."""

_CAUSES = frozenset(
    {
        codes.GATEWAY_NOT_FOUND,
        codes.NO_MATCHING_LISTENER,
        codes.SCHEME_DIFFERS_FROM_GATEWAY,
        codes.HOST_CONFLICT,
        codes.KNATIVE_CANNOT_ROUTE,
        codes.BACKEND_PORT_NOT_FOUND,
        codes.BACKEND_NOT_IN_INPUT,
        codes.DOMAIN_NOT_CLAIMED,
        codes.LOCAL_GATEWAYS_DIFFER,
        codes.HOST_NOT_REWRITTEN_FOR_KNATIVE,
        codes.LOCAL_GATEWAY_NOT_CONFIGURED,
        codes.REFERENCE_TO_RENAMED_BACKEND,
    }
)
"""The findings of other checks that already say why an object's requests fail."""

_PATH_CHECKS = (
    mesh_checks.check,
    envoy_gateway_checks.check,
    partial_protection.check,
    detached_policies.check,
    pool_checks.check,
)
"""The checks that need the route tables and policies which `explain` evaluates."""

_MAX_REDIRECTS = 5
_MAX_OPERATIONS = 16
_CREDENTIALS = {"authorization": "Bearer TOKEN"}


def find_failures(
    simulation: Simulation,
    settings: Settings,
    known: Iterable[Finding],
    only: Collection[Ref] | None = None,
) -> list[Finding]:
    """Trace the URLs of a simulation's result. `only` limits the objects that are reported."""
    context = runner.build_context(simulation, base=simulation.start, settings=settings)

    def include(ref: Ref) -> bool:
        """A policy or a gateway among `only` can break the URLs of any reconciled object."""
        return only is None or ref in only or ref in context.steps

    is_near = _select_near(only, context)
    urls = (
        *filter(is_near, traced_urls.list_published(context, include)),
        *traced_urls.list_written(context, include),
    )
    found = [
        item
        for check in _PATH_CHECKS
        for item in check(context)
        if only is None or any(map(include, map(context.get_owner, item.refs)))
    ]
    reader, now = context.reader, simulation.now or datetime.now(UTC)
    graphs = [ref for ref, _ in context.list_objects(inferencegraphs.KIND) if include(ref)]
    subjects = {*(only or ()), *graphs, *(url.subject for url in urls)}
    sources = _list_knative_sources(subjects, context)
    if not (urls or sources or graphs):
        return found
    carried = proxy_routes.build_tables(simulation, settings, reader.providers)
    tables = HostTables(reader, carried, sources if only is not None else None)
    tracer = Tracer(tables, now, has_credentials=True)
    found += (item for item in tables.knative.iter_findings() if include(item.refs[0]))
    for graph in filter(None, map(context.snapshot.get, graphs)):
        found += graph_steps.check(graph, tracer)
    return found + [
        finding
        for subject, finding in _check_urls(urls, tracer, context, (*known, *found))
        if only is None or any(ref in only for ref in (subject, *finding.refs))
    ]


def _list_knative_sources(subjects: Collection[Ref], context: CheckContext) -> list[Raw]:
    """Return Knative's Services and DomainMappings, without the components of unrelated models."""
    sources = predicted_routes.list_sources(context.reader)
    named = references.list_names(context.snapshot) if sources else set()
    has_graphs = any(ref.group_kind == inferencegraphs.KIND for ref in subjects)

    def is_related(owner: Ref | None) -> bool:
        if owner is None or has_graphs:
            return True
        return owner in subjects or owner.name in named or not _has_url(owner, context)

    return [obj for obj in sources if is_related(controller_ref(obj))]


def _has_url(ref: Ref, context: CheckContext) -> bool:
    return bool(get_mapping(context.snapshot.get(ref) or {}, "status").get("url"))


def _select_near(
    only: Collection[Ref] | None, context: CheckContext
) -> Callable[[TracedUrl], bool]:
    """Return a test for whether a URL's requests can meet one of the objects in `only`.

    One InferenceService's requests meet the routes of another only if both have the same host.
    """
    if only is None or any(ref.group_kind not in pipeline.SOURCES for ref in only):
        return lambda _: True
    steps = filter(None, map(context.steps.get, only))
    routes = (route for step in steps for route in (*step.outcome.routes, *step.output.routes))
    hosts = {host.name for route in routes for host in route.hosts()}
    has_wildcard = any(not name or "*" in name for name in hosts)
    return lambda url: (
        has_wildcard
        or url.subject in only
        or url.subject.group_kind != inferenceservices.KIND
        or url.request.bare_host in hosts
    )


def _check_urls(
    urls: Iterable[TracedUrl], tracer: Tracer, context: CheckContext, known: Iterable[Finding]
) -> Iterator[tuple[Ref, Finding]]:
    """Yield each URL's subject with its findings, except those that the `known` ones cover."""
    causes = [item for item in known if item.code in _CAUSES and not item.is_minor]
    explained = {ref for item in causes for ref in item.refs}
    reported: set[tuple[str, Ref]] = set()
    checker = _UrlChecker(tracer, context)
    for url in urls:
        for finding in checker.check(url):
            if finding.code in (codes.REQUEST_FAILS, codes.PRIVATE_BACKEND_EXPOSED):
                # One URL stands for all that fail at the same route.
                is_repeated = (finding.code, url.subject) in reported
                reported.add((finding.code, url.subject))
                if is_repeated or (
                    finding.code == codes.REQUEST_FAILS and explained.intersection(finding.refs)
                ):
                    continue
            if finding.code != codes.BACKEND_NOT_IN_INPUT or explained.isdisjoint(finding.refs):
                yield url.subject, finding
    yield from ((finding.refs[0], finding) for finding in checker.written.iter_findings())


def _is_failure(finding: Finding, url: TracedUrl) -> bool:
    if finding.code == codes.BACKEND_NOT_IN_INPUT:  # other checks read only some kinds of routes
        return url.rule is not None and finding.refs[0] == url.subject
    return finding.code in FAILURE_CODES or findings.get_level(finding) == "error"


class _UrlChecker:
    def __init__(self, tracer: Tracer, context: CheckContext) -> None:
        self._tracer, self._context = tracer, context
        self._snapshot = context.snapshot
        self.written = WrittenRoutes(tracer, context, self._find_root_model)

    def check(self, url: TracedUrl) -> Iterator[Finding]:
        request, explanation = self._trace(url)
        attempts = self._select_attempts(url, explanation.attempts)
        leaves = [leaf for one in attempts for leaf in iter_leaves(one) if leaf.share]
        models = [found for leaf in leaves if (found := self._find_model(leaf))]
        if url.rule is not None:
            self.written.add(url, leaves)
        is_to_model = url.rule is None or bool(models)
        for finding in explanation.findings:
            if finding.code == codes.POLICY_DENIES_REQUEST:
                if is_to_model:
                    yield finding.lower_if(self._can_pass(url, request))
            elif _is_failure(finding, url):
                yield finding
        if url.rule is None and not self._is_expected_to_answer(url.subject):
            return
        for leaf in leaves:
            if problem := self._describe_failure(url, request, leaf):
                sources = (
                    one.answer.rule.source for one in leaf.attempts if isinstance(one.answer, Hop)
                )
                refs = dict.fromkeys((url.subject, *sources))
                # A failure of the whole host stays the same finding if the model's path changes.
                is_whole = url.rule is None and not leaf.attempts[-1].answer.virtual_host
                shown = url.url.removesuffix(url.request.path) if is_whole else url.url
                yield Finding.of(
                    codes.REQUEST_FAILS, *refs, url=shown, problem=problem[0], remedy=problem[1]
                )
                break
        if url.rule is not None and request.entry not in self._tracer.topology.private:
            yield from self._check_exposure(url, explanation, models)

    def _select_attempts(self, url: TracedUrl, attempts: Sequence[Attempt]) -> Sequence[Attempt]:
        """Return the attempts at the gateways that a URL's clients reach."""
        # For an in-cluster URL, explain also shows why the public gateways do not serve it.
        if private := [one for one in attempts if one.entry in self._tracer.topology.private]:
            return private
        # A model's host resolves to a Service or to a gateway that names it, not to a catch-all.
        host = url.request.bare_host
        is_named = any(one.answer.virtual_host == host for one in attempts)
        is_in_cluster = host.endswith(f".svc.{self._context.reader.settings.cluster_domain}")
        if url.rule is None and (is_named or is_in_cluster):
            return [one for one in attempts if one.answer.virtual_host != "*"]
        return attempts

    def _trace(self, url: TracedUrl) -> tuple[Request, Explanation]:
        """A load balancer may map a URL's port to another, and terminate its TLS."""
        request = url.request
        is_related = None if url.rule else partial(self._leads_to, url.subject)
        explanation = self._tracer.trace(request, request.entry, is_related)
        if url.rule is None and explanation.missed:
            listeners = (
                (host.scheme or request.scheme, port)
                for table in self._tracer.tables.get_for_host(request.bare_host)
                for entry in table.entries
                if entry not in self._tracer.topology.private
                for _, host in table.candidates(replace(request, entry=entry, port=0))
                if url.request.bare_host in host.hosts or self._leads_to(url.subject, host)
                for port in host.ports
            )
            for scheme, port in sorted(listeners, reverse=True):
                if request.scheme in (scheme, "https"):
                    request = replace(request, scheme=scheme, port=port)
                    return request, self._tracer.trace(request, is_related=is_related)
        return request, explanation

    def _leads_to(self, subject: Ref, host: VirtualHost) -> bool:
        """A wildcard host that serves other applications or models says nothing about a URL."""
        targets = {split.target for rule in host.rules for split, _ in rule.shares()}
        if any(map(self._tracer.topology.find_gateway, targets)):
            return True
        routes = map(self._snapshot.get, {rule.source for rule in host.rules})
        return any(
            obj and ref_of(owner_chain.find_root(obj, self._snapshot)) == subject
            for obj in chain(routes, map(self._find_backend_model, targets))
        )

    def _is_expected_to_answer(self, subject: Ref) -> bool:
        """An object that is stopped, unready or invalid is reported as that."""
        step = self._context.steps.get(subject)
        is_unready = ready_state.get_condition(
            self._snapshot.get(subject) or {}, "Ready"
        ).is_unready
        return not (is_unready or (step and step.errors))

    def _can_pass(self, url: TracedUrl, request: Request) -> bool:
        """Return whether the policies admit a client with credentials, on some path of the URL."""
        request = replace(request, headers={**request.headers, **_CREDENTIALS})
        spec = (self._snapshot.get(url.subject) or {}).get("spec") or {}
        has_known_path = url.rule is None and "containers" not in spec.get(
            "predictor", ["containers"]
        )
        operations = () if has_known_path else policy_rules.list_operations(self._context.reader)
        prefixes = dict.fromkeys(("", request.path.rstrip("/") if url.rule else ""))
        others = (
            replace(
                request,
                method=method or request.method,
                path=prefix + path if path else request.path,
            )
            for (method, path), prefix in product(islice(operations, _MAX_OPERATIONS), prefixes)
        )
        for attempt in (request, *others):
            result = self._tracer.trace(attempt, attempt.entry)
            is_routed = any(isinstance(one.answer, Hop) for one in result.attempts)
            if is_routed and all(
                one.code != codes.POLICY_DENIES_REQUEST for one in result.findings
            ):
                return True
        return False

    def _describe_failure(
        self, url: TracedUrl, request: Request, leaf: Leaf
    ) -> tuple[str, str] | None:
        """Return the problem and the fix if the request is known to end in an error."""
        last, topology = leaf.attempts[-1], self._tracer.topology
        if any(one.unknown for one in leaf.attempts):
            return None
        if leaf.branch is not None:
            entry = "" if leaf.status else topology.find_gateway(leaf.branch.split.target)
            sent = Request("GET", leaf.branch.host, "/", {}, entry)
            return self._describe_missing_host(sent) if entry else None
        answer, is_first = last.answer, len(leaf.attempts) == 1
        if isinstance(answer, Hop):
            return self._describe_response(url, request, answer, is_first=is_first)
        if answer.virtual_host:  # the path of a user-written rule is only a sample
            problem = f"no rule of host {last.request.bare_host} at {last.entry} matches it (404)"
            return None if url.rule else (problem, "add a rule for the path")
        if is_first:
            return None if url.rule else self._describe_unrouted(url, answer)
        return self._describe_missing_host(last.request)

    def _describe_missing_host(self, request: Request) -> tuple[str, str] | None:
        if request.host.startswith(traced_urls.ANY_HOST):
            return None
        remedy = dead_ends.find_remedy(request, self._tracer.tables, self._tracer.topology)
        problem = (
            f"it is forwarded to {request.entry}, which has no route for host {request.host} (404)"
        )
        return (problem, remedy) if remedy else None

    def _describe_unrouted(self, url: TracedUrl, answer: NoRoute) -> tuple[str, str] | None:
        if answer.losers:
            return answer.losers[0].reason, "correct the gateway's listeners, or the URL's scheme"
        step = self._context.steps.get(url.subject)
        routes = step.outcome.routes if step else ()
        hosts = {host.name for route in routes for host in route.hosts() if host.reach == "public"}
        # Knative's own routes may be missing from the input, but those of Standard mode are not.
        is_standard = step and all(
            one.ref.group_kind != KNATIVE_SERVICE for one in step.outcome.children
        )
        is_local = ".svc" in url.request.host
        if (
            is_standard
            and hosts
            and not is_local
            and hosts.isdisjoint(("*", url.request.bare_host))
        ):
            return "no route has its host (404)", f"use one of {', '.join(sorted(hosts))}"
        return None

    def _describe_response(
        self, url: TracedUrl, request: Request, hop: Hop, *, is_first: bool
    ) -> tuple[str, str] | None:
        rule = f"{hop.rule.source} {hop.rule.name}"
        if hop.location:
            is_loop = request.scheme == url.request.scheme and self._is_redirect_loop(request)
            return (f"{rule} redirects it in a loop", "correct the redirect") if is_loop else None
        if hop.rule.status < HTTPStatus.BAD_REQUEST or (url.rule and is_first):
            return None
        return f"{rule} answers it with {hop.rule.status}", "narrow that rule, or give it a backend"

    def _is_redirect_loop(self, request: Request) -> bool:
        for _ in range(_MAX_REDIRECTS):
            attempts = self._tracer.trace(request, request.entry).attempts
            answers = (leaf.attempts[-1].answer for one in attempts for leaf in iter_leaves(one))
            locations = (item.location for item in answers if isinstance(item, Hop))
            if not (location := next(filter(None, locations), "")):
                return False
            try:
                parts = urlsplit(location)
                scheme: Scheme = "https" if parts.scheme == "https" else "http"
                request = replace(
                    request, host=parts.netloc, path=parts.path, scheme=scheme, port=parts.port or 0
                )
            except ValueError:
                return False
        return True

    def _find_model(self, leaf: Leaf) -> Raw | None:
        """Return the Knative Service, or else the owner of the Service, that a request ends at."""
        return self._find_backend_model(leaf.branch.split.target) if leaf.branch else None

    def _find_root_model(self, leaf: Leaf) -> Raw | None:
        model = self._find_model(leaf)
        return model and owner_chain.find_root(model, self._snapshot)

    def _find_backend_model(self, target: Target) -> Raw | None:
        if pool := pool_members.find(target, self._context.reader):
            owner = owner_chain.find_root(self._snapshot.get(pool.ref) or {}, self._snapshot)
            return owner if kind_of(owner) in registry.BY_KIND else None
        if not isinstance(target, Service):
            return None
        if found := knative_services.find_revision_owner(
            target.namespace, target.name, self._snapshot
        ):
            return found
        service = self._snapshot.get(Ref(*SERVICE, target.namespace, target.name))
        root = service and owner_chain.find_root(service, self._snapshot)
        return root if root and kind_of(root) in registry.BY_KIND else None

    def _check_exposure(
        self, url: TracedUrl, explanation: Explanation, models: list[Raw]
    ) -> Iterator[Finding]:
        guards = (codes.GATEWAY_REQUIRES_LOGIN, codes.POLICY_DENIES_REQUEST)
        is_guarded = any(item.code in guards for item in explanation.findings)
        entry = url.request.entry
        is_internal = any(word in entry for word in ("internal", "private", "local"))
        for obj in models:
            root = owner_chain.find_root(obj, self._snapshot)
            if CLUSTER_LOCAL in map(labels_of(root).get, visibility_mistakes.KEYS):
                yield Finding.of(
                    codes.PRIVATE_BACKEND_EXPOSED,
                    url.subject,
                    ref_of(root),
                    url=url.url,
                    service=str(ref_of(root)),
                    entry=entry or "of the default class",
                ).lower_if(is_guarded or is_internal)
