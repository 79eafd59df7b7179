"""Metrics of the webhook server, named as in controller-runtime where it has an equivalent."""

from __future__ import annotations

from prometheus_client import CollectorRegistry, Counter, Gauge, Histogram


class WebhookMetrics:
    """Request and certificate metrics. The label `webhook` is the URL path."""

    def __init__(self, registry: CollectorRegistry) -> None:
        self.requests = Counter(
            "controller_runtime_webhook_requests",
            "Admission requests by HTTP status.",
            ("webhook", "code"),
            registry=registry,
        )
        self.in_flight = Gauge(
            "controller_runtime_webhook_requests_in_flight",
            "Admission requests being served.",
            ("webhook",),
            registry=registry,
        )
        self.latency = Histogram(
            "controller_runtime_webhook_latency_seconds",
            "Time taken to serve an admission request.",
            ("webhook",),
            buckets=(0.001, 0.0025, 0.005, 0.01, 0.025, 0.1, 0.25, 1.0, 2.5, 10.0),
            registry=registry,
        )
        self.denials = Counter(
            "ingressctl_webhook_denials",
            "Admission requests that were denied.",
            ("webhook", "kind"),
            registry=registry,
        )
        self.certificate_reads = Counter(
            "certwatcher_read_certificate", "Checks for a new certificate.", registry=registry
        )
        self.certificate_errors = Counter(
            "certwatcher_read_certificate_errors",
            "Checks for a new certificate that failed.",
            registry=registry,
        )
        self.certificate_expiry = Gauge(
            "ingressctl_webhook_certificate_expiry_timestamp_seconds",
            "When the served certificate expires.",
            registry=registry,
        )
