"""Find the annotation that a misspelled label or annotation key was meant to be."""

import re
from difflib import SequenceMatcher
from functools import lru_cache

from ingressctl.api.annotations import keys, registry
from ingressctl.api.annotations.registry import Annotation

MAX_KEY_LENGTH = 317
"""The longest key that Kubernetes accepts."""

_PROJECT = "ingressctl"
_DOMAIN = keys.PREFIX.removesuffix("/")
_WORD = re.compile(r"[A-Z]?[a-z0-9]+|[A-Z0-9]+(?![a-z])")
_SIMILAR_DOMAIN, _SIMILAR_NAME = 0.85, 0.8


@lru_cache(maxsize=4096)
def has_our_domain(key: str) -> bool:
    """Return whether a key has ingressctl's domain or a near miss, such as ``ingresctl.dev``.

    Other projects have keys such as ``rate-limit`` too, so the name alone proves nothing.
    """
    if key.startswith(keys.PREFIX):
        return True
    domain = _split(key)[0].lower() if len(key) <= MAX_KEY_LENGTH else ""
    return _is_similar(domain, _DOMAIN, _SIMILAR_DOMAIN) or any(
        label.startswith(_PROJECT) or _is_similar(label, _PROJECT, _SIMILAR_DOMAIN)
        for label in domain.replace("-", "").split(".")[:4]
    )


@lru_cache(maxsize=4096)
def find_meant(key: str) -> Annotation | None:
    """Return the annotation that a key with our domain is or resembles, or None."""
    if key in registry.BY_KEY:
        return registry.BY_KEY[key]
    if key in registry.INTERNAL_KEYS or len(key) > MAX_KEY_LENGTH:
        return None
    words = [word.lower() for word in _WORD.findall(_split(key)[1])]
    return _find_similar("".join(words)) or _find_in_words(words)


def find_variation(key: str) -> Annotation | None:
    """Return the access annotation from which a key differs too little to mean anything else.

    It may differ in case, punctuation, a plural and the top-level domain.
    """
    if not key.startswith(_PROJECT) or key in registry.BY_KEY:
        return None
    meant = _NAMES.get(_normalize(key.rpartition("/")[2]))
    return meant if meant and meant.access else None


def _split(key: str) -> tuple[str, str]:
    """Return the domain and the name, even if another character was typed for the slash."""
    if "/" in key:
        domain, _, name = key.partition("/")
        return domain, name
    domain, *rest = re.split(r"[._-]dev[._-]|[._-]", key, maxsplit=1)
    return (domain, rest[0]) if rest else ("", key)


def _find_similar(name: str) -> Annotation | None:
    name = _normalize(name)
    if name in _ALIASES:
        return _ALIASES[name]
    similar = [known for known in _NAMES if _is_similar(name, known, _SIMILAR_NAME)]
    best = max(similar, key=lambda known: SequenceMatcher(None, name, known).ratio(), default="")
    return _NAMES.get(best)


def _find_in_words(words: list[str]) -> Annotation | None:
    """Find a name among other words, as in ``require-api-key``. The longest match counts."""
    for length in (3, 2, 1):
        for start in range(min(len(words), 8) - length + 1):
            name = _normalize("".join(words[start : start + length]))
            # "key" alone is too common a word, as in cache-key.
            if name != "key" and (found := _NAMES.get(name) or _ALIASES.get(name)):
                return found
            if length == 2 and (found := _find_similar(name)) and found.access:
                return found
    return None


def _is_similar(text: str, known: str, cutoff: float) -> bool:
    if abs(len(text) - len(known)) > 4 or len(set(known) - set(text)) > 3:
        return False  # avoids most of the slow comparisons
    # Swapped letters make up too much of a short name for the ratio.
    return sorted(text) == sorted(known) or SequenceMatcher(None, text, known).ratio() >= cutoff


def _normalize(name: str) -> str:
    return name.lower().replace("-", "").replace("_", "").removesuffix("s")


_NAMES = {_normalize(key.removeprefix(keys.PREFIX)): item for key, item in registry.BY_KEY.items()}
_ALIASES = {
    _normalize(alias): annotation
    for annotation in registry.ANNOTATIONS
    for alias in annotation.aliases
}
