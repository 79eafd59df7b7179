"""Check that each canary which a request can select gets a pod."""

from collections.abc import Iterator
from datetime import UTC, datetime

from ingressctl.api.admission.scaling import CLASS_ANNOTATION
from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.refs import Ref
from ingressctl.core.kinds import DEPLOYMENT, SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source.checks import CheckContext
from ingressctl.core.status import stored_routes
from ingressctl.finding_codes import codes
from ingressctl.plan.routing import pod_templates
from ingressctl.plan.simulate import kserve_controller

_AUTOSCALERS = ("HorizontalPodAutoscaler", "ScaledObject")


def check(context: CheckContext) -> Iterator[Finding]:
    """Report the routes to a canary that has no replica, and no autoscaler to add one."""
    now = context.simulation.now or datetime.now(UTC)
    for ref, obj in context.list_objects(inferenceservices.KIND):
        step = context.steps.get(ref)
        canaries = list_items(obj.get("spec"), "canary")
        holders = (obj["metadata"], *(get_mapping(item, "predictor") for item in canaries))
        has_class = any(CLASS_ANNOTATION in get_mapping(item, "annotations") for item in holders)
        if not (step and canaries and has_class):  # the default class keeps one replica
            continue
        routed = {item.service for item in stored_routes.iter_route_backends(step.outcome.routes)}
        children = kserve_controller.reconcile(obj, context.reader, now).children
        scaled = {child.ref.name for child in children if child.ref.kind in _AUTOSCALERS}
        for child in children:
            spec, service = get_mapping(child.body, "spec"), Ref(*SERVICE, *child.ref[2:])
            is_empty = child.ref.group_kind == DEPLOYMENT and spec.get("replicas") == 0
            if is_empty and service in routed and service.name not in scaled:
                labels = get_mapping(spec, "selector", "matchLabels")
                yield Finding.of(
                    codes.SERVICE_SELECTS_NO_PODS,
                    ref,
                    path="spec.canary",
                    selector=pod_templates.format_selector(labels),
                    service=str(service),
                    remedy="set minReplicas to 1, because no autoscaler adds a replica",
                )
