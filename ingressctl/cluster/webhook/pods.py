"""The webhook that completes model pods.

ServiceAccounts and Secrets are read for each pod that needs them. They are never cached or logged.
"""

import asyncio
from collections.abc import Sequence

from ingressctl.api.refs import Raw, Ref, kind_of, labels_of, ref_of
from ingressctl.cluster.cache.cluster_cache import ClusterCache
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.rest import APPLY_PATCH, RestClient, TransportError, get_if_exists
from ingressctl.cluster.webhook import json_patch
from ingressctl.cluster.webhook.messages import AdmissionRequest, AdmissionResponse
from ingressctl.core.kinds import POD
from ingressctl.core.source.pod_mutation import PodMutation, PodMutator


class _DeniedError(Exception):
    """The pod cannot be completed. The message is user-facing."""


class PodWebhook:
    """Runs each mutator on the new pods that have its label."""

    def __init__(
        self, client: RestClient, cache: ClusterCache, mutators: Sequence[PodMutator]
    ) -> None:
        self._client = client
        self._cache = cache
        self._mutators = mutators

    async def mutate(self, request: AdmissionRequest) -> AdmissionResponse:
        """Complete a pod, or deny it so that its ReplicaSet reports why and tries again."""
        pod = request.obj
        if request.old is not None or kind_of(pod) != POD:
            return AdmissionResponse()
        try:
            for mutator in self._mutators:
                if mutator.label in labels_of(pod):
                    result = await self._run_mutator(mutator, pod)
                    for obj in () if request.dry_run else result.applies:
                        await self._apply(mutator, obj)
                    pod = result.pod
        except _DeniedError as error:
            return AdmissionResponse(denial=str(error))
        return AdmissionResponse(patch=tuple(json_patch.diff(request.obj, pod)))

    async def _run_mutator(self, mutator: PodMutator, pod: Raw) -> PodMutation:
        """Call the mutator until it has every object that it asks for."""
        fetched: dict[Ref, Raw | None] = {}
        store, settings = self._cache.store, self._cache.settings
        store.release_caches()
        while (
            result := mutator.mutate(pod, snapshot=store, settings=settings, fetched=fetched)
        ).needs:
            assert not fetched.keys() >= set(result.needs), "the mutator makes no progress"
            found = await asyncio.gather(*(self._fetch(mutator, ref) for ref in result.needs))
            fetched.update(zip(result.needs, found, strict=True))
        if result.refusal:
            raise _DeniedError(result.refusal)
        return result

    async def _fetch(self, mutator: PodMutator, ref: Ref) -> Raw | None:
        if not _is_addressable(ref):
            return None
        try:
            return await get_if_exists(self._client, _build_path(mutator, ref))
        except (ApiStatusError, TransportError) as error:
            raise _DeniedError(f"ingressctl cannot read {ref} for this pod: {error}") from None

    async def _apply(self, mutator: PodMutator, obj: Raw) -> None:
        ref, query = ref_of(obj), {"fieldManager": "ingressctl-pods", "force": "true"}
        if not _is_addressable(ref):
            raise _DeniedError(f"{ref} is not a valid name")
        try:
            await self._client.send("PATCH", _build_path(mutator, ref), query, obj, APPLY_PATCH)
        except (ApiStatusError, TransportError) as error:
            raise _DeniedError(f"ingressctl cannot write {ref} for this pod: {error}") from None


def _build_path(mutator: PodMutator, ref: Ref) -> str:
    resource = next(item for item in mutator.fetches if item.identity == ref.group_kind)
    return f"{resource.path(resource.versions[0], ref.namespace)}/{ref.name}"


def _is_addressable(ref: Ref) -> bool:
    """Return whether a reference is safe to put into a URL.

    Its names come from the pod, and must not make the URL point to another object.
    """
    return all(part not in ("", ".", "..") and "/" not in part for part in ref[2:])
