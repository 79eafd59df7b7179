"""Run KServe's admission with the configuration and related objects in a snapshot."""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api import admission
from ingressctl.api.kserve import configmaps, inferencegraphs
from ingressctl.api.kserve.inferenceservices import FieldTypeError, InferenceService
from ingressctl.api.refs import Raw, Ref, annotations_of, ref_of
from ingressctl.core.settings import Settings
from ingressctl.core.world import Kind, Reads, World
from ingressctl.sources.kserve.common import configuration, deployment_modes, public_access
from ingressctl.sources.kserve.inferenceservice import validation

RUNTIMES: tuple[Kind, ...] = (
    ("serving.kserve.io", "ServingRuntime"),
    ("serving.kserve.io", "ClusterServingRuntime"),
)


def admit(
    obj: Raw, *, old: Raw | None, world: World, settings: Settings
) -> admission.Admitted | None:
    """Default and validate an object. Return None if KServe's ConfigMap is invalid."""
    try:
        return admission.admit(
            obj,
            old=old,
            operation="create" if old is None else "update",
            config=_read_config(world, settings),
            differs=settings.compat.differs,
            peers=_list_peers(ref_of(obj), world),
        )
    except configmaps.ConfigError:
        return None


def find_service_errors(obj: Raw, reads: Reads) -> tuple[admission.Refusal, ...]:
    """Return the errors for which the reconciler would reject an InferenceService."""
    try:
        service = InferenceService(obj)
        mode = deployment_modes.resolve(service, configuration.load(reads), reads)
        return () if mode == "ModelMesh" else validation.find_errors(service, mode, reads)
    except (FieldTypeError, configmaps.ConfigError):
        return ()  # both are reported separately


def find_graph_errors(obj: Raw, reads: Reads) -> tuple[admission.Refusal, ...]:
    """Return the errors, beyond those of `admit`, for which the reconciler would reject a graph."""
    return tuple(public_access.find_errors(annotations_of(obj)))


def _read_config(world: World, settings: Settings) -> dict[str, str]:
    ref = Ref("", "ConfigMap", settings.config_namespace, configuration.NAME)
    obj = world.get(ref)
    if obj is None:
        return dict(configuration.DEFAULT_CONFIG)
    data = obj.get("data") or {}
    return {str(key): str(value) for key, value in data.items()}


def _list_peers(ref: Ref, world: World) -> Iterator[Raw]:
    """Return the other objects that validation needs.

    A graph is checked against other graphs for cycles. Runtimes and InferenceServices are checked
    against the runtimes of their namespace and of the cluster. Nothing is read until a rule asks.
    """
    namespaced, cluster_scoped = RUNTIMES
    scopes: tuple[tuple[Kind, str | None], ...] = (
        ((inferencegraphs.KIND, None),)
        if ref[:2] == inferencegraphs.KIND
        else ((namespaced, ref.namespace), (cluster_scoped, None))
    )
    return (obj for scope in scopes for obj in world.list(*scope) if ref_of(obj) != ref)
