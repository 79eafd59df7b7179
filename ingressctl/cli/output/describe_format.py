"""Format the result of `describe` as text or JSON."""

from collections.abc import Iterable, Iterator
from datetime import datetime
from typing import Any, NamedTuple

from ingressctl.api.kserve import modes
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.refs import Raw, Ref
from ingressctl.cli.output import printer_columns, split_table
from ingressctl.core.status.conditions import CANARY_BYPASSED
from ingressctl.plan.describe import (
    load_failures,
    ready_state,
    rollout_state,
    route_rows,
    tag_routes,
)
from ingressctl.plan.describe.inspector import Description, FieldManager
from ingressctl.plan.describe.owner_chain import OwnerNode
from ingressctl.plan.describe.ready_state import ReadyState
from ingressctl.plan.describe.revision_scales import RevisionScale
from ingressctl.plan.describe.traffic_splits import STARTING, Share, TrafficSplit
from ingressctl.plan.routing import activator_path

INDENT = "  "
MARKS = {"True": "++", "False": "!!", "Unknown": "??", "": "  "}
"""Condition markers as printed by `kn`. Blank if the object reports no readiness."""
INFO = " i"
"""Marker for an informational condition that reports a problem."""


def format_lines(
    description: Description, *, now: datetime, origin: str = "", entry_points: Iterable[str] = ()
) -> Iterator[str]:
    """Yield the description without findings. `origin` is the object's source file."""
    yield format_headline(description)
    if description.cause is not None and description.cause.help:
        yield f"{INDENT}help: {description.cause.help}"
    if description.outage and description.cause is not None:
        yield f"{INDENT}also: {description.outage}"
    elif description.outage:
        yield f"{INDENT}help: ingressctl check"
    yield from _format_unready_owner(description)
    yield ""
    yield from _format_summary(description, now, origin)
    yield from _format_section("URLs", _format_urls(description))
    yield from _format_section("From outside the cluster", entry_points)
    for item in description.splits:
        yield from _format_section(_format_split_title(item, description), _format_shares(item))
    yield from _format_section("Replicas (desired, actual)", map(_format_scale, description.scales))
    yield from _format_section("Tags", tag_routes.format_lines(description.tags))
    if description.rows and description.ref in {row.source for row in description.rows}:
        yield from _format_section("Rules", _format_rules(description))
    yield from _format_section(
        "Conditions", (_format_condition(item) for item in list_conditions(description.obj))
    )
    yield from _format_section("Chain", _format_chain(description))


def format_headline(description: Description) -> str:
    """Return ``KIND ns/name is ready``, or the reason that it is not."""
    if description.cause is not None:
        detail = description.cause.format_for(description.ref)
        headline = f"{description.ref} is not ready: {detail or 'no reason reported'}"
        rollout = description.rollout
        if rollout and rollout.kserve and rollout.stage == "RolledBack":
            stable = rollout.outage if rollout.is_stable_down else "the stable one has all traffic"
            headline += f"; the latest model was rolled back, and {stable}"
        return headline
    if description.outage and not description.is_serving_in_doubt:
        return f"{description.ref} keeps its traffic split: {description.outage}"
    if description.outage:
        return f"{description.ref} may not be serving: {description.outage}"
    if description.node.state.status == "True":
        failure = load_failures.find_load_failure(description.node)
        but = f", but its latest model is not: {failure.text}" if failure else ""
        if not but and (cause := next(description.list_update_failures(), None)):
            but = f", but its update is failing: {cause.text}"
        if not but and (cause := description.find_spec_error()):
            but = f", but its latest spec cannot be applied: {cause.detail}"
        if not but and (failed := description.find_failed_workload()):
            but = f", but a component has failed: {failed.text}"
        return f"{description.ref} is ready{but}"
    return f"{description.ref} does not report readiness; no problems found"


def _format_unready_owner(description: Description) -> Iterator[str]:
    """Mention an unready root owner, since this object may be the cause."""
    top = description.owners[-1] if description.owners else None
    if top is not None and top.state.is_unready:
        yield f"{INDENT}its owner {top.ref} is not ready: {top.state.text}"


def _format_summary(description: Description, now: datetime, origin: str) -> Iterator[str]:
    managers = ", ".join(map(_format_manager, description.managers))
    rows = [("Managed by", managers or origin or "<unknown>")]
    if description.owners:
        rows.append(("Owned by", " <- ".join(str(node.ref) for node in description.owners)))
    if mode := modes.read_spelling(description.obj.get("status")):
        rows.append(("Mode", mode))
    if description.rollout:
        rows.append(("Rollout", rollout_state.format_progress(description.rollout)))
    if description.paused:
        rows.append(("Paused", f"ingressctl.dev/paused: {description.paused}"))
    created = (description.obj.get("metadata") or {}).get("creationTimestamp")
    if created:
        rows.append(("Age", printer_columns.format_age(created, now)))
    yield from (f"{name + ':':<13}{text}" for name, text in rows)


def _format_manager(item: FieldManager) -> str:
    return f"{item.name} ({item.subresource})" if item.subresource else item.name


def _format_section(title: str, body: Iterable[str]) -> Iterator[str]:
    inner = [f"{INDENT}{line}" for line in body]
    if inner:
        yield from ("", f"{title}:", *inner)


def _format_urls(description: Description) -> Iterator[str]:
    """Yield the URLs. That of a cluster-local object is also its address, and is listed once."""
    local = {item.text for item in description.urls if item.note == "in the cluster"}
    for item in description.urls:
        notes = [item.note] if item.note else []
        if not item.is_routed:
            notes.append("no route serves it")
        if notes:
            yield f"{item.text} ({'; '.join(notes)})"
        elif item.text not in local:
            yield item.text


def _format_split_title(item: TrafficSplit, description: Description) -> str:
    suffix = "" if item.owner == description.ref else f" of {item.owner}"
    return f"Split{suffix}"


def _format_shares(split: TrafficSplit) -> Iterator[str]:
    if split.shares:
        yield from split_table.format_lines(split.shares)
    for share in split.shares:
        if share.state.status == "False":
            yield f"{share.variant}: {share.state.text}"
        elif share.state == STARTING:
            yield f"{share.variant} has no ready pod."


def _format_scale(scale: RevisionScale) -> str:
    desired, actual = ("-" if count is None else count for count in (scale.desired, scale.actual))
    path = activator_path.format_path(scale.uses_activator)
    name = f"{scale.revision} ({path})" if path else scale.revision
    return f"{desired:>5} {actual:>5}   {name}{': ' if scale.reason else ''}{scale.reason}"


def _format_rules(description: Description) -> Iterator[str]:
    is_mixed = len({row.provider for row in description.rows} - {"knative"}) > 1
    for row in description.rows:
        notes = ", ".join(filter(None, (row.provider if is_mixed else "", row.reason)))
        reason = f" ({notes})" if notes else ""
        share = "" if row.percent == route_rows.NONE else f" {row.percent}%"
        path = "" if row.rule == route_rows.NONE else row.rule
        path = f" {path}" if path[:1].isalpha() else path  # a method or a model
        yield f"{row.host}{path} -> {row.backend}{share}{reason}"


class ConditionRow(NamedTuple):
    """A condition to print. `info` marks one that does not affect readiness."""

    name: str
    state: ReadyState
    info: bool


def list_conditions(obj: Raw) -> Iterator[ConditionRow]:
    """Yield the object's conditions, including the per-gateway conditions of a route."""
    for item in ready_state.get_conditions(obj):
        yield ConditionRow(
            str(item.get("type") or ""),
            ready_state.parse_condition(item),
            ready_state.is_info(item),
        )
    for parent in (obj.get("status") or {}).get("parents") or ():
        gateway = (parent.get("parentRef") or {}).get("name")
        for item in parent.get("conditions") or ():
            yield ConditionRow(
                f"{item.get('type')} at {gateway}", ready_state.parse_condition(item), info=False
            )


def _format_condition(item: ConditionRow) -> str:
    name, state, info = item
    is_amiss = state.is_unready or name == CANARY_BYPASSED
    mark = INFO if info and is_amiss else MARKS[state.status]
    if mark == INFO:  # this mark does not imply a status
        name = f"{name}={state.status}"
    return f"{mark} {name}{INDENT if state.text else ''}{state.text}".rstrip()


def _format_chain(description: Description) -> Iterator[str]:
    """Yield the owners from the root down, the object, and its descendants."""
    ancestors = tuple(reversed(description.owners))
    if not ancestors and not description.node.children:
        return
    for depth, node in enumerate(ancestors):
        yield _format_node(node, depth)
    yield from _format_subtree(description.node, len(ancestors))


def _format_subtree(node: OwnerNode, depth: int) -> Iterator[str]:
    yield _format_node(node, depth)
    for item in node.children:
        yield from _format_subtree(item, depth + 1)


def _format_node(node: OwnerNode, depth: int) -> str:
    reason = f"{INDENT}{node.state.reason}" if node.state.status != "True" else ""
    return f"{MARKS[node.state.status]} {INDENT * depth}{node.ref}{reason}".rstrip()


def to_json(description: Description, *, origin: str = "") -> dict[str, Any]:
    """Convert the description, without findings, to JSON values."""
    cause = description.cause
    return {
        "object": ref_to_json(description.ref),
        "ready": description.node.state.status or None,
        "reason": description.node.state.reason,
        "message": description.node.state.message,
        "firstCause": cause
        and {
            "object": ref_to_json(cause.ref),
            "reason": cause.reason,
            "message": cause.message,
            "help": cause.help,
        },
        **({"outage": description.outage} if description.outage else {}),
        "paused": description.paused or None,
        "origin": origin,
        "writtenBy": [
            {"manager": item.name, "subresource": item.subresource, "operation": item.operation,
             "time": item.time}
            for item in description.managers
        ],
        "owners": [_node_to_json(node) for node in description.owners],
        "urls": [{"url": item.text, "for": item.note, "routed": item.is_routed}
                 for item in description.urls],
        "splits": [
            {"object": ref_to_json(item.owner), "shares": list(map(_share_to_json, item.shares))}
            for item in description.splits
        ],
        "conditions": [
            {"type": name, "status": state.status, "reason": state.reason,
             "message": state.message}
            for name, state, _ in list_conditions(description.obj)
        ],
        "below": [_node_to_json(node) for node in description.node.children],
        "tags": list(map(tag_to_json, description.tags)),
        "rollout": rollout_to_json(description.rollout),
        **({"revisions": list(map(_scale_to_json, description.scales))} if description.scales
           else {}),
    }  # fmt: skip


def tag_to_json(item: tag_routes.TagRoute) -> dict[str, Any]:
    """Convert one way to reach a tag to JSON values."""
    return {
        "tag": item.tag,
        "url": item.url + item.path,
        "headers": item.headers,
        "clusterLocal": item.is_local,
        "command": item.format_command(),
        **({"via": item.call.component} if item.call else {}),
        **({"passesTransformer": True} if item.passes_transformer else {}),
        **({"bypassesTransformer": True} if item.bypasses_transformer else {}),
        **({"models": dict(item.models)} if item.models and item.effect else {}),
    }


def rollout_to_json(progress: Progress | None) -> dict[str, Any] | None:
    """Convert the progress of a rollout to JSON values."""
    if progress is None:
        return None
    keys = ("canary", "phase", "step", "steps", "weight", "message", "share", "stage", "wait")
    values = {key: getattr(progress, key) for key in keys}
    if progress.size and progress.size.wanted and progress.is_open:
        values["pods"] = {"ready": progress.size.ready, "needed": progress.size.wanted}
    if comparison := progress.comparison:
        values["comparison"] = {"result": comparison.result, "summary": comparison.summary}
    return values


def ref_to_json(ref: Ref) -> dict[str, str]:
    """Convert an object reference to JSON values."""
    return ref._asdict()


def _scale_to_json(scale: RevisionScale) -> dict[str, Any]:
    return {
        "name": scale.revision,
        "desiredReplicas": scale.desired,
        "actualReplicas": scale.actual,
        "reason": scale.reason,
        "activator": scale.uses_activator,
    }


def _share_to_json(share: Share) -> dict[str, Any]:
    return {
        "name": share.name,
        "role": share.role,
        "tag": share.tag,
        "url": share.url,
        "backend": share.backend,
        "model": share.model or None,
        "wanted": share.desired,
        "served": share.served,
        "ready": share.state.status or None,
        "reason": share.state.reason,
    }


def _node_to_json(node: OwnerNode) -> dict[str, Any]:
    return {
        **ref_to_json(node.ref),
        "ready": node.state.status or None,
        "reason": node.state.reason,
        "message": node.state.message,
        "below": [_node_to_json(item) for item in node.children],
    }
