"""Fill in the Mode column of the configuration reference from the catalog of settings."""

import re
from collections.abc import Iterator

from tools.settings import catalog
from tools.settings.catalog import Cell

_NAME = re.compile(r"`(\w+)`")


def fill(page: str) -> str:
    """Return the page with the current modes. A table without a Key column is about `ingress`."""
    return "".join(_fill_lines(page.splitlines(keepends=True)))


def _fill_lines(lines: list[str]) -> Iterator[str]:
    header: list[str] = []
    key = "ingress"
    for line in lines:
        cells = line.split("|")
        if not line.startswith("|"):
            header, key = [], "ingress"
        elif not header:
            header = [cell.strip() for cell in cells]
        elif "Mode" in header and not line.startswith("|-"):
            if "Key" in header:
                key = cells[header.index("Key")].strip(" `") or key
            fields = _NAME.findall(cells[header.index("Field")])
            (text,) = {describe(f"{key}:{field}") for field in fields}
            cells[header.index("Mode")] = f" {text} "
        yield "|".join(cells)


def describe(setting: str) -> str:
    """Return the modes and providers in which a setting changes something."""
    limits = {mode: _describe_providers(setting, mode) for mode in catalog.MODES}
    if len(set(limits.values())) == 1:
        limits = {"Both": limits["Standard"]}
    return "; ".join(mode + limit for mode, limit in limits.items() if limit is not None)


def _describe_providers(setting: str, mode: str) -> str | None:
    names: dict[bool, list[str]] = {True: [], False: []}
    for provider in catalog.PROVIDERS:
        changes = catalog.get_outcome(setting, Cell(mode, provider)) == "changes"
        names[changes].append(f"`{provider}`")
    if not names[True]:
        return None
    if not names[False]:
        return ""
    if len(names[False]) < len(names[True]):
        return f", except on {' and '.join(names[False])}"
    return f", on {' and '.join(names[True])}"
