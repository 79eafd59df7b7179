"""Check URL paths that are written into a gateway's configuration as they are."""

import re

_PREFIX = re.compile(r"(/[A-Za-z0-9_-][A-Za-z0-9._-]{0,62}){0,8}/?")


def is_path_prefix(text: str) -> bool:
    """Return whether the text is empty, or a path that needs no escaping or normalization."""
    return bool(_PREFIX.fullmatch(text))


def check_extra_path(path: str) -> str:
    """Return a path that an administrator may add to the forwarded ones. Raises ValueError."""
    if not path or path.endswith("/") or not is_path_prefix(path):
        raise ValueError(f"{path[:100]!r} is not an exact path; use one such as /v1/classify")
    return path
