"""The input of every check: the snapshots before and after a simulation.

Checks never reconcile. They only read the simulation's result.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from ingressctl.api.kserve import configmaps
from ingressctl.api.kserve.inferenceservices import KIND, FieldTypeError, InferenceService
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.settings import Settings
from ingressctl.core.world import Kind, Reads, World
from ingressctl.plan import registry
from ingressctl.plan.simulate.engine import ReconcileResult, Simulation
from ingressctl.sources.kserve.common import configuration

VIRTUAL_SERVICE: Kind = ("networking.istio.io", "VirtualService")
ISTIO_GATEWAY: Kind = ("networking.istio.io", "Gateway")
HTTP_ROUTE: Kind = ("gateway.networking.k8s.io", "HTTPRoute")
GATEWAY: Kind = ("gateway.networking.k8s.io", "Gateway")
INGRESS: Kind = ("networking.k8s.io", "Ingress")
INGRESS_CLASS: Kind = ("networking.k8s.io", "IngressClass")
KNATIVE_SERVICE: Kind = ("serving.knative.dev", "Service")
SERVICE: Kind = ("", "Service")
CONFIG_MAP: Kind = ("", "ConfigMap")


@dataclass(frozen=True, slots=True)
class CheckContext:
    """A simulation and the derived data that the checks share."""

    simulation: Simulation
    base: World
    settings: Settings
    reads: Reads
    services: tuple[InferenceService, ...]
    steps: Mapping[Ref, ReconcileResult]
    ingress: configmaps.IngressConfig
    owners: Mapping[Ref, Ref]
    """Maps each desired object to the source object it is generated from."""

    @property
    def world(self) -> World:
        """The snapshot after the simulation."""
        return self.simulation.world

    def get_mode(self, service: InferenceService) -> str:
        """Return the resolved deployment mode, or "" if it could not be resolved."""
        result = self.steps.get(service.ref)
        status = (result.outcome.status if result else None) or service.status
        return str(status.get("deploymentMode") or "")

    def get_provider(self, service: InferenceService) -> str:
        """Return the name of the provider that routes the service, or ""."""
        result = self.steps.get(service.ref)
        return result.outcome.provider if result else ""

    def list_objects(self, kind: Kind) -> Iterator[tuple[Ref, Raw]]:
        """Return the objects of a kind after the simulation, sorted by namespace and name."""
        return ((ref_of(obj), obj) for obj in self.world.list(kind))

    def get_knative_setting(self, name: str, key: str, default: str = "") -> str:
        """Return a value from one of Knative's ConfigMaps."""
        value = self.reads.config(self.settings.knative_namespace, name, key)
        return default if value is None else value

    def get_owner(self, ref: Ref) -> Ref:
        """Return the source object that `ref` is generated from, or `ref` itself."""
        return self.owners.get(ref, ref)


def build_context(simulation: Simulation, *, base: World, settings: Settings) -> CheckContext:
    """Build the check context for a simulation."""
    reads = Reads(simulation.world, settings, providers=registry.load_providers())
    return CheckContext(
        simulation,
        base,
        settings,
        reads,
        tuple(_list_services(simulation.world)),
        {result.ref: result for result in simulation.steps},
        _load_ingress_config(reads),
        map_owners(simulation),
    )


def map_owners(simulation: Simulation) -> Mapping[Ref, Ref]:
    """Map each desired object to the source object it is generated from."""
    return {
        ref_of(obj): result.ref
        for result in simulation.steps
        for obj in (*result.emission.objects, *(child.body for child in result.outcome.children))
    }


def _list_services(world: World) -> Iterator[InferenceService]:
    for obj in world.list(KIND):
        try:
            yield InferenceService(obj)
        except FieldTypeError:
            continue


def _load_ingress_config(reads: Reads) -> configmaps.IngressConfig:
    """Return the ingress config, or the defaults if it is invalid (reported separately)."""
    try:
        return configuration.load_ingress(reads)
    except configmaps.ConfigError:
        return configmaps.parse_ingress(None, gateway_optional=True)


def get_age_key(obj: Raw) -> tuple[bool, str, str, str]:
    """Return a key that sorts oldest first, then by name. Uncreated objects come last."""
    meta = obj.get("metadata") or {}
    time = str(meta.get("creationTimestamp") or "")
    return (not time, time, str(meta.get("namespace") or ""), str(meta.get("name") or ""))


def get_spec(obj: Raw) -> Mapping[str, Any]:
    """Return an object's spec, or an empty mapping."""
    return obj.get("spec") or {}
