"""Report a canary percentage that has no effect, because its component has only one revision.

This happens if a service is deleted during a canary, and its manifest is applied again. The
condition exists only while it is True, since Argo CD counts every False condition as a problem.
"""

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.observed_generation import is_outdated
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.drift import workloads
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.status import conditions
from ingressctl.sources.kserve.inferenceservice.phase_result import ComponentsResult
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import saved_revisions

CONDITION = "CanaryIgnored"


def report(scope: ServiceScope, result: ComponentsResult) -> None:
    """Set or remove the condition. Call after building all components."""
    for component, spec in scope.service.components:
        percent = spec.canaryTrafficPercent
        if percent is None or percent >= FULL_PERCENT:
            continue
        if saved_revisions.is_enabled(scope) and _has_one_revision(scope, result, component):
            message = (
                f"the {component} has no earlier revision, so the model in its spec gets 100% of "
                f"the traffic instead of {percent}%; to withdraw that model, apply the previous one"
            )
            scope.draft.conditions.set(CONDITION, "True", "NoEarlierRevision", message)
            return
    scope.draft.conditions.drop(CONDITION)


def _has_one_revision(scope: ServiceScope, result: ComponentsResult, component: str) -> bool:
    """Return whether the spec's own revision is the only one that was ever rolled out."""
    status = scope.get_component_status(component)
    newest = status.get("latestCreatedRevision")
    if not newest or status.get("latestRolledoutRevision") != newest:
        return False
    if status.get("previousRolledoutRevision") not in (None, newest):
        return False
    if component in saved_revisions.read(scope.draft.fields):
        return False
    # A new canary looks the same until Knative has created its revision.
    ref = scope.build_ref(KNATIVE_SERVICE, scope.service.object_name(component))
    stored, desired = scope.reader.get(ref), result.find_body(ref)
    if not (stored and desired and workloads.has_desired_template(stored, desired)):
        return False
    is_created = conditions.get_status(get_mapping(stored, "status"), "ConfigurationsReady")
    return is_created == "True" and not is_outdated(stored)
