"""The flags of ``ingressctl up`` that select its ports and backends."""

import ipaddress
from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import Annotated

import typer

from ingressctl.cli import options
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.output.console import Printer
from ingressctl.proxy.local import backends
from ingressctl.proxy.local.command_backends import Command, CommandBackends
from ingressctl.proxy.local.replica_set import Reporter


@dataclass(frozen=True, slots=True)
class ListenFlags:
    """Flags that select where the local gateway listens."""

    port: Annotated[
        int, options.port_option("--port", "Port to listen on; 0 picks a free one.")
    ] = 8080
    https_port: Annotated[
        int | None,
        options.port_option(
            "--https-port",
            "Port for HTTPS, if the files have the TLS Secrets; 0 picks a free one "
            "[default: 8443 if it is free].",
        ),
    ] = None
    metrics_port: Annotated[
        int,
        options.port_option(
            "--metrics-port",
            "Port on 127.0.0.1 for Envoy's Prometheus metrics; 0 picks a free one.",
        ),
    ] = 0
    address: Annotated[
        str, typer.Option("--address", metavar="IP", help="Address to listen on.")
    ] = "127.0.0.1"


@dataclass(frozen=True, slots=True)
class BackendFlags:
    """Flags that select what answers in place of each Service."""

    backend: Annotated[
        list[str],
        typer.Option(
            "--backend",
            metavar="SERVICE[.NS]=HOST:PORT",
            help="Send a Service's traffic to this address (repeatable).",
        ),
    ] = field(default_factory=list)
    run_command: Annotated[
        list[str],
        typer.Option(
            "--run",
            metavar="SERVICE[.NS]=COMMAND",
            help="Serve a Service with a shell command that listens on $PORT. It starts on demand, "
            "scales with load and stops when idle (repeatable).",
        ),
    ] = field(default_factory=list)
    stub: Annotated[
        bool,
        typer.Option("--stub", help="Start an echo server for each Service that has no --backend."),
    ] = False


def check_ports(flags: ListenFlags) -> None:
    """Raise CommandError if two flags name the same port."""
    if flags.port and flags.port == flags.https_port:
        raise CommandError.of(f"--https-port and --port are both {flags.port}", "use two ports")
    if flags.metrics_port and flags.metrics_port in (flags.port, flags.https_port):
        raise CommandError.of(
            f"--metrics-port {flags.metrics_port} also serves requests", "use two ports"
        )


def parse_backends(texts: Iterable[str]) -> tuple[backends.Backend, ...]:
    """Parse the --backend values. Raises CommandError."""
    try:
        return tuple(map(backends.parse, texts))
    except backends.InvalidBackendError as error:
        remedy = "example: --backend iris-predictor.team-a=127.0.0.1:9000"
        raise CommandError.of(f"--backend {error}", remedy) from None


def build_commands(texts: list[str], printer: Printer) -> CommandBackends | None:
    """Parse the --run values, or return None without any. Raises CommandError."""
    if not texts:
        return None
    from ingressctl.dataplane.activator.server import ActivatorServer

    try:
        commands = [Command.parse(text) for text in texts]
    except ValueError as error:
        remedy = "example: --run 'iris-predictor=python serve.py --port $PORT'"
        raise CommandError.of(f"--run {error}", remedy) from None
    return CommandBackends(commands, ActivatorServer(), Reporter(printer.info, printer.warn))


def parse_address(text: str) -> str:
    """Validate --address. Envoy can only bind to an IP address."""
    try:
        return str(ipaddress.ip_address(text))
    except ValueError:
        raise CommandError.of(
            f"invalid --address value {text!r}", "use an IP address: 127.0.0.1, or 0.0.0.0 for all"
        ) from None
