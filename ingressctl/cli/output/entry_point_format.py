"""Format the ways in which a service can be reached from outside the cluster."""

from collections.abc import Iterator
from typing import Any

from ingressctl.api.records import replace
from ingressctl.cli.output import table_format
from ingressctl.cli.output.printer_columns import TextTable
from ingressctl.core.access import policy
from ingressctl.core.table import MODEL_HEADER
from ingressctl.plan.traffic.entry_points import EntryPoint, Survey


def format_lines(survey: Survey) -> Iterator[str]:
    """Yield a line for each entry point, and for each reason that the list may be incomplete."""
    rows = tuple(dict.fromkeys(map(_build_row, survey.points)))
    yield from table_format.format_lines(TextTable((), rows), titles=False)
    if not rows:
        yield "no way found" if survey.unknown else "not reachable"
    yield from (f"not checked: {reason}" for reason in survey.unknown)


def to_json(survey: Survey) -> dict[str, Any]:
    """Convert a survey to the fields that it adds to a description."""
    points: list[dict[str, Any]] = []
    for point in survey.points:
        value = {
            "address": point.address,
            "headers": dict(point.request.headers) if point.request else {},
            "gateway": point.request.entry if point.request else None,
            "through": _list_intermediaries(point),
            "anonymous": point.is_anonymous,
            "credentials": _describe_credentials(point),
        }
        if value not in points[-1:]:  # a split reaches several workloads
            points.append(value)
    return {"entryPoints": points, "entryPointsNotChecked": list(survey.unknown)}


def _build_row(point: EntryPoint) -> tuple[str, str, str]:
    headers = point.request.headers if point.request else {}
    conditions = (
        f" (model {value})" if name == MODEL_HEADER else f" ({name}: {value})"
        for name, value in headers.items()
    )
    through = " -> ".join(_list_intermediaries(point))
    return (
        point.address + "".join(conditions),
        _describe_credentials(point),
        f"through {through}" if through else "",
    )


def _list_intermediaries(point: EntryPoint) -> list[str]:
    refs = dict.fromkeys((point.publisher, *point.graphs))
    return [str(ref) for ref in refs if ref != point.service]


def _describe_credentials(point: EntryPoint) -> str:
    if point.access:
        return policy.describe(replace(point.access, limit=None, client_limit=None))
    if point.guard in (point.service, *point.graphs):
        return "OpenShift token"
    return f"behind {point.guard}" if point.guard else "no key"
