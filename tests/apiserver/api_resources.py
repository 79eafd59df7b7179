"""The resources that the server supports, by group and plural."""

from collections.abc import Iterable
from typing import Any, NamedTuple

from ingressctl.reconcile.resources import kinds

GroupResource = tuple[str, str]
"""(group, plural)"""


class Kind(NamedTuple):
    """The discovery information of a kind."""

    group: str
    kind: str
    plural: str
    versions: tuple[str, ...]
    namespaced: bool = True

    @property
    def place(self) -> GroupResource:
        return (self.group, self.plural)

    def api_version(self, version: str) -> str:
        return f"{self.group}/{version}" if self.group else version


_OTHERS = (
    *(
        Kind("admissionregistration.k8s.io", kind, f"{kind.lower()}s", ("v1",), namespaced=False)
        for kind in ("MutatingWebhookConfiguration", "ValidatingWebhookConfiguration")
    ),
    Kind("apps", "ReplicaSet", "replicasets", ("v1",)),
    Kind("coordination.k8s.io", "Lease", "leases", ("v1",)),
    Kind("", "Pod", "pods", ("v1",)),
    Kind("", "ResourceQuota", "resourcequotas", ("v1",)),
    Kind("", "ServiceAccount", "serviceaccounts", ("v1",)),
    Kind("events.k8s.io", "Event", "events", ("v1",)),
    Kind("", "Secret", "secrets", ("v1",)),
)

ALL_KINDS: tuple[Kind, ...] = (
    *(Kind(it.group, it.kind, it.plural, it.versions, it.namespaced) for it in kinds.RESOURCES),
    *_OTHERS,
)
BY_GROUP_RESOURCE = {kind.place: kind for kind in ALL_KINDS}
BY_GROUP_KIND = {(kind.group, kind.kind): kind for kind in ALL_KINDS}


def get_kind(obj: dict[str, Any]) -> Kind:
    """Return the kind of an object."""
    group, slash, _ = str(obj["apiVersion"]).partition("/")
    return BY_GROUP_KIND[group if slash else "", str(obj["kind"])]


def list_group_versions(served: Iterable[Kind]) -> dict[str, list[str]]:
    """Return the served versions of each API group, in order."""
    found: dict[str, list[str]] = {}
    for kind in served:
        if kind.group:
            versions = found.setdefault(kind.group, [])
            versions += [version for version in kind.versions if version not in versions]
    return found
