"""The route on which the activator's Envoy forwards a revision's requests by itself."""

from enum import StrEnum
from functools import lru_cache
from typing import NamedTuple

from ingressctl.extensions.serving.activator import header_protocol
from ingressctl.extensions.serving.activator.state import RevisionKey, RevisionSpec


class SizeClass(StrEnum):
    """Warm requests are counted and limited by the size of their body."""

    SMALL = "small"
    LARGE = "large"
    """This includes bodies of unknown size."""


MAX_BODY_BYTES = {SizeClass.SMALL: 16 << 10, SizeClass.LARGE: 256 << 10}
"""A request with a larger body is never warm, so that the activator reserves its memory first."""


class WarmRoute(NamedTuple):
    """A revision that has usable pods."""

    key: RevisionKey
    spec: RevisionSpec
    endpoints: tuple[str, ...]
    hosts: tuple[str, ...]
    """The Host headers that the activator has accepted for the revision."""

    has_affinity: bool = False
    """Whether a request with an affinity key was seen. Those need another cluster."""

    passthrough_host: str = ""
    """The Host with which a service mesh delivers a request to the addressed pod."""

    slots: int | None = None
    """The maximum of Envoy's open requests per endpoint, or None without a concurrency limit."""


class WarmOptions(NamedTuple):
    """The settings of all warm routes."""

    max_requests: dict[SizeClass, int]
    """The open requests of one revision. A missing class has no limit."""

    prefers_least_busy: bool = True


def can_be_warm(headers: header_protocol.Headers) -> bool:
    """Return whether a request is of a kind that a warm route takes."""
    length = header_protocol.read_content_length(headers) or 0
    return length <= MAX_BODY_BYTES[SizeClass.LARGE] and header_protocol.UPGRADE not in headers


def format_route_name(key: RevisionKey, size: SizeClass) -> str:
    """Return the name under which Envoy counts a request."""
    return f"{key.namespace}/{key.name}/{size}"


@lru_cache(maxsize=8192)
def parse_route_name(name: str) -> tuple[RevisionKey, SizeClass] | None:
    """Return the parts of a warm route's name, or None for any other text."""
    match name.split("/"):
        case [namespace, revision, size] if size in MAX_BODY_BYTES:
            return RevisionKey(namespace, revision), SizeClass(size)
    return None
