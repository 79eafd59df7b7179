"""Export the progress of rollouts, and what their gates last measured."""

from collections.abc import Iterable, Mapping
from typing import NamedTuple

from prometheus_client.core import GaugeMetricFamily, Metric
from prometheus_client.registry import Collector

from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.refs import Ref

_LABELS = ("namespace", "name", "canary")


class _Sample(NamedTuple):
    progress: Progress
    gates: Mapping[str, float]


class RolloutCollector(Collector):
    """Collects the rollouts that this replica advances."""

    def __init__(self) -> None:
        self._samples: dict[Ref, _Sample] = {}
        self._bypassed: set[Ref] = set()

    def record(self, ref: Ref, progress: Progress, gates: Mapping[str, float] | None) -> None:
        """Record a rollout. Without a new check, the same model keeps its gates' values."""
        if gates is None:
            old = self._samples.get(ref)
            gates = old.gates if old and old.progress.revision == progress.revision else {}
        self._samples[ref] = _Sample(progress, gates)

    def record_bypass(self, ref: Ref, is_bypassed: bool) -> None:
        """Record whether a model serves unchecked. In Standard mode, that needs no canary."""
        (self._bypassed.add if is_bypassed else self._bypassed.discard)(ref)

    def forget(self, ref: Ref) -> None:
        """Stop exporting a rollout."""
        self._samples.pop(ref, None)
        self._bypassed.discard(ref)

    def clear(self) -> None:
        """Stop exporting all rollouts."""
        self._samples.clear()
        self._bypassed.clear()

    def collect(self) -> Iterable[Metric]:
        """Yield the metric families."""
        weights = _build_family("weight", "The canary's percentage of the traffic.", "phase")
        failures = _build_family("failed_checks", "Failed checks in the current step.")
        values = _build_family("gate_value", "The value at the gate's last check.", "gate")
        stages = _build_family("stage", "1 for the rollout's stage and wait.", "stage", "wait")
        bypassed = GaugeMetricFamily(
            "ingressctl_rollout_bypassed",
            "1 while a model serves that the service's plan has not accepted.",
            labels=("namespace", "name"),
        )
        for ref in tuple(self._bypassed):
            bypassed.add_metric((ref.namespace, ref.name), 1)
        for ref, (progress, gates) in tuple(self._samples.items()):
            labels = (ref.namespace, ref.name, progress.canary)
            weights.add_metric((*labels, progress.phase), progress.share)
            stages.add_metric((*labels, progress.stage, progress.wait), 1)
            failures.add_metric(labels, progress.failures)
            for gate, value in gates.items():
                values.add_metric((*labels, gate), value)
        return weights, failures, values, stages, bypassed


def _build_family(name: str, text: str, *labels: str) -> GaugeMetricFamily:
    return GaugeMetricFamily(f"ingressctl_rollout_{name}", text, labels=(*_LABELS, *labels))
