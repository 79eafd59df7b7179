"""``ingressctl describe``: show an object's readiness, root cause and owner chain."""

from typing import Annotated, Any, Literal

from ingressctl.api.records import replace
from ingressctl.cli import command_state, diagnostics, options, targets
from ingressctl.cli.inputs import cluster_reader, command_context
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.cli.output import console, describe_format, entry_point_format
from ingressctl.cli.output.console import Printer
from ingressctl.cli.parsing import name_completion
from ingressctl.core.kinds import POD
from ingressctl.core.results.outcome import Finding
from ingressctl.plan.coverage import unread_routes
from ingressctl.plan.describe import probe_failures
from ingressctl.plan.describe.inspector import Description
from ingressctl.plan.explain.tracer import Tracer
from ingressctl.plan.routing import effective_state
from ingressctl.plan.routing.host_tables import HostTables
from ingressctl.plan.traffic import entry_points
from ingressctl.plan.traffic.checks import exposed_services


@options.command
def command(
    *,
    target: name_completion.ObjectArgument,
    output_format: Annotated[Literal["text", "yaml", "json"], options.OUTPUT_FORMAT] = "text",
    input_flags: options.InputFlags,
    reconcile_flags: options.SimulationFlags,
    provider_flags: options.ProviderFlags,
    base: options.BaselineFlags,
    exit_flags: options.ExitFlags,
    output_flags: options.OutputFlags,
) -> None:
    """Show why an object is not ready, with its owners and dependents.

    The first line gives the root cause: the deepest object in the owner chain that is not ready.
    Field managers, URLs, every way in from outside the cluster, the desired and actual traffic
    split, conditions, the owner chain and findings follow. An object from a file is shown as it
    would be after reconciling.

    Exits with 0 regardless of readiness, with 1 if a finding reaches the --fail-on level, and
    with 2 if the object is not found or an input object would be rejected.

    Examples:
      ingressctl describe isvc/model                   # needs a kubeconfig
      ingressctl describe vs/model -n team -o json     # needs a kubeconfig
      ingressctl describe isvc/model -f model.yaml --against none
      ingressctl describe httproute/model --against dump/
    """
    with diagnostics.handle_errors(output_flags) as printer:
        printer.reports_readiness = True
        printer.folds_assumptions = output_format == "text" and exit_flags.fail_on != "info"
        targets.split(target)
        context = command_context.build_whole(
            input_flags, reconcile_flags, provider_flags, base, printer, with_descendants=True
        )
        obj, state = targets.reconcile_and_find(
            target, context, input_flags.namespace, printer, exit_flags
        )
        description = _add_probe_failure(command_state.describe(obj, state, context), context, base)
        survey = _find_entry_points(description, context, state)
        exposed = _check_exposure(description, context, state) if survey and survey.points else ()
        found = (*exposed, *description.findings)
        failed = diagnostics.report_failures(state, context, printer, exit_flags, listed=found)
        findings = diagnostics.prepare_findings(found, context, exit_flags)
        findings = printer.fold_assumptions(findings)
        _print(description, findings, output_format, context, printer, survey=survey)
        diagnostics.exit_command(failed=failed, findings=findings, exit_flags=exit_flags)


def _find_entry_points(
    description: Description, context: CommandContext, state: effective_state.EffectiveState
) -> entry_points.Survey | None:
    """Return a service's public entry points, or None for any other object."""
    if description.ref.group_kind not in entry_points.KINDS or description.owners:
        return None
    reader = context.read(description.snapshot)
    survey = entry_points.find(
        {description.ref}, reader, state.extra_tables, forbidden=context.forbidden
    )
    targets = (node.ref for node in description.node.walk())
    unread = unread_routes.list_reasons(targets, description.snapshot)
    return replace(survey, unknown=(*survey.unknown, *unread))


def _check_exposure(
    description: Description, context: CommandContext, state: effective_state.EffectiveState
) -> tuple[Finding, ...]:
    """Return what `check` reports about public access to a private or protected service."""
    reader = context.read(description.snapshot)
    # A single component may be private.
    if not any(
        exposed_services.is_restricted(node.ref, reader) for node in description.node.walk()
    ):
        return ()
    tables = state.extra_tables
    tracer = Tracer(HostTables(reader, tables), context.now, has_credentials=True)
    return tuple(exposed_services.check({description.ref}, tracer, tables, description.findings))


def _add_probe_failure(
    description: Description, context: CommandContext, base: options.BaselineFlags
) -> Description:
    """Add the last failure of a pod's probe to the root cause.

    Only an Event has that failure, and the user may lack the permission to list Events.
    """
    from ingressctl.cluster.client.lister import ListRequest

    cause = description.cause
    if cause is None or cause.ref.group_kind != POD or not context.on_cluster:
        return description
    if not probe_failures.describe_probe(description.snapshot.get(cause.ref) or {}):
        return description
    selector = f"reason={probe_failures.EVENT_REASON}"
    query = ListRequest(cluster_reader.EVENTS, (cause.ref.namespace,), selector)
    events = cluster_reader.list_objects((query,), base).objects
    if not (failure := probe_failures.find_last_failure(cause.ref, events)):
        return description
    return replace(description, cause=replace(cause, message=f"{cause.message}: {failure}"))


def _print(
    description: Description,
    findings: tuple[Finding, ...],
    output_format: str,
    context: CommandContext,
    printer: Printer,
    *,
    survey: entry_points.Survey | None,
) -> None:
    origin = str(context.overlay.origins.get(description.ref, ""))
    if output_format == "text":
        ways = entry_point_format.format_lines(survey) if survey else ()
        printer.print_lines(
            describe_format.format_lines(
                description, now=context.now, origin=origin, entry_points=ways
            )
        )
        if findings:
            printer.print_lines(("", "Findings:"))
            printer.print_lines(
                f"  {line}" for line in console.format_findings(findings, printer.paint)
            )
        return
    value: dict[str, Any] = describe_format.to_json(description, origin=origin)
    if survey:
        value |= entry_point_format.to_json(survey)
    value["findings"] = [console.finding_to_json(item) for item in findings]
    printer.print_objects([value], output_format)
