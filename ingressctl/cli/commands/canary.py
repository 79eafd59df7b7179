"""``ingressctl canary``: show and change the traffic split of a service."""

import shlex
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Annotated, Literal

import typer

from ingressctl.api.kserve import rollouts
from ingressctl.api.records import Record, replace
from ingressctl.cli import diagnostics, options
from ingressctl.cli.canary import actions, changes, promotion, rollback, status, tags, target
from ingressctl.cli.canary.compare.flags import CompareFlags
from ingressctl.cli.canary.metrics import MetricsFlags
from ingressctl.cli.canary.target import Target
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.gateway_flags import GatewayFlags
from ingressctl.cli.inputs import cluster_reader, command_context, project_lookup
from ingressctl.cli.output.console import Printer
from ingressctl.cli.parsing import name_completion
from ingressctl.core.source.canary_edits import Request

ACTIONS = actions.ACTIONS


@dataclass(frozen=True, slots=True)
class CanaryFlags:
    """The command's own flags."""

    component: Annotated[
        Literal["predictor", "transformer", "explainer"] | None,
        typer.Option(
            "--component",
            metavar="COMPONENT",
            help="Component in Knative mode [default: those with a canary, else the predictor].",
        ),
    ] = None
    dry_run: Annotated[
        bool, typer.Option("--dry-run", help="Print a preview of the change instead of saving it.")
    ] = False
    watch: Annotated[
        bool, typer.Option("-w", "--watch", help="Print the status again whenever it changes.")
    ] = False
    output_format: Annotated[Literal["text", "yaml", "json"], options.OUTPUT_FORMAT] = "text"
    timeout: Annotated[
        str,
        typer.Option(
            "--timeout",
            metavar="DURATION",
            help="Maximum time [default: 1h for compare, 10m for promote, 1m for abort].",
        ),
    ] = ""

    def get_timeout(self, default: float) -> float:
        """Return --timeout in seconds. Raises CommandError."""
        return cluster_reader.parse_duration(self.timeout or "0", "--timeout") or default


@options.command
def command(
    *,
    name: Annotated[
        str,
        typer.Argument(
            metavar="NAME",
            help="An InferenceService or a Knative Service, also as isvc/NAME or ksvc/NAME.",
            autocompletion=name_completion.complete_services,
        ),
    ],
    action: Annotated[
        Literal["status", "set", "promote", "abort", "tags", "compare"],
        typer.Argument(metavar="ACTION", help="status, set, promote, abort, tags or compare."),
    ] = "status",
    words: Annotated[
        list[str] | None,
        typer.Argument(
            metavar="CANARY[=PERCENT]...",
            show_default=False,
            help="Weights to set, or the canary to promote, abort or compare.",
        ),
    ] = None,
    flags: CanaryFlags,
    compare_flags: CompareFlags,
    metrics_flags: MetricsFlags,
    input_flags: options.InputFlags,
    reconcile_flags: options.SimulationFlags,
    provider_flags: options.ProviderFlags,
    base: options.BaselineFlags,
    output_flags: options.OutputFlags,
) -> None:
    """Show or change the traffic split of an InferenceService or a Knative Service.

    In Knative mode, the variants are named latest and prev. Those of a Knative Service are also
    named by tag or revision. The action can also precede the name, and defaults to status.

    Examples:
      ingressctl canary model status -f model.yaml
      ingressctl canary model compare -d @rows.jsonl    # needs a kubeconfig
      ingressctl canary model promote blue              # needs a kubeconfig
      ingressctl canary ksvc/hello set latest=10        # needs a kubeconfig
    """
    arguments = tuple(words or ())
    component = flags.component or ""
    with diagnostics.handle_errors(output_flags) as printer:
        input_flags, base = project_lookup.fill_baseline(input_flags, base)
        lookup = _ServiceLookup(name, input_flags, reconcile_flags, provider_flags, base)
        load = partial(lookup.load, action=action, dry_run=flags.dry_run)
        _check_usage(action, arguments, input_flags, flags)
        if metrics_flags.measure and (action != "status" or flags.watch or metrics_flags.urls):
            remedy = "use it with status, and without --watch, --prometheus-url or --envoy-url"
            raise CommandError.of("--measure takes one measurement of its own", remedy)
        if action == "compare":
            raise typer.Exit(_compare(load, arguments, flags, compare_flags, base, printer))
        service = load(printer)
        cluster = base if service.context.on_cluster and not input_flags.has_files else None
        if action == "tags":
            tags.show(service, flags.output_format, printer)
        elif flags.watch:
            _watch(service, load, cluster, metrics_flags, flags.output_format, printer)
        elif metrics_flags.measure:
            from ingressctl.cli.canary import measurement  # aiohttp is slow to import

            gateway = GatewayFlags(
                list(filter(None, [compare_flags.gateway])), compare_flags.cacert
            )
            request = measurement.Request(metrics_flags.seconds, gateway, base)
            raise typer.Exit(measurement.show(service, request, flags.output_format, printer))
        elif action == "status":
            status.show(service, metrics_flags, flags.output_format, printer)
        else:
            line = lookup.format_command(component, dry_run=flags.dry_run)
            _edit(service, Request(action, arguments, component, line), flags, cluster, printer)


class _ServiceLookup(Record):
    """The name of the service, and the flags that say where to read it."""

    name: str
    input_flags: options.InputFlags
    reconcile_flags: options.SimulationFlags
    provider_flags: options.ProviderFlags
    base: options.BaselineFlags

    def load(self, printer: Printer, *, action: str, dry_run: bool) -> Target:
        """Read the service. With files, the cluster is read only if --against asks for it."""
        baseline = self.base
        if self.input_flags.has_files and not baseline.against:
            baseline = replace(baseline, against="none")
        context = command_context.build_whole(
            self.input_flags,
            self.reconcile_flags,
            self.provider_flags,
            baseline,
            printer,
            with_descendants=action in ("status", "compare"),
            reconciles_base=dry_run,
            as_written=True,
        )
        found = target.find(self.name, context, self.input_flags.namespace)
        return (
            found
            if action in ("status", "compare")
            else target.with_revisions(found, baseline, printer)
        )

    def format_command(self, component: str, *, dry_run: bool) -> str:
        """Return `canary NAME set` with the flags that select the same object in the same place."""
        inputs, base = self.input_flags, self.base
        flags = [
            *(("-f", filename) for filename in inputs.filename),
            ("-k", inputs.kustomize),
            ("-n", inputs.namespace),
            ("--component", component),
            ("--against", base.against),
            ("--kubeconfig", base.kubeconfig),
            ("--context", base.context),
            ("--cluster", base.cluster),
            ("--user", base.user),
            ("--as", base.as_user),
            *(("--as-group", group) for group in base.as_group),
        ]
        words = [word for pair in flags if pair[1] for word in pair]
        switches = (("-R", inputs.recursive), ("--dry-run", dry_run))
        words += [flag for flag, is_set in switches if is_set]
        return shlex.join(("ingressctl", "canary", self.name, *words, "set"))


def _compare(
    load: Callable[[Printer], Target],
    canaries: tuple[str, ...],
    flags: CanaryFlags,
    compare_flags: CompareFlags,
    base: options.BaselineFlags,
    printer: Printer,
) -> int:
    """Compare the responses of the versions, and return the exit code."""
    from ingressctl.cli.canary.compare import runner  # aiohttp is slow to import

    selection = runner.Selection(load, canaries, flags.component or "", base)
    seconds = flags.get_timeout(runner.DEFAULT_TIMEOUT_SECONDS)
    return runner.run(selection, compare_flags, seconds, flags.output_format, printer)


def _watch(
    service: Target,
    load: Callable[[Printer], Target],
    cluster: options.BaselineFlags | None,
    metrics_flags: MetricsFlags,
    output_format: str,
    printer: Printer,
) -> None:
    """Print the status whenever it changes in the cluster or, without one, in the files."""
    if cluster is None:
        source = partial(status.poll_files, load)
    else:
        source = partial(status.watch_cluster, service, cluster, printer)
    status.watch(service, source, metrics_flags, output_format, printer)


def _edit(
    service: Target,
    request: Request,
    flags: CanaryFlags,
    cluster: options.BaselineFlags | None,
    printer: Printer,
) -> None:
    """Preview a change of weights, or save it to the cluster or, without one, to the file."""
    seconds = flags.get_timeout(0)  # an invalid value must change nothing
    edit = changes.prepare(service, request, printer, on_cluster=cluster is not None)
    if edit.staged_canary and cluster is None:
        request, edit = promotion.select_file_edit(service, request, edit, printer)
    if flags.dry_run:
        changes.preview(service, edit, flags.output_format, printer)
        if edit.staged_canary and cluster is not None:
            printer.info("promote takes several edits here, which avoids the risks of a single one")
        return
    if request.action == "set":
        changes.warn_of_small_canaries(service, edit, printer)
    if edit.staged_canary and cluster is not None:
        staged = promotion.ClusterPromotion(service, request, cluster, printer)
        staged.run(edit.staged_canary, seconds or promotion.DEFAULT_TIMEOUT_SECONDS)
    elif edit.obj != service.obj:
        changes.save(service, request, cluster, printer)
        if cluster is None:
            file = service.context.overlay.origins[service.ref].file
            printer.info(f"notice: edited {file}; traffic changes once you apply it")
    has_rollout = edit.verdict or rollouts.read_progress(service.obj)
    if request.action == "abort" and cluster is not None and has_rollout:
        rollback.record(service, edit, cluster, printer)
        changes.check_effective(service, edit)
        rollback.wait(service, edit, cluster, printer, seconds or rollback.DEFAULT_TIMEOUT_SECONDS)
    changes.report(service, edit, flags.output_format, printer)
    if request.action == "abort":
        changes.check_effective(service, edit)


def _check_usage(
    action: str, words: tuple[str, ...], input_flags: options.InputFlags, flags: CanaryFlags
) -> None:
    if action == "set" and not words:
        raise CommandError.of("set needs a weight", "add one, as in set 20 or set blue=20")
    limit = {"status": 0, "tags": 0, "promote": 1}.get(action, len(words))
    if len(words) > limit:
        raise CommandError.of(f"unexpected argument {words[limit]!r} for {action}", "remove it")
    if flags.dry_run and action == "compare":
        raise CommandError.of("compare has no --dry-run: it sends real requests", "remove the flag")
    if flags.watch and action != "status":
        raise CommandError.of(f"--watch cannot be used with {action}", "use status --watch")
    if flags.watch and any(name == "-" or Path(name).is_fifo() for name in input_flags.filename):
        raise CommandError.of("--watch cannot read a pipe again", "pass a file with -f")
