"""Derive the routes that a service was last served with from its status and workloads.

This is for a service that cannot be routed from its spec: one that must withdraw a canary, or that
has no record of its xDS routes because it was unready during the upgrade from an older release.
"""

from typing import Any

from ingressctl.api.kserve.inferenceservices import (
    CLUSTER_LOCAL,
    KNATIVE_VISIBILITY,
    KSERVE_VISIBILITY,
    FieldTypeError,
    InferenceService,
)
from ingressctl.api.refs import Raw, owner_of, ref_of
from ingressctl.core.calls import backends
from ingressctl.core.model import Route
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.common import claim_priority, configuration, deployment_modes
from ingressctl.sources.kserve.inferenceservice import readiness, routing_phase, views
from ingressctl.sources.kserve.inferenceservice.reconcile_state import StatusDraft
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.workloads.canary_changes import handover
from ingressctl.sources.kserve.rollouts import target as rollout_target


def recover_routes(obj: Raw, reader: Reader) -> tuple[Route, ...]:
    """Route the components that have been ready as if they still were. Raises ConfigError."""
    if not obj["status"].get("url"):
        return ()
    try:
        current = views.read(obj, reader)
    except FieldTypeError:
        current = InferenceService({**obj, "spec": {}})
    mode = deployment_modes.resolve(current, reader)
    provider = deployment_modes.select_provider(mode, configuration.load_ingress(reader), reader)
    if provider not in reader.providers or reader.providers[provider].kinds:
        return ()
    service = reconstruct(current, reader)
    if service is None:
        return ()
    service = rollout_target.with_stored_weight(service, mode)
    routes, _ = build_routes(service, mode, reader)
    is_public = claim_priority.has_public_url(obj, reader)
    # If the hosts have changed since, running Envoys have better routes than these.
    return routes if not is_public or claim_priority.has_reported_host(obj, routes) else ()


def build_routes(
    service: InferenceService, mode: str, reader: Reader
) -> tuple[tuple[Route, ...], str]:
    """Return the routes of a reconstructed service, and their provider. Raises ConfigError."""
    config, draft = configuration.load(reader), StatusDraft.of(service, reader)
    for name, _ in service.components:
        draft.conditions.set(readiness.READY[name], "True")
    scope = ServiceScope(service, config, mode, draft, reader)
    draft.leaving = handover.list_stored_leaving_canaries(scope)
    routing, provider = routing_phase.run_routing_phase(service, config, mode, {}, draft, reader)
    return routing.routes, provider


def reconstruct(
    service: InferenceService, reader: Reader, predictor_name: str | None = None
) -> InferenceService | None:
    """Return the service as it was last routed, or None if that cannot be determined."""
    components = service.status.get("components") or {}
    served = [name for name in readiness.READY if (components.get(name) or {}).get("url")]
    canaries = _recorded_canaries(service)
    if predictor_name is None:
        predictor_name = _find_predictor_name(service, canaries, reader)
    if "predictor" not in served or predictor_name is None:
        return None
    timeouts = {name: component.timeout for name, component in service.components}
    spec: dict[str, Any] = {name: {"timeout": timeouts.get(name)} for name in served}
    spec["predictor"]["name"] = predictor_name
    spec["canary"] = canaries
    labels = dict(service.labels)
    if not claim_priority.has_public_url(service.raw, reader):  # a rejected edit publishes nothing
        labels |= dict.fromkeys((KSERVE_VISIBILITY, KNATIVE_VISIBILITY), CLUSTER_LOCAL)
    metadata = {**service.raw["metadata"], "labels": labels}
    return service.with_raw({**service.raw, "metadata": metadata, "spec": spec})


def _recorded_canaries(service: InferenceService) -> list[Raw]:
    canaries: list[Raw] = []
    remaining = 100
    for item in service.status.get("canaryStatuses") or ():
        percent = min(max(item.get("trafficPercent") or 0, 0), remaining)
        remaining -= percent
        canaries.append({"trafficPercent": percent, "predictor": {"name": item.get("name")}})
    return canaries


def _find_predictor_name(
    service: InferenceService, canaries: list[Raw], reader: Reader
) -> str | None:
    """Derive spec.predictor.name from the oldest Service, which serves until a rename is done."""
    services = (obj for obj in reader.owned(service.owner) if obj.get("kind") == "Service")
    oldest_first = sorted(services, key=lambda obj: owner_of(obj).created)
    found = (backends.identify_own(service.raw, ref_of(obj).name) for obj in oldest_first)
    names = (item.variant for item in found if item and item.is_predictor)
    excluded = {canary["predictor"]["name"] for canary in canaries}
    return next((name for name in names if name not in excluded), None)
