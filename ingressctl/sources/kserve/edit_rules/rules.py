"""Run the rules on an edit."""

from collections.abc import Callable, Iterable

from ingressctl.api import backups
from ingressctl.api.annotations.keys import ALLOW_EDIT
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, annotations_of, is_terminating, kind_of, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.edit_harms import Harm, Severity
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.edit_rules import (
    pin_edits,
    pin_refusals,
    plan_copies,
    plan_edits,
    revision_edits,
    rollout_edits,
    share_edits,
    versions,
    workload_edits,
)
from ingressctl.sources.kserve.inferenceservice import edit_identity
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.rollouts import scopes, served_specs
from ingressctl.sources.kserve.rollouts.pinned_routes import prediction

Rule = Callable[[ServiceScope, ServiceScope], Iterable[Harm]]
"""Takes the stored service and the edited one. Both have the stored status."""


def _warn(find: Callable[[ServiceScope, ServiceScope], Iterable[Finding]]) -> Rule:
    """Return a rule whose findings never refuse an edit."""
    return lambda before, after: map(Harm, find(before, after))


RULES: tuple[Rule, ...] = (
    pin_edits.check,
    plan_edits.check_predictor,
    plan_edits.check_release,
    workload_edits.check_rename,
    workload_edits.check_ports,
    share_edits.check_unserved,
    _warn(share_edits.check_shifts),
    _warn(workload_edits.check_grace_periods),
    _warn(revision_edits.check_abandoned),
    _warn(revision_edits.check_previous_tag),
    _warn(plan_copies.check_edit),
    _warn(rollout_edits.check),
)

_DEFEATS_A_RETURN = (codes.ABANDONED_REVISION_GAINS_TRAFFIC, codes.OLD_MODEL_GAINS_TRAFFIC)
"""These give more traffic to the very model that is being withdrawn."""


def find_harms(obj: Raw, old: Raw, reader: Reader, old_reader: Reader) -> tuple[Harm, ...]:
    """Return the harms of the edit of a service from `old` to `obj`.

    Those that its owner has accepted, or that come with a return to a recently served spec, are
    only for information. A model bypasses a plan in that way only if it has served itself.
    """
    if kind_of(obj) != inferenceservices.KIND or is_terminating(old):
        return ()
    before, after = _build_versions(obj, old, reader, old_reader)
    if not (before and after):
        return ()
    # KServe may accept a service that ingressctl does not, and a pin guards that one too.
    is_valid = before.mode == after.mode and versions.is_valid(before) and versions.is_valid(after)
    rules = RULES if is_valid else (pin_edits.check,)
    harms = [harm for rule in rules for harm in rule(before, after)]
    if not harms:
        return ()
    consent = edit_identity.identify_edit(obj, old)
    is_allowed = consent in annotations_of(obj).get(ALLOW_EDIT, "").split() or _is_restore(obj, old)
    is_revert = served_specs.is_return(before, after)
    is_restored = is_revert or served_specs.restores_spec(before, after)
    has_served = is_revert or after.service.ref in reader.settings.withdrawn

    # The webhook only warns of a rising share, while the gate would hold the fix up for it.
    is_gated = after.service.ref in reader.settings.reverted
    defeating = (codes.ABANDONED_REVISION_GAINS_TRAFFIC,) if is_gated else _DEFEATS_A_RETURN

    def settle(harm: Harm) -> Harm:
        is_excused = has_served if harm.finding.code == codes.MODEL_BYPASSES_PLAN else is_restored
        if is_excused and harm.finding.code not in defeating:
            return Harm(harm.finding.lower_if(True))
        if is_allowed and harm.severity is not Severity.WARNING:
            return Harm(harm.finding.lower_if(True))
        return replace(harm, consent=consent) if _is_enforced(harm, after) else Harm(harm.finding)

    return tuple(map(settle, harms))


def find_refusals(obj: Raw, old: Raw | None, reader: Reader) -> Iterable[Finding]:
    """Return the errors that deny the write of a pinned service before `RULES` can judge it."""
    before, after = scopes.build_versions(obj, old, reader)
    if after is None:
        return pin_refusals.check_unreadable(obj, old)
    return pin_refusals.check_plan(before, after)


def is_return(obj: Raw, old: Raw, reader: Reader) -> bool:
    """Return whether an edit restores a recently served spec."""
    before, after = _build_versions(obj, old, reader, reader)
    tests = (served_specs.is_return, served_specs.restores_spec)
    return bool(before and after and any(test(before, after) for test in tests))


def identify_version(obj: Raw, reader: Reader) -> tuple[str, dict[str, str]]:
    """Return the identity of a manifest's spec, and that of each model with traffic."""
    scope = scopes.build(obj, reader)
    models = served_specs.identify_models(scope) if scope and versions.is_valid(scope) else {}
    return edit_identity.identify_spec(obj), models


def allow_promotion(obj: Raw, old: Raw, reader: Reader) -> Raw:
    """Return a promotion with the consent that it needs to overrule a rollout plan."""
    harms = find_harms(obj, old, reader, reader)
    refused = [harm for harm in harms if harm.is_refused(is_deployer=False)]
    if {harm.finding.code for harm in refused} != {codes.MODEL_BYPASSES_PLAN}:
        return obj
    annotations = {**annotations_of(obj), ALLOW_EDIT: refused[0].consent}
    return {**obj, "metadata": {**obj["metadata"], "annotations": annotations}}


def _build_versions(
    obj: Raw, old: Raw, reader: Reader, old_reader: Reader
) -> tuple[ServiceScope | None, ServiceScope | None]:
    """Give both versions the stored status. That of a manifest is simulated, or absent."""
    is_simulated = not old.get("status") or ref_of(old) in reader.settings.fresh
    old = {**old, "status": old.get("status") or obj.get("status") or {}}
    if is_simulated and reader.settings.controller.drives_revisions:
        old = prediction.assume_seen(old)
    metadata = {**old["metadata"], **obj["metadata"]}
    metadata |= {key: obj["metadata"].get(key) or {} for key in ("labels", "annotations")}
    edited = {**obj, "metadata": metadata, "status": old["status"]}
    return scopes.build(old, old_reader), scopes.build(edited, reader)


def _is_restore(obj: Raw, old: Raw) -> bool:
    return backups.get_restore_name(obj) not in ("", backups.get_restore_name(old))


def _is_enforced(harm: Harm, after: ServiceScope) -> bool:
    """Return whether a webhook of ingressctl refuses such a harm in this set-up."""
    settings = after.reader.settings
    is_about_plan = harm.finding.code == codes.MODEL_BYPASSES_PLAN
    if settings.has_only_rollouts or not settings.controller.routes.reads_extensions:
        return is_about_plan and settings.controller.drives_revisions
    # Whoever turns the switch off has asked for KServe's way to replace workloads.
    return is_about_plan or after.reader.is_enabled(Switch.GRACEFUL_PROMOTION)
