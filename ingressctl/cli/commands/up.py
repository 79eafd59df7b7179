"""``ingressctl up``: serve the routes in manifests with a local Envoy."""

import asyncio
import gc
import signal
from dataclasses import dataclass
from functools import partial
from typing import Annotated

import typer

from ingressctl.api import dns
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.records import replace
from ingressctl.cli import diagnostics, options
from ingressctl.cli.exit_status import CommandError, Problem
from ingressctl.cli.inputs import assumptions, command_context, manifest_files, project_lookup
from ingressctl.cli.output import console, hints
from ingressctl.cli.output.console import Printer
from ingressctl.cli.server_flags import up_options
from ingressctl.plan.routing import served_revisions
from ingressctl.providers.envoy import config_dump
from ingressctl.proxy.local import envoy
from ingressctl.proxy.local.backend_manager import LoadedInput
from ingressctl.proxy.local.up import InputProblem, InvalidInputError, UpOptions, UpRunner

ENVOY = options.ProviderFlags(provider="envoy")
EMPTY_BASE = options.BaselineFlags(against="none")
LISTED_SHARED_FLAGS = ("--filename",)


@options.command
def command(
    *,
    input_flags: options.InputFlags,
    listen: up_options.ListenFlags,
    backend_flags: up_options.BackendFlags,
    model_host: Annotated[
        str,
        typer.Option(
            "--model-host",
            metavar="HOST",
            help="Serve the models in ingressctl.dev/models annotations as one OpenAI endpoint at "
            "this host, such as localhost. Overrides ingress.modelHost.",
        ),
    ] = "",
    against: Annotated[
        str,
        typer.Option(
            "--against",
            metavar="DIR|git:REF",
            help="Start with the revisions of an earlier version of the files, so that "
            "canaryTrafficPercent has a stable revision.",
        ),
    ] = "",
    request_log: Annotated[
        bool,
        typer.Option(
            "--request-log/--no-request-log",
            show_default=False,
            help="Log each request with its tag, rule and backend [default: on].",
        ),
    ] = True,
    dump: Annotated[
        bool, typer.Option("--dump", help="Print the xDS resources as JSON and exit.")
    ] = False,
    reconcile_flags: options.SimulationFlags,
    output_flags: options.OutputFlags,
) -> None:
    """Serve the routes in files with a local Envoy.

    The files are watched, and changes apply immediately.

    Examples:
      ingressctl up -f model.yaml --stub
      ingressctl up -f model.yaml --run 'model-predictor=python serve.py --port $PORT'

    Details:
    Rollout plans do not run. Exits with 0 when stopped, and with 2 if the initial files cannot be
    served.

    All route features are served. Those that the configured provider would not support are
    reported at startup. After an invalid change, the last valid routes stay active. In Knative
    mode, an edit of the model creates a revision. The Host header is matched case-insensitively,
    with or without a port or a .localhost suffix. Ctrl-C stops all processes.
    """
    with diagnostics.handle_errors(output_flags) as printer:
        up_options.check_ports(listen)
        reconcile_flags = _set_model_host(reconcile_flags, model_host)
        if against == "cluster":
            raise CommandError.of("up does not read a cluster", "pass --against DIR or git:REF")
        if reconcile_flags.setup in assumptions.KSERVE_ROUTE_SETUPS:
            raise CommandError.of(
                "up always serves ingressctl's routes, which differ from those of KServe alone",
                "omit --setup; explain --setup kserve shows where KServe sends a request",
            )
        base = options.BaselineFlags(against=against)
        input_flags, base = project_lookup.fill_baseline(input_flags, base)
        printer.hint_flags = hints.collect(input_flags, reconcile_flags, ENVOY, EMPTY_BASE)
        loader = _Loader(input_flags, reconcile_flags, output_flags)
        run = UpRunner(
            UpOptions(
                load=loader,
                load_earlier=partial(loader.load_earlier, base) if base.against else None,
                logs_requests=request_log and not (output_flags.quiet or dump),
                paths=_list_watched_paths(input_flags),
                recursive=input_flags.recursive,
                port=listen.port,
                address=up_options.parse_address(listen.address),
                backends=up_options.parse_backends(backend_flags.backend),
                stub=backend_flags.stub,
                https_port=listen.https_port,
                commands=up_options.build_commands(backend_flags.run_command, printer),
                metrics_port=listen.metrics_port,
            ),
            printer.info,
            printer.warn,
            lambda finding: console.format_finding(finding, printer.paint_stderr),
        )
        _serve(run, printer, dump=dump)


@dataclass
class _Loader:
    """Loads the input files, printing notices only on the first load."""

    input_flags: options.InputFlags
    reconcile_flags: options.SimulationFlags
    output_flags: options.OutputFlags

    def __call__(self) -> LoadedInput:
        return self._load(EMPTY_BASE)

    def load_earlier(self, base: options.BaselineFlags) -> LoadedInput:
        """Load the version of the files that a baseline has."""
        loaded = self._load(base)
        return replace(loaded, manifests=served_revisions.build_earlier_version(loaded.manifests))

    def _load(self, base: options.BaselineFlags) -> LoadedInput:
        printer = Printer(self.output_flags)
        self.output_flags = replace(self.output_flags, quiet=True)
        try:
            context = command_context.build(
                self.input_flags, self.reconcile_flags, ENVOY, base, printer, command="up"
            )
        except CommandError as error:
            reasons = (InputProblem(item.cause, item.remedy, item.where) for item in error.problems)
            raise InvalidInputError(tuple(reasons)) from None
        return LoadedInput(
            context.overlay, context.settings, context.providers, context.uses_defaults
        )


def _set_model_host(flags: options.SimulationFlags, host: str) -> options.SimulationFlags:
    if not host:
        return flags
    if dns.subdomain_fault(host):
        raise CommandError.of(
            f"invalid --model-host value {host!r}", "use a host without a port, such as localhost"
        )
    return replace(flags, set=[*flags.set, f"{configmaps.NAME}.ingress.modelHost={host}"])


def _list_watched_paths(input_flags: options.InputFlags) -> tuple[str, ...]:
    """Return the paths to watch. Standard input and URLs cannot be watched."""
    if manifest_files.STDIN in input_flags.filename:
        return ()
    files = (name for name in input_flags.filename if not name.startswith(("http://", "https://")))
    return (*files, *([input_flags.kustomize] if input_flags.kustomize else ()))


def _serve(run: UpRunner, printer: Printer, *, dump: bool) -> None:
    """Serve until a signal arrives, or print the xDS resources if `dump` is set."""
    gc.enable()  # a long-running process needs the collector
    try:
        if dump:
            served = run.load_routes()
            printer.print_json(list(config_dump.dump_resources(run.build_resources(served))))
            run.report_findings(served)
        else:
            asyncio.run(_run_until_signal(run))
    except InvalidInputError as refused:
        problems = (Problem(item.text, item.remedy, item.location) for item in refused.reasons)
        raise CommandError(problems) from None
    except envoy.EnvoyError as error:
        raise CommandError.of(error.text, error.remedy) from None


async def _run_until_signal(run: UpRunner) -> None:
    stop, loop = asyncio.Event(), asyncio.get_running_loop()
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        loop.add_signal_handler(number, stop.set)
    await run.run(stop)
