"""The known releases of Knative Serving, and which of them a cluster runs.

A release is a minor version, whose data is generated from the tag of its last known patch. One that
cannot be read, or that is outside the table, is predicted as the newest or the nearest.

A change that gives Knative's Deployment an unknown release, or another image under the same version
label, is not checked. A flag in `config-features` that the running release lacks draws a warning,
and has no effect on the prediction. A rule that later releases have added to the webhook is an
error if the running release is known to have it, and otherwise a warning.
"""

import re

from ingressctl.api.containers import get_image
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.refs import Raw, labels_of, ref_of

Version = tuple[int, int, int]

KNOWN: tuple[Version, ...] = (
    *((1, 13, 2), (1, 14, 2), (1, 15, 3), (1, 16, 3), (1, 17, 2), (1, 18, 2)),
    *((1, 19, 9), (1, 20, 3), (1, 21, 3), (1, 22, 1), (1, 23, 2), (1, 24, 2)),
)
"""The oldest is the one that KServe 0.13 installs."""
NEWEST = KNOWN[-1]
CONTROLLER = "controller"
"""The name of the controller's Deployment, and of its container."""

_VERSION = re.compile(r"v?(1)\.(\d{1,4})\.(\d{1,4})(?:[-+].*)?")


def format_version(version: tuple[int, ...]) -> str:
    """Return a version or its first parts, as in ``1.24``."""
    return ".".join(map(str, version))


def find_nearest(version: Version) -> Version:
    """Return the entry of `KNOWN` as which a version is predicted."""
    return next((known for known in KNOWN if known[:2] >= version[:2]), NEWEST)


def read_version(deployment: Raw) -> Version | None:
    """Return the version of Knative's controller, or None for another or an unlabeled Deployment.

    Knative's manifests name their images by digest, so usually only a label shows it.
    """
    if not _is_controller(deployment):
        return None
    tag = get_image(deployment, CONTROLLER).partition("@")[0].rpartition(":")[2]
    label = labels_of(deployment).get("app.kubernetes.io/version", "")
    found = _VERSION.fullmatch(tag) or _VERSION.fullmatch(label)
    return (int(found[1]), int(found[2]), int(found[3])) if found else None


def is_upgrade(before: Raw, after: Raw) -> bool:
    """Return whether an edit of an object may give Knative's controller another release."""
    return read_version(before) != read_version(after) or bool(find_unknown_upgrade(before, after))


def find_unknown_upgrade(before: Raw, after: Raw) -> str:
    """Name the unknown release that an edit of a Deployment installs, or return ""."""
    if not _is_controller(after):
        return ""
    old, new = read_version(before), read_version(after)
    if new and new != old:
        return "" if find_nearest(new)[:2] == new[:2] else format_version(new)
    # The same tag or digest in another registry is the same program.
    images = [get_image(obj, CONTROLLER).rpartition("/")[2] for obj in (before, after)]
    return "" if images[0] == images[1] else f"from the image {images[1]}"


def _is_controller(deployment: Raw) -> bool:
    is_serving = labels_of(deployment).get("app.kubernetes.io/name") == "knative-serving"
    is_stopped = get_mapping(deployment, "spec").get("replicas") == 0
    is_named = deployment["kind"] == "Deployment" and ref_of(deployment).name == CONTROLLER
    return is_serving and is_named and not is_stopped
