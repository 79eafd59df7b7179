"""``ingressctl graph``: draw an InferenceGraph's steps or an ownership tree."""

import sys
from contextlib import suppress
from typing import Annotated, Literal

import msgspec
import typer

from ingressctl.api.kserve import inferencegraphs
from ingressctl.api.refs import Raw, kind_of, ref_of
from ingressctl.cli import diagnostics, options, targets
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import command_context
from ingressctl.cli.output.diagrams import dot, graphs, mermaid, objects, svg, tree
from ingressctl.cli.output.diagrams.model import Diagram
from ingressctl.cli.parsing import name_completion
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.describe import owner_chain

OutputFormat = Literal["tree", "dot", "mermaid", "svg"]


@options.command
def command(
    *,
    target: name_completion.ObjectArgument,
    output_format: Annotated[
        OutputFormat, typer.Option("-o", "--output", help="Diagram format.")
    ] = "tree",
    whole: Annotated[
        bool,
        typer.Option("--objects", help="Draw an InferenceGraph's objects, not its steps."),
    ] = False,
    input_flags: options.InputFlags,
    reconcile_flags: options.SimulationFlags,
    provider_flags: options.ProviderFlags,
    base: options.BaselineFlags,
    exit_flags: options.ExitFlags,
    output_flags: options.OutputFlags,
) -> None:
    """Draw an InferenceGraph's steps, or an object and its dependents.

    Use tree for the terminal, dot for Graphviz, mermaid for Markdown and svg for browsers. No
    external tool is needed. An object from a file is drawn as it would be after reconciling.

    Exits with 1 if a finding reaches the --fail-on level, and with 2 if the object is not found
    or an input is unreadable or would be rejected.

    Examples:
      ingressctl graph inferencegraph/fraud -f graph.yaml --against none
      ingressctl graph ig/fraud -o svg > fraud.svg        # needs a kubeconfig
      ingressctl graph ig/fraud -o mermaid --against dump/
      ingressctl graph isvc/model -f model.yaml --against none
    """
    with diagnostics.handle_errors(output_flags) as printer:
        targets.split(target)
        context = command_context.build_whole(
            input_flags, reconcile_flags, provider_flags, base, printer, with_descendants=True
        )
        obj, state = targets.reconcile_and_find(
            target, context, input_flags.namespace, printer, exit_flags
        )
        failed = diagnostics.report_failures(state, context, printer, exit_flags)
        if kind_of(obj) == inferencegraphs.KIND and not whole:
            diagram = _draw_steps(obj, state.snapshot)
        else:
            diagram = objects.draw(owner_chain.build_tree(obj, state.snapshot))
        printer.print_lines(_render(diagram, output_format))
        diagnostics.exit_command(failed=failed, findings=(), exit_flags=exit_flags)


def _draw_steps(obj: Raw, snapshot: Snapshot) -> Diagram:
    """Draw an InferenceGraph and the graphs that it calls."""
    ref = ref_of(obj)
    specs = {}
    for other in snapshot.list(inferencegraphs.KIND, namespace=ref.namespace):
        with suppress(msgspec.ValidationError):  # `check` reports other invalid graphs
            specs[ref_of(other).name] = inferencegraphs.parse_spec(other.get("spec") or {})
    try:
        specs[ref.name] = inferencegraphs.parse_spec(obj.get("spec") or {})
    except msgspec.ValidationError as error:
        raise CommandError.of(
            f"{ref} cannot be drawn: {error}", "run ingressctl check for details"
        ) from None
    return graphs.draw(str(ref), ref.name, specs)


def _render(diagram: Diagram, output_format: OutputFormat) -> tuple[str, ...]:
    if output_format == "tree":
        is_utf8 = (sys.stdout.encoding or "").lower().replace("-", "") == "utf8"
        return tuple(tree.render(diagram, tree.UNICODE if is_utf8 else tree.ASCII))
    renderers = {"dot": dot.render, "mermaid": mermaid.render, "svg": svg.render}
    return tuple(renderers[output_format](diagram))
