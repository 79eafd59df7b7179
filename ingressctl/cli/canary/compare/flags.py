"""The flags of `canary compare`."""

import math
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Annotated, ClassVar

import typer

from ingressctl.api.comparison import criteria
from ingressctl.api.comparison.criteria import Criteria
from ingressctl.cli.exit_status import CommandError

MAX_CONCURRENCY = 64


@dataclass(frozen=True, slots=True)
class CompareFlags:
    """The flags for the requests, their destination and the rules for agreement."""

    TITLE: ClassVar[str] = "Comparison"

    data: Annotated[
        list[str],
        typer.Option("-d", "--data", metavar="BODY", help="JSON, @FILE, @DIR or @- (repeatable)."),
    ] = field(default_factory=list)
    header: Annotated[
        list[str],
        typer.Option("-H", "--header", metavar="NAME:VALUE", help="Request header (repeatable)."),
    ] = field(default_factory=list)
    path: Annotated[
        str,
        typer.Option(
            "--path",
            metavar="PATH",
            help="Request path [default: by the body's format].",
        ),
    ] = ""
    gateway: Annotated[
        str,
        typer.Option(
            "--gateway",
            metavar="ADDRESS",
            help="HOST:PORT or URL [default: the service's host, or 127.0.0.1:8080 with -f].",
        ),
    ] = ""
    cacert: Annotated[
        str, typer.Option("--cacert", metavar="FILE", help="CA certificates of the gateway.")
    ] = ""
    tolerance: Annotated[
        list[str],
        typer.Option(
            "--tolerance",
            metavar="[FIELD=]N[%]",
            help="Largest difference at which two numbers agree (repeatable).",
        ),
    ] = field(default_factory=list)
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
            "--min-agreement",
            metavar="PERCENT",
            help="Share of responses that must agree [default: 100%, or 0% if rows have a limit].",
        ),
    ] = ""
    min_row_agreement: Annotated[
        str,
        typer.Option(
            "--min-row-agreement",
            metavar="PERCENT",
            help="Share of rows that must agree.",
        ),
    ] = ""
    max_canary_errors: Annotated[
        str,
        typer.Option(
            "--max-canary-errors",
            metavar="PERCENT",
            help="Share that may fail on the canary alone.",
        ),
    ] = "0%"
    max_latency_ratio: Annotated[
        str,
        typer.Option(
            "--max-latency-ratio", metavar="FACTOR", help="How many times slower the canary may be."
        ),
    ] = ""
    save_differing: Annotated[
        str,
        typer.Option(
            "--save-differing", metavar="FILE", help="Save the differing requests, for -d."
        ),
    ] = ""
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
    rate: Annotated[
        float | None,
        typer.Option("--rate", metavar="N", help="Most requests per second to each side."),
    ] = None
    response_timeout: Annotated[
        str,
        typer.Option("--response-timeout", metavar="DURATION", help="Maximum wait for a response."),
    ] = "60s"

    def check(self) -> None:
        """Raise CommandError if the requests cannot be sent with these flags."""
        if not any(self.data):
            raise CommandError.of("compare needs requests", "add -d @requests.jsonl")
        if self.path and not self.path.startswith("/"):
            raise CommandError.of("--path does not start with /", "use one such as /v1/completions")
        if self.rate is not None and not 0 < self.rate < math.inf:
            raise CommandError.of("--rate is not a positive number", "use one such as 10 or 0.5")

    def parse_criteria(self) -> Criteria:
        """Return the limits and tolerances. Raises CommandError."""
        percent = criteria.parse_percent
        tolerances = (
            _parse("--tolerance", text, criteria.parse_tolerance) for text in self.tolerance
        )
        return Criteria(
            min_agreement=_parse_optional("--min-agreement", self.min_agreement, percent),
            min_row_agreement=_parse_optional(
                "--min-row-agreement", self.min_row_agreement, percent
            ),
            max_canary_errors=_parse("--max-canary-errors", self.max_canary_errors, percent),
            max_latency_ratio=_parse_optional(
                "--max-latency-ratio", self.max_latency_ratio, criteria.parse_ratio
            ),
            tolerances=tuple(tolerances),
            ignored_fields=tuple(self.ignore_field),
            is_status_only=self.status_only,
        )


def _parse[T](flag: str, text: str, parse: Callable[[str], T]) -> T:
    try:
        return parse(text)
    except ValueError as error:
        raise CommandError.of(f"invalid {flag} {text!r}", str(error)) from None


def _parse_optional[T](flag: str, text: str, parse: Callable[[str], T]) -> T | None:
    return _parse(flag, text, parse) if text else None
