"""Carry one revision's scaling decision from tick to tick, in a cluster."""

import math

from ingressctl.core.results.scaling import Decision, ScalingSpec, ScalingState
from ingressctl.extensions.autoscaling import decision
from ingressctl.extensions.autoscaling.decision import LAST_REPLICA, History
from ingressctl.extensions.autoscaling.load import Load

SERVE_DELAY_SECONDS = 10
"""Seconds of sufficient capacity before switching to Serve mode. Proxy mode has no delay."""


class Decider:
    """Applies `decision.recommend`, but never scales down on less than the whole load.

    `replicas` is the size at the start. What the load was before then is unknown, so the size is
    kept for as long as that load could have kept it.
    """

    def __init__(self, spec: ScalingSpec, *, replicas: int, now: float) -> None:
        self.spec = spec
        self.history = History()
        self.decision = None if replicas else Decision(0, f"no load for {spec.stable_window}s")
        self.excess_burst_capacity = estimate_excess_capacity(spec)
        self._initial_replicas = replicas
        warm_up = max(spec.stable_window, spec.scale_down_delay)
        self._warm_at = now + warm_up if replicas else -math.inf
        self._needs_activator: bool | None = None
        self._last_shortage = -math.inf
        self._is_complete = True

    @property
    def is_at_zero(self) -> bool:
        """Whether the last decision was zero."""
        return self.decision is not None and self.decision.replicas == 0

    @property
    def state(self) -> ScalingState:
        """The result for the reconciler. A zero counts only while the metrics confirm it."""
        is_doubtful = self.is_at_zero and not self._is_complete
        return ScalingState(None if is_doubtful else self.decision, self._needs_activator)

    def decide(
        self,
        load: Load | None,
        *,
        ready: int,
        now: float,
        is_complete: bool = True,
        has_open_requests: bool = False,
    ) -> None:
        """Update the decision. `is_complete` means that every activator and pod was counted."""
        self._is_complete = is_complete and load is not None
        if load is None:
            return
        result, excess, self.history = decision.recommend(
            self.spec, self.history, load, ready=ready, now=now, quotes_load=False
        )
        if has_open_requests and result.replicas == 0:
            result = result.override(1, "requests are in progress", LAST_REPLICA)
        # While traffic moves to the pods, a second of it can be counted at the activator as well.
        margin = (
            max(0, load.panic) / self.spec.panic_window if self.spec.target_burst_capacity else 0
        )
        self.accept(self._prevent_early_scale_down(result, now), excess, now, margin)

    def accept(self, result: Decision, excess: int, now: float, margin: float = 0) -> None:
        """Store a result. The activator leaves the path only with `margin` to spare."""
        self.decision, self.excess_burst_capacity = result, excess
        if excess < (math.floor(margin) if self._needs_activator else 0):
            self._needs_activator, self._last_shortage = True, now
        elif self._is_complete and now - self._last_shortage >= SERVE_DELAY_SECONDS:
            self._needs_activator = False

    def _prevent_early_scale_down(self, result: Decision, now: float) -> Decision:
        current = self._initial_replicas if self.decision is None else self.decision.replicas
        if max(result.replicas, self.spec.lower_bound) >= current:
            return result
        if not self._is_complete:
            return Decision(current, "no scale-down while metrics are missing", "missing-metrics")
        if now < self._warm_at:
            return Decision(current, "no scale-down until a full window is measured", "warm-up")
        return result


def estimate_excess_capacity(spec: ScalingSpec) -> int:
    """Return the excess burst capacity of an idle revision at its initial scale."""
    return int(decision.compute_excess_capacity(spec, 0, spec.initial_scale))
