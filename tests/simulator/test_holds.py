"""While the mass-change guard holds a change, clients notice nothing and edits still apply."""

import json
from contextlib import contextmanager
from dataclasses import dataclass, replace
from itertools import product
from random import Random

import pytest

from ingressctl.api.access.settings import API_KEYS, RATE_LIMIT
from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.model_host import MODELS
from ingressctl.api.records import replace as replace_record
from ingressctl.api.refs import Ref
from ingressctl.cluster.controller.guard.mass_change_guard import GuardOptions
from ingressctl.reconcile.guard.approval import APPROVAL
from ingressctl.reconcile.resources import rbac
from tests import tiers
from tests.simulator import installations
from tests.simulator.cluster import Cluster
from tests.simulator.history import MODES, Run
from tests.simulator.manifests import PREDICT, Call, Desired
from tests.simulator.steps import Step

MODEL_HOST = "llm.example.org"
OLD, NEW = "example.com", "example.net"
PATHS = {"pathTemplate": "/{{ .Namespace }}/{{ .Name }}"}
FEATURES = {
    "keys": {API_KEYS: "keys"},
    "limit": {RATE_LIMIT: "100/s"},
    "models": {MODELS: "small"},
    "open": {},
}
CHANGES = {
    "domain": {"domain": NEW},
    "gateway": dict.fromkeys(("ingressGateway", "kserveIngressGateway"), "gateways/pubilc"),
}
EDITS = ("canary", "weight", "promote", "model", "transformer", "tags", "keys", "crash")


@dataclass(frozen=True)
class Annotated(Desired):
    feature: str = "open"

    def _build_service(self):
        metadata = {"annotations": FEATURES[self.feature]}
        return apply_merge_patch(super()._build_service(), {"metadata": metadata})


@dataclass(frozen=True)
class Moving(Annotated):
    """A service that has clients in several domains, at its hosts and at its path."""

    called: tuple[str, ...] = (OLD,)

    def list_own_calls(self):
        calls = []
        for domain in self.called:
            calls += Desired.list_own_calls(replace(self, domain=domain))
            calls.append(Call(domain, f"/{self.names.namespace}/{self.names.name}{PREDICT}"))
        return calls

    def list_graph_calls(self):
        versions = (replace(self, domain=domain) for domain in self.called)
        return [call for version in versions for call in Desired.list_graph_calls(version)]


class GuardedRun(Run):
    """The invariants do not know of the held change, so they expect what was served before it."""

    def __init__(self, cluster, first):
        self._change, self._approved = {}, ""
        cluster.apply(*cluster.installation.build_domain_config(modelHost=MODEL_HOST))
        super().__init__(cluster, first)

    @property
    def held_id(self):
        stored = self.cluster.api.objects[Ref("", "ConfigMap", "kserve", rbac.BASELINE)]
        return json.loads(stored["data"]["default"])["held"]

    def configure(self, change):
        self._change = change
        self._apply_config()
        self._settle()

    def edit(self, **fields):
        self._apply(replace(self.states[-1], **fields))
        self._settle()

    def approve(self, desired):
        self._approved = self.held_id
        self._apply(desired)
        self._settle()

    def _apply_config(self):
        build = self.cluster.installation.build_domain_config
        kserve, knative = build(modelHost=MODEL_HOST, **self._change)
        kserve["metadata"]["annotations"] = {APPROVAL: self._approved}
        self.cluster.apply(knative, kserve)


@contextmanager
def start(gateway, first, seed=0):
    installation = installations.BY_NAME[gateway]
    options = replace_record(installation.options, guard=GuardOptions(minimum=1))
    with Cluster(
        replace(installation, options=options, has_choice=bool(first.gateways)), seed
    ) as cluster:
        run = GuardedRun(cluster, first)
        run.invariants.excuse_readiness()  # the hold's own Event is a Warning
        yield run


@pytest.mark.parametrize(
    ("change", "seed"),
    tiers.sample([*product(["domain"], range(5)), *product(["gateway"], (2, 7))]),
)
def test_edits_during_a_hold_and_its_revert(change, seed):
    check(change, seed)


@pytest.mark.soak
@pytest.mark.parametrize(("change", "seed"), [*product(CHANGES, range(8, 24))])
def test_further_seeds(change, seed):
    check(change, seed)


def check(change, seed):
    random = Random(seed)
    mode, feature = list(product(MODES, FEATURES))[seed % 8]
    gateway = random.choice(("istio", "envoy_gateway", "gateway_api"))
    with start(gateway, Annotated(mode, mode, has_tags=True, feature=feature), seed) as run:
        run.take(Step("canary"))
        run.configure(CHANGES[change])
        for name in random.sample(EDITS, 3):
            run.take(Step(name, random.randrange(4)))
            assert run.held_id
        assert (MODEL_HOST in run.cluster.envoy.list_loaded()) == (feature == "models")
        run.configure({})
        run.cluster.run(10)  # after a crash, the new controller reviews before it stores anything
        assert not run.held_id


MOVES = [*product(("envoy_gateway", "istio"), MODES, ("open", "keys", "chosen"), (True, False))]
QUICK_MOVES = [("envoy_gateway", "Knative", "open", False), ("istio", "Knative", "chosen", True)]


@pytest.mark.parametrize(
    ("gateway", "mode", "feature", "is_listed"),
    [pytest.param(*case, marks=() if case in QUICK_MOVES else pytest.mark.soak) for case in MOVES],
)
def test_clients_move_to_a_new_domain_during_its_hold(gateway, mode, feature, is_listed):
    chosen = (installations.PUBLIC_GATEWAY,) if feature == "chosen" else ()
    first = Moving(mode, mode, has_tags=True, has_keys=feature == "keys", gateways=chosen)
    with start(gateway, first) as run:
        change_domain(run, map(Step, ("canary", "crash", "promote")), is_listed=is_listed)


def change_domain(run, steps, *, is_listed):
    """Once a new URL has answered, neither a step nor an approval may interrupt it."""
    settings = PATHS | {"additionalIngressDomains": [OLD, NEW] if is_listed else []}
    run.configure(settings)
    run.configure(settings | {"domain": NEW})
    run.edit(called=(OLD, NEW))
    for step in steps:
        run.take(step)
    run.edit(called=(NEW,), obstacle="")
    run.approve(replace(run.states[-1], domain=NEW))
    run.configure(PATHS | {"domain": NEW})
    run.approve(run.states[-1])
    assert not any(map(run.invariants.find_failure, run.states[-1].list_calls()))
    assert not [ref for ref in run.cluster.api.objects if "provisional" in ref.name]


@pytest.mark.soak
@pytest.mark.parametrize("seed", range(24))
def test_random_edits_with_clients_in_both_domains(seed):
    random = Random(seed)
    gateway = random.choice(("istio", "envoy_gateway"))
    chosen = (installations.PUBLIC_GATEWAY,) if seed % 3 == 2 else ()
    modes = MODES[seed % 2], random.choice(MODES)
    first = Moving(*modes, has_tags=True, graph_timeout=1, gateways=chosen)
    names = random.choices((*EDITS, "explainer", "graph", "remove-canary", "invalid-spec"), k=3)
    steps = [Step("canary"), *(Step(name, random.randrange(4)) for name in names)]
    with start(gateway, first, seed) as run:
        change_domain(run, steps, is_listed=True)


@pytest.mark.parametrize("gateway", tiers.sample(["istio", "envoy_gateway"]))
def test_a_private_component_of_a_paused_service_loses_its_new_host_too(gateway):
    chosen = (installations.PUBLIC_GATEWAY,)
    first = Annotated("Knative", "Knative", explainer="e1", gateways=chosen)
    call = Call(replace(first, domain=NEW).format_host("m-explainer"))
    with start(gateway, first) as run:
        run.configure({"domain": NEW})
        assert not run.invariants.find_failure(call)
        run.edit(obstacle="pause", private_component="explainer")
        assert "404" in run.invariants.find_failure(call)
