"""API resources, and the well-known kinds that sources, providers and checks share."""

from ingressctl.api.kinds import *  # noqa: F403 - defined there because `api` needs them too
from ingressctl.api.records import Record
from ingressctl.api.refs import Kind


class Resource(Record):
    """An API resource, with its versions in order of preference."""

    group: str
    kind: str
    plural: str
    versions: tuple[str, ...]
    namespaced: bool = True

    @property
    def identity(self) -> Kind:
        """The (group, kind) pair."""
        return (self.group, self.kind)

    def api_version(self, version: str) -> str:
        """Return ``group/version``, or just the version for the core group."""
        return f"{self.group}/{version}" if self.group else version

    def path(self, version: str, namespace: str = "") -> str:
        """Return the collection's URL path, in one namespace or cluster-wide."""
        root = f"{'/apis' if self.group else '/api'}/{self.api_version(version)}"
        scope = f"/namespaces/{namespace}" if namespace else ""
        return f"{root}{scope}/{self.plural}"
