"""The reasons for which a rollout waits, and what each means for its clocks.

Each reason names what the rollout waits for:

- `Starting`, `Capacity`, `Idle`: the canary's new pods, room for them, or a first pod of a revision
  that starts at zero.
- `Crashed`: its recovery. `readyTimeout` applies to the sum of a step's outages.
- `Gateway`: the routes that ingressctl writes.
- `Pods`, `Unavailable`: more pods, or those that it lost without a crash. Gates keep checking the
  share that it has.
- `Draining`, `Stable`, `Component`: the deletion of an earlier canary's pods, the stable version,
  or a new transformer or explainer.
- `KServe`, `Knative`, `Configuration`: that controller, or the user's correction of the plan or the
  installation.
"""

from datetime import timedelta
from enum import Enum, StrEnum
from typing import NamedTuple

STABLE_DOWN = "the stable model is down"
STABLE_LOST = "the stable revision was lost, so no model serves"
OVER_QUOTA = "exceeded quota"
"""The start of the API server's error for a pod that exceeds a ResourceQuota."""
LONG_WAIT = timedelta(minutes=15)
"""From when a wait or a pause counts as long. The Cluster Autoscaler gives a new node that time."""


class Reason(StrEnum):
    """The values are stored in the progress, and exported as a label."""

    STARTING = "Starting"
    """The canary's new pods are not ready yet."""
    IDLE = "Idle"
    """The canary is scaled to zero, and has never had a pod."""
    CAPACITY = "Capacity"
    """No node or quota has room for the canary's first pod."""
    PODS = "Pods"
    """A version has too few ready pods for its traffic, and gets the share that they can carry."""
    DRAINING = "Draining"
    """Pods of an earlier model have yet to terminate."""
    CRASHED = "Crashed"
    UNAVAILABLE = "Unavailable"
    """The canary has lost its pods without a crash, as in an eviction."""
    GATEWAY = "Gateway"
    """The routes that ingressctl writes do not have the weight yet."""
    KSERVE = "KServe"
    KNATIVE = "Knative"
    STABLE = "Stable"
    """The stable version is down, or is being replaced."""
    COMPONENT = "Component"
    """A transformer or explainer that changes with the model is not ready."""
    CONFIGURATION = "Configuration"
    """The plan cannot run until the user changes it or the installation."""


POD_WAITS = (Reason.CAPACITY, Reason.PODS, Reason.DRAINING, Reason.UNAVAILABLE, Reason.COMPONENT)
_STARTS = (Reason.STARTING, Reason.IDLE, Reason.CAPACITY)


class Lack(Enum):
    """The reason that a pod cannot be created or scheduled. The value is the remedy."""

    QUOTA = "raise that ResourceQuota"
    NODE = "add a node that fits"
    GATE = "ask the queue that set the scheduling gate to admit the pod"
    SCHEDULER = "read the pod's Events, and check its scheduler's queue and its ResourceClaims"
    VOLUME = (
        "read the pod's Events; a ReadWriteOnce volume cannot be attached to a second node, so use "
        "ReadOnlyMany"
    )
    ADMISSION = "correct the pod, or the webhook or policy that refuses it"


class Shortage(NamedTuple):
    """Why a pod is missing, in the words of the scheduler or the API server."""

    lack: Lack
    message: str

    @property
    def lacks_room(self) -> bool:
        """Whether the shortage may end when another pod of the service is deleted."""
        return self.lack is not Lack.ADMISSION

    def __str__(self) -> str:
        return f"{self.message}; {self.lack.value}"


class Wait(NamedTuple):
    """Why a rollout does not proceed. `subject` completes "waiting for"."""

    reason: Reason
    subject: str
    keeps_series: bool = False
    """Whether the awaited routes leave the gates' series counting the same pods."""

    @property
    def is_start(self) -> bool:
        """Whether the awaited pods have never been ready."""
        return self.reason in _STARTS

    @property
    def times_out(self) -> bool:
        """Whether `readyTimeout` applies. No model is rejected for another part's delay."""
        return self.is_start or self.reason in (Reason.CRASHED, Reason.GATEWAY)

    @property
    def restarts_pause(self) -> bool:
        """Whether the gates' series may count other pods afterwards. Other waits suspend it."""
        return self.is_start or (self.reason == Reason.GATEWAY and not self.keeps_series)
