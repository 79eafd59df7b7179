"""Check for canary fields that the deployment mode ignores or only partly honors.

In Knative mode the split lives in the Knative Service's `spec.traffic` and the routes do not
change, so changes to the split are reported as findings.
"""

from collections.abc import Iterable, Iterator

from ingressctl.api.admission.scaling import CLASS_ANNOTATION
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.inferenceservices import (
    TAG_ANNOTATION,
    InferenceService,
    is_tag_routing_requested,
    parse_lenient,
)
from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.refs import Raw, Ref, uid_of
from ingressctl.api.switches import Switch
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.controllers import remedies
from ingressctl.core.kinds import KNATIVE_ROUTE, KNATIVE_SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext
from ingressctl.sources.kserve.inferenceservice.status import ignored_canaries, saved_revisions
from ingressctl.sources.kserve.inferenceservice.workloads import canaries


def check(context: KServeContext) -> Iterator[Finding]:
    """Report ineffective canary settings for each InferenceService."""
    for service in context.services:
        if context.get_mode(service) == "Standard":
            yield from _check_standard_mode(service, context)
            written = parse_lenient(
                context.base.get(service.ref) or service.raw
            )  # even if rejected
            yield from _check_fixed_sizes(written or service, context.reader)
        elif context.get_mode(service) == "Knative":
            if service.canaries:
                remedy = remedies.offer(
                    context.settings.controller,
                    "use predictor.canaryTrafficPercent",
                    *remedies.WAYS_TO_CANARY,
                )
                yield Finding.of(
                    codes.SPEC_CANARY_IGNORED, service.ref, path="spec.canary", remedy=remedy
                )
            yield from _check_percentages(service, context)


def _check_standard_mode(service: InferenceService, context: KServeContext) -> Iterator[Finding]:
    for component, spec in service.components:
        if spec.canaryTrafficPercent is not None:
            path = f"spec.{component}.canaryTrafficPercent"
            yield Finding.of(
                codes.CANARY_PERCENT_IGNORED,
                service.ref,
                path=path,
                difference=Switch.VALIDATE_CANARY_PERCENT,
                remedy=remedies.offer(
                    context.settings.controller, *remedies.WAYS_TO_CANARY, "deploy in Knative mode"
                ),
            )
    has_tags = is_tag_routing_requested(service.annotations)
    if has_tags and not context.settings.controller.routes.routes_standard_tags:
        yield Finding.of(
            codes.FEATURE_NEEDS_INGRESSCTL,
            service.ref,
            limit=f"ignores {TAG_ANNOTATION} in Standard mode",
            feature="route the tags",
            setup="beside",
        ).lower_if(service.ref in context.settings.reverted)
    elif has_tags and not context.settings.is_enabled(Switch.TAG_ROUTING):
        yield Finding.of(codes.TAG_ROUTING_IGNORED, service.ref, annotation=TAG_ANNOTATION)


def _check_fixed_sizes(service: InferenceService, reader: Reader) -> Iterator[Finding]:
    """Report a canary that lacks a whole pod for its share of the service's largest size.

    A rollout plan has its own check, and holds a share back until the pods can carry it.
    """
    has_plan = rollouts.PLAN_ANNOTATION in service.annotations
    is_external = service.annotations.get(CLASS_ANNOTATION) == "external"
    if has_plan or is_external or canaries.is_sized(service, reader):
        return
    minimum, maximum = canaries.read_bounds(service)
    for index, canary in enumerate(service.canaries):
        pods = max(canaries.compute_canary_replicas(canary, service, reader=reader), 1)
        needed = maximum * canary.trafficPercent // FULL_PERCENT
        if pods < needed:
            yield Finding.of(
                codes.CANARY_TOO_SMALL,
                service.ref,
                path=f"spec.canary[{index}].trafficPercent",
                canary=str(canary.predictor.name),
                pods=f"{pods} pod{'s' * (pods > 1)}",
                share=canary.trafficPercent,
                needed=needed,
                maximum=maximum,
                total=min(minimum + needed, maximum),
                safe=FULL_PERCENT * (canary.predictor.minReplicas or 1) // maximum,
            )


def _check_percentages(service: InferenceService, context: KServeContext) -> Iterator[Finding]:
    """Report percentages set before the first rollout, and changed traffic splits."""
    for component, spec in service.components:
        name = service.object_name(component)
        path, percent = f"spec.{component}.canaryTrafficPercent", spec.canaryTrafficPercent
        is_split = percent is not None and percent < FULL_PERCENT
        if is_split and _lacks_earlier_revision(service, component, context):
            if _is_resumed(service, context):
                yield Finding.of(
                    codes.STABLE_REVISION_NOT_RESTORED,
                    service.ref,
                    path=path,
                    revision="the stable revision",
                    component=component,
                    effect=f"the resumed model gets 100% of the traffic instead of {percent}%",
                )
            else:
                yield Finding.of(
                    codes.CANARY_BEFORE_FIRST_ROLLOUT,
                    service.ref,
                    path=path,
                    percent=percent,
                    service=name,
                )
        elif "workloads" not in context.settings.write:
            yield from _report_traffic_change(service, component, path, context)


def _lacks_earlier_revision(
    service: InferenceService, component: str, context: KServeContext
) -> bool:
    stored = get_mapping(context.simulation.start.get(service.ref), "status")
    if component in saved_revisions.read(stored):
        return False
    if not get_mapping(stored, "components", component).get("latestRolledoutRevision"):
        return True
    predicted = get_mapping(context.snapshot.get(service.ref), "status")
    return conditions.get_status(predicted, ignored_canaries.CONDITION) == "True"


def _is_resumed(service: InferenceService, context: KServeContext) -> bool:
    """Return whether a cluster's service resumes. Files do not show what its stop has saved."""
    stored = context.simulation.start.get(service.ref) or {}
    was_stopped = conditions.get_status(get_mapping(stored, "status"), "Stopped") == "True"
    return was_stopped and not service.stopped and bool(uid_of(stored))


def _report_traffic_change(
    service: InferenceService, component: str, path: str, context: KServeContext
) -> Iterator[Finding]:
    """Report a change to a Knative Service's traffic, which the routes do not show."""
    ref = Ref(*KNATIVE_SERVICE, service.namespace, service.object_name(component))
    before = get_mapping(
        context.simulation.start.get(service.ref), "status", "components", component
    )
    progress = rollouts.read_progress(context.snapshot.get(service.ref) or {})
    if (
        progress
        and progress.kserve
        and component == progress.canary
        and (progress.kserve.revision or progress.is_complete)
    ):
        return  # the pin stays as it is, or follows an edit that keeps the model
    stored = route_pins.list_targets(route_pins.apply(context.simulation.start.get(ref) or {}))
    old = stored or before.get("traffic") or ()
    new = get_mapping(context.find_desired(service.ref, ref), "spec").get("traffic")
    if not old or not new or _list_active_targets(old) == _list_active_targets(new):
        return
    latest = str(before.get("latestReadyRevision") or "")
    resolved = [(name or latest, percent) for name, percent in _list_active_targets(new)]
    if progress and progress.kserve and resolved == _list_active_targets(old):
        return  # a pin names the latest revision
    if progress and progress.kserve:  # no field of the manifest sets this split
        ref, path = Ref(*KNATIVE_ROUTE, ref.namespace, ref.name), f"spec.{component}"
    yield Finding.of(
        codes.KNATIVE_SPLIT_CHANGES,
        service.ref,
        path=path,
        service=str(ref),
        old=_format_traffic(old, latest),
        new=_format_traffic(new, ""),
    )


def _list_active_targets(targets: Iterable[Raw]) -> list[tuple[str, int]]:
    """Return the revision ("" for latest) and percentage of each target with traffic."""
    return [
        (_get_pinned_revision(item), int(item["percent"]))
        for item in targets
        if item.get("percent")
    ]


def _get_pinned_revision(target: Raw) -> str:
    return "" if target.get("latestRevision") else str(target.get("revisionName") or "")


def _format_traffic(targets: Iterable[Raw], latest: str) -> str:
    """Format targets as ``10 % latest, 90 % iris-predictor-00001``."""
    newest = f"latest ({latest})" if latest else "latest"
    return ", ".join(
        f"{percent} % {pinned or newest}" for pinned, percent in _list_active_targets(targets)
    )
