"""``ingressctl preview``: show what applying manifests would change."""

import sys
from collections.abc import Callable, Iterable, Iterator
from typing import Annotated

import typer

from ingressctl.api.records import Record
from ingressctl.cli import diagnostics, options, unchecked
from ingressctl.cli.gate import assumed_provider, project_flags
from ingressctl.cli.gate.project_flags import Flags
from ingressctl.cli.inputs import command_context, pruning, server_dry_run
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.cli.output import (
    console,
    setup_line,
)
from ingressctl.cli.output.progress import Progress
from ingressctl.cli.preview_renderers import RENDERERS, OutputFormat, Renderer, View
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.plan.checks import finding_report, mode_settings, runner
from ingressctl.plan.coverage import duplicates
from ingressctl.plan.describe import cluster_state
from ingressctl.plan.preview import builder, standing_findings
from ingressctl.plan.preview.builder import Preview
from ingressctl.plan.preview.switch_trials import Switches
from ingressctl.plan.traffic import report
from ingressctl.plan.traffic.checks import harms, url_traces
from ingressctl.plan.traffic.report import TrafficReport

LISTED_SHARED_FLAGS = ("--filename", "--against", "--setup", "--provider")

_NOT_SIMULATED = (
    "No changes; the environment is unchanged, so it was not simulated (see --show-all)"
)


@options.command
def command(
    *,
    input_flags: options.InputFlags,
    output_format: Annotated[
        OutputFormat | None,
        typer.Option(
            "-o",
            "--output",
            metavar="FORMAT",
            help="Output format: human, diff, summary, traffic, traffic-json, html, github, "
            "yaml or json [default: human on a terminal, else diff].",
        ),
    ] = None,
    show_all: Annotated[
        bool,
        typer.Option(
            "--show-all",
            help="Include status, server metadata, API defaults, findings about defaults, "
            "every affected URL and object, and the switches that cause each change.",
        ),
    ] = False,
    prune: pruning.PruneFlag = False,
    asks_server: Annotated[
        bool,
        typer.Option(
            "--server-dry-run/--no-server-dry-run",
            help="Let a cluster validate and default the changed objects.",
        ),
    ] = True,
    reconcile_flags: options.SimulationFlags,
    provider_flags: options.ProviderFlags,
    base: options.BaselineFlags,
    exit_flags: options.ExitFlags,
    output_flags: options.OutputFlags,
) -> None:
    """Show what applying files would change.

    The baseline is a cluster, which is never modified, or other files.

    Exits with 1 if anything would change or a finding reaches the --fail-on level, and with 2 if
    an object is rejected or fails to reconcile.

    Examples:
      ingressctl preview -f model.yaml
      ingressctl preview -f models/ -R --against dump/ --setup kserve
      ingressctl preview -f model.yaml --set config-domain.data.example.org=

    Details:
    Files are optional with --set, and in a repository with an .ingressctl.yaml.
    """
    renderer = RENDERERS[output_format or ("human" if sys.stdout.isatty() else "diff")]
    with diagnostics.handle_errors(output_flags) as printer:
        printer.wraps_setup = renderer.is_wrapped
        printer.is_brief = renderer.is_brief and not show_all
        given = Flags(input_flags, reconcile_flags, provider_flags, base, exit_flags, prune)
        flags = project_flags.apply(given, printer)
        printer.folds_assumptions = printer.is_brief and flags.exit.fail_on != "info"
        unchanged: list[str] = []
        on_unchanged = None if show_all else unchanged.append
        with (
            printer.count_unrelated_notices(show_all=show_all),
            Progress("Reading manifests", quiet=printer.quiet),
        ):
            use_all = renderer.shows_environments
            contexts = list(_load(flags, printer, use_all=use_all, on_unchanged=on_unchanged))
        if asks_server and contexts and contexts[0].on_cluster:
            contexts = [server_dry_run.add_verdicts(item, flags.base, printer) for item in contexts]
        run = _Run(renderer, flags.exit, printer, show_all)
        status = max(map(run.preview, contexts))
        for name in unchanged:
            printer.print_lines((*renderer.format_heading(name), _NOT_SIMULATED))
        raise typer.Exit(status)


class _Run(Record):
    """The flags that decide what a preview shows and how it exits."""

    renderer: Renderer
    exit_flags: options.ExitFlags
    printer: console.Printer
    show_all: bool

    def preview(self, context: CommandContext) -> int:
        """Print the preview of one environment, and return its exit code."""
        printer, renderer = self.printer, self.renderer
        result, traffic = self._simulate(context)
        if context.environment:
            printer.print_lines(renderer.format_heading(context.environment))
        findings = printer.fold_assumptions(self._collect_findings(context, result, traffic))
        view = View(context, result, traffic, findings, self.exit_flags.fail_on, self.show_all)
        renderer.render(view, printer)
        return diagnostics.compute_exit_code(
            failed=result.has_failed,
            has_changes=result.has_changes,
            findings=findings,
            exit_flags=self.exit_flags,
        )

    def _simulate(self, context: CommandContext) -> tuple[Preview, TrafficReport]:
        """Predict the objects, and compare the traffic before and after the change."""
        step = f"Reconciling {len(context.overlay.inputs):,} objects"
        with Progress(step, quiet=self.printer.quiet) as progress:
            result = builder.build_preview(
                context.overlay,
                context.settings,
                now=context.now,
                providers=context.providers,
                everything=self.show_all,
                switches=self._choose_switches(),
            )
            progress.step = "Comparing routes"
            traffic = report.build_report(
                result,
                context.settings,
                now=context.now,
                providers=context.providers,
                with_all_routes=self.renderer.shows_all_routes,
            )
            result = standing_findings.drop_unrelated(
                result,
                context.overlay,
                context.settings,
                now=context.now,
                providers=context.providers,
            )
        return result, traffic

    def _choose_switches(self) -> Switches:
        if not self.renderer.shows_switches:
            return "never"
        return "always" if self.show_all else "takeover"

    def _collect_findings(
        self, context: CommandContext, result: Preview, traffic: TrafficReport
    ) -> tuple[Finding, ...]:
        """Return the findings about the input, its routes and the change in traffic."""
        simulation, settings = result.simulation, context.settings
        shown = {section.ref for section in result.sections}
        found = (
            *context.findings,
            *self._select_duplicates(context, result),
            *result.rejections,
            *result.findings,
            *mode_settings.find(result.overlay, simulation, settings),
            *url_traces.find_failures(simulation, settings, result.findings, shown),
            *traffic.failures,
            *traffic.risks,
            *harms.iter_findings(traffic.changes, traffic.before, traffic.after),
            *unchecked.find(
                context,
                simulation.snapshot,
                traffic,
                self.exit_flags,
                simulation.steps,
                (*result.findings, *traffic.failures),
            ),
        )
        checked = runner.build_context(simulation, base=result.overlay.snapshot, settings=settings)
        unready = cluster_state.check_predicted(checked, found)
        found += tuple(finding for finding in unready if finding.refs[0] in shown)
        found = tuple(finding_report.drop_webhook_duplicates(finding_report.merge_copies(found)))
        found = assumed_provider.qualify(found, context, is_minor=False)
        return tuple(
            finding
            for finding in diagnostics.prepare_findings(found, context, self.exit_flags)
            if self.show_all
            or not _is_about_defaults(finding, context, self.printer)
            or finding_report.has_level((finding,), self.exit_flags.fail_on)
        )

    def _select_duplicates(self, context: CommandContext, result: Preview) -> Iterable[Finding]:
        if self.show_all:
            return context.overlay.duplicates
        before = context.base_files.documents if context.base_files else ()
        return duplicates.select_changed(
            context.overlay, context.files.documents, before, context.namespace, result.changed
        )


def _load(
    flags: Flags,
    printer: console.Printer,
    *,
    use_all: bool,
    on_unchanged: Callable[[str], None] | None,
) -> Iterator[CommandContext]:
    """Load the change. --set alone is a change, but --prune needs files to compare with."""
    contexts = command_context.build_each(
        flags.input,
        flags.reconcile,
        flags.provider,
        flags.base,
        printer,
        project=flags.project,
        need_files=flags.prune or not flags.reconcile.set,
        whole=flags.prune,
        use_all=use_all,
        on_unchanged=on_unchanged,
    )
    if not flags.input.has_files:
        return contexts
    return (
        pruning.handle_missing(item, flags.input.namespace, printer, prune=flags.prune)
        for item in contexts
    )


def _is_about_defaults(finding: Finding, context: CommandContext, printer: console.Printer) -> bool:
    """Return whether a finding concerns nothing that the user wrote. `check` still reports it."""
    match finding.code:
        case codes.DEFAULT_RUNTIME_ASSUMED:  # the assumed runtime's image only appears in workloads
            return "workloads" not in context.settings.write
        case codes.UNSUPPORTED_FEATURE if not context.settings.provider:
            return finding.is_minor
        case codes.INGRESS_GENERATED_FOR_ISTIO:
            return setup_line.is_assumption(finding) and not printer.folds_assumptions
    return False
