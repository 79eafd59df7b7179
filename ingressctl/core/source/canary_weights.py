"""Parse the arguments of `canary set` into a complete traffic split."""

import re
from collections.abc import Collection, Mapping, Sequence

from ingressctl.core.source.canary_edits import CanaryError

REST = "rest"
_PERCENT = re.compile(r"([0-9]{1,3})%?")


def resolve_name(text: str, names: Collection[str]) -> str:
    """Resolve ``NAME``, ``@NAME`` or ``tag:NAME``; "" means the only one. Raises CanaryError."""
    name = text.removeprefix("@").removeprefix("tag:")
    if not text and len(names) == 1:
        return next(iter(names))
    if name not in names:
        problem = f"unknown canary {name!r}" if text else "there are several canaries"
        raise CanaryError(problem, f"name one of: {', '.join(names)}")
    return name


def resolve(
    words: Sequence[str], current: Mapping[str, int], stable: str, command: str
) -> dict[str, int]:
    """Return the new weights of the canaries that `words` name. Raises CanaryError.

    Other canaries keep their `current` weight, and `stable` takes the remainder unless it is named.
    `command` is the command line that a suggested correction starts with.
    """
    requested = _parse(words, current, stable)
    split: dict[str, int | None] = {**current, stable: None, **requested}
    if sum(weight is None for weight in split.values()) > 1:
        raise CanaryError(
            "only one variant can take the rest",
            f"give the others a number, including {stable}, which takes the rest by default",
        )
    fixed = {name: weight for name, weight in split.items() if weight is not None}
    total = sum(fixed.values())
    if total > 100 or (total < 100 and fixed == split):
        corrected = _correct(fixed, requested, stable)
        remedy = f"try: {command} {_format(corrected)}"
        if not corrected[stable] and requested.get(stable) != 0:
            remedy = f"keep the canaries' total below 100 to leave traffic for {stable}"
        raise CanaryError(f"the weights add up to {total}, not 100: {_format(fixed)}", remedy)
    return {name: fixed.get(name, 100 - total) for name in requested if name != stable}


def split_words(words: Sequence[str]) -> list[str]:
    """Return the weights in the arguments, each of which may be a comma-separated list."""
    return [part.strip() for text in words for part in text.split(",")]


def _parse(words: Sequence[str], canaries: Collection[str], stable: str) -> dict[str, int | None]:
    requested: dict[str, int | None] = {}
    for word in split_words(words):
        target, equals, value = word.rpartition("=")
        if not equals and word in (REST, f"@{stable}") and len(words) > 1:
            target, value = stable, REST
        match = _PERCENT.fullmatch(value)
        if value != REST and (match is None or int(match[1]) > 100):
            raise CanaryError(
                f"invalid weight {word!r}",
                f"use a whole number from 0 to 100, as in {next(iter(canaries))}=20",
            )
        name = resolve_name(target, (*canaries, stable) if target else canaries)
        if name in requested:
            raise CanaryError(f"{name} is given more than once", "give each variant one weight")
        requested[name] = int(match[1]) if match else None
    return requested


def _correct(split: Mapping[str, int], requested: Collection[str], stable: str) -> dict[str, int]:
    """Return a valid split that honors the requested weights in their order."""
    corrected: dict[str, int] = {}
    for name in dict.fromkeys((*requested, *split)):
        corrected[name] = min(split.get(name, 0), 100 - sum(corrected.values()))
    receiver = next(iter(split)) if list(requested) == [stable] else stable
    corrected[receiver] = corrected.get(receiver, 0) + 100 - sum(corrected.values())
    return corrected


def _format(split: Mapping[str, int]) -> str:
    return " ".join(f"{name}={weight}" for name, weight in split.items())
