"""Spelling suggestions, articles, short lists and whole-word searches, for messages and hints."""

import difflib
import re
from collections.abc import Iterable, Sequence

CUTOFF = 0.75
MAX_LENGTH = 256


def suggest(word: str, known: Iterable[str], cutoff: float = CUTOFF) -> str:
    """Return the most similar known word, ignoring case, or "" if none is close."""
    if len(word) > MAX_LENGTH:
        return ""
    lower = {name.lower(): name for name in sorted(known)}
    found = difflib.get_close_matches(word.lower(), lower, n=1, cutoff=cutoff)
    return lower[found[0]] if found else ""


_ENDINGS = (("", "s"), ("", "es"), ("y", "ies"))
"""The regular endings of a noun in the singular and in the plural."""


def find_other_number(word: str, known: Iterable[str]) -> str:
    """Return the known word that is the singular or the plural of `word`, or ""."""
    word, forms = word.lower(), set()
    for singular, plural in _ENDINGS:
        if word.endswith(singular):
            forms.add(word.removesuffix(singular) + plural)
        if word.endswith(plural):
            forms.add(word.removesuffix(plural) + singular)
    return min((name for name in known if name.lower() in forms), default="")


_VOWEL_SOUND = re.compile(r"[AEIOaeio]|[FHLMNRSX][A-Z]")
"""The start of ``InferenceService``, or of an abbreviation such as ``HTTPRoute``."""


def add_article(noun: str) -> str:
    """Return ``an InferenceService``, ``an HTTPRoute`` or ``a Gateway``."""
    return f"an {noun}" if _VOWEL_SOUND.match(noun) else f"a {noun}"


def format_list(items: Sequence[object], limit: int) -> str:
    """List the first `limit` items and count the others, as in ``a, b and 3 more``."""
    listed, rest = ", ".join(map(str, items[:limit])), len(items) - limit
    return f"{listed} and {rest} more" if rest > 0 else listed


def build_word_pattern(word: str) -> str:
    """Return a pattern that finds ``iris`` in ``blue-iris.demo``, but not in ``iris2``."""
    return rf"(?<![a-z0-9]){re.escape(word)}(?![a-z0-9])"
