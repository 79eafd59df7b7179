"""Find the series in which Knative's queue-proxy counts a revision's requests.

They exist on any network layer, but show less than a gateway's. A request that the model never
answers often has the status 200, so only its duration reveals it. A request that reaches no pod is
not counted at all.
"""

import json
import re
from typing import NamedTuple

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.formats.request_metrics import Series, escape
from ingressctl.api.knative import names
from ingressctl.api.refs import Ref, labels_of
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.core.model import Service
from ingressctl.core.snapshot import Reader

_FIRST_WITH_OPENTELEMETRY = (1, 19)
_POD_PREFIX_LIMIT = 58
"""Kubernetes truncates a generated name to this length, and then adds five characters."""


class QueueProxyMetrics(NamedTuple):
    """A revision's series, and the longest duration in seconds that their buckets can tell."""

    series: Series
    max_latency: float


def locate(revision: Service, reader: Reader) -> QueueProxyMetrics | None:
    """Return None unless Knative's configuration makes the queue-proxy serve its metrics."""
    config = reader.get(Ref(*CONFIG_MAP, reader.settings.knative_namespace, "config-observability"))
    data = get_mapping(config, "data")
    if data.get("request-metrics-protocol") == "prometheus":
        return QueueProxyMetrics(_select_opentelemetry(revision), 10)
    version = re.match(
        r"(\d+)\.(\d+)", labels_of(config or {}).get("app.kubernetes.io/version", "")
    )
    if version is None or tuple(map(int, version.groups())) >= _FIRST_WITH_OPENTELEMETRY:
        return None
    default = data.get("metrics.backend-destination", "prometheus")
    if data.get("metrics.request-metrics-backend-destination", default) != "prometheus":
        return None
    return QueueProxyMetrics(_select_opencensus(revision), 100)


def _select_opentelemetry(revision: Service) -> Series:
    """Return the selectors for a revision's OpenTelemetry request metrics.

    These series do not name the revision, so they are selected by Prometheus's target labels.
    """
    deployment = names.build_deployment_name(revision.name)
    pods = json.dumps(escape(f"{deployment}-"[:_POD_PREFIX_LIMIT]) + ".*")
    labels = f'namespace={json.dumps(revision.namespace)},pod=~{pods},container="queue-proxy"'
    name = "http_server_request_duration_seconds"
    return Series(
        f"{name}_count{{{labels}}}",
        f'{name}_count{{{labels},http_response_status_code=~"5.."}}',
        f"{name}_bucket{{{labels}}}",
        client_errors=f'{name}_count{{{labels},http_response_status_code=~"4.."}}',
        units_per_second=1,
        bounds=(0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 7.5, 10),
    )


def _select_opencensus(revision: Service) -> Series:
    namespace, name = json.dumps(revision.namespace), json.dumps(revision.name)
    labels = f"namespace_name={namespace},revision_name={name}"
    return Series(
        f"revision_request_count{{{labels}}}",
        f'revision_request_count{{{labels},response_code_class="5xx"}}',
        f"revision_request_latencies_bucket{{{labels}}}",
        client_errors=f'revision_request_count{{{labels},response_code_class="4xx"}}',
    )
