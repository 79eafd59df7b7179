"""Derive component status from observed or assumed workloads.

With `--assume ready`, a workload that is missing or has no status counts as ready, unless the
service's stored status already reports on it. A missing workload that another controller manages
leaves the status unchanged, except in the controller beside KServe, which knows that it is absent.
"""

from collections.abc import Container, Iterable, Mapping
from typing import Any
from urllib.parse import urlsplit

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.knative.names import build_revision_name
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.inferenceservices import Canary
from ingressctl.api.observed_generation import is_outdated
from ingressctl.api.refs import Raw, controller_of, uid_of
from ingressctl.api.switches import Switch
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core import naming, waits
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_SERVICE, SERVICE
from ingressctl.core.routing import knative_hosts
from ingressctl.core.status import conditions, workload_progress
from ingressctl.core.status.conditions import ConditionState
from ingressctl.sources.kserve.common import domain_templates, private_hosts
from ingressctl.sources.kserve.inferenceservice import readiness
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import (
    deployment_status,
    next_revision,
    revisions,
    served_traffic,
)
from ingressctl.sources.kserve.inferenceservice.workload import Workload

ROUTE_READY = {
    "predictor": "PredictorRouteReady",
    "transformer": "TransformerRouteReady",
    "explainer": "ExplainerRoutesReady",
}
CONFIGURATION_READY = {
    "predictor": "PredictorConfigurationReady",
    "transformer": "TransformerConfigurationReady",
    "explainer": "ExplainerConfigurationReady",
}
ASSUMED = ConditionState("True", "AssumedReady", "the input has no status; assumed to be ready")


def update_standard_status(scope: ServiceScope, component: str, workload: Workload | None) -> None:
    """Set the component's Ready condition and URL. Raises InvalidNameError.

    The URL is rendered from the merged metadata of `workload`, or from the service's if it is None.
    """
    service, draft = scope.service, scope.draft
    name = service.object_name(component)
    deployments = _get_deployments(scope, name)
    if deployments and deployments[0].get("status"):
        ready = deployment_status.compute_readiness(deployments)
        _copy_observed_generation(scope, deployments[0])
    elif scope.assumes_ready:
        ready = _get_stored_readiness(scope, component) or ASSUMED
    elif _knows_deployments(scope):
        ready = deployment_status.compute_readiness(deployments)
    else:
        return
    if ready.status == "False" and _are_starting(scope, deployments):
        ready = ready._replace(status="Unknown")
    draft.conditions.set(readiness.READY[component], *ready)
    _update(scope, component, {})
    if ready.status == "True":
        _set_standard_url(scope, component, workload)


def _are_starting(scope: ServiceScope, workloads: Iterable[Raw]) -> bool:
    is_patient = waits.is_reported_as_progress(scope.reader)
    return is_patient and all(map(workload_progress.is_starting, workloads))


def _knows_deployments(scope: ServiceScope) -> bool:
    """Return whether a missing Deployment has no pods, whatever the stored status reports."""
    return "workloads" in scope.reader.settings.write or scope.is_following_kserve


def _get_deployments(scope: ServiceScope, name: str) -> list[Raw]:
    """Return the component's Deployment and its worker Deployment, if they exist."""
    return list(filter(None, map(scope.get_deployment, (name, f"{name}-worker"))))


def _get_stored_readiness(scope: ServiceScope, component: str) -> ConditionState | None:
    """Return the component's readiness from the service's stored status, or None."""
    kind = readiness.READY[component]
    if not scope.has_observed_condition(kind):
        return None
    return ConditionState.of(scope.draft.conditions.get(kind))


def _copy_observed_generation(scope: ServiceScope, obj: Raw) -> None:
    """Copy the workload's observedGeneration, as KServe does.

    This applies only if the service has no generation of its own, or KServe writes its status.
    """
    generation = (obj.get("status") or {}).get("observedGeneration")
    has_own = scope.service.raw["metadata"].get("generation")
    if generation and (not has_own or scope.reader.settings.controller.shares_status):
        scope.draft.fields["observedGeneration"] = generation


def _set_standard_url(scope: ServiceScope, component: str, workload: Workload | None) -> None:
    """Set the component's http URL.

    KServe renders it from the object name and merged metadata. A compatibility switch uses the
    route's host instead.
    """
    service, reader = scope.service, scope.reader
    if component == "explainer" and private_hosts.has_private_explainer(service.raw, reader):
        host = domain_templates.format_internal_host(
            service, service.object_name(component), reader
        )
        _update(scope, component, {"url": f"http://{host}"})
        return
    ingress = scope.load_ingress()
    is_consistent = reader.is_enabled(Switch.CONSISTENT_COMPONENT_HOST)
    try:
        if is_consistent or workload is None:
            name = service.object_name(component)
            if is_consistent and component not in service.legacy:
                name = f"{service.name}-{component}"
            host = domain_templates.render_host(service, name, ingress, reader)
        else:
            host = naming.render_host(
                ingress.domainTemplate,
                name=workload.name,
                namespace=service.namespace,
                domain=ingress.ingressDomain,
                annotations=workload.annotations,
                labels=workload.labels,
                name_missing_keys=reader.is_enabled(Switch.REPORT_MISSING_TEMPLATE_KEY),
            )
    except naming.InvalidNameError:
        if not reader.is_enabled(Switch.VALIDATE_PUBLISHED_HOSTS):
            raise
        return
    _update(scope, component, {"url": f"http://{host}"})


def update_knative_status(scope: ServiceScope, component: str, desired: Raw | None) -> None:
    """Copy revisions, traffic, URL and conditions from the component's Knative Service.

    If readiness is assumed, a missing status is predicted from the `desired` Service.
    """
    name = scope.service.object_name(component)
    stored = scope.reader.get(scope.build_ref(KNATIVE_SERVICE, name))
    status = (stored or {}).get("status")
    if scope.assumes_ready and desired is not None:
        if not status:
            status = _predict_first_status(scope, component, desired)
        elif not uid_of(stored or {}):  # the status of a predicted revision has no URL
            status = {**_predict_urls(scope, desired), **status}
    if not status:
        _reset_stale_readiness(scope, component, exists=stored is not None)
        return
    is_wanted = _is_split_wanted(scope, component, stored, status)
    previous = scope.get_component_status(component)
    tracked = revisions.track(previous, status, is_wanted=is_wanted)
    stays_ready = False
    if stored and desired and _waits_for_gateways(scope):
        was_ready = conditions.get_status(scope.service.status, "Ready") == "True"
        stays_ready = was_ready and served_traffic.is_only_reweighted(previous, stored, desired)
        if "traffic" in tracked:
            tracked["traffic"] = served_traffic.select_served(
                previous, stored, desired, stays_ready=stays_ready
            )
    _update(scope, component, tracked)
    _track_visibility(scope, component, str(status.get("url") or ""))
    _copy_observed_generation(scope, {"status": status})
    if not stays_ready:
        is_starting = stored is not None and _are_starting(scope, [stored])
        _copy_knative_conditions(scope, component, status, is_starting=is_starting)


def _waits_for_gateways(scope: ServiceScope) -> bool:
    """Return whether this is a controller that writes the Knative Services and their routes."""
    reader = scope.reader
    is_writer = reader.snapshot.is_live and "workloads" in reader.settings.write
    return is_writer and reader.is_enabled(Switch.WAIT_FOR_GATEWAY)


def track_rollout(scope: ServiceScope, component: str, stored: Raw | None) -> None:
    """Update only the rolled-out revisions, from the component's stored Knative Service."""
    status = get_mapping(stored, "status")
    if _is_split_wanted(scope, component, stored, status):
        tracked = revisions.track_rollout(scope.get_component_status(component), status)
        if known := {key: name for key, name in tracked.items() if name}:
            _update(scope, component, known)


def _is_split_wanted(
    scope: ServiceScope, component: str, stored: Raw | None, status: Mapping[str, Any]
) -> bool:
    """Return whether the split in a Knative Service's status may change what is rolled out.

    It may not if the spec has taken the latest revision's traffic back already. Nor may a split
    that only holds traffic back, which looks like a rollback that the manifest does not ask for.
    """
    if stored is None or not scope.reader.is_enabled(Switch.SKIP_ROLLED_BACK_REVISION):
        return True
    if not scope.get_component_status(component).get("latestRolledoutRevision"):
        return True
    if revisions.get_latest_percent({"spec": status}) == FULL_PERCENT:
        return revisions.get_latest_percent(stored) == FULL_PERCENT
    percent = dict(scope.service.components)[component].canaryTrafficPercent
    return percent is not None and percent < FULL_PERCENT


def _track_visibility(scope: ServiceScope, component: str, url: str) -> None:
    """Replace the URL of a component that became private or public, even if it is not ready."""
    stored = scope.draft.get_component_url(component)
    if not (url and stored and scope.reader.is_enabled(Switch.PRUNE_STALE_ROUTES)):
        return
    name = scope.service.object_name(component)
    internal = domain_templates.format_internal_host(scope.service, name, scope.reader)
    if (urlsplit(url).hostname == internal) != (urlsplit(stored).hostname == internal):
        _update(scope, component, {"url": url})


def _reset_stale_readiness(scope: ServiceScope, component: str, *, exists: bool) -> None:
    """Reset readiness left over from a previous Service while the new one has no status."""
    known = exists or "workloads" in scope.reader.settings.write
    was_ready = readiness.is_ready(component, scope.draft.conditions)
    is_stale = known and was_ready and not scope.assumes_ready
    if is_stale and scope.reader.is_enabled(Switch.READY_REQUIRES_COMPONENTS):
        scope.draft.conditions.set(readiness.READY[component], "Unknown")


def _copy_knative_conditions(
    scope: ServiceScope, component: str, status: Mapping[str, Any], *, is_starting: bool
) -> None:
    sources = {
        readiness.READY[component]: "RoutesReady" if _is_reverted(scope, component) else "Ready",
        ROUTE_READY[component]: "RoutesReady",
        CONFIGURATION_READY[component]: "ConfigurationsReady",
    }
    for kind, source in sources.items():
        if condition := conditions.get_condition(status, source):
            state = ConditionState.of(condition)
            if is_starting and state.status == "False":
                state = state._replace(status="Unknown")
            scope.draft.conditions.set(kind, *state)


def _is_reverted(scope: ServiceScope, component: str) -> bool:
    """Return whether the only pod serves the spec, so that the latest revision never gets one."""
    raw = scope.service.raw
    if "workloads" not in scope.reader.settings.write or is_outdated(raw):
        return False
    progress = rollouts.read_progress(raw)
    if progress is None or progress.canary != component:
        return False
    return progress.is_reverted and not progress.is_stable_down


def _predict_first_status(
    scope: ServiceScope, component: str, desired: Raw
) -> dict[str, Any] | None:
    """Return a ready status with revision NAME-00001 and the URL Knative would assign.

    If the service already has a stored status, only fill in a missing URL and return None.
    """
    address = _predict_urls(scope, desired)
    if scope.has_observed_condition(readiness.READY[component]):
        if readiness.is_ready(component, scope.draft.conditions):
            _update(scope, component, {**address, **scope.get_component_status(component)})
        return None
    revision = build_revision_name(desired["metadata"]["name"])
    return {**address, **next_revision.build_ready_status(revision, desired)}


def _predict_urls(scope: ServiceScope, desired: Raw) -> dict[str, Any]:
    name = desired["metadata"]["name"]
    try:
        host = knative_hosts.render_object_host(desired, scope.reader)
    except naming.InvalidNameError:
        return {}
    internal = domain_templates.format_internal_host(scope.service, name, scope.reader)
    return {"url": f"http://{host}", "address": {"url": f"http://{internal}"}}


def _update(scope: ServiceScope, component: str, status: Mapping[str, Any]) -> None:
    """Merge fields into a component's status without mutating the stored object."""
    scope.draft.set_component(component, {**scope.get_component_status(component), **status})


def clear(scope: ServiceScope, component: str) -> None:
    """Remove a component's entry and its conditions from the status, if it has any."""
    fields, current = scope.draft.fields, scope.draft.conditions
    components = fields.get("components") or {}
    if component not in components and not current.has(readiness.READY[component]):
        return
    for kinds in (readiness.READY, ROUTE_READY, CONFIGURATION_READY):
        current.drop(kinds[component])
    fields["components"] = {key: value for key, value in components.items() if key != component}


def _get_backend_objects(scope: ServiceScope, name: str) -> list[Raw]:
    """Return the Service and Deployment with this name, if they exist."""
    refs = (scope.build_ref(kind, name) for kind in (SERVICE, DEPLOYMENT))
    return [obj for obj in map(scope.reader.get, refs) if obj is not None]


def is_name_taken(scope: ServiceScope, name: str) -> bool:
    """Return whether a live Service or Deployment of this name has another owner.

    If ingressctl does not manage workloads, an object without a controller is accepted.
    """
    manages_workloads = "workloads" in scope.reader.settings.write
    return any(
        uid_of(obj)
        and (manages_workloads or controller_of(obj))
        and not scope.service.owner.controls(obj)
        for obj in _get_backend_objects(scope, name)
    )


def is_terminating(scope: ServiceScope, name: str) -> bool:
    """Return whether the Service or Deployment with this name is being deleted."""
    return any(
        obj["metadata"].get("deletionTimestamp") for obj in _get_backend_objects(scope, name)
    )


def is_canary_ready(scope: ServiceScope, canary: Canary, unbuilt: Container[str] = ()) -> bool:
    """Return whether the canary's Deployment has an available replica.

    The Deployments in `unbuilt` cannot be created, so they are not assumed to become ready.
    """
    name = scope.service.canary_name(canary)
    if scope.reader.is_enabled(Switch.SELECT_CANARY_RUNTIME) and (
        is_name_taken(scope, name) or is_terminating(scope, name)
    ):
        return False
    if status := scope.get_deployment(name).get("status"):
        return (status.get("availableReplicas") or 0) > 0
    stored = scope.stored_canaries.get(canary.predictor.name or "")
    if scope.assumes_ready:
        return name not in unbuilt if stored is None or scope.is_fresh else stored
    return bool(stored) and not _knows_deployments(scope)


def update_canary_statuses(scope: ServiceScope, ready: tuple[Canary, ...]) -> None:
    """Set canaryStatuses and CanaryPredictorReady, or remove both without canaries."""
    draft, present = scope.draft, scope.service.canaries
    if not present:
        draft.fields.pop("canaryStatuses", None)
        draft.conditions.drop("CanaryPredictorReady")
        return
    draft.fields["canaryStatuses"] = [
        build_canary_status(canary, ready=canary in ready) for canary in present
    ]
    if len(ready) == len(present):
        draft.conditions.set("CanaryPredictorReady", "True", "AllCanariesReady")
    else:
        draft.conditions.set("CanaryPredictorReady", "False", "CanariesNotReady")


def build_canary_status(canary: Canary, *, ready: bool) -> Raw:
    """Return an entry for status.canaryStatuses."""
    return {
        "name": canary.predictor.name,
        "ready": ready,
        "trafficPercent": canary.trafficPercent,
        "modelStatus": {"transitionStatus": ""},  # required by the schema, always empty
    }


def aggregate_conditions(scope: ServiceScope) -> None:
    """Set RoutesReady and LatestDeploymentReady, naming the last unready component."""
    for kind, parts in (
        ("RoutesReady", ROUTE_READY),
        ("LatestDeploymentReady", CONFIGURATION_READY),
    ):
        present = [parts[name] for name, _ in scope.service.components]
        unready = [part for part in present if not scope.draft.conditions.is_true(part)]
        if not unready:
            scope.draft.conditions.set(kind, "True")
            continue
        known = scope.draft.conditions.status(unready[-1]) == "False"
        scope.draft.conditions.set(
            kind, "False" if known else "Unknown", f"{unready[-1]} not ready"
        )
