"""Read from the metadata of pods and their namespace whether a mesh gives them a proxy."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Literal

from ingressctl.api.refs import Raw, Ref, annotations_of, labels_of
from ingressctl.core.kinds import NAMESPACE
from ingressctl.core.snapshot import Reader

IstioMode = Literal["sidecar", "ambient", "outside", "unknown"]

INJECT = "sidecar.istio.io/inject"
USE_WAYPOINT = "istio.io/use-waypoint"
INGRESS_USES_WAYPOINT = "istio.io/ingress-use-waypoint"
_REVISION = "istio.io/rev"
_DATAPLANE = "istio.io/dataplane-mode"
_OTHER_MESHES = ("linkerd.io/inject", "kuma.io/sidecar-injection")


def get_namespace(name: str, reader: Reader) -> Raw:
    """Return a Namespace, or an empty mapping if it is unknown."""
    return reader.get(Ref(*NAMESPACE, "", name)) or {}


def get_istio_mode(
    namespace: Raw, labels: Mapping[str, str], annotations: Mapping[str, str]
) -> IstioMode:
    """Apply Istio's default rules for sidecar injection, and then those for ambient mode."""
    shared = labels_of(namespace)
    inject = labels.get(INJECT) or annotations.get(INJECT)
    is_refused = inject == "false" or shared.get("istio-injection", "enabled") != "enabled"
    if not is_refused and (
        shared.get("istio-injection") == "enabled"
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
