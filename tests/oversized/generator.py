"""Fill one field of a valid object with content that is expensive to read.

The fields are those of the seeds, those of the CRD schemas, and every annotation that the source
names. Each is filled up to the API server's limit, and again up to ingressctl's own.
"""

import json
import random
import re
from collections.abc import Callable, Iterator
from functools import cache
from pathlib import Path
from typing import Any, NamedTuple

import yaml

import ingressctl
from ingressctl.api import limits
from ingressctl.api.annotations import registry
from ingressctl.api.kserve.inferenceservices import FRAMEWORKS
from ingressctl.api.refs import Raw

HERE = Path(__file__).parent
OBJECT_BYTES, ANNOTATION_BYTES = 1536 * 1024, 256 * 1024
"""The API server's limits."""

SEEDS: dict[str, list[Raw]] = json.loads(
    json.dumps(yaml.safe_load((HERE / "seeds.yaml").read_text()))
)
CONTEXT: list[Raw] = list(yaml.safe_load_all((HERE / "context.yaml").read_text()))

Fill = Callable[[Any, int], Any]
"""Given a field's valid value and a count, returns a value whose size grows with the count."""


def repeat(unit: str, prefix: str = "", suffix: str = "!") -> Fill:
    """The suffix makes a pattern fail at the very end, where backtracking costs most."""
    return lambda _, count: prefix + unit * count + suffix


def vary(value: Any, number: int) -> Any:
    """Return a copy of a list item that differs in whatever identifies it."""
    if isinstance(value, str):
        return f"n{number}{value}"
    if isinstance(value, dict):
        keys = value.keys() & {"name", "tag", "predictor", "hosts", "key"}
        paths = {key: f"{value[key]}{number}" for key in value.keys() & {"path", "mountPath"}}
        return value | {key: vary(value[key], number) for key in keys} | paths
    return [vary(item, number) for item in value] if isinstance(value, list) else value


def nest(count: int) -> Any:
    value: Any = []
    for _ in range(min(count, 200)):
        value = {"a": value}
    return value


FILLS: dict[type, dict[str, Fill]] = {
    str: {
        "letters": repeat("a", suffix=""),
        "digits": repeat("1"),
        "zeros": repeat("0"),
        "number": repeat("9", suffix="s"),
        "units": repeat("1s"),
        "spaces": repeat(" ", "a"),
        "labels": repeat("a.", "http://"),
        "hyphens": repeat("-", "a"),
        "slashes": repeat("/", "s3://"),
        "commas": lambda _, count: ",".join(f"a{number}" for number in range(count)),
        "quotes": repeat('\\"', '"'),
        "brackets": repeat("["),
        "operators": repeat("=", "#(", ")"),
        "json": repeat("{},", "[", "{}]"),
        "unicode": lambda _, count: (
            "http://" + "".join(chr(0x4E00 + n % 20_000) for n in range(count))
        ),
        "pattern": repeat("[ -\uffff]"),
        "fields": repeat("{{.Name}}"),
        "loops": repeat("{{range 9000}}{{end}}"),
    },
    list: {
        "copies": lambda value, count: value[:1] * count + value[1:],
        "variants": lambda value, count: [vary(value[0], n) for n in range(count)] + value[1:],
        "empty": lambda value, count: [type(value[0])()] * count,
    },
    dict: {
        "keys": lambda value, count: value | {f"container{n}": "1" for n in range(count)},
        "entries": lambda value, count: (
            value | {f"n{n}": next(iter(value.values()), "1") for n in range(count)}
        ),
        "long-key": lambda value, count: value | {"a" * count: "1"},
        "nested": lambda value, count: value | {"a": nest(count)},
    },
    int: {"int32": lambda *_: 2**31 - 1, "int64": lambda *_: 2**63 - 1},
}


class Case(NamedTuple):
    """One way to fill one field. If it `is_within_limits`, it stops at ingressctl's limits."""

    seed: str
    path: limits.Path
    fill: str
    is_within_limits: bool

    def __str__(self) -> str:
        size = "within" if self.is_within_limits else "beyond"
        return f"{self.seed}:{limits.format_path(self.path)}:{self.fill}:{size}"

    def build(self) -> list[Raw]:
        """Return the filled object, followed by those that use it."""
        seed, *users = SEEDS[self.seed]
        value = list_fields(self.seed)[self.path]
        fill = FILLS[type(value)][self.fill]

        def build(count: int) -> Raw:
            return put(seed, self.path, fill(value, count))

        is_annotation = self.path[:2] == ("metadata", "annotations")
        room = (ANNOTATION_BYTES if is_annotation else OBJECT_BYTES) - 4096
        growth = _measure(build(1100)) - _measure(build(1000))
        count = room * 100 * 9 // (growth * 10) if growth else 1000
        return [shrink_to_limits(build, count) if self.is_within_limits else build(count), *users]


def shrink_to_limits(build: Callable[[int], Raw], count: int) -> Raw:
    """Return about the largest object that is within the limits."""
    if limits.find_violation(build(limits.MAX_ITEMS * 2)):
        count = min(count, limits.MAX_ITEMS * 2)
    while limits.find_violation(obj := build(count)) and count > 1:
        count = count * 9 // 10
    return obj


def put(parent: Any, path: limits.Path, value: Any) -> Any:
    """Return a copy of `parent` with a field set, creating the fields above it."""
    if not path:
        return value
    if isinstance(path[0], int):
        first, *rest = parent or [None]
        return [put(first, path[1:], value), *rest]
    return {**(parent or {}), path[0]: put((parent or {}).get(path[0]), path[1:], value)}


def _measure(obj: Raw) -> int:
    return len(json.dumps(obj, separators=(",", ":"), ensure_ascii=False).encode())


@cache
def list_fields(seed: str) -> dict[limits.Path, Any]:
    """Return the paths of a seed's fields, each with a valid value."""
    obj = SEEDS[seed][0]
    fields = dict(_walk(_build_sample(_load_schemas()[obj["apiVersion"], obj["kind"]]), ("spec",)))
    # The legacy frameworks have the fields of `model`, to which they are converted.
    fields = {path: value for path, value in fields.items() if set(FRAMEWORKS[1:]).isdisjoint(path)}
    fields |= _walk(obj["spec"], ("spec",))
    for key in ("labels", "annotations", "finalizers"):
        fields |= _walk(obj["metadata"].get(key), ("metadata", key))
    has_template = "template" in obj["spec"]
    for parent in (("metadata",), ("spec", "template", "metadata"))[: 1 + has_template]:
        fields |= {
            (*parent, "annotations", key): "" for key in _list_annotations(obj["apiVersion"])
        }
    return fields


def _walk(value: Any, path: limits.Path) -> Iterator[tuple[limits.Path, Any]]:
    if type(value) in FILLS:
        yield path, value
    if isinstance(value, dict):
        for key, item in value.items():
            yield from _walk(item, (*path, key))
    elif isinstance(value, list):
        yield from _walk(value[0], (*path, 0))


def _build_sample(schema: Raw) -> Any:
    if schema.get("type") == "array":
        return [_build_sample(schema["items"])]
    if schema.get("type") == "object":
        extra = schema.get("additionalProperties")
        fields = schema.get("properties") or ({"root": extra} if isinstance(extra, dict) else {})
        return {key: _build_sample(item) for key, item in fields.items()}
    return {"integer": 1, "number": 1, "boolean": True}.get(schema.get("type"), "a")


@cache
def _load_schemas() -> dict[tuple[str, str], Raw]:
    """Return the schema of each kind's spec."""
    files = (HERE.parents[1] / "crds").rglob("*.yaml")
    specs = (yaml.load(path.read_text(), yaml.CSafeLoader)["spec"] for path in files)
    return {
        (f"{spec['group']}/{version['name']}", spec["names"]["kind"]): (
            version["schema"]["openAPIV3Schema"].get("properties", {}).get("spec", {})
        )
        for spec in specs
        for version in spec["versions"]
    }


@cache
def _list_annotations(api_version: str) -> list[str]:
    root = Path(ingressctl.__file__).parent
    parts = ("api", "core", "extensions", "finding_codes", "sources")
    paths = (path for part in parts for path in (root / part).rglob("*.py"))
    source = "".join(path.read_text() for path in paths)
    keys = set(
        re.findall(r'"([a-z.]*(?:ingressctl\.dev|kserve\.io|knative\.dev)/[\w.-]+)"', source)
    )
    keys |= {f"autoscaling.knative.dev/{name}" for name in _AUTOSCALING}
    keys |= {f"queue.sidecar.serving.knative.dev/{name}" for name in _SIDECAR}
    keys |= {f"serving.knative.dev/{name}" for name in ("rollout-duration", "progress-deadline")}
    keys = {key for key in keys if "kserve" in api_version or "knative" in key}
    return sorted(keys | registry.BY_KEY.keys())


_AUTOSCALING = ("window", "target", "min-scale", "scale-down-delay", "panic-window-percentage")
_SIDECAR = ("cpu-resource-request", "resource-percentage")


def iter_cases(seed: int, fills_per_string: int) -> Iterator[Case]:
    """Yield cases for every field. Strings have many fills, of which `seed` selects some."""
    rng = random.Random(seed)
    for name in SEEDS:
        for path, value in list_fields(name).items():
            fills = list(FILLS[type(value)])
            chosen = rng.sample(fills, fills_per_string) if isinstance(value, str) else fills
            for fill in chosen:
                yield Case(name, path, fill, is_within_limits=True)
            if not isinstance(value, int):
                yield Case(name, path, rng.choice(fills), is_within_limits=False)


def sample_cases(seed: int, per_kind: int) -> list[Case]:
    """Return the same number of cases for each seed object."""
    rng, cases = random.Random(seed), list(iter_cases(seed, 1))
    by_seed = ([case for case in cases if case.seed == name] for name in SEEDS)
    return [case for found in by_seed for case in rng.sample(found, min(per_kind, len(found)))]
