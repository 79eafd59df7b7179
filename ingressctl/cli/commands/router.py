"""``ingressctl router``: serve one InferenceGraph."""

import functools
import gc
import os
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from ingressctl.api.formats.messages import terminal_text
from ingressctl.api.switches import Switch
from ingressctl.cli import options
from ingressctl.cli.exit_status import ERROR, CommandError, Problem
from ingressctl.cli.header_patterns import parse_header_patterns

if TYPE_CHECKING:
    from ingressctl.dataplane.router.runtime.worker_process import RouterOptions


@dataclass(frozen=True, slots=True)
class GraphFlags:
    """Flags that provide the graph to serve."""

    graph_json: Annotated[
        str, typer.Option("--graph-json", metavar="JSON", help="Graph spec as JSON.")
    ] = ""
    graph_file: Annotated[
        str,
        typer.Option(
            "--graph-file",
            metavar="FILE",
            help="JSON or YAML file with the graph, up to 4 MiB. Changes are loaded without "
            "a restart.",
        ),
    ] = ""
    compat: Annotated[str, options.compat_option("router-post-only")] = "better"


@dataclass(frozen=True, slots=True)
class ServerFlags:
    """Flags for the router's listeners, limits and logging."""

    address: Annotated[
        str, typer.Option("--address", metavar="IP", help="Address to listen on [default: all].")
    ] = ""
    port: Annotated[int, options.port_option("--port", "Port to listen on.")] = 8080
    metrics_port: Annotated[
        int, options.port_option("--metrics-port", "Port for /metrics; 0 disables it.")
    ] = 9095
    workers: Annotated[
        int,
        typer.Option("--workers", metavar="N", min=1, max=64, help="Number of worker processes."),
    ] = 1
    max_request_bytes: Annotated[
        int,
        typer.Option(
            "--max-request-bytes",
            metavar="BYTES",
            min=1,
            help="Maximum request body size, unless the graph sets its own.",
        ),
    ] = 100 * 1024 * 1024
    max_in_flight: Annotated[
        int,
        typer.Option(
            "--max-in-flight",
            metavar="N",
            min=0,
            help="Maximum concurrent requests per process; the rest are queued. "
            "0 adapts the limit to the load, starting at 16.",
        ),
    ] = 0
    drain_seconds: Annotated[
        float | None,
        options.seconds_option(
            "--drain-seconds",
            "Seconds to keep serving after SIGTERM [default: 20; 30 with --compat kserve].",
        ),
    ] = None
    access_log: Annotated[
        bool,
        typer.Option(
            "--access-log",
            help="Log each request to stdout as JSON, including the cause if no step responded.",
        ),
    ] = False
    log_format: options.LogFormat = "json"
    log_level: options.LogLevel = "info"


@options.command
def command(*, graph: GraphFlags, process: ServerFlags, output_flags: options.OutputFlags) -> None:
    """Route requests through an InferenceGraph.

    Handles POST requests by calling the graph's steps, and serves /readyz, /livez and /healthz.
    An invalid graph is rejected at startup. On SIGTERM, /readyz fails immediately, requests are
    accepted for --drain-seconds, and in-flight requests are completed. A second SIGTERM skips the
    drain period and a third aborts in-flight requests.

    PROPAGATE_HEADERS selects the request headers to forward to steps, as a JSON list of regular
    expressions or in KServe's comma-separated format.

    Examples:
      ingressctl router --graph-file graph.yaml --port 8080
      ingressctl router --graph-json "$(cat graph.json)" --access-log
      PROPAGATE_HEADERS='["x-tenant"]' ingressctl router --graph-file graph.json --workers 2
    """
    try:
        plan = _build_config(graph, process)
        code = _serve(plan, process)
    except CommandError as error:
        for problem in error.problems:
            for line in (f"error: {problem.cause}", f"  help: {problem.remedy}"):
                sys.stderr.write(f"{terminal_text.escape_line(line)}\n")
        raise typer.Exit(ERROR) from None
    raise typer.Exit(code)


def _build_config(graph: GraphFlags, process: ServerFlags) -> RouterOptions:
    """Build the router's configuration from the flags."""
    from ingressctl.dataplane.router.execution import engine
    from ingressctl.dataplane.router.runtime import graph_loader
    from ingressctl.dataplane.router.runtime.worker_process import RouterOptions

    compat = options.parse_compat(graph.compat)
    try:
        parsed = graph_loader.parse(
            _read_graph(graph), compat, name=graph.graph_file or "--graph-json"
        )
    except graph_loader.InvalidGraphError as error:
        raise CommandError(Problem(text, remedy) for text, remedy in error.problems) from None
    header_patterns = parse_header_patterns(os.environ.get("PROPAGATE_HEADERS"), compat)
    drain = process.drain_seconds
    if drain is None:
        drain = 20.0 if compat.is_enabled(Switch.ROUTER_SHORTER_DRAIN) else 30.0
    return RouterOptions(
        spec=parsed.spec,
        unknown=parsed.unknown,
        propagate=tuple(header_patterns or ()),
        build=functools.partial(engine.build, propagate=header_patterns, compat=compat),
        compat=compat,
        file=Path(graph.graph_file) if graph.graph_file else None,
        max_request_bytes=process.max_request_bytes,
        max_in_flight=process.max_in_flight,
        drain_seconds=drain,
        access_log=process.access_log,
    )


def _read_graph(graph: GraphFlags) -> bytes:
    """Return the graph from --graph-json or --graph-file."""
    from ingressctl.dataplane.router.runtime.graph_loader import GraphFile

    if bool(graph.graph_json) == bool(graph.graph_file):
        raise CommandError.of(
            "exactly one graph is required", "use --graph-json JSON or --graph-file FILE"
        )
    if graph.graph_json:
        return graph.graph_json.encode()
    try:
        return GraphFile(Path(graph.graph_file)).read()
    except OSError as error:
        raise CommandError.of(
            f"{graph.graph_file} cannot be read: {error.strerror}", "correct --graph-file"
        ) from None


def _serve(plan: RouterOptions, process: ServerFlags) -> int:
    """Serve until a signal arrives, and return the exit code."""
    from ingressctl.cluster.telemetry import logs
    from ingressctl.dataplane.router.messages import propagation
    from ingressctl.dataplane.router.runtime import graph_loader, supervisor

    logs.configure(process.log_format, process.log_level)
    graph_loader.warn_unknown_fields(plan.unknown)
    propagation.warn_invalid_patterns(plan.propagate, plan.compat)
    gc.collect()
    gc.freeze()  # objects created at startup live until exit
    gc.set_threshold(10_000, 10, 10)  # requests create few reference cycles
    gc.enable()
    try:
        return supervisor.serve(
            plan,
            address=process.address,
            port=process.port,
            metrics_port=process.metrics_port,
            workers=process.workers,
        )
    except supervisor.ListenError as error:
        raise CommandError.of(
            str(error), "choose another port with --port or --metrics-port, or another --address"
        ) from None
