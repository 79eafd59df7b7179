"""The flags with which `probe`, `explain --send` and `canary compare` reach a gateway."""

from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Annotated

import typer

from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import cluster_reader

if TYPE_CHECKING:  # `explain` needs none of these without --send
    import ssl

    from yarl import URL

    from ingressctl.plan.probe.addresses import GivenOrigin
    from ingressctl.plan.routing.gateway_topology import Scheme


@dataclass(frozen=True, slots=True)
class GatewayFlags:
    """The flags with the gateway's address and the options for sending real requests."""

    gateway: Annotated[
        list[str],
        typer.Option(
            "--gateway",
            metavar="[NAME=]ADDRESS",
            help="HOST[:PORT] or URL to send to (repeatable) [default: from the cluster].",
        ),
    ] = field(default_factory=list)
    cacert: Annotated[
        str, typer.Option("--cacert", metavar="FILE", help="CA certificates of the gateway.")
    ] = ""
    response_timeout: Annotated[
        str,
        typer.Option("--response-timeout", metavar="DURATION", help="Maximum wait for a response."),
    ] = "10s"

    def parse_seconds(self) -> float:
        """Return the timeout. Raises CommandError."""
        seconds = cluster_reader.parse_duration(self.response_timeout, "--response-timeout")
        if not seconds or seconds < 0:
            raise CommandError.of("--response-timeout is not positive", "use one such as 10s")
        return seconds

    def parse_origins(self) -> list[GivenOrigin]:
        """Return the values of --gateway. Raises CommandError."""
        from ingressctl.plan.probe.addresses import GivenOrigin

        found = []
        for text in self.gateway:
            name, _, address = text.partition("=")
            if not address or ":" in name:
                name, address = "", text
            url = parse_address(address, "http")
            has_scheme = "://" in address
            scheme: Scheme = "https" if url.scheme == "https" else "http"
            has_port = has_scheme or address.rpartition(":")[2].isdecimal()
            port = (url.port or 0) if has_port else 0
            found.append(
                GivenOrigin(name, scheme if has_scheme else None, url.raw_host or "", port)
            )
        return found


def parse_address(address: str, scheme: str, remedy: str = "omit any path or password") -> URL:
    """Parse a value of --gateway. Errors omit it, because it may contain a password."""
    from yarl import URL

    try:
        url = URL(address if "://" in address else f"{scheme}://{address}")
        if url.scheme in ("http", "https") and url == url.origin():
            return url.origin()
    except ValueError:
        pass
    raise CommandError.of(
        "--gateway is not HOST:PORT, http://HOST:PORT or https://HOST:PORT", remedy
    )


def load_authorities(path: str) -> ssl.SSLContext | bool:
    """Return the TLS settings for a value of --cacert. Raises CommandError."""
    import ssl

    try:
        return ssl.create_default_context(cafile=path) if path else True
    except OSError as error:
        cause = f"cannot be read: {error.strerror}"
        raise CommandError.of(cause, "pass a file of PEM certificates to --cacert", path) from None
