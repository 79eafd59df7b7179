"""Reconcile the inputs that matter to a request, and set aside the errors of the others."""

import re
from collections.abc import Iterator, Mapping

from ingressctl.api.formats.messages.spelling import build_word_pattern
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.cli import command_state
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.cli.output.console import Printer
from ingressctl.core import finding_facts
from ingressctl.core.table import Hop, Request
from ingressctl.plan.explain import tracer
from ingressctl.plan.explain.model import walk as walk_hops
from ingressctl.plan.routing import effective_state, knative_ingresses
from ingressctl.plan.simulate import dry_run


def select_relevant(context: CommandContext, request: Request) -> CommandContext:
    """Return the context with only the inputs that can affect the request."""
    kept = tracer.relevant(
        (item.ref for item in context.overlay.inputs),
        request,
        context.overlay.snapshot,
        context.settings,
    )
    narrowed = tuple(item for item in context.overlay.inputs if item.ref in kept)
    return replace(context, overlay=replace(context.overlay, inputs=narrowed))


def reconcile_relevant(
    context: CommandContext, relevant: CommandContext
) -> effective_state.EffectiveState:
    """Validate all input objects, but reconcile only the relevant ones."""
    state = command_state.predict(relevant)
    kept = {item.ref for item in relevant.overlay.inputs}
    others = tuple(item for item in context.overlay.inputs if item.ref not in kept)
    _, rejections = dry_run.apply(replace(context.overlay, inputs=others), context.settings)
    return replace(state, rejections=(*state.rejections, *rejections))


def drop_unrelated_errors(
    state: effective_state.EffectiveState, explanation: tracer.Explanation, context: CommandContext
) -> effective_state.EffectiveState:
    """Ignore the errors of KIngresses that have no host of any hop of the request."""
    requests = (hop.request for attempt in explanation.attempts for hop in walk_hops(attempt))
    hosts = {request.bare_host for request in (explanation.request, *requests)}
    reader = context.read(state.snapshot)
    unrelated = {
        ref for ref, _ in state.errors if knative_ingresses.is_unrelated(ref, hosts, reader)
    }
    return replace(
        state,
        failures=tuple(item for item in state.failures if unrelated.isdisjoint(item.refs[:1])),
        errors=tuple(item for item in state.errors if item[0] not in unrelated),
    )


def skip_other_invalid_objects(
    state: effective_state.EffectiveState,
    explanation: tracer.Explanation,
    context: CommandContext,
    printer: Printer,
) -> effective_state.EffectiveState:
    """Replace the errors of invalid objects with a warning if they cannot affect the request."""
    if explanation.missed or not state.is_incomplete:
        return state
    names, host = " ".join(_list_names(explanation)), explanation.request.bare_host

    def may_affect_request(ref: Ref) -> bool:
        # Generated objects contain their owner's name, as `iris-predictor` does.
        if ref.kind == "ConfigMap" or re.search(build_word_pattern(ref.name), names):
            return True
        return _may_claim_host(context.overlay.snapshot.get(ref), host)

    invalid = {ref for item in (*state.rejections, *state.failures) for ref in item.refs[:1]}
    others = {ref for ref in invalid if not may_affect_request(ref)}
    if others:
        names = ", ".join(map(str, sorted(others)))
        printer.warn(f"warning: skipped the invalid {names}")
        printer.warn("  help: run ingressctl check for details")
    return replace(
        state,
        rejections=tuple(item for item in state.rejections if others.isdisjoint(item.refs[:1])),
        failures=tuple(item for item in state.failures if others.isdisjoint(item.refs[:1])),
        errors=tuple(item for item in state.errors if item[0] not in others),
    )


def _list_names(explanation: tracer.Explanation) -> Iterator[str]:
    """Yield the request's URL, and the gateways, routes, hosts and backends on its way."""
    yield from (explanation.request.host, explanation.request.path)
    yield from (str(ref) for finding in explanation.findings for ref in finding.refs)
    yield from filter(None, map(finding_facts.FAILING_STEP_URL.read, explanation.findings))
    calls = (traced.attempt for traced in explanation.calls if traced.attempt)
    for attempt in (hop for first in (*explanation.attempts, *calls) for hop in walk_hops(first)):
        yield from (attempt.entry, *attempt.also, attempt.request.host)
        yield from (branch.backend for branch in attempt.branches)
        yield from (backend for backend, _ in attempt.mirrors)
        if isinstance(attempt.answer, Hop):
            yield from (str(attempt.answer.rule.source), attempt.answer.host)
        else:
            yield from (str(loser.source) for loser in attempt.answer.losers)


def _may_claim_host(value: object, host: str) -> bool:
    """Return whether any field has the host or a wildcard. An invalid object cannot be parsed."""
    if isinstance(value, str):
        return host in value or value.startswith("*")
    parts = list(value.values()) if isinstance(value, Mapping) else value
    return isinstance(parts, list) and any(_may_claim_host(part, host) for part in parts)
