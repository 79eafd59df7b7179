"""Go text/template support for the domain and path templates in ConfigMaps.

Templates run in gotpl's sandbox, so they cannot read files, and a `Budget` bounds their work. Field
names are checked after parsing, because Go fails on an unknown field while gotpl prints ``<no
value>``. Templates that only substitute fields, as nearly all do, bypass the engine (0.4 us instead
of 15 us).
"""

import re
from collections.abc import Iterable, Mapping
from functools import lru_cache
from typing import TYPE_CHECKING

from ingressctl.api.formats.go.budget import Budget, BudgetExceededError
from ingressctl.api.formats.go.gotemplate_types import MAX_SOURCE, TemplateError, Value
from ingressctl.api.records import Record

if TYPE_CHECKING:
    from ingressctl.api.formats.go.gotemplate_engine import Compiled

__all__ = [
    "MAX_SOURCE",
    "Template",
    "TemplateError",
    "UnknownFieldError",
    "Value",
    "find_missing_keys",
    "is_plain",
    "parse",
    "parse_within",
]

_PLAIN = re.compile(r"(?<!\{)\{\{ *\.(\w+) *\}\}")
"""An action with a single field. After three opening braces it is not a plain field."""


class UnknownFieldError(TemplateError):
    """A template refers to an unknown field. `chain` looks like ``.Nope``."""

    def __init__(self, chain: str, known: Iterable[str]) -> None:
        fields = ", ".join(sorted(known))
        super().__init__(f"can't evaluate field {chain}; the fields are {fields}")
        self.chain = chain


class Template(Record):
    """A parsed template whose fields are strings or string-to-string maps."""

    _parsed: Compiled | None
    _plain: tuple[str, ...]

    def render(self, values: Mapping[str, Value]) -> str:
        """Render the template with a budget of its own. `values` must have every declared field.

        Raises TemplateError where execution would fail in Go, or if it takes too many steps.
        """
        try:
            return self.render_within(None, values)
        except BudgetExceededError as error:
            raise TemplateError(str(error)) from None

    def render_within(self, budget: Budget | None, values: Mapping[str, Value]) -> str:
        """Render with a shared budget. Raises TemplateError or BudgetExceededError."""
        if self._parsed is None:
            parts = list(self._plain)
            parts[1::2] = [str(values[name]) for name in parts[1::2]]
            if budget is not None:
                budget.spend(len(parts) + sum(map(len, parts[1::2])) // 4)
            return "".join(parts)
        from ingressctl.api.formats.go import gotemplate_engine  # noqa: PLC0415 - slow to import

        return gotemplate_engine.render(self._parsed, values, budget or Budget())

    def find_missing_keys(self, values: Mapping[str, Value]) -> tuple[str, ...]:
        """Return the map keys, such as ``.Labels.team``, that are used but not in `values`."""
        missing: dict[str, None] = {}
        for chain in () if self._parsed is None else self._parsed.chains:
            present = values.get(chain[0])
            if len(chain) == 2 and isinstance(present, Mapping) and chain[1] not in present:
                missing[f".{chain[0]}.{chain[1]}"] = None
        return tuple(missing)


@lru_cache(maxsize=512)
def parse(source: str, strings: frozenset[str], maps: frozenset[str] = frozenset()) -> Template:
    """Parse a template from the configuration, which may use the given string and map fields.

    Raises TemplateError on a syntax error or an unknown field.
    """
    try:
        return parse_within(Budget(), source, strings, maps)
    except BudgetExceededError as error:
        raise TemplateError(str(error)) from None


def parse_within(
    budget: Budget, source: str, strings: frozenset[str], maps: frozenset[str]
) -> Template:
    """Parse a template from a user's object. Raises TemplateError or BudgetExceededError."""
    plain = _split_fields(source)
    if plain and strings.issuperset(plain[1::2]):
        return Template(None, plain)
    from ingressctl.api.formats.go import gotemplate_engine  # noqa: PLC0415 - slow to import

    parsed = gotemplate_engine.compile_template(source, budget)
    for chain in parsed.chains:
        _check_chain(chain, strings, maps)
    return Template(parsed, ())


def is_plain(source: str) -> bool:
    """Return whether the template has only text and plain fields, and so always parses."""
    parts = _split_fields(source)
    return bool(parts) and all(name.isidentifier() for name in parts[1::2])


def _split_fields(source: str) -> tuple[str, ...]:
    """Return alternating text and field names, or () unless all actions are plain fields."""
    parts = tuple(_PLAIN.split(source))
    simple = len(source) <= MAX_SOURCE and not any("{{" in text for text in parts[::2])
    return parts if simple else ()


def _check_chain(chain: tuple[str, ...], strings: frozenset[str], maps: frozenset[str]) -> None:
    root, deeper = chain[0], chain[1:]
    if root in strings and not deeper:
        return
    if root in maps and len(deeper) <= 1:
        return
    raise UnknownFieldError(f".{'.'.join(chain)}", strings | maps)


def find_missing_keys(source: str, values: Mapping[str, Value]) -> tuple[str, ...]:
    """Return the map keys, such as ``.Labels.team``, that are used but not in `values`."""
    strings = frozenset(name for name, value in values.items() if isinstance(value, str))
    try:
        return parse(source, strings, frozenset(values) - strings).find_missing_keys(values)
    except TemplateError:
        return ()
