"""Parse and validate the YAML plan of a progressive rollout."""

from __future__ import annotations

import math
import re
from collections.abc import Hashable
from datetime import timedelta
from functools import lru_cache
from typing import Annotated, Any, Literal

import msgspec
import yaml

from ingressctl.api.formats import durations, promql
from ingressctl.api.formats.annotation_values import InvalidValueError

PLACEHOLDERS = ("namespace", "name", "canary", "stable")
MAX_LENGTH = 16_384
MIN_INTERVAL, MAX_DURATION = timedelta(seconds=1), timedelta(days=365)
DEFAULT_PERCENTILE, DEFAULT_WINDOW = 99.0, timedelta(minutes=2)

_Limit = Annotated[int, msgspec.Meta(ge=1)]


class PlanError(InvalidValueError):
    """The plan is invalid. `field` is a path within it, such as ``steps[0].weight``."""

    def __init__(self, field: str, problem: str, remedy: str) -> None:
        super().__init__(f"{field}: {problem}" if field else problem, remedy)


class Duration(timedelta):
    """A timedelta that is written in Go syntax, such as ``1m30s``."""


class _Section(msgspec.Struct, frozen=True, forbid_unknown_fields=True, rename="camel"):
    pass


class Step(_Section, frozen=True):
    """The canary's percentage of the traffic, and how long it must serve that share."""

    weight: Annotated[int, msgspec.Meta(ge=0, le=100)]
    pause: Duration = Duration()


class Gate(_Section, frozen=True):
    """A built-in metric or a PromQL query, whose values must all be within inclusive bounds."""

    name: Annotated[str, msgspec.Meta(pattern=r"^[\w .-]{1,63}\Z")] = ""
    query: Annotated[str, msgspec.Meta(min_length=1)] = ""
    min: float = -math.inf
    max: float = math.inf
    """For the metric `latency`, in seconds."""
    metric: Literal["error-rate", "client-error-rate", "latency"] | None = None
    percentile: Annotated[float, msgspec.Meta(gt=0, lt=100)] | None = None
    window: Duration | None = None

    @property
    def title(self) -> str:
        """The name of the gate in messages."""
        if self.name or self.metric != "latency":
            return self.name or self.metric or ""
        return f"p{self.percentile or DEFAULT_PERCENTILE:g} latency"


class Plan(_Section, frozen=True):
    """A rollout plan. The fields are described in docs/guides/rollouts.md."""

    steps: Annotated[tuple[Step, ...], msgspec.Meta(min_length=1)]
    canary: str = ""
    gates: Annotated[tuple[Gate, ...], msgspec.Meta(max_length=10)] = ()
    interval: Duration = Duration(seconds=30)
    failure_limit: _Limit = 3
    inconclusive_limit: _Limit = 10
    ready_timeout: Duration = Duration()
    attempt: _Limit = 1

    @property
    def has_built_in_gates(self) -> bool:
        """Whether a gate leaves the choice of metrics to the controller."""
        return any(gate.metric for gate in self.gates)


_EXAMPLE = "write a YAML mapping such as steps: [{weight: 10, pause: 5m}, {weight: 100}]"
_REMEDIES = {
    "": "the fields are " + ", ".join(item.encode_name for item in msgspec.structs.fields(Plan)),
    "steps": "list one or more steps such as {weight: 10, pause: 5m}",
    "gates": "list up to 10 gates, each with metric and max, or with name, query, and min or max",
    "weight": "use a whole number from 0 to 100",
    "name": "use up to 63 letters, digits, spaces, dots and hyphens",
    "query": "write PromQL; the placeholders are " + ", ".join(f"${{{x}}}" for x in PLACEHOLDERS),
    "metric": "use error-rate or latency, or client-error-rate for 4xx responses",
    "percentile": "use a number between 0 and 100, such as 95",
    **dict.fromkeys(("min", "max"), "use a number"),
    **dict.fromkeys(
        ("pause", "interval", "readyTimeout", "window"), "use a number with the unit s, m or h"
    ),
    **dict.fromkeys(("failureLimit", "inconclusiveLimit", "attempt"), "use a positive integer"),
}


class _Loader(yaml.BaseLoader):
    """Loads every scalar as a string, so that the schema decides its type."""

    def construct_mapping(self, node: yaml.MappingNode, deep: bool = False) -> dict[Hashable, Any]:
        mapping: dict[Hashable, Any] = super().construct_mapping(node, deep)
        if len(mapping) < len(node.value):
            keys = [key.value for key, _ in node.value]
            raise PlanError("", f"duplicate key {max(keys, key=keys.count)!r}", "remove one")
        return mapping


@lru_cache(maxsize=1024)
def parse(text: str) -> Plan:
    """Parse the value of the plan annotation. Raises PlanError."""
    try:
        document = _convert_latencies(_load_yaml(text))
        plan = msgspec.convert(document, Plan, strict=False, dec_hook=_decode_duration)
    except msgspec.ValidationError as error:
        problem, _, location = str(error).partition(" - at `$.")
        field = location.rstrip("`")
        key = re.sub(r"\[\d+\]", "", field).rpartition(".")[2]
        raise PlanError(field, problem, _REMEDIES.get(key, _EXAMPLE)) from None
    except UnicodeError:
        raise PlanError("", "it is not valid Unicode", "remove the surrogate escape") from None
    _validate(plan)
    return plan


def _load_yaml(text: str) -> dict[str, Any]:
    if len(text) > MAX_LENGTH:
        raise PlanError("", f"it exceeds {MAX_LENGTH} characters", "shorten it")
    try:
        document = yaml.load(text, _Loader)
    except PlanError:
        raise
    except yaml.MarkedYAMLError as error:
        line = f"line {error.problem_mark.line + 1}" if error.problem_mark else ""
        raise PlanError(line, f"invalid YAML: {error.problem}", _EXAMPLE) from None
    except (yaml.YAMLError, ValueError, OverflowError, RecursionError):
        raise PlanError("", "invalid YAML", _EXAMPLE) from None
    if not isinstance(document, dict):
        raise PlanError("", "it is not a mapping", _EXAMPLE)
    return document


def _convert_latencies(document: dict[str, Any]) -> dict[str, Any]:
    """Turn the limits of latency gates into seconds. A bare number could mean milliseconds."""
    gates = document.get("gates")
    for index, gate in enumerate(gates if isinstance(gates, list) else ()):
        if isinstance(gate, dict) and gate.get("metric") == "latency" and "max" in gate:
            try:
                seconds = _decode_duration(Duration, gate["max"]).total_seconds()
            except (TypeError, ValueError, OverflowError) as error:
                remedy = "use a duration such as 500ms or 2.5s"
                raise PlanError(f"gates[{index}].max", str(error), remedy) from None
            document["gates"][index] = {**gate, "max": seconds}
    return document


def _decode_duration(_type: type, value: object) -> Duration:
    if not isinstance(value, str):
        raise TypeError("expected a duration")
    nanoseconds = durations.parse_nanoseconds(value)
    if nanoseconds > MAX_DURATION.total_seconds() * 1e9:
        raise ValueError("the duration exceeds one year")
    return Duration(seconds=nanoseconds / 1e9)


def _validate(plan: Plan) -> None:
    if plan.interval < MIN_INTERVAL:
        raise PlanError("interval", "it is too short", "use 1s or more")
    for index, step in enumerate(plan.steps[1:], start=1):
        if step.weight < plan.steps[index - 1].weight:
            problem = f"{step.weight} is lower than the previous step's weight"
            raise PlanError(f"steps[{index}].weight", problem, "order the steps by weight")
    for index, gate in enumerate(plan.gates):
        _validate_gate(gate, f"gates[{index}]")


def _validate_gate(gate: Gate, field: str) -> None:
    if bool(gate.metric) == bool(gate.query):
        raise PlanError(field, "a gate needs either metric or query", _REMEDIES["gates"])
    if gate.percentile and gate.metric != "latency":
        raise PlanError(f"{field}.percentile", "it applies only to the metric latency", "remove it")
    (_validate_metric if gate.metric else _validate_query)(gate, field)


def _validate_metric(gate: Gate, field: str) -> None:
    if gate.min != -math.inf:
        raise PlanError(f"{field}.min", "a built-in metric has no lower bound", "set only max")
    if gate.metric == "error-rate" and not 0 <= gate.max < 1:
        problem = "it must be a fraction of the requests, from 0 to below 1"
        raise PlanError(f"{field}.max", problem, "write 0.01 for 1%")
    if gate.metric == "client-error-rate" and not 0 <= gate.max <= 1:
        problem = "it must be a fraction of the requests, from 0 to 1"
        raise PlanError(f"{field}.max", problem, "write 0.05 for 5 percentage points")
    if gate.metric == "latency" and not 0 < gate.max < math.inf:
        raise PlanError(f"{field}.max", "it must be a positive duration", "write one such as 500ms")
    if gate.window is not None and gate.window < MIN_INTERVAL:
        raise PlanError(f"{field}.window", "it is too short", "use at least two scrape intervals")


def _validate_query(gate: Gate, field: str) -> None:
    if not gate.name:
        raise PlanError(f"{field}.name", "a gate with a query needs a name", _REMEDIES["name"])
    if gate.window is not None:
        problem = "it applies only to a built-in metric"
        raise PlanError(f"{field}.window", problem, "write the range in the query")
    if not (math.isfinite(gate.min) or math.isfinite(gate.max)):
        raise PlanError(field, "the gate has no threshold", "set min, max or both")
    if not gate.min <= gate.max:
        raise PlanError(field, "no value is between min and max", "correct the thresholds")
    try:
        promql.substitute(gate.query, dict.fromkeys(PLACEHOLDERS, ""))
    except ValueError as error:
        raise PlanError(f"{field}.query", str(error), _REMEDIES["query"]) from None
