"""Label selectors, as objects or in kubectl syntax: `a=b,c!=d,e,!f,g in (x,y),h notin (z)`."""

import re
from collections.abc import Callable, Mapping
from typing import Literal

import msgspec

from ingressctl.api.records import Record

_NAME = r"(?:[a-z0-9](?:[-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9](?:[-A-Za-z0-9_.]*[A-Za-z0-9])?"
_VALUE = r"(?:[A-Za-z0-9](?:[-A-Za-z0-9_.]*[A-Za-z0-9])?)?"
_TERM = (
    rf"\s*(?:!\s*(?P<absent>{_NAME})"
    rf"|(?P<key>{_NAME})"
    rf"(?:\s*(?P<sign>==|!=|=)\s*(?P<value>{_VALUE})"
    rf"|\s+(?P<word>in|notin)\s*\((?P<values>[^()]*)\))?)\s*(?:,|$)"
)


class InvalidSelectorError(ValueError):
    """The text is not a valid label selector."""


class Requirement(Record):
    """One term of a selector. If `values` is None, it tests only that the key exists.

    A negated term also matches when the key is absent.
    """

    key: str
    values: frozenset[str] | None
    negated: bool

    def matches(self, labels: Mapping[str, str]) -> bool:
        """Return whether the labels satisfy the term."""
        if self.values is None:
            return (self.key in labels) != self.negated
        return (labels.get(self.key) in self.values) != self.negated


class Selector(Record):
    """A set of requirements that must all match. An empty selector matches everything."""

    terms: tuple[Requirement, ...] = ()

    def selects(self, labels: Mapping[str, str]) -> bool:
        """Return whether the labels satisfy every requirement."""
        return all(term.matches(labels) for term in self.terms)


EVERYTHING = Selector()


class _Expression(msgspec.Struct, frozen=True):
    """An item of matchExpressions."""

    key: str
    operator: Literal["In", "NotIn", "Exists", "DoesNotExist"]
    values: frozenset[str] | None = None

    def __post_init__(self) -> None:
        if bool(self.values) != (self.operator in ("In", "NotIn")):
            raise ValueError("In and NotIn need values, and the other operators take none")


class LabelSelector(msgspec.Struct, frozen=True, rename="camel", forbid_unknown_fields=True):
    """Kubernetes' LabelSelector, which `msgspec.convert` validates."""

    match_labels: dict[str, str] | None = None
    match_expressions: tuple[_Expression, ...] | None = None

    def compile(self) -> Selector:
        """Return the equivalent selector."""
        labels = (
            Requirement(key, frozenset({value}), negated=False)
            for key, value in (self.match_labels or {}).items()
        )
        expressions = (
            Requirement(item.key, item.values or None, item.operator in ("NotIn", "DoesNotExist"))
            for item in self.match_expressions or ()
        )
        return Selector((*labels, *expressions))


def match(
    selector: object, labels: Mapping[str, str], is_absent: Callable[[str], bool]
) -> bool | None:
    """Evaluate a LabelSelector. Return None if it is invalid, or depends on an unknown label.

    `is_absent` returns whether a key that `labels` lacks is known to be absent.
    """
    try:
        terms = msgspec.convert(selector or {}, LabelSelector).compile().terms
    except msgspec.ValidationError:
        return None
    known = [term for term in terms if term.key in labels or is_absent(term.key)]
    if not all(term.matches(labels) for term in known):
        return False
    return True if len(known) == len(terms) else None


def parse(text: str) -> Selector:
    """Parse a label selector. Raises InvalidSelectorError."""
    terms, pos = [], 0
    while pos < len(text.rstrip()):
        found = re.compile(_TERM).match(text, pos)  # most commands parse no selector
        if found is None or found.end() == pos:
            raise InvalidSelectorError(f"{text!r} is not a valid label selector")
        terms.append(_parse_requirement(found))
        pos = found.end()
    if text.rstrip().endswith(","):
        raise InvalidSelectorError(f"{text!r} ends with a comma")
    return Selector(tuple(terms))


def _parse_requirement(found: re.Match[str]) -> Requirement:
    if found["absent"]:
        return Requirement(found["absent"], None, negated=True)
    if found["sign"]:
        return Requirement(found["key"], frozenset({found["value"]}), negated=found["sign"] == "!=")
    if found["word"]:
        values = frozenset(value.strip() for value in found["values"].split(","))
        return Requirement(found["key"], values, negated=found["word"] == "notin")
    return Requirement(found["key"], None, negated=False)


def convert(fields: object) -> Selector | None:
    """Return the selector of a LabelSelector's fields, or None if they are invalid."""
    try:
        return msgspec.convert(fields, LabelSelector).compile()
    except msgspec.ValidationError:
        return None
