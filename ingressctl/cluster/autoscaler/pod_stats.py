"""Decode the stats that a queue-proxy serves, and estimate a revision's load from a sample."""

from __future__ import annotations

import math
import struct
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from ingressctl.api.knative import ports
from ingressctl.core.autoscaling.collector import Usage

PORT = ports.METRICS["http-autometric"]
PATH = "/metrics"
CONTENT_TYPE = "application/protobuf"

_SAMPLE_ALL = 3
_SAMPLE_LIMIT = 1.96**2 * 100 / 25
"""The sample size for an infinite population: 95% confidence, variance 100, margin of error 5."""

_VARINT, _FIXED64, _BYTES, _FIXED32 = 0, 1, 2, 5
_DOUBLE = struct.Struct("<d")


class PodStat(NamedTuple):
    """One second of a pod's load, in the order of the protobuf fields.

    The proxied values are the part that came through an activator.
    """

    pod: str = ""
    concurrency: float = 0
    proxied_concurrency: float = 0
    requests: float = 0
    proxied_requests: float = 0
    uptime: float = 0

    @property
    def direct(self) -> Usage:
        """The load that no activator has counted."""
        concurrency = self.concurrency - self.proxied_concurrency
        return Usage(concurrency, self.requests - self.proxied_requests)


def decode(data: bytes) -> PodStat:
    """Parse Knative's Stat message, ignoring unknown fields. Raises ValueError."""
    fields = dict(_iter_fields(data))
    try:
        numbers = [_DOUBLE.unpack(fields.get(number, bytes(8)))[0] for number in range(2, 7)]
    except struct.error:
        raise ValueError("a field has the wrong type") from None
    if not all(0 <= number < 2**63 for number in numbers):
        raise ValueError("a number is out of range")
    return PodStat(fields.get(1, b"").decode(), *numbers)


def compute_sample_size(pods: int) -> int:
    """Return how many pods to scrape. It is never more than 16."""
    if pods <= _SAMPLE_ALL:
        return pods
    return math.ceil(pods * _SAMPLE_LIMIT / (pods + _SAMPLE_LIMIT - 1))


def extrapolate(sample: Sequence[PodStat], pods: int) -> PodStat:
    """Return the estimated sum over all pods."""
    columns = zip(*(stat[1:-1] for stat in sample), strict=True)
    return PodStat("", *(sum(column) / len(sample) * pods for column in columns))


def _iter_fields(data: bytes) -> Iterator[tuple[int, bytes]]:
    """Yield the number and bytes of each field that is not an integer."""
    start = 0
    while start < len(data):
        tag, start = _read_varint(data, start)
        number, wire_type = divmod(tag, 8)
        if wire_type == _VARINT:
            _, start = _read_varint(data, start)
            continue
        if wire_type == _BYTES:
            length, start = _read_varint(data, start)
        elif wire_type in (_FIXED64, _FIXED32):
            length = 8 if wire_type == _FIXED64 else 4
        else:
            raise ValueError("the message is not protobuf")
        if start + length > len(data):
            raise ValueError("the message is truncated")
        yield number, data[start : start + length]
        start += length


def _read_varint(data: bytes, start: int) -> tuple[int, int]:
    value = 0
    for index, byte in enumerate(data[start : start + 10]):
        value |= (byte & 0x7F) << 7 * index
        if not byte & 0x80:
            return value, start + index + 1
    raise ValueError("the message is truncated")
