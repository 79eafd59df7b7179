"""Validate the objects that a provider has generated, before any of them is written."""

import hashlib
from collections import OrderedDict
from collections.abc import Iterable
from typing import NamedTuple

import orjson

from ingressctl.api import limits
from ingressctl.api.refs import Raw, Ref, kind_of, ref_of
from ingressctl.api.refusals import FieldError
from ingressctl.api.schemas.acceptance import kinds, schema

_MAX_REMEMBERED = 4096
_valid_digests: OrderedDict[bytes, None] = OrderedDict()


class Rejection(NamedTuple):
    """An object, the component that would reject it, and its first error."""

    ref: Ref
    judge: str
    error: FieldError

    @property
    def exceeds_limit(self) -> bool:
        """Whether a field is only too large."""
        return schema.is_size_error(self.error)

    @property
    def reason(self) -> str:
        """The reason for the owner's condition."""
        return "RouteLimitExceeded" if self.exceeds_limit else "InvalidRoute"

    @property
    def message(self) -> str:
        """The message for the owner's condition and finding."""
        text = f"{self.ref}: {self.judge} would reject {self.error.message}; {self.error.remedy}"
        return limits.shorten(text)


def find_rejection(objects: Iterable[Raw]) -> Rejection | None:
    """Return the first error in the objects. A kind without a schema passes."""
    for obj in objects:
        kind = kind_of(obj)
        found = kinds.load_schema(kind) if kind in kinds.KINDS else None
        if found is None or _is_valid(obj, found.schema):
            continue
        # The cluster gets JSON, in which a plugin's enumeration or other subclass is a plain value.
        for error in schema.validate(orjson.loads(orjson.dumps(obj)), found.schema):
            return Rejection(ref_of(obj), found.judge, error)
    return None


def _is_valid(obj: Raw, expected: schema.Schema) -> bool:
    """Validate an object only once, because most reconciles generate the same ones again."""
    try:
        digest = hashlib.sha256(orjson.dumps(obj)).digest()
    except TypeError:
        return not schema.validate(obj, expected)
    if digest not in _valid_digests:
        if schema.validate(obj, expected):
            return False
        _valid_digests[digest] = None
        if len(_valid_digests) > _MAX_REMEMBERED:
            _valid_digests.popitem(last=False)
    return True
