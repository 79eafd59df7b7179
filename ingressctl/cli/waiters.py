"""Evaluate the condition of `wait` for each object as the cluster changes, and report it."""

import time
from collections.abc import Callable, Sequence
from functools import partial

from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, kind_of, ref_of
from ingressctl.cli import command_state, exit_status, options
from ingressctl.cli.exit_status import CommandError, Problem
from ingressctl.cli.inputs import cluster_watch
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.cli.output.console import Printer
from ingressctl.core.snapshot import Kind, Snapshot
from ingressctl.plan.describe import inspector, wait_conditions
from ingressctl.plan.describe.inspector import Description
from ingressctl.plan.describe.wait_conditions import WaitCondition, WaitStatus
from ingressctl.plan.routing.effective_state import EffectiveState
from ingressctl.reconcile.resources import kind_names
from ingressctl.sources import registry

LASTING_SECONDS = 1.0
_LIST_SECONDS = 10.0
"""The time to read a further namespace, if an earlier one has used up the timeout."""

ROLLOUT_KINDS = tuple(
    kind for kind, source in registry.BY_KIND.items() if source.commands.edit_canaries
)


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


class Waiter:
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
        splits_traffic = self.ref.group_kind in ROLLOUT_KINDS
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
        if self._condition.traffic:
            _require_readable_weights(description, context.forbidden)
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


def _require_readable_weights(description: Description, forbidden: frozenset[Kind]) -> None:
    """Raise CommandError if a split is only in routes that the user may not list."""
    shares = [share for split in description.splits for share in split.shares]
    is_unseen = len(shares) > 1 and all(share.served is None for share in shares)
    routes = description.step.output.objects if description.step and is_unseen else ()
    if kind := min(forbidden.intersection(map(kind_of, routes)), default=None):
        name = kind_names.format_plural(kind_names.BY_IDENTITY[kind])
        remedy = f"request list permission on {name}, or pass --for condition=Ready"
        raise CommandError.of(f"cannot read the weights of {description.ref}", remedy)


def watch(
    waiters: Sequence[Waiter], base: options.BaselineFlags, printer: Printer, deadline: float
) -> None:
    """Watch the cluster until all waits are done or time out. One watch serves a namespace."""
    groups: dict[tuple[str, Kind], list[Waiter]] = {}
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


def _update_all(waiters: Sequence[Waiter], snapshot: Snapshot) -> bool:
    """Evaluate a new snapshot. Return whether all waits are done."""
    for waiter in waiters:
        if not waiter.is_done:
            waiter.update(snapshot)
    return all(waiter.is_done for waiter in waiters)
