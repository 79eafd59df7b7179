"""Build the OpenTelemetry sidecar collector that sends a component's pod metrics to KEDA."""

from typing import Any

from ingressctl.api.kserve.config import configmaps
from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.core.kinds import COLLECTOR
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.inferenceservice.workload import Workload
from ingressctl.sources.kserve.pods import metrics

_ATTRIBUTES = ("namespace", "deployment", "pod")
_DEFAULT_RESOURCES = configmaps.ResourceConfig(
    cpuLimit="1", memoryLimit="2Gi", cpuRequest="200m", memoryRequest="512Mi"
)


def build_collector(workload: Workload, *, reader: Reader) -> Raw | None:
    """Return the collector, or None if no PodMetric names a metric. Raises ConfigError."""
    metric_names = [
        name
        for metric in workload.metrics
        if metric.get("type") == "PodMetric"
        for name in ((metric.get("podmetric") or {}).get("metric") or {}).get("metricNames") or ()
    ]
    if not metric_names:
        return None
    namespace = reader.settings.config_namespace
    config = configmaps.parse_collector(
        reader.config(namespace, configmaps.NAME, "opentelemetryCollector")
    )
    port = workload.annotations.get(metrics.SERVER_PORT, "8080")
    spec = {
        "mode": "sidecar",
        "managementState": "managed",
        "config": _build_pipeline(metric_names, port, config),
        "resources": _build_resources(config),
    }
    group, kind = COLLECTOR
    skeleton = workload.build_autoscaler_skeleton(f"{group}/v1beta1", kind)
    if not reader.is_enabled(Switch.PRUNE_CANARY_AUTOSCALERS):
        del skeleton["metadata"]["labels"]
    return {**skeleton, "spec": spec}


def _build_resources(config: configmaps.CollectorConfig) -> dict[str, Any]:
    given = config.resource if "resource" in config.model_fields_set else _DEFAULT_RESOURCES
    parts = {
        "limits": {"cpu": given.cpuLimit, "memory": given.memoryLimit},
        "requests": {"cpu": given.cpuRequest, "memory": given.memoryRequest},
    }
    return {
        part: {name: amount for name, amount in amounts.items() if amount}
        for part, amounts in parts.items()
        if any(amounts.values())
    }


def _build_pipeline(
    metric_names: list[str], port: str, config: configmaps.CollectorConfig
) -> dict[str, Any]:
    """Scrape the server, label the metrics with their pod, and export the named ones."""
    scrape = {
        "job_name": "otel-collector",
        "scrape_interval": config.scrapeInterval,
        "static_configs": [{"targets": [f"localhost:{port}"]}],
    }
    statements = [
        f'set(attributes["{name}"], resource.attributes["k8s.{name}.name"])' for name in _ATTRIBUTES
    ]
    processors = {
        "resourcedetection/env": {"detectors": ["env"], "override": False, "timeout": "2s"},
        "transform": {"metric_statements": [{"context": "datapoint", "statements": statements}]},
        "filter/metrics": {
            "metrics": {"include": {"match_type": "strict", "metric_names": metric_names}}
        },
    }
    exporter = {
        "endpoint": config.metricReceiverEndpoint,
        "compression": "none",
        "tls": {"insecure": True},
    }
    pipeline = {"receivers": ["prometheus"], "processors": [*processors], "exporters": ["otlp"]}
    return {
        "receivers": {"prometheus": {"config": {"scrape_configs": [scrape]}}},
        "processors": processors,
        "exporters": {"otlp": exporter},
        "service": {"pipelines": {"metrics": pipeline}},
    }
