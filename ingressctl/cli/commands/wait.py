"""``ingressctl wait``: wait for a condition, stopping early on a terminal failure."""

import time
from collections.abc import Callable, Sequence
from functools import partial
from typing import Annotated

import typer

from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.cli import command_state, diagnostics, exit_status, options, targets
from ingressctl.cli.exit_status import CommandError, Problem
from ingressctl.cli.inputs import cluster_reader, cluster_watch, command_context
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.cli.output.console import Printer
from ingressctl.cli.parsing import name_completion
from ingressctl.core.snapshot import Kind, Snapshot
from ingressctl.plan.describe import inspector, wait_conditions
from ingressctl.plan.describe.wait_conditions import WaitCondition, WaitStatus
from ingressctl.plan.routing.effective_state import EffectiveState
from ingressctl.plan.traffic import entry_points
from ingressctl.reconcile.resources import kind_names
from ingressctl.sources import registry

LASTING_SECONDS = 1.0
_LIST_SECONDS = 10.0
"""The time to read a further namespace, if an earlier one has used up the timeout."""

_ROLLOUT_KINDS = tuple(
    kind for kind, source in registry.BY_KIND.items() if source.commands.edit_canaries
)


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
    ConfigMap, a name or host conflict, a model or revision that fails at startup, or an exceeded
    progress deadline. Without a name, it waits in the cluster for each service and graph that the
    files have. With a name or without a cluster, files are checked only once.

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

        if not (names or input_flags.has_files):
            raise CommandError.of("nothing to wait for", "name an object, or pass files with -f")
        groups = _select(names or (), input_flags, load)
        started_at, failed = time.monotonic(), False
        waiters: list[_Waiter] = []
        for context, namespace, selected in groups:
            # A wait must not assume that pods become ready.
            state = command_state.predict(context, after_rollout=False)
            failed |= diagnostics.report_failures(state, context, printer)
            for name in selected:
                obj = targets.find_object(name, context, state.snapshot, namespace=namespace)
                is_implied = not names and ref_of(obj).group_kind not in _ROLLOUT_KINDS
                own = None if is_implied and condition and condition.traffic else condition
                waiters.append(_Waiter(obj, own, context, printer))
                waiters[-1].start(obj, state)
        if seconds:
            _watch(waiters, base, printer, started_at + seconds)
        code = max(waiter.report_result() for waiter in waiters)
        raise typer.Exit(exit_status.ERROR if failed else code)


def _select(
    names: Sequence[str],
    inputs: options.InputFlags,
    load: Callable[[options.InputFlags], CommandContext],
) -> list[tuple[CommandContext, str, Sequence[str]]]:
    """Return the objects' names, with their context and namespace. Raises CommandError."""
    context = load(inputs)
    if names:
        return [(context, inputs.namespace, names)]
    by_namespace: dict[str, list[str]] = {}
    for ref in (
        item.ref for item in context.overlay.inputs if item.ref.group_kind in entry_points.KINDS
    ):
        by_namespace.setdefault(ref.namespace, []).append(kind_names.format_name(ref))
    if not by_namespace:
        raise CommandError.of("the files have no service or graph", "add -R, or name an object")
    return [
        (load(options.InputFlags(namespace=key)) if context.on_cluster else context, key, selected)
        for key, selected in by_namespace.items()
    ]


def _watch(
    waiters: Sequence[_Waiter], base: options.BaselineFlags, printer: Printer, deadline: float
) -> None:
    """Watch the cluster until all waits are done or time out. One watch serves a namespace."""
    groups: dict[tuple[str, Kind], list[_Waiter]] = {}
    for waiter in waiters:
        if waiter.context.on_cluster and not (waiter.context.overlay.inputs or waiter.is_done):
            groups.setdefault((waiter.ref.namespace, waiter.ref.group_kind), []).append(waiter)
    for index, group in enumerate(groups.values()):
        cluster_watch.watch(
            group[0].ref,
            group[0].context,
            base,
            printer,
            partial(_update_all, group),
            seconds=max(deadline - time.monotonic(), _LIST_SECONDS if index else 0.1),
            recheck_seconds=LASTING_SECONDS,
        )


def _update_all(waiters: Sequence[_Waiter], snapshot: Snapshot) -> bool:
    """Evaluate a new snapshot. Return whether all waits are done."""
    for waiter in waiters:
        if not waiter.is_done:
            waiter.update(snapshot)
    return all(waiter.is_done for waiter in waiters)


def _parse_condition(text: str) -> WaitCondition:
    try:
        return wait_conditions.parse(text)
    except wait_conditions.WaitConditionError as error:
        raise CommandError.of(
            f"--for: {error}", "use --for condition=Ready, condition=TYPE=False or rollout"
        ) from None


class ReasonLog:
    """Prints the first reason at once, and each later one when it has lasted.

    Several controllers take part in each step, so a status passes through states that mean nothing
    by themselves.
    """

    def __init__(self, report: Callable[[str], None]) -> None:
        self._report = report
        self._printed = ""
        self._current = ""
        self._since = 0.0

    def add(self, reason: str, elapsed: float) -> None:
        """Record the reason that applies after `elapsed` seconds."""
        if reason != self._current:
            self._current, self._since = reason, elapsed
        is_due = not self._printed or elapsed - self._since >= LASTING_SECONDS
        if is_due and reason != self._printed:
            self._report(f"{self._since:7.1f}s {reason}")
            self._printed = reason


class _Waiter:
    """Evaluates the condition on every change and prints progress."""

    def __init__(
        self, obj: Raw, condition: WaitCondition | None, context: CommandContext, printer: Printer
    ) -> None:
        self.ref = ref_of(obj)
        self._is_default = condition is None
        self._condition = condition or WaitCondition()
        self.context = context
        self._printer = printer
        self._started_at = time.monotonic()
        self._reasons = ReasonLog(printer.info)
        self._status = WaitStatus.pending(None)
        self._rollout: Progress | None = None

    @property
    def is_done(self) -> bool:
        """Whether the condition is met or can no longer be met."""
        return self._status.met or self._status.is_terminal

    def start(self, obj: Raw, state: EffectiveState) -> None:
        """Evaluate the condition for the first time. Raises CommandError."""
        splits_traffic = self.ref.group_kind in _ROLLOUT_KINDS
        if self._is_default and splits_traffic:
            self._condition = wait_conditions.CURRENT_SPLIT
        if self._condition.traffic and not splits_traffic:
            raise CommandError.of(
                f"{self.ref} has no rollout", "name an InferenceService or a Knative Service"
            )
        self._evaluate(obj, replace(state, simulation=None))

    def update(self, snapshot: Snapshot) -> None:
        """Evaluate a new snapshot."""
        obj = snapshot.get(self.ref)
        if obj is None:
            self._status = WaitStatus.failed(inspector.RootCause(self.ref, "", "it was deleted"))
        else:
            self._evaluate(obj, EffectiveState(snapshot, ()))

    def _evaluate(self, obj: Raw, state: EffectiveState) -> None:
        context = self.context
        description = command_state.describe(obj, state, context)
        if wait_conditions.is_unsupported(description, self._condition):
            owner = description.owners[-1].ref if description.owners else None
            raise _build_no_readiness_error(self.ref, owner)
        self._status = wait_conditions.evaluate(description, self._condition, context.settings)
        if self._condition.traffic and description.rollout and description.rollout.model:
            self._follow(description.rollout)
        if self._status.cause is not None:
            self._reasons.add(self._status.cause.text, time.monotonic() - self._started_at)

    def _follow(self, rollout: Progress) -> None:
        """Warn if the result will not be about the model that the caller has deployed."""
        earlier, self._rollout = self._rollout, rollout
        if earlier and earlier.phase != "Succeeded" and not earlier.has_same_model(rollout):
            self._printer.warn(
                f"warning: a later edit replaced the model at step {earlier.step} of "
                f"{earlier.steps}; the result is that of the new edit"
            )

    def report_result(self) -> int:
        """Print the result and return the exit code."""
        if self._status.met:
            self._printer.print_lines([f"{kind_names.format_name(self.ref)} condition met"])
            return exit_status.OK
        cause = self._status.cause
        detail = cause and cause.format_for(self.ref)
        message = f"{self.ref} {self._describe_failure()}: {detail or 'no reason reported'}"
        describe = f"see ingressctl describe {kind_names.format_arguments(self.ref)}"
        remedy = cause.help if cause and cause.help else describe
        self._printer.print_error(Problem(message, remedy))
        return exit_status.NOT_READY

    def _describe_failure(self) -> str:
        expected = f"{self._condition.type}={self._condition.status}"
        if self._condition.traffic == "final":
            expected = "fully rolled out"
        elif self._condition.is_ready:
            expected = "ready"
        if self._status.is_terminal:
            verb = "be" if self._condition.traffic == "final" else "become"
            return f"will not {verb} {expected}"
        if not self.context.on_cluster or self.context.overlay.inputs:
            return f"is not {expected}"
        return f"is not {expected} after {time.monotonic() - self._started_at:.0f}s"


def _build_no_readiness_error(ref: Ref, owner: Ref | None) -> CommandError:
    detail = f"{ref} does not report readiness: its kind has no Ready condition"
    if owner is None:
        return CommandError.of(detail, "wait for its owner instead")
    target = kind_names.format_arguments(owner)
    return CommandError.of(detail, f"wait for its owner instead: ingressctl wait {target}")
