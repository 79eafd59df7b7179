"""Keep the differences, and the requests that caused them, in temporary files."""

import json
import os
import shutil
from collections.abc import Iterator
from typing import IO, Any

from ingressctl.api.comparison import envelopes
from ingressctl.api.comparison.differences import Kind, Outcome
from ingressctl.api.comparison.listing import Listing
from ingressctl.api.comparison.requests import Request
from ingressctl.api.records import replace
from ingressctl.cli.exit_status import CommandError

_WITHOUT_LINE_BREAKS = bytes.maketrans(b"\r\n", b"  ")
"""In valid JSON, a line break is always outside the strings."""


class DifferenceLog:
    """The listener of a replay. Without the file `bodies`, it keeps no requests."""

    def __init__(self, entries: IO[str], bodies: IO[bytes] | None, listing: Listing) -> None:
        self._entries, self._bodies, self._listing = entries, bodies, listing
        self._body_count = 0

    def create_listing(self, request: Request) -> Listing:
        """Create a listing with the request's line, and its file and item where needed."""
        location: dict[str, Any] = {"line": request.line}
        if request.source:
            location["file"] = request.source
        if request.item > 1:
            location["item"] = request.item
        return replace(self._listing, location=location)

    def record(self, request: Request, outcome: Outcome) -> None:
        """Keep a request's differences."""
        self._entries.write(outcome.entries)
        if self._bodies and outcome.kind in (Kind.DIFFERS, Kind.CANARY_ERROR):
            self._bodies.write(_format_line(request) + b"\n")
            self._body_count += 1

    def __iter__(self) -> Iterator[dict[str, Any]]:
        """Yield the differences beyond the tolerance, in the order of the input."""
        self._entries.seek(0)
        return map(json.loads, self._entries)

    def save_requests(self, name: str) -> int:
        """Write the differing requests as JSON Lines, and count them. Raises CommandError."""
        assert self._bodies is not None
        self._bodies.seek(0)
        try:
            with open(name, "wb", opener=_open_for_owner_only) as file:
                shutil.copyfileobj(self._bodies, file)
        except OSError as error:
            cause = f"cannot be written: {error.strerror}"
            raise CommandError.of(cause, "pass another file to --save-differing", name) from None
        return self._body_count


def _format_line(request: Request) -> bytes:
    """Format a request as a line that -d can replay at the same path."""
    if request.json_bytes:
        return envelopes.wrap_binary(request.content)
    if request.url:
        return envelopes.wrap_with_url(request.content, request.url, request.location)
    return request.content.translate(_WITHOUT_LINE_BREAKS)


def _open_for_owner_only(path: str, flags: int) -> int:
    """Open a file with mode 0600, because requests may hold personal data."""
    return os.open(path, flags, 0o600)
