"""Record the digest of each of a Revision's images in its status."""

from __future__ import annotations

from collections.abc import Mapping

from ingressctl.api.refs import Raw
from ingressctl.sources.knative.reconciliation import Reconciliation
from ingressctl.sources.knative.revision.view import Revision

_FIELDS = {"containerStatuses": "containers", "initContainerStatuses": "initContainers"}


def get_recorded(status: Raw) -> dict[str, str]:
    """Return the digests in a status by container name. An unresolved image has ""."""
    entries = (entry for field in _FIELDS for entry in status.get(field) or ())
    return {entry.get("name") or "": entry.get("imageDigest") or "" for entry in entries}


def record(state: Reconciliation, revision: Revision, images: Mapping[str, str]) -> None:
    """Write the container statuses, given the image of each container by name."""
    for field, spec_field in _FIELDS.items():
        names = [container.get("name") or "" for container in revision.spec.get(spec_field) or ()]
        if names:
            state.status[field] = [_build_entry(name, images.get(name, "")) for name in names]


def _build_entry(name: str, image: str) -> Raw:
    return {"name": name, "imageDigest": image} if "@" in image else {"name": name}
