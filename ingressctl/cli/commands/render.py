"""``ingressctl render``: print generated routing objects or compare two providers."""

from collections.abc import Iterable, Iterator
from itertools import chain
from typing import Annotated, Literal

import typer

from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, controller_ref, ref_of
from ingressctl.cli import diagnostics, options, suggestions
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import command_context
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.cli.output import console
from ingressctl.core.kinds import LLM_INFERENCE_SERVICE, SECRET
from ingressctl.core.results.outcome import Finding
from ingressctl.plan.checks import ignored_settings
from ingressctl.plan.preview import provider_output, render_notes
from ingressctl.plan.preview.provider_output import HostDifference, RenderResult
from ingressctl.plan.simulate import config_overrides

PROVIDER_CODE_PREFIX = "IC4"
"""The prefix of the finding codes for features that a provider cannot express."""
LISTED_SHARED_FLAGS = ("--filename", "--against", "--provider")


@options.command
def command(
    *,
    input_flags: options.InputFlags,
    output_format: Annotated[Literal["yaml", "json", "routes"], options.OUTPUT_FORMAT] = "yaml",
    compare: Annotated[
        str,
        typer.Option(
            "--compare",
            metavar="A,B",
            autocompletion=options.complete_provider_pair,
            help="Compare the routes of two providers and list the features each lacks.",
        ),
    ] = "",
    reconcile_flags: options.SimulationFlags,
    provider_flags: options.ProviderFlags,
    base: options.BaselineFlags,
    exit_flags: options.ExitFlags,
    output_flags: options.OutputFlags,
) -> None:
    """Print the generated routing objects.

    The configured provider is used unless --provider is set. Multiple objects are printed as one
    List. -o routes prints only their hosts and rules, and --compare the differences between two
    providers' rules.

    If the InferenceService is not in the cluster yet, its objects have no owner reference.
    Applied manually, they are not garbage collected or adopted by the controller (IC5101).

    Exits with 1 if a finding reaches the --fail-on level, a service lacks the route that it needs,
    or the providers differ. Exits with 2, printing no objects, if an object is rejected or fails to
    reconcile.

    Examples:
      ingressctl render -f model.yaml
      ingressctl render -f model.yaml -o routes
      ingressctl render -f model.yaml --provider gateway_api | kubectl apply -f -  # no controller
      ingressctl render -f model.yaml --provider envoy -o json
      ingressctl render -f model.yaml --compare istio,gateway_api
    """
    with diagnostics.handle_errors(output_flags) as printer:
        printer.folds_assumptions = not compare and exit_flags.fail_on != "info"
        # The output is ingressctl's, even where KServe runs alone. An empty --setup asks for that.
        reconcile_flags = replace(reconcile_flags, given=reconcile_flags.given | {"setup"})
        context = command_context.build(input_flags, reconcile_flags, provider_flags, base, printer)
        if compare:
            _compare(compare, output_format, context, exit_flags, printer)
        else:
            _render(output_format, context, exit_flags, printer)


def _render(
    output_format: str,
    context: CommandContext,
    exit_flags: options.ExitFlags,
    printer: console.Printer,
) -> None:
    result = _render_with(context.settings.provider, context)
    collected = (*diagnostics.check_inputs(context), *result.rejections, *result.findings)
    findings = diagnostics.prepare_findings(collected, context, exit_flags)
    printer.print_findings(printer.fold_assumptions(findings), threshold=exit_flags.fail_on)
    findings += diagnostics.report_ignored_settings(
        result.simulation, findings, context, printer, exit_flags
    )
    diagnostics.report_errors(result.errors, findings, context, printer)
    failed = result.has_failed or ignored_settings.has_failure(findings)
    reader = context.read(result.snapshot)
    if failed:
        printer.warn("warning: no objects are printed because some could not be generated")
    elif not result.objects:
        reasons = list(render_notes.explain_missing_routes(result, reader))
        for reason in reasons or ["it has no service or graph that gets a route"]:
            printer.warn(f"warning: the input generates no objects: {reason}")
    else:
        for note in _list_notes(result, context):
            printer.info(f"notice: {note}")
        if any(map(_is_predicted, result.objects)):
            printer.warn("warning: do not apply the objects that KServe itself creates")
        if output_format == "routes":
            lines = provider_output.format_routes(result, context.settings, context.providers)
            printer.print_lines(lines)
        else:
            printable = map(_drop_unresolved_owners, _drop_secrets(result.objects, printer))
            printer.print_objects(list(printable), output_format)
    lacks_route = render_notes.lacks_needed_route(result, reader)
    diagnostics.exit_command(
        failed=failed, has_changes=lacks_route, findings=findings, exit_flags=exit_flags
    )


def _list_notes(result: RenderResult, context: CommandContext) -> Iterator[str]:
    """Yield a note for each object that the user may expect, but that the output lacks."""
    if result.provider != provider_output.XDS:  # that has no objects per service, and all splits
        yield from render_notes.explain_missing_routes(result, context.read(result.snapshot))
        yield from render_notes.locate_splits(result)
    plain = config_overrides.revert(context.overlay, context.files.documents)
    if plain is None:
        return
    if _render_with(result.provider, replace(context, overlay=plain)).objects == result.objects:
        yield render_notes.describe_unused_overrides(result)


def _render_with(provider: str, context: CommandContext) -> RenderResult:
    settings = replace(context.settings, provider=provider)
    return provider_output.render(
        context.overlay, settings, now=context.now, providers=context.providers
    )


def _is_predicted(obj: Raw) -> bool:
    return (controller_ref(obj) or ())[:2] == LLM_INFERENCE_SERVICE


def _drop_secrets(objects: Iterable[Raw], printer: console.Printer) -> Iterator[Raw]:
    """Omit Secrets instead of masking them, because applying a mask would replace the key."""
    for obj in objects:
        if obj.get("kind") == SECRET[1]:
            printer.warn(f"warning: {ref_of(obj)} is not printed because it has a private key")
        else:
            yield obj


def _drop_unresolved_owners(obj: Raw) -> Raw:
    """Remove owner references without a UID, which the API server would reject."""
    metadata = dict(obj.get("metadata") or {})
    owners = [owner for owner in metadata.pop("ownerReferences", ()) if owner.get("uid")]
    if owners:
        metadata["ownerReferences"] = owners
    return {**obj, "metadata": metadata} if metadata else obj


def _compare(
    text: str,
    output_format: str,
    context: CommandContext,
    exit_flags: options.ExitFlags,
    printer: console.Printer,
) -> None:
    input_findings = diagnostics.prepare_findings(
        diagnostics.check_inputs(context), context, exit_flags
    )
    printer.print_findings(input_findings, threshold=exit_flags.fail_on)
    first, second = (_render_with(name, context) for name in _parse_provider_pair(text, context))
    differing = provider_output.compare(first, second, context.settings, context.providers)
    unsupported = {
        result.provider: diagnostics.prepare_findings(
            _list_unsupported(result), context, exit_flags
        )
        for result in (first, second)
    }
    findings = tuple(dict.fromkeys(chain.from_iterable(unsupported.values())))
    input_findings += diagnostics.report_ignored_settings(
        first.simulation, (*input_findings, *findings), context, printer, exit_flags
    )
    if output_format == "json":
        printer.print_json(_comparison_to_json(differing, unsupported))
    else:
        printer.print_lines(
            _format_comparison(first, second, differing, unsupported, printer.paint)
        )
    diagnostics.report_errors((*first.errors, *second.errors), findings, context, printer)
    diagnostics.exit_command(
        failed=first.has_failed
        or second.has_failed
        or ignored_settings.has_failure(input_findings),
        has_changes=bool(differing),
        findings=(*input_findings, *findings),
        exit_flags=exit_flags,
    )


def _parse_provider_pair(text: str, context: CommandContext) -> tuple[str, str]:
    names = [name.strip() for name in text.split(",")]
    if len(names) != 2:
        raise CommandError.of(f"--compare needs two providers, not {text!r}", "use --compare A,B")
    for name in names:
        suggestions.require_choice(name, context.providers, f"unknown provider {name!r}")
    return names[0], names[1]


def _list_unsupported(result: RenderResult) -> tuple[Finding, ...]:
    unsupported = (item for item in result.findings if item.code.startswith(PROVIDER_CODE_PREFIX))
    return (*result.rejections, *unsupported)


def _comparison_to_json(
    differing: tuple[HostDifference, ...], unsupported: dict[str, tuple[Finding, ...]]
) -> dict[str, object]:
    return {
        "hosts": [{"host": item.host, "diff": list(item.lines)} for item in differing],
        "lost": {
            name: [console.finding_to_json(finding) for finding in findings]
            for name, findings in unsupported.items()
        },
    }


def _format_comparison(
    first: RenderResult,
    second: RenderResult,
    differing: tuple[HostDifference, ...],
    unsupported: dict[str, tuple[Finding, ...]],
    paint: console.Colorizer,
) -> Iterator[str]:
    for sign, result in (("-", first), ("+", second)):
        yield f"{sign} {result.provider}: {console.pluralize(len(result.objects), 'object')}"
    for item in differing:
        yield paint("bold", item.host)
        yield from (f"  {line}" for line in item.lines if not line.startswith("@@"))
    for name, findings in unsupported.items():
        yield f"not supported by {name}:" if findings else f"not supported by {name}: nothing"
        for finding in findings:
            yield from (f"  {line}" for line in console.format_finding(finding, paint))
