"""What a user wants of a service, the steps that change it, and seeded sequences of those steps."""

import itertools
import random
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

_NEED_CANARY = ("move", "promote", "revert")
STEPS = ("canary", *_NEED_CANARY, "keys", "domain", "visibility", "idle", "restart", "restore")
"""`canary`, `keys`, `domain` and `visibility` add their feature if it is absent, or remove it.

`revert` applies the models of the manifest before the canary.
"""

_LOW, _HIGH = 20, 80


@dataclass(frozen=True, slots=True)
class State:
    """The desired state of a service. Versions count up, and `percent` goes to the latest."""

    stable: int = 1
    latest: int = 1
    percent: int = 0
    has_keys: bool = False
    has_domain: bool = False
    is_private: bool = False
    is_deleted: bool = False
    has_transformer: bool = False
    name: str = ""
    """The predictor's name in Standard mode."""
    canary_name: str = ""
    """If set, a Standard-mode canary keeps this name across versions, and also exists at 0%."""

    def get_limit(self, version: str) -> int:
        """Return a version's largest share. The stable one takes over for an unready canary."""
        return {f"v{self.latest}": self.percent, f"v{self.stable}": 100}.get(version, 0)

    def allows(self, step: str) -> bool:
        """Return whether a step changes anything in this state."""
        return bool(self.percent) or step not in _NEED_CANARY

    def after(self, step: str) -> State:
        """Return the state that a step leads to."""
        added = replace(self, latest=self.latest + 1, percent=_LOW)
        results = {
            "canary": replace(self, percent=0) if self.percent else added,
            "move": replace(self, percent=_LOW + _HIGH - self.percent),
            "promote": replace(self, stable=self.latest, percent=0),
            "revert": replace(self, latest=self.stable, percent=0),
            "keys": replace(self, has_keys=not self.has_keys),
            "domain": replace(self, has_domain=not self.has_domain),
            "visibility": replace(self, is_private=not self.is_private),
        }
        return results.get(step, self)


FIRST = State()


class Change(NamedTuple):
    """A step, and the seconds after which it follows the previous one in its batch."""

    step: str
    state: State
    delay: float = 0.0


def shuffle(steps: Iterable[str], seed: int) -> list[str]:
    """Return the steps in a seeded order. A canary is added first wherever a step needs one."""
    order = list(steps)
    random.Random(seed).shuffle(order)
    state, result = State(), []
    for wanted in order:
        for step in (wanted,) if state.allows(wanted) else ("canary", wanted):
            result.append(step)
            state = state.after(step)
    return result


def cover_pairs(first: Sequence[str], seed: int) -> list[str]:
    """Return a sequence in which each of these steps is directly followed by each possible one."""
    rng, state, result = random.Random(seed), State(), list[str]()
    missing = set(itertools.product(first, STEPS))
    missing -= set(itertools.product(("promote", "revert"), _NEED_CANARY))
    while missing:
        for step in _find_shortest_extension(result[-1:], state, missing, rng):
            missing.discard((result[-1] if result else "", step))
            result.append(step)
            state = state.after(step)
    return result


def _find_shortest_extension(
    last: list[str],
    state: State,
    missing: set[tuple[str, str]],
    rng: random.Random,
) -> list[str]:
    paths = [(last, state)]
    while True:
        paths = [
            ([*path, step], end.after(step))
            for path, end in paths
            for step in STEPS
            if end.allows(step)
        ]
        if found := [path for path, _ in paths if tuple(path[-2:]) in missing]:
            return rng.choice(found)[len(last) :]


def iter_batches(steps: Iterable[str], state: State, seed: int) -> Iterator[list[Change]]:
    """Group the steps into batches of up to two. The second starts before the first has settled."""
    rng, batch = random.Random(seed), list[Change]()
    for step in steps:
        before, state = state, state.after(step)
        # Which version a new canary is compared with depends on what was rolled out before it.
        can_overlap = step not in ("idle", "restore") and state.latest == before.latest
        if len(batch) == 1 and can_overlap and batch[0].step != "idle" and rng.random() < 0.6:
            batch.append(Change(step, state, round(rng.uniform(0, 3), 1)))
            continue
        if batch:
            yield batch
        batch = [Change(step, state)]
    if batch:
        yield batch
