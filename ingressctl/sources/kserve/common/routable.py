"""The interface that InferenceService and InferenceGraph views share."""

from collections.abc import Mapping
from typing import Any, Protocol

from ingressctl.api.refs import Raw, Ref


class RoutableObject(Protocol):
    """A KServe object that is exposed under its own host."""

    raw: Raw
    ref: Ref
    name: str
    namespace: str
    labels: Mapping[str, str]
    annotations: Mapping[str, str]
    status: Mapping[str, Any]
    """The stored status, or an empty mapping."""
