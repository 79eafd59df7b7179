"""Histories in which the controller may not list a kind, or a backup restores that kind last."""

from dataclasses import dataclass, replace
from random import Random

from ingressctl.api.refs import Kind, kind_of, labels_of, ref_of
from ingressctl.core.kinds import CONFIG_MAP
from tests.apiserver import backups
from tests.simulator import installations, steps
from tests.simulator.cluster import Cluster
from tests.simulator.history import History, Run
from tests.simulator.invariants import Invariants, ViolationError
from tests.simulator.steps import Step

DENIALS = ("denied-list", "denied-at-start", "isolated")
"""The cache keeps stale objects, never gets any, or loses those of the tenant's namespace."""
RESTORE = "restore"
_PAUSE_SECONDS = 40
_PROTECTIONS = ("visibility", "keys", "component-visibility", "tag-visibility")


@dataclass(frozen=True)
class GapHistory(History):
    """Its steps include `DENIALS` and `RESTORE`, all for one kind."""

    kind: Kind = ("", "Service")

    @classmethod
    def draw_for(cls, kind, seed):
        """Return edits before, during and after a denial of the kind, and then a restore."""
        random, plain = Random(seed), History.draw(seed)
        edits = [step for step in plain.steps if step.name not in steps.FAULTS]
        protection = Step(random.choice(_PROTECTIONS), random.randrange(420))
        denial = Step(DENIALS[seed % len(DENIALS)], pause=_PAUSE_SECONDS)
        during = (step._replace(pause=_PAUSE_SECONDS) for step in edits[2:4])
        drawn = (*edits[:2], protection, denial, *during, Step("allowed"), Step(RESTORE))
        first = replace(plain.first, graph_timeout=1)
        return cls(plain.gateway, first, drawn, seed, kind)

    def start(self, cluster):
        return GapRun(cluster, self.first, self.kind)


class GapInvariants(Invariants):
    """While a restore runs, only the exposure counts: the objects that served have been deleted."""

    is_restoring = False

    def check(self):
        if not self.is_restoring:
            super().check()
        elif leak := self._exposure.find_leak():
            raise ViolationError("exposure", leak)

    def tick(self):
        if not self.is_restoring:
            super().tick()

    def _check_ready(self):
        if not self.is_restoring:
            super()._check_ready()

    def end_restore(self):
        self.is_restoring = False
        self._promised.clear()
        self.excuse_readiness()


class GapRun(Run):
    invariants_class = GapInvariants

    def __init__(self, cluster, first, kind):
        self._kind = kind
        super().__init__(cluster, first)

    def take(self, step):
        if step.name in DENIALS:
            self._deny(step)
        elif step.name == "allowed":
            self._allow()
        elif step.name == RESTORE:
            self._restore()
        else:
            super().take(step)

    def finish(self):
        self._allow()
        super().finish()

    def _deny(self, step):
        cluster = self.cluster
        self._faults["denied-list"] = step
        self.invariants.set_faults(self._faults)
        self.invariants.excuse_readiness()
        namespace = self.states[-1].names.namespace if step.name == "isolated" else ""
        if step.name == "denied-at-start":
            cluster.crash()
        cluster.deny_list(self._kind, namespace)
        cluster.start()
        cluster.run(step.pause)

    def _allow(self):
        if self._faults.pop("denied-list", None):
            self.cluster.allow_lists()
            self.cluster.run(1)
            self.invariants.set_faults(self._faults)
            self._settle()

    def _restore(self):
        self._allow()
        self._apply(replace(self._replace_broken(self.states[-1]), obstacle=""))
        self._settle()
        self.invariants.is_restoring = True
        self.invariants.excuse_readiness()
        restore(self.cluster, self.states[-1].names.namespace, last=self._kind)
        self.invariants.end_restore()


def _is_late(obj, last):
    """Routers come with their ConfigMap, since no kubelet would start their pods without it."""
    is_router = "serving.kserve.io/inferencegraph" in labels_of(obj)
    return kind_of(obj) == last or (is_router and last == CONFIG_MAP)


def restore(cluster: Cluster, namespace, *, last):
    """Delete a namespace's objects, and create them as Velero does, with one kind much later."""
    api = cluster.api
    saved = [obj for obj in api.objects.values() if ref_of(obj).namespace == namespace]
    managers = {ref_of(obj): api.get_managers(backups.key_of(obj)) for obj in saved}
    cluster.crash()
    for obj in saved:
        api.remove(ref_of(obj))
    cluster.run(installations.SETTLE_SECONDS * 2)
    cluster.start()
    for is_late in (False, True):
        for obj in sorted(saved, key=backups.rank):
            ref = ref_of(obj)
            is_derived = ref.kind in ("Pod", "EndpointSlice")
            if _is_late(obj, last) == is_late and not (is_derived or cluster.get(obj)):
                api.put(backups.strip(obj), "velero-server")
                api.set_managers(backups.key_of(obj), managers[ref])
        cluster.run(_PAUSE_SECONDS)
    cluster.run(600)  # the controller waits longer for a Knative Service that is missing
    cluster.settle()
