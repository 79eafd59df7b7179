"""Failures at run time, in each state of a rollout and in each set-up.

Two invariants hold besides those of `model_series`:

- The reported share is the served one once the cluster is quiet. At no moment is it 0 for a model
  that was rolled back and is still routed.
- Once a history has settled, a service that would answer without its plan also answers with it,
  unless its stable model is down and the status names a way out, which must work.
"""

from contextlib import contextmanager
from itertools import product
from random import Random

from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.pins import rollout_pins
from ingressctl.api.kserve.rollout_waits import STABLE_DOWN
from tests.simulator import installations
from tests.simulator.cluster import Cluster
from tests.simulator.comparisons import WRONG
from tests.simulator.invariants import ViolationError
from tests.simulator.kserve.cluster import KServeCluster
from tests.simulator.kserve.rollouts import KServeTeam, RolloutsCluster
from tests.simulator.manifests import SERVICE
from tests.simulator.model_series import Team

KNATIVE_SETUPS = ("beside-Knative", "alone-Knative")
SETUPS = (*KNATIVE_SETUPS, "alone-Standard", "beside-Standard")
STEPS = [{"weight": 30, "pause": "40s"}, {"weight": 100, "pause": "40s"}]
SETTLE_SECONDS = 400
"""Enough for a whole rollout with its crashes, or for ten inconclusive comparisons."""
TICK_SECONDS = 3


@contextmanager
def start(setup, gateway="istio", seed=0, prepare=lambda _: None):
    """Yield a team whose model v1 serves under a plan, and check the reported shares."""
    if setup == "beside-Knative":
        cluster = RolloutsCluster(gateway, seed, has_routes=seed % 3 == 2)
    elif setup == "beside-Standard":
        cluster = KServeCluster(gateway, seed)
    else:
        cluster = Cluster(installations.BY_NAME[gateway], seed)
    with cluster:
        mode = setup.partition("-")[2]
        is_pinned = setup == "beside-Knative"
        team = KServeTeam(cluster, prepare) if is_pinned else Team(cluster, mode, prepare)
        team.load_seconds = lambda: 6
        ReportedShares(team)
        yield team


class ReportedShares:
    """Compares the share in a team's progress with the gateway's."""

    def __init__(self, team):
        self._team, self._cluster = team, team.cluster
        self._versions = {}
        """The version of each model's hash: the manifest's when the hash first appeared."""
        self._checked_at = None
        self._cluster.api.watchers.append(self._watch)
        self._tick()

    def _watch(self, ref, obj, is_deleted):
        if ref == SERVICE:
            self._check(is_quiet=False)

    def _tick(self):
        cluster = self._cluster
        if self._checked_at != cluster.changed_at:
            self._checked_at = cluster.changed_at if cluster.is_quiet else None
            self._check(is_quiet=cluster.is_quiet)
        cluster.loop.call_later(TICK_SECONDS, self._tick)

    def _check(self, *, is_quiet):
        team, progress = self._team, self._team.progress
        if not (progress and progress.model):
            return
        version = self._versions.setdefault(progress.model, team.models[-1])
        if (is_quiet or progress.stage == "RolledBack") and team.shares[version] != progress.share:
            problem = f"{version} is reported at {progress.share}% in {dict(team.shares)}"
            raise ViolationError("reported share", f"{problem}: {progress}")


def pause_at(team, weight, **plan):
    team.plan = {"steps": [{"weight": weight, "pause": "1h"}], **plan}
    team.start_good()
    team.cluster.settle()


def abort(team):
    status = rollouts.with_progress(team.stored["status"], rollout_pins.abort(team.progress, "bad"))
    team.cluster.api.set_status(team.stored, status, "ingressctl-canary")


def crash_once(team, version):
    team.cluster.pods.crash(version)


def crash_under_load(team, version):
    if version in team.reached:
        team.cluster.pods.crash(version)
    if version not in team.models[:-1]:  # it ends with the next model
        team.cluster.loop.call_later(7, crash_under_load, team, version)


def crash_for_good(team, version):
    team.cluster.pods.break_version(version)


def evict(team, version):
    team.cluster.pods.evict(version)


def fill_quota(team, _):
    team.cluster.pods.limit(quota=team.cluster.pods.count_created())


def break_stable(team, _):
    team.cluster.pods.break_version("v1")


def stop_kserve(team, _=None):
    if isinstance(team.cluster, KServeCluster):
        team.cluster.kserve.stop()


def start_kserve(team):
    if isinstance(team.cluster, KServeCluster):
        team.cluster.kserve.start()


def restart_controller(team, _):
    team.cluster.crash()
    team.cluster.loop.call_later(15, team.cluster.start)


FAILURES = (
    crash_under_load,
    break_stable,
    crash_for_good,
    fill_quota,
    evict,
    stop_kserve,
    crash_once,
    restart_controller,
)
STATES = {
    "first step": lambda team: team.shares["v2"] == 30,
    "at rest": None,
    "last step": lambda team: team.progress.share == 100,
    "loading": lambda team: team.progress.stage == "Held",
    "comparing": lambda team: team.cluster.compared,
    "next step": lambda team: team.progress.weight == 100,
    "rolled back": lambda team: team.progress.phase == "RolledBack",
    "promoting": lambda team: team.progress.is_accepted,
}
CASES = list(product(STATES, FAILURES))


class History:
    """One failure in one state, and up to two random ones soon afterwards.

    Each run of `len(CASES)` seeds has every failure in every state once.
    """

    def __init__(self, setup, seed):
        self._random = Random(f"{setup} {seed}")
        self._arguments = setup, self._random.choice(list(installations.BY_NAME)), seed
        self._state, first = CASES[seed % len(CASES)]
        self._failures = [first, *self._random.sample(FAILURES, self._random.randrange(3))]
        self._version = f"v2{WRONG}" if self._state == "rolled back" else "v2"
        self._taken = []

    def run(self):
        """Print each step. Raises ViolationError."""
        with start(*self._arguments) as team:
            team.plan["steps"] = STEPS
            team.allowed.add("v2")
            if is_reached := STATES[self._state]:
                self._take(team, _commit)
                team.run_until(lambda: is_reached(team), f"it is never {self._state}")
            for failure in self._failures:
                self._take(team, failure)
                team.cluster.run(self._random.choice((0, 1, 12)))
            if not is_reached:
                self._take(team, _commit)
            team.cluster.run(SETTLE_SECONDS)
            self._check_answers(team)
            _recover(team)

    def _take(self, team, step):
        now = team.cluster.loop.time()
        print(*self._arguments, self._state, f"{now:.0f}s", step.__name__)
        self._taken.append((now, step))
        step(team, self._version)

    def _check_answers(self, team):
        if _keeps_answering(team):
            return
        is_stable_down = not any(pods.is_ready for pods in team.cluster.pods.list_all("v1"))
        if is_stable_down and STABLE_DOWN in team.progress.summary:
            return
        if self._answers_without_plan():
            raise ViolationError("worse than no plan", f"{dict(team.shares)}: {team.progress}")

    def _answers_without_plan(self):
        """Take the same steps at the same times, on a service that gives a new model everything."""
        with start(*self._arguments) as team:
            team.plan, team.percent = {}, 100
            team.allowed.add(self._version)
            team.commit()
            offset = team.cluster.loop.time() - self._taken[0][0]
            for seconds, step in self._taken:
                team.cluster.run(max(0, seconds + offset - team.cluster.loop.time()))
                step(team, self._version)
            team.cluster.run(SETTLE_SECONDS)
            return _keeps_answering(team)


def _commit(team, version):
    team.propose(version.removeprefix("v2"), team.cluster.pods.start_seconds.get(version))


def _keeps_answering(team):
    """Watch for longer than one round of a crash loop."""
    for _ in range(15):
        team.cluster.run(2)
        if not team.is_answering:
            return False
    return True


def _recover(team):
    """With room and KServe back, a good model serves. If it needs `skip`, the status says so."""
    team.cluster.pods.limit()
    start_kserve(team)
    if team.mode == "Standard" and team.progress.is_complete:
        # The next commit copies the canary to the predictor, whose update must be able to finish.
        team.cluster.pods.start_seconds[team.canary] = 0
        team.accepted.append(team.canary)
    team.plan["steps"] = [{"weight": 100}]
    version = team.propose()
    team.cluster.run(40)
    if STABLE_DOWN in team.progress.summary:
        team.predictor, team.canary, team.plan["skip"] = version, "", "INC-1"
        team.commit()
    team.expect_shares({version: 100})
