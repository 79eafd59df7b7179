"""List the changed fields of an object with their old and new values, for a reader."""

import re
from collections.abc import Iterator, Mapping
from typing import Any, Literal

from ingressctl.api.formats.messages import masking
from ingressctl.api.formats.messages.masking import MASK
from ingressctl.api.records import Record
from ingressctl.plan.manifests import yaml_writer
from ingressctl.plan.preview import diff
from ingressctl.plan.preview.diff import ABSENT, Change, FieldChange

SENSITIVE = "(sensitive value)"
MAX_VALUE_LENGTH = 300
MAX_BLOCK_FIELDS = 3
"""An added or removed block with more fields shows only those that name a model or a share."""

_KEY_FIELD = re.compile(
    r"(?:\.(?:storageUri|uri|image|storage\.path|model\.name|serviceName|serviceUrl"
    rf"|weight|percent|(?:canaryT|t)rafficPercent)|\[{masking.MODEL_VARIABLE}\]\.value)$"
)
"""Matches ``spec.predictor.model.storageUri`` and ``spec.canary[blue].trafficPercent``."""
_UNNAMED_ITEM = re.compile(r"\[[^\w].*\]")
"""A list item that only its whole content identifies, as in ``rules[{"path":"/"}]``."""
_MASKS = (MASK, f"{MASK} (before)", f"{MASK} (after)")


class FieldSummary(Record):
    """A changed field. `values` has the old and the new value, the only one, or none to show."""

    mark: Literal["+", "-", "~"]
    path: str
    values: tuple[str, ...] = ()

    @property
    def is_key_field(self) -> bool:
        """Whether the field names a model or its share of the traffic."""
        return bool(_KEY_FIELD.search(self.path))


def summarize(change: Change) -> list[FieldSummary]:
    """Return the changed fields in the order of the object. No value has a credential."""
    summaries = (item for field in _compare(change) for item in _summarize_field(field))
    return list(dict.fromkeys(summaries))


def list_replaced(change: Change) -> list[FieldSummary]:
    """Summarize the changed fields, with only the path for those that are added or removed."""
    return [_summarize_replacement(field) for field in _compare(change)]


def _compare(change: Change) -> Iterator[FieldChange]:
    return diff.compare_fields(*masking.mask_pair(change.before, change.after))


def _summarize_field(field: FieldChange) -> list[FieldSummary]:
    if field.old is ABSENT:
        return _summarize_block("+", field.path, field.new)
    if field.new is ABSENT:
        return _summarize_block("-", field.path, field.old)
    return [_summarize_replacement(field)]


def _summarize_replacement(field: FieldChange) -> FieldSummary:
    is_set = field.old is not ABSENT and field.new is not ABSENT
    values = _format_values(field.old, field.new) if is_set else ()
    return FieldSummary("~", _shorten_path(field.path), values)


def _summarize_block(mark: Literal["+", "-"], path: str, block: Any) -> list[FieldSummary]:
    """Describe a value that is added or removed as a whole, such as a canary."""
    fields = [
        FieldSummary(mark, _shorten_path(leaf_path), _format_values(value))
        for leaf_path, value in _iter_leaves(path, block)
    ]
    if len(fields) > MAX_BLOCK_FIELDS:
        fields = [field for field in fields if field.is_key_field]
    return fields or [FieldSummary(mark, _shorten_path(path))]


def _iter_leaves(path: str, value: Any) -> Iterator[tuple[str, Any]]:
    """Yield the path and value of each scalar, leaving out what the path already says."""
    if isinstance(value, Mapping):
        for key, item in value.items():
            is_identity = isinstance(item, str) and path.endswith(f"[{item}]")
            if not is_identity:
                yield from _iter_leaves(f"{path}.{key}", item)
    elif isinstance(value, list):
        for identity, item in diff.index_by_identity(value).items():
            yield from _iter_leaves(f"{path}[{identity}]", item)
    else:
        # The identity of a scalar in a list, such as an argument, is its value.
        yield path.removesuffix(f"[{value}]"), value


def _shorten_path(path: str) -> str:
    return _UNNAMED_ITEM.sub("[]", path)


def _format_values(*values: Any) -> tuple[str, ...]:
    """Format scalars as YAML does. Return nothing if one of the values fits on no line."""
    if all(value in _MASKS for value in values):
        return (SENSITIVE,)
    for value in values:
        text = str(value)
        if isinstance(value, Mapping | list) or "\n" in text or len(text) > MAX_VALUE_LENGTH:
            return ()
    return tuple(map(_format_scalar, values))


def _format_scalar(value: Any) -> str:
    """Leave a URI or an image without quotes, so that it reads as it does beside a backend."""
    if isinstance(value, str) and ("/" in value or ":" in value):
        return value
    return yaml_writer.dump(value).strip()
