"""Report a rollout plan that KServe copies to the pods, so that each edit of it replaces them."""

from collections.abc import Iterator

from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION, PLAN_PATH
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.rollouts import model_identity


def check_edit(before: ServiceScope, after: ServiceScope) -> Iterator[Finding]:
    """Warn that an edit of the plan also replaces the pods of components that keep their model."""
    old, new = (scope.service.annotations.get(PLAN_ANNOTATION) for scope in (before, after))
    if old == new or before.service.stopped or not _is_copied(after):
        return
    unchanged = [
        name
        for name, _ in after.service.components
        if model_identity.identify_component(before, name)
        == model_identity.identify_component(after, name)
    ]
    if unchanged:
        yield _report(after, f"this edit replaces the pods of the {' and the '.join(unchanged)}")


def check(scope: ServiceScope) -> Iterator[Finding]:
    """Report that each edit of the plan will replace the pods, if KServe's settings are known."""
    if _is_copied(scope) and scope.has_config:
        yield _report(scope, "each edit of the plan replaces the pods").lower_if(True)


def _is_copied(scope: ServiceScope) -> bool:
    controller = scope.reader.settings.controller
    if not (controller.routes.reads_extensions or controller.drives_revisions):
        return False  # nothing runs the plan, which has a finding of its own
    is_listed = PLAN_ANNOTATION in scope.config.disallowed_annotations
    return not (controller.workloads.keeps_plan_off_pods or is_listed or scope.service.stopped)


def _report(scope: ServiceScope, effect: str) -> Finding:
    settings = scope.reader.settings
    remedy = (
        f"add {PLAN_ANNOTATION} to inferenceService.serviceAnnotationDisallowedList in ConfigMap "
        f"{settings.config_namespace}/{configmaps.NAME}, which replaces the pods of each service "
        "that already has a plan once"
    )
    if not settings.controller.has(Feature.METADATA_LISTS):
        remedy = f"upgrade KServe to {Feature.METADATA_LISTS.since} or later, and {remedy}"
    elif not scope.has_config:
        remedy += "; if it is there, pass that ConfigMap with another -f"
    return Finding.of(
        codes.PLAN_REACHES_PODS, scope.service.ref, path=PLAN_PATH, effect=effect, remedy=remedy
    )
