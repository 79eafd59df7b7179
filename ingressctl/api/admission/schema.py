"""Schema validation: wrong types and missing fields, worded like the API server.

The other rules run only on objects that pass, so they can rely on field types.
"""

import json
from collections.abc import Iterable
from typing import Any

from pydantic import BaseModel, ValidationError
from pydantic_core import ErrorDetails

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.formats.messages import pydantic_errors, type_advice
from ingressctl.api.kserve.inferenceservices import FRAMEWORKS
from ingressctl.api.refs import Raw
from ingressctl.api.refusals import FieldError, take_errors

_EXPECTED_TYPES = {
    "string_type": "string",
    "int_type": "integer",
    "int_from_float": "integer",
    "bool_type": "boolean",
    "list_type": "array",
    "dict_type": "object",
    "model_type": "object",
}
_SCALAR_ADVICE = {
    "string": type_advice.suggest_string,
    "integer": type_advice.suggest_integer,
    "boolean": type_advice.suggest_boolean,
}


def parse[M: BaseModel](model: type[M], obj: Raw) -> tuple[M | None, tuple[FieldError, ...]]:
    """Return the parsed object, or None and all schema errors."""
    try:
        return model.model_validate(obj), ()
    except ValidationError as error:
        title = _describe_object(obj)
        return None, take_errors(
            _to_refusal(detail, title) for detail in error.errors(include_url=False)
        )


def _describe_object(obj: Raw) -> str:
    name = get_mapping(obj, "metadata").get("name", "")
    group = str(obj.get("apiVersion")).partition("/")[0]
    return f'{obj.get("kind")}.{group} "{name}"'


def format_field_path(parts: Iterable[int | str]) -> str:
    """Format ``("spec", "canary", 0)`` as ``spec.canary[0]``."""
    path = ""
    for part in parts:
        path += f"[{part}]" if isinstance(part, int) else f".{part}"
    return path.removeprefix(".")


def _to_refusal(detail: ErrorDetails, title: str) -> FieldError:
    path = format_field_path(detail["loc"])
    text, remedy = _describe_error(detail, path)
    return FieldError(f"{title} is invalid: {path}: {text}", path, remedy)


def _describe_error(detail: ErrorDetails, path: str) -> tuple[str, str]:
    kind, value = detail["type"], detail["input"]
    if kind == "missing":
        return "Required value", f"set {path}"
    if kind in _EXPECTED_TYPES:
        from ingressctl.api.admission.graphs import hints  # noqa: PLC0415 - few inputs have errors

        expected, found = _EXPECTED_TYPES[kind], _get_json_type(value)
        text = f'Invalid value: "{found}": {path} in body must be of type {expected}: "{found}"'
        return text, hints.suggest_fix(path, value) or _suggest_type(expected, path, value)
    if kind == "greater_than_equal":
        minimum = detail["ctx"]["ge"]
        text = (
            f"Invalid value: {value}: {path} in body should be greater than or equal to {minimum}"
        )
        return text, f"use {minimum} or more"
    if kind == "literal_error":
        supported = detail["ctx"]["expected"].replace("'", '"').replace(" or ", ", ")
        return f"Unsupported value: {_format_value(value)}: supported values: {supported}", (
            f"use one of {supported}"
        )
    return (
        f"Invalid value: {_format_value(value)}: {pydantic_errors.get_message(detail)}",
        "correct the field",
    )


def _suggest_type(expected: str, path: str, value: Any) -> str:
    if expected in _SCALAR_ADVICE:
        return _SCALAR_ADVICE[expected](value)
    return _suggest_mapping(path, value) if expected == "object" else "use a list"


def _suggest_mapping(path: str, value: Any) -> str:
    """Suggest the expected mapping, reusing the string that the user gave instead."""
    field = path.rpartition(".")[2].partition("[")[0]
    word = value if isinstance(value, str) and value else ""
    if field == "modelFormat":
        return f"use modelFormat: {{name: {word or 'sklearn'}}}"
    if field == "model":
        return "use model: {modelFormat: {name: sklearn}, storageUri: ...}"
    if field in FRAMEWORKS:
        return f"use {field}: {{storageUri: {word or '...'}}}"
    return f"use a mapping: {field}: {{...: ...}}"


def _format_value(value: Any) -> str:
    return json.dumps(value, default=str)


def _get_json_type(value: object) -> str:
    names: tuple[tuple[type, str], ...] = (
        (bool, "boolean"),
        (str, "string"),
        (int, "integer"),
        (float, "number"),
        (dict, "object"),
        (list, "array"),
    )
    if value is None:
        return "null"
    return next((name for kind, name in names if isinstance(value, kind)), type(value).__name__)
