"""Ask `explain` and `check` why a probe went wrong. A healthy run pays for neither."""

from collections.abc import Callable, Container, Iterable, Iterator
from datetime import datetime
from functools import cached_property
from http import HTTPStatus

from ingressctl.api.refs import Ref
from ingressctl.core import findings
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes, symptoms
from ingressctl.plan.describe import cluster_state, ready_state
from ingressctl.plan.explain.gateway_selection import UnknownEntry
from ingressctl.plan.explain.hints import causes
from ingressctl.plan.explain.model import Explanation
from ingressctl.plan.explain.tracer import Tracer
from ingressctl.plan.probe.observations import Observation, Outcome
from ingressctl.plan.probe.probes import Probe
from ingressctl.plan.routing.host_tables import HostTables
from ingressctl.plan.traffic import backend_owners
from ingressctl.reconcile.resources import kind_names

_UNKNOWN = "no object explains this; look at the gateway's own configuration and logs"
_UNKNOWN_GUARD = (
    "find what protects it, and repeat that at any new gateway, because a move would lose it"
)

_BACKEND_FAILURES = (Outcome.SERVER_ERROR, Outcome.TIMEOUT)
_ROUTE_FAILURES = (Outcome.NO_ROUTE, Outcome.CATCH_ALL)
_CAUSE_CODES = {
    Outcome.NO_ROUTE: symptoms.NO_ROUTE,
    Outcome.CATCH_ALL: symptoms.NO_ROUTE,
    Outcome.NO_RESPONSE: symptoms.NO_CONNECTION,
    Outcome.SERVER_ERROR: symptoms.SERVER_ERROR,
    Outcome.TIMEOUT: symptoms.TIMEOUT,
    Outcome.REDIRECTED: symptoms.REDIRECT,
}


class Causes:
    """Explains probes. `run_checks` returns the findings of `check`, and is called at most once."""

    def __init__(
        self, tables: HostTables, now: datetime, run_checks: Callable[[], Iterable[Finding]]
    ) -> None:
        self._tables, self._now, self._run_checks = tables, now, run_checks
        self._reader = tables.reader

    def explains_refusal(self, probe: Probe) -> bool:
        """Return whether a policy further along, such as one on the pods, refuses the request."""
        return any(item.code in symptoms.REFUSAL for item in self._trace(probe).findings)

    def suggest_guard(self, probe: Probe) -> str:
        """Return the help for a refusal that no policy is certain to cause."""
        for finding in self._trace(probe).findings:
            if finding.code == codes.AUTHORIZATION_RESULT_UNKNOWN:
                return f"a policy may be the cause: {_quote(finding)}"
        return _UNKNOWN_GUARD

    def explain_failure(self, probe: Probe, observed: Observation) -> str:
        """Return the first known reason that can produce a failure."""
        return next(filter(None, self._iter_failures(probe, observed)), _UNKNOWN)

    def explain_mismatch(self, probe: Probe, observed: Observation) -> str:
        """Return why something other than the expected model may have answered."""
        for cause in self._iter_quotes(probe, self._trace(probe), symptoms.WRONG_BACKEND):
            return cause
        url = probe.url
        if url.tag_header and observed.variant != url.tag:
            return (
                f"check that no proxy in front of the gateway removes the header {url.tag_header}"
            )
        if url.tag and observed.variant not in ("", url.tag):
            return f"make the gateway route this host only to the variant {url.tag}"
        if observed.is_page:
            return "look for a login, a proxy or a port with the other scheme in front of the model"
        route = f"removes the prefix {url.prefix}" if url.prefix else "leads to this service"
        return (
            f"check that the route {route}, and that the model is ready under this name; "
            f"ingressctl explain {probe.full_text} --send shows the server's error"
        )

    def explain_exposure(self, probe: Probe) -> str:
        """Return the first known reason for which a host is open."""
        explanation, is_private = self._trace(probe), probe.url.is_private
        possible = symptoms.PRIVATE_HOST_IS_OPEN if is_private else symptoms.PROTECTED_HOST_IS_OPEN
        for cause in self._iter_quotes(probe, explanation, possible):
            return cause
        hops = [hop for leaf in explanation.leaves for hop in leaf.hops]
        if hops and probe.expected.is_exposed:
            return f"{hops[0].rule.source} routes it; bind that to a cluster-local gateway"
        return _UNKNOWN

    def _iter_failures(self, probe: Probe, observed: Observation) -> Iterator[str]:
        explanation, service = self._trace(probe), self._reader.get(probe.url.service) or {}
        outcome, leaves = observed.outcome, explanation.leaves
        if outcome is Outcome.NO_RESPONSE:
            yield from (attempt.connection_error for attempt in explanation.attempts)
        # An unready service causes a 404 only by not having its routes yet.
        has_dead_end = explanation.missed or any(
            leaf.status == HTTPStatus.NOT_FOUND for leaf in leaves
        )
        is_unrouted = outcome in _ROUTE_FAILURES and (has_dead_end or probe.expected.has_catch_all)
        is_unready = ready_state.get_state(service).is_unready
        if is_unready and (is_unrouted or outcome in _BACKEND_FAILURES):
            yield _quote(cluster_state.report_unready(service, self._reader.snapshot))
        yield from self._iter_quotes(probe, explanation, _CAUSE_CODES.get(outcome, ()))
        if outcome in _BACKEND_FAILURES:
            failing = (leaf.branch for leaf in leaves if leaf.branch and leaf.share and leaf.status)
            yield from (f"{branch.backend}: {branch.reason}" for branch in failing)
            target = kind_names.format_arguments(probe.url.service)
            yield f"check the model's pods and their logs first; see ingressctl describe {target}"
        elif is_unrouted:
            yield from self._iter_dead_ends(explanation)

    def _iter_dead_ends(self, explanation: Explanation) -> Iterator[str]:
        ends = (leaf.attempts[-1] for leaf in explanation.leaves)
        unrouted = [end for end in ends if not end.answer.virtual_host]
        for end in unrouted:
            yield from (f"{item.source}: {item.reason}" for item in end.answer.losers)
        if explanation.missed:
            yield "; ".join(causes.list_hints(explanation, self._reader, self._now))
            host = explanation.request.bare_host
            yield f"no route has the host {host}; see ingressctl get routes"
        for end in unrouted:
            yield f"it is forwarded to {end.entry}, which has no route for {end.request.host}"

    def _iter_quotes(
        self, probe: Probe, explanation: Explanation, possible: Container[str]
    ) -> Iterator[str]:
        """Quote the findings with one of these codes, from the trace and then from `check`."""
        yield from (_quote(item) for item in explanation.findings if item.code in possible)
        checked = self._checked.get(probe.url.service, ())
        yield from (f"check reports {_quote(item)}" for item in checked if item.code in possible)

    def _trace(self, probe: Probe) -> Explanation:
        try:
            return self._tracer.trace(probe.request, probe.expected.gateway)
        except UnknownEntry:
            return self._tracer.trace(probe.request)

    @cached_property
    def _tracer(self) -> Tracer:
        return Tracer(self._tables, self._now, has_credentials=True)

    @cached_property
    def _checked(self) -> dict[Ref, list[Finding]]:
        """The warnings and errors of `check`, by each service that they concern."""
        found: dict[Ref, list[Finding]] = {}
        for finding in filter(findings.is_warning_or_error, self._run_checks()):
            for root in {backend_owners.find_root(ref, self._reader) for ref in finding.refs}:
                found.setdefault(root, []).append(finding)
        return found


def _quote(finding: Finding) -> str:
    remedy = findings.format_help(finding)
    return f"[{finding.code}] {findings.format_message(finding)}" + (
        f"; {remedy}" if remedy else ""
    )
