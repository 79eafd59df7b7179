"""Run a history on one cluster, with or without its plan.

Without a plan, a new model replaces the old one directly. Every model is healthy there, though it
may be slow, because a twin that crashes would excuse anything.
"""

import copy
from collections import deque
from contextlib import contextmanager
from typing import NamedTuple
from unittest import mock

from ingressctl.api.formats import selectors
from ingressctl.cluster.rollouts import release_pods
from ingressctl.cluster.rollouts.gate_reader import GateReader
from ingressctl.rollouts.gate_checks import GateCheck, GateResult
from tests.simulator import failures
from tests.simulator.api import Client
from tests.simulator.comparisons import WRONG
from tests.simulator.invariants import ViolationError
from tests.simulator.manifests import SERVICE
from tests.simulator.pods import NEVER
from tests.simulator.twins import excuses
from tests.simulator.twins.histories import SETTLE_SECONDS, UNSTARTABLE, Event
from tests.simulator.twins.traffic import SLOW, TICK_SECONDS, Traffic

WARM_UP_SECONDS, FAULT_SECONDS = 120, 100
QUIET_SECONDS = 1200
MAX_STALL_SECONDS, MAX_REMEDIES = 1400, 6
"""A rollout that stands still for longer than its longest pause must name a remedy."""
MAX_WRITES_PER_TICK = 300
LOOP_TICKS, MAX_LOOP_WRITES = 30, 1500
"""A slower loop shows within two minutes."""
ENDED = ("Succeeded", "RolledBack")
ENDINGS = {"slow": SLOW, "wrong": WRONG, "crashing": "-crashing", "failing": "-failing"}
METRICS = {
    "memory": {"scaleMetric": "memory", "scaleTarget": 80},
    "both": {"autoScaling": {"metrics": [{"type": "External", "external": {"metric": {}}}]}},
}


class WriteLoopError(ViolationError):
    pass


class Moment(NamedTuple):
    """What the invariants and their excuses need beside a sample."""

    bounds: dict
    plan: dict
    progress: object


class Run:
    """The samples of one twin, from the start of its history."""

    def __init__(self, history, team, *, has_plan):
        self.history, self.team, self.has_plan = history, team, has_plan
        self.cluster, self.log = team.cluster, []
        """The events so far, with the remedies and the faults that the models have caused."""
        self.moments, self._progress = [], (None, None)
        self.bounds, self._has_traffic_since, self._synced_at = history.bounds, {}, 0
        self.fails_every_gate, self.kinds = False, {}
        """`kinds` has the kind of each new model."""
        team.load_seconds = lambda: history.load_seconds
        self.traffic = Traffic(team, history.load, history.metric)
        self.cluster.run(WARM_UP_SECONDS)
        pods = self.cluster.pods
        pods.start_seconds["v1"], pods.stop_seconds = history.load_seconds, history.stop_seconds
        self._start, self.samples = self.cluster.loop.time(), []
        self.traffic.samples, self.traffic.on_sample = self.samples, self._record
        self._writes = deque([len(self.cluster.api.writes)], LOOP_TICKS)
        self._incidents = list(history.incidents) if has_plan else []
        self.cluster.api.watchers.append(self._start_incidents)

    @property
    def seconds(self):
        return self.cluster.loop.time() - self._start

    @property
    def progress(self):
        stored = self.team.stored
        if self._progress[0] is not stored:
            self._progress = stored, self.team.progress
        return self._progress[1]

    @property
    def is_uninstalled(self):
        return any(event.kind == "uninstall" for event in self.log)

    def play(self, events):
        for event in events:
            if self.is_uninstalled:
                return
            self.cluster.run(max(event.seconds - self.seconds, 0))
            self.apply(event.kind, event.value)

    def apply(self, kind, value=None):
        self.log.append(Event(round(self.seconds), kind, value))
        getattr(self, "_" + kind.replace(" ", "_"))(value)

    def finish(self):
        """Let the rollout end, with the remedies that its status names. Raises ViolationError."""
        self.cluster.run(max(self._synced_at - self.seconds, 0))
        for _ in range(MAX_REMEDIES):
            if self._wait_for_end():
                break
            self.apply(*self._find_remedy())
        else:
            raise ViolationError("it ends", f"no remedy helps: {self.progress}")
        if self.team.canary and self.progress and self.progress.is_complete:
            self.cluster.run(SETTLE_SECONDS)
            self.apply("promotion")

    def check_uninstalled(self):
        """Raises ViolationError unless every version that is left with traffic gets a pod."""
        compared = len(self.samples)
        self.cluster.run(SETTLE_SECONDS + self.history.load_seconds)
        last = self.samples[-1]
        del self.samples[compared:], self.moments[compared:]
        self.traffic.on_sample = lambda: None
        if last.load and not last.ready and not self.cluster.pods.terminating:
            raise ViolationError("an uninstall leaves a pod", f"{last}: {self.progress}")

    def check_fix(self):
        """Raises ViolationError if `maxSurge: 0` has not made room for an urgent fix."""
        team = self.team
        is_fix = self.kinds.get(team.canary or team.predictor) == "fix"
        has_room = self.history.has_no_spare and self.samples[-1].room >= self.bounds["minReplicas"]
        if is_fix and has_room and team.shares[team.predictor] != 100:
            raise ViolationError("an urgent fix serves", f"{team.shares}: {self.progress}")

    def check_quiet(self):
        """Raises ViolationError if the controller keeps writing."""
        writes = self._list_late_writes()
        if any(item.ref.kind == "Configuration" and not item.subresource for item in writes):
            writes = self._list_late_writes()  # KServe's backoff had delayed an edit
        if writes:
            raise ViolationError("it writes nothing at rest", f"{writes[:6]}: {self.progress}")

    def _list_late_writes(self):
        self._wait_until_quiet()
        before, progress = len(self.cluster.api.writes), self.progress
        self.cluster.run(QUIET_SECONDS)
        writes = self.cluster.api.writes[before:]
        if progress == self.progress and excuses.is_retried_by_knative(self):
            return [item for item in writes if not excuses.is_part_of_a_retry(item)]
        return writes

    def _wait_until_quiet(self):
        cluster = self.cluster
        if self.samples[-1].is_short_of_room:  # its Deployment has yet to report that
            cluster.run(max(self.log[-1].seconds + excuses.DEADLINE_SECONDS - self.seconds, 0))
        for _ in range(20):
            cluster.run(SETTLE_SECONDS / 2)
            is_busy = cluster.pods.starting or cluster.pods.terminating
            if not is_busy and cluster.loop.time() - cluster.changed_at >= SETTLE_SECONDS:
                return

    def _wait_for_end(self):
        position, since = None, self.seconds
        while self.seconds - since < MAX_STALL_SECONDS + 2 * self.history.load_seconds:
            self.cluster.run(20)
            progress = self.progress
            if progress is None or progress.is_complete or progress.stage in ENDED:
                return True
            if progress.stage == "AwaitingApproval" and self.seconds - since > SETTLE_SECONDS:
                return False
            has_timeout = progress.waiting_since is not None and not progress.is_accepted
            if has_timeout or position != (progress.step, self.samples[-1].shares, progress.stage):
                position, since = (
                    (progress.step, self.samples[-1].shares, progress.stage),
                    self.seconds,
                )
        return False

    def _find_remedy(self):
        summary, plan = self.progress.summary, self.team.plan
        steps = [*plan.get("steps", ()), {"weight": 100}]
        remedies = {
            "add a step": ("plan", {"steps": steps}),
            "a step above 0%": ("plan", {"steps": steps}),
            "raise attempt": ("plan", {"attempt": plan.get("attempt", 1) + 1}),
            "maxSurge: 0": ("plan", {"maxSurge": 0}),
            "lower maxSurge": ("plan", {"maxSurge": 1}),
            "raise that ResourceQuota": ("room", {}),
            "add a node": ("room", {}),
            "does not terminate": ("wait", 600),
            "to terminate": ("wait", 600),
            "IC7222": ("abort", None),
        }
        named = [remedy for text, remedy in remedies.items() if text in summary]
        if "add a step" in summary:
            return named[0]
        untried = [item for item in named if item not in [event[1:] for event in self.log[-3:]]]
        if not named and self.log[-1].kind != "wait":
            return "wait", 120  # it may have just got the pod for which it has waited
        if not named:
            raise ViolationError("it ends", f"no remedy is named: {self.progress}")
        return self.cluster.timing.choice(untried or named)

    def _start_incidents(self, ref, _obj, _is_deleted):
        """The twin has no stages, and gets the same events from the log."""
        progress = self.progress if self._incidents and self.kinds and ref == SERVICE else None
        if progress is None or progress.is_idle:
            return
        for incident in [item for item in self._incidents if item.stage == progress.stage]:
            self._incidents.remove(incident)
            self.cluster.loop.call_later(incident.delay, self.apply, incident.kind, incident.value)

    def _record(self):
        progress, team = self.progress, self.team
        self.moments.append(Moment(self.bounds, team.plan, progress))
        counts = self._writes
        counts.append(len(self.cluster.api.writes))
        if (
            counts[-1] - counts[-2] > MAX_WRITES_PER_TICK
            or counts[-1] - counts[0] > MAX_LOOP_WRITES
        ):
            raise WriteLoopError("no write loop", f"{self.cluster.api.writes[-8:]}: {progress}")
        version = team.canary or team.predictor
        if self.has_plan and progress and progress.share and progress.is_open:
            since = self._has_traffic_since.setdefault(version, self.seconds)
            if "-crashing" in version and 0 <= self.seconds - since - FAULT_SECONDS < TICK_SECONDS:
                self.log.append(Event(round(self.seconds), "crash"))
                self.cluster.pods.crash(version, 1)

    def check_gate(self, state, now):
        version = self.team.canary or self.team.predictor
        since = self._has_traffic_since.get(version, self.seconds)
        is_failing = "-failing" in version and self.seconds - since >= FAULT_SECONDS
        result = GateResult("passed")
        if (is_failing or self.fails_every_gate) and not state.progress.held:
            result = GateResult("failed", "gate quality failed")
        return GateCheck(now, (result,), is_idle=True)

    def _commit(self):
        self.cluster.apply(self.team.build())

    def _load(self, pods):
        self.traffic.pods = pods

    def _bounds(self, bounds):
        self.bounds = bounds
        self.team.fields |= bounds
        self._commit()

    def _room(self, limits):
        self.cluster.pods.limit(**limits)

    def _wait(self, seconds):
        self.cluster.run(seconds)

    def _slow_stop(self, seconds):
        """The pods that are deleted in the next minutes stay Terminating."""
        pods = self.cluster.pods
        pods.stop_seconds = seconds
        self.cluster.loop.call_later(200, setattr, pods, "stop_seconds", self.history.stop_seconds)

    def _model(self, kind):
        team = self.team
        version = f"v{len(team.models) + 1}{ENDINGS.get(kind, '')}"
        team.models.append(version)
        is_stuck = kind == "stuck" and self.has_plan
        self.cluster.pods.start_seconds[version] = NEVER if is_stuck else self.history.load_seconds
        self.kinds[version] = kind
        if self.has_plan and kind in UNSTARTABLE:
            pods = self.cluster.pods
            (pods.missing_models if kind == "missing" else pods.refused).add(version)
        if kind != "wrong" or not self.has_plan:
            team.allowed.add(version)
        if kind == "fix":
            team.predictor, team.canary = version, ""
            team.plan = team.plan and team.plan | {"skip": version}
        elif team.mode == "Standard" and self.has_plan:
            if team.canary and self.progress and self.progress.is_complete:
                self._add_room_for_promotion()
                team.predictor = team.canary
            elif team.canary:
                self.log.append(Event(round(self.seconds), "replacement"))
            team.canary = version
        else:
            team.predictor = version
        self._commit()

    def _skip(self, _):
        self._model("fix")

    def _weight_0(self, _):
        self._plan({"steps": [{"weight": 0}]})

    def _promote(self, _):
        """Accept a good model before its steps have ended."""
        team, progress = self.team, self.progress
        version = team.canary or team.predictor
        if not (progress and progress.is_open and self.kinds.get(version) == "good"):
            return
        if self.history.setup == "beside-Knative":
            team.promote()
            return
        if team.canary:
            self._add_room_for_promotion()
        team.predictor, team.canary = version, ""
        self._plan({"skip": version})

    def _evict(self, victim):
        """Evict one pod of the `newest` version, or else of the one that has the most traffic."""
        ((version, _),) = self.team.shares.most_common(1)
        self.cluster.pods.evict(self.team.models[-1] if victim else version, 1)

    def _uninstall(self, _):
        """Stop the controller, and run the hook's part that gives the pods back."""
        cluster = self.cluster
        if self.has_plan:
            cluster.crash()
            client = Client(cluster.api, cluster.timing.draw_request)
            cluster.loop.run_until_complete(release_pods.restore(client, (), selectors.parse("")))

    def _revert(self, _):
        self.team.predictor, self.team.canary = "v1", ""
        self._commit()

    def _add_room_for_promotion(self):
        if not (self.history.has_no_spare and self.traffic.samples[-1].created == 1):
            self.apply("room", {})  # as IC7226 advises

    def _promotion(self, _):
        team = self.team
        self._add_room_for_promotion()
        if team.canary:
            team.predictor, team.canary = team.canary, ""
            self._commit()

    def _plan(self, fields):
        if self.has_plan:
            self.team.plan = self.team.plan | fields
            self._commit()

    def _abort(self, sync_seconds):
        """Where an abort removes the plan, a deployer restores it."""
        if not (self.has_plan and self.progress and self.progress.is_open):
            return
        if self.progress.is_accepted:
            return
        if self.history.setup == "beside-Knative" or sync_seconds is None:
            failures.abort(self.team)
            return
        self.team.remove_plan()
        self._synced_at = self.seconds + sync_seconds + TICK_SECONDS
        self.cluster.loop.call_later(sync_seconds, self._commit)

    def _restart(self, _):
        if self.has_plan and self.history.setup == "beside-Knative":
            failures.restart_controller(self.team, None)
        elif self.has_plan:  # the controller is also this cluster's autoscaler
            self.cluster.crash()
            self.cluster.loop.call_later(2, self.cluster.start)


@contextmanager
def start(history, *, has_plan):
    """Yield the run of a service that has its size."""

    def prepare(team):
        team.plan = copy.deepcopy(history.plan) if has_plan else {}
        team.fields = history.bounds | METRICS.get(history.metric, {})

    async def check_gates(_reader, _ref, state, now):
        return run.check_gate(state, now)

    seed = history.seed * 3  # beside KServe, the controller then has only the rollouts
    with (
        mock.patch.object(GateReader, "check", check_gates),
        failures.start(history.setup, seed=seed, prepare=prepare) as team,
    ):
        run = Run(history, team, has_plan=has_plan)
        yield run
