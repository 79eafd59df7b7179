"""The table columns of `ingressctl get`, which match each CRD's printer columns."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from datetime import UTC, datetime
from typing import Any

from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, kind_of, ref_of
from ingressctl.core.snapshot import Kind
from ingressctl.core.source.columns import Column
from ingressctl.plan.describe import ready_state
from ingressctl.plan.describe.route_rows import NONE, UNKNOWN, RouteRow
from ingressctl.sources import registry

UNSET = "<unset>"


class TextTable(Record):
    """Column titles and rows of formatted cells."""

    titles: tuple[str, ...]
    rows: tuple[tuple[str, ...], ...]


def build_object_table(
    objects: Iterable[Raw], *, now: datetime, all_namespaces: bool, wide: bool
) -> TextTable:
    """Build the table for objects of one kind."""
    items = tuple(objects)
    kind = kind_of(items[0]) if items else ("", "")
    columns = [item for item in _list_columns(kind) if wide or not item.wide]
    namespace_titles = ("NAMESPACE",) if all_namespaces else ()
    return TextTable(
        (*namespace_titles, "NAME", *(item.title for item in columns), "AGE"),
        tuple(
            tuple(_format_object_row(obj, columns, now, all_namespaces=all_namespaces))
            for obj in items
        ),
    )


def _list_columns(kind: Kind) -> Iterable[Column]:
    source = registry.BY_KIND.get(kind)
    if source is None:
        return _COMMON
    built_in = {column.title: column for column in _COMMON}
    return (built_in[item] if isinstance(item, str) else item for item in source.commands.columns)


def _format_object_row(
    obj: Raw, columns: Iterable[Column], now: datetime, *, all_namespaces: bool
) -> Iterator[str]:
    ref = ref_of(obj)
    if all_namespaces:
        yield ref.namespace or NONE
    yield ref.name
    yield from (format_cell(item.cell(obj)) for item in columns)
    yield format_age((obj.get("metadata") or {}).get("creationTimestamp"), now)


def build_route_table(
    rows: Sequence[RouteRow], *, all_namespaces: bool, wide: bool, with_gateways: bool = False
) -> TextTable:
    """Build the table of routes. `wide` adds the gateways, the source object and the model.

    A table with a traffic split always has the models.
    """
    columns: dict[str, Callable[[RouteRow], str]] = {}
    if all_namespaces:
        columns["NAMESPACE"] = lambda row: row.source.namespace or NONE
    columns |= {
        "HOST": lambda row: row.host,
        "RULE": lambda row: row.rule,
        "BACKEND": lambda row: row.backend,
        "WEIGHT": lambda row: row.percent,
        "PROVIDER": lambda row: row.provider,
        "READY": lambda row: "False" if row.is_backend_down else row.ready,
    }
    if wide or with_gateways:
        columns["ENTRY"] = lambda row: ",".join(row.gateways) or NONE
    if wide:
        columns["OBJECT"] = lambda row: f"{row.source.kind}/{row.source.name}"
    if wide or any(row.weight not in (None, 1) for row in rows):
        columns["MODEL"] = _format_model
    cells = (tuple(format_column(row) for format_column in columns.values()) for row in rows)
    return TextTable(tuple(columns), tuple(cells))


def _format_model(row: RouteRow) -> str:
    has_backend = row.weight is not None or row.backend == UNKNOWN
    return row.model or (UNKNOWN if has_backend else NONE)


def format_cell(value: Any) -> str:
    """Format a value as a table cell."""
    if value is None or value == "":
        return UNSET
    if isinstance(value, list | tuple):
        return ",".join(map(str, value)) or NONE
    return str(value)


def format_age(created: Any, now: datetime) -> str:
    """Format the time since `created` as kubectl does: ``5d``, ``3h20m``, ``45s``."""
    try:
        created_at = datetime.fromisoformat(str(created).replace("Z", "+00:00"))
    except ValueError:
        return UNKNOWN
    if created_at.tzinfo is None:
        created_at = created_at.replace(tzinfo=UTC)
    return format_duration(max(0, int((now - created_at).total_seconds())))


def format_duration(seconds: int) -> str:
    """Format a duration with at most two units."""
    minutes, hours, days = seconds // 60, seconds // 3600, seconds // 86400
    if seconds < 120:
        return f"{seconds}s"
    if minutes < 10:
        return f"{minutes}m{seconds % 60}s" if seconds % 60 else f"{minutes}m"
    if hours < 3:
        return f"{minutes}m"
    if hours < 8:
        return f"{hours}h{minutes % 60}m" if minutes % 60 else f"{hours}h"
    if days < 2:
        return f"{hours}h"
    if days < 8:
        return f"{days}d{hours % 24}h" if hours % 24 else f"{days}d"
    return f"{days}d" if days < 730 else f"{days // 365}y"


def _get_ready(obj: Raw) -> str:
    return ready_state.get_state(obj).status or UNKNOWN


def _get_reason(obj: Raw) -> str:
    return ready_state.get_state(obj).reason


_COMMON = (Column("READY", _get_ready), Column("REASON", _get_reason))
