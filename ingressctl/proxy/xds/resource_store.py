"""The xDS resource store, and the records that sessions keep for each stream."""

import hashlib
from collections.abc import Container
from dataclasses import dataclass, field
from typing import NamedTuple

from ingressctl.api.records import Record


class Nack(Record):
    """Resources that Envoy rejected, with its error message."""

    type: str
    names: tuple[str, ...]
    message: str


class VersionedResource(NamedTuple):
    """A resource and its version ("" if removed), comparable across replicas."""

    kind: str
    name: str
    version: str


@dataclass(slots=True)
class ResourceStore:
    """Serialized resources by (type URL, name).

    A version is a digest of the body, so it is the same across replicas and restarts. `revision`
    numbers the latest change. Envoys keep resources in `inherited` even though the store does not
    have them.
    """

    inherited: Container[tuple[str, str]] = ()
    resources: dict[tuple[str, str], bytes] = field(default_factory=dict)
    versions: dict[tuple[str, str], str] = field(default_factory=dict)
    revision: int = 0

    def apply(self, key: tuple[str, str], body: bytes | None) -> None:
        """Set a resource's body, or remove the resource if `body` is None."""
        if body is None:
            self.resources.pop(key, None)
            self.versions.pop(key, None)
            return
        self.resources[key] = body
        self.versions[key] = hashlib.blake2b(body, digest_size=12).hexdigest()

    def get_version(self, kind: str, name: str) -> VersionedResource:
        """Return a resource with its current version."""
        return VersionedResource(kind, name, self.versions.get((kind, name), ""))

    def is_inherited(self, kind: str, name: str) -> bool:
        """Return whether Envoys should keep their own copy of a resource."""
        return (kind, name) in self.inherited and (kind, name) not in self.resources

    def list_names(self, kind: str) -> list[str]:
        """Return the names of all resources of a type."""
        return [name for type_url, name in self.resources if type_url == kind]


@dataclass(slots=True)
class Subscription:
    """One Envoy's subscription to one resource type.

    `dirty` maps each name to its oldest unsent revision. `unbatched` names are sent one by one,
    because their batch was rejected.
    """

    wildcard: bool = False
    names: dict[str, None] = field(default_factory=dict)
    dirty: dict[str, int] = field(default_factory=dict)
    sent: dict[str, str] = field(default_factory=dict)
    unbatched: set[str] = field(default_factory=set)
    started: bool = False
    needs_response: bool = False
    """A response is due even if it is empty, because Envoy waits for it at startup."""

    def covers(self, name: str) -> bool:
        """Return whether the subscription includes a resource."""
        return self.wildcard or name in self.names


class PendingResponse(Record):
    """A response that awaits an ACK, and the oldest revision it contains."""

    kind: str
    updated: tuple[str, ...]
    removed: tuple[str, ...]
    revision: int
