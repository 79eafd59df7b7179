"""``ingressctl explain``: show where a request would be routed, or what a finding means."""

from typing import Annotated, Literal

import typer

from ingressctl.api.formats.messages import manual_pages
from ingressctl.cli import diagnostics, finding_help, gateway_flags, options
from ingressctl.cli.inputs import command_context
from ingressctl.cli.tracing import graph_walks, request_flags, trace_report


@options.command
def command(
    *,
    url: Annotated[
        str,
        typer.Argument(
            metavar="URL|CODE", help="Request URL, as http://HOST/PATH, or the code of a finding."
        ),
    ],
    request: request_flags.RequestFlags,
    body: graph_walks.GraphRequestFlags,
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
    send: Annotated[
        bool,
        typer.Option("--send", help="Also send the request, and show the status."),
    ] = False,
    gateway: gateway_flags.GatewayFlags,
    output_format: Annotated[Literal["text", "json"], options.OUTPUT_FORMAT] = "text",
    input_flags: options.InputFlags,
    reconcile_flags: options.SimulationFlags,
    provider_flags: options.ProviderFlags,
    base: options.BaselineFlags,
    exit_flags: options.ExitFlags,
    output_flags: options.OutputFlags,
) -> None:
    """Show where a request would go and why, or what a finding means.

    The request is traced hop by hop to a Service or revision. If it gets a 404 or its tag is
    ignored, the output names the cause and the fix.

    Exits with 0 for any result, including a 404, with 1 if a finding reaches the --fail-on level,
    and with 2 if the URL or code is invalid, or if the URL's own object is rejected or fails to
    reconcile.

    Examples:
      ingressctl explain http://model-default.example.com/v1/models/model:predict -f model.yaml
      ingressctl explain http://model.example.com/ -H 'x-user: me' -X POST -f models/ -R
      ingressctl explain http://graph-ns.example.com/ -f graph.yaml -d @b.json --answer dogs=503
      ingressctl explain IC3501

    Details:
    Each hop shows the gateway, rule, rewrites, backend weights and timeouts. All routes are
    considered, not only generated ones. Files are optional. For a code such as IC3501, the output
    is its cause, an example and the fix. For a page that a message cites, such as
    docs/guides/tls.md, it is that page of the manual.
    """
    with diagnostics.handle_errors(output_flags) as printer:
        printer.folds_assumptions = output_format == "text" and exit_flags.fail_on != "info"
        if code := finding_help.parse_code(url):
            finding_help.print_code(code, printer, as_json=output_format == "json")
            return
        if not send and gateway != gateway_flags.GatewayFlags():
            printer.warn("warning: --gateway, --cacert and --response-timeout need --send")
        if manual_pages.PAGE.fullmatch(url):
            finding_help.print_page(url, printer)
            return
        method = request.method or ("GET" if body.data is None else "POST")
        parsed = request_flags.parse_request(url, request.header, method)
        question = trace_report.Question(
            request=parsed,
            has_forwarded_port=request_flags.has_forwarded_port(url, parsed),
            graph_input=graph_walks.parse_flags(body),
            via=via,
            output_format=output_format,
            shows_skipped_rules=trace,
            sending=gateway if send else None,
        )
        context = command_context.build_whole(
            input_flags, reconcile_flags, provider_flags, base, printer
        )
        trace_report.answer(question, context, printer, exit_flags)
