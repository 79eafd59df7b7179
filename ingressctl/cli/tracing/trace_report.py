"""Trace a request, print the result and the findings, and exit with their status."""

from collections.abc import Mapping
from typing import TYPE_CHECKING, Literal

from ingressctl.api.records import Record, replace
from ingressctl.cli import command_state, diagnostics, options
from ingressctl.cli.gateway_flags import GatewayFlags
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.cli.output.console import Printer
from ingressctl.cli.tracing import graph_walks, input_state, reached_graphs, request_trace
from ingressctl.core import finding_facts
from ingressctl.core.table import Request
from ingressctl.dataplane.router.simulator import SimulationResult
from ingressctl.plan.explain import tracer
from ingressctl.plan.explain.model import add_models
from ingressctl.plan.routing.effective_state import EffectiveState

if TYPE_CHECKING:  # importing this loads the HTTP client
    from ingressctl.cli.probing.single_request import Exchange


class Question(Record):
    """A request to explain, and how to print the answer."""

    request: Request
    graph_input: graph_walks.GraphInput | None
    """The body and the stub responses, or None without -d."""
    via: str
    output_format: Literal["text", "json"]
    shows_skipped_rules: bool
    sending: GatewayFlags | None = None
    """The flags for sending the request, or None without --send."""
    has_forwarded_port: bool = False


def answer(
    question: Question, context: CommandContext, printer: Printer, exit_flags: options.ExitFlags
) -> None:
    """Print where the request goes, and exit."""
    # Trace the request to its backends.
    graph_input = question.graph_input
    relevant = input_state.select_relevant(context, question.request)
    state = input_state.reconcile_relevant(context, relevant)
    body = graph_input.body if graph_input else b""
    trace = request_trace.trace_forwarded if question.has_forwarded_port else request_trace.trace
    traced = trace(question.request, body, question.via, state, context)

    # Follow it through the graphs among them.
    failing_steps = reached_graphs.check_steps(
        traced.explanation, state, context, has_body=bool(graph_input)
    )
    found = (*traced.explanation.findings, *failing_steps)
    found = printer.fold_assumptions(diagnostics.drop_ignored(found, context, exit_flags))
    explanation = replace(traced.explanation, findings=found)
    state = input_state.drop_unrelated_errors(state, explanation, context)
    state = input_state.skip_other_invalid_objects(state, explanation, context, printer)
    graph_runs: dict[str, SimulationResult] = {}
    if graph_input:
        down = set(filter(None, map(finding_facts.FAILING_STEP_URL.read, failing_steps)))
        graph_runs, met = reached_graphs.run(explanation, state, context, graph_input, down)
        found = (*found, *diagnostics.drop_ignored(met, context, exit_flags))
        explanation = replace(explanation, findings=tuple(dict.fromkeys(found)))

    # Report the problems of the inputs before the trace, which they may explain.
    input_findings = (*diagnostics.check_inputs(context), *state.rejections, *state.failures)
    input_findings += state.overwrites if explanation.missed else ()
    reported = diagnostics.prepare_findings(input_findings, context, exit_flags)
    printer.print_findings(reported, threshold=exit_flags.fail_on)
    diagnostics.report_ignored_settings(
        state.simulation, (*reported, *explanation.findings), relevant, printer, exit_flags
    )
    failed = diagnostics.report_errors(state.errors, reported, context, printer)

    if state.is_incomplete and explanation.missed:
        printer.warn("warning: the request was not traced because some inputs have errors")
    else:
        is_body_read = traced.is_body_read or bool(graph_runs or question.sending)
        is_answered = not (explanation.missed or explanation.is_denied)
        if graph_input and is_answered and not is_body_read:
            printer.warn("warning: -d is ignored because no InferenceGraph or gateway reads it")
        exchange = _send(question, explanation, state, context)
        if exchange:
            found = diagnostics.drop_ignored(exchange.findings, context, exit_flags)
            explanation = replace(explanation, findings=(*explanation.findings, *found))
        _print(_name_models(explanation, state, context), graph_runs, exchange, question, printer)
    diagnostics.exit_command(
        failed=failed or state.is_incomplete,
        findings=diagnostics.prepare_findings(
            (*input_findings, *explanation.findings), context, exit_flags
        ),
        exit_flags=exit_flags,
    )


def _send(
    question: Question,
    explanation: tracer.Explanation,
    state: EffectiveState,
    context: CommandContext,
) -> Exchange | None:
    if question.sending is None:
        return None
    from ingressctl.cli.probing import single_request

    body = question.graph_input.body if question.graph_input else None
    return single_request.send(
        question.request, body, explanation, question.sending, state, context
    )


def _name_models(
    explanation: tracer.Explanation, state: EffectiveState, context: CommandContext
) -> tracer.Explanation:
    """Add the model of each final backend."""
    models = command_state.find_models(state.snapshot, context)
    attempts = tuple(add_models(attempt, models.find) for attempt in explanation.attempts)
    calls = tuple(
        replace(item, attempt=item.attempt and add_models(item.attempt, models.find))
        for item in explanation.calls
    )
    return replace(explanation, attempts=attempts, calls=calls)


def _print(
    explanation: tracer.Explanation,
    graph_runs: Mapping[str, SimulationResult],
    exchange: Exchange | None,
    question: Question,
    printer: Printer,
) -> None:
    if question.output_format == "json":
        document = tracer.as_json(explanation)
        if graph_runs:
            document["walks"] = [graph_walks.to_json(*run) for run in graph_runs.items()]
        if exchange:
            document["sent"] = exchange.to_json()
        printer.print_json(document)
        return
    trace = question.shows_skipped_rules
    printer.print_prose(tracer.render_text(explanation, trace=trace).splitlines())
    for name, walk in graph_runs.items():
        printer.print_lines(("", *graph_walks.format_lines(name, walk, trace=trace)))
    if exchange:
        printer.print_lines(exchange.format_lines())
