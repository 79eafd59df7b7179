"""The base class for immutable records, and `replace`, which copies any immutable object.

Defining a frozen dataclass compiles six methods, which every command would do for all of our
records as it starts. A msgspec Struct gets the same methods from C.
"""

import annotationlib
import dataclasses
from functools import cache
from typing import TYPE_CHECKING, Any, dataclass_transform

import msgspec

__all__ = ["Record", "replace"]

if TYPE_CHECKING:
    # Type checkers verify the field names only for the standard library's function.
    from dataclasses import replace
else:

    def replace(value, /, **changes):
        """Return a copy of a record, value or dataclass with the given fields changed."""
        if isinstance(value, msgspec.Struct):
            return msgspec.structs.replace(value, **changes)
        return dataclasses.replace(value, **changes)


class _DataclassFields:
    """Describes a record's fields to the `dataclasses` module when it first asks."""

    def __get__(self, instance: object, owner: type[Record]) -> dict[str, Any]:
        return _describe_fields(owner)


@dataclass_transform(frozen_default=True, field_specifiers=(msgspec.field,))
class Record(msgspec.Struct, frozen=True):
    """An immutable record. The functions of `dataclasses`, such as `replace`, accept it."""

    if not TYPE_CHECKING:  # type checkers already treat a Struct as a dataclass
        __dataclass_fields__ = _DataclassFields()


@cache
def _describe_fields(record: type[Record]) -> dict[str, Any]:
    declared = annotationlib.get_annotations(record, format=annotationlib.Format.FORWARDREF)
    types = {name: declared.get(name, Any) for name in record.__struct_fields__}
    body = {"__annotations__": types, "__doc__": record.__doc__}
    copy: Any = dataclasses.dataclass(init=False, repr=False, eq=False)(type("Copy", (), body))
    fields = dataclasses.fields(copy)
    for field, default in zip(reversed(fields), reversed(record.__struct_defaults__), strict=False):
        field.default = dataclasses.MISSING if default is msgspec.NODEFAULT else default
    return {field.name: field for field in fields}
