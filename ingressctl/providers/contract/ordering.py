"""Find lists whose order depends on hashes, as it does after a `set()`.

Python salts the hashes of strings for each process. Such a provider looks stable in a test, but
rewrites every route whenever the controller restarts. The salt cannot be changed in a process, so
this check changes the strings: it appends a marker to the names in the input, which keeps their
alphabetical order, and removes the marker from the output.
"""

import re
import zlib
from collections.abc import Callable, Iterator, Sequence
from typing import Any

import msgspec

from ingressctl.api.refs import Raw
from ingressctl.core.model import Route
from ingressctl.core.snapshot import Snapshot

_NAMES = re.compile(rb"iris|gateways|Isvc")
"""A part of every host, backend, gateway and default request header."""
_ATTEMPTS = 5
"""A set of two keeps its order in half of them, so each case tries other markers."""

Translate = Callable[[tuple[Route, ...], Snapshot], Sequence[Raw]]


def find_unstable_field(translate: Translate, routes: tuple[Route, ...], stored: Snapshot) -> str:
    """Return the path of a field in the output whose order changes with the names, or ""."""
    original = msgspec.json.decode(msgspec.json.encode(translate(routes, stored)))
    seed = zlib.crc32(msgspec.json.encode(routes)) % 4096
    for attempt in range(_ATTEMPTS):
        marker = f"qq{seed:03x}{attempt}".encode()
        marked = msgspec.json.decode(_add_marker(routes, marker), type=tuple[Route, ...])
        objects = msgspec.json.decode(_add_marker(list(stored), marker))
        output = msgspec.json.encode(translate(marked, stored.overlay(objects)))
        restored = msgspec.json.decode(output.replace(marker, b""))
        if path := next(_iter_reordered(original, restored, "objects"), ""):
            return path
    return ""


def _add_marker(value: object, marker: bytes) -> bytes:
    return _NAMES.sub(rb"\g<0>" + marker, msgspec.json.encode(value))


def _iter_reordered(first: Any, second: Any, path: str) -> Iterator[str]:
    """Yield the paths at which two values have the same items in a different order.

    Other differences are ignored, because a provider may derive a digest from a name.
    """
    if first == second or type(first) is not type(second):
        return
    if isinstance(first, dict):
        for key in first:
            yield from _iter_reordered(first[key], second.get(key), f"{path}.{key}")
    elif isinstance(first, list):
        for index, (item, other) in enumerate(zip(first, second, strict=False)):
            yield from _iter_reordered(item, other, f"{path}[{index}]")
    # Sorting the characters also finds a set that was joined into one string.
    if isinstance(first, list | str) and sorted(str(first)) == sorted(str(second)):
        yield path
