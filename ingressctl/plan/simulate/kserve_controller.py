"""Play KServe's controller in a simulation of a cluster that runs it.

KServe's stored workloads may come from another release, or from runtimes that the input lacks. A
prediction is therefore compared with the prediction before the change, never with what is stored.
"""

from collections.abc import Iterator
from datetime import datetime
from functools import partial

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import inferencegraphs, inferenceservices, rollouts, route_labels
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, get_manifest, kind_of, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.access import policy
from ingressctl.core.kinds import (
    DEPLOYMENT,
    KNATIVE_INGRESS,
    KNATIVE_SERVICE,
    LLM_INFERENCE_SERVICE,
    SERVICE,
)
from ingressctl.core.results.outcome import Finding, Outcome
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.source.interface import Reconcile, RolloutPrediction
from ingressctl.core.status import route_status
from ingressctl.finding_codes import codes
from ingressctl.plan.simulate import kserve_behavior
from ingressctl.reconcile import pipeline
from ingressctl.sources import registry

WORKLOADS = (DEPLOYMENT, KNATIVE_SERVICE)


def is_reconciled(obj: Raw, settings: Settings) -> bool:
    """Return whether KServe reconciles an object."""
    return not settings.controller.workloads.obeys_flags and route_status.is_kserve_kind(obj)


def may_have_workloads(ref: Ref) -> bool:
    """Return False for a source that only routes requests, such as a KIngress."""
    return ref.group_kind in route_labels.BY_KIND or ref.group_kind == LLM_INFERENCE_SERVICE


def is_left_unprotected(obj: Raw, snapshot: Snapshot, settings: Settings) -> bool:
    """Return whether an object is a KIngress whose network layer ignores its service's policy.

    Otherwise the KIngress reconciler predicts that layer too, but it would enforce the policy.
    """
    is_network_layer = settings.replaces_serving or settings.ingress_classes
    if is_network_layer or settings.controller.workloads.enforces_access:
        return False
    owner = route_labels.find_owner(obj) if kind_of(obj) == KNATIVE_INGRESS else None
    service = snapshot.get(owner) if owner else None
    return service is not None and policy.read_declared(service) is not None


def find_rollout_prediction(settings: Settings) -> RolloutPrediction | None:
    """Return the simulation of rollout plans, if they steer KServe's revisions in this set-up."""
    if not settings.controller.drives_revisions:
        return None
    return registry.BY_KIND[inferenceservices.KIND].commands.predict_rollouts


def adapt(obj: Raw, reconcile: Reconcile, settings: Settings) -> tuple[Raw, Reconcile]:
    """Return the object and the reconciler that predict all controllers of the cluster."""
    if not is_reconciled(obj, settings):
        return obj, reconcile
    if settings.controller.follows_workloads:
        seen, reconcile = obj, partial(_reconcile_beside, reconcile)
    else:
        seen, reconcile = (
            kserve_behavior.hide_annotations(obj),
            partial(_reconcile_alone, reconcile),
        )
    if (predictor := find_rollout_prediction(settings)) and rollouts.read_plan(obj):
        return seen, partial(predictor.reconcile, obj, reconcile)
    return seen, reconcile


def _reconcile_alone(reconcile: Reconcile, obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
    """Return KServe's outcome. It retries a graph whose step has no target, so that is no error."""
    outcome = kserve_behavior.predict(reconcile, obj, reader=reader, now=now)
    outcome = kserve_behavior.copy_to_routes(
        outcome, reader.snapshot.get(ref_of(obj)) or obj, reader
    )
    unresolved = [
        Finding.of(codes.STEP_TARGET_UNAVAILABLE, ref_of(obj), path=error.path, text=error.message)
        for error in outcome.errors
        if error.where == "components" and error.path.endswith(".serviceName")
    ]
    if not unresolved:
        return outcome
    return replace(outcome, errors=(), findings=(*outcome.findings, *unresolved))


def _reconcile_beside(reconcile: Reconcile, obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
    """Combine ingressctl's routes with KServe's workloads, and with its failure to build them."""
    outcome = reconcile(obj, reader=reader, now=now)
    if outcome.errors or not outcome.children:
        return outcome
    predicted = kserve_behavior.predict(reconcile, obj, reader=reader, now=now)
    children = (
        *(child for child in outcome.children if child.part != "workloads"),
        *(child for child in predicted.children if child.part == "workloads"),
    )
    errors = tuple(error for error in predicted.errors if error.where == "components")
    if not (predicted.children or errors):  # only ingressctl accepts the input's configuration
        return outcome
    return replace(outcome, children=children, errors=errors)


def reconcile(obj: Raw, reader: Reader, now: datetime) -> Outcome:
    """Return an owner's outcome with its workloads, from the controller that writes those."""
    source, settings = pipeline.SOURCES[kind_of(obj)], reader.settings
    if not is_reconciled(obj, settings):
        if "workloads" not in settings.write:  # other controllers copy route annotations to pods
            compat = replace(
                settings.compat, on=settings.compat.on - {Switch.KEEP_PODS_ON_ROUTE_EDITS}
            )
            settings = replace(settings, write=settings.write | {"workloads"}, compat=compat)
        own = Reader(reader.snapshot, settings, providers=reader.providers)
        return source(obj, reader=own, now=now)
    if predictor := find_rollout_prediction(settings):
        obj = predictor.apply_progress(obj)
    outcome = kserve_behavior.predict(source, obj, reader=reader, now=now, with_workloads=True)
    children = []
    for child in outcome.children:
        if child.ref.group_kind in WORKLOADS:
            body = kserve_behavior.copy_metadata(child.body, obj, reader)
            children.append(replace(child, body=body))
        else:
            children.append(child)
    return replace(outcome, children=tuple(children))


def list_workloads(outcome: Outcome) -> list[Raw]:
    """Return an outcome's Deployments and Knative Services."""
    return [child.body for child in outcome.children if child.ref.group_kind in WORKLOADS]


def is_left_stale(ref: Ref, before: Snapshot, after: Snapshot, settings: Settings) -> bool:
    """Return whether an object is a running graph for which a change starts no reconcile.

    KServe does not watch a graph's services. ingressctl beside it starts a reconcile, unless the
    router calls each service at NAME.NAMESPACE, whose route follows every change.
    """
    if (
        settings.controller.workloads.watches_graph_services
        or ref.group_kind != inferencegraphs.KIND
    ):
        return False
    old, new = before.get(ref), after.get(ref)
    if old is None or new is None:
        return False
    routers = (before.get(Ref(*kind, ref.namespace, ref.name)) for kind in WORKLOADS)
    router = next(filter(None, routers), None)
    if router is None or get_manifest(old) != get_manifest(new):
        return False
    return not settings.controller.routes.updates_graph_routers or _calls_own_hosts(old, router)


def _calls_own_hosts(graph: Raw, router: Raw) -> bool:
    spec = inferencegraphs.parse_lenient(graph)
    targets = inferencegraphs.iter_targets(spec) if spec else ()
    containers = str(get_mapping(router, "spec", "template", "spec").get("containers"))
    return all(f"//{item.serviceName}." in containers for item in targets if item.serviceName)


def iter_service_updates(before: Outcome, after: Outcome, snapshot: Snapshot) -> Iterator[Raw]:
    """Yield the stored Services whose ports KServe has yet to change."""
    old = {child.ref: child.body for child in before.children}
    for child in after.children:
        stored = snapshot.get(child.ref)
        if child.ref.group_kind != SERVICE or stored is None:
            continue
        ports = _get_ports(child.body)
        if ports not in (_get_ports(stored), _get_ports(old.get(child.ref))):
            yield {**stored, "spec": {**get_mapping(stored, "spec"), "ports": ports}}


def _get_ports(service: Raw | None) -> object:
    return get_mapping(service, "spec").get("ports")


def build_status(obj: Raw, outcome: Outcome) -> Raw | None:
    """Return the status that KServe writes. It keeps ingressctl's annotations in it."""
    annotations = get_mapping(obj, "status", "annotations")
    if outcome.status is None or not annotations:
        return outcome.status
    return {**outcome.status, "annotations": annotations}
