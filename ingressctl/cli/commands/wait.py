"""``ingressctl wait``: wait for a condition, stopping early on a terminal failure."""

import time
from collections.abc import Callable
from typing import Annotated

import typer

from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.cli import (
    command_state,
    diagnostics,
    exit_status,
    name_completion,
    options,
    targets,
)
from ingressctl.cli.exit_status import CommandError, Problem
from ingressctl.cli.inputs import cluster_reader, cluster_watch, command_context
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.cli.output.console import Printer
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.describe import inspector, wait_conditions
from ingressctl.plan.describe.wait_conditions import WaitCondition, WaitStatus
from ingressctl.plan.routing.effective_state import EffectiveState
from ingressctl.reconcile.resources import kind_names
from ingressctl.sources import registry

LASTING_SECONDS = 1.0

_ROLLOUT_KINDS = tuple(
    kind for kind, source in registry.BY_KIND.items() if source.commands.edit_canaries
)


@options.command
def command(
    *,
    target: name_completion.ObjectArgument,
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
    """Wait until an object is ready, showing what it is waiting for.

    Each new reason that lasts for a second is printed with the elapsed time. The wait ends early
    on a failure that needs your action: an admission rejection, a missing CRD, an invalid
    ConfigMap, a name or host conflict, a model or revision that fails at startup, or an exceeded
    progress deadline. Files are checked only once.

    An InferenceService or a Knative Service must also serve its latest spec with the desired
    weights, and a rollback is a terminal failure. Under a rollout plan, those are the weights of
    the current step; --for rollout waits until the plan has succeeded. --for condition=Ready
    reads only that condition, which stays true while an older model serves.

    Exits with 0 when the condition is met, with 3 on a timeout or terminal failure, and with 2 if
    the object is not found or an input object is rejected.

    Examples:
      ingressctl wait isvc/model                                        # needs a kubeconfig
      ingressctl wait isvc/model --timeout 10m -q                       # needs a kubeconfig
      ingressctl wait isvc/model --for rollout --timeout 1h             # needs a kubeconfig
      ingressctl wait deploy/model-predictor --for condition=Available  # needs a kubeconfig
    """
    with diagnostics.handle_errors(output_flags) as printer:
        printer.reports_readiness = True
        targets.split(target)
        condition = None if condition_text is None else _parse_condition(condition_text)
        seconds = cluster_reader.parse_duration(timeout, "--timeout") or 0.0
        context = command_context.build_whole(
            input_flags, reconcile_flags, provider_flags, base, printer, with_descendants=True
        )
        waiter = _Waiter(target, condition, context, printer, input_flags.namespace)
        failed = waiter.start()
        if context.on_cluster and not context.overlay.inputs and seconds and not waiter.is_done:
            waiter.watch(base, seconds)
        code = waiter.report_result()
        raise typer.Exit(exit_status.ERROR if failed else code)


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
        self,
        target: str,
        condition: WaitCondition | None,
        context: CommandContext,
        printer: Printer,
        namespace: str,
    ) -> None:
        self._target = target
        self._is_default = condition is None
        self._condition = condition or WaitCondition()
        self._context = context
        self._printer = printer
        self._namespace = namespace
        self._started_at = time.monotonic()
        self._reasons = ReasonLog(printer.info)
        self._status = WaitStatus.pending(None)
        self._ref = Ref("", "", "", "")
        self._rollout: Progress | None = None

    @property
    def is_done(self) -> bool:
        """Whether the condition is met or can no longer be met."""
        return self._status.met or self._status.is_terminal

    def start(self) -> bool:
        """Evaluate the condition once. Return whether any input failed to reconcile."""
        context = self._context
        # A wait must not assume that pods become ready.
        state = command_state.predict(context, after_rollout=False)
        failed = diagnostics.report_failures(state, context, self._printer)
        obj = targets.find_object(self._target, context, state.snapshot, namespace=self._namespace)
        self._ref = ref_of(obj)
        splits_traffic = self._ref.group_kind in _ROLLOUT_KINDS
        if self._is_default and splits_traffic:
            self._condition = wait_conditions.CURRENT_SPLIT
        if self._condition.traffic and not splits_traffic:
            raise CommandError.of(
                f"{self._ref} has no rollout", "name an InferenceService or a Knative Service"
            )
        self._evaluate(obj, replace(state, simulation=None))
        return failed

    def watch(self, base: options.BaselineFlags, seconds: float) -> None:
        """Watch the cluster until the wait is done or times out."""
        remaining = max(seconds - (time.monotonic() - self._started_at), 0.1)
        cluster_watch.watch(
            self._ref,
            self._context,
            base,
            self._printer,
            self._handle_update,
            seconds=remaining,
            recheck_seconds=LASTING_SECONDS,
        )

    def _handle_update(self, snapshot: Snapshot) -> bool:
        """Evaluate a new snapshot. Return whether the wait is done."""
        obj = snapshot.get(self._ref)
        if obj is None:
            self._status = WaitStatus.failed(inspector.RootCause(self._ref, "", "it was deleted"))
        else:
            self._evaluate(obj, EffectiveState(snapshot, ()))
        return self.is_done

    def _evaluate(self, obj: Raw, state: EffectiveState) -> None:
        context = self._context
        description = command_state.describe(obj, state, context)
        if wait_conditions.is_unsupported(description, self._condition):
            owner = description.owners[-1].ref if description.owners else None
            raise _build_no_readiness_error(self._ref, owner)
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
            self._printer.print_lines([f"{kind_names.format_name(self._ref)} condition met"])
            return exit_status.OK
        cause = self._status.cause
        detail = cause and cause.format_for(self._ref)
        message = f"{self._ref} {self._describe_failure()}: {detail or 'no reason reported'}"
        describe = f"see ingressctl describe {kind_names.format_arguments(self._ref)}"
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
        if not self._context.on_cluster or self._context.overlay.inputs:
            return f"is not {expected}"
        return f"is not {expected} after {time.monotonic() - self._started_at:.0f}s"


def _build_no_readiness_error(ref: Ref, owner: Ref | None) -> CommandError:
    detail = f"{ref} does not report readiness: its kind has no Ready condition"
    if owner is None:
        return CommandError.of(detail, "wait for its owner instead")
    target = kind_names.format_arguments(owner)
    return CommandError.of(detail, f"wait for its owner instead: ingressctl wait {target}")
