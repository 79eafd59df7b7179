"""Load the requests that -d names, and validate all of them before the first is sent."""

import io
import os
import pickle
import sys
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import AbstractContextManager, nullcontext
from itertools import groupby
from pathlib import Path
from typing import IO

from ingressctl.api.comparison import requests
from ingressctl.api.comparison.json_stream import FORMATS
from ingressctl.api.comparison.requests import Request, RequestError
from ingressctl.cli.exit_status import CommandError

_CHECK_PATH = "check the path, which is relative to the current folder"
_BUCKET_SCHEMES = ("s3://", "s3a://", "gs://", "abfs://")


class RequestFile:
    """Holds the requests in a temporary file, because a pipe can be read only once."""

    def __init__(self, spool: IO[bytes]) -> None:
        self._spool = spool
        self._counts: Counter[str] = Counter()
        """The requests by the component whose logger recorded them, or ""."""
        self._skipped_components: set[str] = set()
        self._inputs: list[Path] = []
        self.unusable: Counter[str] = Counter()
        """The log records that hold no usable request, by cause."""

    @property
    def count(self) -> int:
        """The number of requests to send."""
        skipped = sum(self._counts[component] for component in self._skipped_components)
        return self._counts.total() - skipped

    def load(self, values: Sequence[str], *, allows_streams: bool) -> None:
        """Read the values of -d. Raises CommandError for the first invalid request."""
        inputs = list(_join_inline_bodies(values))
        for value in inputs:
            count_before = self.count + self.unusable.total()
            for data in _expand_directory(value):
                is_only_input = len(inputs) == 1 and data == value
                self._load(data, "" if is_only_input else _get_name(data), allows_streams)
            if self.count + self.unusable.total() == count_before:
                raise CommandError.of("there is no request", FORMATS, _get_name(value))
        if self.unusable and not self.count:
            cause = f"there is no request; {requests.describe_skipped(self.unusable)}"
            raise CommandError.of(cause, "pass other requests, or --status-only for streams")
        self._inputs = [Path(value[1:]).resolve() for value in inputs if value.startswith("@")]

    def _load(self, data: str, source: str, allows_streams: bool) -> None:
        name = _get_name(data)
        try:
            with _open(data) as stream:
                for request in requests.parse(
                    stream, source, allows_streams=allows_streams, skipped=self.unusable
                ):
                    pickle.dump(request, self._spool)
                    self._counts[request.component] += 1
        except OSError as error:
            is_bucket = name.startswith(_BUCKET_SCHEMES)
            remedy = "download the files, and pass their directory" if is_bucket else _CHECK_PATH
            raise CommandError.of(f"cannot be read: {error.strerror}", remedy, name) from None
        except RequestError as error:
            is_file_name = name == "-d" and not data.lstrip().startswith(("{", "["))
            remedy = "to read a file, write -d @FILE" if is_file_name else error.remedy
            where = f"{name}:{error.line}" if error.line else name
            raise CommandError.of(error.cause, remedy, where) from None

    def check_destination(self, name: str) -> None:
        """Raise CommandError unless requests can be saved there without changing the input."""
        path = Path(name).resolve()
        if any(path.is_relative_to(given) for given in self._inputs):
            raise CommandError.of(
                "--save-differing would change the input", "use another path", name
            )
        if path.is_dir() or not os.access(path if path.exists() else path.parent, os.W_OK):
            raise CommandError.of("cannot be written", "pass a file in a writable directory", name)

    def select_component(self, component: str) -> int:
        """Skip the requests that other components logged, if this component logged any.

        Return the number of skipped requests.
        """
        if component in self._counts:
            self._skipped_components = self._counts.keys() - {component, ""}
        return self._counts.total() - self.count

    def __iter__(self) -> Iterator[Request]:
        """Yield the requests in their order."""
        self._spool.seek(0)
        for _ in range(self._counts.total()):
            request = pickle.load(self._spool)
            if request.component not in self._skipped_components:
                yield request


def _join_inline_bodies(values: Sequence[str]) -> Iterator[str]:
    """Yield each @FILE value, and join adjacent inline bodies into one input.

    The lines of INGRESSCTL_DATA must form one input.
    """
    for is_file, group in groupby(values, key=lambda value: value.startswith("@")):
        adjacent = list(group)
        yield from adjacent if is_file else ["\n".join(adjacent)]


def _expand_directory(value: str) -> list[str]:
    """Return a value for each file below a directory, such as the copy of a logger's bucket."""
    root = Path(value[1:])
    if not value.startswith("@") or value in ("@", "@-") or not os.path.isdir(root):
        return [value]
    return [
        f"@{path}"
        for path in sorted(root.rglob("*"))
        if path.is_file() and not any(part.startswith(".") for part in path.relative_to(root).parts)
    ]


def _get_name(data: str) -> str:
    return data[1:] if data.startswith("@") else "-d"


def _open(data: str) -> AbstractContextManager[IO[bytes]]:
    if data == "@-":
        return nullcontext(sys.stdin.buffer)
    if data.startswith("@"):
        return Path(data[1:]).open("rb")
    return io.BytesIO(os.fsencode(data))
