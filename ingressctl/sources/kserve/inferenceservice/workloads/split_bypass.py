"""Find traffic that reaches the stable predictor without passing the canary split.

Canaries take no load off the stable predictor for such traffic, so it must keep its replicas.
Only callers that can be derived from the cluster's objects are found.
"""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.core.model import MESH, Host, HostGroup, Route
from ingressctl.core.provider import InClusterSplit, get_traits
from ingressctl.core.snapshot import Reader
from ingressctl.core.values import Value
from ingressctl.sources.kserve.common import (
    configuration,
    domain_templates,
    provider_moves,
    visibility,
)
from ingressctl.sources.kserve.inferenceservice import in_cluster, service_ports
from ingressctl.sources.kserve.inferenceservice.workloads import callers
from ingressctl.sources.kserve.inferenceservice.workloads.callers import Caller

TRANSFORMER = "the transformer"


class Bypass(Value, frozen=True):
    """A caller whose requests never reach a canary, and the fix."""

    caller: str
    remedy: str
    ref: Ref | None = None
    """The object that makes the calls, if it is known."""


def is_bypassed(service: InferenceService, reader: Reader) -> bool:
    """Return whether known traffic avoids a Standard-mode service's split. Raises ConfigError."""
    names = provider_moves.list_in_use("Standard", configuration.load_ingress(reader), reader)
    providers = filter(None, map(reader.providers.get, names))
    if any("weights" not in provider.capabilities for provider in providers):
        return True
    return any(find_bypasses(service, reader))


def find_bypasses(service: InferenceService, reader: Reader) -> Iterator[Bypass]:
    """Yield the in-cluster callers that avoid the split. Raises ConfigError."""
    mechanism = in_cluster.select_mechanism(service, reader)
    missing = _check_route(service, mechanism, reader)
    if missing and service.spec.transformer is None and _is_cluster_local(service, reader):
        yield Bypass("all callers of this cluster-local service", missing)
        return
    for caller in callers.list_callers(service, service.object_name("predictor"), reader):
        if caller.kind == "explainer":  # it explains the stable model
            continue
        if caller.kind == "mapping":
            remedy = _check_mapping(caller, service, missing, reader)
        else:
            remedy = missing or _check_caller(caller, service, mechanism, reader)
        if remedy:
            yield Bypass(str(caller), remedy, caller.ref)


def check_transformer(service: InferenceService, reader: Reader) -> str:
    """Return the fix if the transformer avoids the split, otherwise "". Raises ConfigError.

    A mesh route that has not been accepted yet does not count, because Ready waits for it.
    """
    mechanism = in_cluster.select_mechanism(service, reader)
    for caller in callers.list_callers(service, service.object_name("predictor"), reader):
        if caller.kind != "transformer":
            continue
        if mechanism:
            return _check_caller(caller, service, mechanism, reader)
        return _check_route(service, mechanism, reader)
    return ""


def _is_cluster_local(service: InferenceService, reader: Reader) -> bool:
    return visibility.is_unexposed(service, configuration.load_ingress(reader), reader)


def _check_route(service: InferenceService, mechanism: InClusterSplit, reader: Reader) -> str:
    """Return the fix if there is no working in-cluster route, otherwise ""."""
    if not mechanism:
        obstacle = in_cluster.find_obstacle(service, reader)
        steps = [obstacle.remedy] if obstacle else []
        if not in_cluster.is_requested(service):
            steps.append(f'annotate the service with {in_cluster.ANNOTATION}: "true"')
        if not obstacle and get_traits(in_cluster.find_provider(reader)).in_cluster_split == "mesh":
            return f"if the callers are in a service mesh, {steps[0]}; otherwise use Knative mode"
        return ", then ".join(steps)
    if mechanism == "mesh" and is_mesh_route_inactive(service, reader):
        return f"check that a service mesh accepts route {in_cluster.get_route_name(service)}"
    return ""


def is_mesh_route_inactive(service: InferenceService, reader: Reader) -> bool:
    """Return whether no mesh has accepted the service's in-cluster route.

    An outdated status does not count, or every weight change would resize the predictor.
    """
    name = service.object_name("predictor")
    host = Host(domain_templates.format_internal_host(service, name, reader), reach="local")
    entry = replace(MESH, port=service_ports.COMMON_PORT)
    ref = service.ref._replace(name=in_cluster.get_route_name(service))
    route = Route(ref, service.owner, (HostGroup((host,), (entry,), ()),))
    provider = in_cluster.find_provider(reader)
    return provider is None or provider.readiness(route, reads=reader).ready is False


def _check_caller(
    caller: Caller, service: InferenceService, mechanism: InClusterSplit, reader: Reader
) -> str:
    """Return the fix if the caller does not use the in-cluster route, otherwise ""."""
    if mechanism == "mesh":
        return f"enable {callers.INJECT} for {caller}" if caller.refuses_sidecar else ""
    if not caller.host and "workloads" in reader.settings.write:
        return ""
    field = "--predictor_host" if caller.is_component else "the host of serviceUrl"
    return f"set {field} to {in_cluster.get_route_name(service)}.{service.namespace}"


def _check_mapping(caller: Caller, service: InferenceService, missing: str, reader: Reader) -> str:
    """Return the fix if a DomainMapping avoids the split. No mesh splits a gateway's requests."""
    if get_traits(in_cluster.find_provider(reader)).in_cluster_split != "gateway":
        return "serve the domain through ingress.additionalIngressDomains, or use Knative mode"
    return missing or (f"set spec.ref to InferenceService {service.name}" if caller.host else "")
