"""A team's commits under a plan, while KServe creates the revisions in Knative mode."""

from contextlib import contextmanager
from dataclasses import replace
from random import Random

from ingressctl.api.kserve import inferenceservices, rollout_holds
from ingressctl.api.kserve.pins import rollout_pins
from ingressctl.api.kserve.rollouts import with_progress
from ingressctl.api.refs import Ref, ref_of
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.core.snapshot import Reader
from ingressctl.reconcile.admission import decisions
from tests.simulator import model_series
from tests.simulator.comparisons import WRONG
from tests.simulator.controller import Process
from tests.simulator.kserve.cluster import KServeCluster, KServeInstallation
from tests.simulator.manifests import SERVICE, Desired
from tests.simulator.model_series import Team

PREDICTOR = Ref("serving.knative.dev", "Service", SERVICE.namespace, f"{SERVICE.name}-predictor")


class RefusedError(Exception):
    """The webhook has denied a write."""


class RolloutsInstallation(KServeInstallation):
    providers = {}  # noqa: RUF012 - replaces a property


class RolloutsCluster(KServeCluster):
    """Has the rollouts-only controller, or one with the routes, beside KServe and Knative.

    Knative is a process of its own here, so it keeps running while the controller is down.
    """

    def __init__(self, gateway="istio", seed=0, *, has_routes=False):
        self.rollouts, self.knative, self.has_routes = None, None, has_routes
        super().__init__(gateway, seed)
        write = frozenset({"routes", "serving", "rollouts"} if has_routes else {"rollouts"})
        changes = self.installation.changes | {"write": write}
        if has_routes:
            self.installation = self.rollouts = replace(self.installation, changes=changes)
        else:
            self.rollouts = RolloutsInstallation(
                gateway, self.installation.provider, changes=changes
            )
        self.warnings = set()
        """The codes of the webhook's warnings for the last write."""

    @property
    def is_caught_up(self):
        return super().is_caught_up and (self.has_routes or self.knative.is_idle)

    def start(self):
        if self.has_routes:
            return super().start()
        service = inferenceservices.KIND
        self.knative = self.knative or Process(self, is_reconciled=lambda kind: kind != service)
        self.process = self.process or Process(self, self.rollouts, lambda kind: kind == service)
        return None

    def apply(self, *manifests):
        """Replace objects through the webhooks."""
        for manifest in manifests:
            is_reviewed = manifest["kind"].endswith(("InferenceService", "ServingRuntime"))
            super().apply(self._admit(manifest) if is_reviewed and self.rollouts else manifest)

    def _admit(self, manifest):
        old = self.api.objects.get(ref_of(manifest))
        reader = Reader(self.snapshot, self.rollouts.settings, providers=self.rollouts.providers)
        stored, _ = decisions.hold_revisions(manifest, old, reader)
        assert decisions.hold_revisions(stored, old, reader)[0] == stored
        decision = decisions.review_rollout(stored, old, reader)
        if decision.errors:
            raise RefusedError(dict(decision.errors[0].args))
        self.warnings = {finding.code for finding in decision.warnings}
        return stored


class KServeTeam(Team):
    def __init__(self, cluster, *prepare):
        if not cluster.has_routes:  # the stand-in for KServe writes no route of its own
            self.host = Desired("", "").format_host(PREDICTOR.name)
        super().__init__(cluster, "Knative", *prepare)

    @property
    def percent_field(self):
        return rollout_holds.get_percent(self.stored, "predictor")

    @property
    def revisions(self):
        return self.stored["status"]["components"]["predictor"]

    def commit(self):
        self.cluster.apply(self.build())
        warnings = self.cluster.warnings
        self.cluster.run(5)
        return warnings

    def abort(self):
        self.store_progress(rollout_pins.abort(self.progress, "aborted"))

    def promote(self):
        self.store_progress(rollout_pins.promote(self.progress))

    def store_progress(self, progress):
        status = with_progress(self.stored["status"], progress)
        self.cluster.api.set_status(self.stored, status, "ingressctl-canary")

    def redeploy_constantly(self):
        """Write the last manifest again every few seconds, for a minute."""
        for seconds in range(3, 60, 7):
            self.cluster.loop.call_later(seconds, lambda: self.cluster.apply(self._committed))

    def build(self):
        self._committed = super().build()
        return self._committed

    def delay_kserve(self):
        """Make KServe late for the next minute."""
        kserve = self.cluster.kserve
        kserve.delay = self.cluster.timing.uniform(1, 7)
        self.cluster.loop.call_later(60, setattr, kserve, "delay", 0)

    def delay_knative(self):
        """Keep Knative from creating revisions for a while."""
        cluster = self.cluster
        end = cluster.loop.time() + cluster.timing.uniform(5, 30)

        def refuse(write):
            if (write.method, write.ref.kind) == ("POST", "Revision") and cluster.loop.time() < end:
                raise ApiStatusError(503, "unavailable")

        cluster.api.intercept = refuse

    def replace_before_the_step(self):
        """Commit a wrong model just as a good one passes its comparison, while KServe is late."""
        self.propose()
        self.run_until(
            lambda: "compar" in self.progress.message or self.progress.weight, "no start"
        )
        self.delay_kserve()
        self.ship_wrong()

    def break_runtime_midway(self):
        self.start_good()
        self.edit_runtime(WRONG)
        self.run_until(lambda: self.progress.phase == "RolledBack", "there is no rollback")
        self.edit_runtime("")
        self._expect_served(self.predictor, "the reverted runtime")

    def stop_and_resume(self):
        """A stop is refused after a rollback, and KServe then erases the record of models."""
        if WRONG in self.predictor or self.predictor in self.aborted:
            self.revert()
        self.commit()
        self._expect_served(self.serving, "the accepted model")
        super().stop_and_resume()
        self.accepted = [self.serving]

    def _overtake(self, version):
        """A model can be overtaken only once it has a revision, so any delay must be over."""
        self.cluster.run(60)
        super()._overtake(version)

    def _expect_rollback(self):
        self.run_until(self._is_progress_current, "the controller does not see the commit")
        super()._expect_rollback()

    def _expect_served(self, version, subject):
        self.run_until(self._has_caught_up, "KServe does not write the commit")
        super()._expect_served(version, subject)
        assert self.percent_field is None

    def _is_progress_current(self):
        return self._has_caught_up() and self.progress.kserve.revision

    def _has_caught_up(self):
        progress = rollout_pins.read_current_progress(self.stored, "predictor")
        return progress and self.cluster.kserve.is_idle


WEIGHTS = {
    **{getattr(KServeTeam, step.__name__): weight for step, weight in model_series.WEIGHTS.items()},
    KServeTeam.redeploy_constantly: 2,
    KServeTeam.delay_kserve: 3,
    KServeTeam.delay_knative: 3,
    KServeTeam.replace_before_the_step: 1,
    KServeTeam.break_runtime_midway: 1,
}


@contextmanager
def start(gateway="istio", seed=0, *, has_routes=False):
    with RolloutsCluster(gateway, seed, has_routes=has_routes) as cluster:
        yield KServeTeam(cluster)


def run(seed):
    """Run the series of a seed, printing each step. Raises ViolationError."""
    random = Random(seed)
    gateway = random.choice(("istio", "gateway_api", "envoy"))
    with start(gateway, seed, has_routes=seed % 3 == 2) as team:
        team.load_seconds = lambda: random.choice((0, 15, 40))
        team.cluster.kserve.watches_runtimes = seed % 2 == 0
        while len(team.models) <= model_series.MIN_MODELS:
            (step,) = random.choices(list(WEIGHTS), list(WEIGHTS.values()))
            print(gateway, step.__name__)
            step(team)
        team.ship_wrong()
        team.revert()
