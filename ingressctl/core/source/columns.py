"""Printer columns for `ingressctl get`."""

from collections.abc import Callable
from typing import Any, Literal

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.records import Record
from ingressctl.api.refs import Raw
from ingressctl.core.status import route_status

ReadinessColumn = Literal["READY", "REASON"]
"""A built-in column that shows the readiness that `describe` reports."""

Cell = Callable[[Raw], Any]


class Column(Record):
    """A column title, without spaces, and the function that computes its cells."""

    title: str
    cell: Cell
    wide: bool = False


def build_status_cell(*path: str) -> Cell:
    """Return a cell that shows a field of the status."""

    def cell(obj: Raw) -> Any:
        return get_mapping(route_status.decode(obj), "status", *path[:-1]).get(path[-1])

    return cell
