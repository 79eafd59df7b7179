"""Run a controller on the host that serves the chart's webhooks to the API server.

Started with `API`, the API server follows an ExternalName Service to the host, so no pods are
needed. It still verifies the certificate against the Service's name and the caBundle.
"""

from collections.abc import Mapping
from typing import Any

import yaml

from e2e import charts, controllers
from e2e.bed import apiserver, ports
from e2e.bed.bed import Bed
from ingressctl.reconcile.resources import rbac

API = apiserver.Settings(extra=("--enable-aggregator-routing=false",))
CONFIGURATIONS = ("MutatingWebhookConfiguration", "ValidatingWebhookConfiguration")
NAME = f"{charts.NAMESPACE}-ingressctl"
VALUES = {
    "providers": ["gateway_api"],
    "write": ["routes", "workloads"],
    "beside": "",
    "webhook": {"enabled": True},
}
FLAGS = (
    "--config-namespace=kserve",
    "--write=routes,workloads",
    "--providers=gateway_api",
    f"--webhook-configuration={NAME}",
    "--webhook-drain-seconds=0",
)


def render_configurations(values: Mapping[str, Any], port: int) -> list[dict[str, Any]]:
    """Return the chart's webhook configurations, calling `port` instead of the Service's."""
    found = [obj for obj in charts.render(values) if obj["kind"] in CONFIGURATIONS]
    for obj in found:
        for webhook in obj["webhooks"]:
            webhook["clientConfig"]["service"]["port"] = port
    return found


def register(bed: Bed, values: Mapping[str, Any]) -> int:
    """Apply the webhook configurations and their Service, and return the port that they call."""
    (port,) = ports.allocate(1)
    service = {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": {"name": rbac.WEBHOOK_SERVICE, "namespace": charts.NAMESPACE},
        "spec": {"type": "ExternalName", "externalName": "localhost"},
    }
    bed.apply(yaml.safe_dump_all([service, *render_configurations(values, port)]))
    return port


def start_controller(bed: Bed, port: int, *arguments: str) -> controllers.Controller:
    """Start a replica that serves the webhooks on `port`, and wait until it is ready."""
    flags = (*FLAGS, f"--webhook-port={port}", *arguments)
    return controllers.start_controller(bed, *flags, values=VALUES)
