"""Observe whether a Knative revision can serve, and what its rollout waits for if it cannot.

A canary gets no share before one of its pods has been ready. If its revision starts at zero, the
controller sends it `GET /` to start one. A restarted pod looks ready until its readiness probe has
failed, so the controller waits for the probe's period times its failure threshold, plus 5 s. That
is 35 s by default.

It loses its share while it has no ready pod, unless it has `minReplicas: 0` and is at zero or
starts.
"""

from collections.abc import Iterable
from datetime import timedelta

from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.formats.timestamps import parse_timestamp
from ingressctl.api.knative import keys, revision_overrides
from ingressctl.api.kserve.rollout_waits import Lack, Reason, Shortage, Wait
from ingressctl.api.kserve.rollouts import Progress, RolloutState
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, annotations_of, is_terminating, labels_of, ref_of
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.drift import spec_comparison
from ingressctl.core.kinds import KNATIVE_REVISION, POD
from ingressctl.core.status import conditions
from ingressctl.core.values import Value
from ingressctl.sources.kserve.common import visibility
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.pods import pod_health
from ingressctl.sources.kserve.pods.pod_health import Health
from ingressctl.sources.kserve.rollouts import model_identity, pod_pools
from ingressctl.sources.kserve.rollouts.knative import frozen_routes

CREATING = Wait(Reason.KNATIVE, "Knative to create the latest revision")
STARTING = Wait(Reason.STARTING, "the latest revision to become ready")

_DEFAULT_PROBE_SECONDS, _DEFAULT_PROBE_RESULTS = 10, 3
_DEFAULT_PROGRESS_DEADLINE = timedelta(minutes=10)


class Revision(Value, frozen=True):
    """A Revision and its pods. `raw` has none of a rollout's overrides, and is empty if missing."""

    name: str
    raw: Raw
    pods: Health
    ready_pods: int
    may_be_loading: bool = False
    """Whether each ready pod has restarted too recently for its readiness to be true."""
    has_placed_pod: bool = False
    """Whether one of its pods has room, even if others have none."""
    may_freeze: bool = True
    """Whether a frozen Route would be harmless. It is not while a host has yet to be closed."""

    @property
    def has_ready_pod(self) -> bool:
        """Whether a request would find a pod."""
        return self.ready_pods > 0

    @property
    def model(self) -> str:
        """The identity of its model, or "" if it does not exist."""
        return model_identity.identify_revision(self.raw) if self.raw else ""

    @property
    def ready_condition(self) -> Raw:
        """The Ready condition, which lags behind the pods, and can be True without any."""
        return conditions.get_condition(get_mapping(self.raw, "status"), "Ready")

    @property
    def is_routable(self) -> bool:
        """Whether Knative reports it as Ready.

        Knative stops updating a Route that names an unready revision, even at 0%.
        """
        return self.ready_condition.get("status") == "True"

    @property
    def has_failed(self) -> bool:
        """Whether it is missing, or Knative has given up on it for now."""
        return not self.raw or self.ready_condition.get("status") == "False"

    @property
    def is_past_deadline(self) -> bool:
        """Whether Knative has given up on it because no pod was ready in time."""
        return self.ready_condition.get("reason") == "ProgressDeadlineExceeded"

    @property
    def is_lost(self) -> bool:
        """Whether it has a name, but does not exist."""
        return bool(self.name) and not self.raw

    @property
    def shortage(self) -> Shortage | None:
        """The reason why one of its pods is refused or has no node."""
        available = conditions.get_condition(get_mapping(self.raw, "status"), "ResourcesAvailable")
        condition = available or self.ready_condition
        reason, message = condition.get("reason"), condition.get("message") or "no pod was created"
        if reason == "Unschedulable":  # Knative may have removed the pod since
            return self.pods.unschedulable or Shortage(Lack.NODE, message)
        return pod_health.find_shortage(self.pods, message if reason == "FailedCreate" else "")

    @property
    def is_resolved(self) -> bool:
        """Whether Knative has tried to resolve its image tags, which completes `model`."""
        has_digests = bool(get_mapping(self.raw, "status").get("containerStatuses"))
        return has_digests or self.ready_condition.get("status") in ("True", "False")

    @property
    def is_available(self) -> bool:
        """Whether it has a ready pod, or may scale to zero and is not known to fail."""
        scales_to_zero = annotations_of(self.raw).get(revision_overrides.MIN_SCALE, "0") == "0"
        can_start = scales_to_zero and not (self.pods.is_crashed or self.pods.unschedulable)
        return self.is_routable and (self.has_ready_pod or can_start) and not self.may_be_loading

    @property
    def is_down(self) -> bool:
        """Whether its requests fail."""
        return not self.has_ready_pod and (self.has_failed or self.pods.is_crashed)

    def has_template(self, template: Raw) -> bool:
        """Return whether Knative created it from the template of a stored Knative Service."""
        return (
            annotations_of(template).items() <= annotations_of(self.raw).items()
            and spec_comparison.is_subset(template.get("spec"), self.raw.get("spec"))
            and model_identity.describe_template(template)
            == model_identity.describe_template(self.raw)
        )

    def has_started(self, progress: Progress) -> bool:
        """Return whether one of its pods has been ready during a rollout."""
        return (self.is_routable and self.has_ready_pod) or progress.has_started(self.name)

    def can_serve(self, progress: Progress) -> bool:
        """Return whether it may have a rollout's share. An accepted model has run before.

        Knative calls a revision unready if one more pod is refused, but the others keep serving.
        """
        is_serving = self.has_ready_pod and not self.may_be_loading
        is_usable = self.is_available or (is_serving and bool(self.shortage) and self.may_freeze)
        return is_usable and (progress.is_accepted or self.has_started(progress))


def read(scope: ServiceScope, name: str) -> Revision:
    """Return the state of a revision, which need not exist or have a name."""
    raw = scope.reader.get(scope.build_ref(KNATIVE_REVISION, name)) if name else None
    if raw is None or is_terminating(raw):
        return Revision(name, {}, pod_health.observe(()), ready_pods=0)
    pods = scope.reader.list(POD, scope.service.namespace, {keys.REVISION: name})
    health = pod_health.observe(pods, _get_probe_delay(raw))
    health = pod_health.add_stall(health, pods, scope.reader, scope.now)
    ready = len(health.ready)
    # A command may not have read the pods. Knative stops counting those of a parked revision.
    if not (pods or scope.reader.snapshot.is_live or revision_overrides.is_parked(raw)):
        ready = int(get_mapping(raw, "status").get("actualReplicas") or 0)
    ready_pods = (pod for pod in pods if ref_of(pod).name in health.ready)
    is_loading = _may_be_loading(scope, raw, ready_pods)
    is_placed = pod_health.count_placed(filter(pod_health.is_active, pods)) > 0
    own = revision_overrides.restore(raw)
    revision = Revision(name, own, health, ready, is_loading, is_placed)
    if revision.shortage and visibility.has_local_workloads(scope.service, scope.reader):
        route = labels_of(raw).get(keys.SERVICE, "")
        return replace(revision, may_freeze=not frozen_routes.has_public_hosts(scope, route))
    return revision


def _may_be_loading(scope: ServiceScope, revision: Raw, pods: Iterable[Raw]) -> bool:
    """Return whether the pods have restarted so recently that Ready may be out of date.

    Knative gives the readiness probe to the queue-proxy, which does not restart with the model. So
    the pod is Ready as soon as the model's container runs again, until that probe has failed.
    """
    restarts = list(map(pod_health.find_last_restart, pods))
    if not (scope.now and restarts and all(restarts)):
        return False
    seconds = _get_probe_delay(revision) + pod_health.REPORT_SECONDS
    remaining = seconds - (scope.now - min(filter(None, restarts))).total_seconds()
    if remaining > 0:
        scope.reader.requeue_after(remaining)
    return remaining > 0


def _get_probe_delay(revision: Raw) -> int:
    return max(map(_get_probe_seconds, list_items(revision.get("spec"), "containers")), default=0)


def _get_probe_seconds(container: Raw) -> int:
    probe = get_mapping(container, "readinessProbe")
    period = probe.get("periodSeconds") or _DEFAULT_PROBE_SECONDS
    return int(period * (probe.get("failureThreshold") or _DEFAULT_PROBE_RESULTS))


def add_health(
    scope: ServiceScope, state: RolloutState, stable: Revision, canary: Revision
) -> RolloutState:
    """Add the crashes of a canary that exists, and a wait if either revision cannot serve."""
    progress = state.progress
    # A revision that the rollout has stopped cannot recover, so nothing may wait for that.
    is_stopped = bool(progress.size and progress.size.is_stable_stopped)
    is_down = bool(stable.name) and stable.is_down and not is_stopped
    state = replace(
        state,
        has_started=canary.has_started(progress),
        pod_crashes=pod_health.count_crashes(
            canary.pods, progress.pod_crashes, scope.reader, scope.now
        ),
        interrupted_pods=canary.pods.interrupted,
        is_stable_down=is_down and not progress.is_accepted,
        is_stable_lost=stable.is_lost,
    )
    if not canary.can_serve(progress):
        return state.block(_explain(scope, stable, canary, has_started=state.has_started))
    if state.is_stable_down and progress.weight < FULL_PERCENT:
        return state.block(Wait(Reason.STABLE, f"the stable revision {stable.name} to recover"))
    return state


def _explain(scope: ServiceScope, stable: Revision, canary: Revision, *, has_started: bool) -> Wait:
    if canary.pods.is_crashed:
        return Wait(Reason.CRASHED, f"revision {canary.name} to recover from a crash")
    if has_started and canary.may_be_loading:
        subject = f"the restarted pods of revision {canary.name} to stay ready"
        return Wait(Reason.UNAVAILABLE, subject)
    shortage = canary.shortage
    if has_started:
        cause = f": {shortage}" if shortage else ""
        return Wait(Reason.UNAVAILABLE, f"revision {canary.name} to be ready again{cause}")
    if canary.is_available:
        subject = f"a request to start the first pod of {canary.name}; minReplicas: 1 does so too"
        return Wait(Reason.IDLE, subject)
    if not shortage or (canary.has_placed_pod and shortage.lack is not Lack.VOLUME):
        return _explain_start(scope, canary)
    service = labels_of(canary.raw).get(keys.SERVICE, "")
    if retired := find_retired(scope, service, stable.name, canary.name):
        return Wait(Reason.DRAINING, f"the pods of revision {retired} to make room")
    subject = "room for a pod" if shortage.lacks_room else "a pod"
    cause = pod_pools.explain_first_pod(scope, shortage)
    return Wait(Reason.CAPACITY, f"{subject} of {canary.name}: {cause}")


def _explain_start(scope: ServiceScope, canary: Revision) -> Wait:
    """Return the wait for a starting revision, with advice if it exceeds the progress deadline."""
    if pod_pools.has_no_spare(scope):
        return STARTING  # the rollout keeps that pod
    created = parse_timestamp(get_text(canary.raw, "metadata", "creationTimestamp"))
    is_late = canary.is_past_deadline
    if created and scope.now and keys.PROGRESS_DEADLINE not in annotations_of(canary.raw):
        remaining = (created + _DEFAULT_PROGRESS_DEADLINE - scope.now).total_seconds()
        is_late = is_late or remaining <= 0
        if remaining > 0:
            scope.reader.requeue_after(remaining)
    if not is_late:
        return STARTING
    advice = (
        "Knative replaces a pod that is not ready within its progress deadline, so if the model "
        f"loads for longer, raise the annotation {keys.PROGRESS_DEADLINE}"
    )
    return Wait(Reason.STARTING, f"{STARTING.subject}; {advice}")


def find_retired(scope: ServiceScope, service: str, *needed: str) -> str:
    """Return a revision of a Knative Service that still has pods but is not `needed`, or ""."""
    pods = scope.reader.list(POD, scope.service.namespace, {keys.SERVICE: service})
    running = (pod for pod in pods if pod_health.is_active(pod) or is_terminating(pod))
    return min({labels_of(pod).get(keys.REVISION, "") for pod in running} - {*needed}, default="")
