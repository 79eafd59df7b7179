"""Apply the verdict on a graph's steps to its hosts, and report it in its status."""

from contextlib import suppress
from datetime import datetime

from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, ref_of, version_of
from ingressctl.api.switches import Switch
from ingressctl.core import findings, waits
from ingressctl.core.control_annotations import is_paused
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_SERVICE
from ingressctl.core.results.outcome import Event, Finding, Outcome, Patch
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import cluster_local, privacy_signs
from ingressctl.core.source.visibility import Visibility
from ingressctl.core.status import conditions, route_status, workload_progress
from ingressctl.extensions import enforceability
from ingressctl.extensions.graph_privacy import publication, record, restrictions
from ingressctl.extensions.graph_privacy.restrictions import Restriction
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.common import configuration, knative_exposure, private_hosts
from ingressctl.sources.kserve.inferencegraph import router_hold, takeover

_REQUEUE_SECONDS = 1.0


def find_obstacle(graph: Raw, reader: Reader) -> Finding | None:
    """Return why a graph that is not labeled private gets no public host, or None."""
    if not _can_close(graph, reader):
        return None
    ref = ref_of(graph)
    if obstacle := publication.decide(graph, reader).obstacle:
        refs, cause = [ref, obstacle.target], f"it calls {obstacle.describe()}"
    elif takeover.is_left_unrouted(graph, reader) and not publication.is_decided(graph, reader):
        refs, cause = [ref], "KServe gave it none"
    else:
        return None
    label = privacy_signs.select_label(graph, reader)
    return Finding.of(codes.GRAPH_NOT_PUBLISHED, *refs, graph=ref.name, cause=cause, label=label)


def find_open_host(graph: Raw, reader: Reader) -> Finding | None:
    """Return a finding if the graph must be closed, but another networking layer publishes it."""
    if _can_close(graph, reader) or not reader.settings.controller.follows_workloads:
        return None
    obstacle = publication.decide(graph, reader).obstacle
    return obstacle and _build_finding(codes.GRAPH_CANNOT_BE_CLOSED, graph, obstacle)


def find_visibility(graph: Raw, reader: Reader) -> Visibility:
    """Return what is private, whether by the graph's own settings or for the sake of its steps."""
    visibility = private_hosts.find_visibility(graph, reader)
    obstacle = None if visibility.is_private else find_obstacle(graph, reader)
    if obstacle is None:
        return visibility
    router = Ref(*KNATIVE_SERVICE, ref_of(graph).namespace, ref_of(graph).name)
    children = frozenset([router] if "workloads" in reader.settings.write else ())
    return replace(visibility, is_private=True, private_children=children, reason=obstacle)


def report(graph: Raw, outcome: Outcome, reader: Reader, now: datetime) -> Outcome:
    """Record the restricted steps in the status, and report a host that stays open to them."""
    outcome = takeover.record_origin(graph, outcome, reader)
    if outcome.status is None or not reader.is_enabled(Switch.CLOSE_UNPROTECTED_HOSTS):
        return outcome
    verdict = publication.decide(graph, reader)
    calls = list(restrictions.find_by_call(graph, reader))
    current = record.list_targets(graph) if calls else []
    former = {call for call in calls if call not in current}
    if former and _has_forgotten(former, graph, outcome.status, reader, now):
        calls = [call for call in calls if call not in former]
        reader.requeue_after(_REQUEUE_SECONDS)  # the new record may open the host
    steps = _build_record(graph, calls, verdict, reader, now)
    if steps.hold:
        outcome = router_hold.keep_routers(outcome, reader)
    key = route_status.PRIVATE_STEPS_ANNOTATION
    status = route_status.annotate(outcome.status or {}, key, record.serialize(steps))
    if is_paused(graph) and record.read(graph) != steps:
        # Its status is not written, but without a current record it would tolerate too much.
        body = {"status": {"annotations": {key: record.serialize(steps)}}}
        patch = Patch(ref_of(graph), body, "status", version_of(graph))
        outcome = replace(outcome, withdrawals=(*outcome.withdrawals, patch))

    if open_host := find_open_host(graph, reader):
        message = findings.format_with_help(open_host)
        reason = knative_exposure.REASON
        status = conditions.mark_false(status, "RouteReady", reason=reason, message=message)
    outcome = replace(outcome, status=status)
    tolerated = [item for item in verdict.tolerated if item.cause != restrictions.UNKNOWN]
    if not tolerated:
        return outcome
    finding = _build_finding(codes.GRAPH_AWAITS_DECISION, graph, tolerated[0])
    finding = finding.with_args(label=privacy_signs.select_label(graph, reader))
    text = findings.format_with_help(finding)
    events = (*outcome.events, Event("Warning", "VisibilityUndecided", text))
    return replace(outcome, findings=(*outcome.findings, finding), events=events)


def _build_record(
    graph: Raw,
    calls: list[record.Target],
    verdict: publication.Verdict,
    reader: Reader,
    now: datetime,
) -> record.StepRecord:
    keys, stored = {item.key for item in verdict.tolerated}, record.read(graph)
    if stored and any(item.cause == restrictions.UNKNOWN for item in verdict.tolerated):
        keys.update(stored.tolerated)  # they apply again once the step can be read
    return record.StepRecord(
        calls=tuple(calls),
        tolerated=tuple(sorted(keys)),
        digest=record.compute_digest(graph),
        is_restricted=verdict.obstacle is not None or publication.is_decided(graph, reader),
        hold=router_hold.advance(graph, reader, now),
    )


def _build_finding(code: str, graph: Raw, restriction: Restriction) -> Finding:
    return Finding.of(code, ref_of(graph), restriction.target, target=restriction.describe())


def _can_close(graph: Raw, reader: Reader) -> bool:
    """Return whether ingressctl writes the graph's public host, or the object that asks for it."""
    with suppress(ConfigError):  # without a valid configuration, closing is the safe choice
        if not privacy_signs.is_in_knative_mode(graph, reader):
            is_routed = reader.is_enabled(Switch.GRAPH_CREATE_ROUTE)
            return is_routed and not configuration.load_ingress(reader).disableIngressCreation
        is_foreign = enforceability.has_foreign_hosts(graph, reader)
        return cluster_local.reads_parents(reader) and not is_foreign
    return True


def _has_forgotten(
    former: set[record.Target], graph: Raw, status: Raw, reader: Reader, now: datetime
) -> bool:
    """Return whether no running router makes these calls any more, given the new status."""
    kind = KNATIVE_SERVICE if privacy_signs.is_in_knative_mode(graph, reader) else DEPLOYMENT
    router = reader.get(Ref(*kind, ref_of(graph).namespace, ref_of(graph).name))
    if router is None:
        return True
    is_ready = conditions.get_status(status, "Ready") == "True"
    if not (is_ready and workload_progress.is_rolled_out(router)):
        return False
    # A Deployment stops counting its old pods before the gateways have dropped them.
    if waits.wait_for_settling(workload_progress.get_finish_time(router), reader, now):
        return False
    # Beside KServe, Ready does not show whether KServe has copied the spec to the router yet.
    return former.isdisjoint(record.list_targets(router))
