"""Options of the admission webhook server."""

from pathlib import Path

from ingressctl.api.records import Record


class WebhookOptions(Record):
    """The webhook server's port and the source of its certificate."""

    port: int
    configuration: str = "ingressctl"
    """The name of the webhook configurations whose caBundle is maintained."""
    cert_dir: Path | None = None
    """A directory with tls.crt and tls.key. If it is set, no certificate is issued."""
    drain_seconds: float = 5.0
    poll_seconds: float = 5.0
    """The interval between checks for a new certificate."""
