"""Give the pods of services with a rollout plan back to their autoscalers, once no controller runs.

The rule of `rollouts.room` applies a last time. The revision that has the traffic is started, since
its autoscaler may be gone too. An idle one stays stopped, or is stopped if it is in the way.
"""

from collections.abc import Awaitable, Collection, Iterable, Sequence

from ingressctl.api.formats.selectors import Selector
from ingressctl.api.knative import keys, revision_overrides
from ingressctl.api.knative.names import build_deployment_name
from ingressctl.api.knative.revision_overrides import CLASS, PARKED
from ingressctl.api.kserve import inferenceservices, rollouts, route_labels
from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.refs import Raw, Ref, labels_of, ref_of
from ingressctl.cluster.client import api_errors
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.rest import RestClient
from ingressctl.cluster.rollouts.release_requests import list_objects, merge, scale
from ingressctl.cluster.webhook.pin_configurations import PinConfiguration
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_REVISION, KNATIVE_ROUTE
from ingressctl.extensions.serving.resources import POD_AUTOSCALER
from ingressctl.rollouts import room
from ingressctl.rollouts.pools import Pool, RolloutCapacity

_Change = tuple[Ref, Awaitable[None]]


async def restore(
    client: RestClient,
    namespaces: Collection[str],
    selector: Selector,
    configurations: Sequence[PinConfiguration] = (),
) -> list[Ref]:
    """Remove what rollouts have set on revisions and Deployments, and return those objects.

    Raises TransportError, or the first ApiStatusError once every other object is restored.
    """
    running = [item for item in configurations if item.runs_rollouts]
    owners = {
        ref_of(obj): obj
        for obj in await list_objects(client, inferenceservices.KIND, namespaces)
        if selector.selects(labels_of(obj)) and not any(item.covers(obj) for item in running)
    }
    has_routes = any(map(rollouts.has_plan_or_state, owners.values()))
    routes = await list_objects(client, KNATIVE_ROUTE, namespaces) if has_routes else []
    serving = {
        (ref_of(route).namespace, ref_of(route).name): _list_serving(route) for route in routes
    }
    scaled = [
        obj
        for kind in (KNATIVE_REVISION, POD_AUTOSCALER.identity)
        for obj in await list_objects(client, kind, namespaces)
    ]
    changes: list[_Change] = []
    for obj in scaled:
        owner = owners.get(route_labels.find_owner(obj) or ref_of(obj))
        names = serving.get((ref_of(obj).namespace, labels_of(obj).get(keys.SERVICE, "")), set())
        is_serving = ref_of(obj).name in names
        if owner and names and not is_serving and _must_stop(owner, obj):
            if not revision_overrides.is_parked(obj):
                changes.append((ref_of(obj), _park(client, obj)))
        elif owner and revision_overrides.build_restore_patch(obj):
            changes.append((ref_of(obj), _restore_revision(client, obj, is_serving=is_serving)))
    changes += (
        (ref, _restart_predictor(client, obj)) for ref, obj in owners.items() if _is_down(obj)
    )
    return await _apply(changes)


async def _apply(changes: Iterable[_Change]) -> list[Ref]:
    changed, errors = [], []
    for ref, change in changes:
        try:
            await change
            changed.append(ref)
        except ApiStatusError as error:
            if error.status != api_errors.NOT_FOUND:
                errors.append(error)
    if errors:
        raise errors[0]
    return changed


def _must_stop(owner: Raw, idle: Raw) -> bool:
    plan = rollouts.read_plan(owner)
    pool = Pool(is_stopped=revision_overrides.is_parked(idle))
    split = RolloutCapacity(
        Pool(), pool, 0, 0, is_open=False, max_surge=plan.max_surge if plan else None
    )
    return room.must_stop(split)


def _list_serving(route: Raw) -> set[str]:
    """Return the revisions that are to get traffic. Knative may not have applied the spec yet."""
    desired = [item for item in route_pins.list_targets(route) if item.get("percent")]
    served = [item for item in route_pins.list_targets(route, "status") if item.get("percent")]
    targets = desired if all(item.get("revisionName") for item in desired) else served
    return {item.get("revisionName") or "" for item in targets}


async def _park(client: RestClient, obj: Raw) -> None:
    """Disable autoscaling for a Revision or PodAutoscaler, and scale its Deployment to zero.

    The PodAutoscaler is parked after its Revision, so no autoscaler undoes the last scaling.
    """
    annotations = revision_overrides.diff_overrides(obj, {CLASS: PARKED})
    await merge(client, obj, {"metadata": {"annotations": annotations}})
    await scale(client, _find_deployment(obj), 0)


async def _restore_revision(client: RestClient, obj: Raw, *, is_serving: bool) -> None:
    if revision_overrides.needs_first_pod(obj) or (
        is_serving and revision_overrides.is_parked(obj)
    ):
        await scale(client, _find_deployment(obj), 1)
    await merge(client, obj, revision_overrides.build_restore_patch(obj))


def _find_deployment(obj: Raw) -> Ref:
    ref = ref_of(obj)
    return Ref(*DEPLOYMENT, ref.namespace, build_deployment_name(ref.name))


def _is_down(obj: Raw) -> bool:
    """Return whether a service's routes lead to a stable version that has given up its last pod."""
    progress = rollouts.read_progress(obj)
    size = progress.size if progress and not progress.kserve else None
    return bool(size and size.outage_since and size.needed == 1)


async def _restart_predictor(client: RestClient, obj: Raw) -> None:
    """Scale the predictor's Deployment to one replica, and the canary's to zero.

    An HPA never scales up from zero. Only Standard mode has these Deployments.
    """
    service, progress = inferenceservices.parse_lenient(obj), rollouts.read_progress(obj)
    if not (service and progress):
        return
    canaries = (item for item in service.canaries if item.predictor.name == progress.canary)
    sizes = {service.object_name("predictor"): 1} | dict.fromkeys(
        map(service.canary_name, canaries), 0
    )
    for name, replicas in sizes.items():
        await scale(client, Ref(*DEPLOYMENT, service.namespace, name), replicas)
