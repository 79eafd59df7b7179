"""Parse and validate the YAML plan of a progressive rollout."""

import math
import re
from collections.abc import Callable, Hashable
from datetime import timedelta
from functools import lru_cache
from typing import Annotated, Any, Literal

import msgspec
import yaml

from ingressctl.api import dns
from ingressctl.api.comparison import criteria
from ingressctl.api.formats import promql
from ingressctl.api.formats.annotation_values import InvalidValueError
from ingressctl.api.formats.go import durations
from ingressctl.api.formats.messages import msgspec_errors

PLACEHOLDERS = ("namespace", "name", "canary", "stable")
MAX_LENGTH = 16_384
MIN_INTERVAL, MAX_DURATION = timedelta(seconds=1), timedelta(days=365)
DEFAULT_PERCENTILE, DEFAULT_WINDOW = 99.0, timedelta(minutes=2)
DEFAULT_FAILURE_LIMIT, DEFAULT_INCONCLUSIVE_LIMIT = 3, 10
DEFAULT_OUTAGE_TIMEOUT = timedelta(minutes=45)
"""The `readyTimeout` during an outage. It lets a model download and load a few hundred GB."""
MAX_COMPARISON_TIME, MAX_COMPARISON_CONCURRENCY = timedelta(hours=6), 4

_Limit = Annotated[int, msgspec.Meta(ge=1)]


class PlanError(InvalidValueError):
    """The plan is invalid. `field` is a path within it, such as ``steps[0].weight``."""

    def __init__(self, field: str, problem: str, remedy: str) -> None:
        super().__init__(f"{field}: {problem}" if field else problem, remedy)


class Duration(timedelta):
    """A timedelta that is written in Go syntax, such as ``1m30s``."""


class Surge(str):
    """A number of pods, or a percentage of the need such as ``25%``."""

    __slots__ = ()

    @property
    def is_zero(self) -> bool:
        """Whether the owner agrees to serve with one pod less."""
        return self in ("0", "0%")

    def count_pods(self, needed: int) -> int:
        """Return the number of pods. A percentage is rounded up, as in a Deployment."""
        return math.ceil(needed * int(self[:-1]) / 100) if self.endswith("%") else int(self)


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


class Compare(_Section, frozen=True):
    """A ConfigMap of requests for both versions, and limits written like the flags of `compare`."""

    config_map: str
    min_agreement: str | None = None
    min_row_agreement: str | None = None
    max_canary_errors: str = "0%"
    max_latency_ratio: str | None = None
    tolerance: str | tuple[str, ...] = ()
    ignore_fields: tuple[str, ...] = ()
    status_only: bool = False
    path: Annotated[str, msgspec.Meta(pattern=r"^/[A-Za-z0-9_./:~-]{0,1000}\Z")] = ""
    concurrency: Annotated[int, msgspec.Meta(ge=1, le=MAX_COMPARISON_CONCURRENCY)] = 2
    rate: Annotated[float, msgspec.Meta(ge=0.01, le=1000)] = 0
    response_timeout: Duration = Duration(seconds=60)
    timeout: Duration = Duration(hours=1)


class Plan(_Section, frozen=True):
    """A rollout plan. The fields are described in docs/reference/rollouts.md."""

    steps: Annotated[tuple[Step, ...], msgspec.Meta(min_length=1)]
    canary: str = ""
    gates: Annotated[tuple[Gate, ...], msgspec.Meta(max_length=10)] = ()
    interval: Duration = Duration(seconds=30)
    failure_limit: _Limit | None = None
    inconclusive_limit: _Limit | None = None
    ready_timeout: Duration = Duration()
    attempt: _Limit = 1
    compare: Compare | None = None
    skip: Annotated[str, msgspec.Meta(max_length=100)] = ""
    max_surge: Surge | None = None

    @property
    def component(self) -> str:
        """The component whose revisions the plan rolls out in Knative mode."""
        return self.canary or "predictor"

    @property
    def max_failures(self) -> int:
        """The failed checks of one step that roll the canary back."""
        return self.failure_limit or DEFAULT_FAILURE_LIMIT

    def count_fatal_crashes(self, *, has_started: bool) -> int:
        """Return how many crashes roll the canary back.

        More are allowed before the first pod is ready, because those fail no request.
        """
        return self.failure_limit or (1 if has_started else DEFAULT_FAILURE_LIMIT)

    @property
    def max_inconclusive(self) -> int:
        """The limit that applies. Only one that the plan sets also counts a lack of requests."""
        return self.inconclusive_limit or DEFAULT_INCONCLUSIVE_LIMIT

    @property
    def has_built_in_gates(self) -> bool:
        """Whether a gate leaves the choice of metrics to the controller."""
        return any(gate.metric for gate in self.gates)


def _list_fields(section: type[_Section]) -> str:
    names = (item.encode_name for item in msgspec.structs.fields(section))
    return f"the fields are {', '.join(names)}"


_EXAMPLE = "write a YAML mapping such as steps: [{weight: 10, pause: 5m}, {weight: 100}]"
_REMEDIES = {
    "": _list_fields(Plan),
    "compare": f"write a mapping with configMap; {_list_fields(Compare)}",
    "configMap": "name a ConfigMap in the service's namespace",
    "tolerance": "write a value or a list, such as [0.001, price=1%]",
    "ignoreFields": "list field names or paths, such as [trace_id]",
    "skip": "give a reason of up to 100 characters, such as a ticket number",
    "maxSurge": "use a whole number such as 1, or 100% to keep the stable version at its size",
    "statusOnly": "use true or false",
    "path": "use a path without a query, such as /v1/completions",
    "concurrency": f"use a whole number from 1 to {MAX_COMPARISON_CONCURRENCY}",
    "rate": "use a number of requests per second, from 0.01 to 1000",
    **dict.fromkeys(
        ("minAgreement", "minRowAgreement", "maxCanaryErrors"), "use a percentage such as 99.5%"
    ),
    "maxLatencyRatio": "use a number such as 1.5",
    "steps": "list one or more steps such as {weight: 10, pause: 5m}",
    "gates": "list up to 10 gates, each with metric and max, or with name, query, and min or max",
    "weight": "use a whole number from 0 to 100",
    "name": "use up to 63 letters, digits, spaces, dots and hyphens",
    "query": "write PromQL; the placeholders are " + ", ".join(f"${{{x}}}" for x in PLACEHOLDERS),
    "metric": "use error-rate or latency, or client-error-rate for 4xx responses",
    "percentile": "use a number between 0 and 100, such as 95",
    **dict.fromkeys(("min", "max"), "use a number"),
    **dict.fromkeys(
        ("pause", "interval", "readyTimeout", "window", "responseTimeout", "timeout"),
        "use a number with the unit s, m or h",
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
        plan = msgspec.convert(document, Plan, strict=False, dec_hook=_decode)
    except msgspec.ValidationError as error:
        field, problem = msgspec_errors.split(error)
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
    except yaml.YAMLError, ValueError, OverflowError, RecursionError:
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
                seconds = _decode_duration(gate["max"]).total_seconds()
            except (TypeError, ValueError, OverflowError) as error:
                remedy = "use a duration such as 500ms or 2.5s"
                raise PlanError(f"gates[{index}].max", str(error), remedy) from None
            document["gates"][index] = {**gate, "max": seconds}
    return document


def _decode(kind: type, value: object) -> Duration | Surge:
    if kind is Duration:
        return _decode_duration(value)
    if not (isinstance(value, str) and re.fullmatch(r"(0|[1-9][0-9]{0,5})%?", value)):
        raise ValueError("expected a whole number of pods, or a percentage")
    return Surge(value)


def _decode_duration(value: object) -> Duration:
    if not isinstance(value, str):
        raise TypeError("expected a duration")
    nanoseconds = durations.parse_nanoseconds(value)
    if nanoseconds > MAX_DURATION.total_seconds() * 1e9:
        raise ValueError("the duration exceeds one year")
    return Duration(seconds=nanoseconds / 1e9)


def _validate(plan: Plan) -> None:
    if plan.skip.lower() in ("true", "false", "yes", "no", "on", "off", "null", "~"):
        raise PlanError("skip", "it is not a switch, and each text works once", _REMEDIES["skip"])
    if plan.interval < MIN_INTERVAL:
        raise PlanError("interval", "it is too short", "use 1s or more")
    for index, step in enumerate(plan.steps[1:], start=1):
        if step.weight < plan.steps[index - 1].weight:
            problem = f"{step.weight} is lower than the previous step's weight"
            raise PlanError(f"steps[{index}].weight", problem, "order the steps by weight")
    for index, gate in enumerate(plan.gates):
        _validate_gate(gate, f"gates[{index}]")
    if plan.compare:
        _validate_compare(plan.compare)


def parse_criteria(compare: Compare) -> criteria.Criteria:
    """Return the limits of a comparison. Raises PlanError, unless the plan has been validated."""

    def read[T](field: str, text: str, parse_text: Callable[[str], T]) -> T:
        try:
            return parse_text(text)
        except ValueError as error:
            raise PlanError(f"compare.{field}", f"invalid value {text!r}", str(error)) from None

    def read_optional[T](field: str, text: str | None, parse_text: Callable[[str], T]) -> T | None:
        return None if text is None else read(field, text, parse_text)

    percent, ratio = criteria.parse_percent, criteria.parse_ratio
    texts = (compare.tolerance,) if isinstance(compare.tolerance, str) else compare.tolerance
    return criteria.Criteria(
        min_agreement=read_optional("minAgreement", compare.min_agreement, percent),
        min_row_agreement=read_optional("minRowAgreement", compare.min_row_agreement, percent),
        max_canary_errors=read("maxCanaryErrors", compare.max_canary_errors, percent),
        max_latency_ratio=read_optional("maxLatencyRatio", compare.max_latency_ratio, ratio),
        tolerances=tuple(read("tolerance", text, criteria.parse_tolerance) for text in texts),
        ignored_fields=compare.ignore_fields,
        is_status_only=compare.status_only,
    )


def _validate_compare(compare: Compare) -> None:
    parse_criteria(compare)
    if dns.subdomain_fault(compare.config_map):
        raise PlanError("compare.configMap", "it is not a valid name", _REMEDIES["configMap"])
    for field, duration in (
        ("compare.responseTimeout", compare.response_timeout),
        ("compare.timeout", compare.timeout),
    ):
        if not MIN_INTERVAL <= duration <= MAX_COMPARISON_TIME:
            raise PlanError(field, "it is out of range", "use a duration from 1s to 6h")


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
