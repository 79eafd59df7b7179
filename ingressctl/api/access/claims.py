"""Read the claims of a JWT by the rules of the gateway's token script, for `explain`.

In the token, a required claim may hold a single value or a list. The claims `scope` and `scp` may
also hold values separated by spaces. A claim's name may contain dots, either to select a nested
claim or as part of the name (`https://example.com/client`). Envoy checks `exp` and `nbf` if they
are present, with 60 seconds of tolerance.
"""

import re
from collections.abc import Collection, Mapping
from typing import Any

MAX_CLIENT_BYTES = 1024

_SPACE_SEPARATED = ("scope", "scp")
_CONTROL_CHARACTER = re.compile(r"[\x00-\x1f\x7f]")


def get_client(claims: Mapping[str, Any], name: str) -> str:
    """Return the client's name in a claim, or "" if it is missing or unfit for a header."""
    client = _format_value(_find_claim(claims, name))
    is_valid = len(client.encode()) <= MAX_CLIENT_BYTES and not _CONTROL_CHARACTER.search(client)
    return client if is_valid else ""


def has_value(claims: Mapping[str, Any], name: str, values: Collection[str]) -> bool:
    """Return whether a claim is, or lists, one of the values."""
    claim = _find_claim(claims, name)
    if isinstance(claim, str) and name in _SPACE_SEPARATED:
        claim = claim.split(" ")
    items = claim if isinstance(claim, list) else [claim]
    return any(_format_value(item) in values for item in items)


def _find_claim(claims: Mapping[str, Any], name: str) -> object:
    """Return the value of a claim, or None.

    A dot either selects a nested claim, or is part of a name such as https://example.com/client.
    """
    for dot in re.finditer(r"\.", name):
        nested = claims.get(name[: dot.start()])
        if (
            isinstance(nested, dict)
            and (value := _find_claim(nested, name[dot.end() :])) is not None
        ):
            return value
    return claims.get(name)


def _format_value(value: object) -> str:
    if isinstance(value, bool):
        return str(value).lower()
    if isinstance(value, int | float):
        return f"{value:f}" if value % 1 else f"{value:.0f}"
    return value if isinstance(value, str) else ""
