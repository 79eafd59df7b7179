"""Run KServe's admission with the configuration and related objects in a snapshot."""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api import admission
from ingressctl.api.kserve import configmaps, inferencegraphs
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.settings import Settings
from ingressctl.core.world import Kind, World
from ingressctl.sources.kserve.common import configuration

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
    against the serving runtimes.
    """
    graph = inferencegraphs.KIND
    kinds_of_peers = (graph,) if (ref.group, ref.kind) == graph else RUNTIMES
    return (obj for kind in kinds_of_peers for obj in world.list(kind) if ref_of(obj) != ref)
