"""Read what a model server's own Prometheus text says about its requests and its process."""

import re
from typing import NamedTuple

PATH = "/metrics"

_COUNTERS = "|".join(
    (
        "request_predict_seconds",  # KServe's Python servers
        "vllm:request_success",
        "nv_inference_request_(?:success|failure)",  # Triton
        "model_infer_request_(?:success|failure)",  # MLServer
    )
)
_DECLARATION = re.compile(rf"^# TYPE (?:{_COUNTERS})(?:_total)? ".encode(), re.MULTILINE)
_SAMPLE = re.compile(
    rf"^(?:{_COUNTERS})(?:_total|_count)?(?:{{.*}})? (\d+(?:\.\d+)?(?:e\+?\d\d?)?)\b".encode(),
    re.MULTILINE,
)
_START = re.compile(rb"^process_start_time_seconds ([\d.e+]+)$", re.MULTILINE)


class Reading(NamedTuple):
    """The state of one server."""

    requests: int | None
    """The inference requests since its start, or None if it has no known counter."""
    started: str
    """The start time of its process, or "". It tells servers apart, whoever relays the text."""


def parse(text: bytes) -> Reading:
    """Return a reading. A counter that is declared has no sample before the first request."""
    counts = [round(float(value)) for value in _SAMPLE.findall(text)]
    start = _START.search(text)
    is_counted = bool(counts or _DECLARATION.search(text))
    return Reading(sum(counts) if is_counted else None, start[1].decode() if start else "")
