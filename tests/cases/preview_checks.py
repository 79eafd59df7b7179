"""Evaluate a field case's `preview` assertions: findings, output, exit code and time.

Findings come from the same functions that `check`, `preview` and `explain` call.
"""

import time
from collections.abc import Iterable, Mapping
from typing import Any

from ingressctl.core import findings as table
from ingressctl.core.results.outcome import Finding
from ingressctl.core.table import Request
from ingressctl.plan.checks import runner
from ingressctl.plan.explain import tracer
from ingressctl.plan.preview import sample_requests
from ingressctl.reconcile.admission import admission_review
from tests.cases import xds
from tests.cases.field_state import State

FIELDS = frozenset("findings noFindings prints explain exit maxSeconds sameAsApplied".split())
FINDING = frozenset("kind object objects severity mentions".split())


def evaluate(preview: Mapping[str, Any], state: State) -> list[str]:
    """Return a message for each unmet assertion."""
    unknown = set(preview) - FIELDS
    if unknown:
        return [f"preview has unknown keys: {sorted(unknown)}"]
    start = time.perf_counter()
    found = _collect_findings(preview, state)
    printed = "\n".join(sample_requests.format_requests(state.cascade, settings=state.settings))
    elapsed = time.perf_counter() - start + state.seconds
    failures: list[str] = []
    for expected in preview.get("findings") or ():
        failures += _check_present(expected, found)
    for forbidden in preview.get("noFindings") or ():
        failures += _check_absent(forbidden, found)
    failures += [
        f"preview does not print {text!r}; it prints {printed!r}"
        for text in preview.get("prints") or ()
        if text not in printed
    ]
    if elapsed > float(preview.get("maxSeconds", elapsed)):
        failures.append(f"preview takes {elapsed:.1f} s")
    if preview.get("exit", _compute_exit_code(found, state)) != _compute_exit_code(found, state):
        failures.append(f"preview exits with {_compute_exit_code(found, state)}")
    if preview.get("sameAsApplied"):
        failures.append("sameAsApplied needs a cluster")
    return failures


def _collect_findings(preview: Mapping[str, Any], state: State) -> tuple[Finding, ...]:
    if "explain" in preview:
        return _collect_explain_findings(preview["explain"], state)
    return runner.collect_findings(state.cascade, base=state.before, settings=state.settings)


def _collect_explain_findings(spec: Mapping[str, Any], state: State) -> tuple[Finding, ...]:
    unknown = set(spec) - {"method", "host", "path"}
    if unknown:
        raise ValueError(f"explain has unknown keys: {sorted(unknown)}")
    request = Request(spec.get("method") or "GET", spec["host"], spec.get("path") or "/")
    return tracer.explain(request, state.after, state.settings).findings


def _compute_exit_code(found: Iterable[Finding], state: State) -> int:
    """Return 2 for invalid input, 1 for changes or error findings, otherwise 0."""
    if state.faults or any(finding.code in admission_review.REJECTION_CODES for finding in found):
        return 2
    failing = any(table.get_level(finding) == "error" for finding in found)
    return 1 if failing or state.writes else 0


def _check_present(expected: Mapping[str, Any], found: Iterable[Finding]) -> list[str]:
    failures = _validate_assertion(expected)
    if failures or any(_matches(expected, finding) for finding in found):
        return failures
    shown = "\n  ".join(sorted(_format_finding(finding) for finding in found))
    return [f"no finding {dict(expected)}; got:\n  {shown}"]


def _check_absent(forbidden: Mapping[str, Any], found: Iterable[Finding]) -> list[str]:
    failures = _validate_assertion(forbidden)
    return failures + [
        f"unexpected finding {_format_finding(finding)}"
        for finding in found
        if _matches(forbidden, finding)
    ]


def _validate_assertion(expected: Mapping[str, Any]) -> list[str]:
    if set(expected) - FINDING or ("object" in expected) == ("objects" in expected):
        return [f"invalid finding matcher: {dict(expected)}"]
    return []


def _matches(expected: Mapping[str, Any], finding: Finding) -> bool:
    names = {str(ref) for ref in finding.refs}
    text = f"{table.format_message(finding)} {' '.join(sorted(names))}".lower()
    objects = expected.get("objects") or [expected["object"]]
    return (
        names.issuperset(objects)
        and expected.get("severity") in (None, table.get_level(finding))
        and all(str(mention).lower() in text for mention in expected.get("mentions") or ())
    )


def _format_finding(finding: Finding) -> str:
    refs = ", ".join(str(ref) for ref in finding.refs)
    return f"{table.get_level(finding)} {finding.code} ({refs}) {table.format_message(finding)}"


def list_xds_resources(state: State, version: str) -> Iterable[tuple[str, tuple[str, ...], Any]]:
    """Return the xDS resources of a state.

    The versions "first" and "last" both mean the converged state. Any other raises LookupError.
    """
    if version not in ("first", "last"):
        raise LookupError(f"version {version!r} is neither first nor last")
    routes = (route for step in state.cascade.steps for route in step.output.routes)
    return xds.resources(routes, state.after)
