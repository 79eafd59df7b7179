"""Edit the matches in the rules of an HTTPRoute, which need not have been validated yet."""

from collections.abc import Callable, Iterable, Iterator

from ingressctl.api.formats.mappings import get_text, list_items
from ingressctl.api.refs import Raw


def has_header(match: Raw, name: str) -> bool:
    """Return whether a match tests a header."""
    return bool(list_headers(match, name))


def list_headers(match: Raw, name: str) -> list[Raw]:
    """Return a match's conditions on a header."""
    headers = list_items(match, "headers")
    return [header for header in headers if str(header.get("name")).lower() == name.lower()]


def is_below(match: Raw, prefix: str) -> bool:
    """Return whether a match has a literal path that starts with all segments of a prefix."""
    is_literal = get_text(match, "path", "type") != "RegularExpression"
    return is_literal and f"{get_text(match, 'path', 'value')}/".startswith(f"{prefix}/")


def drop(rules: Iterable[Raw], is_dropped: Callable[[Raw], bool]) -> Iterator[Raw]:
    """Yield the rules without some matches. A rule that loses all its matches is left out."""
    for rule in rules:
        matches = list_items(rule, "matches")
        kept = [match for match in matches if not is_dropped(match)]
        if kept == matches:
            yield rule
        elif kept:
            yield {**rule, "matches": kept}


def replace_prefix(rules: Iterable[Raw], old: str, new: str) -> Iterator[Raw]:
    """Yield the rules with another prefix in the paths that are below `old`."""

    def move(match: Raw) -> Raw:
        if not is_below(match, old):
            return match
        value = new + match["path"]["value"].removeprefix(old)
        return {**match, "path": {**match["path"], "value": value}}

    for rule in rules:
        matches = list_items(rule, "matches")
        moved = list(map(move, matches))
        yield rule if moved == matches else {**rule, "matches": moved}
