"""The interface that InferenceService and InferenceGraph views share."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Protocol

from ingressctl.api.refs import Ref


class RoutableObject(Protocol):
    """A KServe object that is exposed under its own host."""

    @property
    def ref(self) -> Ref:
        """The object's group, kind, namespace and name."""
        ...

    @property
    def name(self) -> str:
        """The object's name."""
        ...

    @property
    def namespace(self) -> str:
        """The object's namespace."""
        ...

    @property
    def labels(self) -> Mapping[str, str]:
        """The object's labels."""
        ...

    @property
    def annotations(self) -> Mapping[str, str]:
        """The object's annotations."""
        ...

    @property
    def status(self) -> Mapping[str, Any]:
        """The stored status, or an empty mapping."""
        ...
