"""Report what the model host's scripts record, in the access log and as Envoy statistics."""

from collections.abc import Mapping
from typing import Any

from envoy.config.accesslog.v3 import accesslog_pb2
from envoy.extensions.access_loggers.stats.v3 import stats_pb2

from ingressctl.core.access.policy import CLIENT_HEADER
from ingressctl.providers.envoy.models.scripts import METADATA

_TOKENS = ("input_tokens", "output_tokens", "cached_tokens")
_FIRST_BYTE_MS = "%COMMON_DURATION(DS_RX_BEG:US_RX_BODY_BEG:ms)%"

_BROKEN_FLAGS = {
    "UT": 1 << 2,
    "LR": 1 << 4,
    "UR": 1 << 5,
    "UC": 1 << 6,
    "SI": 1 << 16,
    "UPE": 1 << 23,
}
"""Envoy's response flags for a backend that timed out, disconnected or sent half a message."""

_CODE = (
    f"%CEL(response.code == 200 && response.flags in {list(_BROKEN_FLAGS.values())}"
    " ? 502 : response.code)%"
)
"""A response that breaks off has sent a successful status, but must count as a failure."""


def _read(key: str) -> str:
    return f"%DYNAMIC_METADATA({METADATA}:{key})%"


LOG_FIELDS = {
    **{key: _read(key) for key in ("model", "backend", *_TOKENS)},
    "client_name": f"%REQ({CLIENT_HEADER})%",
    "first_byte_ms": _FIRST_BYTE_MS,
}

_LABELS = {
    "model": _read("model"),
    "model_namespace": _read("namespace"),  # Prometheus uses `namespace` for the gateway's own
    "backend": _read("backend"),
    "client": _read("client"),
}


def build_metrics() -> tuple[accesslog_pb2.AccessLog, ...]:
    """Return loggers that count all dispatched requests, and measure the successful ones."""
    requests = _build_stat("requests", {**_LABELS, "code": _CODE})
    tokens = [{"stat": _build_stat(key, _LABELS), "value_format": _read(key)} for key in _TOKENS]
    first_byte = {
        "stat": _build_stat("first_byte_milliseconds", _LABELS),
        "unit": "Milliseconds",
        "value_format": _FIRST_BYTE_MS,
    }
    return (
        _build_logger("model", counters=[{"stat": requests, "value_fixed": {"value": 1}}]),
        _build_logger("output_tokens", counters=tokens, histograms=[first_byte]),
    )


def _build_stat(name: str, labels: Mapping[str, str]) -> dict[str, Any]:
    return {"name": name, "tags": [{"name": key, "value_format": labels[key]} for key in labels]}


def _build_logger(required_key: str, **stats: Any) -> accesslog_pb2.AccessLog:
    """Build an access logger that records statistics for the requests that have `required_key`.

    Envoy would log an error for each missing value in the others.
    """
    log = accesslog_pb2.AccessLog(name="envoy.access_loggers.stats")
    log.filter.metadata_filter.match_if_key_not_found.value = False
    matcher = log.filter.metadata_filter.matcher
    matcher.filter, matcher.value.present_match = METADATA, True
    matcher.path.add(key=required_key)
    log.typed_config.Pack(stats_pb2.Config(stat_prefix="model", **stats), deterministic=True)
    return log
