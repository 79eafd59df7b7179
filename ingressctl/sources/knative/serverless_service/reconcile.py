"""Reconcile a ServerlessService."""

from collections.abc import Mapping, Sequence
from datetime import datetime

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, is_terminating, kind_of
from ingressctl.api.switches import Switch
from ingressctl.core import waits
from ingressctl.core.results.outcome import Outcome, ReconcileFailure
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.serving import resources
from ingressctl.sources.knative.common.reconciliation import NotOwnedError, Reconciliation
from ingressctl.sources.knative.serverless_service import endpoints, pod_addressability, services

_POPULATED = "EndpointsPopulated"
_ACTIVATOR = "ActivatorEndpointsPopulated"


class _MissingObjectError(Exception):
    """An object that the reconcile needs does not exist. The message is Knative's."""


class _PendingWorkloadError(Exception):
    """The Deployment is absent. It is created and deleted in parallel with the PodAutoscaler."""


def reconcile(obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
    """Return the Services, Endpoints and status, or only the mesh objects beside Knative."""
    mesh = pod_addressability.reconcile(obj, reader=reader, now=now)
    if not reader.settings.replaces_serving or is_terminating(obj):
        return mesh
    state = Reconciliation(obj, (_POPULATED,), reader, now)
    try:
        _reconcile_private_service(state)
        _reconcile_public_service(state)
        _reconcile_endpoints(state)
    except NotOwnedError as error:
        kind, name = error.ref.kind, error.ref.name
        message = f"Resource {name} of type {kind} is not owned by SKS"
        state.conditions.set(_POPULATED, "False", "NotOwned", message)
        state.errors.append(
            ReconcileFailure(f"SKS: {state.name} does not own {kind}: {name}", "components")
        )
    except _PendingWorkloadError as error:
        state.conditions.set(_POPULATED, "Unknown", "NoHealthyBackends", str(error))
    except _MissingObjectError as error:
        state.errors.append(ReconcileFailure(str(error), "components"))
    return replace(
        state.finish(), provider=mesh.provider, objects=mesh.objects, route_kinds=mesh.route_kinds
    )


def _reconcile_private_service(state: Reconciliation) -> None:
    selector, name = _get_selector(state), services.get_private_name(state.name)
    stored = state.get_child(resources.SERVICE, name)
    desired = services.declare_private(state, selector)["spec"]
    if stored is None:
        _mark_pending(state, "CreatingPrivateService")
    elif any((stored.get("spec") or {}).get(key) != value for key, value in desired.items()):
        _mark_pending(state, "UpdatingPrivateService")
    state.status["privateServiceName"] = name


def _get_selector(state: Reconciliation) -> Mapping[str, str]:
    target = state.spec.get("objectRef") or {}
    group, kind = kind_of(target)
    name = target.get("name") or ""
    workload = state.reader.get(Ref(group, kind, state.namespace, name)) or {}
    if not workload and waits.is_reported_as_progress(state.reader):
        raise _PendingWorkloadError(f"waiting for {kind} {name} to be created")
    selector = get_mapping(workload, "spec", "selector", "matchLabels")
    if not selector:
        problem = "has no matchLabels" if workload else "not found"
        raise _MissingObjectError(
            "error retrieving deployment selector spec: error fetching Pod Scalable "
            f'{state.namespace}/{name}: {kind.lower()}s.{group} "{name}" {problem}'
        )
    return selector


def _reconcile_public_service(state: Reconciliation) -> None:
    if state.get_child(resources.SERVICE, state.name) is None:
        _mark_pending(state, "CreatingPublicService")
    services.declare_public(state)
    state.status["serviceName"] = state.name


def _reconcile_endpoints(state: Reconciliation) -> None:
    """Send traffic to the activators if the spec says so or no pod is ready, provided any exist."""
    namespace, _, name = state.reader.settings.activator_service.partition("/")
    activators = _read_subsets(state, namespace, name, "activator service")
    pods = _read_subsets(
        state, state.namespace, state.status["privateServiceName"], "private K8s Service"
    )
    has_pods, has_activators = _has_ready(state, pods), _has_ready(state, activators)
    needs_activator = state.spec.get("mode") == "Proxy" or not has_pods
    subsets = pods or ()
    if needs_activator and has_activators:
        size = state.spec.get("numActivators") or 0
        subsets = endpoints.select_activators(activators or (), size, state.name)
    endpoints.declare(state, subsets)
    if has_pods:
        state.conditions.set(_POPULATED, "True")
    else:
        _mark_pending(state, "NoHealthyBackends")
    _report_activator(state, is_needed=needs_activator, is_available=has_activators)


def _read_subsets(
    state: Reconciliation, namespace: str, name: str, description: str
) -> Sequence[Raw] | None:
    """Return the subsets of a Service's Endpoints, or None if they do not exist yet."""
    found = state.reader.get(Ref(*resources.ENDPOINTS.identity, namespace, name))
    if found is not None:
        return found.get("subsets") or ()
    if state.reader.is_enabled(Switch.SKS_MISSING_ENDPOINTS) or state.assumes_ready:
        return None
    raise _MissingObjectError(
        f'failed to get {description} endpoints: endpoints "{name}" not found'
    )


def _has_ready(state: Reconciliation, subsets: Sequence[Raw] | None) -> bool:
    if subsets is None:
        return state.assumes_ready
    return bool(endpoints.list_ready(subsets))


def _report_activator(state: Reconciliation, *, is_needed: bool, is_available: bool) -> None:
    if is_needed and not is_available and state.reader.is_enabled(Switch.SKS_MISSING_ENDPOINTS):
        message = f"Service {state.reader.settings.activator_service} has no ready pod"
        state.conditions.set(_ACTIVATOR, "False", "NoActivator", message)
    else:  # Knative uses this message for both statuses
        message = "Revision is backed by Activator"
        state.conditions.set(_ACTIVATOR, "True" if is_needed else "False", _ACTIVATOR, message)


def _mark_pending(state: Reconciliation, reason: str) -> None:
    state.conditions.set(_POPULATED, "Unknown", reason, "K8s Service is not ready")
