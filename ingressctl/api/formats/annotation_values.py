"""Parsers for the values of simple annotations. Each raises InvalidValueError."""

import re

_NAME = r"[A-Za-z0-9][A-Za-z0-9_-]{0,62}"
_NAME_HELP = "use up to 63 letters, digits, '-' or '_', starting with a letter or digit"
# Routes match on these headers, gateways remove them, or Istio ignores them in a header match.
_RESERVED_HEADERS = (
    "host|cookie|content-type|content-length|connection|te|transfer-encoding|upgrade|"
    "uri|scheme|method|authority"
)
_HEADER = re.compile(rf"(?!(?i:{_RESERVED_HEADERS})$){_NAME}")
_MIRROR_ENTRY = re.compile(r"\s*([^\s=]+)\s*(?:=\s*(100|[0-9]{1,2})\s*)?")


class InvalidValueError(ValueError):
    """An annotation's value is invalid. `remedy` says how to fix it."""

    def __init__(self, problem: str, remedy: str) -> None:
        super().__init__(problem)
        self.remedy = remedy


def parse_boolean(text: str) -> bool:
    """Parse "true" or "false" in any case."""
    if text.lower() not in ("true", "false"):
        raise InvalidValueError(f"{text[:100]!r} is not a boolean", 'use "true" or "false"')
    return text.lower() == "true"


def parse_in_cluster_split(text: str) -> str:
    """Parse "true", "false" or "gateway" in any case."""
    if text.lower() not in ("true", "false", "gateway"):
        raise InvalidValueError(
            f"{text[:100]!r} is not a boolean", 'use "true", "false" or "gateway"'
        )
    return text.lower()


def parse_header_name(text: str) -> str:
    """Return the name of a header that routes can match on, or "" for the default."""
    if text and not _HEADER.fullmatch(text):
        problem = f"{text[:100]!r} is not a custom header name"
        raise InvalidValueError(problem, f"{_NAME_HELP}, such as X-Model-Tag")
    return text


def parse_cookie_name(text: str) -> str:
    """Return the name of a cookie, or "" for none."""
    if text and not re.fullmatch(_NAME, text):
        raise InvalidValueError(f"{text[:100]!r} is not a cookie name", _NAME_HELP)
    return text


def parse_seconds(text: str) -> int:
    """Return a positive number of seconds, or 0 for the default."""
    if text and not re.fullmatch(r"[1-9][0-9]{0,7}", text):
        remedy = 'use a whole number from 1 to 99999999, such as "3600"'
        raise InvalidValueError(f"{text[:100]!r} is not a number of seconds", remedy)
    return int(text or 0)


def parse_mirrors(text: str) -> dict[str, int]:
    """Return the percentage of requests to copy to each canary, given ``blue=10,green``."""
    mirrors: dict[str, int] = {}
    for entry in text.split(",") if text else ():
        match = _MIRROR_ENTRY.fullmatch(entry)
        if match is None:
            problem = f"{entry[:100]!r} is not CANARY or CANARY=PERCENT"
            raise InvalidValueError(
                problem, "use a whole percentage from 0 to 100, such as blue=10"
            )
        if match[1] in mirrors:
            problem = f"canary {match[1][:100]!r} is listed twice"
            raise InvalidValueError(problem, "list each canary once")
        mirrors[match[1]] = int(match[2] or 100)
    return mirrors


def parse_weights_owner(text: str) -> bool:
    """Return whether another controller sets the route weights."""
    if text not in ("", "external"):
        raise InvalidValueError(f"{text[:100]!r} is not a known value", 'use "external"')
    return bool(text)
