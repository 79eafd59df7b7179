"""The size limits of an object, which are checked before anything else reads it.

The API server stores up to 1.5 MiB, which is half a million list items. Within these limits, every
later step may take time in proportion to the object. The check itself stops at the first violation,
so it never visits more values than the limit. docs/reference/limits.md lists the limits for users.

`spec` and `metadata` are measured separately, also in generated objects. Metadata means labels,
annotations, owner references and finalizers. A service that uses an oversized runtime reports
`Ready=False` too. Limits that belong to one feature, such as the length of a graph's conditions,
are defined beside its parser.
"""

import json
from collections.abc import Iterator, Mapping, Sized
from typing import Any, NamedTuple

import orjson

from ingressctl.api import kinds
from ingressctl.api.refs import Kind, Raw, group_of

MAX_VALUES = 10_000
MAX_KINGRESS_VALUES = 20_000
"""A Route's KIngress has about a hundred values for each tag."""
MAX_ITEMS = 2_048
MAX_CHARACTERS = 512 * 1024
MAX_KEY_LENGTH = 2_048
"""Also the limit of a ``name`` in the spec, because statuses repeat names."""
MAX_DEPTH = 32
MAX_MODEL_FORMATS = 256
MAX_CANARIES = 32
MAX_TRAFFIC_TARGETS = 128
MAX_EXPANDED_PATHS = 4_096
MAX_EXPANDED_BYTES = 2 * 1024 * 1024
"""A gateway repeats a KIngress rule for each of its hosts. Three hosts per rule, which is the most
that a Route has, fit these two limits if they fit the others."""

MAX_FINDINGS = 100
"""The errors, warnings or unknown fields of one object after which no more are looked for."""
MAX_MESSAGE_LENGTH = 2_048

REASON = "LimitExceeded"
"""The reason of the Ready condition, for kinds that have no other for an invalid spec."""
REMEDY = "reduce it, or split the object; see docs/reference/limits.md"

_GROUPS = frozenset(
    (
        "serving.kserve.io",
        "serving.knative.dev",
        "autoscaling.internal.knative.dev",
        "networking.internal.knative.dev",
    )
)
_COLLECTIONS = frozenset({dict, list})
_METADATA_FIELDS = ("labels", "annotations", "ownerReferences", "finalizers")

Path = tuple[str | int, ...]


class Violation(NamedTuple):
    """A field that is invalid or exceeds a limit, and what is wrong with it."""

    path: str
    problem: str

    def __str__(self) -> str:
        return f"{self.path} {self.problem}"


class Total(NamedTuple):
    """A limit on the summed lengths of the fields at `paths`, in which ``*`` is any item.

    With `is_distinct`, a string that occurs again is not counted again.
    """

    paths: tuple[str, ...]
    limit: int
    noun: str
    is_distinct: bool = False


def _limit_containers(*pods: str) -> Total:
    paths = (pod + field for pod in pods for field in ("containers", "initContainers"))
    return Total(tuple(paths), 128, "containers")


_STEPS = "nodes.*.steps"
_HEADERS = tuple(
    f"{parent}{field}"
    for parent in ("", f"{_STEPS}.*.")
    for field in ("requestHeaders", "responseHeaders")
)
_TRAFFIC = (Total(("traffic",), MAX_TRAFFIC_TARGETS, "traffic targets"),)
_RUNTIME = (
    Total(("supportedModelFormats",), MAX_MODEL_FORMATS, "model formats"),
    _limit_containers(""),
)
_PATHS = "rules.*.http.paths"

TOTALS: Mapping[Kind, tuple[Total, ...]] = {
    kinds.INFERENCE_SERVICE: (
        Total(("canary",), MAX_CANARIES, "canaries"),
        _limit_containers("*.", "canary.*.predictor."),
        Total(("*.storageUris", "canary.*.predictor.storageUris"), 256, "storageUris"),
    ),
    kinds.INFERENCE_GRAPH: (
        Total((_STEPS,), 1_024, "steps"),
        Total((f"{_STEPS}.*.condition",), 32_768, "characters of conditions"),
        Total(
            tuple(f"{path}.*" for path in _HEADERS), 4_096, "characters of header patterns", True
        ),
    ),
    kinds.SERVING_RUNTIME: _RUNTIME,
    kinds.CLUSTER_SERVING_RUNTIME: _RUNTIME,
    kinds.KNATIVE_SERVICE: (*_TRAFFIC, _limit_containers("template.spec.")),
    kinds.KNATIVE_CONFIGURATION: (_limit_containers("template.spec."),),
    kinds.KNATIVE_REVISION: (_limit_containers(""),),
    kinds.KNATIVE_ROUTE: _TRAFFIC,
    kinds.KNATIVE_INGRESS: (
        Total(("rules.*.hosts",), 1_024, "hosts"),
        Total(("tls.*.hosts",), 1_024, "TLS hosts"),
        Total((_PATHS,), 1_024, "paths"),
    ),
}
"""The limits of each kind's spec, on fields whose items cost more than reading them."""


def applies_to(api_version: str) -> bool:
    """Return whether an API version belongs to KServe or Knative Serving."""
    return group_of(api_version) in _GROUPS


def find_violation(obj: Raw) -> Violation | None:
    """Return the first limit that the metadata or the spec exceeds. Fields may have any type."""
    metadata, spec = obj.get("metadata"), obj.get("spec")
    known = metadata if isinstance(metadata, dict) else {}
    written = {key: known[key] for key in _METADATA_FIELDS if key in known}
    violation = None if _is_small(written) else _check_size("metadata", written, MAX_VALUES)
    if violation or _is_small(spec):
        return violation
    kind = (group_of(str(obj.get("apiVersion"))), str(obj.get("kind")))
    max_values = MAX_KINGRESS_VALUES if kind == kinds.KNATIVE_INGRESS else MAX_VALUES
    if violation := _check_size("spec", spec, max_values):
        return violation
    for total in TOTALS.get(kind, ()):
        if violation := _check_total(total, obj):
            return violation
    return _check_expansion(obj) if kind == kinds.KNATIVE_INGRESS else None


class _ExceededError(Exception):
    """Collects the path on its way out, so that a valid object costs no paths."""

    def __init__(self, problem: str, *keys: str | int) -> None:
        super().__init__(problem)
        self.reversed_path = list(keys)


class _Counter:
    """Counts the values and characters of one part of an object."""

    __slots__ = ("characters", "max_values", "part", "values")

    def __init__(self, part: str, max_values: int) -> None:
        self.part, self.max_values = part, max_values
        self.values = self.characters = 0

    def add(self, value: dict[str, Any] | list[Any], depth: int) -> None:
        self.values += len(value)
        if len(value) > MAX_ITEMS or self.values > self.max_values or depth > MAX_DEPTH:
            raise _ExceededError(self._describe(value, depth))
        for key, item in value.items() if isinstance(value, dict) else enumerate(value):
            if type(key) is str:
                self.characters += (length := len(key))
                if length > MAX_KEY_LENGTH:
                    problem = f"has a key of {length:,} characters; the limit is {MAX_KEY_LENGTH:,}"
                    raise _ExceededError(problem)
            if type(item) is str:
                self.characters += (length := len(item))
                if length > MAX_KEY_LENGTH and key == "name" and self.part == "spec":
                    problem = f"has {length:,} characters; the limit is {MAX_KEY_LENGTH:,}"
                    raise _ExceededError(problem, key)
            elif type(item) in _COLLECTIONS:
                try:
                    self.add(item, depth + 1)
                except _ExceededError as error:
                    error.reversed_path.append(key)
                    raise
            if self.characters > MAX_CHARACTERS:
                raise _ExceededError(_describe_excess(self.part, MAX_CHARACTERS, "characters"), key)

    def _describe(self, value: Sized, depth: int) -> str:
        if len(value) > MAX_ITEMS:
            return f"has {len(value):,} items; the limit is {MAX_ITEMS:,}"
        if depth > MAX_DEPTH:
            return _describe_excess(self.part, MAX_DEPTH, "levels of nesting")
        return _describe_excess(self.part, self.max_values, "values")


def _is_small(value: Any) -> bool:
    """Return whether the JSON is too short to exceed any limit, as in most objects."""
    try:
        text = orjson.dumps(value)
    except TypeError:  # too deep, or not valid JSON
        return False
    return len(text) <= MAX_KEY_LENGTH and text.count(b"{") + text.count(b"[") <= MAX_DEPTH


def _check_size(part: str, value: Any, max_values: int) -> Violation | None:
    try:
        if isinstance(value, (dict, list)):
            _Counter(part, max_values).add(value, 1)
    except _ExceededError as error:
        return Violation(format_path((part, *reversed(error.reversed_path))), str(error))
    return None


def _check_total(total: Total, obj: Raw) -> Violation | None:
    size, seen = 0, set[str]()
    for pattern in total.paths:
        for path, value in select(obj, f"spec.{pattern}"):
            if total.is_distinct and isinstance(value, str):
                if value in seen:
                    continue
                seen.add(value)
            size += len(value) if isinstance(value, (str, list, dict)) else 0
            if size > total.limit:
                return Violation(
                    format_path(path), _describe_excess("spec", total.limit, total.noun)
                )
    return None


def _check_expansion(ingress: Raw) -> Violation | None:
    count = size = 0
    for path, rule in select(ingress, "spec.rules.*"):
        match rule:
            case {"hosts": list(hosts), "http": {"paths": list(paths)}}:
                count += len(hosts) * len(paths)
                size += len(hosts) * len(json.dumps(paths, separators=(",", ":"), default=str))
        for found, limit, noun in (
            (count, MAX_EXPANDED_PATHS, "paths"),
            (size, MAX_EXPANDED_BYTES, "bytes of paths"),
        ):
            if found > limit:
                problem = _describe_excess("spec", limit, f"{noun}, counted once for each host")
                return Violation(format_path(path), problem)
    return None


def select(obj: Raw, pattern: str) -> Iterator[tuple[Path, Any]]:
    """Yield the fields that match a dotted path, in which ``*`` is any item of a list or map."""
    return _select(obj, pattern.split("."), ())


def _select(value: Any, pattern: list[str], path: Path) -> Iterator[tuple[Path, Any]]:
    if not pattern:
        yield path, value
    elif pattern[0] != "*":
        if isinstance(value, dict) and pattern[0] in value:
            yield from _select(value[pattern[0]], pattern[1:], (*path, pattern[0]))
    elif isinstance(value, (dict, list)):
        for key, item in value.items() if isinstance(value, dict) else enumerate(value):
            yield from _select(item, pattern[1:], (*path, key))


def _describe_excess(part: str, limit: int, noun: str) -> str:
    return f"takes the {part} past its limit of {limit:,} {noun}"


def shorten(message: str) -> str:
    """Cut the middle out of a message that quotes a long value."""
    if len(message) <= MAX_MESSAGE_LENGTH:
        return message
    half = (MAX_MESSAGE_LENGTH - len("...")) // 2
    return f"{message[:half]}...{message[-half:]}"


def format_path(path: Path) -> str:
    """Format a path as findings do: ``spec.canary[0]``, ``metadata.labels["a.io/b"]``."""
    steps = (
        f"[{key}]" if isinstance(key, int) else f".{key}" if key.isidentifier() else f'["{key}"]'
        for key in path
    )
    return "".join(steps).removeprefix(".")
