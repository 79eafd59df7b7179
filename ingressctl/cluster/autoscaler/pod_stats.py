"""Decode the stats that a queue-proxy serves, and estimate a revision's load from a sample."""

import math
import operator
from collections.abc import Sequence
from typing import Any, NamedTuple

from google.protobuf import descriptor_pb2, message_factory
from google.protobuf.message import DecodeError

from ingressctl.api.knative import ports
from ingressctl.extensions.autoscaling.collector import Usage

PORT = ports.METRICS["http-autometric"]
PATH = "/metrics"
CONTENT_TYPE = "application/protobuf"

_SAMPLE_ALL = 3
_SAMPLE_LIMIT = 1.96**2 * 100 / 25
"""The sample size for an infinite population: 95% confidence, variance 100, margin of error 5."""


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


def _define_message() -> Any:
    """Return the class of Knative's Stat message, with the fields of PodStat."""
    field = descriptor_pb2.FieldDescriptorProto
    file = descriptor_pb2.FileDescriptorProto(name="stat.proto", syntax="proto3")
    message = file.message_type.add(name="Stat")
    for number, name in enumerate(PodStat._fields, start=1):
        kind = field.TYPE_STRING if name == "pod" else field.TYPE_DOUBLE
        message.field.add(name=name, number=number, type=kind)
    return message_factory.GetMessages([file])["Stat"]


_MESSAGE = _define_message()
_get_fields = operator.attrgetter(*PodStat._fields)


def decode(data: bytes) -> PodStat:
    """Parse Knative's Stat message, ignoring unknown fields. Raises ValueError."""
    try:
        stat = PodStat._make(_get_fields(_MESSAGE.FromString(data)))
    except DecodeError:
        raise ValueError("the message is not protobuf") from None
    numbers = stat[1:]
    if not (sum(numbers) < 2**63 and min(numbers) >= 0):  # a NaN makes the sum NaN
        raise ValueError("a number is out of range")
    return stat


def compute_sample_size(pods: int) -> int:
    """Return how many pods to scrape. It is never more than 16."""
    if pods <= _SAMPLE_ALL:
        return pods
    return math.ceil(pods * _SAMPLE_LIMIT / (pods + _SAMPLE_LIMIT - 1))


def extrapolate(sample: Sequence[PodStat], pods: int) -> PodStat:
    """Return the estimated sum over all pods."""
    columns = zip(*(stat[1:-1] for stat in sample), strict=True)
    return PodStat("", *(sum(column) / len(sample) * pods for column in columns))
