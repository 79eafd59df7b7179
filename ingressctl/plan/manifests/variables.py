"""Find and substitute ``${VAR}``, as used by envsubst and by Flux's ``postBuild``."""

import re
from collections.abc import Iterator, Mapping
from fnmatch import fnmatchcase
from typing import Any

import msgspec

from ingressctl.api.kserve.rollout_plans import PLACEHOLDERS
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION
from ingressctl.api.records import Record

VARIABLE = re.compile(
    r"(?<!\$)\$\{(?P<length>#)?(?P<name>[A-Za-z_]\w*)"
    r"(?P<operator>[:=/,^#%-](?:[^{}]|\{[^{}]*\})*)?\}",
    re.ASCII,
)
REMEDY = "define it in Flux's postBuild, which -R applies, or substitute it first with envsubst"

_PLACEHOLDERS = frozenset(f"${{{name}}}" for name in PLACEHOLDERS)
_IDENTITY_FIELDS = (("metadata", "name"), ("metadata", "namespace"))
_OTHER_VARIABLE = re.compile(r"\$\w+|\$\(\w+\)|<[\w -]+>|%\w+%|@\w+@|__\w+__", re.ASCII)
"""A placeholder for envsubst, kustomize or sed. Outside a name, it may be plain text."""
_DEFAULT = re.compile(r":?[=-](.*)", re.DOTALL)
_REPLACEMENT = re.compile(r"/([/#%]?)([^/]+)/?(.*)")
_SUBSTRING = re.compile(r": *(-?\d{1,9})(?:: *(-?\d{1,9}))?")
_TRIM = re.compile(r"(##?|%%?)(.+)")
_NUMBER = re.compile(r"0|[1-9][0-9]{0,17}")
_NAME_LIKE = re.compile(r"domain|host|name", re.IGNORECASE)
_EXPANDED_AT_RUN_TIME = frozenset(("args", "command", "env", "_example", "status"))
_ROUTING_ANNOTATION = re.compile(r"(?:kserve\.io|knative\.dev|ingressctl\.dev)/")


class Substitution(Record):
    """The known values. `is_partial` means that a Secret or another repository has more."""

    values: Mapping[str, str]
    is_partial: bool = False
    assumed: dict[str, str] = msgspec.field(default_factory=dict)
    """The placeholders used so far for variables whose value is unknown."""

    def apply(self, value: Any) -> Any:
        """Return a copy of a YAML value with the variables replaced."""
        if isinstance(value, dict):
            return {self._expand(key): self.apply(item) for key, item in value.items()}
        if isinstance(value, list):
            return [self.apply(item) for item in value]
        if not isinstance(value, str) or "${" not in value:
            return value
        text = self._expand(value)
        # Flux substitutes in the YAML text, so a variable alone can become a number or a Boolean.
        if VARIABLE.fullmatch(value) and _NUMBER.fullmatch(text):
            return int(text)
        if value.startswith("${") and len(text) > 1 and text[0] == text[-1] == '"':
            return text[1:-1]
        return {"true": True, "false": False}.get(text, text)

    def _expand(self, text: str) -> str:
        return VARIABLE.sub(self._resolve, text)

    def _resolve(self, match: re.Match[str]) -> str:
        name, operator = match["name"], self._expand(match["operator"] or "")
        value = self.values.get(name)
        if not value and (default := _DEFAULT.fullmatch(operator)):
            return default[1].strip("\"'")
        if value is None:
            may_be_number = match[0] == match.string and not _NAME_LIKE.search(name)
            if may_be_number or not self.is_partial:
                return match[0]
            return self.assumed.setdefault(name, name.lower().strip("_").replace("_", "-"))
        if match["length"]:
            return str(len(value))
        result = _apply_operator(value, operator)
        return match[0] if result is None else result


def _apply_operator(value: str, operator: str) -> str | None:
    """Return the result of one of Flux's string functions, or None if it has no such function."""
    if not operator or _DEFAULT.fullmatch(operator):
        return value
    if operator in (",", ",,", "^", "^^"):
        end = len(value) if operator[1:] else 1
        return (value[:end].lower() if "," in operator else value[:end].upper()) + value[end:]
    if found := _SUBSTRING.fullmatch(operator):
        return value[int(found[1]) :][: int(found[2]) if found[2] else None]
    if found := _TRIM.fullmatch(operator):
        return _trim(value, found[1], found[2])
    found = _REPLACEMENT.fullmatch(operator)
    return _replace(value, *found.groups()) if found else None


def _trim(value: str, mode: str, pattern: str) -> str:
    sizes = range(1, len(value) + 1)
    for size in reversed(sizes) if mode[1:] else sizes:
        part, rest = (value[:size], value[size:]) if "#" in mode else (value[-size:], value[:-size])
        if fnmatchcase(part, pattern):
            return rest
    return value


def _replace(value: str, mode: str, old: str, new: str) -> str:
    if mode == "#":
        return new + value.removeprefix(old) if value.startswith(old) else value
    if mode == "%":
        return value.removesuffix(old) + new if value.endswith(old) else value
    return value.replace(old, new, -1 if mode else 1)


def iter_all(
    value: Any, path: tuple[str | int, ...] = ()
) -> Iterator[tuple[tuple[str | int, ...], str]]:
    """Yield every variable with its field. Flux also substitutes those meant for a shell."""
    if isinstance(value, str):
        yield from ((path, match[0]) for match in VARIABLE.finditer(value))
    elif isinstance(value, dict | list):
        for key, item in value.items() if isinstance(value, dict) else enumerate(value):
            yield from iter_all(item, (*path, key))


def find_placeholder(annotations: Mapping[str, str]) -> str:
    """Return a placeholder of the rollout plan that is not escaped from substitution, or ""."""
    found = (match[0] for match in VARIABLE.finditer(annotations.get(PLAN_ANNOTATION) or ""))
    return next((variable for variable in found if variable in _PLACEHOLDERS), "")


def iter_unsubstituted(
    value: Any, path: tuple[str | int, ...] = ()
) -> Iterator[tuple[tuple[str | int, ...], str]]:
    """Yield each variable with its field, except where a shell or another controller expands it."""
    if isinstance(value, str):
        if "${" in value:
            filled = _PLACEHOLDERS if path[-1:] == (PLAN_ANNOTATION,) else ()
            found = (match[0] for match in VARIABLE.finditer(value))
            yield from ((path, variable) for variable in found if variable not in filled)
        elif path in _IDENTITY_FIELDS:
            yield from ((path, match[0]) for match in _OTHER_VARIABLE.finditer(value))
    elif isinstance(value, list):
        for index, item in enumerate(value):
            yield from iter_unsubstituted(item, (*path, index))
    elif isinstance(value, dict):
        is_annotations = path[-1:] == ("annotations",)
        for key, item in value.items():
            if key in _EXPANDED_AT_RUN_TIME or (
                is_annotations and not _ROUTING_ANNOTATION.search(key)
            ):
                continue
            yield from iter_unsubstituted(key, path)
            yield from iter_unsubstituted(item, (*path, key))
