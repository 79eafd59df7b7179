"""Draw a service, its plan, and what happens to it. Both twins get the same at the same times."""

import math
from dataclasses import dataclass, field
from random import Random
from typing import NamedTuple, get_args

from ingressctl.api.kserve.rollouts import Stage
from tests.simulator.comparisons import COMPARE

SETUPS = ("beside-Knative", "alone-Standard", "alone-Knative", "beside-Knative", "alone-Standard")
RARE_SETUP = "beside-Standard"
MAX_REPLICAS = 12
SETTLE_SECONDS = 420
GATE = {"name": "quality", "query": "vector(0)", "max": 1}
LADDERS = (
    ((10, "30s"), (50, "90s"), (100, "0s")),
    ((10, "5m"), (100, "0s")),
    ((25, "1m"), (75, "4m"), (100, "2m")),
    ((50, "20m"), (100, "0s")),
    ((50, "0s"),),
    ((100, "3m"),),
    ((100, "0s"),),
)
MODELS = {"good": 8, "slow": 2, "crashing": 2, "wrong": 2, "failing": 2, "stuck": 1}
"""A `failing` model fails its gate after a while, and a `stuck` one never becomes ready."""
EVENTS = {"load": 5, "bounds": 4, "room": 3, "abort": 1, "revert": 1, "model": 1, "restart": 1}
UNSTARTABLE = ("missing", "refused")
"""The download of a `missing` model fails, and a webhook refuses the pods of a `refused` one."""
EMERGENCIES = {"weight 0": 3, "skip": 3, "promote": 2, "evict": 3, "abort": 2, "uninstall": 1}
STAGES = [stage for stage in get_args(Stage) if stage != "Bypassed"]


class Incident(NamedTuple):
    """An event that follows the first moment at which the rollout is in a stage."""

    stage: str
    delay: float
    kind: str
    value: object = None


class Event(NamedTuple):
    seconds: int
    kind: str
    value: object = None


@dataclass
class History:
    setup: str
    load: int
    """The pods that the traffic takes at first."""
    bounds: dict
    plan: dict
    events: list[Event] = field(default_factory=list)
    load_seconds: int = 25
    stop_seconds: int = 0
    metric: str = "requests"
    """What the autoscalers see: their version's `requests`, `memory`, or `both` versions' load."""
    seed: int = 0
    incidents: list[Incident] = field(default_factory=list)

    @property
    def has_no_spare(self):
        return self.plan.get("maxSurge") == 0


def draw(seed):
    """Return the history of a seed: an ordinary one, mostly with an emergency added."""
    history, random = draw_ordinary(seed), Random(f"emergency {seed}")
    if history.setup == RARE_SETUP:
        return history
    if random.random() < 0.25:
        _shrink_to_only_pod(history, random)
    events = history.events
    if random.random() < 0.15:
        index = next(index for index, event in enumerate(events) if event.kind == "model")
        events[index] = events[index]._replace(value=random.choice(UNSTARTABLE))
        if not history.has_no_spare:
            history.plan["readyTimeout"] = "40m"
    for kind in random.choices(
        list(EMERGENCIES), list(EMERGENCIES.values()), k=random.randrange(3)
    ):
        seconds = random.choice((15, 45, 70, 150, 400, events[-1].seconds + 400))
        events.append(Event(seconds + random.randrange(10), kind))
    events.sort(key=lambda event: event.seconds)
    return history


def draw_staged(seed):
    """Return one rollout, with an eviction or a rise of the load in one of its stages."""
    history, random = draw_ordinary(seed), Random(f"stage {seed}")
    stage, plan = STAGES[seed % len(STAGES)], history.plan
    model = "failing" if stage.startswith("Roll") else "good"
    history.events = [event for event in history.events if not event.seconds]
    history.events.append(Event(10, "model", model))
    if model == "failing":
        plan |= {"gates": [GATE], "interval": "1m"}
        plan["steps"] = [{"weight": random.choice((10, 25, 50, 75)), "pause": "20m"}]
    elif stage == "AwaitingApproval":
        plan["steps"] = [{"weight": random.choice((10, 25, 50, 75))}]
    if stage == "Comparing":
        plan["compare"] = COMPARE
    delay = random.choice((0, 0, 3, 20, 70))
    if stage == "Promoting" and history.setup == "alone-Knative":  # only a known model has it
        history.events.append(Event(1500 + 2 * history.load_seconds, "revert"))
    elif stage == "Promoting" and history.setup.endswith("Standard"):  # `finish` promotes later
        stage, delay = "Succeeded", delay + SETTLE_SECONDS
    if history.setup != RARE_SETUP and random.random() < 0.35:
        _shrink_to_only_pod(history, random)
    elif random.random() < 0.5:
        history.bounds = history.bounds | {"maxReplicas": MAX_REPLICAS}
        history.incidents.append(
            Incident(stage, delay, "load", history.load + random.randint(1, 4))
        )
        return history
    history.incidents.append(Incident(stage, delay, "evict", random.choice((None, "newest"))))
    return history


def _shrink_to_only_pod(history, random):
    history.load, history.bounds = 1, {"minReplicas": 1, "maxReplicas": 1}
    history.plan["maxSurge"] = 0
    kept = (event for event in history.events if event.kind not in ("load", "bounds", "room"))
    history.events = [Event(0, "room", {random.choice(("quota", "nodes")): 1}), *kept]


def draw_ordinary(seed):
    """Return a history of new models, changes of load, room and bounds, aborts and reverts."""
    random = Random(seed)
    setup = RARE_SETUP if seed % 25 == 24 else SETUPS[seed % len(SETUPS)]
    load = random.choice((1, 1, 2, 3, 4, 4, 5))
    history = History(setup, load, _draw_bounds(random, load), _draw_plan(random, setup), seed=seed)
    history.load_seconds = random.choices((10, 40, 200, 700), (8, 8, 3, 1))[0]
    history.stop_seconds = random.choice((0, 30, 30))
    if setup == "alone-Standard":
        history.metric = random.choice(("requests", "requests", "requests", "memory", "both"))
    events = history.events
    if random.random() < 0.5:
        events.append(Event(0, "room", _draw_room(random, history, load)))
    events.append(Event(10, "model", _draw_model(random, history)))
    if random.random() < 0.08:
        events.append(Event(20, "slow stop", 1500))
    seconds = 10
    for kind in random.choices(list(EVENTS), list(EVENTS.values()), k=random.randint(1, 3)):
        seconds += random.choice((20, 60, 120, 120, 300, 1100)) + random.randrange(10, 40)
        load = random.randint(0, 7) if kind == "load" else load
        values = {
            "load": load,
            "bounds": _draw_bounds(random, random.randint(1, 6)),
            "room": _draw_room(random, history, max(load, 1)),
            "model": _draw_model(random, history),
            "abort": random.choice((None, 5, 200)),  # the seconds until a deployer's sync
        }
        events.append(Event(seconds, kind, values.get(kind)))
    return history


def _draw_bounds(random, pods):
    return random.choice(
        (
            {"minReplicas": random.choice((0, 1, 1)), "maxReplicas": MAX_REPLICAS},
            {"minReplicas": pods, "maxReplicas": MAX_REPLICAS},
            {"minReplicas": pods, "maxReplicas": pods},
        )
    )


def _draw_plan(random, setup):
    steps = [{"weight": weight, "pause": pause} for weight, pause in random.choice(LADDERS)]
    plan = {"steps": steps, "failureLimit": 1}
    surge = random.choice((None, None, None, None, 0, 0, 1, "100%"))
    if surge is not None and setup != RARE_SETUP:
        plan["maxSurge"] = surge
    return plan


def _draw_model(random, history):
    (kind,) = random.choices(list(MODELS), list(MODELS.values()))
    if kind == "wrong" or random.random() < 0.2:
        history.plan["compare"] = COMPARE
    if kind == "failing":
        history.plan |= {"gates": [GATE], "interval": "1m"}
    if kind == "stuck" and not history.has_no_spare:
        history.plan["readyTimeout"] = "40m"
    return kind


def _draw_room(random, history, pods):
    """Return a quota or a number of nodes. Without `maxSurge: 0`, there is mostly a spare pod."""
    spare = random.choice((0, 0, 1) if history.has_no_spare else (0, 1, 1, 1, 2, math.inf))
    return {random.choice(("quota", "nodes")): pods + spare}
