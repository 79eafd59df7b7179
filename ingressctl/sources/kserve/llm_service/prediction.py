"""Predict the objects and the status that KServe's controller writes for a service.

On a cluster, a stored route is replaced by the prediction only if the change affects it. The routes
are unknown (IC8202) if the files lack a config in `baseRefs`, or if a template uses more than the
object's metadata, the model's name, `.GlobalConfig` and `ChildName`.
"""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field

from ingressctl.api import inference_pools
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.kinds import INFERENCE_POOL, LEGACY_INFERENCE_POOL
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import gateway_services
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.common import release_gaps
from ingressctl.sources.kserve.llm_service import (
    addresses,
    backends,
    groups,
    http_route,
    merging,
    model_paths,
    names,
    presets,
    references,
)
from ingressctl.sources.kserve.llm_service.errors import PredictionError
from ingressctl.sources.kserve.llm_service.merging import MergedService

_ROUTES_READY = "HTTPRoutesReady"
_ROUTE_REFS = f"{http_route.PATH}.http.refs"


@dataclass(slots=True)
class Prediction:
    """The objects and status that KServe writes. An `error` leaves later objects unchanged."""

    objects: dict[Ref, Raw] = field(default_factory=dict)
    status: Raw = field(default_factory=dict)
    """The fields `url` and `addresses`."""
    failing: tuple[str, str, str] | None = None
    """The type, reason and message of the condition that keeps the service from being Ready."""
    models: tuple[str, ...] = ()
    findings: list[Finding] = field(default_factory=list)
    error: PredictionError | None = None

    def add(self, *objects: Raw) -> None:
        """Record objects that KServe creates or updates."""
        self.objects.update((ref_of(obj), obj) for obj in objects)


def predict(obj: Raw, reader: Reader) -> Prediction:
    """Run KServe's steps in its order, up to the first that fails."""
    if groups.is_stopped(obj):
        return Prediction(failing=(_ROUTES_READY, "Stopped", "Service is stopped"))
    result = Prediction()
    result.findings += release_gaps.report_unknown_fields(obj, reader)
    group = groups.get_group(release_gaps.drop_unknown_fields(obj, reader))
    try:
        _run_steps(merging.merge(obj, reader), group, result, reader)
    except PredictionError as error:
        result.error = error
        result.findings.append(error.to_finding(ref_of(obj)))
        result.failing = (error.condition, error.reason, str(error)) if error.condition else None
    return result


def list_workloads(obj: Raw, reader: Reader) -> tuple[Raw, ...]:
    """Return minimal versions of the service's Deployments, to check selectors against."""
    try:
        service = merging.merge(obj, reader)
    except PredictionError:
        return ()
    if groups.is_stopped(obj):
        return ()
    return tuple(backends.iter_workloads(service, _read_pool_selector(service, reader)))


def _read_pool_selector(service: MergedService, reader: Reader) -> Mapping[str, str]:
    """Return the selector of a referenced pool, which KServe 0.21 copies to the model's pods."""
    ref = Ref(*INFERENCE_POOL, service.ref.namespace, service.pool_ref)
    pool = reader.get(ref) if ref.name else None
    return inference_pools.parse(pool).selector if pool else {}


def _run_steps(service: MergedService, group: str, result: Prediction, reader: Reader) -> None:
    result.models = service.models
    if presets.ROUTE in service.assumed:
        name, version = presets.PREFIX + presets.ROUTE, service.release.name
        result.findings.append(
            Finding.of(codes.LLM_PRESET_ASSUMED, service.ref, name=name, version=version)
        )
    result.add(backends.build_workload_service(service))
    gateways = references.list_gateway_refs(service)
    references.require(gateways, reader, condition="GatewaysReady", path="spec.router.gateway.refs")
    routes = list(_iter_own_routes(service, result, reader))
    _require_parents(service, routes, reader)
    has_legacy_api = LEGACY_INFERENCE_POOL not in reader.settings.absent
    result.add(*backends.iter_pool_objects(service, has_legacy_api=has_legacy_api))
    if route := http_route.build(service, reader):
        route = model_paths.apply_routing_only(route, service, reader)
        route = groups.share_rules(route, service, group, reader) if group else route
        result.add(route)
        routes.append(route)
    result.status = addresses.build_status(service, routes, reader)
    _check_readiness(service, group, routes, result, reader)


def _iter_own_routes(service: MergedService, result: Prediction, reader: Reader) -> Iterator[Raw]:
    refs = references.list_route_refs(service)
    references.require(refs, reader, condition=_ROUTES_READY, path=_ROUTE_REFS)
    for ref in refs:
        if route := reader.get(ref):
            yield route
        else:
            remedy = "check the name, and pass that object with another -f"
            unknown = PredictionError(f"{ref} is not in the input", remedy, path=_ROUTE_REFS)
            result.findings.append(unknown.to_finding(service.ref))


def _require_parents(service: MergedService, own: list[Raw], reader: Reader) -> None:
    for route in own:
        parents = (ref for ref, _ in gateway_services.list_parents(route))
        references.require(parents, reader, condition=_ROUTES_READY, path=str(ref_of(route)))
    written = get_mapping(service.router, "route", "http", "spec").get("parentRefs")
    if isinstance(written, list) and not (own or references.list_gateway_refs(service)):
        items = [item for item in written if isinstance(item, dict) and _has_text_fields(item)]
        route = backends.build_object(service.ref, "v1", {}, {"parentRefs": items})
        parents = (ref for ref, _ in gateway_services.list_parents(route))
        path = "ingress.kserveIngressGateway or the route's parentRefs"
        references.require(parents, reader, condition=_ROUTES_READY, path=path)


def _has_text_fields(parent: Raw) -> bool:
    return all(isinstance(parent.get(key, ""), str) for key in ("name", "namespace", "kind"))


def _check_readiness(
    service: MergedService, group: str, routes: list[Raw], result: Prediction, reader: Reader
) -> None:
    """Report the settings with which KServe writes its objects, but they cannot work."""
    ref, pool = service.ref, names.get_pool(service.ref)
    used = {backend[1:] for route in routes for backend in references.iter_backends(route)}
    is_dropped = names.get_route(ref) in result.objects and not used
    if is_dropped:
        result.findings.append(
            Finding.of(codes.LLM_RULES_DROPPED, ref, path=http_route.PATH, service=str(ref))
        )
    is_complete = len(routes) >= len(references.list_route_refs(service))
    if group and groups.has_unresolved_pool(service, reader):
        text = (
            f"in a traffic group, KServe names InferencePool {service.pool_ref} in the API group "
            f"{LEGACY_INFERENCE_POOL[0]}, so its share of the requests gets 500"
        )
        remedy = "remove spec.router.scheduler.pool.ref, or leave the group"
        result.failing = (_ROUTES_READY, "HTTPRoutesNotReady", text)
    elif service.has_managed_pool and is_complete and pool[1:] not in used:
        text = f"no route uses {pool}, and KServe waits for a gateway to accept it"
        remedy = "add a rule for the pool, as `route: {}` does, or remove spec.router.scheduler"
        result.failing = ("InferencePoolReady", "WaitingForGateway", text)
    if result.failing and not is_dropped:
        result.findings.append(
            Finding.of(
                codes.LLM_SERVICE_NEVER_READY,
                ref,
                path="spec.router",
                service=str(ref),
                text=text,
                remedy=remedy,
            )
        )
