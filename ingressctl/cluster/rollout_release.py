"""Hand the traffic of services with a rollout plan back to KServe, once no controller steers it.

A field left at 0 would keep every later model from serving, and one that is removed gives the
latest revision all traffic. So it is removed only where that revision is an accepted one.
"""

from __future__ import annotations

import asyncio
from collections.abc import Collection
from functools import partial

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.formats.selectors import Selector
from ingressctl.api.kserve import inferenceservices, rollout_holds
from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, Ref, labels_of, ref_of
from ingressctl.cluster.client import api_errors, codec, object_patch, retries
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.rest import RestClient, get_if_exists
from ingressctl.cluster.telemetry.events import EventRecorder
from ingressctl.core.kinds import KNATIVE_REVISION
from ingressctl.core.results.outcome import Event
from ingressctl.reconcile.resources import kinds

MANAGER = "ingressctl-release"
MAX_CONCURRENT_SERVICES = 8

_CONFIGURATIONS = "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations"
_WEBHOOK = "rollouts.ingressctl.dev"


class Release(Record):
    """What became of one service. `problem` says why it still holds back its latest revision."""

    ref: Ref
    problem: str = ""
    has_failed: bool = False


async def is_installed(client: RestClient, configuration: str) -> bool:
    """Return whether a webhook configuration still has the webhook for rollouts."""
    stored = await get_if_exists(client, f"{_CONFIGURATIONS}/{configuration}")
    return any(webhook.get("name") == _WEBHOOK for webhook in list_items(stored, "webhooks"))


async def release_all(
    client: RestClient, namespaces: Collection[str], selector: Selector
) -> list[Release]:
    """Release every held service. Raises ApiStatusError or TransportError if a list fails."""
    held = [
        obj
        for namespace in namespaces or ("",)
        for obj in await _list_services(client, namespace)
        if selector.selects(labels_of(obj)) and rollout_holds.find_held_component(obj)
    ]
    recorder = EventRecorder(client, controller=MANAGER, instance=MANAGER, may_write=lambda: True)
    slots = asyncio.Semaphore(MAX_CONCURRENT_SERVICES)

    async def release_one(obj: Raw) -> Release:
        async with slots:
            try:
                problem = await _release(client, obj)
            except ApiStatusError as error:
                is_deleted = error.status == api_errors.NOT_FOUND
                return Release(ref_of(obj), "" if is_deleted else error.message, not is_deleted)
            if problem:
                await recorder.write(obj, Event("Warning", "RolloutStranded", problem))
            return Release(ref_of(obj), problem)

    return await asyncio.gather(*map(release_one, held))


async def _list_services(client: RestClient, namespace: str) -> list[Raw]:
    path = _get_path(Ref(*inferenceservices.KIND, namespace, "")).removesuffix("/")
    try:
        pages = client.list_pages(path, codec.decode_object, retry=retries.send)
        return [obj async for page, _ in pages for obj in page]
    except ApiStatusError as error:
        if error.status == api_errors.NOT_FOUND:  # KServe was uninstalled first
            return []
        raise


async def _release(client: RestClient, obj: Raw) -> str:
    """Remove the field or set it to 0, and return why it is 0, or ""."""
    ref, component = ref_of(obj), rollout_holds.find_held_component(obj)
    name = get_mapping(obj, "status", "components", component).get(rollout_holds.STABLE_FIELD)
    path = _get_path(Ref(*KNATIVE_REVISION, ref.namespace, str(name)))
    stable = await get_if_exists(client, path) if name else None
    transform = partial(rollout_holds.release, component=component, stable=stable or {})
    stored = await object_patch.patch(client, _get_path(ref), transform, manager=MANAGER)
    if not rollout_holds.is_held(stored, component):
        return ""
    return (
        f"the latest revision of the {component} was not accepted, so it and every later one stay "
        f"at 0%; put a good model in the manifest, and once that is ready, remove "
        f"spec.{component}.{rollout_holds.PERCENT_FIELD}"
    )


def _get_path(ref: Ref) -> str:
    resource = kinds.BY_IDENTITY[ref.group_kind]
    return f"{resource.path(resource.versions[0], ref.namespace)}/{ref.name}"
