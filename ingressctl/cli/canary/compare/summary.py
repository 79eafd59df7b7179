"""Accumulate the results of a comparison in constant memory. The differences go to a file."""

from __future__ import annotations

import json
import math
import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import IO, Any

from ingressctl.cli.canary.compare.differences import MAX_DEPTH, Absent, Difference, Response

_CREDENTIAL_HEADER = re.compile("auth|cookie|key|pass|secret|token")
_MIN_SECRET_LENGTH = 8
"""A shorter value of another header is not masked, as it could be part of any prediction."""


class SideTotals:
    """The status codes and latencies of one side. The code 0 stands for no response."""

    def __init__(self) -> None:
        self.statuses: Counter[int] = Counter()
        self._latencies: Counter[float] = Counter()

    def add(self, response: Response) -> None:
        """Count a response. Rounding its latency to three digits bounds the distinct values."""
        self.statuses[response.status] += 1
        if response.status:
            self._latencies[float(f"{response.seconds:.3g}")] += 1

    def compute_latency(self, percentile: int) -> float | None:
        """Return a percentile of the latency in seconds, or None without a response."""
        remaining = math.ceil(self._latencies.total() * percentile / 100)
        for seconds, count in sorted(self._latencies.items()):
            remaining -= count
            if remaining <= 0:
                return seconds
        return None


class Summary:
    """The results so far. Credentials are masked, because servers may repeat request headers."""

    def __init__(self, spool: IO[str], tolerance: float, headers: Mapping[str, str]) -> None:
        self._spool, self._tolerance = spool, tolerance
        self._secrets = sorted(_list_secrets(headers), key=len, reverse=True)
        self.sides = (SideTotals(), SideTotals())
        self.compared = self.agreeing = self.failed = self.difference_count = 0
        self.largest: dict[str, Any] | None = None
        """The largest numeric difference, even if it is within the tolerance."""

    def add(self, line: int, responses: Sequence[Response], found: Iterable[Difference]) -> None:
        """Record the responses to one request, and their differences."""
        for totals, response in zip(self.sides, responses, strict=True):
            totals.add(response)
        count_before = self.difference_count
        for difference in found:
            distance = difference.distance
            if distance and (self.largest is None or distance > self.largest["distance"]):
                self.largest = self._to_json(line, difference)
            if distance is None or distance > self._tolerance:
                self.difference_count += 1
                self._spool.write(json.dumps(self._to_json(line, difference)) + "\n")
        self.compared += 1
        if self.difference_count == count_before:
            self.agreeing += 1
        if not all(response.is_success for response in responses):
            self.failed += 1

    def iter_differences(self) -> Iterator[dict[str, Any]]:
        """Yield the differences beyond the tolerance, in the order of the input."""
        self._spool.seek(0)
        return map(json.loads, self._spool)

    def _to_json(self, line: int, difference: Difference) -> dict[str, Any]:
        fields = difference._asdict().items()
        present = {key: self._clean(value) for key, value in fields if value is not Absent.VALUE}
        return {"line": line, **present}

    def _clean(self, value: Any, depth: int = 0) -> Any:
        """Return a value without credentials, and without what standard JSON cannot express."""
        if depth > MAX_DEPTH:
            return "..."
        if isinstance(value, dict):
            return {self._clean(key): self._clean(item, depth + 1) for key, item in value.items()}
        if isinstance(value, list):
            return [self._clean(item, depth + 1) for item in value]
        if isinstance(value, float) and not math.isfinite(value):
            return json.dumps(value)
        if isinstance(value, str):
            for secret in self._secrets:
                value = value.replace(secret, "***")
            return value.encode(errors="backslashreplace").decode()
        return value


def _list_secrets(headers: Mapping[str, str]) -> Iterator[str]:
    """Yield the parts of header values, such as the key in ``Bearer KEY`` or ``session=KEY``."""
    for name, value in headers.items():
        if name in ("accept", "content-type"):
            continue
        if _CREDENTIAL_HEADER.search(name):
            yield value.split()[-1]
        yield from (part for part in re.split("[ ,;=]", value) if len(part) >= _MIN_SECRET_LENGTH)
