"""Resolve the traffic targets of a Route to ready revisions."""

from collections.abc import Callable, Hashable, Iterable

from ingressctl.api.knative import keys
from ingressctl.api.observed_generation import is_observed
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Kind, Raw, labels_of
from ingressctl.core.kinds import KNATIVE_CONFIGURATION, KNATIVE_REVISION
from ingressctl.core.status import conditions

REVISION: Kind = KNATIVE_REVISION
SERVICE_LABEL = keys.SERVICE

Find = Callable[[Kind, str], Raw | None]
"""Looks up a Configuration or Revision by name in the Route's namespace."""


class TrafficTarget(Record):
    """A traffic target resolved to a revision."""

    revision: str
    percent: int
    tag: str = ""
    is_latest: bool = False
    is_h2c: bool = False
    configuration: str = ""


class TargetError(Exception):
    """A target has no ready revision. Unless `is_failure` is set, it may still get one."""

    def __init__(self, reason: str, message: str, *, is_failure: bool = True) -> None:
        super().__init__(message)
        self.reason = reason
        self.is_failure = is_failure


class Resolution(Record):
    """The resolved targets, in spec order. Knative applies none of them if there is an error."""

    targets: tuple[TrafficTarget, ...]
    error: TargetError | None
    """The last failure, or else the first target that is still pending."""


def resolve(traffic: Iterable[Raw], find: Find, *, service: str | None = None) -> Resolution:
    """Resolve all targets. The Route of a `service` may pin only that Service's revisions."""
    targets: list[TrafficTarget] = []
    reported: TargetError | None = None
    for entry in traffic:
        try:
            if name := entry.get("revisionName"):
                targets.append(_resolve_pinned(entry, str(name), find, service))
            elif name := entry.get("configurationName"):
                targets.append(_resolve_latest(entry, str(name), find))
        except TargetError as error:
            if reported is None or error.is_failure:
                reported = error
    return Resolution(
        merge(targets, lambda target: (target.tag, target.revision, target.is_latest)), reported
    )


def merge(
    targets: Iterable[TrafficTarget], key: Callable[[TrafficTarget], Hashable]
) -> tuple[TrafficTarget, ...]:
    """Keep the first target for each key, with the sum of their percentages."""
    merged: dict[Hashable, TrafficTarget] = {}
    for target in targets:
        first = merged.get(key(target))
        merged[key(target)] = (
            replace(first, percent=first.percent + target.percent) if first else target
        )
    return tuple(merged.values())


def group_by_tag(targets: Iterable[TrafficTarget]) -> dict[str, tuple[TrafficTarget, ...]]:
    """Group targets by tag, in sorted order, with all of them also listed under "".

    Targets for the same revision are merged. A group with one revision sends it 100%.
    """
    groups: dict[str, list[TrafficTarget]] = {}
    for target in targets:
        for tag in {"", target.tag}:
            groups.setdefault(tag, []).append(target)
    return {tag: _merge_by_revision(groups[tag]) for tag in sorted(groups)}


def _merge_by_revision(targets: Iterable[TrafficTarget]) -> tuple[TrafficTarget, ...]:
    merged = merge(targets, key=lambda target: target.revision)
    return (replace(merged[0], percent=100),) if len(merged) == 1 else merged


def _resolve_pinned(entry: Raw, name: str, find: Find, service: str | None) -> TrafficTarget:
    revision = _get(REVISION, name, find)
    owner = labels_of(revision).get(SERVICE_LABEL)
    if service and owner != service:
        problem = f'belongs to Service "{owner}", not' if owner else "does not belong to"
        raise TargetError("RevisionNotOwned", f'Revision "{name}" {problem} Service "{service}".')
    target = _build_target(entry, name, revision)
    if configuration := labels_of(revision).get(keys.CONFIGURATION):
        _get(KNATIVE_CONFIGURATION, configuration, find)
        return replace(target, configuration=configuration)
    return target


def _resolve_latest(entry: Raw, name: str, find: Find) -> TrafficTarget:
    status = _get(KNATIVE_CONFIGURATION, name, find).get("status") or {}
    if latest := str(status.get("latestReadyRevisionName") or ""):
        return _build_target(entry, latest, _get(REVISION, latest, find))
    has_failed = conditions.get_status(status, "Ready") == "False"
    problem = (
        "does not have any ready Revision"
        if has_failed
        else "is waiting for a Revision to become ready"
    )
    raise TargetError(
        "RevisionMissing", f'Configuration "{name}" {problem}.', is_failure=has_failed
    )


def _get(kind: Kind, name: str, find: Find) -> Raw:
    obj = find(kind, name)
    if obj is None:
        raise TargetError(
            f"{kind[1]}Missing", f'{kind[1]} "{name}" referenced in traffic not found.'
        )
    return obj


def _build_target(entry: Raw, name: str, revision: Raw) -> TrafficTarget:
    status = revision.get("status") or {}
    ready = conditions.get_status(status, "Ready")
    if ready != "True" or not is_observed(revision):
        has_failed = ready == "False"
        problem = "failed to become ready" if has_failed else "is not yet ready"
        raise TargetError("RevisionMissing", f'Revision "{name}" {problem}.', is_failure=has_failed)
    return TrafficTarget(
        name,
        int(entry.get("percent") or 0),
        str(entry.get("tag") or ""),
        is_latest=bool(entry.get("latestRevision")),
        is_h2c=is_h2c(revision),
        configuration=str(entry.get("configurationName") or ""),
    )


def is_h2c(revision: Raw) -> bool:
    """Return whether a Revision serves HTTP/2 without TLS."""
    return any(
        str(port.get("name") or "").startswith("h2c")
        for container in (revision.get("spec") or {}).get("containers") or ()
        for port in container.get("ports") or ()
    )
