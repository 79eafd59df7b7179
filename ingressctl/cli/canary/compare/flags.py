"""The flags of `canary compare`."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Annotated, ClassVar

import typer

MAX_CONCURRENCY = 64


@dataclass(frozen=True, slots=True)
class CompareFlags:
    """What to send, where to send it, and which responses agree."""

    TITLE: ClassVar[str] = "Comparison"

    data: Annotated[
        str,
        typer.Option(
            "-d",
            "--data",
            metavar="BODY",
            help="A JSON body, or @FILE with one body or JSON Lines; @- reads stdin.",
        ),
    ] = ""
    header: Annotated[
        list[str],
        typer.Option("-H", "--header", metavar="NAME:VALUE", help="Request header (repeatable)."),
    ] = field(default_factory=list)
    path: Annotated[
        str,
        typer.Option(
            "--path",
            metavar="PATH",
            help="Path on the model server [default: by the body's format].",
        ),
    ] = ""
    gateway: Annotated[
        str,
        typer.Option(
            "--gateway",
            metavar="ADDRESS",
            help="Connect to this HOST:PORT or URL [default: the service's own host, or "
            "127.0.0.1:8080 without a cluster].",
        ),
    ] = ""
    cacert: Annotated[
        str, typer.Option("--cacert", metavar="FILE", help="CA certificates of the gateway.")
    ] = ""
    tolerance: Annotated[
        float,
        typer.Option(
            "--tolerance",
            metavar="NUMBER",
            min=0,
            help="Largest absolute difference at which two numbers agree.",
        ),
    ] = 0
    ignore_field: Annotated[
        list[str],
        typer.Option(
            "--ignore-field",
            metavar="FIELD",
            help="A field name, or a path such as predictions[*].score (repeatable).",
        ),
    ] = field(default_factory=list)
    min_agreement: Annotated[
        str,
        typer.Option(
            "--min-agreement", metavar="PERCENT", help="Share of the responses that must agree."
        ),
    ] = "100%"
    status_only: Annotated[
        bool, typer.Option("--status-only", help="Compare only the status codes.")
    ] = False
    concurrency: Annotated[
        int,
        typer.Option(
            "--concurrency",
            metavar="N",
            min=1,
            max=MAX_CONCURRENCY,
            help="Requests in progress on each side.",
        ),
    ] = 4
    response_timeout: Annotated[
        str,
        typer.Option("--response-timeout", metavar="DURATION", help="Maximum wait for a response."),
    ] = "60s"
