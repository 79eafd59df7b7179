"""Reconcile a Route into a KIngress, placeholder Services and Certificates."""

from collections.abc import Iterator, Sequence
from datetime import UTC, datetime, timedelta

from ingressctl.api import backups
from ingressctl.api.knative import ingresses, keys
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.observed_generation import is_observed
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, annotations_of, is_terminating, labels_of
from ingressctl.core import naming
from ingressctl.core.results.outcome import Event, Outcome, ReconcileFailure
from ingressctl.core.results.shared_objects import Finalizers
from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Reader
from ingressctl.core.status.conditions import Status
from ingressctl.extensions.serving.resources import (
    CERTIFICATE,
    ENDPOINTS,
    KINGRESS,
    REVISION,
    SERVICE,
)
from ingressctl.sources.knative.common import certificates, child_ingress, labeler, resolution
from ingressctl.sources.knative.common.certificates import Certificate
from ingressctl.sources.knative.common.child_ingress import INGRESS_READY, HttpOptionError
from ingressctl.sources.knative.common.reconciliation import (
    NotOwnedError,
    Reconciliation,
    get_annotated_seconds,
)
from ingressctl.sources.knative.common.resolution import Resolution, TrafficTarget
from ingressctl.sources.knative.route import (
    exposure,
    hosts,
    kingress,
    placeholders,
    rollout,
    status,
    tls,
)
from ingressctl.sources.knative.route.kingress import Traffic
from ingressctl.sources.knative.route.rollout import Rollout

TRAFFIC_ASSIGNED = "AllTrafficAssigned"
DEPENDENTS = (TRAFFIC_ASSIGNED, INGRESS_READY, certificates.PROVISIONED)

_EPOCH = datetime.fromtimestamp(0, UTC)
_PLACEHOLDER_KINDS = {SERVICE.identity: "Service", ENDPOINTS.identity: "Endpoint"}


def reconcile(obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
    """Return the children and status of a Route."""
    state = Reconciliation(obj, DEPENDENTS, reader, now)
    if is_terminating(obj):
        return Outcome(objects=(), finalizers=Finalizers(remove=(labeler.ROUTE_FINALIZER,)))
    if not is_observed(obj):
        child_ingress.mark_not_configured(state)
    try:
        _serve(state)
    except (ConfigError, naming.InvalidNameError, NotOwnedError, HttpOptionError) as error:
        _report_error(state, error)
    if all(child.ref.group_kind != KINGRESS.identity for child in state.children):
        exposure.withdraw_private_hosts(state)
    placeholders.record_private(state)
    labeler.add_route(state)
    return state.finish()


def resolve_targets(route: Raw, reader: Reader) -> Resolution:
    """Resolve `spec.traffic`, with its defaults, to ready revisions."""
    namespace = route["metadata"].get("namespace") or ""
    entries = (
        {"latestRevision": not entry.get("revisionName"), **entry}
        for entry in (route.get("spec") or {}).get("traffic") or ()
    )
    return resolution.resolve(
        entries,
        lambda kind, name: reader.get(Ref(*kind, namespace, name)),
        service=labels_of(route).get(keys.SERVICE),
    )


def _serve(state: Reconciliation) -> None:
    route, reader = state.obj, state.reader
    scheme = knative_hosts.load_valid_network_config(reader).scheme
    own_hosts = hosts.resolve(route, "", reader)
    resolved = resolve_targets(route, reader)
    if (error := resolved.error) is not None:
        state.status["url"] = status.keep_url(state.status.get("url"), own_hosts, scheme)
        verdict: Status = "False" if error.is_failure else "Unknown"
        state.conditions.set(TRAFFIC_ASSIGNED, verdict, error.reason, str(error))
        _warn_of_unrestored_revisions(state)
    elif not resolved.targets:
        message = "spec.traffic has no target with a revisionName or configurationName."
        state.conditions.set(TRAFFIC_ASSIGNED, "False", "TrafficMissing", message)
    elif problem := next(_find_traffic_errors(resolved.targets), ""):
        state.conditions.set(TRAFFIC_ASSIGNED, "False", "InvalidTraffic", problem)
    else:
        _assign_traffic(state, resolved.targets)


def _warn_of_unrestored_revisions(state: Reconciliation) -> None:
    if state.status.get("traffic") or not backups.get_restore_name(state.obj):
        return
    for target in labeler.list_traffic(state.obj):
        name = target.get("revisionName")
        if name and state.get(REVISION, name) is None:
            message = f'Revision "{name}" was not restored; restore it or remove its traffic target'
            state.events.append(Event("Warning", "RevisionNotRestored", message))


def _find_traffic_errors(targets: Sequence[TrafficTarget]) -> Iterator[str]:
    """Yield what no gateway could serve. The webhook refuses it too, but may be disabled."""
    for tag, group in resolution.group_by_tag(targets).items():
        percents = [target.percent for target in group]
        if "." in tag:
            yield f'spec.traffic: tag "{tag}" contains a dot; use a single DNS label.'
        if sum(percents) != 100 or min(percents) < 0:
            subject = f'tag "{tag}"' if tag else "the Route"
            yield f"spec.traffic: {subject} has the percentages {percents}; split exactly 100."


def _assign_traffic(state: Reconciliation, targets: Sequence[TrafficTarget]) -> None:
    traffic = kingress.plan_traffic(state.obj, targets, state.reader)
    _report_traffic(state, targets, traffic)
    state.conditions.set(TRAFFIC_ASSIGNED, "True")
    placeholders.check_ownership(state, traffic.hosts)
    stored = state.get_child(KINGRESS, child_ingress.get_name(state.obj))
    if stored and placeholders.carry_over_visibility(state, traffic.hosts, stored):
        child_ingress.mark_not_configured(state)
        return
    placeholders.declare(state, traffic.hosts, stored)
    issued = tls.declare(state, traffic.hosts)
    traffic = replace(traffic, rollout=_roll_out(state, traffic.rollout, stored))
    _declare_ingress(state, traffic, issued)
    _report_traffic(state, targets, traffic, issued)
    state.findings += kingress.find_exposed_tags(state.obj, traffic, state.reader)


def _roll_out(state: Reconciliation, goal: Rollout, ingress: Raw | None) -> Rollout:
    """Return the current step of the rollout. A simulation that assumes readiness skips it."""
    seconds = _get_rollout_seconds(state)
    if ingress is None or seconds <= 0 or state.assumes_ready:
        return goal
    now = (state.now - _EPOCH) // timedelta(microseconds=1) * 1000
    stored = rollout.parse(annotations_of(ingress).get(rollout.ANNOTATION, ""))
    if ingresses.is_ready(ingress):
        stored = rollout.schedule(stored, now, seconds)
    current = rollout.advance(stored, goal, now)
    if current.next_step_time:
        state.requeue_after(max(0, current.next_step_time - now) / rollout.SECOND)
    return current


def _get_rollout_seconds(state: Reconciliation) -> int:
    seconds = get_annotated_seconds(state.obj, keys.ROLLOUT_DURATION)
    return seconds or knative_hosts.load_network_config(state.reader).rollout_seconds


def _declare_ingress(
    state: Reconciliation, traffic: Traffic, issued: Sequence[Certificate]
) -> None:
    is_rolling = traffic.rollout.is_in_progress
    ingress_tls = certificates.build_tls(issued, state.namespace)
    child_ingress.declare(
        state,
        kingress.build_spec(state.obj, traffic, state.reader, ingress_tls),
        kingress.build_labels(state.obj),
        kingress.build_annotations(traffic),
        is_pinned=is_rolling,
    )
    if is_rolling and state.conditions.status(INGRESS_READY) != "False":
        message = "A gradual rollout of the latest revision(s) is in progress."
        state.conditions.set(INGRESS_READY, "Unknown", "RolloutInProgress", message)


def _report_traffic(
    state: Reconciliation,
    targets: Sequence[TrafficTarget],
    traffic: Traffic,
    issued: Sequence[Certificate] = (),
) -> None:
    scheme = knative_hosts.load_network_config(state.reader).scheme
    urls = {tag: status.build_url(names, scheme, issued) for tag, names in traffic.hosts.items()}
    state.status.update(
        url=urls[""],
        address={"url": status.build_address(traffic.hosts[""], issued)},
        traffic=status.build_traffic(targets, traffic.rollout, urls),
    )


def _report_error(state: Reconciliation, error: Exception) -> None:
    """Report the error, and keep everything that the stored KIngress may still use."""
    state.obsolete.clear()
    message = (
        f"domain name error: {error}" if isinstance(error, naming.InvalidNameError) else str(error)
    )
    state.errors.append(
        ReconcileFailure(message, "config" if isinstance(error, ConfigError) else "routes")
    )
    if isinstance(error, NotOwnedError):
        _report_not_owned(state, error)
    else:
        kind = INGRESS_READY if isinstance(error, HttpOptionError) else TRAFFIC_ASSIGNED
        state.conditions.set(kind, "False", "ErrorConfig", message)


def _report_not_owned(state: Reconciliation, error: NotOwnedError) -> None:
    if error.ref.group_kind == CERTIFICATE.identity:
        certificates.report_not_owned(state, error)
        return
    message = str(error)
    if kind := _PLACEHOLDER_KINDS.get(error.ref.group_kind):
        message = f'There is an existing placeholder {kind} "{error.ref.name}" that we do not own.'
    state.conditions.set(INGRESS_READY, "False", "NotOwned", message)
