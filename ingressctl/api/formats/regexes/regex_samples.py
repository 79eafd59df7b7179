"""Derive example strings from the regular expressions in routes."""

import re
import string
from functools import lru_cache
from itertools import islice, product, takewhile
from re import _parser  # type: ignore[attr-defined]  # `re` has no public syntax tree
from typing import Any

MAX_SAMPLES = 24
_MAX_LENGTH = 2000
_ALPHABET = "x1X-" + string.ascii_letters + string.digits + string.punctuation + " "
_CATEGORIES = {"DIGIT": r"\d", "WORD": r"\w", "SPACE": r"\s"}
_RE2_SYNTAX = (
    (r"\\p(?:N|\{Nd?\})|\[:x?digit:\]", "1"),
    (r"\\p\{Lu\}|\[:upper:\]", "X"),
    (r"\\p(?:\w|\{\w+\})|\[:\w+:\]", "x"),
    (r"\\z|\(\?[imsU-]+\)", ""),
    (r"\(\?<\w+>", "("),
    (r"(\\[dswDSW])-", r"\1\\-"),
)
"""Substitutes for syntax that Python cannot parse."""


@lru_cache(maxsize=4096)
def list_samples(pattern: str) -> tuple[str, ...]:
    """Return strings that exercise the pattern's alternatives, ranges and repetitions."""
    for syntax, substitute in _RE2_SYNTAX:
        pattern = re.sub(syntax, substitute, pattern)
    return tuple(_expand(_parse(pattern)))


@lru_cache(maxsize=4096)
def get_literal_prefix(pattern: str) -> str:
    """Return text that every match starts with, ignoring case."""
    nodes = (node for node in _parse(pattern) if node[0].name != "AT")
    literals = takewhile(lambda node: node[0].name == "LITERAL", nodes)
    return "".join(chr(code) for _, code in literals)


def _parse(pattern: str) -> Any:
    try:
        return () if "[[:" in pattern else _parser.parse(pattern)
    except re.error, OverflowError, RecursionError:
        return ()


def _expand(nodes: Any) -> list[str]:
    """Vary one node at a time, so that every alternative appears, then add combinations."""
    choices = [_expand_node(operator.name, value) or [""] for operator, value in nodes]
    first = [options[0] for options in choices]
    varied = (
        (*first[:index], option, *first[index + 1 :])
        for index, options in enumerate(choices)
        for option in options[1:]
    )
    samples = map("".join, (first, *varied, *islice(product(*choices), MAX_SAMPLES)))
    return list(dict.fromkeys(samples))[: MAX_SAMPLES**2]


def _expand_node(operator: str, value: Any) -> list[str]:
    """Return the texts that stand for one node of the syntax tree."""
    match operator:
        case "LITERAL":
            return [chr(value)]
        case "ANY" | "NOT_LITERAL":
            return ["y" if value == ord("x") else "x"]
        case "IN":
            return _expand_class(value)
        case "BRANCH":
            return [text for branch in value[1] for text in _expand(branch)]
        case "SUBPATTERN":
            return _expand(value[-1])
        case "MAX_REPEAT" | "MIN_REPEAT":
            low, high, body = value
            texts = _expand(body)
            # Repeat each text as rarely as allowed, and then once more: a{2,} gives aa and aaa.
            repeats = [(text, low) for text in texts]
            longer = texts[:1] if low else texts
            repeats += ((text, min(high, low + 1)) for text in longer)
            return [text * count for text, count in repeats if len(text) * count <= _MAX_LENGTH]
    return []


def _expand_class(members: Any) -> list[str]:
    """Return a character for each member of a class, and both ends of a range."""
    if members[0][0].name == "NEGATE":
        excluded = "".join(map(_list_characters, members[1:]))
        return [char for char in _ALPHABET if char not in excluded][:1]
    characters: list[str] = []
    for operator, value in members:
        if operator.name == "RANGE":
            characters += map(chr, value)
        else:
            characters += _list_characters((operator, value))[:1]
    return characters


def _list_characters(member: Any) -> str:
    operator, value = member
    if operator.name == "LITERAL":
        return chr(value)
    if operator.name == "RANGE":
        return "".join(char for char in _ALPHABET if value[0] <= ord(char) <= value[1])
    category = _CATEGORIES[value.name.rpartition("_")[2]]
    return "".join(re.findall(category.upper() if "NOT" in value.name else category, _ALPHABET))
