"""Run the rules on an edit."""

from __future__ import annotations

from collections.abc import Callable, Iterable

from ingressctl.api.annotations.keys import ALLOW_EDIT
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.configmaps import ConfigError
from ingressctl.api.kserve.inferenceservices import FieldTypeError
from ingressctl.api.refs import Raw, annotations_of, kind_of
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.inferenceservice import edit_consent, validation
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.refusals import plan_edits, unserved_shares, workload_edits
from ingressctl.sources.kserve.rollouts import scopes, target

Rule = Callable[[ServiceScope, ServiceScope], Iterable[Finding]]
"""Takes the stored service and the edited one. Both have the stored status."""

RULES: tuple[Rule, ...] = (
    plan_edits.check_predictor,
    plan_edits.check_release,
    workload_edits.check_rename,
    workload_edits.check_ports,
    unserved_shares.check,
)


def review(obj: Raw, old: Raw, reader: Reader) -> tuple[Finding, ...]:
    """Return the errors for which the edit of a service from `old` to `obj` is refused."""
    return edit_consent.refuse(_find_harms(obj, old, reader), obj, old)


def allow_promotion(obj: Raw, old: Raw, reader: Reader) -> Raw:
    """Return a promotion with the consent that it needs to overrule a rollout plan."""
    harms = _find_harms(obj, old, reader)
    if {harm.code for harm in harms} != {codes.MODEL_BYPASSES_PLAN}:
        return obj
    annotations = {**annotations_of(obj), ALLOW_EDIT: edit_consent.identify_edit(obj, old)}
    return {**obj, "metadata": {**obj["metadata"], "annotations": annotations}}


def _find_harms(obj: Raw, old: Raw, reader: Reader) -> list[Finding]:
    settings = reader.settings
    if settings.has_only_rollouts or not settings.controller.routes.reads_extensions:
        return []  # no webhook of ingressctl runs these rules
    if kind_of(obj) != inferenceservices.KIND:
        return []
    # A write cannot change the status. A manifest has none, but its edit has a simulated one.
    status = old.get("status") or obj.get("status") or {}
    metadata = {**old["metadata"], **obj["metadata"]}
    metadata |= {key: obj["metadata"].get(key) or {} for key in ("labels", "annotations")}
    before = build_scope({**old, "status": status}, reader)
    after = build_scope({**obj, "metadata": metadata, "status": status}, reader)
    if not (before and after) or before.mode != after.mode:
        return []
    return [harm for rule in RULES for harm in rule(before, after)]


def build_scope(obj: Raw, reader: Reader) -> ServiceScope | None:
    """Return None for an invalid service or configuration, which has findings of its own."""
    scope = scopes.build(obj, reader)
    if scope is None or target.find_errors(scope.service, scope.mode):  # even of a stopped service
        return None
    try:
        scope.load_ingress()
        return None if validation.find_errors(scope.service, scope.mode, reader) else scope
    except (FieldTypeError, ConfigError):
        return None
