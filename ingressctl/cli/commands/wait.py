"""``ingressctl wait``: wait for a condition, stopping early on a terminal failure."""

import time
from collections.abc import Callable, Sequence
from typing import Annotated, NamedTuple

import typer

from ingressctl.api.refs import ref_of
from ingressctl.cli import command_state, diagnostics, exit_status, options, targets, waiters
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import cluster_reader, command_context
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.cli.output.console import Printer
from ingressctl.cli.parsing import name_completion
from ingressctl.cli.waiters import Waiter
from ingressctl.plan.describe import wait_conditions
from ingressctl.plan.describe.wait_conditions import WaitCondition
from ingressctl.plan.traffic import entry_points
from ingressctl.reconcile.resources import kind_names


class _Selection(NamedTuple):
    """The objects to wait for in one namespace, with the context that has them."""

    context: CommandContext
    namespace: str
    names: Sequence[str]


@options.command
def command(
    *,
    names: Annotated[
        list[str] | None,
        typer.Argument(
            metavar="[KIND/NAME]...",
            help="Objects such as isvc/iris [default: the services and graphs in the files].",
            show_default=False,
            autocompletion=name_completion.complete_objects,
        ),
    ] = None,
    condition_text: Annotated[
        str | None,
        typer.Option(
            "--for",
            metavar="condition=TYPE[=STATUS]|rollout",
            autocompletion=options.complete_from("condition=Ready", "rollout"),
            help="Condition to wait for, or rollout for a rollout plan to end "
            "[default: Ready, with the current traffic split].",
        ),
    ] = None,
    timeout: Annotated[
        str,
        typer.Option(
            "--timeout", metavar="DURATION", help="Maximum wait, such as 90s or 10m; 0 checks once."
        ),
    ] = "5m",
    input_flags: options.InputFlags,
    reconcile_flags: options.SimulationFlags,
    provider_flags: options.ProviderFlags,
    base: options.BaselineFlags,
    output_flags: options.OutputFlags,
) -> None:
    """Wait until objects are ready, showing what they are waiting for.

    Each new reason that lasts for a second is printed with the elapsed time. The wait ends early
    on a failure that needs your action: an admission rejection, a missing CRD, an invalid
    ConfigMap, a name or host conflict, a model or revision that fails at startup, an exceeded
    progress deadline, a wrong predictor host, or a bypassed canary. Without a name, it waits in
    the cluster for each service and graph that the files have. With a name or without a cluster,
    files are checked only once.

    An InferenceService or a Knative Service must also serve its latest spec with the desired
    weights, and a rollback is a terminal failure. Under a rollout plan, those are the weights of
    the current step; --for rollout waits until the plan has succeeded. --for condition=Ready
    reads only that condition, which stays true while an older model serves.

    Exits with 0 when the condition is met, with 3 on a timeout or terminal failure, and with 2 if
    an object is not found or an input object is rejected.

    Examples:
      ingressctl wait isvc/model                                        # needs a kubeconfig
      ingressctl wait -f models/ --timeout 10m -q                       # needs a kubeconfig
      ingressctl wait isvc/model --for rollout --timeout 1h             # needs a kubeconfig
      ingressctl wait deploy/model-predictor --for condition=Available  # needs a kubeconfig
    """
    with diagnostics.handle_errors(output_flags) as printer:
        printer.reports_readiness = True
        for name in names or ():
            targets.split(name)
        condition = None if condition_text is None else _parse_condition(condition_text)
        seconds = cluster_reader.parse_duration(timeout, "--timeout") or 0.0

        def load(inputs: options.InputFlags) -> CommandContext:
            return command_context.build_whole(
                inputs, reconcile_flags, provider_flags, base, printer, with_descendants=True
            )

        selections = _select(names or (), input_flags, load)
        deadline = time.monotonic() + seconds
        started, failed = _start(selections, condition, printer, are_named=bool(names))
        if seconds:
            waiters.watch(started, base, printer, deadline)
        code = max(waiter.report_result() for waiter in started)
        raise typer.Exit(exit_status.ERROR if failed else code)


def _start(
    selections: Sequence[_Selection],
    condition: WaitCondition | None,
    printer: Printer,
    *,
    are_named: bool,
) -> tuple[list[Waiter], bool]:
    """Return a started waiter for each object, and whether an input failed. Raises CommandError."""
    started, failed = [], False
    for context, namespace, names in selections:
        # A wait must not assume that pods become ready.
        state = command_state.predict(context, after_rollout=False)
        failed |= diagnostics.report_failures(state, context, printer)
        for name in names:
            obj = targets.find_object(name, context, state.snapshot, namespace=namespace)
            # A graph that only happens to be in the files has no rollout to wait for.
            is_implied = not are_named and ref_of(obj).group_kind not in waiters.ROLLOUT_KINDS
            own = None if is_implied and condition and condition.traffic else condition
            waiter = Waiter(obj, own, context, printer)
            waiter.start(obj, state)
            started.append(waiter)
    return started, failed


def _select(
    names: Sequence[str],
    inputs: options.InputFlags,
    load: Callable[[options.InputFlags], CommandContext],
) -> list[_Selection]:
    """Return the named objects, or else the files' services and graphs. Raises CommandError."""
    if not (names or inputs.has_files):
        raise CommandError.of("nothing to wait for", "name an object, or pass files with -f")
    context = load(inputs)
    if names:
        return [_Selection(context, inputs.namespace, names)]
    by_namespace: dict[str, list[str]] = {}
    for ref in (
        item.ref for item in context.overlay.inputs if item.ref.group_kind in entry_points.KINDS
    ):
        by_namespace.setdefault(ref.namespace, []).append(kind_names.format_name(ref))
    if not by_namespace:
        raise CommandError.of("the files have no service or graph", "add -R, or name an object")
    return [
        _Selection(
            load(options.InputFlags(namespace=key)) if context.on_cluster else context,
            key,
            selected,
        )
        for key, selected in by_namespace.items()
    ]


def _parse_condition(text: str) -> WaitCondition:
    try:
        return wait_conditions.parse(text)
    except wait_conditions.WaitConditionError as error:
        raise CommandError.of(
            f"--for: {error}", "use --for condition=Ready, condition=TYPE=False or rollout"
        ) from None
