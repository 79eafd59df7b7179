"""Compare the responses of two versions to one request."""

from __future__ import annotations

import json
import math
import re
from collections.abc import Iterable, Iterator
from decimal import Decimal
from enum import Enum
from http import HTTPStatus
from itertools import zip_longest
from typing import Any, NamedTuple

from ingressctl.api.formats.mappings import get_text

IGNORED_FIELDS = (
    "$.id",
    "$.request_id",
    "$.created",
    "$.created_at",
    "$.timestamp",
    "$.model",
    "$.model_name",
    "$.model_version",
    "$.system_fingerprint",
    "$.usage",
    "$.timings",
    "$.choices[*].message.tool_calls[*].id",
)
"""Fields that describe the call or the server. An `id` inside a prediction is part of it."""

MAX_DEPTH = 64
"""Values that are nested more deeply are compared as a whole."""

_PLAIN_KEY = re.compile(r"[\w-]+")


class Absent(Enum):
    """The value of a field or element that only the other side has."""

    VALUE = "<absent>"


class Response(NamedTuple):
    """What one side returned. Without a response, `status` is 0 and `body` has the reason."""

    status: int
    body: Any
    """The decoded JSON, or else the text."""
    seconds: float = 0
    variant: str = ""
    upstream: str = ""

    @property
    def is_success(self) -> bool:
        """Whether this is a prediction. Some servers report an error with the status 200."""
        has_error = isinstance(self.body, dict) and bool(self.body.get("error"))
        return HTTPStatus.OK <= self.status < HTTPStatus.MULTIPLE_CHOICES and not has_error


class Difference(NamedTuple):
    """Two unequal values at a JSON path, and their distance if both are finite numbers."""

    path: str
    stable: Any
    canary: Any
    distance: float | None = None


def decode(content: bytes) -> Any:
    """Return a body as JSON, with NaN as Python servers write it, or else as text."""
    try:
        return json.loads(content)
    except (ValueError, RecursionError):
        return content.decode(errors="backslashreplace")


class Comparator:
    """Finds the differences between responses, outside the ignored fields."""

    def __init__(self, ignored: Iterable[str], *, is_status_only: bool) -> None:
        patterns = map(_translate_field, (*IGNORED_FIELDS, *ignored))
        self._ignored = re.compile(rf"(?:{'|'.join(patterns)})\Z")
        self._is_status_only = is_status_only

    def compare(self, stable: Response, canary: Response) -> Iterator[Difference]:
        """Yield every difference, however small. An error differs even from the same error."""
        if not (stable.is_success and canary.is_success) or stable.status != canary.status:
            yield Difference("status", _describe_status(stable), _describe_status(canary))
            return
        if self._is_status_only:
            return
        has_values = False
        for path, old, new in self._pair_values("$", stable.body, canary.body, 0):
            has_values = True
            if not _is_equal(old, new):
                yield Difference(path, old, new, _measure_distance(old, new))
        if not has_values or stable.body == canary.body == "":
            yield Difference("$", "nothing to compare", "nothing to compare")

    def _pair_values(
        self, path: str, old: Any, new: Any, depth: int
    ) -> Iterator[tuple[str, Any, Any]]:
        """Yield the path and both values of each leaf."""
        if self._ignored.search(path):
            return
        if type(old) is not type(new) or not (old or new) or depth == MAX_DEPTH:
            yield path, old, new
        elif isinstance(old, dict):
            for key in old | new:
                step = f".{key}" if _PLAIN_KEY.fullmatch(key) else f"[{json.dumps(key)}]"
                pair = old.get(key, Absent.VALUE), new.get(key, Absent.VALUE)
                yield from self._pair_values(path + step, *pair, depth + 1)
        elif isinstance(old, list):
            if path == "$.outputs":
                new = _align_tensors(old, new)
            for index, pair in enumerate(zip_longest(old, new, fillvalue=Absent.VALUE)):
                yield from self._pair_values(f"{path}[{index}]", *pair, depth + 1)
        else:
            yield path, old, new


def _translate_field(field: str) -> str:
    """Return a pattern for the end of a path. Only a field that starts with $ is anchored."""
    suffix = field if field.startswith(("$", ".", "[")) else f".{field}"
    return re.escape(suffix).replace(r"\[\*\]", r"\[\d+\]")


def _align_tensors(stable: list[Any], canary: list[Any]) -> list[Any]:
    """Put V2 outputs in the stable version's order, since clients select them by name."""
    if not all(get_text(tensor, "datatype") for tensor in (*stable, *canary)):
        return canary
    positions = {get_text(tensor, "name"): index for index, tensor in enumerate(stable)}
    return sorted(canary, key=lambda tensor: positions.get(get_text(tensor, "name"), len(stable)))


def _describe_status(response: Response) -> dict[str, Any]:
    status = {"status": response.status or None}
    return status if response.is_success else {**status, "error": response.body}


def _is_equal(old: Any, new: Any) -> bool:
    if isinstance(old, bool) or isinstance(new, bool):
        return old is new
    if isinstance(old, float) and isinstance(new, float) and math.isnan(old):
        return math.isnan(new)
    return bool(old == new)


def _measure_distance(old: Any, new: Any) -> float | None:
    if not {type(old), type(new)} <= {int, float}:
        return None
    if any(isinstance(number, float) and not math.isfinite(number) for number in (old, new)):
        return None
    # Subtract the numbers as they were written, or 0.4 and 0.3 would be more than 0.1 apart.
    distance = float(abs(Decimal(repr(old)) - Decimal(repr(new))))
    return distance if math.isfinite(distance) else None
