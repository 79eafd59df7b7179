"""Read from the metadata of pods and their namespace whether a mesh gives them a proxy."""

from collections.abc import Mapping
from typing import Literal

from ingressctl.api.refs import Raw, Ref, annotations_of, labels_of, ref_of
from ingressctl.core.kinds import NAMESPACE, SERVICE
from ingressctl.core.snapshot import Reader

IstioMode = Literal["sidecar", "ambient", "outside", "unknown"]

INJECT = "sidecar.istio.io/inject"
USE_WAYPOINT = "istio.io/use-waypoint"
WAYPOINT_NAMESPACE = "istio.io/use-waypoint-namespace"
DEFAULT_ROOT = "istio-system"
INGRESS_USES_WAYPOINT = "istio.io/ingress-use-waypoint"
_REVISION = "istio.io/rev"
_DATAPLANE = "istio.io/dataplane-mode"
_OTHER_MESHES = ("linkerd.io/inject", "kuma.io/sidecar-injection")
_INJECTION = "istio-injection"
_NAMESPACE_KEYS = (
    *(_INJECTION, _REVISION, _DATAPLANE, *_OTHER_MESHES),
    *(USE_WAYPOINT, WAYPOINT_NAMESPACE, INGRESS_USES_WAYPOINT),
)


def get_namespace(name: str, reader: Reader) -> Raw:
    """Return a Namespace with only the metadata that meshes read, or {} if it is unknown."""
    return reader.project(Ref(*NAMESPACE, "", name), _keep_mesh_metadata) or {}


def _keep_mesh_metadata(namespace: Raw) -> Raw:
    labels, annotations = (
        {key: values[key] for key in _NAMESPACE_KEYS if key in values}
        for values in (labels_of(namespace), annotations_of(namespace))
    )
    return {"metadata": {"labels": labels, "annotations": annotations}}


def list_istiod_namespaces(reader: Reader) -> list[str]:
    """Return the namespaces that have a Service of Istio's control plane."""
    return reader.derived("istiod namespaces", _find_istiod)


def list_root_namespaces(reader: Reader) -> tuple[str, ...]:
    """Return the namespaces whose Istio policies may apply to the whole mesh."""
    return DEFAULT_ROOT, *list_istiod_namespaces(reader)


def _find_istiod(reader: Reader) -> list[str]:
    found = {ref_of(obj).namespace for obj in reader.list(SERVICE, None, {"app": "istiod"})}
    return [DEFAULT_ROOT] if DEFAULT_ROOT in found else sorted(found)


def is_injection_refused(
    namespace: Raw, labels: Mapping[str, str], annotations: Mapping[str, str]
) -> bool:
    """Return whether the pods or their namespace opt out of Istio's sidecar."""
    inject = labels.get(INJECT) or annotations.get(INJECT)
    return inject == "false" or labels_of(namespace).get(_INJECTION, "enabled") != "enabled"


def get_istio_mode(
    namespace: Raw, labels: Mapping[str, str], annotations: Mapping[str, str]
) -> IstioMode:
    """Apply Istio's default rules for sidecar injection, and then those for ambient mode."""
    shared = labels_of(namespace)
    if not is_injection_refused(namespace, labels, annotations) and (
        shared.get(_INJECTION) == "enabled"
        or labels.get(INJECT) == "true"
        or _REVISION in shared
        or _REVISION in labels
    ):
        return "sidecar"
    if labels.get(_DATAPLANE, shared.get(_DATAPLANE)) == "ambient":
        return "ambient"
    return "outside" if namespace else "unknown"


def has_other_sidecar(
    namespace: Raw, labels: Mapping[str, str], annotations: Mapping[str, str]
) -> bool:
    """Return whether Linkerd or Kuma injects its proxy. The pods' setting overrides."""
    merged = {**labels_of(namespace), **annotations_of(namespace), **labels, **annotations}
    return any(merged.get(key) in ("enabled", "true") for key in _OTHER_MESHES)
