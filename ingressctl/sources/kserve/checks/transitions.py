"""Check for changes between two valid states that lose requests or misdirect them on the way."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import UTC, datetime
from typing import TYPE_CHECKING, NamedTuple

from ingressctl.api.formats.mappings import get_mapping, list_items, omit_keys
from ingressctl.api.kserve.inferenceservices import FieldTypeError, InferenceService
from ingressctl.api.refs import Raw, Ref, ref_of, uid_of
from ingressctl.api.switches import Switch
from ingressctl.core.deferred import DeferredModule
from ingressctl.core.drift import workloads
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_SERVICE, SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext
from ingressctl.sources.kserve.common import private_hosts
from ingressctl.sources.kserve.inferenceservice import reconcile, views
from ingressctl.sources.kserve.inferenceservice.status import revisions
from ingressctl.sources.kserve.inferenceservice.workloads import (
    grace_periods,
    port_changes,
)

if TYPE_CHECKING:
    from ingressctl.sources.kserve.refusals import workload_edits
else:
    workload_edits = DeferredModule("ingressctl.sources.kserve.refusals.workload_edits")

_NOT_IN_PODS = frozenset(
    {"minReplicas", "maxReplicas", "scaleTarget", "scaleMetric", "autoScaling", "timeout"}
)

_ANY_TIME = datetime.fromtimestamp(0, UTC)


class _Workload(NamedTuple):
    """One Deployment of a service. A canary belongs to the component `predictor`."""

    component: str
    name: str


def check(context: KServeContext) -> Iterator[Finding]:
    """Compare each service with its version before the change."""
    previous = context.base.previous
    for service in context.services:
        stored = None if previous is None else previous.get(service.ref)
        if stored is None or stored is context.base.get(service.ref):
            continue
        try:
            before = views.read(stored, context.reader)
        except FieldTypeError:
            continue
        if context.get_mode(service) == "Standard":
            yield from _check_grace_periods(before, service, context)
            yield from _check_ports(service, context)
        elif not revisions.holds_traffic(context.reader):
            yield from _check_revisions(before, service, context)
        if service.stopped and not private_hosts.can_restore_tags(context.reader):
            yield from _check_private_tags(stored, context)


def _check_private_tags(stored: Raw, context: KServeContext) -> Iterator[Finding]:
    """Report the private tags whose labels a stop deletes."""
    reader = Reader(context.base, context.settings, providers=context.reader.providers)
    for name in sorted(private_hosts.list_private_placeholders(stored, reader)):
        yield Finding.of(codes.PRIVATE_TAG_FORGOTTEN, ref_of(stored), name=name)


def _check_grace_periods(
    before: InferenceService, after: InferenceService, context: KServeContext
) -> Iterator[Finding]:
    """Report each component whose replaced pods are killed before a request has timed out."""
    # The baseline may or may not have the webhook's defaults, so either form counts as unchanged.
    written = InferenceService(context.base.get(after.ref) or after.raw)
    new_specs = [_list_pod_specs(version) for version in (written, after)]
    reported: set[str] = set()
    for (component, name), spec in _list_pod_specs(before).items():
        own = get_mapping(before.raw["spec"], component)
        is_customized = any(key in own or key in spec for key in ("timeout", grace_periods.FIELD))
        if component in reported or not is_customized:
            continue
        ref = Ref(*DEPLOYMENT, before.namespace, name)
        old, new = context.base.get(ref), context.snapshot.get(ref)
        if old and new and "workloads" in context.settings.write:
            is_replaced = not workloads.has_desired_template(old, new)
        else:
            is_replaced = all(spec != specs.get(_Workload(component, name)) for specs in new_specs)
        # The old pods have the grace period of their Deployment, if the baseline has that.
        pod = get_mapping(old, "spec", "template", "spec") or {**own, **spec}
        grace = pod.get(grace_periods.FIELD, grace_periods.KUBERNETES_DEFAULT)
        timeout = own.get("timeout") or grace_periods.DEFAULT_TIMEOUT
        if is_replaced and isinstance(grace, int) and grace < timeout:
            reported.add(component)
            yield Finding.of(
                codes.GRACE_PERIOD_CUTS_REQUESTS,
                before.ref,
                path=f"spec.{component}.{grace_periods.FIELD}",
                component=component,
                grace=grace,
                timeout=timeout,
            )


def _list_pod_specs(service: InferenceService) -> dict[_Workload, dict[str, object]]:
    """Return the fields that shape each Deployment's pods."""
    spec = service.raw.get("spec") or {}
    parts = {
        _Workload(name, service.object_name(name)): spec.get(name) for name, _ in service.components
    }
    for canary, raw in zip(service.canaries, list_items(spec, "canary"), strict=False):
        parts[_Workload("predictor", service.canary_name(canary))] = raw.get("predictor")
    return {key: omit_keys(part or {}, *_NOT_IN_PODS) for key, part in parts.items()}


def _check_ports(service: InferenceService, context: KServeContext) -> Iterator[Finding]:
    """Report each workload whose change of ports can fail requests."""
    is_graceful = context.reader.is_enabled(Switch.GRACEFUL_PROMOTION)
    takes_steps = is_graceful and context.settings.controller.workloads.hands_over_traffic
    for _, name in _list_pod_specs(service):
        old = _find_pair(service.namespace, name, context.base)
        new = _find_pair(service.namespace, name, context.snapshot)
        if old is None or new is None:
            continue
        if cause := port_changes.explain_loss(new, old, takes_steps=takes_steps):
            remedy = workload_edits.suggest_port_change(service, name, old, context.reader)
            yield Finding.of(
                codes.PORT_CHANGE_FAILS_REQUESTS, service.ref, name=name, cause=cause, remedy=remedy
            )


def _find_pair(namespace: str, name: str, snapshot: Snapshot) -> port_changes.Pair | None:
    """Return the Service and the Deployment of a name, if both exist."""
    service = snapshot.get(Ref(*SERVICE, namespace, name))
    deployment = snapshot.get(Ref(*DEPLOYMENT, namespace, name))
    return port_changes.Pair(service, deployment) if service and deployment else None


def _check_revisions(
    before: InferenceService, after: InferenceService, context: KServeContext
) -> Iterator[Finding]:
    """Report a revision that Knative would give more traffic while the new one starts."""
    for component, _ in before.components:
        percent = revisions.get_percent(after.raw, component)
        is_raised = percent > _get_served_percent(before, component, context)
        if not is_raised or component not in dict(after.components):
            continue
        if revision := _find_abandoned(component, before, after, context):
            yield Finding.of(
                codes.ABANDONED_REVISION_GAINS_TRAFFIC,
                before.ref,
                path=f"spec.{component}",
                difference=Switch.SKIP_ROLLED_BACK_REVISION,
                revision=revision,
                percent=percent,
            )


def _get_served_percent(service: InferenceService, component: str, context: KServeContext) -> int:
    """Prefer the share in the Knative Service, which a rollout plan may have set."""
    ref = Ref(*KNATIVE_SERVICE, service.namespace, service.object_name(component))
    stored = context.base.get(ref)
    if stored and uid_of(service.raw):
        return revisions.get_latest_percent(stored)
    return revisions.get_percent(service.raw, component)


def _find_abandoned(
    component: str, before: InferenceService, after: InferenceService, context: KServeContext
) -> str:
    """Return the canary that stays the latest ready revision until a newer one is ready, or ""."""
    status = get_mapping(before.status, "components", component)
    stable, ready = status.get("latestRolledoutRevision"), status.get("latestReadyRevision")
    newest = status.get("latestCreatedRevision")
    if stable and ready not in (None, stable, newest):
        return str(ready)  # an earlier change has already replaced it
    if not _creates_revision(component, before, after, context):
        return ""
    if stable and newest != stable:
        return str(newest)
    # A manifest has no revisions, but its percentage shows that the latest one is a canary.
    return "" if uid_of(before.raw) else f'"latest" of the {component}'


def _creates_revision(
    component: str, before: InferenceService, after: InferenceService, context: KServeContext
) -> bool:
    ref = Ref(*KNATIVE_SERVICE, before.namespace, before.object_name(component))
    old, new = context.base.get(ref), context.find_desired(before.ref, ref)
    if old and new and uid_of(before.raw):
        previous = context.base.previous
        if previous and context.settings.controller.lacking:
            # A release's stored template differs from any prediction, so two of those are compared.
            pairs = ((before.raw, previous), (after.raw, context.snapshot))
            first, second = (_predict_template(ref, *pair, context) for pair in pairs)
            return first != second
        return not workloads.has_desired_template(old, new)
    # The baseline may or may not have the webhook's defaults, so either form counts as unchanged.
    versions = (after.raw, context.base.get(after.ref) or after.raw)
    inputs = [_get_template_inputs(version, component) for version in versions]
    return _get_template_inputs(before.raw, component) not in inputs


def _predict_template(ref: Ref, service: Raw, snapshot: Snapshot, context: KServeContext) -> Raw:
    settings = context.settings.with_setup("kserve")
    reader = Reader(snapshot, settings, providers=context.reader.providers)
    outcome = reconcile.reconcile(service, reader=reader, now=_ANY_TIME)
    body = next((child.body for child in outcome.children if child.ref == ref), None)
    return get_mapping(body, "spec", "template")


def _get_template_inputs(service: Raw, component: str) -> Raw:
    return omit_keys(get_mapping(service, "spec", component), "canaryTrafficPercent")
