"""Ask `explain` and `check` why a probe went wrong. A healthy run pays for neither."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from datetime import datetime
from functools import cached_property

from ingressctl.api.refs import Ref
from ingressctl.core import findings
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.plan.describe import cluster_state, ready_state
from ingressctl.plan.explain.gateway_selection import UnknownEntry
from ingressctl.plan.explain.hints import causes
from ingressctl.plan.explain.model import Explanation
from ingressctl.plan.explain.tracer import Tracer
from ingressctl.plan.probe.probes import Probe
from ingressctl.plan.routing.host_tables import HostTables
from ingressctl.plan.traffic import backend_owners

_UNKNOWN = "no object explains this; look at the gateway's own configuration and logs"

_REFUSAL_CODES = (
    codes.GATEWAY_REQUIRES_LOGIN,
    codes.POLICY_DENIES_REQUEST,
    codes.POLICY_DENIES_ALL_REQUESTS,
)
_EXPOSURE_CODES = (
    codes.PRIVATE_BACKEND_EXPOSED,
    codes.PRIVATE_SERVICE_STAYS_PUBLIC,
    codes.AUTHENTICATION_BYPASSED,
    codes.ACCESS_NOT_ENFORCEABLE,
    codes.LOCAL_GATEWAY_IS_PUBLIC,
)


class Causes:
    """Explains probes. `run_checks` returns the findings of `check`, and is called at most once."""

    def __init__(
        self, tables: HostTables, now: datetime, run_checks: Callable[[], Iterable[Finding]]
    ) -> None:
        self._tables, self._now, self._run_checks = tables, now, run_checks
        self._reader = tables.reader

    def explains_refusal(self, probe: Probe) -> bool:
        """Return whether a policy further along, such as one on the pods, refuses the request."""
        return any(item.code in _REFUSAL_CODES for item in self._trace(probe).findings)

    def explain_failure(self, probe: Probe) -> str:
        """Return the first known reason for which a URL does not answer."""
        return next(filter(None, self._iter_failures(probe)), _UNKNOWN)

    def explain_exposure(self, probe: Probe) -> str:
        """Return the first known reason for which a host is open."""
        explanation = self._trace(probe)
        for finding in (*explanation.findings, *self._checked.get(probe.url.service, ())):
            if finding.code in _EXPOSURE_CODES:
                return _quote(finding)
        hops = [hop for leaf in explanation.leaves for hop in leaf.hops]
        if hops and probe.url.is_private:
            return f"{hops[0].rule.source} routes it; bind that to a cluster-local gateway"
        return _UNKNOWN

    def _iter_failures(self, probe: Probe) -> Iterator[str]:
        explanation, service = self._trace(probe), self._reader.get(probe.url.service) or {}
        yield from (attempt.connection_error for attempt in explanation.attempts)
        if ready_state.get_state(service).is_unready:
            yield _quote(cluster_state.report_unready(service, self._reader.snapshot))
        yield from map(_quote, filter(findings.is_warning_or_error, explanation.findings))
        for leaf in explanation.leaves:
            if leaf.branch and leaf.status:
                yield f"{leaf.branch.backend}: {leaf.branch.reason}"
            last = leaf.attempts[-1]
            if not last.answer.virtual_host:
                yield from (f"{item.source}: {item.reason}" for item in last.answer.losers)
        checked = self._checked.get(probe.url.service, ())
        errors = (item for item in checked if findings.get_level(item) == "error")
        yield from (f"check reports {_quote(item)}" for item in errors)
        if explanation.missed:
            yield "; ".join(causes.list_hints(explanation, self._reader, self._now))
            yield f"no route has the host {probe.url.host}; see ingressctl get routes"
        yield from (f"check warns {_quote(item)}" for item in checked)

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
