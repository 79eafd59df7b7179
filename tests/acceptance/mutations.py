"""Make the mistakes of a hand-written object at random, and get ingressctl's verdict on them.

The mutations use only the valid samples and a list of awkward values. They know nothing about the
schemas under test, so they do not share their assumptions.
"""

import copy
import functools
import random
from pathlib import Path

import yaml

from ingressctl.api.schemas import shapes
from ingressctl.core import findings
from ingressctl.core.settings import Settings
from ingressctl.plan.checks import inputs

NAMESPACE = "default"
STRINGS = (
    *("", " ", "*", ".", "/", "a b", "A", "a_b", "-a", "a.b", "*.a.b", "*a.b", "a.*", "a" * 64),
    *("a.b:80", "http://a.b", "a/b", "a/b/c", "10.0.0.1", "10.0.0.0/33", "80", "70000", "50%"),
    *("0s", "1.5s", "500us", "1d", "-1s", "2h", "100000s", "/a//b", "/a/../b", "/a?b", "/a/{b}"),
    *("(", "(?=a)", "host", ":path", "mesh", "default", "a" * 300),
)
NUMBERS = (-1, 0, 1, 2.5, 100, 101, 301, 304, 599, 65535, 65536, 1_000_001, 2**31)
OTHER_TYPES = (None, True, 1, "a", [], {}, ["a"], [{}], [None])


@functools.cache
def load_samples(name):
    samples = list(yaml.safe_load_all(Path(__file__).with_name(f"{name}.yaml").read_text()))
    for obj in samples:
        obj["metadata"]["namespace"] = NAMESPACE
    return samples


def mutate(name, seed):
    """Return a sample with one to three changes, and a description of them."""
    rng = random.Random(f"{name} {seed}")
    obj = copy.deepcopy(rng.choice(load_samples(name)))
    changes = [change(obj, name, rng) for _ in range(rng.choice((1, 1, 1, 2, 3)))]
    return obj, f"{obj['kind']}, seed {seed}: {'; '.join(changes)}"


def list_rejections(obj):
    """Return why `check` rejects an object. An unknown field counts, as it does for kubectl.

    The loader also refuses a null that the API server would drop, which is tested on its own. Such
    an object gets the verdict of its schema.
    """
    error = shapes.find_type_error(obj)
    if error and "got `null`" not in str(error):
        return [str(error)]
    return [findings.format_message(finding) for finding in inputs.check_objects([obj], Settings())]


def list_slots(value, path):
    """Yield the path, container and key of everything inside a value."""
    if isinstance(value, dict | list):
        for key in value if isinstance(value, dict) else range(len(value)):
            yield (*path, key), value, key
            yield from list_slots(value[key], (*path, key))


def get_field(path):
    """Return the last field name in a path, and whether the path leads to one of its items."""
    return next(key for key in reversed(path) if isinstance(key, str)), isinstance(path[-1], int)


@functools.cache
def index_values(name):
    by_field = {}
    for obj in load_samples(name):
        for path, holder, key in list_slots({"spec": obj["spec"]}, ()):
            by_field.setdefault(get_field(path), []).append(holder[key])
    return by_field


def change(obj, name, rng):
    slots = list(list_slots(obj["spec"], ("spec",)))
    if not slots[1:] or rng.random() < 0.02:
        obj["metadata"]["name"] = rng.choice(("a.b", "A", "a_b", "a" * 64))
        return f"name = {obj['metadata']['name']}"
    path, holder, key = rng.choice(slots)
    label, old = ".".join(map(str, path)), holder[key]
    peers = index_values(name).get(get_field(path), [old])
    action = rng.choice(("delete", "retype", "borrow", "borrow", "edit", "edit", "edit", "edit"))
    if action == "delete" and (holder is not obj["spec"] or len(holder) > 1):
        del holder[key]
        return f"delete {label}"
    if action == "edit":
        new = edit(old, peers, rng)
    else:
        new = rng.choice(peers if action == "borrow" else OTHER_TYPES)
    holder[key] = copy.deepcopy(new)
    return f"{label} = {new!r:.300}"


def edit(old, peers, rng):
    """Return another value of the same type."""
    if isinstance(old, str):
        return rng.choice((rng.choice(STRINGS),) * 4 + (old.swapcase(), f"{old}.", old[:-1]))
    if isinstance(old, list):
        return [copy.deepcopy(item) for item in (*old, *old[:1] * rng.choice((1, 1, 1, 16, 70)))]
    if isinstance(old, dict):
        peer = rng.choice(peers)
        if isinstance(peer, dict) and (missing := sorted(peer.keys() - old.keys())):
            key = rng.choice(missing)
            return {**old, key: peer[key]}
        return {**old, rng.choice(STRINGS): next(iter(old.values()))} if old else old
    return not old if isinstance(old, bool) else rng.choice(NUMBERS)
