"""The webhook that completes model pods.

ServiceAccounts and Secrets are read for each pod that needs them. They are never cached or logged.
"""

from __future__ import annotations

import asyncio
from collections.abc import Sequence

from ingressctl.api.refs import Raw, Ref, labels_of, ref_of
from ingressctl.cluster.cache.cluster_cache import ClusterCache
from ingressctl.cluster.client import api_errors
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.rest import RestClient, TransportError
from ingressctl.cluster.webhook import json_patch
from ingressctl.cluster.webhook.messages import AdmissionResponse
from ingressctl.core.source.pod_mutation import PodMutation, PodMutator


class _FetchError(Exception):
    """An object that the pod needs cannot be read. The message is user-facing."""


class PodWebhook:
    """Runs each mutator on the new pods that have its label."""

    def __init__(
        self, client: RestClient, cache: ClusterCache, mutators: Sequence[PodMutator]
    ) -> None:
        self._client = client
        self._cache = cache
        self._mutators = mutators

    async def mutate(self, obj: Raw, old: Raw | None) -> AdmissionResponse:
        """Complete a pod, or deny it so that its ReplicaSet reports why and tries again."""
        if old is not None or ref_of(obj)[:2] != ("", "Pod"):
            return AdmissionResponse()
        pod = obj
        for mutator in self._mutators:
            if mutator.label not in labels_of(obj):
                continue
            try:
                result = await self._run_mutator(mutator, pod)
            except _FetchError as error:
                return AdmissionResponse(denial=str(error))
            if result.refusal:
                return AdmissionResponse(denial=result.refusal)
            pod = result.pod
        return AdmissionResponse(patch=tuple(json_patch.diff(obj, pod)))

    async def _run_mutator(self, mutator: PodMutator, pod: Raw) -> PodMutation:
        """Call the mutator until it has every object that it asks for."""
        fetched: dict[Ref, Raw | None] = {}
        cache = self._cache
        cache.store.release_caches()
        while True:
            result = mutator.mutate(
                pod, world=cache.store, settings=cache.settings, fetched=fetched
            )
            if not result.needs:
                return result
            assert not fetched.keys() >= set(result.needs), "the mutator makes no progress"
            found = await asyncio.gather(*(self._fetch(mutator, ref) for ref in result.needs))
            fetched.update(zip(result.needs, found, strict=True))

    async def _fetch(self, mutator: PodMutator, ref: Ref) -> Raw | None:
        if not (_is_path_segment(ref.namespace) and _is_path_segment(ref.name)):
            return None
        resource = next(item for item in mutator.fetches if item.identity == ref[:2])
        try:
            return await self._client.get(
                f"{resource.path(resource.versions[0], ref.namespace)}/{ref.name}"
            )
        except (ApiStatusError, TransportError) as error:
            if isinstance(error, ApiStatusError) and error.status == api_errors.NOT_FOUND:
                return None
            raise _FetchError(f"ingressctl cannot read {ref} for this pod: {error}") from None


def _is_path_segment(name: str) -> bool:
    """Names come from the pod, and must not lead the URL into another namespace."""
    return name not in ("", ".", "..") and "/" not in name and "%" not in name
