"""Keep the canary split of a Knative-mode component whose status was lost in a restore.

The split depends on `latestRolledoutRevision`. Without it, the canary would get all traffic and
become the stable revision.
"""

from ingressctl.api import backups
from ingressctl.api.formats.mappings import omit_empty
from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.refs import Ref
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core import findings
from ingressctl.core.results.outcome import Event, Finding
from ingressctl.extensions.serving import generations
from ingressctl.extensions.serving.resources import CONFIGURATION, KSERVICE, REVISION
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.inferenceservice.phase_result import ComponentsResult
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope

_STABLE = "latestRolledoutRevision"


def recover(scope: ServiceScope) -> None:
    """Take each unknown stable revision from the traffic block of the stored Knative Service."""
    service = scope.service
    if service.stopped and scope.draft.conditions.is_true("Stopped"):
        return  # the revisions are being deleted
    for component, _ in service.components:
        if get_stable(scope, component):
            continue
        name = service.object_name(component)
        stored = scope.reader.get(Ref(*KSERVICE.identity, service.namespace, name))
        if stored is None or not service.owner.controls(stored):
            continue
        named = (target for target in route_pins.list_targets(stored) if target.get("revisionName"))
        serving = [target["revisionName"] for target in named if target.get("percent")]
        if len(serving) == 1:
            set_stable(scope, component, serving[0])


def get_stable(scope: ServiceScope, component: str) -> str:
    """Return the last revision that had all traffic, or ""."""
    return str(scope.get_component_status(component).get(_STABLE) or "")


def set_stable(scope: ServiceScope, component: str, revision: str) -> None:
    """Record the stable revision, or that there is none."""
    status = {**scope.get_component_status(component), _STABLE: revision}
    status.pop("previousRolledoutRevision", None)
    scope.draft.set_component(component, omit_empty(**status))


def is_stable_missing(scope: ServiceScope, component: str, percent: int | None) -> bool:
    """Return whether a restored component has a canary, but no revision for the other traffic."""
    if percent is None or percent >= FULL_PERCENT:
        return False
    service, reader, stable = scope.service, scope.reader, get_stable(scope, component)
    if not stable:
        return bool(backups.get_restore_name(service.raw))
    if not reader.settings.replaces_serving:
        return False
    if reader.exists(Ref(*REVISION.identity, service.namespace, stable)):
        return False
    name = service.object_name(component)
    configuration = reader.get(Ref(*CONFIGURATION.identity, service.namespace, name))
    return configuration is not None and generations.get_offset(configuration) is not None


def report_missing(
    scope: ServiceScope, result: ComponentsResult, component: str, percent: int | None
) -> None:
    """Add a finding and a Warning Event with the split that applies instead."""
    stable = get_stable(scope, component)
    finding = Finding.of(
        codes.STABLE_REVISION_NOT_RESTORED,
        scope.service.ref,
        path=f"spec.{component}.canaryTrafficPercent",
        revision=f"the stable revision {stable}" if stable else "the stable revision",
        component=component,
        effect="no traffic is served, because the latest revision is at 0%"
        if stable and not percent
        else f"the latest revision gets 100% of the traffic instead of {percent}%",
    )
    message = findings.format_with_help(finding)
    result.findings.append(finding)
    result.events.append(Event("Warning", "StableRevisionNotRestored", message))
