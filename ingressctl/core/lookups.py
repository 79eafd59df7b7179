"""The records of a reconcile's reads, which `Reader` writes. Each says whether it found anything.

`what` names the question, and `key` tells a lookup from the others of that question. A get or a
list with a `projection` depends only on what that returns for each object.
"""

from collections.abc import Hashable
from typing import Literal

from ingressctl.api.refs import Ref
from ingressctl.core.projections import Projection
from ingressctl.core.values import Value

KindScope = tuple[str, str, str | None]
"""A group, a kind and a namespace. The namespace None stands for all."""

Labels = tuple[tuple[str, str], ...]
"""A label selector, sorted by name."""


class ObjectLookup(Value, frozen=True, cache_hash=True):
    """A read of one object, of its children or callers, or of a ConfigMap's `data_key`."""

    what: Literal["get", "manifest", "exists", "owned", "callers", "config"]
    ref: Ref
    found: bool
    projection: Projection[object] | None = None
    data_key: str = ""

    @property
    def key(self) -> Hashable:
        """The object, with the data key if only that was read."""
        return (self.ref, self.data_key) if self.what == "config" else self.ref


class ListLookup(Value, frozen=True, cache_hash=True):
    """A list of the objects with these labels, or the question whether a scope `holds` any."""

    what: Literal["list", "holds"]
    scope: KindScope
    found: bool
    projection: Projection[object] | None = None
    labels: Labels = ()

    @property
    def key(self) -> Hashable:
        """The scope and the labels."""
        return self.scope, self.labels


class ClaimsLookup(Value, frozen=True, cache_hash=True):
    """A read of the claims on a host."""

    host: str
    what: Literal["claims"] = "claims"
    projection: None = None

    @property
    def key(self) -> Hashable:
        """The host."""
        return self.host


Lookup = ObjectLookup | ListLookup | ClaimsLookup
