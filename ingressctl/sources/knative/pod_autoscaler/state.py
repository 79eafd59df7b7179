"""The state of one PodAutoscaler reconcile, and the steps that both classes share."""

from collections.abc import Mapping
from datetime import datetime
from typing import Literal

from ingressctl.api.formats.mappings import omit_keys
from ingressctl.api.knative import autoscaling
from ingressctl.api.knative.autoscaler_config import AutoscalerConfig
from ingressctl.api.observed_generation import is_observed
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, annotations_of, kind_of, labels_of
from ingressctl.core.results.outcome import Outcome, Patch
from ingressctl.core.results.probes import ProbeRequest
from ingressctl.core.results.scaling import ScalingRequest
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions
from ingressctl.extensions.autoscaling import spec
from ingressctl.extensions.serving import resources
from ingressctl.sources.knative.common.reconciliation import Reconciliation

ACTIVE = "Active"
INITIALIZED = "ScaleTargetInitialized"
SKS_READY = "SKSReady"

Mode = Literal["Serve", "Proxy"]


class AutoscalerReconciliation(Reconciliation):
    """One reconcile of a PodAutoscaler, with its settings and its scale target."""

    def __init__(self, obj: Raw, config: AutoscalerConfig, reader: Reader, now: datetime) -> None:
        super().__init__(obj, (ACTIVE, INITIALIZED, SKS_READY), reader, now)
        self.config = config
        self.annotations = autoscaling.Annotations(annotations_of(obj))
        self.scaling = spec.resolve(
            self.annotations,
            config,
            container_concurrency=self.spec.get("containerConcurrency") or 0,
            is_reachable=self.spec.get("reachability") != "Unreachable",
        )
        self.target: Raw = self.spec.get("scaleTargetRef") or {}
        self.request: ScalingRequest | None = None
        self.probes: tuple[ProbeRequest, ...] = ()

    @property
    def ready_threshold(self) -> int:
        """The number of ready pods at which the revision is active."""
        is_initialized = self.conditions.is_true(INITIALIZED)
        return max(self.scaling.lower_bound, 1 if is_initialized else self.scaling.initial_scale)

    @property
    def is_assumed_ready(self) -> bool:
        """Whether a simulation takes it for granted that the pods start."""
        return self.assumes_ready and self.conditions.status(ACTIVE) != "False"

    def get_replicas(self) -> int:
        """Return the size of the scale target, which is 0 if it does not exist."""
        target = self.reader.get(self._target_ref)
        replicas = 0 if target is None else (target.get("spec") or {}).get("replicas")
        return 1 if replicas is None else int(replicas)

    def scale_to(self, replicas: int) -> None:
        """Patch the scale target unless it has that size."""
        if replicas != self.get_replicas() and self.reader.exists(self._target_ref):
            self.patches.append(Patch(self._target_ref, {"spec": {"replicas": replicas}}, "scale"))

    def add_serverless_service(self, mode: Mode, activators: int = 0) -> None:
        """Declare the ServerlessService. With 0 `activators`, it may use all of them."""
        annotations = omit_keys(annotations_of(self.obj), autoscaling.PREFIX + "metric")
        body = {
            "mode": mode,
            "objectRef": self.target,
            "protocolType": self.spec.get("protocolType") or "",
            **({"numActivators": activators} if activators else {}),
        }
        labels = labels_of(self.obj)
        self.add_child(resources.SERVERLESS_SERVICE, self.name, labels, annotations, spec=body)

    def copy_services(self, sks: Raw, message: str = "") -> None:
        """Report the Services of the ServerlessService and whether they are ready."""
        status = sks.get("status") or {}
        self.status["serviceName"] = status.get("serviceName") or ""
        self.status["metricsServiceName"] = status.get("privateServiceName") or ""
        ready = conditions.get_condition(status, "Ready")
        if ready.get("status") == "True" and is_observed(sks):
            self.conditions.set(SKS_READY, "True")
        elif ready.get("status") != "True" or not self.conditions.is_true(SKS_READY):
            # A ready ServerlessService that is only changing its mode keeps the revision ready.
            message = message or ready.get("message") or ""
            self.conditions.set(SKS_READY, "Unknown", "NotReady", message)

    def measure_age(self, condition: Mapping[str, object]) -> float:
        """Return the seconds for which a condition has had its status."""
        since = condition.get("lastTransitionTime")
        return (self.now - datetime.fromisoformat(str(since))).total_seconds() if since else 0

    def finish(self) -> Outcome:
        """Return the outcome, with what the running autoscaler and the prober have to do."""
        for required in ("serviceName", "metricsServiceName"):
            self.status.setdefault(required, "")
        return replace(super().finish(), scaling=self.request, probes=self.probes)

    @property
    def _target_ref(self) -> Ref:
        return Ref(*kind_of(self.target), self.namespace, self.target.get("name") or "")
