"""Histories in which the cluster moves to another provider and back, one stage at a time."""

import json
from dataclasses import dataclass, replace
from functools import cached_property
from random import Random

from ingressctl.api.knative import ingresses
from ingressctl.api.refs import Ref
from ingressctl.core.kinds import SERVICE
from ingressctl.core.status import conditions
from tests.simulator import installations, steps
from tests.simulator.cluster import Cluster
from tests.simulator.final_state import LONGEST_WAIT_SECONDS
from tests.simulator.history import History, Run
from tests.simulator.installations import (
    ADDED_CLASS,
    ADDED_GATEWAY,
    CLASSES,
    PUBLIC_GATEWAY,
    Installation,
    Listener,
)
from tests.simulator.invariants import Invariants, ViolationError
from tests.simulator.manifests import Desired
from tests.simulator.steps import Step

BEFORE, ADDED, PRIMARY, NEW_CLASS, DROPPED = range(5)
FORWARD, BACK = "next-stage", "previous-stage"
PAIRS = (
    ("istio", "gateway_api", "Standard"),
    ("istio", "gateway_api", "Knative"),
    ("gateway_api", "ingress", "Standard"),
    ("istio", "ingress", "Standard"),
)
"""The way back covers each pair in the other direction."""

_PUBLIC = Listener(Ref(*SERVICE, "gateways", "added"), "10.0.0.6", ADDED_GATEWAY, is_added=True)
_LOCAL = Listener(Ref(*SERVICE, "added", "local"), "10.0.0.7", "added/local", is_added=True)


@dataclass(frozen=True)
class MovingInstallation(Installation):
    """Both providers' gateways, and the configuration of one stage."""

    stage: int = BEFORE

    @classmethod
    def of(cls, provider, added):
        names = (CLASSES[name] for name in (provider, added) if name in CLASSES)
        changes = {"ingress_classes": frozenset(map(ingresses.expand_class, names))}
        return cls(provider, provider, changes=changes, more_providers=(added,), added=added)

    @cached_property
    def listeners(self):
        return (*super().listeners, _PUBLIC, _LOCAL)

    @property
    def _has_new_class(self):
        return self.stage >= NEW_CLASS and self.added in CLASSES

    def build_objects(self):
        network, *objects = super().build_objects()
        if self._has_new_class:
            network["data"]["ingress-class"] = ingresses.expand_class(CLASSES[self.added])
        if self.added == "gateway_api":
            (public, external), (local, internal) = map(
                installations.build_gateway, (_PUBLIC, _LOCAL)
            )
            config = {
                "external-gateways": json.dumps([external]),
                "local-gateways": json.dumps([internal]),
            }
            objects += (public, local, installations.build_knative_config("config-gateway", config))
        return [network, *objects]

    def build_domain_config(self, domain="example.com", **more):
        if self.added == "ingress":
            more["ingressClassName"] = ADDED_CLASS
        else:
            more["kserveIngressGateway"] = ADDED_GATEWAY
        if BEFORE < self.stage < DROPPED:
            more["additionalProviders"] = [self.provider, self.added]
        if self.stage >= PRIMARY:
            more["provider"] = {"Standard": self.added, "Knative": self.added}
        if self._has_new_class:
            more |= {"localGateway": _LOCAL.entry, "localGatewayService": _LOCAL.host}
        return [*super().build_domain_config(domain, **more), self.build_objects()[0]]


@dataclass(frozen=True)
class Moving(Desired):
    """The manifests, with clients at every address that the stage serves."""

    added: str = ""
    stage: int = BEFORE

    def _send_to_gateways(self, calls):
        old = calls if self.stage < DROPPED else []
        new = calls if self.stage > BEFORE else []
        return old + [call._replace(gateway=ADDED_GATEWAY) for call in new]


class MoveInvariants(Invariants):
    """Ready speaks for the primary gateway, and AdditionalRoutesReady for the other one."""

    def _list_published(self, ref):
        primary = ADDED_GATEWAY if self._desired.stage >= PRIMARY else PUBLIC_GATEWAY
        calls = super()._list_published(ref)
        return [
            call if call.host.endswith(".local") else call._replace(gateway=primary)
            for call in calls
        ]


class MoveRun(Run):
    """A user who takes the next stage once the services are ready at both addresses."""

    invariants_class = MoveInvariants

    def take(self, step):
        if step.name not in (FORWARD, BACK):
            super().take(step)
            return
        self._reconciles_before = self.cluster.reconciles
        self._apply(replace(self._replace_broken(self.states[-1]), obstacle=""))
        while self._faults:
            self.cluster.run(1)
        self._settle()
        before = self.cluster.installation.stage
        self.cluster.run(LONGEST_WAIT_SECONDS)  # a change of class ends after a minute
        stage = min(max(before + (1 if step.name == FORWARD else -1), BEFORE), DROPPED)
        self.cluster.installation = replace(self.cluster.installation, stage=stage)
        self._apply(self.states[-1])
        if before in (BEFORE, DROPPED) and stage != before:
            self._wait_for_added_gateway()
        self._settle() if step.pause == steps.SETTLED else self.cluster.run(step.pause)

    def _apply(self, desired):
        """A revert of the manifests does not undo a stage."""
        installation = self.cluster.installation
        if installation.added == "ingress":  # it has no keys, tag headers or weights for a plan
            desired = replace(desired, has_keys=False, has_plan=False)
        super()._apply(replace(desired, stage=installation.stage, has_mapping=False))

    def _wait_for_added_gateway(self):
        """Move DNS at the moment at which the status allows it."""
        desired = self.states[-1]
        if not desired.is_running:
            return
        for _ in range(1200):
            status = self.cluster.api.objects[desired.names.service]["status"]
            if conditions.get_status(status, conditions.ADDITIONAL_ROUTES_READY) == "True":
                break
            self.cluster.run(0.1)
        else:
            raise ViolationError("move", f"the added gateway never serves: {status['conditions']}")
        calls = set(desired.list_own_calls()) & set(desired.list_calls())
        for failure in filter(None, map(self.invariants.find_failure, sorted(calls))):
            raise ViolationError("move", f"AdditionalRoutesReady is True, but {failure}")


class MoveHistory(History):
    @classmethod
    def draw(cls, seed):
        """Return the whole move and its way back, with a random edit or fault in each stage."""
        random = Random(seed)
        provider, added, mode = PAIRS[seed % len(PAIRS)]
        first = Moving(mode, mode, graph_timeout=random.randrange(2), has_tags=True, added=added)
        stages = (*[FORWARD] * DROPPED, *[BACK] * (DROPPED - 1))
        edits = steps.draw(random, 2 * len(stages), is_about_privacy=seed % 3 == 2)
        drawn = []
        for index, name in enumerate(stages):
            drawn += (Step(name, pause=random.choice((1, steps.SETTLED))), *edits[2 * index :][:2])
        return cls(provider, first, tuple(drawn), seed)

    def run(self):
        installation = MovingInstallation.of(self.gateway, self.first.added).without_guard()
        with Cluster(installation, self.seed) as cluster:
            run = MoveRun(cluster, self.first)
            for step in self.steps:
                run.take(step)
            run.finish()
        return cluster
