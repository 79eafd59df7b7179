"""Recognize KServe's own controller and its release."""

from collections.abc import Iterable

from ingressctl.api.containers import get_image
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import releases
from ingressctl.api.refs import Raw, labels_of, ref_of

NAME = "kserve-controller-manager"
"""The name of its Deployment."""
CONFIG_NAME = "inferenceservice-config"
"""The name of its ConfigMap."""
LABELS = {"control-plane": "kserve-controller-manager"}
"""The labels of its Deployment."""
FINALIZER = "inferenceservice.finalizers"
"""The finalizer that it adds to every InferenceService. ingressctl never adds it."""
_CONTAINER = "manager"


def is_running(deployment: Raw) -> bool:
    """Return whether a Deployment is that of KServe's controller, and is not scaled to zero."""
    has_labels = LABELS.items() <= labels_of(deployment).items()
    return has_labels and get_mapping(deployment, "spec").get("replicas") != 0


def find_namespace(deployments: Iterable[Raw]) -> str:
    """Return the namespace of the only running controller, whose ConfigMap it reads, or ""."""
    namespaces = {ref_of(obj).namespace for obj in deployments if is_running(obj)}
    return namespaces.pop() if len(namespaces) == 1 else ""


def may_change_release(before: Raw, after: Raw) -> bool:
    """Return whether an edit gives the controller an image that may act differently."""
    if not is_running(after) or get_image(before, _CONTAINER) == get_image(after, _CONTAINER):
        return False
    old, new = read_version(before), read_version(after)
    return not (old and new) or is_upgrade(old, new)


def is_upgrade(old: str, new: str) -> bool:
    """Return whether a version may act differently from the one that it replaces."""
    return old != new and (is_unknown(new) or releases.find(old) != releases.find(new))


def is_unknown(version: str) -> bool:
    """Return whether a version is outside the table, so that it is predicted as another one."""
    return releases.is_too_new(version) or releases.is_too_old(version)


def read_version(deployment: Raw) -> str:
    """Return the release in the image tag of the controller's Deployment, or else "".

    A digest shows none. Nor does the tag of a fork, unless it starts with one of KServe's versions.
    """
    if not is_running(deployment):
        return ""
    repository, _, tag = get_image(deployment, _CONTAINER).partition("@")[0].rpartition(":")
    is_upstream = f"/{repository}".endswith("/kserve/kserve-controller")
    if is_upstream and tag in ("latest", releases.DEVELOPMENT):
        return releases.DEVELOPMENT
    version = tag.removeprefix("v")
    return (
        version
        if releases.is_version(version) and (is_upstream or version.startswith("0."))
        else ""
    )
