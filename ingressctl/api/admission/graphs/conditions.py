"""Validation of step conditions, which are gjson paths that match if they exist.

A path that does not parse never matches. An all-matches query, a multipath or a literal always
matches. Inside a query, `&&` is part of the operand and not an operator.
"""

import re
from collections.abc import Iterator

from ingressctl.api.admission.graphs.locations import StepLocation
from ingressctl.api.refusals import FieldError
from ingressctl.api.switches import Switch

_BRACKETS = re.compile(r"^[\w.]*\w\[\d+\]")
"""A bracket index such as ``a[0]``, which gjson treats as part of the key."""
_COMPARES = re.compile(r"""[=!<>]=|[<>]\s*[-\d"']""")
_JOINED = re.compile(r"#\([^()\"=<>%]*[=<>%][^()\"]*\s(?:and|or)\s")
_TEXT = re.compile(r'''\\.|"(?:[^"\\]|\\.)*"''', re.DOTALL)
"""An escaped character or a quoted string."""


BARE_COMPARISON_MESSAGE = (
    "comparisons only work inside #(...); here the operator is read as part of a key"
)
CONDITION_HINT = (
    "use a path that exists only when the step should run, such as predictions.#(score>0.5)"
)


def validate(location: StepLocation) -> Iterator[FieldError]:
    """Reject a condition that is not a valid gjson path."""
    from ingressctl.api.formats import gjson  # noqa: PLC0415 - slow, and few inputs need it

    try:
        gjson.parse(location.step.condition)
    except gjson.InvalidConditionError as error:
        yield FieldError(
            f"{location} has a condition that is not a valid gjson path: {error}",
            f"{location.path}.condition",
            "use a path such as instances.0.kind or predictions.#(score>0.5)",
            Switch.GRAPH_SWITCH_DEFAULT,
        )


def find_misleading(location: StepLocation) -> Iterator[FieldError]:
    """Warn about a condition that does not test what it appears to test."""
    text = location.step.condition.strip()
    compares = bool(_COMPARES.search(_strip_brackets(text)))
    reason = BARE_COMPARISON_MESSAGE if compares else _explain_misleading(text)
    if reason:
        yield FieldError(
            f"{location} has the condition {location.step.condition!r}: {reason}",
            f"{location.path}.condition",
            f"use [@this].#({text})" if compares else CONDITION_HINT,
            Switch.GRAPH_WARNINGS,
        )


def _explain_misleading(text: str) -> str:
    if "&&" in text or "||" in text:
        return "&& and || are not supported; they are read as part of the value to compare with"
    if _BRACKETS.search(text) or text.startswith("$."):
        return "bracket indexes and $ are not supported; use the form instances.0.kind"
    if _JOINED.search(text):
        return (
            "'and' and 'or' are not supported; they are read as part of the value to compare with"
        )
    if text.endswith(")#"):
        return "it always matches, because the list of all matches exists even when empty"
    if text.startswith("{") and text.endswith("}"):
        return "it always matches, because a multipath object exists even when empty"
    if text.startswith("[") and text.endswith("]"):
        return "it always matches, because a multipath array exists even when empty"
    if text == "@this":
        return "it matches every request"
    return "a literal always matches" if text.startswith("!") else ""


def _strip_brackets(path: str) -> str:
    """Remove the bracketed parts of a path: queries, multipaths and modifier arguments."""
    depth, kept = 0, []
    for char in _TEXT.sub('"', path):
        depth -= char in ")}]"
        kept.append("" if depth else char)
        depth += char in "({["
    return "".join(kept)
