"""The rules for Knative-mode edits whose traffic KServe moves before the revisions are ready."""

from collections.abc import Iterator

from ingressctl.api.annotations.keys import TAG_HEADER
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import inferenceservices, rollout_holds, rollouts
from ingressctl.api.kserve.inferenceservices import DEFAULT_TAG_HEADER, PREVIOUS_TAG
from ingressctl.api.refs import Raw, uid_of
from ingressctl.api.switches import Switch
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.edit_rules import versions
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import revisions


def check_abandoned(before: ServiceScope, after: ServiceScope) -> Iterator[Finding]:
    """Report a revision that Knative would give more traffic while the new one starts."""
    if after.is_standard or revisions.holds_traffic(after.reader):
        return
    for component, _ in before.service.components:
        percent = revisions.get_percent(after.service.raw, component)
        is_raised = percent > _get_served_percent(before, component)
        if not (is_raised and after.get_component_spec(component)):
            continue
        if revision := _find_abandoned(before, after, component):
            yield Finding.of(
                codes.ABANDONED_REVISION_GAINS_TRAFFIC,
                after.service.ref,
                path=f"spec.{component}",
                difference=Switch.SKIP_ROLLED_BACK_REVISION,
                revision=revision,
                percent=percent,
            )


def _get_served_percent(scope: ServiceScope, component: str) -> int:
    """Return the latest revision's share, from the Knative Service or else from the spec.

    A rollout plan may have set the former.
    """
    service = scope.service
    stored = scope.reader.get(scope.build_ref(KNATIVE_SERVICE, service.object_name(component)))
    if stored and uid_of(service.raw):
        return revisions.get_latest_percent(stored)
    return revisions.get_percent(service.raw, component)


def _find_abandoned(before: ServiceScope, after: ServiceScope, component: str) -> str:
    """Return the canary that stays the latest ready revision until a newer one is ready, or ""."""
    is_stored = bool(uid_of(before.service.raw))
    status = get_mapping(before.service.status, "components", component) if is_stored else {}
    stable, ready = status.get("latestRolledoutRevision"), status.get("latestReadyRevision")
    newest = status.get("latestCreatedRevision")
    if stable and ready not in (None, stable, newest):
        return str(ready)  # an earlier change has already replaced it
    if _predict_template(before, component) == _predict_template(after, component):
        return ""
    if stable and newest != stable:
        return str(newest)
    # A manifest has no revisions, but its percentage shows that the latest one is a canary.
    return "" if is_stored else f'"latest" of the {component}'


def _predict_template(scope: ServiceScope, component: str) -> Raw:
    ref = scope.build_ref(KNATIVE_SERVICE, scope.service.object_name(component))
    return get_mapping(versions.predict_workloads(scope).get(ref), "spec", "template")


def check_previous_tag(before: ServiceScope, after: ServiceScope) -> Iterator[Finding]:
    """Report a header rule of ingressctl's whose tag `prev` KServe removes without waiting."""
    controller, service = after.reader.settings.controller, after.service
    if after.is_standard or not controller.follows_workloads or service.stopped:
        return
    if not inferenceservices.is_latest_tag_requested(before.service.annotations):
        return
    if controller.drives_revisions and rollouts.read_plan(service.raw):
        return  # a pinned Route keeps the tag
    if any(
        rollout_holds.is_held(before.service.raw, name)
        and not rollout_holds.is_held(service.raw, name)
        for name, _ in before.service.components
    ):
        header = before.service.annotations.get(TAG_HEADER) or DEFAULT_TAG_HEADER
        yield Finding.of(
            codes.TAG_DROPPED_BEFORE_ROUTE, service.ref, header=header, tag=PREVIOUS_TAG
        )
