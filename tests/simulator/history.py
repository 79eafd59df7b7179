"""Run a sequence of steps on a simulated cluster, and shrink one that breaks an invariant."""

from dataclasses import dataclass, replace
from random import Random

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.refs import Ref, labels_of
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.core.kinds import (
    DEPLOYMENT,
    HTTP_ROUTE,
    KNATIVE_INGRESS,
    KNATIVE_SERVICE,
    SERVICE,
    VIRTUAL_SERVICE,
)
from tests.simulator import final_state, installations, steps, temporary_states
from tests.simulator.cluster import Cluster
from tests.simulator.installations import PUBLIC_GATEWAY, ROUTER_IMAGE
from tests.simulator.invariants import BLOCKING_FAULTS, Invariants, ViolationError
from tests.simulator.manifests import KNATIVE_LABEL, NAMES, Desired, Model, Names
from tests.simulator.pods import NEVER
from tests.simulator.steps import Step

LENGTH = 12
TICK_SECONDS = 2.0
WATCH_SECONDS = 0.5
MAX_RECONCILES = 1500
"""Several times what one step needs, even with the overlapping steps before it."""
MAX_STATE_SECONDS = 60
"""How long a step waits for its temporary state."""
MODES = ("Standard", "Knative")
_CONFIG = Ref("", "ConfigMap", "kserve", "inferenceservice-config")
_DENIED_KINDS = (
    (KNATIVE_SERVICE, DEPLOYMENT),
    (HTTP_ROUTE, VIRTUAL_SERVICE),
    (KNATIVE_INGRESS, SERVICE),
)


@dataclass(frozen=True)
class History:
    """Everything that determines a run. Its `repr` is a valid test case."""

    gateway: str
    first: Desired
    steps: tuple[Step, ...]
    seed: int = 0
    """Determines the delays, and the skew of the API server's clock."""

    @classmethod
    def draw(cls, seed):
        """Return a random history. Any eight seeds in a row cover each gateway in both modes."""
        random, gateways = Random(seed), list(installations.BY_NAME)
        first = Desired(
            MODES[seed % 2],
            random.choice(MODES),
            graph_timeout=random.randrange(2),
            has_tags=random.random() < 0.5,
            has_mapping=random.random() < 0.3,
        )
        gateway = gateways[seed // 2 % len(gateways)]
        drawn = steps.draw(random, LENGTH, is_about_privacy=seed % 3 == 2)
        first = replace(first, names=Names.draw(random))
        if seed % 3 == 2 and gateway != "envoy" and random.random() < 0.5:
            # The service's own routes then serve the hosts of its components and tags.
            first = replace(first, gateways=(PUBLIC_GATEWAY,))
        return cls(gateway, first, tuple(drawn), seed)

    @classmethod
    def draw_interrupted(cls, seed):
        """Return a history with an edit during a temporary state, after a model was replaced.

        Each run of `len(INTERRUPTIONS)` seeds has every edit in every state once.
        """
        random = Random(seed)
        name, edit = temporary_states.INTERRUPTIONS[seed % len(temporary_states.INTERRUPTIONS)]
        state = temporary_states.BY_NAME[name]
        modes = random.choice(state.modes), random.choice(MODES)
        first = Desired(*modes, names=Names.draw(random), **state.first)
        *earlier, cause = state.steps
        drawn = (
            Step("model"),
            *earlier,
            cause._replace(pause=random.choice((0, 0.3, 1)), until=name),
            Step(edit, random.randrange(420)),
        )
        gateways = [item for item in state.gateways if (item, edit) != ("envoy", steps.GATEWAYS)]
        return cls(random.choice(gateways), first, drawn, seed)

    def run(self):
        """Return the cluster after the last step has settled. Raises ViolationError."""
        installation = installations.BY_NAME[self.gateway]
        if self.first.gateways or any(step.name == steps.GATEWAYS for step in self.steps):
            installation = replace(installation, has_choice=True)
        if any(step.name == "domain" for step in self.steps):
            installation = installation.without_guard()
        cluster = Cluster(installation, self.seed)
        cluster.api.skew = Random(self.seed).choice((0, 0, 300, -300, 3, -3))
        with cluster:
            run = self.start(cluster)
            for step in self.steps:
                run.take(step)
            run.finish()
        return cluster

    def start(self, cluster):
        return Run(cluster, self.first)

    def find_violation(self):
        try:
            self.run()
        except ViolationError as error:
            return error
        return None

    def shrink(self, rule):
        """Return a history that breaks the same rule, from which no step can be dropped."""
        for candidate in self._iter_simpler():
            violation = candidate.find_violation()
            if violation and violation.rule == rule:
                return candidate.shrink(rule)
        return self

    def check(self):
        """Like `run`, but raise AssertionError with the seed and the shrunk steps."""
        try:
            return self.run()
        except ViolationError as violation:
            shrunk = self.shrink(violation.rule)
        raise AssertionError(f"seed {self.seed}: {shrunk.find_violation()}\n{shrunk}")

    def _iter_simpler(self):
        for size in (4, 1):
            for start in reversed(range(len(self.steps) - size + 1)):
                yield replace(self, steps=self.steps[:start] + self.steps[start + size :])
        for field in ("graph_timeout", "has_tags", "has_mapping"):
            if getattr(self.first, field):
                yield replace(self, first=replace(self.first, **{field: False}))
        for field, plain in (("names", NAMES), ("gateways", ())):
            if getattr(self.first, field) != plain:
                yield replace(self, first=replace(self.first, **{field: plain}))


class Run:
    """A user who edits the manifests, and the faults that are active."""

    invariants_class = Invariants

    def __init__(self, cluster, first):
        self.cluster, self.invariants = cluster, self.invariants_class(cluster, first)
        self.states = [first]
        self._faults, self._writes_until_crash = {}, None
        self._reconciles_before = 0
        cluster.api.intercept = self._intercept
        # A reference to an object that the controller has not seen yet would be a real error.
        for manifests in (first.names.build_prerequisites(), [first.build()[first.names.service]]):
            cluster.apply(*manifests)
            cluster.run(WATCH_SECONDS)
        self._tick()
        self._apply(first)
        self._settle()

    def take(self, step):
        desired, self._reconciles_before = self.states[-1], self.cluster.reconciles
        self.cluster.pods.start_seconds[ROUTER_IMAGE] = min(step.start_seconds, steps.SLOW_SECONDS)
        if step.name in steps.FAULTS:
            self._begin_fault(step)
        elif step.name == steps.REVERT:
            distance = (1, 1, 2, 1 + step.number // 4)[step.number % 4]
            self._apply(self.states[-1 - distance % len(self.states)])
        else:
            version = f"v{len(self.states)}"
            self.cluster.pods.start_seconds[version] = step.start_seconds
            self._apply(steps.EDITS[step.name](desired, step, version))
        if step.until:
            self._wait_for_state(step.until)
        if step.pause == steps.SETTLED:
            self._settle()
        else:
            self.cluster.run(step.pause)

    def _wait_for_state(self, name):
        """Give up silently, because shrinking may have dropped a step that leads to the state."""
        cluster, state = self.cluster, temporary_states.BY_NAME[name]
        deadline = cluster.loop.time() + MAX_STATE_SECONDS
        while cluster.loop.time() < deadline:
            if state.is_active(temporary_states.Stored(cluster, self.states[-1].names)):
                cluster.reached.add(name)
                return
            cluster.run(0.05)

    def finish(self):
        """Replace the versions that never start, wait, and check the final state."""
        self._writes_until_crash = None
        last = self._replace_broken(self.states[-1])
        self._apply(replace(last, is_stopped=False, obstacle="", graph_target=""))
        while self._faults.keys() & BLOCKING_FAULTS:
            self.cluster.run(TICK_SECONDS)
        self._settle()
        self._label_tag(last.has_private_tag)  # a placeholder returns with its earlier label
        self._settle()
        final_state.check(self.cluster, self.states[-1], self.invariants)

    def _replace_broken(self, desired):
        def fix(version):
            is_broken = self.cluster.pods.start_seconds.get(version) == NEVER
            return f"{version}-fixed" if is_broken else version

        def fix_model(model):
            return model and Model(fix(model.version), model.name, model.port)

        return replace(
            desired,
            stable=fix_model(desired.stable),
            canary=fix_model(desired.canary),
            transformer=fix(desired.transformer),
            explainer=fix(desired.explainer),
        )

    def _apply(self, desired):
        cluster = self.cluster
        self.invariants.begin_edit(desired)
        if self._faults or self._writes_until_crash is not None:
            self.invariants.excuse_readiness()
        self.states.append(desired)
        self._apply_config()
        for ref, manifest in desired.build().items():
            if manifest:
                cluster.apply(manifest)
            else:
                cluster.api.remove(ref)
        self._label_tag(desired.has_private_tag)
        self.invariants.finish_edit()

    def _apply_config(self):
        if "lost-config" not in self._faults:
            domain = self.states[-1].domain
            self.cluster.apply(*self.cluster.installation.build_domain_config(domain))

    def _label_tag(self, is_private):
        stored = self.cluster.api.objects.get(self.states[-1].names.private_tag)
        if stored and is_private != (KNATIVE_LABEL in labels_of(stored)):
            labels = {KNATIVE_LABEL: "cluster-local" if is_private else None}
            self.cluster.apply(apply_merge_patch(stored, {"metadata": {"labels": labels}}))

    def _settle(self):
        self.cluster.settle()
        self.invariants.tick()

    def _tick(self):
        if self.cluster.reconciles > self._reconciles_before + MAX_RECONCILES:
            raise ViolationError("at rest", f"it keeps reconciling: {self.cluster.api.writes[-1]}")
        self.invariants.tick()
        self.cluster.loop.call_later(TICK_SECONDS, self._tick)

    def _begin_fault(self, step):
        """Faults last beyond their step, so that the next edits happen during them."""
        self.invariants.excuse_readiness()
        if step.name == "crash":
            self._writes_until_crash = step.number % 12
            return
        has_status = self.cluster.installation.provider == "gateway_api"
        if step.name == "gateway-outage" and not has_status:
            return  # nothing would show the controller that this gateway is away
        self._faults[step.name] = step
        self.invariants.set_faults(self._faults)
        if step.name == "lost-config":  # a running controller would keep its last valid copy
            self.cluster.api.remove(_CONFIG)
            self.cluster.crash()
            self.cluster.loop.call_later(1, self.cluster.start)
        self.cluster.gateway.is_away = "gateway-outage" in self._faults
        self.cluster.loop.call_later(step.pause + 15 + step.number % 100, self._end_fault, step)

    def _end_fault(self, step):
        if self._faults.get(step.name) is step:
            del self._faults[step.name]
            self.invariants.set_faults(self._faults)
            if step.name == "lost-config":
                self._apply_config()
            if step.name == "gateway-outage":
                self.cluster.gateway.come_back()

    def _intercept(self, write):
        """Crash before a write, or make it fail."""
        cluster, is_status = self.cluster, write.subresource == "status"
        if self._writes_until_crash == 0:
            self._writes_until_crash = None
            cluster.crash()
            cluster.loop.call_later(cluster.timing.choice((1, 20)), cluster.start)
        elif self._writes_until_crash:
            self._writes_until_crash -= 1
        is_failed = "failed-writes" in self._faults and cluster.timing.random() < 0.3
        if is_failed or not cluster.process:
            self.invariants.unreported.update([write.ref] if is_status else [])
            raise ApiStatusError(503, "etcd is unavailable")
        is_route = write.ref.group_kind in (HTTP_ROUTE, VIRTUAL_SERVICE)
        if "rejected-routes" in self._faults and is_route and write.method != "DELETE":
            raise ApiStatusError(500, "failed calling webhook")
        if is_status:
            self.invariants.unreported.discard(write.ref)
        elif self._is_denied(write):
            raise ApiStatusError(400, "admission webhook denied the request")

    def _is_denied(self, write):
        """An admission policy denies every create and update of some kinds."""
        step = self._faults.get("denied-writes")
        if step is None or write.method == "DELETE":
            return False
        return write.ref.group_kind in _DENIED_KINDS[step.number % len(_DENIED_KINDS)]
