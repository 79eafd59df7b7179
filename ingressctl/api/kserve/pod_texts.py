"""Decide whether a workload has received an edit, whichever controller renders its pods.

Whole pod templates cannot be compared, because the controller may be a release of KServe or have
other settings. So an edit is pending while a text that the spec sets for the pods, such as a
storageUri, is missing there.
"""

from collections.abc import Iterator, Mapping

_REFORMATTED = frozenset({"resources", "sizeLimit", "divisor"})
"""Fields with quantities, which the API server stores in another notation."""

STORAGE_PATH_PREFIX = "<scheme-placeholder>://"
"""The prefix of `storage.path` in a pod's annotation."""


def is_missing_any(spec: object, *, desired: object, stored: object) -> bool:
    """Return whether the stored template lacks a text that the desired one has from the spec."""
    expected = set(_iter_texts(spec)).intersection(_iter_texts(desired))
    return not expected.issubset(_iter_texts(stored))


def _iter_texts(value: object, field: str = "") -> Iterator[str]:
    if isinstance(value, str) and field == "image":
        # Admission policies often move images to a mirror registry, or add a digest.
        yield from value.rpartition("/")[2].split("@")
    elif isinstance(value, str) and value:
        yield value.removeprefix(STORAGE_PATH_PREFIX)
    elif isinstance(value, Mapping) and field not in _REFORMATTED:
        for key, item in value.items():
            yield from _iter_texts(item, key)
    elif isinstance(value, list | tuple):
        for item in value:
            yield from _iter_texts(item)
