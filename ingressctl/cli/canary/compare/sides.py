"""Select the two versions to compare, and check that their tags lead to different, ready models."""

from collections.abc import Sequence

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.kserve.inferenceservices import PREVIOUS_TAG, InferenceService
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, Ref, annotations_of, uid_of
from ingressctl.cli.canary import changes
from ingressctl.cli.canary.compare import routes
from ingressctl.cli.canary.target import Target
from ingressctl.cli.exit_status import CommandError, Problem
from ingressctl.core.controllers import remedies
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_REVISION
from ingressctl.core.source.canary_edits import Request
from ingressctl.extensions.second_hop import envoy_hop
from ingressctl.plan.describe import proxied_routes, update_failures
from ingressctl.plan.describe.inspector import Description
from ingressctl.plan.describe.owner_chain import OwnerNode
from ingressctl.plan.describe.tag_routes import TagRoute
from ingressctl.plan.describe.traffic_splits import STARTING, Share, TrafficSplit
from ingressctl.plan.manifests import overlay
from ingressctl.plan.simulate import revision_history
from ingressctl.reconcile.resources import kind_names


class StartingError(CommandError):
    """A Standard-mode version has yet to start its pods, and nothing shows that it will fail."""


class Side(Record):
    """One version: the route to it, its Service or Revision, and its model if known."""

    route: TagRoute
    proxied: TagRoute
    """The route through the API server. It is also `route` if no tag leads to the version."""
    backend: str
    model: str
    component: str
    is_revision: bool

    @property
    def tag(self) -> str:
        """The tag that selects the version."""
        return self.route.tag

    @property
    def receiver(self) -> str:
        """The component whose input the requests must be."""
        return "transformer" if self.route.passes_transformer else self.component


def assume_up(target: Target) -> Target:
    """Assume the Envoy of `up` and its earlier revision, if the target is not in a cluster."""
    context = target.context
    if context.on_cluster:
        return target
    if not context.settings.provider:
        context = replace(context, settings=replace(context.settings, provider=envoy_hop.ENVOY))
    if overlay.is_live(target.obj):
        return Target(target.obj, context)
    obj, overlaid = revision_history.assume_stable_revision(target.obj), context.overlay
    inputs = (
        replace(item, obj=obj) if item.ref == target.ref else item for item in overlaid.inputs
    )
    overlaid = replace(overlaid.with_inputs(inputs), simulated=overlaid.simulated | {target.ref})
    return Target(obj, replace(context, overlay=overlaid))


def select(
    target: Target, state: Description, names: Sequence[str], component: str
) -> tuple[Side, Side]:
    """Return the stable version and the canary, or the two named ones. Raises CommandError."""
    split, component = _select_split(target, state, component)
    shares = _select_shares(target, split, names)
    if target.context.on_cluster:
        # A new revision that is not ready unsettles every tag, so report that cause first.
        for share in sorted(shares, key=lambda share: not share.name.startswith("@latest")):
            _require_settled(share, split, state)
    proxied = proxied_routes.build(state, split, shares)
    stable, canary = (
        Side(
            routes.select(target, state, share, component) or proxied[share.variant],
            proxied[share.variant],
            share.backend,
            target.find_model(share.backend, state.snapshot),
            component,
            is_revision=share.is_revision,
        )
        for share in shares
    )
    if _is_same_version(target, state, stable, canary):
        raise CommandError.of(
            f"{target.ref}: {stable.tag} and {canary.tag} run the same model with the same "
            f"settings ({canary.model or canary.backend})",
            "give the canary another model",
        )
    return stable, canary


def get_fingerprint(state: Description, sides: Sequence[Side]) -> tuple[object, ...]:
    """Return a value that changes if a tag gets another model, but not with weights or scale."""
    namespace = state.ref.namespace
    deployments = (state.snapshot.get(Ref(*DEPLOYMENT, namespace, side.backend)) for side in sides)
    return (
        uid_of(state.obj),
        [(side.backend, side.model) for side in sides],
        [get_mapping(deployment, "spec", "template") for deployment in deployments],
    )


def _select_split(target: Target, state: Description, component: str) -> tuple[TrafficSplit, str]:
    """Return the traffic split that has a canary, and the name of its component."""
    names = {}
    if target.is_inference_service:
        service = InferenceService(state.obj)
        names = {service.object_name(name): name for name, _ in service.components}
    found: dict[str, TrafficSplit] = {
        names.get(split.owner.name, "predictor"): split
        for split in state.splits
        if len(split.shares) > 1
    }
    if len(found) > 1 and not component:
        raise CommandError.of(
            f"{target.ref}: {' and '.join(found)} have canaries", "choose one with --component"
        )
    component = component or next(iter(found), "predictor")
    if component not in found:
        ways = "change the model with canaryTrafficPercent: 0"
        if any(share.role for split in state.splits for share in split.shares):  # Standard mode
            controller = target.context.settings.controller
            ways = remedies.offer(controller, *remedies.WAYS_TO_CANARY, otherwise="upgrade KServe")
        raise CommandError.of(
            f"{target.ref} has no canary to compare with",
            f"add one at 0%: {ways}",
        )
    return found[component], component


def _select_shares(target: Target, split: TrafficSplit, names: Sequence[str]) -> list[Share]:
    shares = {share.variant: share for share in split.shares if share.role != "leaving"}
    tagged = {name: share for name, share in shares.items() if share.tag or share.role}
    shares = tagged if len(tagged) > 1 else shares
    names = [name.removeprefix("@").removeprefix("tag:") for name in names]
    # The name is not repeated, because it may be the rest of a header that lacks its quotes.
    if not set(names) <= shares.keys():
        raise CommandError.of(f"{target.ref}: unknown canary", f"name one of: {', '.join(shares)}")
    if len(names) > 1:
        return [shares[name] for name in names]
    stable = max(
        shares.values(),
        key=lambda share: (share.variant in ("stable", PREVIOUS_TAG), share.desired or 0),
    )
    canaries = names or [name for name in shares if name != stable.variant]
    if len(canaries) != 1:
        remedy = f"name one of: {', '.join(canaries)}" if canaries else "add one at 0%"
        raise CommandError.of(f"{target.ref} has {len(canaries)} canaries", remedy)
    return [stable, shares[canaries[0]]]


def _require_settled(share: Share, split: TrafficSplit, state: Description) -> None:
    """Raise CommandError if an earlier model may still respond to a tag."""
    ref = state.ref
    if share.is_revision:
        backend = Ref(*KNATIVE_REVISION, ref.namespace, share.backend)
        workload = split.owner
    else:
        backend = workload = Ref(*DEPLOYMENT, ref.namespace, share.backend)
    node = next((node for node in state.node.walk() if node.ref == workload), None)
    if node is None or state.snapshot.get(backend) is None:
        raise CommandError.of(
            f"{ref}: cannot confirm what {share.variant} runs, because its workload was not found",
            f"wait until it exists, or request permission to list {backend.kind}s",
        )
    newest = get_text(node.obj, "status", "latestCreatedRevisionName")
    if workload in state.pending_workloads or node.state.reason == "StatusOutdated":
        problem = "does not have the latest spec yet"
    elif share.name.startswith("@latest") and share.backend != newest:
        problem = f"still leads to {share.backend}, not to {newest}"
        if any(other.backend == newest and other.state.is_unready for other in split.shares):
            problem += ", which is not ready"
    elif share.state.is_unready:
        problem = "is not ready"
    elif share.is_revision and node.state.status == "Unknown":
        problem = f"may lead to another revision while {workload} is being updated"
    elif update_failures.has_old_pods(node):
        problem = "still has pods of an earlier version"
    else:
        return
    error = StartingError if _is_starting(share, node) else CommandError
    raise error([Problem(f"{ref}: {share.variant} {problem}", _suggest_waiting(state))])


def _suggest_waiting(state: Description) -> str:
    if state.rollout and state.rollout.phase == "RolledBack":
        return f"the model was rolled back ({state.rollout.message}); revert or replace it"
    return f"run ingressctl wait {kind_names.format_arguments(state.ref)} --for rollout"


def _is_starting(share: Share, deployment: OwnerNode) -> bool:
    has_failed = share.state.status == "False" or update_failures.has_failing_pods(deployment)
    is_changing = share.state == STARTING or update_failures.has_old_pods(deployment)
    return share.role == "canary" and is_changing and not has_failed


def _is_same_version(target: Target, state: Description, stable: Side, canary: Side) -> bool:
    """Return whether nothing that could affect a response differs."""
    if stable.backend == canary.backend:
        return True
    if not stable.is_revision:
        return _resolve_predictor(target, stable.tag) == _resolve_predictor(target, canary.tag)
    old, new = (
        state.snapshot.get(Ref(*KNATIVE_REVISION, target.ref.namespace, side.backend))
        for side in (stable, canary)
    )
    if old is None or new is None or stable.model != canary.model:
        return False
    return _get_revision_inputs(old) == _get_revision_inputs(new)


def _resolve_predictor(target: Target, tag: str) -> Raw:
    """Return a variant's spec with what it inherits, which is the result of promoting it."""
    if tag == "stable":
        return get_mapping(target.obj, "spec", "predictor")
    promoted = changes.compute(target.obj, target, Request("promote", (tag,), "", "")).obj
    return get_mapping(promoted, "spec", "predictor")


def _get_revision_inputs(revision: Raw) -> tuple[object, ...]:
    """Return the pod spec, the images' digests, and the annotations that locate the model."""
    storage = {key: text for key, text in annotations_of(revision).items() if "storage" in key}
    return revision.get("spec"), get_mapping(revision, "status").get("containerStatuses"), storage
