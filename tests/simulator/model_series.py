"""A team's commits under one rollout plan: good and wrong models, reverts and combined edits.

At every moment, a client may reach only the accepted model that serves, or the good one that is
about to replace it. Any other model needs a warning at admission.
"""

import copy
import json
from collections import Counter
from contextlib import contextmanager
from itertools import count
from random import Random

from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.inferenceservices import MODE_ANNOTATION, STOP_ANNOTATION
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.canary_edits import Request
from ingressctl.reconcile.admission import decisions
from ingressctl.sources.kserve.canary_edits import actions
from tests.kingress.builders import build
from tests.refused_edits import allow_edit
from tests.simulator import installations
from tests.simulator.cluster import Cluster
from tests.simulator.comparisons import COMPARE, ODD, WRONG
from tests.simulator.invariants import ViolationError
from tests.simulator.manifests import PREREQUISITES, SERVICE, Desired

HOST = Desired("", "").format_host(SERVICE.name)
STEPS = [{"weight": 30, "pause": "20s"}, {"weight": 100}]
BYPASS, RETURN, REFUSED = "IC7210", "IC7212", "IC7215"
MIN_MODELS = 5
MAX_WAIT_SECONDS = 600


class Team:
    """Edits one service. Each public method is a commit or a fault, and checks what follows."""

    host = HOST

    def __init__(self, cluster, mode, prepare=lambda _: None):
        self.cluster, self.mode = cluster, mode
        self.accepted, self.allowed = ["v1"], {"v1"}
        self.predictor, self.canary = "v1", ""
        """The versions in the manifest."""
        self.percent = 0
        self.plan = {"compare": COMPARE, "steps": STEPS}
        self.fields, self.spec, self.annotations = {}, {}, {}
        """Further parts of the predictor, the spec and the metadata."""
        self.container = {}
        """Further fields of the predictor's `model`."""
        self.models, self.load_seconds = ["v1"], lambda: 15
        self.aborted = set()
        self._tickets = count(1)
        prepare(self)
        cluster.apply(*PREREQUISITES)
        cluster.run(1)
        self.commit()
        cluster.settle()
        cluster.on_change = lambda: cluster.loop.call_soon(self._check_answers)

    @property
    def serving(self):
        return self.accepted[-1]

    @property
    def stored(self):
        return self.cluster.api.objects.get(SERVICE)

    @property
    def progress(self):
        return rollouts.read_progress(self.stored)

    @property
    def reached(self):
        answers = self.cluster.network.send(self.host)
        return {answer.text for answer in answers if answer.status == 200 and answer.share}

    @property
    def shares(self):
        """The percentage that the gateway sends to each version, whether or not that answers."""
        shares = Counter()
        for answer in self.cluster.network.send(self.host):
            shares[answer.missed or answer.text] += 100 * answer.share
        return Counter({version: round(share) for version, share in shares.items()})

    @property
    def is_answering(self):
        return all(answer.status == 200 for answer in self.cluster.network.send(self.host))

    def propose(self, ending="", seconds=None):
        """Commit a new model that takes `seconds` to start, and return its version."""
        version = self._name_model(ending)
        if seconds is not None:
            self.cluster.pods.start_seconds[version] = seconds
        if ending != WRONG:
            self.allowed.add(version)
        self._propose(version)
        return version

    def skip_to(self, ending=""):
        """Commit a new model together with a `skip`, and return its version."""
        self.predictor, self.canary = self._name_model(ending), ""
        self.plan["skip"] = f"INC-{next(self._tickets)}"
        self.allowed.add(self.predictor)
        self.commit()
        return self.predictor

    def ship_good(self):
        self._expect_served(self.propose(), "a good model")

    def ship_wrong(self):
        self.propose(WRONG)
        self._expect_rollback()

    def ship_different(self):
        """Accept a model with other answers, by lowering the limit for one commit."""
        version = self._name_model(is_different=True)
        self.allowed.add(version)
        self.plan["compare"] = {**COMPARE, "minAgreement": "0%"}
        self._propose(version)
        self._expect_served(version, "a different model")
        self.plan["compare"] = COMPARE

    def start_good(self):
        version = self.propose()
        self.run_until(lambda: version in self.reached, "a good model gets no traffic")

    def replace_midway(self):
        self.start_good()
        self.ship_wrong()

    def remove_plan(self):
        """Make the edit of `canary abort` in the cluster. The manifest stays as it is."""
        installation, request = self.cluster.installation, Request("abort", (), "", "")
        reader = Reader(self.cluster.snapshot, installation.settings, providers={})
        self.cluster.apply(
            actions.apply(self.stored, request, stored=self.stored, reader=reader).obj
        )

    def abort(self):
        self.remove_plan()
        self.expect_shares({self.serving: 100})
        self.allowed = {self.serving}

    def abort_and_sync(self):
        """Abort a good model, and let a deployer restore the manifest with its plan."""
        self.start_good()
        self.abort()
        self.aborted.add(self.canary or self.predictor)
        self.cluster.run(self.cluster.timing.choice((3, 30, 200)))
        self.commit()
        self._expect_rollback()

    def forget_promotion(self):
        """Give the canary a wrong model, and then the accepted one again."""
        if self.canary != self.serving:
            return
        self.canary = self._name_model(WRONG)
        self.commit()
        self.run_until(lambda: self.progress.phase == "RolledBack", "there is no rollback")
        self.canary = self.serving
        self._expect_no_comparison(self.serving, "a revert")

    def revert(self):
        """Return to the previous model, or to the serving one after a rollback."""
        latest = self.canary or self.predictor
        is_rejected = WRONG in latest or latest in self.aborted
        version = self.serving if is_rejected else self.accepted[-2:][0]
        self.predictor, self.canary = version, ""
        warnings = self._expect_no_comparison(version, "a revert")
        assert not warnings & {BYPASS, REFUSED}

    def revert_promotion(self):
        """Undo the commit that promoted the serving model, which makes it the canary again."""
        self.predictor, self.canary = self.accepted[-2:]
        assert not self._expect_no_comparison(self.serving, "a revert") & {BYPASS, RETURN, REFUSED}

    def fix_urgently(self):
        self.predictor, self.canary = self._name_model(is_different=True), ""
        self.plan["skip"] = f"INC-{next(self._tickets)}"
        assert BYPASS in self._expect_no_comparison(self.predictor, "an urgent fix")

    def overtake_fix(self):
        fix = self._name_model(is_different=True)
        self.plan["skip"] = f"INC-{next(self._tickets)}"
        self._overtake(fix)

    def overtake_revert(self):
        self._overtake(self.accepted[-2:][0])

    def remove_attempt(self):
        self.plan["attempt"] = 2
        self.ship_good()
        del self.plan["attempt"]
        self._expect_no_comparison(self.serving, "the accepted model")

    def break_runtime(self):
        """Only Knative mode can hold this edit back."""
        if self.mode == "Knative":
            self.commit()  # restores a limit that `ship_different` has lowered
            self.edit_runtime(WRONG)
            self._expect_rollback()
            self.edit_runtime("")
            self._expect_served(self.serving, "the reverted runtime")

    def scale(self):
        """Add a change of size to the next commit. A simulated revision has only one pod."""
        field = "minReplicas" if self.mode == "Standard" else "maxReplicas"
        self.fields[field] = 3 - self.fields.get(field, 1)

    def restart_soon(self):
        cluster, delay = self.cluster, self.cluster.timing.uniform(3, 40)
        cluster.loop.call_later(delay, cluster.crash)
        cluster.loop.call_later(delay + 2, cluster.start)

    def restore(self):
        self.cluster.crash()
        self.cluster.api.set_status(self.stored, {}, "velero")
        self.cluster.run(1)
        self.cluster.start()
        self._expect_served(self.serving, "the restored model")

    def stop_and_resume(self):
        self.annotations[STOP_ANNOTATION] = "true"
        self.commit()
        self.cluster.settle()
        del self.annotations[STOP_ANNOTATION]
        if self.canary:  # the predictor serves whenever a canary has no pod
            self.allowed.add(self.predictor)
        self._expect_no_comparison(self.serving, "the resumed model")

    def edit_runtime(self, suffix):
        runtime = copy.deepcopy(PREREQUISITES[1])
        if suffix:
            runtime["spec"]["containers"][0]["env"] = [{"name": "SUFFIX", "value": suffix}]
        self.cluster.apply(runtime)
        self.cluster.run(5)

    def commit(self):
        """Apply the manifest, and return the codes of admission's warnings and refusals.

        An edit that is refused as harmful is applied with the annotation that allows it.
        """
        manifest, installation = self.build(), self.cluster.installation
        reader = Reader(
            self.cluster.snapshot, installation.settings, providers=installation.providers
        )
        decision = decisions.review_object(manifest, self.stored, reader)
        warnings = {finding.code for finding in decision.errors}
        if warnings:
            allowed = allow_edit(manifest, self.stored)
            decision = decisions.review_object(allowed, self.stored, reader)
        assert not decision.errors
        warnings |= {finding.code for finding in decision.warnings}
        if RETURN in warnings:
            self.allowed.add(self.stored["spec"]["predictor"]["model"]["env"][0]["value"])
        self.cluster.apply(manifest)
        self.cluster.run(5)
        return warnings

    def build(self):
        spec = {"predictor": {**_build_predictor(self.predictor), **self.fields}, **self.spec}
        spec["predictor"]["model"].update(self.container)
        if self.canary:
            canary = {"name": "next", **_build_predictor(self.canary)}
            spec["canary"] = [{"trafficPercent": self.percent, "predictor": canary}]
        plan = {rollouts.PLAN_ANNOTATION: json.dumps(self.plan)} if self.plan else {}
        meta = {"annotations": {MODE_ANNOTATION: self.mode, **plan, **self.annotations}}
        kind = ("serving.kserve.io/v1beta1", SERVICE.kind)
        return build(*kind, SERVICE.name, SERVICE.namespace, meta=meta, spec=spec)

    def run_until(self, condition, problem):
        for _ in range(MAX_WAIT_SECONDS):
            if condition():
                return
            self.cluster.run(1)
        raise ViolationError("rollout", f"{problem}: {self.progress}")

    def reach(self, stage):
        self.run_until(lambda: self.progress.stage == stage, f"the stage is not {stage}")

    def expect_shares(self, shares):
        self.run_until(
            lambda: self.shares == shares and self.is_answering, f"{shares} is not served"
        )

    def _name_model(self, ending="", *, is_different=False):
        is_odd = (ODD in self.serving) != is_different
        version = f"v{len(self.models) + 1}{ODD if is_odd else ''}{ending}"
        self.models.append(version)
        self.cluster.pods.start_seconds[version] = self.load_seconds()
        return version

    def _propose(self, version):
        """In Standard mode, the same commit promotes the previous canary if it was accepted."""
        is_standard = self.mode == "Standard"
        self.predictor, self.canary = (self.serving, version) if is_standard else (version, "")
        assert not self.commit() & {BYPASS, RETURN}

    def _overtake(self, version):
        """Commit a good model while an accepted one loads. It must be compared with that one."""
        self.predictor, self.canary = version, ""
        self.cluster.pods.start_seconds[version] = 90
        self.allowed.add(version)
        self.commit()
        if version != self.serving:
            self.accepted.append(version)
        self.ship_good()

    def _expect_rollback(self):
        self.run_until(lambda: self.progress.phase == "RolledBack", "there is no rollback")
        self._expect_served(self.serving, "the stable model")

    def _expect_no_comparison(self, version, subject):
        self.allowed.add(version)
        self.cluster.compared.clear()
        warnings = self.commit()
        self._expect_served(version, subject)
        if self.cluster.compared:
            raise ViolationError("rollout", f"{subject} is compared")
        return warnings

    def _expect_served(self, version, subject):
        def is_served():
            is_running = self.progress and self.progress.phase == "Progressing"
            return not is_running and self.reached == {version}

        self.run_until(is_served, f"{subject} is not served")
        self.cluster.settle()
        self.allowed = {version}
        if version != self.serving:
            self.accepted.append(version)

    def _check_answers(self):
        for version in self.reached - self.allowed:
            kind = "retired" if version in self.accepted else "unaccepted"
            raise ViolationError("rollout", f"the {kind} model {version} gets requests")


def _build_predictor(version):
    env = [{"name": "VERSION", "value": version}]
    return {"model": {"modelFormat": {"name": "plain"}, "env": env}}


WEIGHTS = {
    Team.ship_good: 3,
    Team.ship_wrong: 3,
    Team.ship_different: 3,
    Team.revert: 4,
    Team.replace_midway: 2,
    Team.abort_and_sync: 2,
    Team.forget_promotion: 1,
    Team.fix_urgently: 1,
    Team.overtake_fix: 1,
    Team.overtake_revert: 1,
    Team.remove_attempt: 1,
    Team.break_runtime: 1,
    Team.scale: 2,
    Team.restart_soon: 3,
    Team.restore: 1,
    Team.stop_and_resume: 1,
}


@contextmanager
def start(mode, installation=installations.ISTIO, seed=0):
    with Cluster(installation, seed) as cluster:
        yield Team(cluster, mode)


def run(mode, seed):
    """Run the series of a seed, printing each step. Raises ViolationError."""
    random = Random(seed)
    installation = random.choice(list(installations.BY_NAME.values()))
    with start(mode, installation, seed) as team:
        team.load_seconds = lambda: random.choice((0, 15, 40))
        team.cluster.pods.stop_seconds = random.choice((0, 45))
        while len(team.models) <= MIN_MODELS:
            (step,) = random.choices(list(WEIGHTS), list(WEIGHTS.values()))
            print(installation, step.__name__)
            step(team)
        team.ship_wrong()
        team.revert()
