"""The autoscaler of one revision whose requests all pass through the activator."""

import math

from ingressctl.api.knative.autoscaling import RPS
from ingressctl.core.results.scaling import Decision, ScalingSpec
from ingressctl.extensions.autoscaling import decision
from ingressctl.extensions.autoscaling.decision import Activity, History
from ingressctl.extensions.autoscaling.load import LoadWindows, RequestMeter


class Autoscaler:
    """Keeps the state between decisions. The caller supplies the time and counts requests."""

    def __init__(self, spec: ScalingSpec, *, ready: int, now: float) -> None:
        self.spec = spec
        self.meter = RequestMeter(now)
        self.desired = Decision(ready, "startup")
        self._history = History.start(ready, now)
        self._windows = LoadWindows.create(spec)
        self._sampled = now
        self._is_initialized = False
        self._active_since = self._idle_since = now if ready else -math.inf
        self._apply(self.desired.override(max(ready, spec.initial_scale), "initial scale"), now)

    def update(self, spec: ScalingSpec) -> None:
        """Use new settings from the next decision on."""
        self._windows = self._windows.adapt(self.spec, spec)
        self.spec = spec

    def start_request(self, now: float) -> None:
        """Count a request. At zero, scale up without waiting for the next decision."""
        self.meter.start_request(now)
        if self.desired.replicas == 0:
            # The idle time must not dilute the new load.
            self._windows = LoadWindows.create(self.spec)
            self._apply(Decision(max(1, self.spec.activation_scale), "a request arrived"), now)

    def sample(self, now: float) -> None:
        """Record the load. A late sample fills every second that it covers, leaving no gap."""
        seconds = range(math.floor(self._sampled) + 1, math.floor(now) + 1)
        if not seconds:
            return
        sample = self.meter.take_sample(now)
        value = sample.requests / len(seconds) if self.spec.metric == RPS else sample.concurrency
        for second in seconds[-self.spec.stable_window :]:
            self._windows.record(second, value)
        self._sampled = now

    def decide(self, *, ready: int, now: float) -> None:
        """Update `desired`. Without current metrics, the size is kept."""
        self._is_initialized |= ready >= min(self.spec.initial_scale, self.desired.replicas)
        load = self._windows.compute_load(now)
        if load is None or now - self._sampled > decision.TICK_SECONDS:
            self._apply(Decision(self.desired.replicas, "no metrics"), now)
            return
        result = decision.recommend(self.spec, self._history, load, ready=ready, now=now)
        self._history = result.history
        self._apply(result.decision, now)

    def _apply(self, recommended: Decision, now: float) -> None:
        if recommended.replicas or self.meter.active:
            self._idle_since = now
        activity = Activity(
            self._is_initialized,
            active_for=now - self._active_since,
            idle_for=now - self._idle_since,
            requests=self.meter.active,
        )
        before, self.desired = self.desired, decision.apply_bounds(self.spec, recommended, activity)
        if before.replicas == 0:
            self._active_since = now if self.desired.replicas else -math.inf
            self._idle_since = self._active_since
