"""The predicted state as `get`, `describe`, `explain`, `graph`, `canary` and `wait` query it."""

from collections.abc import Iterator

from ingressctl.api import service_hosts
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.core.kinds import DEPLOYMENT, POD
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.describe import inspector
from ingressctl.plan.describe.inspector import Description
from ingressctl.plan.describe.tag_routes import TagRoute
from ingressctl.plan.describe.traffic_splits import Share, TrafficSplit
from ingressctl.plan.routing import effective_state
from ingressctl.plan.routing.effective_state import EffectiveState
from ingressctl.plan.traffic.served_models import ServedModels


def predict(context: CommandContext, *, after_rollout: bool = True) -> EffectiveState:
    """Return the state once the inputs are applied. Without inputs, that is the stored state."""
    return effective_state.compute(
        context.overlay,
        context.settings,
        now=context.now,
        providers=context.providers,
        after_rollout=after_rollout,
    )


def find_models(snapshot: Snapshot, context: CommandContext) -> ServedModels:
    """Return the models of the backends. Only the base knows that of an earlier revision."""
    earlier = ServedModels(context.read(context.overlay.base))
    return ServedModels(context.read(snapshot), earlier)


def describe(obj: Raw, state: EffectiveState, context: CommandContext) -> Description:
    """Describe an object of a state, with the model of each traffic share."""
    description = inspector.describe(
        obj,
        state.snapshot,
        context.settings,
        now=context.now,
        providers=context.providers,
        extra_tables=state.extra_tables,
        forbidden=context.forbidden,
        predicted=state.simulation,
        written=context.overlay.snapshot,
    )
    models = find_models(state.snapshot, context)
    splits = tuple(
        replace(split, shares=tuple(_name_models(split, description, models)))
        for split in description.splits
    )
    tags = tuple(
        replace(tag, models=_list_reached(tag, splits, models)) if tag.effect else tag
        for tag in description.tags
    )
    return replace(description, splits=splits, tags=tags)


def _list_reached(
    tag: TagRoute, splits: tuple[TrafficSplit, ...], models: ServedModels
) -> tuple[tuple[str, float], ...]:
    """Return the models that answer a tag's request. The predictor's split applies to a call."""
    if tag.call is None:
        return ((model, 100),) if (model := models.find(tag.backend)) else ()
    if tag.passes_transformer:
        owners = (tag.service.name, f"{tag.service.name}-predictor")
        shares = (share for split in splits if split.owner.name in owners for share in split.shares)
        model = next((share.model for share in shares if share.variant == tag.tag), "")
        return ((model, 100),) if model else ()
    by_name = {(split.owner.name, split.owner.namespace): split.shares for split in splits}
    called = service_hosts.parse(tag.call.host.partition(":")[0])
    reached: dict[str, float] = {}
    for share in by_name.get((called.name, called.namespace), ()):
        if share.served:
            model = share.model or share.name
            reached[model] = reached.get(model, 0) + share.served
    return tuple(reached.items())


def _name_models(
    split: TrafficSplit, description: Description, models: ServedModels
) -> Iterator[Share]:
    for share in split.shares:
        if share.backend:
            model = models.find_by_name(split.owner.namespace, share.backend)
        else:  # a stop has deleted the revision
            model = models.find_saved(split.owner)
        pods = _list_ready_pods(description, share.backend) if share.role else ()
        if outdated := models.find_outdated(split.owner.namespace, share.backend, pods):
            model = f"{outdated} -> {model}"
        yield replace(share, model=model)


def _list_ready_pods(description: Description, deployment: str) -> Iterator[Raw]:
    """Yield the pods that answer for a Deployment. They may still have its previous model."""
    for child in description.node.children:
        if child.ref.group_kind == DEPLOYMENT and child.ref.name == deployment:
            pods = (node for node in child.walk() if node.ref.group_kind == POD)
            yield from (pod.obj for pod in pods if pod.obj and pod.state.status == "True")
