"""The ``run`` flags for the admission webhooks."""

from dataclasses import dataclass
from pathlib import Path
from typing import Annotated, ClassVar

import typer

from ingressctl.cli import options
from ingressctl.cli.exit_status import CommandError
from ingressctl.cluster.webhook.options import WebhookOptions

_DEFAULTS = WebhookOptions(port=0)


@dataclass(frozen=True, slots=True)
class WebhookFlags:
    """The port and certificate of the admission webhooks."""

    TITLE: ClassVar[str] = "Webhooks"

    webhook_port: Annotated[
        int,
        options.port_option(
            "--webhook-port", "HTTPS port of the admission webhooks, usually 9443; 0 disables them."
        ),
    ] = _DEFAULTS.port
    webhook_configuration: Annotated[
        str,
        typer.Option(
            "--webhook-configuration",
            metavar="NAME",
            help="Name of the webhook configurations whose caBundle is kept up to date.",
        ),
    ] = _DEFAULTS.configuration
    webhook_cert_dir: Annotated[
        str,
        typer.Option(
            "--webhook-cert-dir",
            metavar="DIR",
            help="Serve tls.crt and tls.key from this directory and reload them when they change "
            "[default: issue a certificate and keep it in a Secret].",
        ),
    ] = ""
    webhook_drain_seconds: Annotated[
        float,
        typer.Option(
            "--webhook-drain-seconds",
            metavar="SECONDS",
            min=0.0,
            max=600.0,
            help="Seconds to keep serving webhooks after SIGTERM.",
        ),
    ] = _DEFAULTS.drain_seconds


def build_options(flags: WebhookFlags, *, dry_run: bool) -> WebhookOptions | None:
    """Validate the flags. Return None if the webhooks are disabled. Raises CommandError."""
    cert_dir = Path(flags.webhook_cert_dir) if flags.webhook_cert_dir else None
    if not flags.webhook_port:
        if cert_dir is not None:
            raise CommandError.of("--webhook-cert-dir has no effect", "add --webhook-port 9443")
        return None
    if dry_run:
        raise CommandError.of(
            "a dry run must not change or reject objects", "remove --webhook-port or --dry-run"
        )
    if cert_dir is not None and not cert_dir.is_dir():
        raise CommandError.of(
            f"--webhook-cert-dir {cert_dir} is not a directory",
            "give the directory that contains tls.crt and tls.key",
        )
    return WebhookOptions(
        port=flags.webhook_port,
        configuration=flags.webhook_configuration,
        cert_dir=cert_dir,
        drain_seconds=flags.webhook_drain_seconds,
    )
