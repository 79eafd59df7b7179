"""Explain why a canary gets neither its share of the traffic nor the requests with its tag."""

from collections.abc import Collection, Iterator

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.inferenceservices import Canary, InferenceService
from ingressctl.api.kserve.pins import rollout_pins
from ingressctl.core import findings
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes
from ingressctl.plan.explain.hints import addressees
from ingressctl.plan.explain.hints.hint import Hint
from ingressctl.sources.kserve.checks.rollout_plans import rollout_results


def explain_tag(service: InferenceService, tag: str) -> Hint | None:
    """Return a hint if a Standard-mode tag is that of a canary without a ready pod."""
    if all(canary.predictor.name != tag for canary in _list_unready(service)):
        return None
    cause = f"canary {tag} of {service.ref} has no ready pod, and its tag works only with one"
    return Hint(cause, _format_fix(service))


def explain_shares(service: InferenceService, backends: Collection[str]) -> Iterator[Hint]:
    """Yield a hint for each unready canary or new revision that a request's `backends` lack."""
    for canary in _list_unready(service):
        if canary.trafficPercent and service.canary_name(canary) not in backends:
            yield Hint(
                f"canary {canary.predictor.name} of {service.ref} has no ready pod, so the stable "
                f"predictor gets its {canary.trafficPercent}%",
                _format_fix(service),
            )
    for component, _ in service.components:
        status = get_mapping(service.status, "components", component)
        created, ready = status.get("latestCreatedRevision"), status.get("latestReadyRevision")
        if created and ready and created not in (ready, *backends):
            ready = rollout_pins.get_pinned(service.raw, component) or ready
            yield Hint(
                f"the new revision {created} of {service.ref} has no ready pod, so it gets no "
                f"traffic, and the tag 'latest' still means {ready}",
                _format_fix(service),
            )


def explain_stable(service: InferenceService, reader: Reader) -> Iterator[Hint]:
    """Yield the way out if a rollout plan keeps the traffic on a stable model that is down."""
    progress = rollouts.read_progress(service.raw)
    for finding in rollout_results.check(service.raw, progress, reader) if progress else ():
        if finding.code == codes.STABLE_MODEL_DOWN:
            yield Hint(findings.format_message(finding), findings.format_help(finding))


def _list_unready(service: InferenceService) -> list[Canary]:
    if not addressees.is_standard(service.raw):
        return []
    statuses = service.status.get("canaryStatuses") or ()
    ready = {status.get("name") for status in statuses if status.get("ready")}
    return [canary for canary in service.canaries if canary.predictor.name not in ready]


def _format_fix(service: InferenceService) -> str:
    command = f"ingressctl describe isvc/{service.name} -n {service.namespace}"
    return f"wait for the pod, or run {command} to see why it is not ready"
