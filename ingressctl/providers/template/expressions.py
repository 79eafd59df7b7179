"""Parse Boolean expressions of matchers, such as Traefik's ``Host(`a`) && !Path(`/b`)``."""

import re
from collections import deque
from typing import TypedDict

MAX_ALTERNATIVES = 256
MAX_TOKENS = 2048
MAX_DEPTH = 32

_STRING = r'`[^`]*`|"[^"\\]*"'
_TOKEN = re.compile(rf"\w+\s*\(\s*(?:(?:{_STRING})\s*(?:,\s*)?)*\)|&&|\|\||\w+|\S")


class Matcher(TypedDict):
    """A call with string arguments."""

    name: str
    args: list[str]
    negated: bool


Alternatives = list[list[Matcher]]
"""The expression is true if all matchers of any inner list are."""


def list_alternatives(expression: str) -> Alternatives:
    """Return the expression in disjunctive normal form. Raises ValueError."""
    tokens = deque(_TOKEN.findall(expression))
    if len(tokens) > MAX_TOKENS:
        raise ValueError(f"the expression has more than {MAX_TOKENS} parts")
    result = _parse_chain(tokens, "||", negated=False, depth=0)
    if tokens:
        raise ValueError(f"the expression has a stray {tokens[0]!r}")
    return result


def _parse_chain(tokens: deque[str], operator: str, *, negated: bool, depth: int) -> Alternatives:
    """Parse operands joined by `operator`. Negation swaps the meaning of && and ||."""

    def parse_operand() -> Alternatives:
        if operator == "||":
            return _parse_chain(tokens, "&&", negated=negated, depth=depth)
        return _parse_term(tokens, negated=negated, depth=depth)

    result = parse_operand()
    while tokens and tokens[0] == operator:
        tokens.popleft()
        operand = parse_operand()
        if (operator == "||") != negated:
            result += operand
        else:
            result = [left + right for left in result for right in operand]
        if len(result) > MAX_ALTERNATIVES:
            raise ValueError(f"the expression has more than {MAX_ALTERNATIVES} alternatives")
    return result


def _parse_term(tokens: deque[str], *, negated: bool, depth: int) -> Alternatives:
    if depth > MAX_DEPTH:
        raise ValueError(f"the expression is nested more than {MAX_DEPTH} levels deep")
    token = tokens.popleft() if tokens else ""
    if token == "!":
        return _parse_term(tokens, negated=not negated, depth=depth + 1)
    if token == "(":
        result = _parse_chain(tokens, "||", negated=negated, depth=depth + 1)
        if not tokens or tokens.popleft() != ")":
            raise ValueError("the expression lacks a closing parenthesis")
        return result
    name, _, arguments = token.partition("(")
    if not arguments:
        raise ValueError(f"the expression has {token!r} in place of a matcher")
    args = [text[1:-1] for text in re.findall(_STRING, arguments)]
    return [[Matcher(name=name.strip(), args=args, negated=negated)]]
