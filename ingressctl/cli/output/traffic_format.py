"""Format the traffic report as text or JSON."""

import math
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ingressctl.api.formats.mappings import group_by
from ingressctl.api.records import replace
from ingressctl.cli.output.console import Colorizer, finding_to_json, pluralize
from ingressctl.core.results.outcome import Finding
from ingressctl.plan import route_diff
from ingressctl.plan.traffic import affected_requests, llm_selectors, report, restarts
from ingressctl.plan.traffic.model import ChangeKind, Destination, TrafficChange
from ingressctl.plan.traffic.report import ChangeGroup, TrafficReport
from ingressctl.plan.traffic.served_models import ServedModels
from ingressctl.reconcile import pipeline

TITLES: Mapping[ChangeKind, str] = {
    "lost": "Stops answering",
    "public": "Becomes public",
    "unprotected": "Loses authentication",
    "access": "Access policy changes",
    "shadowed": "Shadowed",
    "gateway": "Gateway changes",
    "backend": "Backend changes",
    "weight": "Weights shift",
    "step": "Graph steps shift",
    "timeout": "Timeout changes",
    "rewrite": "Forwarded path changes",
    "mirror": "Mirroring changes",
    "new": "New",
    "restart": "Pods restart",
}
_NEW_PODS = "New pods"
ORDERED_TITLES = (*TITLES.values(), _NEW_PODS)
"""Every title that `get_title` returns, with the most serious first."""
_COLORS = {"lost": "red", "public": "red", "unprotected": "red", "new": "green"}
MAX_SUBJECTS = 6
MAX_OWNERS = 3


def get_title(change: TrafficChange) -> str:
    """Return the title of a change. A new revision starts its pods beside the existing ones."""
    if change.kind == "restart" and change.detail.startswith(restarts.NEW_REVISION):
        return _NEW_PODS
    return TITLES[change.kind]


def group_by_title(changes: Iterable[TrafficChange]) -> dict[str, list[TrafficChange]]:
    """Group changes by their titles, with the most serious kind first."""
    grouped = group_by(changes, get_title)
    return {title: grouped[title] for title in ORDERED_TITLES if title in grouped}


def format_report(
    traffic: TrafficReport, paint: Colorizer, *, everything: bool = False
) -> Iterator[str]:
    """Format each group with its first URLs, or with all of them if `everything` is set."""
    for title, changes in group_by_title(route_diff.drop_grpc_twins(traffic.changes)).items():
        yield paint(_COLORS.get(changes[0].kind, "yellow"), f"{title}:")
        for group in report.group_changes(changes):
            yield f"  {_format_group(group, everything=everything)}"
            if len(group.owners) > 1:
                owners = group.owners if everything else group.owners[:MAX_OWNERS]
                more = ", ..." if owners != group.owners else ""
                yield f"    ({', '.join(map(str, owners))}{more})"
            subjects = (format_subject(change, every_rule=everything) for change in group.changes)
            yield from _format_list(subjects, everything=everything)
            yield from _format_list(_iter_models(group, traffic), everything=everything)


def _format_list(lines: Iterable[str], *, everything: bool) -> Iterator[str]:
    distinct = list(dict.fromkeys(lines))
    shown = distinct if everything else distinct[:MAX_SUBJECTS]
    yield from (f"    {line}" for line in shown)
    if rest := len(distinct) - len(shown):
        yield f"    and {rest} more (--show-all lists them)"


def _iter_models(group: ChangeGroup, traffic: TrafficReport) -> Iterator[str]:
    for change in group.changes:
        for backend, model in traffic.models.compare(change).items():
            yield f"{backend} serves {model}" if any(model) else f"{backend} {model}"


def _format_group(group: ChangeGroup, *, everything: bool) -> str:
    noun = (
        "service" if all(ref.group_kind in pipeline.SOURCES for ref in group.owners) else "object"
    )
    owners = pluralize(len(group.owners), noun) if group.owners[1:] else group.owners[0]
    urls = pluralize(len({item.subject for item in group.changes}), "URL")
    if not everything and all(map(llm_selectors.is_model, group.changes)):
        urls = pluralize(len({change.selector for change in group.changes}), "model")
    return f"{owners}: {group.detail or urls}{_format_waits(group)}"


def _format_waits(group: ChangeGroup) -> str:
    workloads = sorted({ref for change in group.changes for ref in change.waits_for})
    if any(change.served_meanwhile_by for change in group.changes):
        extent = "some " if workloads else ""
        return f", {extent}at once, and the current pods answer first"
    if len(workloads) > MAX_OWNERS:
        return f", once the new pods of {len(workloads)} workloads are ready"
    return (
        f", once the new pods of {' and '.join(map(str, workloads))} are ready" if workloads else ""
    )


def format_subject(change: TrafficChange, *, every_rule: bool = False) -> str:
    """Format a change's URL, or its language model unless `every_rule` is set."""
    subject = affected_requests.format_for_list(change)
    if change.kind == "step":
        subject = f"{subject} of {change.owner}"
    elif change.selector and not every_rule:
        subject = f"{change.selector} at {llm_selectors.format_location(change)}"
    if change.via:
        subject += f" via the {change.via}"
    return subject + (" (in the cluster)" if change.host and not change.is_public else "")


def to_json(traffic: TrafficReport, findings: tuple[Finding, ...]) -> dict[str, Any]:
    """Convert the complete report to JSON values."""
    return {
        "groups": [
            {
                "kind": group.kind,
                "summary": _format_group(group, everything=True),
                "changes": [_change_to_json(change, traffic.models) for change in group.changes],
            }
            for group in report.group_changes(traffic.changes)
        ],
        "findings": [finding_to_json(finding) for finding in findings],
    }


def _change_to_json(change: TrafficChange, models: ServedModels) -> dict[str, Any]:
    common = {"owner": change.owner._asdict(), "subject": change.subject, "detail": change.detail}
    if (request := change.request) is None:
        served = {name: model._asdict() for name, model in models.compare(change).items()}
        return {**common, "models": served} if served else common
    return {
        **common,
        "visibility": "public" if change.is_public else "cluster-local",
        **({"selector": change.selector} if change.selector else {}),
        **({"via": change.via} if change.via else {}),
        "request": {
            "method": request.method,
            "url": f"{request.scheme}://{request.host}:{request.port}{request.path}",
            "headers": dict(request.headers),
        },
        "before": change.before and _destination_to_json(change.before, models.earlier or models),
        "after": change.after and _destination_to_json(change.after, models),
        **({"waitsFor": [ref._asdict() for ref in change.waits_for]} if change.waits_for else {}),
    }


def _destination_to_json(destination: Destination, models: ServedModels) -> dict[str, Any]:
    """Convert a destination to JSON.

    `backends` always has the backends of the routes, and `called` has those that they call in turn.
    """
    if destination.routed:
        called = _destination_to_json(replace(destination, routed=None), models)
        return {
            **_destination_to_json(destination.routed, models),
            "called": {key: called[key] for key in ("backends", "models")},
        }
    served = {name: models.find(backend) for name, backend in destination.targets}
    return {
        "gateway": destination.gateway,
        "route": destination.rule.source._asdict(),
        "match": destination.match,
        "backends": dict(destination.backends),
        "models": {name: model for name, model in served.items() if model},
        "timeoutSeconds": 0 if destination.timeout == math.inf else destination.timeout,
    }
