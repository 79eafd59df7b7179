"""Reconcile the inputs that matter to a request, and set aside the errors of the others."""

from __future__ import annotations

import re

from ingressctl.api.formats.spelling import build_word_pattern
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.cli import command_state
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.cli.output.console import Printer
from ingressctl.core.table import Request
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
    """Only warn about invalid objects that a routed request neither passes nor reaches."""
    if explanation.missed or not state.is_incomplete:
        return state
    trace = tracer.render_text(explanation, trace=False)
    host = explanation.request.bare_host

    def may_affect_request(ref: Ref) -> bool:
        if ref.kind == "ConfigMap" or re.search(build_word_pattern(ref.name), trace):
            return True
        # The object may claim the host by its name or by a wildcard, such as '*.example.com'.
        content = repr(context.overlay.snapshot.get(ref))
        return host in content or "'*" in content

    invalid = {ref for item in (*state.rejections, *state.failures) for ref in item.refs[:1]}
    others = {ref for ref in invalid if not may_affect_request(ref)}
    if others:
        more = f" and {len(others) - 1} more" if len(others) > 1 else ""
        printer.warn(f"warning: skipped the invalid {min(others)}{more}; run check for details")
    return replace(
        state,
        rejections=tuple(item for item in state.rejections if others.isdisjoint(item.refs[:1])),
        failures=tuple(item for item in state.failures if others.isdisjoint(item.refs[:1])),
        errors=tuple(item for item in state.errors if item[0] not in others),
    )
