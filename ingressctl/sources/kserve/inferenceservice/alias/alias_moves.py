"""Move an alias between a gateway and the versions of its model, together with open connections.

DNS directs only new connections, and a busy client never opens one. So the alias records the time
of a move until no cache has its old target, and the pods of each known caller have been replaced
since. KServe undoes an edit of a Deployment, so the annotation that replaces them goes into the
caller's InferenceService or InferenceGraph.

Pods whose connections reach an outdated version or a failing gateway are also replaced at once. If
that gateway fails the probe, the service is unready (`AliasFailing`) until the move is complete.
Neither happens if the gateway has no pods, because its connections have closed.
"""

from collections.abc import Iterable, Iterator
from datetime import datetime, timedelta

from ingressctl.api.calls import Call, list_calls
from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.formats.timestamps import format_timestamp, parse_timestamp
from ingressctl.api.kinds import INFERENCE_GRAPH
from ingressctl.api.kserve.derived_names import APP_PREFIX
from ingressctl.api.kserve.inferenceservices import InferenceService, is_tag_routing_requested
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, is_terminating, kind_of, labels_of, owner_of
from ingressctl.core import waits
from ingressctl.core.calls import callers
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_SERVICE, POD
from ingressctl.core.missing_objects import gaps
from ingressctl.core.results.outcome import Patch
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions
from ingressctl.core.status.workload_progress import may_serve_earlier_template
from ingressctl.core.values import Value
from ingressctl.sources.kserve.inferenceservice.alias import stored_alias

_RESTARTED_AT = "kubectl.kubernetes.io/restartedAt"
_CALLERS = (INFERENCE_GRAPH, DEPLOYMENT, KNATIVE_SERVICE)
"""The kinds that show the callers and their pods."""
_DNS_TIME = timedelta(seconds=waits.DNS_SECONDS)


class Move(Value, frozen=True):
    """The host to which the alias leads now, and the time of its last move if that is not over."""

    target: str
    since: datetime | None = None
    restarts: tuple[Patch, ...] = ()


def advance(
    service: InferenceService, target: str, reader: Reader, now: datetime, *, is_urgent: bool
) -> Move:
    """Take the next step towards a target. `is_urgent` means that the old one serves wrongly."""
    move = find(service, reader, now)
    if move.target in ("", target):
        return replace(move, target=target)
    known = dict(iter_callers(service, reader))
    # The gateways refuse the callers' tags once the move is recorded, which has to come first.
    has_tags = known and service.canaries and is_tag_routing_requested(service.annotations)
    if has_tags and waits.wait_for_settling(move.since or now, reader, now):
        return Move(move.target, move.since or now)
    since = now if waits.wait_for_dns(now, reader, now) else None
    return Move(target, since, tuple(_restart(known if is_urgent else (), now, reader)))


def find(service: InferenceService, reader: Reader, now: datetime) -> Move:
    """Return the stored move, which is over once all known connections have followed."""
    target = stored_alias.read_target(service, reader)
    since = stored_alias.read_move_time(service, reader)
    if since is None or waits.wait_for_dns(since, reader, now):
        return Move(target, since)
    waiting = list(_iter_waiting(service, since + _DNS_TIME, reader, now))
    restarts = tuple(_restart(waiting, since + _DNS_TIME, reader))
    may_miss_caller = any(gaps.is_unreadable(kind, service.namespace, reader) for kind in _CALLERS)
    return Move(target, since if waiting or may_miss_caller else None, restarts)


def iter_callers(service: InferenceService, reader: Reader) -> Iterator[tuple[Call, Raw]]:
    """Yield each transformer, explainer and graph whose pods call the alias, with its workload."""
    alias = stored_alias.get_ref(service)
    names = (alias.name, service.object_name("predictor"))  # the controller moves the latter's
    found = (call for name in names for call in callers.list_callers(service, name, reader))
    for call in {(call.kind, call.ref): call for call in found}.values():
        owner = reader.get(call.ref)
        owned = reader.owned(owner_of(owner)) if owner else ()
        parts = [obj for obj in owned if call.kind in ("graph", labels_of(obj).get("component"))]
        workloads = (obj for obj in parts if kind_of(obj) in (DEPLOYMENT, KNATIVE_SERVICE))
        if any(item.target == alias for obj in parts for item in list_calls(obj)):
            yield from ((call, obj) for obj in workloads)


def iter_running(service: InferenceService, component: str, reader: Reader) -> Iterator[Raw]:
    """Yield a component's Deployment, and each pod that may serve with an earlier template.

    Such pods serve for as long as the new ones fail to start, and then while they drain.
    """
    name = service.object_name(component)
    stored = reader.get(Ref(*DEPLOYMENT, service.namespace, name))
    if stored is None:
        return
    yield stored
    for pod in reader.list(POD, service.namespace, {"app": f"{APP_PREFIX}{name}"}):
        status = get_mapping(pod, "status")
        if is_terminating(pod):
            if list_calls(pod) and conditions.get_status(status, "Ready") != "False":
                yield pod
        elif may_serve_earlier_template(stored) and status.get("phase") != "Failed":
            yield pod


def _iter_waiting(
    service: InferenceService, time: datetime, reader: Reader, now: datetime
) -> Iterator[Call]:
    """Yield the callers that may have pods from before the time."""
    for call, workload in iter_callers(service, reader):
        created = parse_timestamp(workload["metadata"].get("creationTimestamp")) or time
        is_restarted = _is_restarted(get_mapping(workload, "spec", "template", "metadata"), time)
        if created < time and (not is_restarted or waits.wait_for_update(workload, reader, now)):
            yield call


def _is_restarted(metadata: Raw, time: datetime) -> bool:
    restarted = parse_timestamp(get_text(metadata, "annotations", _RESTARTED_AT))
    return restarted is not None and restarted >= time


def _restart(calls: Iterable[Call], time: datetime, reader: Reader) -> Iterator[Patch]:
    """Yield the patches that replace the callers' pods. Another alias may have set a later time."""
    fields = {"annotations": {_RESTARTED_AT: format_timestamp(time)}}
    for call in calls:
        path = ("spec", call.kind) if call.is_component else ("metadata",)
        if not _is_restarted(get_mapping(reader.get(call.ref), *path), time):
            yield Patch(call.ref, {path[0]: {call.kind: fields} if call.is_component else fields})
