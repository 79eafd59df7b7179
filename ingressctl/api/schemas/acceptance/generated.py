"""Validate the objects that a provider has generated, before any of them is written."""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

import orjson

from ingressctl.api import limits
from ingressctl.api.refs import Raw, kind_of, ref_of
from ingressctl.api.schemas.acceptance import kinds, schema


class Rejection(NamedTuple):
    """Why a cluster would reject an object, as the reason and message of a condition."""

    reason: str
    message: str


def find_rejection(objects: Iterable[Raw]) -> Rejection | None:
    """Return the first error in the objects. A kind without a schema passes."""
    for obj in objects:
        kind = kind_of(obj)
        found = kinds.load_schema(kind) if kind in kinds.KINDS else None
        if found is None or not schema.validate(obj, found.schema):
            continue
        # The cluster gets JSON, in which a plugin's enumeration or other subclass is a plain value.
        for error in schema.validate(orjson.loads(orjson.dumps(obj)), found.schema):
            reason = "RouteLimitExceeded" if schema.is_size_error(error) else "InvalidRoute"
            message = f"{ref_of(obj)}: {found.judge} would reject {error.message}; {error.remedy}"
            return Rejection(reason, limits.shorten(message))
    return None
