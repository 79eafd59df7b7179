"""Parse config-observability into the document that configures the queue-proxy."""

import math
from collections.abc import Mapping

from ingressctl.api.formats.go import go_values
from ingressctl.api.formats.mappings import omit_empty
from ingressctl.api.knative.config_values import parse_choice, parse_seconds
from ingressctl.api.knative.serving_config import ConfigKeyError, parse_boolean
from ingressctl.api.refs import Raw

NAME = "config-observability"

_OTLP = ("grpc", "http/protobuf")
_REQUEST_LOG_TEMPLATE = (
    '{"httpRequest": {"requestMethod": "{{.Request.Method}}", '
    '"requestUrl": "{{js .Request.RequestURI}}", "requestSize": "{{.Request.ContentLength}}", '
    '"status": {{.Response.Code}}, "responseSize": "{{.Response.Size}}", '
    '"userAgent": "{{js .Request.UserAgent}}", "remoteIp": "{{js .Request.RemoteAddr}}", '
    '"serverIp": "{{.Revision.PodIP}}", "referer": "{{js .Request.Referer}}", '
    '"latency": "{{.Response.Latency}}s", "protocol": "{{.Request.Proto}}"}, '
    '"traceId": "{{.TraceID}}"}'
)
"""The default value of logging.request-log-template."""


def parse(data: Mapping[str, str]) -> Raw:
    """Return the value of OBSERVABILITY_CONFIG, with its fields in Knative's order.

    Raises ConfigKeyError.
    """
    logs_requests = parse_boolean(data, "logging.enable-request-log", False)
    template = data.get("logging.request-log-template", _REQUEST_LOG_TEMPLATE)
    if logs_requests and not template:
        raise ConfigKeyError("logging.request-log-template", "is empty, but request logs are on")
    return omit_empty(
        tracing=_parse_tracing(data),
        metrics=_parse_metrics(data, "metrics"),
        runtime=omit_empty(
            profiling=parse_choice(data, "runtime-profiling", "disabled", "enabled"),
            exportInterval=_parse_nanoseconds(data, "runtime-export-interval", "15s"),
        ),
        requestMetrics=_parse_metrics(data, "request-metrics"),
        EnableVarLogCollection=parse_boolean(data, "logging.enable-var-log-collection", False),
        LoggingURLTemplate=data.get("logging.revision-url-template"),
        enableRequestLog=logs_requests,
        requestLogTemplate=template,
        enableProbeRequestLog=parse_boolean(data, "logging.enable-probe-request-log", False),
    )


def _parse_tracing(data: Mapping[str, str]) -> Raw:
    key = "tracing-sampling-rate"
    try:
        rate = go_values.parse_float(data.get(key, "0"))
    except ValueError:
        rate = math.nan
    if not 0 <= rate <= 1:
        raise ConfigKeyError(key, f"is {data[key]!r}; use a number from 0 to 1")
    exporter = _parse_exporter(data, "tracing", "stdout")
    return omit_empty(**exporter, samplingRate=int(rate) if rate.is_integer() else rate)


def _parse_metrics(data: Mapping[str, str], prefix: str) -> Raw:
    interval = _parse_nanoseconds(data, f"{prefix}-export-interval", "0s")
    return omit_empty(**_parse_exporter(data, prefix, "prometheus"), exportInterval=interval)


def _parse_exporter(data: Mapping[str, str], prefix: str, local_protocol: str) -> Raw:
    protocol = parse_choice(data, f"{prefix}-protocol", "none", *_OTLP, local_protocol)
    key = f"{prefix}-endpoint"
    endpoint = data.get(key, "")
    if protocol != "prometheus" and bool(endpoint) != (protocol in _OTLP):
        requirement = "empty" if endpoint else "set"
        raise ConfigKeyError(key, f"must be {requirement} if {prefix}-protocol is {protocol}")
    return {"protocol": protocol, "endpoint": endpoint}


def _parse_nanoseconds(data: Mapping[str, str], key: str, default: str) -> int:
    return round(parse_seconds(data, key, default, allow_zero=True) * 1e9)
