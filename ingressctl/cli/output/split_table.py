"""The table of a traffic split, which `describe` and `canary status` print."""

from collections.abc import Iterable, Mapping, Sequence
from types import MappingProxyType

from ingressctl.cli.output import table_format
from ingressctl.cli.output.printer_columns import TextTable
from ingressctl.plan.describe.route_rows import UNKNOWN
from ingressctl.plan.describe.traffic_splits import Share

_STATES = {"True": "Ready", "False": "Failed", "Unknown": "Starting", "": "-"}
_MISSING_POD_REASONS = ("FailedCreate", "Unschedulable")
"""One missing pod makes Knative report a revision as failed, while its other pods still serve."""


def format_lines(
    shares: Sequence[Share], measured: Mapping[str, Sequence[str]] = MappingProxyType({})
) -> Iterable[str]:
    """Format a row for each share. `measured` has further columns, by their titles."""
    return _format_columns(_build_columns(shares, measured))


def format_compact(
    shares: Sequence[Share], measured: Mapping[str, Sequence[str]], width: int
) -> list[str]:
    """Format the rows without empty columns. Models that do not fit follow below the table."""
    built = _build_columns(shares, measured).items()
    columns = {title: cells for title, cells in built if set(cells) != {"-"}}
    lines = list(_format_columns(columns))
    if "MODEL" not in columns or max(map(len, lines)) <= width:
        return lines
    models = {"VARIANT": columns["VARIANT"], "MODEL": columns.pop("MODEL")}
    return [*_format_columns(columns), "", *_format_columns(models)]


def _build_columns(
    shares: Sequence[Share], measured: Mapping[str, Sequence[str]]
) -> dict[str, Sequence[str]]:
    columns: dict[str, Sequence[str]] = {
        "VARIANT": [share.variant for share in shares],
        "BACKEND": [share.backend or "-" for share in shares],
        "DESIRED": [format_percent(share.desired) for share in shares],
        "CONFIGURED": [format_percent(share.served) for share in shares],
        **measured,
        "STATE": [_format_state(share) for share in shares],
    }
    if any(share.model for share in shares):
        columns["MODEL"] = [share.model or UNKNOWN for share in shares]
    return columns


def _format_columns(columns: Mapping[str, Sequence[str]]) -> Iterable[str]:
    rows = tuple(zip(*columns.values(), strict=True))
    return table_format.format_lines(TextTable(tuple(columns), rows), titles=True)


def format_percent(value: float | None) -> str:
    """Format a percentage, or "-" if it is unknown."""
    return "-" if value is None else f"{value:g}%"


def _format_state(share: Share) -> str:
    state = share.state
    if state.status == "True" and share.missing_pods:
        return share.missing_pods
    reason = f" ({state.reason})" if state.status == "False" and state.reason else ""
    if share.served and state.reason in _MISSING_POD_REASONS and state.status == "False":
        return f"Short of pods{reason}"
    return _STATES[state.status] + reason
