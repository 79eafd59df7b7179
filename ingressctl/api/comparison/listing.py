"""Write differences with their values, for a user who may see the bodies."""

import json
import math
import re
from collections.abc import Mapping
from typing import Any

from ingressctl.api.comparison.field_pairs import MAX_DEPTH, Absent
from ingressctl.api.records import Record

_CREDENTIAL_HEADER = re.compile("auth|cookie|key|pass|secret|token")
_MIN_SECRET_LENGTH = 8
"""A shorter value of another header is not masked, as it could be part of any prediction."""


class Listing(Record):
    """The fields that locate a request, and the credentials that a server may have repeated."""

    location: Mapping[str, Any]
    secrets: tuple[str, ...] = ()
    max_entries: int | None = None
    """The maximum number of differences to list for one request. None means all."""

    def build_entry(self, path: str, old: Any, new: Any, distance: float | None) -> dict[str, Any]:
        """Return a difference as JSON. A side that lacks the field is left out."""
        fields = {"path": path, "stable": old, "canary": new, "distance": distance}
        present = {
            key: self.clean(item) for key, item in fields.items() if item is not Absent.VALUE
        }
        return {**self.location, **present}

    def clean(self, value: Any, depth: int = 0) -> Any:
        """Return a value without credentials, and without what standard JSON cannot express."""
        if depth > MAX_DEPTH:
            return "..."
        if isinstance(value, dict):
            return {self.clean(key): self.clean(item, depth + 1) for key, item in value.items()}
        if isinstance(value, list):
            return [self.clean(item, depth + 1) for item in value]
        if isinstance(value, float) and not math.isfinite(value):
            return json.dumps(value)
        if isinstance(value, str):
            for secret in self.secrets:
                value = value.replace(secret, "***")
            return value.encode(errors="backslashreplace").decode()
        return value


def list_secrets(headers: Mapping[str, str]) -> tuple[str, ...]:
    """Return the parts of header values, such as the key in ``Bearer KEY``, longest first."""
    secrets = []
    for name, value in headers.items():
        if name in ("accept", "content-type"):
            continue
        if _CREDENTIAL_HEADER.search(name):
            secrets.append(value.split()[-1])
        secrets += [part for part in re.split("[ ,;=]", value) if len(part) >= _MIN_SECRET_LENGTH]
    return tuple(sorted(secrets, key=len, reverse=True))
