r"""Evaluate RE2 regular expressions, as used by Envoy.

Syntax that differs (``\z``, ``\Q``, POSIX classes, inline flags) is translated, and syntax that RE2
lacks (lookaround, backreferences) is rejected. google-re2 is not used because it has no wheel for
musl, and would need a compiler on Alpine.

Most patterns run on Python's `re`. Those with Unicode classes (``\pL``) or a risk of heavy
backtracking (``(a+)+``) run on the `regex` package, which supports a timeout: a match that takes
more than 0.25 s is reported as an error. The router's header patterns allow neither kind.
"""

from __future__ import annotations

import re
import warnings
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import lru_cache, partial
from typing import Any

MAX_REPEAT = 1000
MAX_LENGTH = 10_000
MAX_COST = 10**9
"""The value at which backtracking estimates saturate."""
MATCH_TIMEOUT_SECONDS = 0.25

_MAX_FLAG_CHANGES = 4
"""The limit for one group, each of whose alternatives repeats all of its flags."""
_MAX_UNTIMED_COST = 100_000
_MAX_UNROLLED_SIZE = 50_000
"""`regex` unrolls repetitions while compiling, which the match timeout does not cover."""
_LENGTH_STEP = 256
"""Text lengths are rounded up to a multiple of this, so that the choice of engine is cached."""

_POSIX = {
    "alnum": "0-9A-Za-z",
    "alpha": "A-Za-z",
    "ascii": r"\x00-\x7F",
    "blank": r"\t ",
    "cntrl": r"\x00-\x1F\x7F",
    "digit": "0-9",
    "graph": "!-~",
    "lower": "a-z",
    "print": " -~",
    "punct": r"!-/:-@\[-`{-~",
    "space": r"\t\n\v\f\r ",
    "upper": "A-Z",
    "word": "0-9A-Za-z_",
    "xdigit": "0-9A-Fa-f",
}
_QUANTIFIER = re.compile(r"[*+?]|\{(?P<low>\d+)(?P<comma>,(?P<high>\d*))?\}")
_FLAGS = re.compile(r"\(\?(?P<on>[ims]*)(?:-(?P<off>[ims]+))?(?P<end>[:)])")
_NAMED = re.compile(r"\(\?P?<(?P<name>\w+)>")
_PERL_CLASSES = {"d": _POSIX["digit"], "s": _POSIX["space"], "w": _POSIX["word"]}
_UNICODE_CLASS = re.compile(r"\\[pP](?:(?P<letter>[A-Z])|\{(?P<caret>\^?)(?P<name>[A-Z]\w*)\})")
_LITERAL_START = re.compile(r"(\(\?i\))?\^?((?:[A-Za-z0-9/_-]|\\[./-])+)(?![*+?{])")
_LOOKS_BACK = re.compile(r"[|^]|\\[AbB]")
"""Syntax whose meaning may depend on what precedes it."""
_HEXADECIMAL = re.compile(r"\\x\{(?P<digits>[0-9A-Fa-f]{1,6})\}")


class PatternError(ValueError):
    """A pattern is invalid in RE2 or cannot be evaluated by this module."""


class _NeedsRegexError(PatternError):
    """A pattern uses a feature that only the `regex` package can evaluate."""


@lru_cache(maxsize=8192)
def compile_pattern(pattern: str) -> re.Pattern[str]:
    """Compile a pattern for `re`, rejecting nested repetition and Unicode classes.

    Matching has no timeout, so check `estimate_backtracking` first. Raises PatternError.
    """
    return _compile_untimed(pattern, _Translator(pattern).run())


def _compile_untimed(pattern: str, translated: str) -> re.Pattern[str]:
    try:
        with warnings.catch_warnings():
            warnings.simplefilter("ignore")
            return re.compile(translated, re.ASCII)
    except (re.error, OverflowError, RecursionError) as error:
        raise PatternError(f"{pattern!r} is not a valid regular expression: {error}") from None


@lru_cache(maxsize=8192)
def estimate_backtracking(pattern: str, length: int) -> int:
    """Return an upper bound on the match attempts for a text of this length.

    The result is at most MAX_COST. Raises PatternError.
    """
    compile_pattern(pattern)
    translator = _Translator(pattern, length)
    translator.run()
    return translator.groups[0].get_total_cost()


@lru_cache(maxsize=8192)
def find_error(pattern: str) -> str:
    """Return the reason a pattern cannot be used, or "" if it can."""
    try:
        _get_matcher(pattern, "")
    except PatternError as error:
        return str(error)
    return ""


def full_match(pattern: str, text: str) -> bool:
    """Return whether the pattern matches the whole text. Raises PatternError."""
    split = _split_literal(pattern) if len(text) < _LENGTH_STEP and text.isascii() else None
    if split is None:
        return _get_matcher(pattern, text).fullmatch(text) is not None
    literal, ignores_case, rest = split
    has_literal = (text.lower() if ignores_case else text).startswith(literal)
    return has_literal and rest.fullmatch(text, len(literal)) is not None


@lru_cache(maxsize=8192)
def _split_literal(pattern: str) -> tuple[str, bool, re.Pattern[str]] | None:
    """Return a pattern's leading text, whether its case is ignored, and the compiled rest.

    Generated patterns differ only in a leading host or path, so they share one compiled rest.
    """
    start = _LITERAL_START.match(pattern) if len(pattern) <= MAX_LENGTH else None
    if start is None or _LOOKS_BACK.search(pattern, start.end()):
        return None
    flag, literal = start[1] or "", start[2].replace("\\", "")
    try:
        rest = _get_matcher(flag + pattern[start.end() :], "")
    except PatternError:
        return None
    if isinstance(rest, _TimedPattern):
        return None
    return literal.lower() if flag else literal, bool(flag), rest


def search(pattern: str, text: str) -> bool:
    """Return whether the pattern matches any part of the text. Raises PatternError."""
    return _get_matcher(pattern, text).search(text) is not None


def replace_all(pattern: str, replacement: str, text: str) -> str:
    """Replace every match as Envoy's regex rewrite does. Raises PatternError."""
    template = re.sub(r"\\0", r"\\g<0>", replacement)
    try:
        return _get_matcher(pattern, text).sub(template, text)
    except (re.error, IndexError) as error:
        raise PatternError(f"{replacement!r} is not valid for {pattern!r}: {error}") from None


def _get_matcher(pattern: str, text: str) -> re.Pattern[str] | _TimedPattern:
    return _choose_engine(pattern, (len(text) // _LENGTH_STEP + 1) * _LENGTH_STEP)


@lru_cache(maxsize=8192)
def _choose_engine(pattern: str, length: int) -> re.Pattern[str] | _TimedPattern:
    """Compile for `re` if it is certain to finish quickly on a text of this length."""
    translator = _Translator(pattern, length)
    try:
        compiled = _compile_untimed(pattern, translator.run())
    except _NeedsRegexError:
        return _TimedPattern(pattern)
    is_cheap = translator.groups[0].get_total_cost() <= _MAX_UNTIMED_COST
    return compiled if is_cheap else _TimedPattern(pattern)


class _TimedPattern:
    """A pattern compiled by `regex`. An operation that times out raises PatternError."""

    def __init__(self, pattern: str) -> None:
        import regex  # noqa: PLC0415 - rarely needed

        self._pattern = pattern
        self._error: type[Exception] = regex.error
        translator = _RegexTranslator(pattern)
        translated = translator.run()
        if translator.groups[0].unrolled_size > _MAX_UNROLLED_SIZE:
            raise PatternError(f"{pattern!r} is too large; use smaller repetition counts")
        try:
            # V1 allows nested classes, and (?-f) selects RE2's simple case folding.
            compiled = regex.compile(f"(?-f){translated}", regex.V1)
        except (regex.error, OverflowError, RecursionError) as error:
            raise PatternError(f"{pattern!r} is not a valid regular expression: {error}") from None
        self.fullmatch = partial(self._run, compiled.fullmatch)
        self.search = partial(self._run, compiled.search)
        self.sub: Callable[[str, str], str] = partial(self._run, compiled.sub)

    def _run(self, operation: Callable[..., Any], *arguments: str) -> Any:
        try:
            return operation(*arguments, timeout=MATCH_TIMEOUT_SECONDS)
        except (TimeoutError, MemoryError):
            raise PatternError(
                f"{self._pattern!r} takes too long to evaluate; simplify its repetitions"
            ) from None
        except self._error as error:  # an invalid replacement
            raise re.error(str(error)) from None


@dataclass(slots=True)
class _Group:
    """State of an open group: inline flags, repetition and backtracking cost."""

    wrappers: list[str] = field(default_factory=list)
    loops: int = 0
    required_atoms: int = 0
    repeats: bool = False
    branch_cost: int = 1
    earlier_cost: int = 0
    unrolled_size: int = 0

    def get_total_cost(self) -> int:
        return min(self.branch_cost + self.earlier_cost, MAX_COST)

    def end_branch(self) -> None:
        self.repeats = self.repeats or (self.loops > 0 and self.required_atoms == 0)
        self.loops = self.required_atoms = 0
        self.earlier_cost, self.branch_cost = self.get_total_cost(), 1


class _Translator:
    """Single-pass translator from RE2 syntax to the syntax of `re`."""

    allows_nested_repetition = False

    def __init__(self, pattern: str, length: int = MAX_LENGTH) -> None:
        self.pattern = pattern
        self.length = length
        self.position = 0
        self.out: list[str] = []
        self.groups = [_Group()]

    def run(self) -> str:
        if len(self.pattern) > MAX_LENGTH:
            raise PatternError(f"a pattern of {len(self.pattern)} characters is too long")
        while self.position < len(self.pattern):
            self._read_token()
        self._close_wrappers()
        return "".join(self.out)

    def _read_token(self) -> None:
        char = self.pattern[self.position]
        if char == "(":
            self._open()
        elif char == ")":
            self._close()
        elif char == "|":
            self._start_branch()
        elif char == "[":
            self._emit_atom(self._read_class())
        elif char == "\\":
            self._emit_escape()
        elif char == "$":
            self._take(1, r"\Z")
        elif char == "^":
            self._take(1, "^")
        else:
            self._emit_atom(self._read_literal(char))

    def _take(self, length: int, text: str) -> None:
        self.position += length
        self.groups[-1].unrolled_size += 1
        self.out.append(text)

    def _read_literal(self, char: str) -> str:
        if char in "*+?":
            raise PatternError(f"{self.pattern!r} has nothing to repeat before {char}")
        self.position += 1
        return char if char == "." or char.isalnum() else re.escape(char)

    def _emit_atom(self, text: str, *, repeats: bool = False, cost: int = 1, size: int = 0) -> None:
        """Emit an atom and the quantifier that follows it."""
        self.out.append(text)
        match = _QUANTIFIER.match(self.pattern, self.position)
        group = self.groups[-1]
        group.unrolled_size += (size + len(text)) * (_get_min_count(match) + 1 if match else 1)
        if match is None:
            group.loops += repeats
            group.required_atoms += not repeats
            group.branch_cost = min(group.branch_cost * cost, MAX_COST)
            return
        group.branch_cost = min(group.branch_cost * self._estimate_cost(match, cost), MAX_COST)
        self.position = match.end()
        unbounded = self._quantify(match)
        if unbounded and repeats and not self.allows_nested_repetition:
            raise _NeedsRegexError(
                f"{self.pattern!r} has nested repetition, which is not supported"
            )
        optional = match[0] == "?" or match["low"] == "0"
        group.loops += unbounded or repeats
        group.required_atoms += not (unbounded or repeats or optional)

    def _estimate_cost(self, match: re.Match[str], cost: int) -> int:
        """Return the backtracking cost of a quantified atom."""
        low = _get_min_count(match)
        high = 1 if match[0] == "?" else self.length
        if match["low"] and (match["high"] or not match["comma"]):
            high = int(match["high"] or low)
        times = min(high - low, self.length) + 1
        return times if cost == 1 else min(times * cost ** min(high, 30), MAX_COST)

    def _quantify(self, match: re.Match[str]) -> bool:
        """Emit a quantifier and return whether it is unbounded."""
        if max(int(match["low"] or 0), int(match["high"] or 0)) > MAX_REPEAT:
            raise PatternError(f"{self.pattern!r} repeats more than {MAX_REPEAT} times")
        lazy = self.pattern[self.position : self.position + 1] == "?"
        self.position += lazy
        if _QUANTIFIER.match(self.pattern, self.position):
            raise PatternError(f"{self.pattern!r} has two repetition operators in a row")
        self.out.append(match[0] + "?" * lazy)
        return match[0] in ("*", "+") or (match["comma"] is not None and not match["high"])

    def _open(self) -> None:
        flags = _FLAGS.match(self.pattern, self.position)
        named = _NAMED.match(self.pattern, self.position)
        if flags is not None and flags["end"] == ")":
            wrapper = f"(?{flags['on']}{'-' if flags['off'] else ''}{flags['off'] or ''}:"
            if len(self.groups[-1].wrappers) == _MAX_FLAG_CHANGES:
                raise PatternError(f"{self.pattern!r} changes its flags too often")
            self.groups[-1].wrappers.append(wrapper)
            self._take(len(flags[0]), wrapper)
            return
        if flags is not None:
            self._take(len(flags[0]), flags[0])
        elif named is not None:
            self._take(len(named[0]), f"(?P<{named['name']}>")
        elif self.pattern.startswith("(?", self.position):
            syntax = self.pattern[self.position : self.position + 4]
            raise PatternError(f"{self.pattern!r} uses {syntax}, which RE2 does not support")
        else:
            self._take(1, "(")
        self.groups.append(_Group())

    def _close(self) -> None:
        if len(self.groups) == 1:
            raise PatternError(f"{self.pattern!r} closes a group that is not open")
        self._close_wrappers()
        group = self.groups.pop()
        group.end_branch()
        self.position += 1
        self._emit_atom(
            ")", repeats=group.repeats, cost=group.earlier_cost, size=group.unrolled_size
        )

    def _start_branch(self) -> None:
        """Start the next alternative. Inline flags carry over to it."""
        self._close_wrappers()
        self._take(1, "|")
        self.groups[-1].end_branch()
        self.out.extend(self.groups[-1].wrappers)

    def _close_wrappers(self) -> None:
        self.out.append(")" * len(self.groups[-1].wrappers))

    def _emit_escape(self) -> None:
        pair = self.pattern[self.position : self.position + 2]
        if pair == r"\Q":
            self._emit_quoted()
        elif pair in (r"\A", r"\b", r"\B", r"\z"):
            self._take(2, r"\Z" if pair == r"\z" else pair)
        else:
            self._emit_atom(self._read_escape())

    def _emit_quoted(self) -> None:
        end = self.pattern.find(r"\E", self.position)
        end = len(self.pattern) if end < 0 else end
        text = self.pattern[self.position + 2 : end]
        self.position = end + 2
        if text:
            self.out.append(re.escape(text[:-1]))
            self.groups[-1].required_atoms += len(text) - 1
            self.groups[-1].unrolled_size += len(text) - 1
            self._emit_atom(re.escape(text[-1]))

    def _read_escape(self) -> str:
        """Read an escape that is valid both inside and outside a character class."""
        hexadecimal = _HEXADECIMAL.match(self.pattern, self.position)
        if hexadecimal is not None:
            self.position = hexadecimal.end()
            return re.escape(chr(min(int(hexadecimal["digits"], 16), 0x10FFFF)))
        pair = self.pattern[self.position : self.position + 2]
        if pair[1:] in ("p", "P"):
            raise _NeedsRegexError(f"{self.pattern!r} uses {pair}, which is not supported")
        if pair[1:] in ("C", "Z") or pair[1:] in tuple("123456789"):
            raise PatternError(f"{self.pattern!r} uses {pair}, which is not supported")
        self.position += 2
        return pair

    def _read_class(self) -> str:
        """Read a character class, expanding POSIX names."""
        parts = ["["]
        self.position += 1
        if self.pattern.startswith("^", self.position):
            parts.append("^")
            self.position += 1
        first = self.position
        while self.position < len(self.pattern):
            char = self.pattern[self.position]
            if char == "]" and self.position > first:
                self.position += 1
                return "".join([*parts, "]"])
            parts.append(self._read_class_item(char))
        raise PatternError(f"{self.pattern!r} has a class without ]")

    def _read_class_item(self, char: str) -> str:
        posix = re.compile(r"\[:(\w+):\]").match(self.pattern, self.position)
        if posix is not None and posix[1] in _POSIX:
            self.position = posix.end()
            return _POSIX[posix[1]]
        if char == "\\":
            return self._read_escape()
        self.position += 1
        return "\\" + char if char in "[]&~|" else char


class _RegexTranslator(_Translator):
    r"""Translator to the syntax of `regex`. As in RE2, ``\d``, ``\w`` and ``\b`` stay ASCII."""

    allows_nested_repetition = True

    def _emit_escape(self) -> None:
        pair = self.pattern[self.position : self.position + 2]
        if pair in (r"\b", r"\B"):
            self._take(2, f"(?a:{pair})")
        else:
            super()._emit_escape()

    def _read_escape(self) -> str:
        if match := _UNICODE_CLASS.match(self.pattern, self.position):
            self.position = match.end()
            return _translate_unicode_class(match)
        letter = self.pattern[self.position + 1 : self.position + 2]
        if members := _PERL_CLASSES.get(letter.lower()):
            self.position += 2
            return f"[{'^' * letter.isupper()}{members}]"
        if letter.isalpha() and letter not in "afnrtvx":
            raise PatternError(f"{self.pattern!r} has the invalid escape \\{letter}")
        return super()._read_escape()

    def _read_class(self) -> str:
        """Read a character class, escaping ``--``, which `regex` reads as set difference."""
        text = re.sub(r"^(\[\^?)-", r"\1\\-", super()._read_class())
        return re.sub(r"(\\.)|--", lambda match: match[1] or r"-\-", text)


def _translate_unicode_class(match: re.Match[str]) -> str:
    """Translate a general category, a script or ``Any``; RE2 has no other properties."""
    name = match["letter"] or match["name"]
    if not re.fullmatch("Any|[CLMNPSZ][a-z]?", name):
        name = f"Script={name}"
    is_negated = match[0].startswith(r"\P") != bool(match["caret"])
    return rf"\{'P' if is_negated else 'p'}{{{name}}}"


def _get_min_count(quantifier: re.Match[str]) -> int:
    return 1 if quantifier[0] == "+" else int(quantifier["low"] or 0)
