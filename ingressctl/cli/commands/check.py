"""``ingressctl check``: find problems in manifests, a directory or a cluster.

For each environment, `_check` compares the findings before the change (`_check_base`) with those
after it (`_check_overlay`), and adds the findings about the change in traffic (`_check_traffic`).
Both sides use `_run_checks`. The *base* is what ``--against`` names, and the *overlay* is the base
with the input files applied. The objects that the files do not touch are simulated and checked too.
"""

import sys
from collections.abc import Iterator, Mapping
from functools import partial
from typing import Annotated, Any, NamedTuple

import typer

from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.cli import diagnostics, options, unchecked
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.gate import (
    acceptance,
    assumed_provider,
    gate_findings,
    project_flags,
    refusals,
    results,
    scope,
    setup_guess,
)
from ingressctl.cli.gate.project_flags import Flags
from ingressctl.cli.inputs import command_context, installation_reader, pruning, request_maps
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.cli.output import console
from ingressctl.cli.output.check_format import Report
from ingressctl.core.findings import is_harmful
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.source.installation import Installation
from ingressctl.finding_codes import codes
from ingressctl.plan.checks import finding_report, inputs, mode_settings, runner, unreadable
from ingressctl.plan.checks.finding_report import Comparison
from ingressctl.plan.describe import cluster_state
from ingressctl.plan.manifests import overlay
from ingressctl.plan.manifests.overlay import Overlay
from ingressctl.plan.preview import builder, standing_findings
from ingressctl.plan.simulate import dry_run, engine, exports, prediction
from ingressctl.plan.traffic import report, unaffected_services
from ingressctl.plan.traffic.checks import harms, url_traces
from ingressctl.plan.traffic.checks.shared_traces import SharedTraces
from ingressctl.reconcile.admission.admission_review import ReviewResult
from ingressctl.reconcile.resources import kinds


class _Unchanged(NamedTuple):
    """The work for the objects that a change leaves alone, which both sides share."""

    reviews: Mapping[Ref, ReviewResult] | None = None
    traces: SharedTraces | None = None


_NOTHING = _Unchanged()


@options.command
def command(
    *,
    input_flags: options.InputFlags,
    output_format: Annotated[
        results.OutputFormat,
        typer.Option(
            "-o", "--output", help="Output format; github adds annotations for GitHub Actions."
        ),
    ] = "text",
    show_all: Annotated[
        bool, typer.Option("--show-all", help="Also list assumptions and the baseline's findings.")
    ] = False,
    accept: Annotated[
        list[str] | None,
        typer.Option(
            "--accept",
            metavar="TOKEN",
            help="Accept the findings of the reviewed change that has this token (repeatable).",
        ),
    ] = None,
    prune: pruning.PruneFlag = False,
    reconcile_flags: options.SimulationFlags,
    provider_flags: options.ProviderFlags,
    base: options.BaselineFlags,
    exit_flags: options.CheckExitFlags,
    output_flags: options.OutputFlags,
) -> None:
    """Find problems in files, directories or a cluster.

    With -f and a cluster or directory to compare with, findings are grouped as introduced, fixed
    or unchanged, and only introduced ones fail the command. By default it fails for errors and
    for harm: a leak, an outage, a wrong model, or a change to a model that cannot be evaluated.
    If the set-up is unknown, harm in any possible one counts. Accept an intended change with the
    printed token, or suppress findings with --ignore or the ingressctl.dev/ignore annotation.

    With -R, each environment of the repository is checked, unless the baseline is a cluster. In a
    repository with an .ingressctl.yaml, no flags are needed to compare with the default branch.

    On a cluster, the installation is checked too: CRDs, gateways, webhooks, and the controller's
    availability and permissions. Without files, only errors fail by default, and -n leaves out
    the models of other namespaces.

    Exits with 1 if a finding, including an admission rejection, reaches the --fail-on level, and
    with 2 if the input is missing or unreadable.

    Examples:
      ingressctl check                           # needs a kubeconfig
      ingressctl check -f models/ -R --against none
      ingressctl check -f model.yaml --fail-on warning --ignore IC4001
      ingressctl check -f model.yaml --ignore IC2101=InferenceService/default/model
    """
    with diagnostics.handle_errors(output_flags) as printer:
        with printer.defer_notices(), printer.count_unrelated_notices(show_all=show_all):
            given = Flags(input_flags, reconcile_flags, provider_flags, base, exit_flags, prune)
            flags = project_flags.apply(given, printer)
            tokens = acceptance.parse_tokens(accept or ())
            # Only a simulation yields the old findings, which JSON always lists.
            may_skip = not (show_all or output_format == "json")
            is_brief = may_skip and flags.exit.fail_on != "info"
            printer.is_brief = is_brief and sys.stderr.isatty()
            checked = list(
                _check_each(flags, printer, may_skip=may_skip, is_brief=is_brief, show_all=show_all)
            )
            flags = _pass_old_warnings(flags, [report for report, _ in checked])
            reports, token = results.accept(checked, tokens, flags, printer)
            results.print_reports(reports, token, flags, output_format, printer, show_all=show_all)
        if output_format != "json" and (results.has_file_baseline(flags) or reports[1:] or token):
            results.print_verdict(
                reports, token, flags, printer, is_on_github=output_format == "github"
            )
        introduced = [item for report in reports for item in report.comparison.introduced]
        diagnostics.exit_command(failed=False, findings=introduced, exit_flags=flags.exit)


def _pass_old_warnings(flags: Flags, reports: list[Report]) -> Flags:
    """Make the default `--fail-on` fail only on errors if nothing has changed.

    Without a change, every finding is an old problem.
    """
    is_default = flags.exit.fail_on == "harm" and "fail_on" not in flags.reconcile.given
    if not (is_default and reports) or any(report.is_change for report in reports):
        return flags
    return replace(flags, exit=replace(flags.exit, fail_on="error"))


def _check_each(
    flags: Flags, printer: console.Printer, *, may_skip: bool, is_brief: bool, show_all: bool
) -> Iterator[tuple[Report, list[str]]]:
    """Yield the report of each environment, with the lines that identify its change.

    The token for --accept is a hash of those lines, which describe the findings and the edited
    objects. `flags.standing` has the suppressions of the project file.
    """
    diagnostics.parse_ignores(flags.exit)  # report a mistake even if no environment is checked
    unchanged: list[str] = []
    contexts = command_context.build_each(
        flags.input,
        flags.reconcile,
        flags.provider,
        flags.base,
        printer,
        project=flags.project,
        need_files=flags.prune,
        whole=True,
        reconciles_base=True,
        may_skip=may_skip,
        on_unchanged=unchanged.append if may_skip else None,
    )
    for loaded in contexts:
        require_permission(loaded)
        context, comparison = _check_change(loaded, flags, printer, show_all=show_all)
        is_change = _is_change(context, flags)
        if is_change and flags.exit.fail_on != "error":
            comparison = _add_other_setups(comparison, context, flags, show_all=show_all)
        if is_brief:
            comparison = results.fold_assumptions(comparison, printer)
        found = results.list_acceptable(comparison, flags)
        has_token = found and is_change and results.offers_token(found, flags)
        has_token = has_token and not refusals.is_refused(context, found, comparison.rejections)
        facts = list(acceptance.describe_change(context, found)) if has_token else []
        yield Report(context.environment, comparison, _should_compare(context), is_change), facts
    for name in unchanged:
        yield Report(name, Comparison((), (), ()), has_baseline=True, is_simulated=False), []


def _is_change(context: CommandContext, flags: Flags) -> bool:
    """Return whether the input is something to apply, and not a cluster or an export to inspect."""
    if not (flags.input.has_files or flags.reconcile.set):
        return False
    if _should_compare(context) or results.has_file_baseline(flags):
        return True
    services = [
        item.ref
        for item in context.overlay.inputs
        if item.ref.group_kind == kinds.INFERENCE_SERVICE
    ]
    return not (services and context.overlay.exported.issuperset(services))


def _check_change(
    context: CommandContext,
    flags: Flags,
    printer: console.Printer,
    *,
    show_all: bool,
    only_harm: bool = False,
) -> tuple[CommandContext, Comparison]:
    """Return the context with its deletions, and the findings that concern the author."""
    if flags.input.has_files:
        context = pruning.handle_missing(context, flags.input.namespace, printer, prune=flags.prune)
    comparison = _check(context, flags.base, flags.exit, only_harm=only_harm)
    comparison = gate_findings.adjust(comparison, context, flags.standing)
    if not _should_compare(context):
        kept = _narrow(comparison.introduced, context, flags.input, printer, show_all=show_all)
        comparison = replace(comparison, introduced=kept)
    return context, comparison


def _add_other_setups(
    comparison: Comparison, context: CommandContext, flags: Flags, *, show_all: bool
) -> Comparison:
    """Add a finding for the harm that the change does in each other set-up that is possible."""

    def list_introduced(other: CommandContext) -> tuple[Finding, ...]:
        printer = console.SilentPrinter()
        _, found = _check_change(other, flags, printer, show_all=show_all, only_harm=True)
        return found.introduced

    guesses = tuple(setup_guess.iter_findings(context, comparison.introduced, list_introduced))
    if not guesses:
        return comparison
    kept = diagnostics.prepare_findings(guesses, context, flags.exit)
    return replace(comparison, introduced=(*comparison.introduced, *kept))


def _narrow(
    findings: tuple[Finding, ...],
    context: CommandContext,
    flags: options.InputFlags,
    printer: console.Printer,
    *,
    show_all: bool,
) -> tuple[Finding, ...]:
    """Keep the findings in the namespace of -n, or fold those about a repository's samples.

    With files, -n selects nothing. It is only the files' default namespace, as for kubectl.
    """
    snapshot = context.overlay.snapshot
    if flags.namespace and not flags.has_files:
        return scope.select_namespace(findings, flags.namespace, snapshot, printer)
    if flags.recursive and not (show_all or flags.root):
        return scope.fold_samples(findings, flags.filename, snapshot)
    return findings


def list_findings(context: CommandContext) -> tuple[Finding, ...]:
    """Return the findings for the objects once the inputs are applied, before any suppression."""
    return _check_overlay(context, None, _predict(context.overlay, context))


def require_permission(context: CommandContext) -> None:
    """Raise CommandError if the cluster's services cannot be read."""
    if kinds.INFERENCE_SERVICE in context.forbidden:
        raise CommandError.of(
            "cannot check the cluster: no permission to list InferenceServices",
            "request the permission, select a namespace with -n, "
            "or check only files with -f and --against none",
        )


def _check(
    context: CommandContext,
    base: options.BaselineFlags,
    exit_flags: options.ExitFlags,
    *,
    only_harm: bool,
) -> Comparison:
    """Return the findings of one environment, grouped as introduced, fixed or unchanged.

    With `only_harm`, all but the introduced harm may be left out.
    """
    installed = _read_installation(context, base)
    if _should_compare(context):
        preview = builder.compare_all_objects(
            context.overlay, context.settings, now=context.now, providers=context.providers
        )
        reverted, old = _predict_base(context)
        unchanged = _find_unchanged(context, old, preview, only_harm=only_harm)
        after = _check_overlay(context, installed, preview, unchanged)
        traffic = report.build_report(
            preview, context.settings, now=context.now, providers=context.providers
        )
        after += _check_traffic(context, preview, traffic, exit_flags, after)
        find_harms = partial(harms.iter_findings, traffic.changes, traffic.before, traffic.after)
        if only_harm and not any(map(is_harmful, (*after, *find_harms()))):
            return Comparison((), (), ())
        before = _check_base(reverted, installed, old, unchanged)
        before += _list_unbuilt_typos(context)
        standing = diagnostics.drop_ignored(
            before, replace(reverted, overlay=old.overlay), exit_flags
        )
        after += tuple(find_harms(standing))
        comparison = finding_report.compare((*context.base_findings, *before), after)
        comparison = standing_findings.introduce_blocking(comparison, context.overlay, preview)
        rejections = preview.rejections
    else:
        predicted = _predict(context.overlay, context)
        after, rejections = _check_overlay(context, installed, predicted), predicted.rejections
        after += unchecked.find(context, context.overlay.snapshot, None, exit_flags)
        comparison = finding_report.compare(context.base_findings, after)
    groups = (comparison.introduced, comparison.fixed, comparison.unchanged)
    qualified = (assumed_provider.qualify(group, context, is_minor=True) for group in groups)
    kept = _apply_suppressions(Comparison(*qualified), context, exit_flags)
    return replace(kept, rejections=rejections)


def _list_unbuilt_typos(context: CommandContext) -> tuple[Finding, ...]:
    """Return the unknown fields of the base's broken builds, which their repair did not add."""
    documents = context.base_files.repaired if context.base_files else ()
    objects = (item.obj for item in overlay.default_namespaces(documents, context.namespace))
    found = inputs.check_objects(objects, context.settings)
    return tuple(finding for finding in found if finding.code == codes.UNKNOWN_FIELD)


def _read_installation(context: CommandContext, base: options.BaselineFlags) -> Installation | None:
    if not context.on_cluster:
        return None
    installed = installation_reader.read(
        context.overlay.base,
        base,
        settings=context.settings,
        providers=context.providers.values(),
        forbidden=context.forbidden,
    )
    snapshots = (context.overlay.base, context.overlay.snapshot)
    return replace(installed, request_maps=request_maps.read(snapshots, base))


def _predict_base(context: CommandContext) -> tuple[CommandContext, prediction.Prediction]:
    """Return the context without the change, and its prediction."""
    context = replace(context, settings=context.overlay.to_base_settings(context.settings))
    if context.on_cluster:
        return context, _predict(overlay.merge(context.overlay.base, ()), context)
    reverted = replace(context, overlay=context.overlay.revert(), findings=())
    return reverted, _predict(reverted.overlay, reverted)


def _find_unchanged(
    context: CommandContext,
    old: prediction.Prediction,
    preview: builder.ObjectChanges,
    *,
    only_harm: bool,
) -> _Unchanged:
    overlaid, before, after = context.overlay, old.simulation, preview.simulation
    if overlaid.base_platform:
        return _NOTHING
    edited = {item.ref for item in overlaid.inputs if item.obj != item.before}
    reader = context.read(after.snapshot)
    found = unaffected_services.find(before, after, edited | preview.changed, reader)
    same = {ref for ref in found if before.snapshot.get(ref) == after.snapshot.get(ref)}
    reviews = dry_run.list_known_reviews(overlaid, context.settings)
    return _Unchanged(reviews, SharedTraces(same, only_introduced=only_harm))


def _check_base(
    reverted: CommandContext,
    installed: Installation | None,
    predicted: prediction.Prediction,
    unchanged: _Unchanged,
) -> tuple[Finding, ...]:
    """Return the findings for the base.

    A base of files takes the same steps as the input, so that equal files have equal findings.
    """
    if not reverted.on_cluster:
        return _check_overlay(reverted, installed, predicted, unchanged)
    base, settings = reverted.overlay.base, reverted.settings
    return _run_checks(predicted.simulation, base, settings, installed, unchanged)


def _predict(overlaid: Overlay, context: CommandContext) -> prediction.Prediction:
    predicted = prediction.predict(
        overlaid, context.settings, now=context.now, providers=context.providers, whole=True
    )
    proven = exports.keep_proven(predicted.simulation, predicted.overlay, context.settings)
    return replace(predicted, simulation=proven)


def _check_overlay(
    context: CommandContext,
    installed: Installation | None,
    predicted: prediction.Prediction | builder.ObjectChanges,
    unchanged: _Unchanged = _NOTHING,
) -> tuple[Finding, ...]:
    """Return the findings once the inputs are applied. Admission sees the inputs undefaulted."""
    settings, raw, simulation = context.settings, context.overlay.snapshot, predicted.simulation
    return (
        *context.findings,
        *context.overlay.duplicates,
        *dry_run.review_updates(context.overlay, context.settings),
        *mode_settings.find(context.overlay, simulation, settings),
        *_run_checks(simulation, raw, settings, installed, unchanged),
        *predicted.rejections,
    )


def _check_traffic(
    context: CommandContext,
    preview: builder.ObjectChanges,
    traffic: report.TrafficReport,
    exit_flags: options.ExitFlags,
    known: tuple[Finding, ...],
) -> tuple[Finding, ...]:
    """Return the findings for failing and misdirected requests, and for what is not checked."""
    return (
        *runner.check_deletions(context.overlay.deleted, preview.simulation, context.settings),
        *traffic.failures,
        *traffic.risks,
        *harms.iter_widened(traffic.changes, traffic.after, known),
        *unchecked.find(
            context,
            preview.simulation.snapshot,
            traffic,
            exit_flags,
            preview.simulation.steps,
            known,
        ),
    )


def _should_compare(context: CommandContext) -> bool:
    overlaid = context.overlay
    has_base = len(overlaid.base) > len(overlaid.assumed) or context.has_broken_base
    return bool(overlaid.inputs or overlaid.deleted) and has_base


def _run_checks(
    simulation: engine.Simulation,
    raw: Snapshot,
    settings: Settings,
    installed: Installation | None,
    unchanged: _Unchanged,
) -> tuple[Finding, ...]:
    """Check one state: its objects, their URLs, and then what the cluster itself reports."""
    found = [
        *runner.collect_findings(
            simulation, base=raw, settings=settings, installed=installed, reviews=unchanged.reviews
        )
    ]
    found += url_traces.find_failures(simulation, settings, found, shared=unchanged.traces)
    context = runner.build_context(simulation, base=raw, settings=settings)
    found += cluster_state.check_predicted(context, tuple(found))
    if installed:
        found = unreadable.withdraw(
            found, simulation, base=raw, settings=settings, forbidden=installed.forbidden
        )
        found += cluster_state.check(context, installed)
    else:
        found += cluster_state.check_dump(context)
    return tuple(sorted(finding_report.merge_copies(found), key=runner.get_sort_key))


def _apply_suppressions(
    comparison: Comparison, context: CommandContext, exit_flags: options.ExitFlags
) -> Comparison:
    """Drop suppressed findings from each group, and report unused suppressions once."""
    everything = (*comparison.introduced, *comparison.unchanged)
    kept = diagnostics.prepare_findings(everything, context, exit_flags, report_unused=True)
    located = {_identify(item): item for item in kept}
    introduced = {_identify(item) for item in comparison.introduced}
    unchanged = {_identify(item) for item in comparison.unchanged}
    return Comparison(
        tuple(item for key, item in located.items() if key in introduced or key not in unchanged),
        diagnostics.prepare_findings(comparison.fixed, context, exit_flags),
        tuple(item for key, item in located.items() if key in unchanged),
    )


def _identify(finding: Finding) -> tuple[Any, ...]:
    return (finding.code, finding.refs, finding.path, finding.args, finding.difference)
