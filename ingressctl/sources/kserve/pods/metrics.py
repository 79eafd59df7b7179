"""Set the annotations that tell Prometheus where to scrape a model pod."""

from ingressctl.api.kserve.config.pod_config import MetricsConfig
from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.sources.kserve.pods import editing, names
from ingressctl.sources.kserve.pods.context import PodContext
from ingressctl.sources.kserve.pods.editing import Container

AGGREGATION = "serving.kserve.io/enable-metric-aggregation"
SCRAPING = "serving.kserve.io/enable-prometheus-scraping"
SERVER_PORT = "prometheus.kserve.io/port"
SERVER_PATH = "prometheus.kserve.io/path"
DEFAULT_PATH = "/metrics"
QUEUE_PROXY_PORT = 9091
AGGREGATE_PORT = 9088


def add_annotations(pod: Raw, context: PodContext) -> None:
    """Apply the pod's metrics settings, or the defaults from the ConfigMap."""
    config, annotations = context.load_config(MetricsConfig), pod["metadata"]["annotations"]
    aggregates = annotations.setdefault(AGGREGATION, config.enableMetricAggregation) == "true"
    scrapes = annotations.setdefault(SCRAPING, config.enablePrometheusScraping) == "true"
    server = annotations.get(SERVER_PORT, "8080"), annotations.get(SERVER_PATH, DEFAULT_PATH)
    queue_proxy = editing.find_named(pod["spec"]["containers"], names.QUEUE_PROXY)
    if aggregates and queue_proxy:
        _aggregate(queue_proxy, *server)
    if scrapes:
        target = str(AGGREGATE_PORT if aggregates else QUEUE_PROXY_PORT), DEFAULT_PATH
        if queue_proxy is None and context.reader.is_enabled(Switch.SCRAPE_SERVER_PORT):
            target = server
        annotations["prometheus.io/port"], annotations["prometheus.io/path"] = target


def _aggregate(queue_proxy: Container, port: str, path: str) -> None:
    """Make queue-proxy serve the model server's metrics together with its own."""
    variables = {
        "KSERVE_CONTAINER_PROMETHEUS_METRICS_PORT": port,
        "KSERVE_CONTAINER_PROMETHEUS_METRICS_PATH": path,
        "AGGREGATE_PROMETHEUS_METRICS_PORT": str(AGGREGATE_PORT),
    }
    for name, value in variables.items():
        editing.set_env(queue_proxy, editing.build_env(name, value))
    exposed = {"name": "aggr-metric", "containerPort": AGGREGATE_PORT, "protocol": "TCP"}
    editing.add_named(queue_proxy, "ports", exposed)
