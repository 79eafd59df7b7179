"""Metrics of the webhook server, named as in controller-runtime where it has an equivalent."""

from functools import partial

from prometheus_client import CollectorRegistry, Counter, Gauge, Histogram


class WebhookMetrics:
    """Request and certificate metrics. The label `webhook` is the URL path."""

    def __init__(self, registry: CollectorRegistry) -> None:
        counter = partial(Counter, registry=registry)
        gauge = partial(Gauge, registry=registry)
        self.requests = counter(
            "controller_runtime_webhook_requests",
            "Admission requests by HTTP status.",
            ("webhook", "code"),
        )
        self.in_flight = gauge(
            "controller_runtime_webhook_requests_in_flight",
            "Admission requests being served.",
            ("webhook",),
        )
        self.latency = Histogram(
            "controller_runtime_webhook_latency_seconds",
            "Time taken to serve an admission request.",
            ("webhook",),
            buckets=(0.001, 0.0025, 0.005, 0.01, 0.025, 0.1, 0.25, 1.0, 2.5, 10.0),
            registry=registry,
        )
        self.denials = counter(
            "ingressctl_webhook_denials",
            "Admission requests that were denied.",
            ("webhook", "kind"),
        )
        self.certificate_reads = counter(
            "certwatcher_read_certificate", "Checks for a new certificate."
        )
        self.certificate_errors = counter(
            "certwatcher_read_certificate_errors", "Checks for a new certificate that failed."
        )
        self.certificate_expiry = gauge(
            "ingressctl_webhook_certificate_expiry_timestamp_seconds",
            "When the served certificate expires.",
        )
