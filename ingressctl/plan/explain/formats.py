"""Format a request trace as text or JSON."""

from collections.abc import Iterator, Mapping
from typing import Any

from ingressctl.api.formats.messages import terminal_text
from ingressctl.core import findings
from ingressctl.core.access import policy
from ingressctl.core.results.outcome import Finding
from ingressctl.core.table import Hop, NoRoute, Request, SkippedRule
from ingressctl.extensions.second_hop.envoy_hop import ENVOY
from ingressctl.plan.explain import hop_timeouts
from ingressctl.plan.explain.model import Attempt, Branch, CallTrace, Explanation, iter_leaves
from ingressctl.plan.routing import activator_path, cluster_dns
from ingressctl.plan.routing.gateway_topology import MESH

INDENT = "  "
_ENVOY_GATEWAYS = {
    "knative-ingress-gateway": "public gateway",
    "knative-local-gateway": "cluster-local gateway",
}
"""The built-in gateway has Knative's names in route tables, but no object is named so."""


def render_text(explanation: Explanation, *, trace: bool = False) -> str:
    """Format the request's path, indented by hop. `trace` adds the rules that lost."""
    request = explanation.request
    lines = [f"{request.method} {request.scheme}://{request.host}{request.path}", ""]
    if explanation.private:
        lines += ["Reachable only inside the cluster: no public gateway serves this host.", ""]
    if explanation.assumption:
        lines += [
            f"Not checked. No predicted route has this host, but {explanation.assumption}.",
            "",
        ]
    elif not explanation.attempts:
        lines += ["No route matches this host, so a gateway would respond with 404.", ""]
    for attempt in explanation.attempts:
        lines += [*_format_attempt(attempt, "", trace), *_format_effective_timeouts(attempt), ""]
    for traced in explanation.calls:
        lines += [*_format_call(traced, trace), ""]
    lines += [*explanation.hints, *([""] if explanation.hints else [])]
    lines += [line for finding in explanation.findings for line in _format_finding(finding)]
    return "\n".join(map(terminal_text.escape_line, lines)).rstrip() + "\n"


def _format_call(traced: CallTrace, trace: bool) -> Iterator[str]:
    call, attempt = traced.call, traced.attempt
    title = f"The {call.component} then calls the predictor at {call.host}"
    if attempt is None:
        yield f"{title}. That is not checked, because the input has no route or Service for it."
        return
    needs_mesh = attempt.entry == MESH and attempt.provider != cluster_dns.PROVIDER
    yield f"{title}. Assuming that the caller is in the mesh:" if needs_mesh else f"{title}:"
    yield from _format_attempt(attempt, "", trace)


def _format_gateway(entry: str, attempt: Attempt) -> str:
    name = _ENVOY_GATEWAYS.get(entry.rpartition("/")[2]) if attempt.provider == ENVOY else None
    owner = "Kourier" if attempt.is_kourier else "ingressctl"
    return f"{owner}'s {name}" if name else entry


def _format_attempt(attempt: Attempt, indent: str, trace: bool) -> Iterator[str]:
    entries = (attempt.entry or "any gateway", *attempt.also)
    gateways = ", ".join(_format_gateway(entry, attempt) for entry in entries)
    yield f"{indent}at {gateways} ({attempt.provider})"
    inner = indent + INDENT
    answer = attempt.answer
    if attempt.unknown:
        otherwise = "; otherwise:" if isinstance(answer, Hop) else ""
        yield f"{inner}unknown: {attempt.unknown}{otherwise}"
    elif attempt.connection_error:
        yield f"{inner}{attempt.connection_error}"
        yield from (inner + reason for reason in _list_reasons(answer))
    elif isinstance(answer, NoRoute):
        yield f"{inner}{answer.status}: {_format_no_route(answer)}"
    if isinstance(answer, Hop):
        yield from (f"{inner}{line}" for line in _format_hop(attempt, answer))
        for index, branch in enumerate(attempt.branches):
            backend, *next_hops = _format_branch(branch, inner, trace)
            changes = _format_changes(answer, answer.for_backend(index))
            yield from (backend, *(f"{inner}       {line}" for line in changes), *next_hops)
    if trace:
        yield from (f"{inner}skipped: {line}" for line in map(_format_skipped_rule, answer.losers))


def _format_no_route(answer: NoRoute) -> str:
    if answer.virtual_host:
        return f"no rule of host {answer.virtual_host} matches"
    return "; ".join(_list_reasons(answer)) or "no route matches this host"


def _list_reasons(answer: Hop | NoRoute) -> list[str]:
    """Return why the routes that name the host do not apply, without repetitions."""
    return list(dict.fromkeys(loss.reason for loss in answer.losers))


def _format_hop(attempt: Attempt, hop: Hop) -> Iterator[str]:
    rule, request = hop.rule, attempt.request
    yield f"rule     {rule.source} {rule.name}, host {hop.virtual_host}"
    if result := attempt.authentication:
        yield f"access   {policy.describe(result.access)}, set by {result.access.holder}"
        if result.status:
            yield f"returns  {result.status}: {result.detail}"
            return
        if result.access.requires_credentials:
            note = f" ({result.detail})" if result.detail else ""
            yield f"client   {result.client or 'unnamed'}{note}"
    yield from _format_changes(request, hop)
    for backend, share in attempt.mirrors:
        yield f"mirror   {_format_percent(share)} to {backend}; its responses are dropped"
    if rule.status:
        text = " ".join(rule.direct_text.split())
        yield f"returns  {rule.status}: {text}" if text else f"returns  {rule.status}"
        if hop.location:
            yield f"location {hop.location}"
    elif attempt.limit is not None:
        yield f"timeout  {attempt.limit.text}"


def _format_changes(before: Request | Hop, hop: Hop) -> Iterator[str]:
    if hop.host != before.host:
        yield f"host     {before.host} -> {hop.host}"
    if hop.path != before.path:
        yield f"path     {before.path} -> {hop.path}"
    for name, value in hop.headers.items():
        if before.headers.get(name) != value:
            yield f"header   {name}: {value}"
    yield from (f"header   {name} removed" for name in before.headers if name not in hop.headers)


def _format_branch(branch: Branch, indent: str, trace: bool) -> Iterator[str]:
    subset = f" subset {branch.split.subset}" if branch.split.subset else ""
    model = f"  {branch.model}" if branch.model else ""
    if not model and branch.split.role == "revision" and branch.then is None:
        model = "  (model unknown)"
    note = subset + model + _format_branch_note(branch)
    yield f"{indent}{_format_percent(branch.share):>5}  {branch.backend}{note}"
    if branch.then is not None:
        yield from _format_attempt(branch.then, indent + INDENT * 2, trace)


def _format_branch_note(branch: Branch) -> str:
    if branch.status:
        return f"  returns {branch.status}: {branch.reason}"
    note = branch.reason or activator_path.format_path(branch.uses_activator)
    return f"  ({note})" if note else ""


def _format_percent(share: float) -> str:
    return f"{100 * share:.4g} %"


def _format_effective_timeouts(attempt: Attempt) -> Iterator[str]:
    """Yield the timeout that expires first on each path."""
    found = {hop_timeouts.find_shortest(leaf) for leaf in iter_leaves(attempt)}
    for limit in sorted((item for item in found if item), key=lambda item: item.where):
        yield f"{INDENT}a slow request would time out after {limit.text}, at {limit.where}"


def _format_skipped_rule(loss: SkippedRule) -> str:
    return f"{loss.source} {loss.rule}: {loss.reason}".replace(" :", ":")


def _format_finding(finding: Finding) -> Iterator[str]:
    level = findings.get_level(finding)
    subject = f"({finding.refs[0]}) " if finding.refs else ""
    yield f"{level} [{finding.code}] {subject}{findings.format_message(finding)}"
    remedy = findings.format_help(finding)
    if remedy:
        yield f"{INDENT}help: {remedy}"


def as_json(explanation: Explanation) -> dict[str, Any]:
    """Convert the trace to JSON values, always including the rules that lost."""
    request = explanation.request
    return {
        "request": {
            "method": request.method,
            "scheme": request.scheme,
            "host": request.host,
            "path": request.path,
            "headers": _mask_keys(request.headers),
        },
        "private": explanation.private,
        "attempts": [_attempt_to_json(attempt) for attempt in explanation.attempts],
        **({"calls": list(map(_call_to_json, explanation.calls))} if explanation.calls else {}),
        **({"assumption": explanation.assumption} if explanation.assumption else {}),
        "hints": list(explanation.hints),
        "findings": [_finding_to_json(finding) for finding in explanation.findings],
    }


def _call_to_json(traced: CallTrace) -> dict[str, Any]:
    return {
        "object": str(traced.call.service),
        "component": traced.call.component,
        "host": traced.call.host,
        "attempt": traced.attempt and _attempt_to_json(traced.attempt),
    }


def _mask_keys(headers: Mapping[str, str]) -> dict[str, str]:
    return {name: "***" if name in policy.KEY_HEADERS else text for name, text in headers.items()}


def _attempt_to_json(attempt: Attempt) -> dict[str, Any]:
    answer = attempt.answer
    body: dict[str, Any] = {
        "entry": attempt.entry,
        "also": list(attempt.also),
        "provider": attempt.provider,
        "status": None if attempt.connection_error else attempt.status or None,
        "virtualHost": answer.virtual_host or None,
        "losers": [
            {"object": str(loss.source), "rule": loss.rule, "reason": loss.reason}
            for loss in answer.losers
        ],
    }
    if isinstance(answer, Hop):
        body |= {
            "object": str(answer.rule.source),
            "rule": answer.rule.name,
            "host": answer.host,
            "path": answer.path,
            "headers": _mask_keys(answer.headers),
            "limit": attempt.limit.text if attempt.limit else None,
            "limitSeconds": attempt.limit.seconds if attempt.limit else None,
            "backends": [_branch_to_json(branch) for branch in attempt.branches],
        }
        if answer.location:
            body["location"] = answer.location
        for backend, hop in zip(body["backends"], answer.backend_hops, strict=False):
            if hop.path != answer.path:
                backend["path"] = hop.path
    if result := attempt.authentication:
        body["access"] = {
            "policy": policy.describe(result.access),
            "object": str(result.access.holder),
            "client": result.client or None,
            "detail": result.detail or None,
        }
    if attempt.connection_error:
        body["connectionError"] = attempt.connection_error
    if attempt.unknown:
        body["unknown"] = attempt.unknown
    if attempt.mirrors:
        body["mirrors"] = [{"backend": name, "share": share} for name, share in attempt.mirrors]
    return body


def _branch_to_json(branch: Branch) -> dict[str, Any]:
    return {
        "backend": branch.backend,
        **({"subset": branch.split.subset} if branch.split.subset else {}),
        **({"model": branch.model} if branch.model else {}),
        "share": branch.share,
        "role": branch.split.role,
        "host": branch.host,
        "headers": _mask_keys(branch.headers),
        "status": branch.status or None,
        "reason": branch.reason or None,
        "limitSeconds": branch.limit.seconds if branch.limit else None,
        **({} if branch.uses_activator is None else {"activator": branch.uses_activator}),
        "then": _attempt_to_json(branch.then) if branch.then else None,
    }


def _finding_to_json(finding: Finding) -> dict[str, Any]:
    return {
        "code": finding.code,
        "level": findings.get_level(finding),
        "objects": [str(ref) for ref in finding.refs],
        "message": findings.format_message(finding),
        "help": findings.format_help(finding) or None,
    }
