"""Report a command's errors and findings, and choose its exit code."""

from collections.abc import Collection, Iterable, Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING

import typer

from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.cli import exit_status, options
from ingressctl.cli.exit_status import CommandError, Problem
from ingressctl.cli.output.console import Printer
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.core.results.outcome import Finding, Origin, ReconcileFailure
from ingressctl.plan.checks import finding_report, ignored_settings, inputs, installed_crds
from ingressctl.plan.manifests import loader
from ingressctl.plan.routing import predicted_routes

if TYPE_CHECKING:
    from ingressctl.cli.inputs.command_context import CommandContext
    from ingressctl.plan.routing.effective_state import EffectiveState
    from ingressctl.plan.simulate.engine import Simulation


@contextmanager
def handle_errors(output_flags: options.OutputFlags) -> Iterator[Printer]:
    """Provide a printer, and turn a CommandError into error messages and exit code 2."""
    printer = Printer(output_flags)
    try:
        yield printer
    except CommandError as error:
        printer.print_held_setups()
        for problem in error.problems:
            printer.print_error(problem)
        raise typer.Exit(exit_status.ERROR) from None


def check_inputs(context: CommandContext) -> tuple[Finding, ...]:
    """Return the findings for duplicate objects and unknown fields and kinds."""
    objects = (item.obj for item in context.overlay.inputs)
    found = inputs.check_objects(objects, context.settings)
    return (*context.findings, *context.overlay.duplicates, *found)


def prepare_findings(
    findings: Iterable[Finding],
    context: CommandContext,
    exit_flags: options.ExitFlags,
    *,
    report_unused: bool = False,
) -> tuple[Finding, ...]:
    """Drop suppressed findings and add the file and line to the rest.

    `report_unused` adds a finding for each unused suppression. Raises CommandError.
    """
    kept = drop_ignored(findings, context, exit_flags, report_unused=report_unused)
    origins = context.overlay.origins
    return tuple(_locate_field(item, context) for item in finding_report.add_origins(kept, origins))


def drop_ignored(
    findings: Iterable[Finding],
    context: CommandContext,
    exit_flags: options.ExitFlags,
    *,
    report_unused: bool = False,
) -> tuple[Finding, ...]:
    """Drop duplicates, what a CRD refutes, and what --ignore or an annotation suppresses."""
    ignores = [
        *parse_ignores(exit_flags),
        *finding_report.read_suppressions(context.overlay.snapshot),
    ]
    corrected = installed_crds.correct(findings, context.overlay.snapshot, context.read_crd)
    return finding_report.apply_suppressions(
        dict.fromkeys(corrected), ignores, report_unused=report_unused
    )


def parse_ignores(exit_flags: options.ExitFlags) -> list[finding_report.Suppression]:
    """Parse the --ignore flags. Raises CommandError."""
    try:
        return [finding_report.parse_ignore(text) for text in exit_flags.ignore]
    except finding_report.SuppressionError as error:
        raise CommandError.of(
            f"--ignore: {error}", "use --ignore IC2001 or --ignore IC2001=Kind/namespace/name"
        ) from None


def _locate_field(finding: Finding, context: CommandContext) -> Finding:
    """Point the finding at its field's line, if the file is known."""
    if finding.origin is None or not finding.path:
        return finding
    return replace(finding, origin=_find_field_origin(finding.origin, finding.path, context))


def _find_field_origin(origin: Origin, path: str, context: CommandContext) -> Origin:
    data = context.texts.get(origin.file)
    if data is None or not path:
        return origin
    return Origin(origin.file, loader.find_field_line(data, origin.line, path))


def report_errors(
    errors: Iterable[tuple[Ref, ReconcileFailure]],
    findings: Iterable[Finding],
    context: CommandContext,
    printer: Printer,
) -> bool:
    """Print the reconcile errors that no finding covers. Return whether any failed."""
    reported = tuple(findings)
    origins = context.overlay.origins
    has_errors = False
    for ref, error in errors:
        has_errors = True
        if finding_report.is_reported(ref, error, reported):
            continue
        origin = origins.get(ref)
        where = str(_find_field_origin(origin, error.path, context)) if origin else ""
        text = f"{ref}: {error.path + ': ' if error.path else ''}{error.message}"
        printer.print_error(Problem(text, error.remedy or _REMEDIES[error.where], where))
    return has_errors


def report_failures(
    state: EffectiveState,
    context: CommandContext,
    printer: Printer,
    exit_flags: options.ExitFlags | None = None,
    *,
    listed: Collection[Finding] | None = None,
) -> bool:
    """Print the findings and errors for the inputs. Return whether any input failed.

    A command about one object passes the findings that it has `listed` itself. The settings of
    other services are then left out.
    """
    exit_flags = exit_flags or options.ExitFlags()
    mistakes = (item for item in check_inputs(context) if item not in (listed or ()))
    reported = prepare_findings(
        (*mistakes, *state.rejections, *state.failures), context, exit_flags
    )
    printer.print_findings(reported, threshold=exit_flags.fail_on)
    settings = report_ignored_settings(
        state.simulation,
        (*reported, *(listed or ())),
        context,
        printer,
        exit_flags,
        only_config=listed is not None,
    )
    has_errors = report_errors(state.errors, reported, context, printer)
    return has_errors or state.is_incomplete or ignored_settings.has_failure(settings)


def report_ignored_settings(
    simulation: Simulation | None,
    reported: Iterable[Finding],
    context: CommandContext,
    printer: Printer,
    exit_flags: options.ExitFlags,
    *,
    only_config: bool = False,
) -> tuple[Finding, ...]:
    """Print the broken and ignored settings that are not already `reported`.

    Return all those of the inputs. As in `check`, what the baseline already had fails no command.
    """
    seen = {(item.code, item.refs) for item in reported}
    inputs = {item.ref for item in context.overlay.inputs}
    found = ignored_settings.find(simulation, context.overlay, context.settings)
    if simulation is not None:
        found += tuple(predicted_routes.find_failures(inputs, context.read(simulation.snapshot)))
    kept = prepare_findings(found, context, exit_flags)
    new = (item for item in kept if (item.code, item.refs) not in seen)
    shown = (item for item in new if not only_config or item.refs[0].group_kind == CONFIG_MAP)
    printer.print_findings(shown, threshold=exit_flags.fail_on)
    return tuple(item for item in kept if not inputs.isdisjoint(item.refs))


_REMEDIES = {
    "config": "correct the ConfigMap inferenceservice-config",
    "admission": "correct the field",
    "components": "correct the component",
    "routes": "correct the setting named in the message",
}


def exit_command(
    *,
    failed: bool,
    has_changes: bool = False,
    findings: Iterable[Finding],
    exit_flags: options.ExitFlags,
) -> None:
    """Exit with a status that does not depend on the output format."""
    raise typer.Exit(
        compute_exit_code(
            failed=failed, has_changes=has_changes, findings=findings, exit_flags=exit_flags
        )
    )


def compute_exit_code(
    *, failed: bool, has_changes: bool, findings: Iterable[Finding], exit_flags: options.ExitFlags
) -> int:
    """Return 2 for a failure, 1 for changes or findings, and otherwise 0."""
    if failed:
        return exit_status.ERROR
    if has_changes or finding_report.has_level(findings, exit_flags.fail_on):
        return exit_status.OK if exit_flags.exit_zero else exit_status.CHANGES_OR_FINDINGS
    return exit_status.OK
