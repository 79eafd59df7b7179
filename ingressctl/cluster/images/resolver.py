"""Resolve the images of new Revisions in the background.

Each Revision has one task, which retries until it succeeds and requeues the Revision whenever its
result changes. Pull secrets are read for each attempt and never cached.
"""

import asyncio
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from itertools import filterfalse

from ingressctl.api.formats import image_references
from ingressctl.api.refs import Raw, Ref, ref_of, uid_of
from ingressctl.cluster.background_task import PerOwnerTask
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.rest import RestClient, TransportError
from ingressctl.cluster.fairness import NestedLimiter
from ingressctl.cluster.images import pull_secrets, registry_client
from ingressctl.cluster.images.pull_secrets import Credential
from ingressctl.cluster.images.registry_client import NoCredentialsError, RegistryError
from ingressctl.core.results.digests import DigestRequest, DigestResult

MIN_RETRY_SECONDS, MAX_RETRY_SECONDS = 1.0, 300.0

MAX_ATTEMPTS, MAX_ATTEMPTS_PER_NAMESPACE, MAX_ATTEMPTS_PER_REGISTRY = 256, 32, 8
"""The last limit applies within a namespace, since a registry can be slow for one image only."""


@dataclass(slots=True)
class _Resolution:
    uid: str
    request: DigestRequest
    result: DigestResult | None = None
    task: asyncio.Task[None] | None = None


class DigestResolver(PerOwnerTask[_Resolution]):
    """Carries out the requests of reconcilers and keeps their results.

    If there are `allowed_registries`, the images of all others keep their tags.
    """

    def __init__(
        self,
        client: RestClient,
        requeue: Callable[[Ref], None],
        allowed_registries: Sequence[str] = (),
    ) -> None:
        super().__init__()
        self._client, self._requeue, self._allowed = client, requeue, allowed_registries
        self._slots = NestedLimiter(
            MAX_ATTEMPTS, MAX_ATTEMPTS_PER_NAMESPACE, MAX_ATTEMPTS_PER_REGISTRY
        )

    def get_result(self, owner: Raw, request: DigestRequest) -> DigestResult | None:
        """Return the latest result of an owner's request, or None if there is none yet."""
        resolution = self._find(owner, request)
        return resolution.result if resolution else None

    def watch(self, owner: Raw, request: DigestRequest | None) -> None:
        """Start on a request unless it is already known. None ends the owner's request."""
        if request is not None and self._find(owner, request):
            return
        ref = ref_of(owner)
        self.forget(ref)
        if request is not None:
            resolution = self._owners[ref] = _Resolution(uid_of(owner), request)
            resolution.task = asyncio.create_task(self._retry_until_resolved(ref, resolution))

    def _find(self, owner: Raw, request: DigestRequest) -> _Resolution | None:
        found = self._owners.get(ref_of(owner))
        return found if found and (found.uid, found.request) == (uid_of(owner), request) else None

    async def _retry_until_resolved(self, ref: Ref, resolution: _Resolution) -> None:
        delay = MIN_RETRY_SECONDS
        registry = image_references.get_registry(resolution.request.images[0])
        while True:
            async with self._slots.hold(ref.namespace, registry):
                result = await self._attempt(ref.namespace, resolution.request)
            if result != resolution.result:
                resolution.result = result
                self._requeue(ref)
            if not result.error:
                return
            await asyncio.sleep(delay)
            delay = min(2 * delay, MAX_RETRY_SECONDS)

    async def _attempt(self, namespace: str, request: DigestRequest) -> DigestResult:
        try:
            credentials = await pull_secrets.fetch(
                self._client, namespace, request.service_account, request.pull_secrets
            )
        except (ApiStatusError, TransportError) as error:
            return DigestResult({}, f"Unable to read the imagePullSecrets: {error}")
        pinned, unauthorized = {}, []
        async with registry_client.open_sessions() as sessions:
            for image in filter(self._is_allowed, request.images):
                try:
                    pinned[image] = await _pin(sessions, image, credentials, request.timeout)
                except RegistryError as error:
                    if not (
                        isinstance(error, NoCredentialsError) and request.keeps_unauthorized_tags
                    ):
                        return DigestResult({}, _describe_failure(image, error))
                    unauthorized.append(image)
        disallowed = tuple(filterfalse(self._is_allowed, request.images))
        return DigestResult(pinned, unauthorized=tuple(unauthorized), disallowed=disallowed)

    def _is_allowed(self, image: str) -> bool:
        matches = (image_references.matches_registry(image, item) for item in self._allowed)
        return not self._allowed or any(matches)


async def _pin(
    sessions: registry_client.Sessions,
    image: str,
    credentials: Sequence[Credential],
    seconds: float,
) -> str:
    try:
        reference = image_references.parse(image)
        async with asyncio.timeout(seconds):
            applicable = pull_secrets.select(credentials, reference)
            return reference.pin(await registry_client.resolve(sessions, reference, applicable))
    except ValueError as error:
        raise RegistryError(str(error)) from None
    except TimeoutError:
        raise RegistryError(
            f"no answer within the digest-resolution-timeout of {seconds:g}s"
        ) from None


def _describe_failure(image: str, error: RegistryError) -> str:
    return (
        f'Unable to fetch image "{image}": {error}. To leave the tag to the kubelet, add '
        f"{image_references.get_registry(image)} to registries-skipping-tag-resolving in "
        "config-deployment"
    )
