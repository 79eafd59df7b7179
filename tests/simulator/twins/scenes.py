"""Script one history step by step, for a test that states its result in pods and seconds."""

from collections import Counter
from contextlib import contextmanager

from ingressctl.core.snapshot import Reader
from ingressctl.core.source.canary_edits import Request
from ingressctl.plan.describe import inspector, wait_conditions
from ingressctl.sources.kserve.canary_edits import actions
from tests.simulator.twins import runs
from tests.simulator.twins.histories import History
from tests.simulator.twins.traffic import TICK_SECONDS

LOAD_SECONDS, STOP_SECONDS = 60, 30
RESTART_SECONDS = STOP_SECONDS + LOAD_SECONDS + 20


@contextmanager
def start(setup, plan, *, load=1, bounds=(1, 1), **room):
    """Yield a service whose model v1 serves the traffic of `load` pods."""
    fields = dict(zip(("minReplicas", "maxReplicas"), bounds, strict=True))
    history = History(setup, load, fields, plan, [], LOAD_SECONDS, STOP_SECONDS)
    with runs.start(history, has_plan=True) as run:
        run.apply("room", room)
        run.cluster.run(10)
        yield Scene(run)


class Scene:
    def __init__(self, run):
        self.run, self.team, self.cluster = run, run.team, run.cluster
        self.apply = run.apply

    @property
    def ready(self):
        return Counter(pod.program.version for pod in self.cluster.pods.list_all() if pod.is_ready)

    @property
    def requested(self):
        """The pods of each version, with those that have no room."""
        return Counter(pod.program.version for pod in self.cluster.pods.list_all())

    def enter_gap(self):
        self.apply("model", "good")
        pods = self.cluster.pods
        self.team.run_until(lambda: any(pod.is_loading for pod in pods.list_all("v2")), "no gap")

    def reach_share(self, share):
        self.team.run_until(lambda: self.team.shares["v2"] == share, f"v2 does not get {share}%")

    def abort(self):
        """Do what `ingressctl canary abort` does."""
        if self.run.history.setup == "beside-Knative":
            self.team.abort()
            return
        stored, request = self.team.stored, Request("abort", (), "", "")
        reader = Reader(self.cluster.snapshot, self.cluster.installation.settings, providers={})
        self.cluster.apply(actions.apply(stored, request, stored=stored, reader=reader).obj)

    def watch(self, seconds):
        before = len(self.run.samples)
        self.cluster.run(seconds)
        return self.run.samples[before:]

    def count_down(self, seconds):
        """Let time pass, and return the seconds in which no pod served."""
        return TICK_SECONDS * sum(not sample.ready for sample in self.watch(seconds))

    def count_overloaded(self, seconds):
        """Let time pass, and return the seconds in which the load lacked more than one pod."""
        return TICK_SECONDS * sum(sample.lack > 1.1 for sample in self.watch(seconds))

    def is_wait_met(self, condition):
        cluster = self.cluster
        installation = getattr(cluster, "rollouts", None) or cluster.installation
        settings, providers = installation.settings, installation.providers
        description = inspector.describe(
            self.team.stored, cluster.snapshot, settings, now=cluster.api.now(), providers=providers
        )
        return wait_conditions.evaluate(description, wait_conditions.parse(condition), settings).met
