"""Find the set-ups in which a rollout plan cannot move a service's traffic."""

import re

from ingressctl.api.formats.mappings import get_text
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.kserve.rollouts import PLAN_PATH
from ingressctl.api.refs import format_annotation_path
from ingressctl.core.controllers import remedies
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.common import release_gaps, released_plans
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.views import DISABLE_AUTO_UPDATE
from ingressctl.sources.kserve.inferenceservice.workloads.callers import split_bypass
from ingressctl.sources.kserve.rollouts import model_identity

_KAI = re.compile(r"\bkai\b")
"""The KAI Scheduler's name is kai-scheduler, unless an installation has changed it."""


def check_controller(scope: ServiceScope) -> Finding | None:
    """Report a plan that the cluster's controllers can never run."""
    settings = scope.reader.settings
    can_split_revisions = "workloads" in settings.write or settings.controller.drives_revisions
    if scope.is_standard and settings.has_only_rollouts:
        reason = "in Standard mode the routes split the traffic, and KServe writes them"
        remedy = "let ingressctl take over the routes (preview it with --setup beside)"
    elif scope.is_standard:
        if settings.controller.has(Feature.CANARY_FIELDS):
            return None
        names = release_gaps.name_releases(Feature.CANARY_FIELDS, scope.reader)
        reason = f"{names['release']} has no spec.canary"
        remedy = f"upgrade to {names['since']}, or replace its controller with ingressctl"
    elif scope.mode == "Knative" and can_split_revisions:
        return None
    elif scope.mode == "Knative" and settings.has_released_plans:
        return released_plans.report(scope.service.ref)
    elif scope.mode == "Knative" and settings.controller.workloads.varies_by_release:
        reason = "KServe splits the traffic in Knative mode, and no controller steers it"
        remedy = "install ingressctl with rollouts in the chart's write list (values/rollouts.yaml)"
    else:
        reason = f"another controller splits the traffic in {scope.mode} mode"
        remedy = remedies.offer(
            settings.controller,
            *remedies.WAYS_TO_CANARY,
            "use Knative mode with ingressctl in place of KServe (--setup ingressctl)",
        )
    return Finding.of(
        codes.ROLLOUT_PLAN_IGNORED, scope.service.ref, path=PLAN_PATH, reason=reason, remedy=remedy
    )


def check_auto_update(scope: ServiceScope) -> Finding | None:
    """Report a plan that gets no new model, because KServe leaves a ready service as it is."""
    controller = scope.reader.settings.controller
    if not (controller.drives_revisions and controller.has(Feature.OPTIONAL_AUTO_UPDATE)):
        return None
    is_disabled = scope.service.annotations.get(DISABLE_AUTO_UPDATE) == "true"
    if not is_disabled or DISABLE_AUTO_UPDATE in scope.config.disallowed_annotations:
        return None
    return Finding.of(
        codes.ROLLOUT_PLAN_IGNORED,
        scope.service.ref,
        path=format_annotation_path(DISABLE_AUTO_UPDATE),
        reason="KServe applies no new model to a ready service while auto-update is disabled",
        remedy="remove the annotation; the plan also holds back the edits of a runtime",
    )


def check_transformer(scope: ServiceScope) -> Finding | None:
    """Report a transformer whose requests never reach a canary. Raises ConfigError."""
    if not scope.is_standard or scope.service.spec.transformer is None:
        return None
    remedy = split_bypass.check_transformer(scope.service, scope.reader)
    if not remedy:
        return None
    return Finding.of(codes.ROLLOUT_BLOCKED, scope.service.ref, path=PLAN_PATH, remedy=remedy)


def check_workers(scope: ServiceScope) -> Finding | None:
    """Report a plan on a multi-node predictor, whose canary is only a head."""
    if not scope.is_standard or scope.service.spec.predictor.workerSpec is None:
        return None
    return Finding.of(
        codes.ROLLOUT_PLAN_IGNORED,
        scope.service.ref,
        path=PLAN_PATH,
        reason="a canary of a multi-node predictor gets no workers, and adding one replaces the "
        "predictor's own pods",
        remedy="use no plan or canary here; deploy the new model as a second service, and move "
        "the traffic with an InferenceGraph's Splitter",
    )


def check_gangs(scope: ServiceScope) -> Finding | None:
    """Report a scheduler that takes the `min-scale` of a rollout for the size of a gang."""
    if scope.mode != "Knative":
        return None
    specs = {name: scope.get_component_spec(name) for name, _ in scope.service.components}
    specs["predictor"] = {**(model_identity.find_runtime(scope) or {}), **specs["predictor"]}
    for name, spec in specs.items():
        scheduler = get_text(spec, "schedulerName")
        if _KAI.search(scheduler):
            path = f"spec.{name}.schedulerName"
            return Finding.of(codes.SIZES_FORM_GANGS, scope.service.ref, path=path, name=scheduler)
    return None
