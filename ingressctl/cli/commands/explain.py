"""``ingressctl explain``: show where a request would be routed, and why."""

from __future__ import annotations

import ipaddress
import json
import re
from collections.abc import Collection, Mapping
from contextlib import suppress
from dataclasses import replace
from functools import cache
from typing import Annotated, Literal
from urllib.parse import urlsplit

import typer

from ingressctl.api import dns
from ingressctl.api.kserve.inferenceservices import FieldTypeError
from ingressctl.api.refs import Raw
from ingressctl.cli import diagnostics, options
from ingressctl.cli.commands import explain_graph
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import command_context
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.cli.output.console import Printer
from ingressctl.core.kinds import HTTP_ROUTE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.table import Request, Table
from ingressctl.dataplane.http.interfaces import Target
from ingressctl.dataplane.router.simulator import SimulatedGraph, SimulationResult, Stub
from ingressctl.plan.explain import (
    graph_resolver,
    model_headers,
    model_requests,
    no_route_hints,
    tracer,
)
from ingressctl.plan.explain.checks import certificate_checks
from ingressctl.plan.explain.model import walk as walk_hops
from ingressctl.plan.routing import cluster_dns, effective_state, knative_ingresses, proxy_routes
from ingressctl.plan.routing.host_tables import HostTables
from ingressctl.plan.simulate import dry_run
from ingressctl.plan.traffic.checks import graph_steps

_TOKEN = re.compile(r"[-!#$%&'*+.^_`|~0-9A-Za-z]+")
"""A valid method or header name (RFC 9110, section 5.6.2)."""

_HOST = re.compile(r"[^\x00-\x20\x7f/?#@\\<>^`{|}\"]+")
"""A valid Host header. Gateways accept more than DNS names, so this is lenient."""


@options.command
def command(
    *,
    url: Annotated[str, typer.Argument(metavar="URL", help="Request URL: http://HOST/PATH.")],
    header: Annotated[
        list[str],
        typer.Option("-H", "--header", metavar="NAME:VALUE", help="Request header (repeatable)."),
    ] = [],  # noqa: B006 - typer copies it
    method: Annotated[
        str,
        typer.Option(
            "-X", "--method", metavar="METHOD", help="HTTP method [default: GET, POST with -d]."
        ),
    ] = "",
    body: explain_graph.GraphRequestFlags,
    via: Annotated[
        str,
        typer.Option(
            "--via",
            metavar="ENTRY",
            help="Gateway to enter through: NAMESPACE/NAME, mesh, or an ingress "
            "class [default: every public gateway that serves the host].",
        ),
    ] = "",
    trace: Annotated[
        bool, typer.Option("--trace", help="Show why other rules were not chosen.")
    ] = False,
    output_format: Annotated[
        Literal["text", "json"], typer.Option("-o", "--output", help="Output format.")
    ] = "text",
    input_flags: options.InputFlags,
    reconcile_flags: options.SimulationFlags,
    provider_flags: options.ProviderFlags,
    base: options.BaselineFlags,
    exit_flags: options.ExitFlags,
    output_flags: options.OutputFlags,
) -> None:
    """Show where a request would be routed, and why.

    The request is traced hop by hop to a Service or revision, showing the gateway, rule,
    rewrites, backend weights and timeouts. All routes are considered, not only generated ones.
    Files are optional.

    With -d, a request that reaches an InferenceGraph is run through the router with stub
    backends. The output shows each step's input and output, the skipped steps and the final
    status. No real request is sent. At the model host, the body selects the model.

    Exits with 0 for any result, including a 404, with 1 if a finding reaches the --fail-on level,
    and with 2 if the URL is invalid or its own object is rejected or fails to reconcile.

    Examples:
      ingressctl explain http://model-default.example.com/v1/models/model:predict -f model.yaml
      ingressctl explain http://model.example.com/ --trace               # needs a kubeconfig
      ingressctl explain http://model.example.com/ -H 'x-user: me' -X POST -f models/ -R
      ingressctl explain http://model.default/ --via mesh -o json --against dump/
      ingressctl explain http://graph-ns.example.com/ -f graph.yaml -d '{"instances": [[1]]}'
      ingressctl explain http://graph-ns.example.com/ -f graph.yaml -d @b.json --answer dogs=503
    """
    with diagnostics.handle_errors(output_flags) as printer:
        request = parse_request(url, header, method or ("GET" if body.data is None else "POST"))
        graph_input = explain_graph.parse_flags(body)
        context = command_context.build(
            input_flags, reconcile_flags, provider_flags, base, printer, need_files=False
        )
        state = _reconcile_relevant(context, request)
        models = model_requests.list_models(request, state.extra_tables)
        if models and model_requests.is_form(request):
            example = json.dumps({"model": models[0]})
            remedy = f"omit the Content-Type, and name the model with -d '{example}'"
            raise CommandError.of("explain cannot read a multipart body", remedy)
        data = graph_input.body if graph_input else b""
        request = model_requests.add_model(request, data) if models else request
        explanation = _trace(request, via, state.snapshot, context, state.extra_tables)
        if models:
            explanation = model_requests.describe_miss(explanation, request, data, models)
        model_header = None if models else _find_model_header(explanation, state, context)
        if model_header:
            with suppress(model_requests.InvalidBodyError):
                model = model_requests.read_model(data if model_header.source else b"")
                request = model_headers.add_header(request, model_header, model)
                explanation = _trace(request, via, state.snapshot, context, state.extra_tables)
            hints = (*explanation.hints, *model_header.describe(request))
            explanation = replace(explanation, hints=hints)
        failing_steps = _check_graph_steps(explanation, state, context)
        found = (*explanation.findings, *failing_steps)
        explanation = replace(
            explanation, findings=diagnostics.drop_ignored(found, context, exit_flags)
        )
        state = _drop_unrelated_errors(state, explanation, context)
        state = _skip_other_invalid_objects(state, explanation, context, printer)
        down = {str(dict(finding.args)["url"]) for finding in failing_steps}
        graph_runs = (
            _run_graphs(explanation, state.snapshot, context, graph_input, down)
            if graph_input
            else {}
        )
        input_findings = (*diagnostics.check_inputs(context), *state.rejections, *state.failures)
        reported = diagnostics.prepare_findings(input_findings, context, exit_flags)
        printer.print_findings(reported, threshold=exit_flags.fail_on)
        diagnostics.report_ignored_settings(
            state.simulation, (*reported, *explanation.findings), context, printer, exit_flags
        )
        failed = diagnostics.report_errors(state.errors, reported, context, printer)
        if state.is_incomplete and explanation.missed:
            printer.warn("warning: the request was not traced because some inputs have errors")
        else:
            is_used = graph_runs or models or model_header
            if graph_input and not (is_used or explanation.missed or explanation.is_denied):
                printer.warn("warning: -d is ignored because no InferenceGraph or gateway reads it")
            _print(explanation, graph_runs, printer, output_format, trace=trace)
        diagnostics.exit_command(
            failed=failed or state.is_incomplete,
            has_changes=False,
            findings=diagnostics.prepare_findings(
                (*input_findings, *explanation.findings), context, exit_flags
            ),
            exit_flags=exit_flags,
        )


def _check_graph_steps(
    explanation: tracer.Explanation, state: effective_state.EffectiveState, context: CommandContext
) -> list[Finding]:
    """Report the failing step URLs of the graphs that the request reaches."""
    graphs = graph_resolver.find_reached(explanation, state.snapshot)
    if not graphs:
        return []
    reader = Reader(state.snapshot, context.settings, providers=context.providers)
    steps = tracer.Tracer(HostTables(reader, state.extra_tables), context.now, has_credentials=True)
    return [finding for graph in graphs for finding in graph_steps.check(graph, steps)]


def _find_model_header(
    explanation: tracer.Explanation, state: effective_state.EffectiveState, context: CommandContext
) -> model_headers.ModelHeader | None:
    """A rule that answers without the header makes it irrelevant, unless the gateway adds it."""
    if not state.snapshot.has_any(HTTP_ROUTE):
        return None
    reader = Reader(state.snapshot, context.settings, providers=context.providers)
    found = model_headers.find(explanation, HostTables(reader, ()))
    is_routed = not any(attempt.status for attempt in explanation.attempts)
    return None if found and is_routed and not found.source else found


def _print(
    explanation: tracer.Explanation,
    graph_runs: Mapping[str, SimulationResult],
    printer: Printer,
    output_format: Literal["text", "json"],
    *,
    trace: bool,
) -> None:
    if output_format == "json":
        runs_json = [explain_graph.to_json(name, walk) for name, walk in graph_runs.items()]
        printer.print_json(
            {**tracer.as_json(explanation), **({"walks": runs_json} if graph_runs else {})}
        )
        return
    printer.print_raw(tracer.render_text(explanation, trace=trace))
    for name, walk in graph_runs.items():
        printer.print_lines(("", *explain_graph.format_lines(name, walk, trace=trace)))


def _run_graphs(
    explanation: tracer.Explanation,
    snapshot: Snapshot,
    context: CommandContext,
    graph_input: explain_graph.GraphInput,
    down: Collection[str],
) -> dict[str, SimulationResult]:
    """Run the request through each graph it can reach. The step URLs in `down` do not answer."""
    unreachable = {(part.hostname, part.port or 80) for part in map(urlsplit, down)}

    def resolve(obj: Raw) -> graph_resolver.ResolvedGraph:
        return graph_resolver.resolve(obj, snapshot, context.settings, context.providers)

    compat = context.settings.compat

    @cache
    def find_by_host(host: str) -> SimulatedGraph | Stub | None:
        obj = graph_resolver.find_by_host(host, snapshot, context.settings)
        try:
            found = None if obj is None else resolve(obj)
        except FieldTypeError:  # treat a malformed graph as an ordinary service
            return None
        if found is None:
            return None
        return Stub(0) if found.stopped else explain_graph.build_graph(found, compat)

    def find_by_target(target: Target) -> SimulatedGraph | Stub | None:
        """Find the graph at a target. Routers only serve plain HTTP on port 80."""
        if (target.host, target.port) in unreachable:
            return Stub(0)
        if target.tls or target.port != cluster_dns.HTTP_PORT:
            return None
        return find_by_host(target.host)

    reached = [
        explain_graph.build_graph(resolve(obj), compat)
        for obj in graph_resolver.find_reached(explanation, snapshot)
    ]
    if reached:
        explain_graph.check_names(graph_input.responses, reached, find_by_target)
    return {
        graph.name: explain_graph.run(
            graph,
            explanation.admitted_request,
            graph_input,
            compat=compat,
            resolve_target=find_by_target,
        )
        for graph in reached
    }


def _trace(
    request: Request,
    via: str,
    snapshot: Snapshot,
    context: CommandContext,
    extra_tables: tuple[Table, ...],
) -> tracer.Explanation:
    """Trace the request, adding certificate findings, or hints if no gateway serves its host."""
    try:
        explanation = tracer.explain(
            request,
            snapshot,
            context.settings,
            via=via,
            providers=context.providers,
            carried=extra_tables,
            now=context.now,
        )
    except tracer.UnknownEntry as error:
        raise CommandError.of(f"--via: {error}", "choose one of them, or omit --via") from None
    if not explanation.missed:
        found = certificate_checks.check(
            explanation, snapshot, context.settings, now=context.now, providers=context.providers
        )
        return replace(explanation, findings=(*explanation.findings, *found))
    hints = no_route_hints.build_hints(
        request, context.overlay, context.settings, now=context.now, providers=context.providers
    )
    return replace(explanation, hints=hints)


def parse_request(url: str, headers: list[str], method: str) -> Request:
    """Build a request from the URL, -H and -X values. Raises CommandError."""
    try:
        parts = urlsplit(url if "://" in url else f"http://{url}")
        port = parts.port or 0
    except ValueError as error:
        raise CommandError.of(f"{url!r} is not a URL: {error}", "use http://HOST/PATH") from None
    if parts.scheme not in ("http", "https") or not parts.hostname:
        raise CommandError.of(f"{url!r} is not an http or https URL", "use http://HOST/PATH")
    if not _TOKEN.fullmatch(method):
        raise CommandError.of(f"invalid -X value {method!r}", "use a method such as GET")
    host_error = _validate_host(parts.hostname)
    if host_error:
        raise CommandError.of(
            f"{parts.hostname!r} is not a valid host: {host_error}",
            "use http://HOST/PATH with a name such as model.example.com",
        )
    header_map = dict(_parse_header(text) for text in headers)
    host = header_map.pop("host", parts.netloc.rpartition("@")[2])
    if not _HOST.fullmatch(host):
        raise CommandError.of(
            f"{host!r} is not a valid host", "use a name such as model.example.com"
        )
    path = parts.path or "/"
    return Request(
        method.upper(),
        host,
        f"{path}?{parts.query}" if parts.query else path,
        header_map,
        scheme="https" if parts.scheme == "https" else "http",
        port=port,
    )


def _validate_host(host: str) -> str:
    """Return an error message, or "" if the host is an IP address or DNS name."""
    try:
        ipaddress.ip_address(host)
    except ValueError:
        return dns.subdomain_fault(host.removesuffix("."))
    return ""


def _parse_header(text: str) -> tuple[str, str]:
    """Errors do not repeat the text, which may contain an API key."""
    name, colon, value = text.partition(":")
    name = name.strip().lower()
    if not colon or not _TOKEN.fullmatch(name):
        raise CommandError.of(
            "invalid -H value: it does not start with a header name and a colon",
            "use -H 'name: value'",
        )
    if unprintable := [character for character in value if not character.isprintable()]:
        raise CommandError.of(
            f"invalid -H value: header {name} contains the character {unprintable[0]!r}",
            "remove that character",
        )
    return name, value.strip()


def _reconcile_relevant(
    context: CommandContext, request: Request
) -> effective_state.EffectiveState:
    """Validate all input objects, but reconcile only those that can affect the request."""
    kept = tracer.relevant(
        (item.ref for item in context.overlay.inputs),
        request,
        context.overlay.snapshot,
        context.settings,
    )
    narrowed = tuple(item for item in context.overlay.inputs if item.ref in kept)
    state = effective_state.compute(
        replace(context.overlay, inputs=narrowed),
        context.settings,
        now=context.now,
        providers=context.providers,
        recorded=proxy_routes.read_recorded(context.overlay),
        after_rollout=True,
    )
    others = tuple(item for item in context.overlay.inputs if item.ref not in kept)
    _, rejections = dry_run.apply(replace(context.overlay, inputs=others), context.settings)
    return replace(state, rejections=(*state.rejections, *rejections))


def _drop_unrelated_errors(
    state: effective_state.EffectiveState, explanation: tracer.Explanation, context: CommandContext
) -> effective_state.EffectiveState:
    """Ignore the errors of KIngresses that have no host of any hop of the request."""
    requests = (hop.request for attempt in explanation.attempts for hop in walk_hops(attempt))
    hosts = {request.bare_host for request in (explanation.request, *requests)}
    reader = Reader(state.snapshot, context.settings, providers=context.providers)
    unrelated = {
        ref for ref, _ in state.errors if knative_ingresses.is_unrelated(ref, hosts, reader)
    }
    return replace(
        state,
        failures=tuple(item for item in state.failures if unrelated.isdisjoint(item.refs[:1])),
        errors=tuple(item for item in state.errors if item[0] not in unrelated),
    )


def _skip_other_invalid_objects(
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
    invalid = {ref for item in (*state.rejections, *state.failures) for ref in item.refs[:1]}
    others = {
        ref
        for ref in invalid
        if ref.kind != "ConfigMap"
        and not re.search(rf"(?<![a-z0-9]){re.escape(ref.name)}(?![a-z0-9])", trace)
        and not re.search(rf"{re.escape(host)}|'\*", repr(context.overlay.snapshot.get(ref)))
    }
    if others:
        more = f" and {len(others) - 1} more" if len(others) > 1 else ""
        printer.warn(f"warning: skipped the invalid {min(others)}{more}; run check for details")
    return replace(
        state,
        rejections=tuple(item for item in state.rejections if others.isdisjoint(item.refs[:1])),
        failures=tuple(item for item in state.failures if others.isdisjoint(item.refs[:1])),
        errors=tuple(item for item in state.errors if item[0] not in others),
    )
