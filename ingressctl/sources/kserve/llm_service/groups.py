"""Share the traffic of one model among the services of a traffic group.

Each member keeps its own route, and every route lists all members as weighted backends.
"""

from collections.abc import Iterator
from functools import partial

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve.inferenceservices import has_stop_annotation
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.refs import Raw, Ref, annotations_of, is_terminating, ref_of, uid_of
from ingressctl.core.kinds import INFERENCE_POOL, LEGACY_INFERENCE_POOL, LLM_INFERENCE_SERVICE
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions
from ingressctl.sources.kserve.llm_service import merging, names, references
from ingressctl.sources.kserve.llm_service.errors import PredictionError
from ingressctl.sources.kserve.llm_service.merging import MergedService


def is_stopped(obj: Raw) -> bool:
    """Return whether KServe deletes all the objects of a service."""
    return has_stop_annotation(annotations_of(obj))


def get_group(obj: Raw) -> str:
    """Return the traffic group of a service, or "". KServe ignores one from a baseRef."""
    return str(get_mapping(obj, "spec", "router", "route").get("group") or "")


def share_rules(route: Raw, service: MergedService, group: str, reader: Reader) -> Raw:
    """Return the route with the members as the backends of all rules but the service's own."""
    namespace = service.ref.namespace
    peers = reader.derived(("llm group", namespace, group), partial(_list_ready, namespace, group))
    members = {peer.ref: peer for peer in peers if set(peer.models) == set(service.models)}
    members[service.ref] = service  # even if it is not ready
    shared = [_build_backend(members[ref]) for ref in sorted(members)]
    rules = [
        {**rule, "backendRefs": shared} if _is_shared(rule, service) else rule
        for rule in route["spec"]["rules"]
    ]
    return {**route, "spec": {**route["spec"], "rules": rules}}


def get_backend(service: MergedService) -> Ref:
    """Return a member's backend. Some releases name a user's own pool in the older API group."""
    if service.pool_ref:
        kind = INFERENCE_POOL if service.has(Feature.GROUP_POOL_V1) else LEGACY_INFERENCE_POOL
        return Ref(*kind, service.ref.namespace, service.pool_ref)
    get = names.get_pool if service.has_managed_pool else names.get_workload_service
    return get(service.ref)


def has_unresolved_pool(service: MergedService, reader: Reader) -> bool:
    """Return whether a member's route names a pool that does not exist in the older API group."""
    is_legacy = bool(service.pool_ref) and not service.has(Feature.GROUP_POOL_V1)
    return is_legacy and not reader.exists(get_backend(service))


def _list_ready(namespace: str, group: str, reader: Reader) -> tuple[MergedService, ...]:
    objects = reader.list(LLM_INFERENCE_SERVICE, namespace)
    members = (obj for obj in objects if get_group(obj) == group)
    return tuple(service for obj in members for service in _iter_if_ready(obj, reader))


def _iter_if_ready(obj: Raw, reader: Reader) -> Iterator[MergedService]:
    """Yield a group's member, merged with its presets, if it can receive traffic.

    A member that has yet to start is assumed to become ready, unless its route cannot.
    """
    status = obj.get("status") or {}
    required = ("RouterReady", "WorkloadsReady") if uid_of(obj) else ("RouterReady",)
    is_failing = any(conditions.get_status(status, kind) == "False" for kind in required)
    if is_failing or is_stopped(obj) or is_terminating(obj):
        return
    try:
        service = merging.merge(obj, reader)
    except PredictionError:
        return
    if service.ref == ref_of(obj) and not has_unresolved_pool(service, reader):
        yield service


def _build_backend(service: MergedService) -> Raw:
    ref, weight = get_backend(service), get_mapping(service.router, "route").get("weight", 0)
    return {"group": ref.group, "kind": ref.kind, "name": ref.name, "port": names.PORT} | {
        "weight": weight
    }


def _is_shared(rule: Raw, service: MergedService) -> bool:
    own_path = names.get_own_path(service.ref)
    if any(f"{match['path']['value']}/".startswith(f"{own_path}/") for match in rule["matches"]):
        return False
    pool = names.get_pool(service.ref)
    managed = (pool, pool._replace(name=service.pool_ref), names.get_workload_service(service.ref))
    found = (references.get_backend(ref, pool.namespace) for ref in rule.get("backendRefs", ()))
    return any(ref[1:] == managed_ref[1:] for ref in found for managed_ref in managed)
