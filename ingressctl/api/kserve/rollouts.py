"""The progress of a progressive rollout, which is stored in ``status.annotations``."""

from collections.abc import Mapping
from datetime import datetime
from functools import lru_cache
from typing import Annotated, Any, Literal

import msgspec

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.formats.proxy_stats import Gateway
from ingressctl.api.formats.request_metrics import Series
from ingressctl.api.formats.timestamps import format_timestamp
from ingressctl.api.kserve import rollout_migrations, rollout_plans
from ingressctl.api.kserve.gate_tallies import Counters, Sample, Tally
from ingressctl.api.kserve.rollout_plans import Compare, Plan, PlanError
from ingressctl.api.kserve.rollout_sizes import Edits, Size, Time
from ingressctl.api.kserve.rollout_waits import STABLE_DOWN, STABLE_LOST, Reason, Wait
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, annotations_of, ref_of
from ingressctl.api.traffic import FULL_PERCENT

PLAN_ANNOTATION = "ingressctl.dev/rollout"
PLAN_PATH = f'metadata.annotations["{PLAN_ANNOTATION}"]'
PROGRESS_ANNOTATION = "ingressctl.dev/rollout-progress"
MODELS_ANNOTATION = "ingressctl.dev/rollout-models"
EARLIER_PODS_ANNOTATION = "ingressctl.dev/earlier-pods"
"""On a Deployment that replaces its pods in place: how to get the earlier ones back."""
STATE_ANNOTATIONS = (PROGRESS_ANNOTATION, MODELS_ANNOTATION)
NO_ROLLOUT = "there is no new revision to roll out"
"""The message of a progress that only records which model serves."""
ABORTED = "aborted with ingressctl canary abort"

Phase = Literal["Progressing", "Succeeded", "RolledBack"]
Stage = Literal[
    "Held",
    "Comparing",
    "Serving",
    "AwaitingApproval",
    "Promoting",
    "Succeeded",
    "Bypassed",
    "RollingBack",
    "RolledBack",
]
_REVERTED = (
    "the stable revision has the spec again, and keeps the only pod; the revision that the revert "
    "has created stays unready"
)
_AWAITING_APPROVAL = (
    "the canary awaits approval, and crashes or failed gates still roll it back; to approve it, "
    "add a step to the plan"
)


class Comparison(msgspec.Struct, frozen=True, omit_defaults=True):
    """The result of comparing the canary with the stable version. `summary` quotes no body."""

    result: Literal["Pending", "Passed", "Failed", "Inconclusive"]
    summary: str = ""
    unreadable: bool = False
    """Whether the requests could not be read, so that there are no responses to inspect."""


class Pin(msgspec.Struct, frozen=True, omit_defaults=True, rename="camel"):
    """A component whose Route a rollout pins."""

    stable: str = ""
    """The stable revision, or "" until the Route is pinned."""
    source: str = ""
    """The identity of the last model in the spec that KServe was seen to write."""
    generation: int = 0
    """The generation of the Knative Service that had that model."""
    spec: str = ""
    template: str = ""
    """With `maxSurge: 0`, hashes of the spec that it had, and of the template predicted for it."""
    is_waiting: bool = False
    """Whether a transformer or explainer has a new model that does not serve yet."""
    previous: str = ""
    """The revision before the last promotion, while its pods run. An abort returns to it."""
    released: str = ""
    """The revision whose redundant pin Knative has replaced, because that webhook is missing."""


class Observed(msgspec.Struct, frozen=True, omit_defaults=True, rename="camel"):
    """The edit and the Revision that a rollout is about, if KServe creates the revisions."""

    stamp: str = ""
    """Identifies the edit in place of `edit`, while a hold keeps the revision back."""
    revision: str = ""
    """The Revision of the current spec, or "" until it exists."""
    source: str = ""
    """The identity of the model in the spec and its runtime."""
    is_skipping: bool = False
    """Whether `skip` or `promote` has accepted that model, which has no Revision yet."""
    is_halted: bool = False
    """Whether KServe or Knative is overdue. Reporting that is a write too, so it is stored."""
    overdue_action: str = ""
    """The action that KServe or Knative has not taken in time, which `check` reports."""
    edit: str = ""
    """The service's generation, and a hash of its plan."""
    pins: Mapping[str, Pin] = {}
    has_hold: bool = False
    """Whether the spec still has a `canaryTrafficPercent` that ingressctl has set."""
    is_quota_full: bool = False
    """Whether a quota keeps KServe from reporting Ready. Clearing this ends KServe's backoff."""
    keeps_prev: bool = False
    """Whether the tag `prev` had a host before the Route was pinned."""

    @property
    def is_unpinned(self) -> bool:
        """Whether no pin has been seen yet, or an uninstall has removed it."""
        return not self.edit


class Progress(msgspec.Struct, frozen=True, omit_defaults=True, rename="camel"):
    """The state of a rollout. `step` starts at 1. In Knative mode, `canary` is a component."""

    canary: str
    phase: Phase
    step: Annotated[int, msgspec.Meta(ge=1)]
    steps: int
    weight: Annotated[int, msgspec.Meta(ge=0, le=100)]
    message: str = ""
    revision: str = ""
    """A hash of the canary's own spec and the attempt, which stands in for an unknown `model`."""
    held: bool = False
    """Whether the weight stays at 0 until the pods of a rolled-back model are replaced, the
    gates can read their metrics, and the comparison has passed."""
    waiting_since: Time | None = None
    """The start of `readyTimeout`. A wait that has no timeout does not count toward a later one."""
    serving_since: Time | None = None
    """The start of the pause; None until the canary is ready and its weight is routed."""
    watched_since: Time | None = None
    """Since when the canary has had a share before its pause, which the gates may read back to."""
    checked_at: Time | None = None
    """The time of this step's latest gate check."""
    failures: int = 0
    """The number of this step's checks in which a gate failed."""
    inconclusive: int = 0
    """The number of checks after the pause in which a gate had no usable result."""
    tallies: Mapping[str, Tally] = {}
    """The evidence of each gate that has recently been over its limit in this step."""
    requests: int = 0
    """The canary's requests that the built-in gates have seen in all steps."""
    counters: Counters | None = None
    """The canary's counters at this step's latest check, from which `requests` continues."""
    sample: Sample | None = None
    latency_bounds: Mapping[str, float] = {}
    """The seconds against which a latency gate is checked, if its `max` is no bucket's bound."""
    unreadable: str = ""
    """Why the gates of a held canary cannot see the stable version, and the remedy."""
    comparison: Comparison | None = None
    """The comparison of this model, if the plan has asked for one."""
    model: str = ""
    """A hash of what the canary's pods run. The progress applies only to that model."""
    attempt: int = 1
    shortcut: Literal["", "Accepted", "Unchecked"] = ""
    """Why the plan's steps do not apply: the model is already accepted, or cannot be held back."""
    next_stable: str = ""
    """In Knative mode, the revision of an accepted model, until it is the stable one."""
    kserve: Observed | None = None
    served: int | None = None
    """The share that the routes give to the model, if that is not `weight`."""
    wait: str = ""
    """The `Reason` for which the rollout waits."""
    is_stable_down: bool = False
    started: str = ""
    """The canary's Deployment or Revision, once one of its pods has been ready."""
    crashes: int = 0
    """The number of crashes in all steps."""
    pod_crashes: Mapping[str, int] | None = None
    """The crashes of each pod that are accounted for. None until the pods have been seen."""
    recovered_at: Time | None = None
    """Since when the canary has served again after this step's latest crash."""
    suspended_since: Time | None = None
    suspended_seconds: float = 0
    """The time after `serving_since` that does not count toward the pause."""
    waited_seconds: float = 0
    """The part of `readyTimeout` that this step's earlier crashes have used up."""
    unstarted_spec: str = ""
    """After the rollback of a model that never started, a hash of the spec that it had."""
    size: Size | None = None
    short_since: Time | None = None
    """Since when the rollout has waited for pods, without a change of its share."""
    is_gradual: bool = False
    """Whether a rollback moves only the traffic that the stable version's ready pods can carry."""
    is_stable_lost: bool = False
    """Whether the stable model is down because its Revision no longer exists."""
    promote_command: str = ""
    """While the stable model is down, the command that serves the new one. It is not stored."""
    own_spec: str = ""
    """A hash of the part of `model` that the service's own spec has, without its runtime."""
    changed_runtime: str = ""
    """The runtime, if its edit made this model of a spec that was accepted or under test."""
    edits: Edits | None = None
    is_reverted: bool = False
    """Whether the spec is again that of the only pod, so that its new revision never needs one."""
    fixed_pods: int = 0
    """The canary's size, if KServe sets it from the spec although the service may need more."""

    @property
    def share(self) -> int:
        """The percentage of the traffic that the model gets. `weight` is only the desired one."""
        return self.weight if self.served is None else self.served

    @property
    def measured_since(self) -> datetime | None:
        """The earliest time that the built-in gates may read back to, if they are being checked."""
        return self.serving_since or self.watched_since

    @property
    def stage(self) -> Stage:
        """The state that Events, metrics and commands report."""
        if self.shortcut == "Unchecked":
            return "Bypassed"
        if self.is_reverted:
            return "Succeeded"
        if self.phase == "RolledBack":
            return "RollingBack" if self.share else "RolledBack"
        if self.phase == "Succeeded":
            return "Succeeded" if self.is_accepted else "AwaitingApproval"
        if self.is_accepted:
            return "Promoting"
        if self.needs_comparison and not self.wait:
            return "Comparing"
        return "Held" if self.held or (self.wait and not self.share) else "Serving"

    @property
    def summary(self) -> str:
        """The message, with what still keeps clients from a working model."""
        if self.is_reverted:
            return _REVERTED
        parts = [self.message]
        if self.stage == "RollingBack":
            parts.append(f"it still gets {self.share}% of the traffic")
        if self.stage == "AwaitingApproval":
            parts.append(_AWAITING_APPROVAL)
        if self.size and self.size.needed > 1 and self.is_open and self.wait != Reason.PODS:
            parts.append(_describe_pods(self.size))
        elif self.size and self.size.waiting_for not in self.message:
            parts.append(f"waiting for {self.size.waiting_for}")
        if self.size and self.size.outage_since:
            since = format_timestamp(self.size.outage_since)
            parts.append(f"the service has been {self.size.describe_outage()} since {since}")
        if self.fixed_pods:
            parts.append(f"KServe keeps the canary at {self.fixed_pods} pod(s) until its promotion")
        for gate, bound in self.latency_bounds.items():
            parts.append(f"gate {gate} checks {bound:g}s, the next bound of the gateway's buckets")
        if self.is_stable_down and self.share < FULL_PERCENT:
            parts.append(self.outage)
        return "; ".join(filter(None, parts))

    @property
    def outage(self) -> str:
        """The message for a stable model that is down or lost, with the remedy."""
        return f"{STABLE_LOST if self.is_stable_lost else STABLE_DOWN}; {self.remedy}"

    @property
    def remedy(self) -> str:
        """The advice for ending the stable model's outage. It never suggests a rejected model."""
        if self.phase == "RolledBack":
            # Reverting only the runtime retries a model whose rollout it has interrupted.
            also = " and any unaccepted edit of the model" if self.changed_runtime else ""
            return f"{self.revert_advice}{also}, which starts the accepted model again"
        if self.is_stable_lost:
            return (
                "revert the model, or wait until the new one is ready, which then serves unchecked"
            )
        command = f"run {self.promote_command}, or " if self.promote_command else ""
        return (
            f"to serve the new one unchecked, {command}have it in spec.predictor and add "
            "skip: REASON to the plan"
        )

    @property
    def revert_advice(self) -> str:
        """The edit that undoes the change under test."""
        return (
            f"revert the change of {self.changed_runtime}"
            if self.changed_runtime
            else "revert the model"
        )

    @property
    def is_open(self) -> bool:
        """Whether the rollout runs, or has ended below 100 and can still be rolled back."""
        return self.phase == "Progressing" or self.stage == "AwaitingApproval"

    @property
    def is_idle(self) -> bool:
        """Whether the model that serves has had no rollout."""
        return self.is_complete and self.message == NO_ROLLOUT

    @property
    def is_abortable(self) -> bool:
        """Whether it is about a model whose abort removes the plan, unlike that of a pinned one."""
        return bool(self.model) and not (self.is_idle or self.kserve)

    @property
    def is_unpinned(self) -> bool:
        """Whether it belongs to a hold (`rollout_holds`), instead of to a pin."""
        return self.kserve is not None and self.kserve.is_unpinned

    @property
    def is_next_stable(self) -> bool:
        """Whether KServe's latest revision has nothing left to prove, and is to be promoted."""
        return bool(self.kserve and self.next_stable and self.next_stable == self.kserve.revision)

    @property
    def is_accepted(self) -> bool:
        """Whether no check can keep the model from its final weight any more."""
        return bool(self.shortcut) or self.is_complete or self.is_next_stable

    @property
    def has_exchanged(self) -> bool:
        """Whether the canary runs on capacity that the stable version has freed."""
        return bool(self.size and self.size.exchange_at and self.size.missing)

    def describe_overload(self) -> str:
        """Return why the stable version cannot take all traffic at once, or ""."""
        size = self.size
        if not (size and size.missing and (self.share or size.leaving)):
            return ""
        if size.is_stable_stopped:
            return "the stable version has no pod, so the service is down until it has started"
        return (
            f"the stable version has {size.needed - size.missing} of the {size.needed} ready pods "
            "that all traffic takes, so requests can fail until it has grown back"
        )

    def has_started(self, backend: str) -> bool:
        """Return whether a backend has had a ready pod. Without a name, a pause shows that."""
        return backend == self.started if self.started else self.serving_since is not None

    @property
    def is_complete(self) -> bool:
        """Whether the rollout has ended with all traffic on the canary."""
        return self.phase == "Succeeded" and self.weight == FULL_PERCENT

    def has_same_model(self, other: Progress) -> bool:
        """Return whether both are about one model in one canary, even if its hash is unknown."""
        if self.model and other.model:
            return self.canary == other.canary and is_same_model(self.model, other.model)
        return self.revision == other.revision

    @property
    def needs_comparison(self) -> bool:
        """Whether the canary must get no traffic, because its comparison has not passed."""
        return self.comparison is not None and self.comparison.result != "Passed"


class ComparedBackend(msgspec.Struct, frozen=True):
    """One of the two Services that a comparison calls."""

    host: str
    port: int
    address: str
    """The cluster IP, or `host` if there is none."""
    headers: Mapping[str, str]
    pod_template: Raw
    """A result is void if this changes. It is empty for a revision, which cannot change."""
    selector: Mapping[str, str] = {}
    """The labels of the pods that can answer. A revision has only one template, and needs none."""


class ComparisonJob(msgspec.Struct, frozen=True):
    """Everything that the controller needs to compare two versions, except the requests."""

    spec: Compare
    stable: ComparedBackend
    canary: ComparedBackend
    paths: Mapping[str, str]
    """The path for each request format, and under "" the one for any other."""
    component: str = "predictor"
    answers: Literal["live", "record", "replay"] = "live"
    """Whether the stable version's answers are only recorded, or taken from that recording."""


class RolloutState(msgspec.Struct, frozen=True):
    """The state of a rollout as observed by one reconcile."""

    plan: Plan
    progress: Progress
    names: Mapping[str, str]
    """The values of the placeholders in gate queries."""
    is_updated: bool
    """Whether the canary runs no earlier model."""
    wait: Wait | None
    """Why the pause is not running, or None if the canary is serving its weight."""
    series: tuple[Series, ...] = ()
    """The metrics of the canary's requests, for built-in gates."""
    stable_series: tuple[Series, ...] = ()
    gateways: tuple[Gateway, ...] = ()
    """The gateways to scrape for those series, if the controller has no Prometheus."""
    probed_until: datetime | None = None
    """When Knative's network layer last probed the routes, which the gateway counts as requests.
    It lies in the future while the probes go on."""
    request_timeout: float = 0
    """The seconds after which a hanging request fails, and the built-in gates can count it."""
    comparison_job: ComparisonJob | None = None
    """Set while the rollout needs a comparison and both versions have a Service."""
    idle_canary: ComparedBackend | None = None
    """Set while the canary needs a request to start its first pod."""
    has_started: bool = False
    pod_crashes: Mapping[str, int] | None = None
    """The crashes of each of the canary's pods, or None if it is unknown which pods those are."""
    interrupted_pods: frozenset[str] = frozenset()
    """The pods whose new restarts are their node's, and so no crashes."""
    is_stable_down: bool = False
    is_stable_lost: bool = False
    share: int | None = None
    """The canary's percentage in the routes, or None to take the weight for it."""
    is_share_final: bool = True
    """Whether the gateways have those routes, so that no earlier share is served."""
    is_split_by_routes: bool = False
    """Whether the service's own routes have the share, instead of Knative's."""
    spec_hash: str = ""
    """Identifies the canary's whole spec, with its resources and its scheduling."""
    has_shortage: bool = False
    """Whether a pod finds no room, which can make the service unready although it serves."""
    is_blocked: bool = False
    """Whether `wait` also keeps a held canary from its first step."""
    is_stop_due: bool = False
    """Whether the stable version's last pod is to stop, once nothing needs its answers."""
    stall: str = ""
    """Why the canary for which a pod has stopped makes no progress."""
    has_answers: bool = False
    """Whether the controller has recorded the stable version's answers for the comparison."""

    @property
    def may_start(self) -> bool:
        """Whether a held canary can take its first step."""
        return self.is_updated and not self.is_blocked

    def is_probed_after(self, time: datetime) -> bool:
        """Return whether the requests that the gateway has counted since then may be probes."""
        return self.probed_until is not None and time < self.probed_until

    def block(self, wait: Wait) -> RolloutState:
        """Return the state with a wait that also keeps a held canary from its first step."""
        return replace(self, wait=wait, is_blocked=True)


def _describe_pods(size: Size) -> str:
    ready = min(size.ready, size.wanted)
    return f"{ready} of {size.wanted} needed pods are ready" if size.wanted else ""


def split_model(model: str) -> tuple[str, str]:
    """Return the prefix of a model's identity, and the suffix with its dot."""
    prefix, dot, suffix = model.partition(".")
    return prefix, dot + suffix


def split_digest(model: str) -> tuple[str, str]:
    """Return the part of a model's identity that a spec has, and its images' with the `@`."""
    spec, at, digest = model.partition("@")
    return spec, at + digest


def is_same_model(first: str, second: str) -> bool:
    """Compare two identities. One that lacks the suffix or the digest matches any."""
    short, long = sorted((first, second), key=len)
    return short in (long, split_model(long)[0], split_digest(long)[0])


def start_step(plan: Plan, step: int, canary: str, revision: str) -> Progress:
    """Return the progress at the start of a step."""
    weight = plan.steps[step - 1].weight
    return Progress(canary, "Progressing", step, len(plan.steps), weight, revision=revision)


def move_to_step(plan: Plan, step: int, progress: Progress) -> Progress:
    """Start another step of the same rollout, which keeps its comparison and its crashes."""
    started = start_step(plan, step, progress.canary, progress.revision)
    return replace(
        started,
        comparison=progress.comparison,
        model=progress.model,
        attempt=progress.attempt,
        shortcut=progress.shortcut,
        next_stable=progress.next_stable,
        kserve=progress.kserve,
        started=progress.started,
        requests=progress.requests,
        latency_bounds=progress.latency_bounds,
        crashes=progress.crashes,
        pod_crashes=progress.pod_crashes,
        size=progress.size,
        own_spec=progress.own_spec,
        changed_runtime=progress.changed_runtime,
        edits=progress.edits,
        fixed_pods=progress.fixed_pods,
    )


def hold(progress: Progress) -> Progress:
    """Keep a canary at 0%. A rollout in progress returns to its first step afterwards."""
    return replace(progress, weight=0, held=progress.phase == "Progressing")


def reset_clocks(progress: Progress) -> Progress:
    """Return the progress whose pause and `readyTimeout` have yet to start."""
    return replace(
        progress,
        serving_since=None,
        waiting_since=None,
        watched_since=None,
        recovered_at=None,
        suspended_since=None,
        suspended_seconds=0,
        waited_seconds=0,
    )


def add_outage(
    progress: Progress, service: Ref, *, is_down: bool, is_lost: bool = False
) -> Progress:
    """Return the progress with the state of the stable model."""
    command = f"ingressctl canary {service.name} promote -n {service.namespace}"
    return replace(
        progress,
        is_stable_down=is_down,
        is_stable_lost=is_down and is_lost,
        promote_command=command if is_down else "",
    )


def has_plan_or_state(obj: Raw) -> bool:
    """Return whether the object has a plan, or its status still has the state of a removed one."""
    stored = get_mapping(obj, "status", "annotations")
    return PLAN_ANNOTATION in annotations_of(obj) or not stored.keys().isdisjoint(STATE_ANNOTATIONS)


def read_plan(obj: Raw) -> Plan | None:
    """Return the object's plan, or None if it has no valid one. Admission reports the error."""
    text = annotations_of(obj).get(PLAN_ANNOTATION)
    try:
        return rollout_plans.parse(text) if isinstance(text, str) else None
    except PlanError:
        return None


def read_compare(obj: Raw) -> Compare | None:
    """Return the comparison that the object's plan asks for, or None."""
    plan = read_plan(obj)
    return plan.compare if plan else None


def read_progress(obj: Raw) -> Progress | None:
    """Return the object's stored progress, or None if it is missing or malformed."""
    progress = parse_progress(get_mapping(obj.get("status"), "annotations"))
    if progress is None or not progress.is_stable_down:
        return progress
    return add_outage(progress, ref_of(obj), is_down=True, is_lost=progress.is_stable_lost)


def parse_progress(annotations: Mapping[str, object]) -> Progress | None:
    """Return the progress in some annotations, or None if it is missing or malformed."""
    text = annotations.get(PROGRESS_ANNOTATION)
    return _decode_progress(text) if isinstance(text, str) else None


@lru_cache(maxsize=64)
def _decode_progress(text: str) -> Progress | None:
    """Migrate and decode a stored progress, or return None if it is invalid.

    The result is cached, because one reconcile reads the same text many times.
    """
    try:
        return msgspec.json.decode(rollout_migrations.migrate_progress(text), type=Progress)
    except ValueError, RecursionError:
        return None


def with_progress(status: Mapping[str, Any], progress: Progress | None) -> Mapping[str, Any]:
    """Return the status with its progress replaced, or removed if `progress` is None."""
    current = get_mapping(status, "annotations")
    if progress is None and PROGRESS_ANNOTATION not in current:
        return status
    annotations = {key: text for key, text in current.items() if key != PROGRESS_ANNOTATION}
    if progress is not None:
        stored = replace(progress, promote_command="")
        annotations[PROGRESS_ANNOTATION] = msgspec.json.encode(stored).decode()
    rest = {key: value for key, value in status.items() if key != "annotations"}
    return {**rest, "annotations": annotations} if annotations else rest
