"""Read msgspec's validation errors, which have the path of the field only in their text."""


def split(error: Exception, root: str = "") -> tuple[str, str]:
    """Return the path of the invalid field, starting at `root`, and what is wrong with it."""
    problem, _, path = str(error).partition(" - at `$")
    return f"{root}{path.rstrip('`')}".removeprefix("."), problem
