"""Hand the traffic of services with a rollout plan back to KServe, once no controller steers it.

A pin or a hold that stays keeps every later model from serving, and removing it gives the latest
revision all traffic. So where that revision is not accepted, the service ends with a hold at 0.

The hook also corrects KServe's `latestRolledoutRevision`, and `release_pods` restores each
revision's own size. Under a full quota KServe cannot update the Knative Service, so the hook writes
its traffic. A later installation removes the hold from the component that the plan controls, once
it has accepted a model.
"""

import asyncio
import time
from collections.abc import Callable, Collection, Sequence
from functools import partial

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.formats.selectors import Selector
from ingressctl.api.kserve import inferenceservices, rollout_holds, rollouts, route_labels
from ingressctl.api.kserve.pins import pin_handover, rollout_pins, route_pins
from ingressctl.api.kserve.pins.pin_handover import Pinned
from ingressctl.api.kserve.rollout_holds import PERCENT_FIELD
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, Ref, is_terminating, labels_of, ref_of
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.cluster.client import api_errors, object_patch, retries
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.rest import RestClient, get_if_exists
from ingressctl.cluster.rollouts.release_requests import MANAGER, get_path, list_objects, merge
from ingressctl.cluster.telemetry.events import EventRecorder
from ingressctl.cluster.webhook import pin_configurations
from ingressctl.cluster.webhook.pin_configurations import PinConfiguration
from ingressctl.core.kinds import KNATIVE_REVISION, KNATIVE_ROUTE, KNATIVE_SERVICE
from ingressctl.core.results.outcome import Event

MAX_CONCURRENT_SERVICES = 8
POLL_SECONDS = 1.0
TIMEOUT_SECONDS = 40.0
"""The timeout while no service advances. The hook's four attempts fit in Helm's timeout."""
_STILL_RUNNING = "a controller still runs its plan; uninstall that first, or remove the plan"


class Release(Record):
    """The result for one service. `problem` says why it still holds back its latest revision."""

    ref: Ref
    problem: str = ""
    has_failed: bool = False


class _BlockedError(Exception):
    """A pin cannot be removed safely."""


async def is_installed(client: RestClient, configuration: str) -> bool:
    """Return whether a webhook configuration still has the webhook for rollouts."""
    stored = await get_if_exists(client, f"{pin_configurations.PATH}/{configuration}")
    return pin_configurations.runs_rollouts(stored or {})


async def release_all(
    client: RestClient,
    namespaces: Collection[str],
    selector: Selector,
    configurations: Sequence[PinConfiguration] = (),
) -> list[Release]:
    """Release every held service. Raises ApiStatusError or TransportError if a list fails."""
    pins, releaser = await _list_pins(client, namespaces), _Releaser(client)
    releases, refused = [], []
    for obj in await list_objects(client, inferenceservices.KIND, namespaces):
        names = pins.get(ref_of(obj), set())
        is_running = any(item.runs_rollouts and item.covers(obj) for item in configurations)
        if not selector.selects(labels_of(obj)):
            continue
        if names and is_running:
            refused.append(Release(ref_of(obj), _STILL_RUNNING, has_failed=True))
        elif names or (rollout_holds.find_held_component(obj) and not is_running):
            releases.append(releaser.release(obj, names))
    return [*refused, *await asyncio.gather(*releases)]


async def delete_if_unused(client: RestClient, configuration: PinConfiguration) -> bool:
    """Delete a webhook configuration unless its release has a pin left, and return which."""
    pins = await _list_pins(client, configuration.namespaces)
    services = (
        await list_objects(client, inferenceservices.KIND, configuration.namespaces) if pins else []
    )
    if pins.keys() - {ref_of(obj) for obj in services if not configuration.covers(obj)}:
        return False
    await client.send("DELETE", f"{pin_configurations.PATH}/{configuration.name}")
    return True


class _Releaser:
    """Releases services concurrently. One that waits for KServe delays no other."""

    def __init__(self, client: RestClient) -> None:
        self._client = client
        self._recorder = EventRecorder(
            client, controller=MANAGER, instance=MANAGER, may_write=lambda: True
        )
        self._slots = asyncio.Semaphore(MAX_CONCURRENT_SERVICES)
        self._advanced_at = time.monotonic()

    async def release(self, obj: Raw, pins: Collection[str]) -> Release:
        """Release a service. `pins` names its pinned Routes."""
        ref = ref_of(obj)
        prefix = "its Route stays pinned, so no new model gets traffic: " if pins else ""
        try:
            held = await (self._unpin(ref, pins) if pins else self._end_hold(obj))
            result = Release(ref, _describe_holds(held))
        except _BlockedError as error:
            result = Release(ref, f"{prefix}{error}", has_failed=True)
        except ApiStatusError as error:
            if error.status == api_errors.NOT_FOUND and not await self._get(ref):
                return Release(ref)
            result = Release(ref, prefix + error.message, has_failed=True)
        progress = rollouts.read_progress(obj)
        if result.problem and progress and (overload := progress.describe_overload()):
            result = replace(result, problem=f"{result.problem}; {overload}")
        if result.problem:
            await self._recorder.write(obj, Event("Warning", "RolloutStranded", result.problem))
        return result

    async def _end_hold(self, obj: Raw) -> Collection[str]:
        """Remove the field of a hold or set it to 0, and return the components that stay held."""
        ref, component = ref_of(obj), rollout_holds.find_held_component(obj)
        name = rollout_pins.get_stable(obj, component)
        async with self._slots:
            stable = await self._get(Ref(*KNATIVE_REVISION, ref.namespace, name)) if name else {}
            stored = await self._edit(
                ref, lambda now: pin_handover.release_hold(now, component, stable)
            )
        return [component] if rollout_holds.is_held(stored, component) else []

    async def _unpin(self, ref: Ref, pins: Collection[str]) -> Collection[str]:
        """Remove a service's pins, and return the components whose hold the user must remove."""
        async with self._slots:
            obj = await self._client.get(get_path(ref))
            components = await self._read_components(ref, pins)
            used = [item for item in components if get_mapping(obj, "spec", item.name)]
            held = pin_handover.select_held(obj, used)
            await self._hold(ref, used, held)
        await self._wait(ref, [ref_of(item.service).name for item in used], held)
        async with self._slots:
            await self._edit(ref, partial(rollout_holds.unpin_progress, held=held), "/status")
            for item in components:  # Knative would copy the annotation back to the Route
                await merge(self._client, item.service, rollout_pins.build_copy(None, None))
                await merge(self._client, item.route, rollout_pins.build_copy(None, None))
        return held

    async def _hold(self, ref: Ref, components: Sequence[Pinned], held: frozenset[str]) -> None:
        """Route all traffic to the stable revisions, and then ask KServe for the same split."""
        unaccepted = [item for item in components if item.name in held]
        for item in unaccepted:
            tags = route_pins.list_tags(item.route)
            traffic = route_pins.build_targets(item.stable, FULL_PERCENT, tags)
            await merge(self._client, item.route, {"spec": {"traffic": traffic}})
        if not all(item.can_be_held for item in unaccepted):
            raise _BlockedError(
                f"its name is too long for the host that {PERCENT_FIELD} adds; install ingressctl "
                "again, and leave once the model in the spec is an accepted one"
            )
        await self._edit(
            ref, lambda obj: pin_handover.correct_status(obj, components, held), "/status"
        )
        await self._edit(ref, lambda obj: pin_handover.set_holds(obj, components, held))

    async def _wait(self, ref: Ref, pins: Collection[str], held: frozenset[str]) -> None:
        while True:
            async with self._slots:
                components = await self._read_components(ref, pins)
                if pin_handover.is_blocked_by_quota(await self._get(ref)):
                    await self._write_for_kserve(components, held)
            waits = [pin_handover.find_wait(item, is_held=item.name in held) for item in components]
            if not any(waits):
                return
            if time.monotonic() - self._advanced_at >= TIMEOUT_SECONDS:
                raise _BlockedError(next(filter(None, waits)))
            await asyncio.sleep(POLL_SECONDS)

    async def _write_for_kserve(self, components: Sequence[Pinned], held: frozenset[str]) -> None:
        """Write each held Knative Service's traffic in KServe's place.

        That edit needs no free quota.
        """
        for item in components:
            traffic = route_pins.build_targets(
                item.stable, FULL_PERCENT, route_pins.list_tags(item.route)
            )
            if item.name in held and not pin_handover.is_written(item, is_held=True):
                await merge(self._client, item.service, {"spec": {"traffic": traffic}})

    async def _read_components(self, owner: Ref, pins: Collection[str]) -> list[Pinned]:
        """Read a service's pinned components, with the predictor last.

        If the command is interrupted, a second run needs the predictor's pin to judge the others.
        """
        found = []
        for name in sorted(pins):
            service = await self._get(Ref(*KNATIVE_SERVICE, owner.namespace, name))
            route = await self._get(Ref(*KNATIVE_ROUTE, owner.namespace, name))
            found.append(Pinned(labels_of(service).get("component", ""), service, route))
        pinned = (item for item in found if item.service and item.stable)
        return sorted(pinned, key=lambda item: item.name == "predictor")

    async def _get(self, ref: Ref) -> Raw:
        return await retries.send(partial(get_if_exists, self._client, get_path(ref))) or {}

    async def _edit(self, ref: Ref, transform: Callable[[Raw], Raw], subresource: str = "") -> Raw:
        path = get_path(ref) + subresource
        stored = await object_patch.patch(self._client, path, transform, manager=MANAGER)
        self._advanced_at = time.monotonic()
        return stored


def _describe_holds(components: Collection[str]) -> str:
    if not components:
        return ""
    names = sorted(components)
    fields = " and ".join(f"spec.{name}.{PERCENT_FIELD}" for name in names)
    return (
        f"the latest revision of the {' and the '.join(names)} was not accepted, so it and every "
        "later one stay at 0%; put a good model in the manifest, and once that is ready, "
        f"remove {fields}"
    )


async def _list_pins(client: RestClient, namespaces: Collection[str]) -> dict[Ref, set[str]]:
    """Return the names of each InferenceService's pinned Knative Services and Routes."""
    pins: dict[Ref, set[str]] = {}
    for kind in (KNATIVE_SERVICE, KNATIVE_ROUTE):
        for obj in await list_objects(client, kind, namespaces):
            owner = route_labels.find_owner(obj)
            if owner and route_pins.get_stable(obj) and not is_terminating(obj):
                pins.setdefault(owner, set()).add(ref_of(obj).name)
    return pins
