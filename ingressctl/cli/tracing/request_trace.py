"""Trace a request, including the choice of a model by its body, and add the hints."""

import json
from contextlib import suppress

from ingressctl.api.records import Record, replace
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.core.kinds import HTTP_ROUTE
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import NoRoute, Request
from ingressctl.plan.explain import (
    absent_gateways,
    forwarded_ports,
    model_headers,
    model_requests,
    no_route_hints,
    service_ports,
    tracer,
)
from ingressctl.plan.explain.checks import certificate_checks
from ingressctl.plan.explain.hints import addresses, causes
from ingressctl.plan.routing import effective_state
from ingressctl.plan.routing.host_tables import HostTables


class TracedRequest(Record):
    """A trace, and whether a gateway on its path reads the request body."""

    explanation: tracer.Explanation
    is_body_read: bool


def trace(
    request: Request,
    body: bytes,
    via: str,
    state: effective_state.EffectiveState,
    context: CommandContext,
) -> TracedRequest:
    """Trace a request from the gateway `via`, or from all. Raises CommandError."""
    # At the model host, the body selects the service.
    if models := model_requests.list_models(request, state.extra_tables):
        _refuse_form(request, models)
        request = model_requests.add_model(request, body)
        explanation = _trace_with_hints(request, via, state, context)
        return TracedRequest(model_requests.describe_miss(explanation, request, body, models), True)

    explanation = _trace_with_hints(request, via, state, context)
    model_header = _find_model_header(explanation, state, context)
    if model_header is None:
        return TracedRequest(explanation, False)

    # Other gateways may copy the body's model into a header, by which their routes select a pool.
    with suppress(model_requests.InvalidBodyError):
        model = model_requests.read_model(body if model_header.source else b"")
        request = model_headers.add_header(request, model_header, model)
        explanation = _trace_with_hints(request, via, state, context)
    hints = (*explanation.hints, *model_header.describe(request))
    return TracedRequest(replace(explanation, hints=hints), True)


def trace_forwarded(
    request: Request,
    body: bytes,
    via: str,
    state: effective_state.EffectiveState,
    context: CommandContext,
) -> TracedRequest:
    """Trace a request, and assume a port-forward if the URL's port does not serve the host."""
    traced = trace(request, body, via, state, context)
    if any(attempt.answer.virtual_host for attempt in traced.explanation.attempts):
        return traced
    tables = HostTables(context.read(state.snapshot), state.extra_tables)
    port = forwarded_ports.select(request, tables)
    if port == request.port:
        return traced
    traced = trace(replace(request, port=port), body, via, state, context)
    note = f"assuming that port {request.port} is forwarded to the gateway's port {port}"
    hints = (*traced.explanation.hints, note)
    return replace(traced, explanation=replace(traced.explanation, hints=hints))


def _refuse_form(request: Request, models: list[str]) -> None:
    if model_requests.is_form(request):
        example = json.dumps({"model": models[0]})
        remedy = f"omit the Content-Type, and name the model with -d '{example}'"
        raise CommandError.of("explain cannot read a multipart body", remedy)


def _trace_with_hints(
    request: Request, via: str, state: effective_state.EffectiveState, context: CommandContext
) -> tracer.Explanation:
    """Trace the request, and add the causes of an unexpected result and certificate findings."""
    snapshot, settings, providers = state.snapshot, context.settings, context.providers
    try:
        explanation = tracer.explain(
            request,
            snapshot,
            settings,
            via=via,
            providers=providers,
            carried=state.extra_tables,
            now=context.now,
        )
    except tracer.UnknownEntry as error:
        raise CommandError.of(f"--via: {error}", "choose one of them, or omit --via") from None
    fresh_settings = replace(settings, fresh=settings.fresh | context.overlay.fresh)
    reader = Reader(snapshot, fresh_settings, providers=providers)
    explanation = absent_gateways.apply(service_ports.apply(explanation, reader), reader)
    hints = causes.list_hints(explanation, reader, context.now)
    catch_all = causes.describe_catch_all(explanation, reader)
    if explanation.missed or catch_all or _has_only_wildcards(explanation):
        diagnosis = no_route_hints.diagnose(
            request, context.overlay, settings, now=context.now, providers=providers
        )
        # Without a known cause, name unready services and similar hosts.
        hints = hints or diagnosis.hints
        if assumption := diagnosis.assumption:
            explanation = replace(explanation, assumption=assumption.cause)
            hints = (f"help: {assumption.fix}", *hints)
    if explanation.missed:
        return replace(explanation, hints=hints)
    if catch_all:
        internal = no_route_hints.check_internal_domain(request, reader)
        explanation = replace(explanation, findings=(*explanation.findings, *internal))
        hints = (catch_all, *hints)
    found = certificate_checks.check(
        explanation, snapshot, settings, now=context.now, providers=providers
    )
    return replace(explanation, findings=(*explanation.findings, *found), hints=hints)


def _has_only_wildcards(explanation: tracer.Explanation) -> bool:
    """Return whether a request to an address fails at routes that accept any host."""
    answers = [attempt.answer for attempt in explanation.attempts]
    is_unrouted = all(isinstance(answer, NoRoute) for answer in answers)
    return is_unrouted and addresses.is_address(explanation.request.bare_host)


def _find_model_header(
    explanation: tracer.Explanation, state: effective_state.EffectiveState, context: CommandContext
) -> model_headers.ModelHeader | None:
    """Return the header by which the routes select a model, if it matters to the request.

    It does not if a rule answers without the header, unless the gateway adds it.
    """
    if not state.snapshot.has_any(HTTP_ROUTE):
        return None
    found = model_headers.find(explanation, HostTables(context.read(state.snapshot), ()))
    is_routed = not any(attempt.status for attempt in explanation.attempts)
    return None if found and is_routed and not found.source else found
