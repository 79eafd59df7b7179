"""Run KServe's admission with the configuration and related objects in a snapshot."""

from collections.abc import Callable, Iterable, Iterator
from typing import TYPE_CHECKING

from ingressctl.api import admission, limits
from ingressctl.api.kserve import inferencegraphs, inferenceservices, modes
from ingressctl.api.kserve.config import configmaps, mode_resolution
from ingressctl.api.kserve.inferenceservices import FieldTypeError
from ingressctl.api.kserve.releases import Feature, Features
from ingressctl.api.refs import (
    Raw,
    Ref,
    annotations_of,
    get_manifest,
    kind_of,
    ref_of,
    uid_of,
)
from ingressctl.api.switches import Switch
from ingressctl.core import naming
from ingressctl.core.deferred import DeferredModule
from ingressctl.core.kinds import CLUSTER_SERVING_RUNTIME, SERVING_RUNTIME
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Kind, Reader, Snapshot
from ingressctl.core.source import annotation_errors
from ingressctl.sources.kserve.common import configuration, deployment_modes
from ingressctl.sources.kserve.inferenceservice import claims, validation, views
from ingressctl.sources.kserve.inferenceservice.podspec import placeholders

if TYPE_CHECKING:
    from ingressctl.api.admission.graphs import cross_graph
    from ingressctl.sources.kserve.inferencegraph import claims as graph_claims
else:
    cross_graph = DeferredModule("ingressctl.api.admission.graphs.cross_graph")
    graph_claims = DeferredModule("ingressctl.sources.kserve.inferencegraph.claims")

RUNTIMES: tuple[Kind, ...] = (
    SERVING_RUNTIME,
    CLUSTER_SERVING_RUNTIME,
)


def admit(
    obj: Raw, *, old: Raw | None, snapshot: Snapshot, settings: Settings
) -> admission.Admitted | None:
    """Default and validate an object. Return None if KServe's ConfigMap is invalid."""
    if violation := placeholders.find_limit_violation(obj):
        refusal = admission.FieldError(str(violation), violation.path, "simplify the templates")
        return admission.Admitted(obj, (refusal,))
    try:
        return admission.admit(
            obj,
            old=old and _assume_deployed(old, snapshot, settings),
            operation="create" if old is None else "update",
            config=_read_config(snapshot, settings),
            differs=settings.is_enabled,
            peers=_list_peers(obj, snapshot),
            lacking=_list_lacking(obj, old, settings),
        )
    except configmaps.ConfigError:
        return None


def _list_lacking(obj: Raw, old: Raw | None, settings: Settings) -> Features:
    """Return the features to do without, so that the rule against a new mode may be skipped.

    KServe is sent no update for an unchanged object; `checks.recorded_modes` warns of the next one.
    Beside KServe, a comparison of the mode as text is left to KServe's own webhook.
    """
    controller = settings.controller
    if old is None or not controller.workloads.requires_webhook:
        return controller.lacking
    is_left_to_kserve = controller.shares_admission and not controller.has(Feature.NORMALIZED_MODE)
    if is_left_to_kserve or get_manifest(obj) == get_manifest(old):
        return controller.lacking | {Feature.RECORDED_MODE}
    return controller.lacking


def find_service_errors(obj: Raw, reader: Reader) -> tuple[admission.FieldError, ...]:
    """Return the errors for which the reconciler would reject an InferenceService."""
    try:
        service = views.read(obj, reader)
        mode = deployment_modes.resolve(service, reader)
        errors = () if mode == "ModelMesh" else validation.find_errors(service, mode, reader)
    except FieldTypeError, configmaps.ConfigError:
        return ()  # both are reported separately
    switch = Switch.VALIDATE_PREDICTOR_NAMES
    return errors or _check_host_lengths(obj, reader, claims.list_hosts, switch)


def find_graph_errors(obj: Raw, reader: Reader) -> tuple[admission.FieldError, ...]:
    """Return the errors, beyond those of `admit`, for which the reconciler would reject a graph."""
    return (
        *annotation_errors.find(obj, reader),
        *_check_host_lengths(obj, reader, graph_claims.list_hosts, Switch.GRAPH_VALIDATE_NAME),
    )


def _check_host_lengths(
    obj: Raw, reader: Reader, list_hosts: Callable[[Raw, Reader], Iterable[str]], switch: Switch
) -> tuple[admission.FieldError, ...]:
    """Return the error for a host that is too long. The status reports other invalid hosts."""
    try:
        if reader.is_enabled(switch):
            tuple(list_hosts(obj, reader))
    except naming.HostTooLongError as error:
        remedy = "shorten the name or namespace, or make the object cluster-local"
        return (admission.FieldError(str(error), "metadata.name", remedy, switch),)
    except configmaps.ConfigError, FieldTypeError, naming.InvalidNameError:
        pass
    return ()


def _assume_deployed(old: Raw, snapshot: Snapshot, settings: Settings) -> Raw:
    """Give a previous version from a file the mode that its status records in the cluster."""
    if uid_of(old) or old.get("status") or kind_of(old) != inferenceservices.KIND:
        return old
    has_config = snapshot.get(Ref("", "ConfigMap", settings.config_namespace, configuration.NAME))
    if not has_config and inferenceservices.MODE_ANNOTATION not in annotations_of(old):
        return old  # the cluster's default mode is unknown
    config, lacking = _read_config(snapshot, settings), settings.controller.lacking
    mode = mode_resolution.resolve(old, config.get, lacking)
    return {**old, "status": {modes.STATUS_FIELD: mode}}


def _read_config(snapshot: Snapshot, settings: Settings) -> dict[str, str]:
    ref = Ref("", "ConfigMap", settings.config_namespace, configuration.NAME)
    obj = snapshot.get(ref)
    if obj is None:
        return dict(configuration.DEFAULT_CONFIG)
    data = obj.get("data") or {}
    return {str(key): str(value) for key, value in data.items()}


def _list_peers(obj: Raw, snapshot: Snapshot) -> Iterator[Raw]:
    """Return the other objects that validation needs.

    A graph is checked against other graphs for cycles. Runtimes and InferenceServices are checked
    against the runtimes of their namespace and of the cluster. Nothing is read until a rule asks.
    """
    ref = ref_of(obj)
    if ref.group_kind == inferencegraphs.KIND:
        return cross_graph.iter_peers(
            obj, snapshot.get, lambda: snapshot.index.list_refs(ref.group_kind, None)
        )
    scopes = zip(RUNTIMES, (ref.namespace, None), strict=True)
    runtimes = (peer for scope in scopes for peer in snapshot.list(*scope))
    return (peer for peer in runtimes if ref_of(peer) != ref and not limits.find_violation(peer))
