"""The reads of CLI commands: discovery and whole lists, which are retried if the server is busy."""

import math
import time
from collections.abc import Mapping
from functools import partial

from ingressctl.api.refs import Raw
from ingressctl.cluster.client import retries
from ingressctl.cluster.client.api_errors import FORBIDDEN, GONE, ApiStatusError
from ingressctl.cluster.client.rest import RestClient
from ingressctl.core.kinds import Resource

RETRY_STATUSES = frozenset({429, 502, 503, 504})
"""Statuses returned briefly while the server is overloaded, starting, or registering new CRDs."""


class ApiReader:
    """Reads through a `RestClient`, and raises its errors.

    `seconds` is the command's timeout, beyond which no retry waits.
    """

    def __init__(self, client: RestClient, seconds: float | None = None) -> None:
        self.client = client
        deadline = time.monotonic() + (seconds or math.inf)
        self._retry = partial(retries.send, statuses=RETRY_STATUSES, deadline=deadline)

    async def discover_versions(self) -> Mapping[str, frozenset[str]] | None:
        """Return the served versions by API group, or None if discovery is forbidden."""
        try:
            body = await self._retry(partial(self.client.get, "/apis"))
        except ApiStatusError as error:
            if error.status == FORBIDDEN:
                return None
            raise
        return {
            group["name"]: frozenset(version["version"] for version in group["versions"])
            for group in body.get("groups") or ()
        }

    async def list_objects(
        self,
        resource: Resource,
        version: str,
        namespace: str,
        field_selector: str = "",
        label_selector: str = "",
    ) -> list[Raw]:
        """List a kind in a namespace ("" for all). Raises ApiStatusError."""
        selectors = (field_selector, label_selector)
        return (await self.list_with_version(resource, version, namespace, *selectors))[0]

    async def list_with_version(
        self,
        resource: Resource,
        version: str,
        namespace: str,
        field_selector: str = "",
        label_selector: str = "",
    ) -> tuple[list[Raw], str]:
        """List a kind and return the resourceVersion to watch from. Raises ApiStatusError."""
        selectors = {"fieldSelector": field_selector, "labelSelector": label_selector}
        query = {name: value for name, value in selectors.items() if value}
        fetch = partial(self.client.list_objects, resource, version, namespace, query)
        try:
            return await fetch(retry=self._retry)
        except ApiStatusError as error:
            if error.status != GONE:
                raise
            return await fetch(retry=self._retry)  # the continue token has expired


def list_candidate_versions(
    resource: Resource, served: Mapping[str, frozenset[str]] | None
) -> tuple[str, ...]:
    """Return the supported versions that the resource's group serves, the preferred one first.

    A group need not serve each kind in each version: Gateway API 1.4 has HTTPRoutes in v1, but
    ReferenceGrants only in v1beta1. So a list that returns 404 is repeated with the next version.
    """
    if not resource.group or served is None:
        return resource.versions
    offered = served.get(resource.group, frozenset())
    return tuple(version for version in resource.versions if version in offered)
