"""A team that deploys through Git, beside a twin cluster that has only KServe's behavior.

The deployer dry-runs every object before it applies any, and may fetch several commits at once.
Each history checks that:

1. Commits that the gate has passed are synced.
2. The gate passes a return to a version that has served.
3. A reverted model serves no longer than in the twin, and its requests fail no longer.

`EXCEPTIONS` names the cases in which one of these does not hold.
"""

import re
from collections import Counter
from dataclasses import replace
from itertools import count
from random import Random

from ingressctl.api.kserve import inferenceservices, rollouts
from tests.simulator.controller import Process
from tests.simulator.gitops.repository import Repository, Service
from tests.simulator.gitops.webhooks import UNREACHABLE, DeniedError, Webhooks
from tests.simulator.kserve.cluster import KServeCluster
from tests.simulator.manifests import PREREQUISITES, Desired

EXCEPTIONS = {
    "plan needs the controller": "While none runs, the edit of a service with a plan is refused, "
    "since it could otherwise sync and have no effect.",
    "model would escape its plan": "The gate sees neither how far a rollout has got, nor which "
    "commits the deployer joins.",
    "route needs the controller": "While none runs, the route keeps the weight of a canary that "
    "KServe deletes or that the spec withdraws.",
}
LOAD_SECONDS, SERVED_SECONDS, TOLERANCE_SECONDS = 40, 120, 10
STEPS = 12
_CHART = ("--values=values/beside-kserve.yaml", "--set=write={routes,rollouts}")
_FIRST = (Service("m", "Standard", "m1"), Service("k", "Knative", "k1"))


class _KnativeAlone(Process):
    """What keeps running while ingressctl's controller is down."""

    async def _process(self, ref):
        if ref.group_kind != inferenceservices.KIND:
            await super()._process(ref)


class Platform(KServeCluster):
    """KServe with ingressctl beside it. In the twin, that only writes the routes."""

    def __init__(self, seed, *, is_twin):
        super().__init__("istio", seed)
        if not is_twin:
            write = frozenset({"routes", "serving", "rollouts"})
            changes = self.installation.changes | {"write": write}
            self.installation = replace(self.installation, changes=changes)
        self.kserve.has_webhook, self.is_down = not is_twin, False
        self.pods.start_seconds.update(
            {f"{name}{number}": LOAD_SECONDS for name in "mk" for number in range(99)}
        )

    def toggle_controller(self):
        self.crash()
        self.is_down = not self.is_down
        self.kserve.has_webhook = not self.is_down
        self.process = (_KnativeAlone if self.is_down else Process)(self)

    def serve(self, seconds):
        """Let time pass under load, which keeps the pods of a retired revision for a minute."""
        for _ in range(0, seconds, 5):
            self.run(5)
            for answer in self._send("k"):
                if ref := answer.deployment:
                    self.autoscaler.wake(ref.namespace, ref.name.removesuffix("-deployment"))

    def measure(self, name, models):
        """Return the last second at which one of the models answers, or a request fails."""
        last = 0
        for second in range(5, SERVED_SECONDS + 1, 5):
            self.serve(5)
            if any(answer.status != 200 or answer.text in models for answer in self._send(name)):
                last = second
        return last

    def _send(self, name):
        return self.network.send(Desired("", "").format_host(name))


class History:
    """Runs the steps of a seed. `faults` has a line for each violation."""

    def __init__(self, seed, folder):
        self.faults, self.exceptions = [], Counter()
        self._seed, self._random, self._numbers = seed, Random(seed), count(2)
        self._folder = folder
        self._versions = {service.name: [service] for service in _FIRST}
        self._served, self._synced = set(_FIRST), {service.name: service for service in _FIRST}
        self._script, self._measured = [], []
        """What the twin replays, and the result of each of its measurements here."""

    def run(self):
        with Platform(self._seed, is_twin=False) as self._cluster:
            self._webhooks = Webhooks(self._cluster, *_CHART)
            platform = [*PREREQUISITES, *self._cluster.installation.build_domain_config()]
            self._repository = Repository(self._folder, platform, _FIRST)
            _install(self._cluster)
            steps = {self._commit: 5, self._revert: 3, self._undo_release: 1}
            steps[self._toggle_controller] = 2 * (self._seed % 2)
            for step in self._random.choices(list(steps), list(steps.values()), k=STEPS):
                step(self._random.choice("mk"))
        self._compare_with_twin()
        return self

    def _commit(self, name):
        old = self._repository.services[name]
        edit, new = self._random.choice(_list_edits(old, f"{name}{next(self._numbers)}"))
        output = self._repository.merge(new, may_override=self._random.random() < 0.8)
        print(f"{name}: {edit}{', which the gate stops' if output else ''}")
        if output:
            return
        self._versions[name].append(self._repository.services[name])
        if self._random.random() < 0.6:
            self._sync()
            self._wait(self._random.choice((5, 75, SERVED_SECONDS, SERVED_SECONDS)))

    def _revert(self, name):
        *earlier, current = self._versions[name]
        unchanged = (current, self._synced[name])
        targets = [item for item in earlier[-3:] if item in self._served and item not in unchanged]
        if targets:
            self._return_to(self._random.choice(targets))
        else:
            self._commit(name)

    def _undo_release(self, _):
        """Revert a Knative-mode model just after its plan has promoted it."""
        good = replace(self._repository.services["k"], has_plan=True)
        bad = replace(good, model=f"k{next(self._numbers)}")
        print("k: a release that is undone at once")
        for service, seconds in ((good, SERVED_SECONDS), (bad, LOAD_SECONDS + 25)):
            self._repository.force(service)
            self._versions["k"].append(service)
            self._sync()
            self._wait(seconds)
        if good in self._served:  # without a plan, the percentage stops a model at once
            self._return_to(good, in_twin=replace(bad, percent=0))

    def _return_to(self, target, in_twin=None):
        name, running = target.name, self._synced[target.name]
        print(f"{name}: return to {target}")
        if output := self._repository.merge(target, may_override=False):
            self.faults.append(f"the gate stops a return to a served version: {_name(output)}")
            self._repository.force(target)
        self._versions[name].append(target)
        self._sync(returning=name)
        synced, reverted = self._script[-1], running.models - target.models
        if in_twin:
            self._script[-1] = ("apply", [in_twin])
        self._script += [("measure", name, reverted), *[synced, ("wait", 60)] * bool(in_twin)]
        is_unrouted = self._cluster.is_down and running.canary
        self._measured.append((self._cluster.measure(name, reverted), running, is_unrouted))
        self._note_served()

    def _toggle_controller(self, _):
        print("the controller", "starts" if self._cluster.is_down else "stops")
        self._cluster.toggle_controller()
        self._wait(15)

    def _sync(self, returning=""):
        """Apply the repository. After a refusal, the team does what the message says."""
        while (refusal := self._find_refusal()) is not None:
            service, text = refusal
            self._judge(service, text, is_return=service.name == returning)
            if text == UNREACHABLE:
                self._toggle_controller(None)
            else:
                consent = re.search(r"edit-[0-9a-f]{10}", text)[0]
                self._repository.force(replace(service, consent=consent))
        services = dict(self._repository.services)
        for service in services.values():
            stored = self._webhooks.admit(service.build())
            self._cluster.apply({key: stored[key] for key in service.build()})
        self._script.append(("apply", list(services.values())))
        self._synced = services

    def _find_refusal(self):
        for service in self._repository.services.values():
            try:
                self._webhooks.admit(service.build())
            except DeniedError as error:
                return service, str(error)
        return None

    def _judge(self, service, text, *, is_return):
        running = self._synced[service.name]
        print(f"{service.name} is refused: {text}")
        if text == UNREACHABLE and service != running and (service.has_plan or running.has_plan):
            self.exceptions["plan needs the controller"] += 1
        elif "IC7210" in text and running.has_plan and not is_return:
            self.exceptions["model would escape its plan"] += 1
        elif text == UNREACHABLE:
            self.faults.append("an unchanged service stops the sync while no controller runs")
        else:
            subject = "a return to a served version" if is_return else "a commit that passed"
            self.faults.append(f"{subject} is refused: {_name(text)}")

    def _wait(self, seconds):
        self._cluster.serve(seconds)
        self._script.append(("wait", seconds))
        if seconds == SERVED_SECONDS:
            self._note_served()

    def _note_served(self):
        """Only a controller that runs can see what serves."""
        for service in () if self._cluster.is_down else self._synced.values():
            progress = rollouts.read_progress(self._cluster.get(service.build()))
            if not (progress and progress.is_open):
                self._served.add(service)

    def _compare_with_twin(self):
        measured = iter(self._measured)
        with Platform(self._seed, is_twin=True) as twin:
            _install(twin)
            for action, *arguments in self._script:
                if action == "wait":
                    twin.serve(*arguments)
                elif action == "apply":
                    twin.apply(*(replace(item, has_plan=False).build() for item in arguments[0]))
                else:
                    self._compare(twin.measure(*arguments), *next(measured))

    def _compare(self, alone, seconds, reverted, is_unrouted):
        print(f"the revert of {reverted} takes {seconds} s, and {alone} s in the twin")
        if seconds <= alone + TOLERANCE_SECONDS:
            return
        if is_unrouted:
            self.exceptions["route needs the controller"] += 1
        else:
            self.faults.append(f"a revert in {reverted.mode} mode is slower than on KServe alone")


def _install(cluster):
    cluster.apply(*PREREQUISITES)
    cluster.run(1)
    cluster.apply(*(service.build() for service in _FIRST))
    cluster.serve(SERVED_SECONDS)


def _list_edits(old, model):
    """Return the commits that a team could make next, each with its name."""
    edits = {
        "a model": replace(old, model=model),
        "the plan": replace(old, has_plan=not old.has_plan),
    }
    if old.mode == "Knative":
        edits["a limit"] = replace(old, limit=old.limit + 1)
    elif old.canary:
        edits["a promotion"] = replace(old, model=old.canary, canary="", percent=None)
        edits["a share"] = replace(old, percent=100 - old.percent)
    else:
        edits["a canary"] = replace(old, canary=model, percent=30)
        edits["a port"] = replace(old, model=model, port=old.port + 1)
        edits["a name"] = replace(old, model=model, predictor=f"as-{model}")
    return list(edits.items())


def _name(text):
    """Return the codes of the harms in a message."""
    return " ".join(sorted(set(re.findall(r"IC\d{4}", text)) - {"IC7215"}))
