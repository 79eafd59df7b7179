"""Let the storage initializer reach the network when Istio's CNI plugin captures traffic.

The plugin redirects traffic to the sidecar before init containers run, when the sidecar has not
started yet. Only traffic from the sidecar's user ID is exempt.
"""

import json
from collections.abc import Mapping

from ingressctl.sources.kserve.pods import editing, initializer
from ingressctl.sources.kserve.pods.editing import PodSpec

UID_ANNOTATION = "serving.kserve.io/storage-initializer-uid"
DEFAULT_SIDECAR_UID = 1337


def set_initializer_user(spec: PodSpec, annotations: Mapping[str, str]) -> None:
    """Run the initializer as the annotated user, or else as the sidecar's if necessary."""
    container = initializer.find(spec)
    if container is None:
        return
    annotated = annotations.get(UID_ANNOTATION)
    uid = _find_sidecar_user(spec, annotations) if annotated is None else _parse_uid(annotated)
    if uid is not None:
        editing.set_user(container, uid)


def _parse_uid(text: str) -> int | None:
    return int(text) if text.isascii() and text.isdigit() and len(text) <= 10 else None


def _find_sidecar_user(spec: PodSpec, annotations: Mapping[str, str]) -> int | None:
    uses_cni = editing.find_named(spec.get("initContainers"), "istio-init") is None
    if not uses_cni or annotations.get("sidecar.istio.io/interceptionMode") != "REDIRECT":
        return None
    try:
        name = json.loads(annotations["sidecar.istio.io/status"])["containers"][0]
    except LookupError, TypeError, ValueError, RecursionError:
        return None
    sidecar = editing.find_named(spec["containers"], name)
    if sidecar is None:
        return None
    uid: int = (sidecar.get("securityContext") or {}).get("runAsUser", DEFAULT_SIDECAR_UID)
    return uid
