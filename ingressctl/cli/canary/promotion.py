"""Promote a Standard-mode canary in several edits, unless a controller moves its traffic first.

KServe deletes a canary as soon as the spec drops it. After a single edit, the old model would
therefore get the canary's share until the predictor's new pods are ready.
"""

import time
from collections.abc import Callable
from typing import NoReturn

import typer

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.observed_generation import is_observed
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.cli import exit_status, options
from ingressctl.cli.canary import changes
from ingressctl.cli.canary.target import Target
from ingressctl.cli.exit_status import Problem
from ingressctl.cli.inputs import cluster_watch
from ingressctl.cli.output.console import Printer
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.source.canary_edits import Edit, Request, Stage
from ingressctl.core.status import workload_progress
from ingressctl.plan.describe.inspector import Description

DEFAULT_TIMEOUT_SECONDS = 600.0
REACTION_SECONDS = 15.0
"""The longest wait for a write by a controller, which not every edit causes."""
PROPAGATION_SECONDS = 3.0
"""The time that gateways get to apply a stored route."""
_FILE_STAGES: tuple[tuple[Stage, str], ...] = (
    ("copy", "This one copies the model to spec.predictor."),
    ("drain", "This one gives the canary 0%, so the predictor's pods must already have its model."),
)


def select_file_edit(
    target: Target, request: Request, edit: Edit, printer: Printer
) -> tuple[Request, Edit]:
    """Return the next of the edits that promote a canary in a manifest, and say what follows."""
    wait = f"ingressctl wait isvc/{target.ref.name} -n {target.ref.namespace} --for rollout"
    for stage, action in _FILE_STAGES:
        staged = replace(request, stage=stage)
        step = changes.compute(target.obj, target, staged)
        if step.obj != target.obj:
            printer.warn(
                "KServe deletes a canary before it updates its routes, so a promotion takes "
                f"several edits. {action} Deploy it, run {wait}, and then run promote again."
            )
            return staged, step
    printer.warn("This is the last edit. Deploy it only after the earlier ones have rolled out.")
    return request, edit


class ClusterPromotion:
    """Saves each edit once the previous one has taken effect. A new run continues an old one."""

    def __init__(
        self, target: Target, request: Request, cluster: options.BaselineFlags, printer: Printer
    ) -> None:
        self._target, self._request = target, request
        self._cluster, self._printer = cluster, printer
        name = InferenceService(target.obj).object_name("predictor")
        self._predictor = Ref(*DEPLOYMENT, target.ref.namespace, name)

    def run(self, canary: str, seconds: float) -> None:
        """Promote the canary. Raises CommandError, or exits if a step takes over `seconds`."""
        # 1. Give the predictor the canary's model, while the canary keeps its share.
        generation = self._get_generation(self._target.context.overlay.snapshot)
        is_copied = self._save(replace(self._request, stage="copy"))
        self._printer.info(f"waiting for {self._predictor} to run the model of {canary}")
        if is_copied:
            self._wait(
                lambda state: self._get_generation(state.snapshot) != generation,
                min(seconds, REACTION_SECONDS),
            )
        self._wait_for_pods(canary, seconds)
        # 2. Take the canary out of the routes, because KServe deletes its Service before that.
        drain = replace(self._request, stage="drain")
        self._save(drain)
        if changes.compute(self._target.obj, self._target, drain).drains_canary:
            self._printer.info(f"waiting for the traffic to leave {canary}")
            if not self._wait(lambda state: not _has_traffic(canary, state), seconds):
                self._give_up(f"the routes still send traffic to {canary} after {seconds:g}s")
            time.sleep(PROPAGATION_SECONDS)
        # 3. Remove it.
        self._save(self._request)

    def _wait_for_pods(self, canary: str, seconds: float) -> None:
        """Wait until the predictor has replaced its pods, or exit as soon as a new one crashes."""
        crashes: list[str] = []

        def is_over(state: Description) -> bool:
            if self._has_new_pods(state):
                return True
            failures = state.list_update_failures()
            crashes.extend(cause.text for cause in failures if cause.reason == "CrashLoopBackOff")
            return bool(crashes)

        if not self._wait(is_over, seconds):
            self._give_up(
                f"{self._predictor} has not replaced its pods after {seconds:g}s. spec.predictor "
                f"has the new model, and {canary} keeps its share"
            )
        if crashes:
            self._give_up(crashes[0], "fix the crash, or restore the earlier spec.predictor")

    def _save(self, request: Request) -> bool:
        """Save one edit, and return whether it changed the spec."""
        before = self._target.obj
        stored = changes.save_to_cluster(self._target, request, self._cluster)
        self._target = replace(self._target, obj=stored)
        return stored.get("spec") != before.get("spec")

    def _wait(self, is_done: Callable[[Description], bool], seconds: float) -> bool:
        """Return whether the condition was met in time. Another client's edit ends the wait."""
        target, is_met = self._target, False

        def handle(snapshot: Snapshot) -> bool:
            nonlocal is_met
            state = target.describe(snapshot)
            changes.require_unchanged(target, state.obj)
            is_met = is_done(state)
            return is_met

        cluster_watch.watch(
            target.ref, target.context, self._cluster, self._printer, handle, seconds=seconds
        )
        return is_met

    def _get_generation(self, snapshot: Snapshot) -> object:
        return get_mapping(snapshot.get(self._predictor), "metadata").get("generation")

    def _has_new_pods(self, state: Description) -> bool:
        """Return whether the predictor has all its pods, and none with an earlier template."""
        deployment = state.snapshot.get(self._predictor) or {}
        if self._predictor in state.pending_workloads:
            return False
        if not is_observed(deployment):
            return False
        if workload_progress.count_old_pods(deployment) > 0:
            return False
        replicas = get_mapping(deployment, "spec").get("replicas", 1)
        return bool(workload_progress.count_pods(deployment) >= replicas)

    def _give_up(self, reason: str, next_step: str = "promote again") -> NoReturn:
        ref = self._target.ref
        remedy = f"see ingressctl describe isvc/{ref.name} -n {ref.namespace}, then {next_step}"
        self._printer.print_error(Problem(f"{ref} is not promoted yet: {reason}", remedy))
        raise typer.Exit(exit_status.NOT_READY)


def _has_traffic(canary: str, state: Description) -> bool:
    shares = (share for split in state.splits for share in split.shares)
    return any(share.served for share in shares if share.variant == canary)
