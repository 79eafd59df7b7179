"""Give injected containers the model server's restrictions, so that Pod Security admits the pod.

The containers that the webhook adds inherit four settings from the model's container:
`runAsNonRoot`, `allowPrivilegeEscalation: false`, the dropped capabilities and the `RuntimeDefault`
seccomp profile. Two of those containers might need to run as root, so they inherit the settings
only under a condition:

- Storage initializer: its image is named `storage-initializer`, or it or the pod sets `runAsUser`
  or `runAsNonRoot`.
- Modelcar: `uidModelcar` or the pod's `runAsUser` is set.
"""

import copy
import re
from typing import Any

from ingressctl.sources.kserve.pods import editing, initializer, names
from ingressctl.sources.kserve.pods.editing import Container, PodSpec

_MODELCAR = re.compile(r"modelcar(-init)?(-[0-9]+)?")


def restrict_injected_containers(spec: PodSpec) -> None:
    """Restrict the storage initializer and the modelcar containers, keeping fields that are set.

    A container that may run as root is left alone, because the kubelet would refuse to start it.
    """
    server = editing.find_named(spec["containers"], names.MAIN) or spec["containers"][0]
    restrictions = _select_restrictions(server)
    if not restrictions:
        return
    _run_prefetch_as_sidecar_user(spec)
    downloader = initializer.find(spec)
    for container in filter(None, (downloader, *_list_modelcars(spec))):
        # KServe's image, under any registry, sets a numeric user.
        is_stock = container is downloader and "storage-initializer" in str(container.get("image"))
        if _is_non_root(container, spec, by_default=is_stock):
            own = container.get("securityContext") or {}
            container["securityContext"] = {**copy.deepcopy(restrictions), **own}


def _select_restrictions(server: Container) -> dict[str, Any]:
    """Return the fields that take privileges away from the server, and none that grant any."""
    context = server.get("securityContext") or {}
    strictest = {
        "runAsNonRoot": True,
        "allowPrivilegeEscalation": False,
        "seccompProfile": {"type": "RuntimeDefault"},
    }
    found = {key: value for key, value in strictest.items() if context.get(key) == value}
    if "ALL" in ((context.get("capabilities") or {}).get("drop") or ()):
        found["capabilities"] = {"drop": ["ALL"]}
    return found


def _run_prefetch_as_sidecar_user(spec: PodSpec) -> None:
    """Run a modelcar's init container as the same user as its sidecar.

    Only the sidecar gets `uidModelcar`, but both read the same files.
    """
    for container in _list_modelcars(spec):
        sidecar = editing.find_named(spec["containers"], container["name"].replace("-init", ""))
        uid = ((sidecar or {}).get("securityContext") or {}).get("runAsUser")
        if uid is not None and "securityContext" not in container:
            editing.set_user(container, uid)


def _list_modelcars(spec: PodSpec) -> list[Container]:
    containers = (*spec["containers"], *(spec.get("initContainers") or ()))
    return [item for item in containers if _MODELCAR.fullmatch(str(item.get("name")))]


def _is_non_root(container: Container, spec: PodSpec, *, by_default: bool) -> bool:
    context = {**(spec.get("securityContext") or {}), **(container.get("securityContext") or {})}
    if context.get("privileged"):
        return False
    if context.get("runAsUser") is not None:
        return bool(context["runAsUser"] != 0)
    return bool(context.get("runAsNonRoot", by_default))
