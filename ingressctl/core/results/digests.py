"""Requests to resolve a Revision's image tags to digests, and their results.

The reconciler states the request and reads the result. The controller asks the registries.
"""

from collections.abc import Mapping
from typing import Protocol

from ingressctl.api.refs import Raw
from ingressctl.core.values import Value


class DigestRequest(Value, frozen=True):
    """Images to resolve with the pull secrets of a pod. `timeout` is in seconds, per image.

    With `keeps_unauthorized_tags`, it is no error if a registry requires credentials and no pull
    secret applies.
    """

    images: tuple[str, ...]
    service_account: str
    pull_secrets: tuple[str, ...]
    timeout: float
    keeps_unauthorized_tags: bool = False


class DigestResult(Value, frozen=True):
    """The pinned references, or the reason why an image could not be resolved.

    `unauthorized` lists the images that keep their tag because the registry requires credentials,
    and `disallowed` those that keep it because the controller may not contact the registry.
    """

    pinned: Mapping[str, str]
    error: str = ""
    unauthorized: tuple[str, ...] = ()
    disallowed: tuple[str, ...] = ()


class DigestLog(Protocol):
    """The results of a running resolver."""

    def get_result(self, owner: Raw, request: DigestRequest) -> DigestResult | None:
        """Return the latest result of an owner's request, or None if there is none yet."""
        ...
