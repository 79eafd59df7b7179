"""Compare an object's desired traffic split with the one being served.

In Standard mode, the desired split comes from `spec.canary` and the actual one from the routes that
a gateway accepted. In Knative mode, they come from each Knative Service's `spec.traffic` and
`status.traffic`, or from those of its Route if a rollout plan has pinned it.
"""

from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from typing import Any

from ingressctl.api import service_hosts
from ingressctl.api.formats.mappings import get_text
from ingressctl.api.kinds import KNATIVE_SERVICE
from ingressctl.api.knative import ingresses
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.kserve.inferenceservices import KIND as INFERENCE_SERVICE
from ingressctl.api.kserve.inferenceservices import (
    PREVIOUS_TAG,
    FieldTypeError,
    InferenceService,
    is_tag_routing_requested,
    parse_lenient,
)
from ingressctl.api.kserve.pins import rollout_pins, route_pins
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, Ref, controller_ref, ref_of
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.calls import backends
from ingressctl.core.kinds import DEPLOYMENT, POD
from ingressctl.core.model import Service
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.status import conditions, route_status
from ingressctl.plan.describe import backend_failures, owner_chain, ready_state
from ingressctl.plan.describe.owner_chain import OwnerNode
from ingressctl.plan.describe.ready_state import ReadyState
from ingressctl.plan.describe.route_rows import RouteRow
from ingressctl.reconcile.resources.kind_names import KNATIVE
from ingressctl.sources.kserve.inferenceservice import views
from ingressctl.sources.kserve.inferenceservice.alias import stored_alias
from ingressctl.sources.kserve.inferenceservice.status import saved_revisions
from ingressctl.sources.kserve.inferenceservice.workloads.callers import (
    bypassed_canaries,
    split_bypass,
)
from ingressctl.sources.kserve.inferenceservice.workloads.callers.split_bypass import Bypass
from ingressctl.sources.kserve.inferenceservice.workloads.canary_changes import handover

REVISION = (KNATIVE, "Revision")
ROUTE = (KNATIVE, "Route")
STARTING = ReadyState("Unknown", "Starting", "no pod is ready yet")
STARTUP_REASONS = frozenset(
    ("MinimumReplicasUnavailable", "ContainersNotReady", "ContainersNotInitialized")
)
"""Reasons that Deployments and Pods report with status False during a normal start."""


class Share(Record):
    """A backend's desired and served percentage, each None if unknown.

    `role` is "stable", "canary", "leaving", or "" for a Knative traffic target.
    """

    name: str
    desired: float | None
    served: float | None
    state: ReadyState
    role: str = ""
    tag: str = ""
    url: str = ""
    variant: str = ""
    """The name that `ingressctl canary` uses, such as "stable", "blue" or "latest"."""
    backend: str = ""
    """The name of the Service or Revision."""
    model: str = ""
    """The backend's model or image, or "" if it is unknown."""
    missing_pods: str = ""
    """Why a revision has no pod, whatever its Ready condition says: "Stopped" or "Starting"."""

    @property
    def is_revision(self) -> bool:
        """Whether the backend is a Knative revision. Only Standard-mode shares have a role."""
        return not self.role


class TrafficSplit(Record):
    """The traffic shares of an InferenceService, or of a Knative Service or Route."""

    owner: Ref
    shares: tuple[Share, ...]
    bypass: Bypass | None = None
    """Why every known caller goes to one version, whatever the routes say."""


def find(
    node: OwnerNode, rows: Iterable[RouteRow], reader: Reader, progress: Progress | None = None
) -> tuple[TrafficSplit, ...]:
    """Return the traffic splits of an object or of the Knative Services it owns."""
    snapshot = reader.snapshot
    if node.obj is not None and node.ref.group_kind == ingresses.KIND:
        shares = tuple(_list_ingress_shares(node.obj, snapshot))
        return (TrafficSplit(node.ref, shares),) if shares else ()
    knative_splits = tuple(
        TrafficSplit(item.ref, tuple(_mark_absent_revisions(item.obj, reader)))
        for item in node.walk()
        if item.obj is not None
        and (
            item.ref.group_kind == KNATIVE_SERVICE
            or (item is node and item.ref.group_kind == ROUTE)
        )
    )
    if knative_splits or node.obj is None or node.ref.group_kind != INFERENCE_SERVICE:
        return knative_splits
    try:
        service = views.read(node.obj, reader)
    except FieldTypeError:
        return ()
    shares = tuple(_list_stopped_shares(service)) or tuple(_list_status_shares(service, progress))
    if shares:
        return (TrafficSplit(node.ref, shares),)
    bypass = _find_total_bypass(service, reader) if service.canaries else None
    shares = tuple(_list_standard_shares(service, tuple(rows), reader, progress, bypass))
    return (TrafficSplit(node.ref, shares, bypass),)


def explain_bypasses(obj: Raw, reader: Reader) -> Iterator[str]:
    """Yield a sentence for each kind of request that a Standard-mode canary's share misses.

    The kubectl commands that correct the callers follow.
    """
    if ref_of(obj).group_kind == INFERENCE_SERVICE:
        with suppress(ConfigError, FieldTypeError):  # each has its own finding
            service, reader = views.read(obj, reader), reader.for_aliases()
            if move := split_bypass.read_move(service):
                yield move
            elif causes := bypassed_canaries.list_causes(service, reader):
                yield from causes.values()
                bypasses = split_bypass.find_bypasses(service, reader)
                yield from (bypass.command for bypass in bypasses if bypass.command)
            yield from explain_unread_tags(obj, reader)
            returned = get_text(obj, "status", "annotations", route_status.RETURNED_ANNOTATION)
            if returned and service.canaries:
                yield (
                    f"the alias returned to the gateway at {returned}; your own clients bypass "
                    "the split until they have reconnected"
                )


def explain_unread_tags(obj: Raw, reader: Reader) -> Iterator[str]:
    """Yield a sentence if the alias of a service with tags falls back, so no route reads them."""
    service = parse_lenient(obj) if ref_of(obj).group_kind == INFERENCE_SERVICE else None
    if not (service and service.canaries and is_tag_routing_requested(service.annotations)):
        return
    target = stored_alias.read_target(service, reader)
    if target and not stored_alias.read_gateway_host(service, reader):
        yield (
            f"{stored_alias.get_ref(service)} bypasses the gateway, so {target.partition('.')[0]} "
            "answers your own calls of it whatever their tag; call a version's own Service instead"
        )


def does_transformer_call_alias(service: InferenceService) -> bool:
    """Return whether the spec points the transformer at the alias."""
    return stored_alias.is_in_transformer(service.raw, service)


def explain_single_revision(splits: Iterable[TrafficSplit]) -> Iterator[str]:
    """Yield a sentence for each split whose variants are all one revision."""
    for split in splits:
        backends = {share.backend for share in split.shares}
        if len(split.shares) > 1 and len(backends) == 1 and all(backends):
            yield (
                f"every variant is the same revision, {split.shares[0].backend}, so the "
                "percentages have no effect until a new revision is ready"
            )


def _mark_absent_revisions(obj: Raw, reader: Reader) -> Iterator[Share]:
    """Yield a Knative object's shares. A deleted or rejected revision has no status to read."""
    for share in list_revision_shares(obj, reader.snapshot):
        backend = Service(ref_of(obj).namespace, share.backend)
        failure = None if share.state.status else backend_failures.find(backend, reader)
        missing_pods = backend_failures.explain_missing_pods(backend, reader)
        yield replace(share, state=failure or share.state, missing_pods=missing_pods)


def _list_ingress_shares(obj: Raw, snapshot: Snapshot) -> Iterator[Share]:
    """Yield the backends of a KIngress's default path. They are served once it is Ready."""
    paths = (path for rule in ingresses.parse_rules(obj) for path in rule.paths)
    default = next((path for path in paths if not (path.path or path.headers)), ingresses.Path())
    for split in default.splits:
        name, served = split.service_name, split.percent if ingresses.is_ready(obj) else None
        revision = snapshot.get(Ref(*REVISION, split.service_namespace, name))
        state = ready_state.get_state(revision or obj)
        yield Share(name, split.percent, served, state, variant=name, backend=name)


def _list_standard_shares(
    service: InferenceService,
    rows: tuple[RouteRow, ...],
    reader: Reader,
    progress: Progress | None,
    bypass: Bypass | None,
) -> Iterator[Share]:
    """Yield the shares of the stable predictor and its canaries."""
    snapshot = reader.snapshot
    planned = {progress.canary: progress.weight} if progress else {}
    canaries = {
        service.canary_name(item): planned.get(item.predictor.name or "", item.trafficPercent)
        for item in service.canaries
    }
    stable = service.object_name("predictor")
    desired = {stable: FULL_PERCENT - sum(canaries.values()), **canaries}
    running = handover.iter_predictor_names(snapshot.owned(service.owner))
    others = [name for name in running if name not in desired]
    served = _compute_served_percents((*desired, *others), rows)
    is_moving = service.entry != "predictor" and split_bypass.read_move(service)
    if canaries and (served or not rows) and (bypass or is_moving):
        canary = split_bypass.find_fallback_canary(service, reader)
        sole = service.build_predictor_name(canary) if canary else stable
        served = {**dict.fromkeys(desired, 0), sole: FULL_PERCENT}
    desired |= {name: 0 for name in others if served.get(name)}
    for name, percent in desired.items():
        deployment = snapshot.get(Ref(*DEPLOYMENT, service.namespace, name))
        state = ready_state.get_state(deployment or {})
        role = "stable" if name == stable else "canary" if name in canaries else "leaving"
        if deployment is not None and state.reason in STARTUP_REASONS:
            tree = owner_chain.build_tree(deployment, snapshot)
            failure = _find_failure(tree)
            has_pods = any(node.ref.group_kind == POD for node in tree.walk())
            if role == "canary":
                state = failure or STARTING
            elif has_pods and not failure:
                state = STARTING
        own_name = backends.get_variant(service.raw, name)
        variant = role if name == stable else own_name or role
        yield Share(name, percent, served.get(name), state, role, variant=variant, backend=name)


def _find_total_bypass(service: InferenceService, reader: Reader) -> Bypass | None:
    try:
        return split_bypass.find_total_bypass(service, reader.for_aliases())
    except ConfigError:  # has its own finding
        return None


def _find_failure(deployment: OwnerNode) -> ReadyState | None:
    """Return why an unavailable Deployment has failed, or None if it is only starting."""
    for node in deployment.walk():
        state = node.state
        if state.status == "False" and state.reason != "Terminating" and not _is_starting(node):
            return state
    return None


def _is_starting(node: OwnerNode) -> bool:
    """Return whether an object is unready as in a normal start. A Pod need not give a reason."""
    state = node.state
    if state.reason in STARTUP_REASONS:
        return True
    is_unready_pod = node.ref.group_kind == POD and state.status == "False"
    return is_unready_pod and state.reason in ("", "ReadinessGatesNotReady")


def mark_starting_canaries(node: OwnerNode, splits: Iterable[TrafficSplit]) -> OwnerNode:
    """Show the Deployments and Pods of starting canaries as pending instead of failed."""
    starting = {
        Ref(*DEPLOYMENT, node.ref.namespace, share.name)
        for split in splits
        for share in split.shares
        if share.role == "canary" and share.state == STARTING
    }
    children = (_mark_starting(item) if item.ref in starting else item for item in node.children)
    return replace(node, children=tuple(children))


def list_canary_deployments(splits: Iterable[TrafficSplit]) -> frozenset[Ref]:
    """Return the canaries' Deployments, which do not affect their service's readiness."""
    return frozenset(
        Ref(*DEPLOYMENT, split.owner.namespace, share.name)
        for split in splits
        for share in split.shares
        if share.role == "canary"
    )


def omit_canaries(node: OwnerNode, splits: Iterable[TrafficSplit]) -> OwnerNode:
    """Return the tree without the canaries' Deployments."""
    canaries = list_canary_deployments(splits)
    return replace(node, children=tuple(item for item in node.children if item.ref not in canaries))


def _mark_starting(node: OwnerNode) -> OwnerNode:
    state = STARTING if _is_starting(node) else node.state
    return replace(node, state=state, children=tuple(map(_mark_starting, node.children)))


def _compute_served_percents(
    names: tuple[str, ...], rows: tuple[RouteRow, ...]
) -> Mapping[str, float]:
    """Return the percentages of the accepted rule that covers the most backends.

    On a tie, rules that match a header come last, because tags and cookies bypass the split.
    """
    rules: dict[tuple[Any, ...], dict[str, float]] = {}
    for row in rows:
        name = service_hosts.get_name(row.backend.partition(":")[0])
        if name in names and row.weight is not None and row.ready != "False":
            rule = rules.setdefault((row.source, row.host, row.rule), {})
            rule[name] = rule.get(name, 0) + row.weight * FULL_PERCENT
    best = max(rules, key=lambda key: (len(rules[key]), -key[2].count(",")), default=None)
    return {} if best is None else {name: rules[best].get(name, 0) for name in names}


def read_saved_predictor(status: Raw) -> Raw | None:
    """Return the template of the stable revision that a stop saved in a service's status."""
    return saved_revisions.read(status).get("predictor")


def _list_stopped_shares(service: InferenceService) -> Iterator[Share]:
    """Yield the split with which a stopped Knative-mode predictor resumes.

    Its revisions are deleted. The spec has the latest model, and the status the stable one.
    """
    is_stopped = conditions.get_status(service.status, "Stopped") == "True"
    if not is_stopped or service.recorded_mode != "Knative":
        return
    stable = read_saved_predictor(service.status)
    percent = service.spec.predictor.canaryTrafficPercent
    if stable is None or percent is None:
        percent = FULL_PERCENT
    name, state = service.object_name("predictor"), ready_state.UNREPORTED
    yield Share("@latest", percent, None, state, variant="latest", backend=name)
    if stable and percent < FULL_PERCENT:
        yield Share(PREVIOUS_TAG, FULL_PERCENT - percent, None, state, variant=PREVIOUS_TAG)


def _list_status_shares(service: InferenceService, progress: Progress | None) -> Iterator[Share]:
    """Yield the shares in the predictor's status, for when no Knative Service is found."""
    component = (service.status.get("components") or {}).get("predictor") or {}
    canary = service.spec.predictor.canaryTrafficPercent
    if progress and progress.canary == "predictor":
        canary = progress.weight
    for entry in component.get("traffic") or ():
        is_newest = entry.get("revisionName") == component.get("latestCreatedRevision")
        is_pinned = bool(rollout_pins.get_pinned(service.raw, "predictor"))
        latest = is_newest if is_pinned else bool(entry.get("latestRevision"))
        desired = None if canary is None else canary if latest else FULL_PERCENT - canary
        yield _build_share(entry, desired, entry.get("percent") or 0, ready_state.UNREPORTED)


def list_revision_shares(obj: Raw, snapshot: Snapshot) -> tuple[Share, ...]:
    """Return the traffic targets, and the newest revision if it is not ready to become one."""
    obj = route_pins.apply(obj, snapshot.get(Ref(*ROUTE, *ref_of(obj)[2:])))
    shares = tuple(_list_knative_shares(obj, snapshot))
    name = get_text(obj, "status", "latestCreatedRevisionName")
    newest = {"revisionName": name}
    state = _get_revision_state(obj, newest, snapshot)
    is_steered = bool(name) and _is_steered(obj)
    if (state.is_unready or is_steered) and all(item.backend != name for item in shares):
        shares = (*shares, _build_share(newest, 0, 0, state))
    if not is_steered:
        return shares
    older = max(shares, key=lambda share: (share.backend != name, share.desired or 0))
    stable = route_pins.get_stable(obj) or older.backend
    return tuple(_name_variants(_credit_latest(shares, name), stable, name))


def _credit_latest(shares: tuple[Share, ...], newest: str) -> tuple[Share, ...]:
    """Show a promoted revision's traffic under the tag `latest`, although `prev` names it too."""
    by_tag = {share.tag: share for share in shares if share.backend == newest}
    latest, previous = by_tag.get("latest"), by_tag.get(PREVIOUS_TAG)
    if not (latest and previous and previous.desired):
        return shares
    return (
        replace(latest, desired=previous.desired, served=previous.served),
        replace(previous, desired=latest.desired, served=latest.served),
        *(share for share in shares if share not in (latest, previous)),
    )


def _is_steered(obj: Raw) -> bool:
    """Return whether a rollout plan names every revision of a component's Knative Service."""
    owner, targets = controller_ref(obj), route_pins.list_targets(obj)
    is_component = owner is not None and owner.group_kind == INFERENCE_SERVICE
    return is_component and bool(targets) and all(item.get("revisionName") for item in targets)


def _name_variants(shares: tuple[Share, ...], stable: str, newest: str) -> Iterator[Share]:
    """Call untagged revisions latest and prev, as they are called without a plan."""
    variants, tags = {stable: PREVIOUS_TAG, newest: "latest"}, {share.tag for share in shares}
    for share in sorted(shares, key=lambda share: share.backend != newest):
        variant = variants.get(share.backend, share.variant)
        if share.tag or variant in tags:
            variant = share.variant
        name = f"@latest ({share.backend})" if variant == "latest" else share.name
        yield replace(share, name=name, variant=variant)


def _list_knative_shares(obj: Raw, snapshot: Snapshot) -> Iterator[Share]:
    """Yield the targets in the spec, then those that appear only in the status."""
    status = obj.get("status") or {}
    served = list(status.get("traffic") or ())
    for entry in (obj.get("spec") or {}).get("traffic") or ({"latestRevision": True},):
        # A gradual rollout lists the latest revision after the ones that it replaces.
        matching = [item for item in served if _is_same_target(entry, item)]
        newest = _find_latest_ready(obj, entry, snapshot)
        found = max(matching, key=lambda item: item.get("revisionName") == newest, default=None)
        if found is not None:
            served.remove(found)
        latest = {"revisionName": status.get("latestCreatedRevisionName")}
        full = {**(latest if entry.get("latestRevision") else {}), **entry, **(found or {})}
        percent = (found or {}).get("percent") or 0
        desired = entry.get("percent", 0 if entry.get("tag") else FULL_PERCENT)
        state = _get_revision_state(obj, full, snapshot)
        yield _build_share(full, desired, percent if status.get("traffic") else None, state)
    for entry in served:
        state = _get_revision_state(obj, entry, snapshot)
        yield _build_share({**entry, "latestRevision": False}, 0, entry.get("percent") or 0, state)


def _find_latest_ready(obj: Raw, entry: Mapping[str, Any], snapshot: Snapshot) -> object:
    """Return the latest ready revision of a Service, or of a Route target's Configuration."""
    name = str(entry.get("configurationName") or "")
    holder = snapshot.get(Ref(KNATIVE, "Configuration", ref_of(obj).namespace, name)) or obj
    return (holder.get("status") or {}).get("latestReadyRevisionName")


def _is_same_target(desired: Mapping[str, Any], served: Mapping[str, Any]) -> bool:
    if (desired.get("tag") or "") != (served.get("tag") or ""):
        return False
    if desired.get("revisionName"):
        return bool(desired["revisionName"] == served.get("revisionName"))
    return bool(served.get("latestRevision"))


def _get_revision_state(obj: Raw, entry: Mapping[str, Any], snapshot: Snapshot) -> ReadyState:
    name = str(entry.get("revisionName") or "")
    found = snapshot.get(Ref(*REVISION, ref_of(obj).namespace, name))
    if found is None:
        return ready_state.UNREPORTED
    state = ready_state.get_state(found)
    if state.status != "Unknown":
        return state
    # A Revision whose image cannot be pulled stays Unknown until its progress deadline.
    nodes = owner_chain.build_tree(found, snapshot).walk()
    pods = (item for item in nodes if item.ref.group_kind == POD)
    return next((pod.state for pod in pods if is_failing(pod)), state)


def is_failing(node: OwnerNode) -> bool:
    """Return whether a Pod or ReplicaSet is unready for a reason that a normal start lacks."""
    expected = ("", "Terminating", "Unschedulable", "ReadinessGatesNotReady", *STARTUP_REASONS)
    return node.state.status == "False" and node.state.reason not in expected


def _build_share(
    entry: Mapping[str, Any], desired: float | None, served: float | None, state: ReadyState
) -> Share:
    revision = str(entry.get("revisionName") or "")
    latest = bool(entry.get("latestRevision"))
    name = f"@latest ({revision or '<pending>'})" if latest else revision
    tag, url = str(entry.get("tag") or ""), str(entry.get("url") or "")
    variant = tag or ("latest" if latest else revision)
    return Share(name, desired, served, state, tag=tag, url=url, variant=variant, backend=revision)
