"""Describe why a traced request ends in an error, unless the input leaves that open."""

from http import HTTPStatus
from typing import NamedTuple
from urllib.parse import urlsplit

from ingressctl.api.records import replace
from ingressctl.core import naming
from ingressctl.core.kinds import INFERENCE_SERVICE, KNATIVE_SERVICE
from ingressctl.core.results.probes import Scheme
from ingressctl.core.source.checks import CheckContext
from ingressctl.core.table import Hop, NoRoute, Request
from ingressctl.plan.checks import rule_coverage
from ingressctl.plan.explain import dead_ends
from ingressctl.plan.explain.model import Branch, Leaf
from ingressctl.plan.explain.tracer import Tracer
from ingressctl.plan.traffic.checks.traced_urls import TracedUrl
from ingressctl.plan.traffic.probes import WILDCARD_LABEL

_MAX_REDIRECTS = 5


class Failure(NamedTuple):
    """The error that a request gets, and its fix."""

    problem: str
    remedy: str


class FailureFinder:
    """Finds the failures in the traces of one simulation."""

    def __init__(self, tracer: Tracer, context: CheckContext) -> None:
        self._tracer = tracer
        self._context = context

    def find(self, url: TracedUrl, request: Request, leaf: Leaf) -> Failure | None:
        """Return the failure at the end of a path. `request` is the one that was traced."""
        if any(attempt.unknown for attempt in leaf.attempts):
            return None
        if leaf.branch is not None:
            return self._check_last_backend(leaf.branch)

        # The last gateway responds itself.
        last = leaf.attempts[-1]
        is_first_gateway = len(leaf.attempts) == 1
        is_written = url.rule is not None
        if isinstance(last.answer, Hop):
            is_intended = is_written and is_first_gateway
            return self._check_response(url, request, last.answer, is_intended=is_intended)

        # No rule matches. The path of a user-written rule is only a sample, so that proves little.
        if last.answer.virtual_host and (is_first_gateway or self._has_rules(last.request)):
            problem = f"no rule of host {last.request.bare_host} at {last.entry} matches it (404)"
            return None if is_written else Failure(problem, "add a rule for the path")
        if is_first_gateway:
            return None if is_written else self._check_unrouted(url, last.answer)
        owner = self._context.get_owner(leaf.hops[-1].rule.source)
        is_generated = owner.group_kind == INFERENCE_SERVICE
        return self._check_missing_host(last.request, is_generated=is_generated)

    def _has_rules(self, request: Request) -> bool:
        """Return whether any path of a host has a rule. A gateway may list a host without one."""
        name = request.bare_host
        return any(
            any(rule_coverage.list_applicable(replace(host, hosts=(name,))))
            for table in self._tracer.tables.get_for_host(name)
            for _, host in table.candidates(request)
        )

    def _check_last_backend(self, branch: Branch) -> Failure | None:
        """Check a trace that ends at a gateway, because the input has no route for it there."""
        entry = self._tracer.topology.find_gateway(branch.split.target)
        if branch.status or not entry:
            return None
        return self._check_missing_host(Request("GET", branch.host, "/", {}, entry))

    def _check_missing_host(
        self, request: Request, *, is_generated: bool = False
    ) -> Failure | None:
        if request.host.startswith(WILDCARD_LABEL):
            return None
        remedy = dead_ends.find_remedy(
            request, self._tracer.tables, self._tracer.topology, is_generated=is_generated
        )
        problem = (
            f"it is forwarded to {request.entry}, which has no route for host {request.host} (404)"
        )
        return Failure(problem, remedy) if remedy else None

    def _check_unrouted(self, url: TracedUrl, answer: NoRoute) -> Failure | None:
        """Check a published URL whose host no gateway serves."""
        if answer.losers:
            remedy = "correct the gateway's listeners, or the URL's scheme"
            return Failure(answer.losers[0].reason, remedy)
        step = self._context.steps.get(url.subject)
        domain = self._context.reader.settings.cluster_domain
        if step is None or naming.is_in_cluster(url.request.bare_host, domain):
            return None
        # Knative's own routes may be missing from the input, but those of Standard mode are not.
        if any(child.ref.group_kind == KNATIVE_SERVICE for child in step.outcome.children):
            return None
        routes = step.outcome.routes
        hosts = {host.name for route in routes for host in route.hosts() if host.reach == "public"}
        if not hosts or "*" in hosts or url.request.bare_host in hosts:
            return None
        return Failure("no route has its host (404)", f"use one of {', '.join(sorted(hosts))}")

    def _check_response(
        self, url: TracedUrl, request: Request, hop: Hop, *, is_intended: bool
    ) -> Failure | None:
        """Check a redirect or a direct response. An error that `is_intended` is no failure."""
        rule = f"{hop.rule.source} {hop.rule.name}"
        if hop.location:
            if request.scheme == url.request.scheme and self._is_redirect_loop(request):
                return Failure(f"{rule} redirects it in a loop", "correct the redirect")
            return None
        if hop.rule.status < HTTPStatus.BAD_REQUEST or is_intended:
            return None
        problem = f"{rule} answers it with {hop.rule.status}"
        return Failure(problem, "narrow that rule, or give it a backend")

    def _is_redirect_loop(self, request: Request) -> bool:
        for _ in range(_MAX_REDIRECTS):
            leaves = self._tracer.trace(request, request.entry).leaves
            answers = (leaf.attempts[-1].answer for leaf in leaves)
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
