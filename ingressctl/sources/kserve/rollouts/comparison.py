"""Keep a canary at 0% until its comparison passes, and find the two backends to compare.

The controller calls the backends' own Services. A gateway would need tags, keys and a public host.
"""

from contextlib import suppress

from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.knative import keys
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.rollout_plans import Plan
from ingressctl.api.kserve.rollout_waits import Reason, Wait
from ingressctl.api.kserve.rollouts import (
    ComparedBackend,
    Comparison,
    ComparisonJob,
    Progress,
    RolloutState,
)
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, is_alias, labels_of
from ingressctl.core import naming
from ingressctl.core.kinds import SERVICE
from ingressctl.core.model import ROUTED
from ingressctl.core.routing import headless
from ingressctl.core.status import workload_progress
from ingressctl.sources.kserve.inferenceservice import inference_paths, service_ports
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope


class _UnreachableError(Exception):
    """A backend cannot be called. The message completes "waiting for"."""


def hold(plan: Plan, progress: Progress) -> Progress:
    """Return a rollout to 0% unless its model has passed, even if it began without a comparison."""
    if progress.phase != "Progressing":
        return progress
    if plan.compare is None:
        return replace(progress, comparison=None) if progress.needs_comparison else progress
    if progress.comparison:
        return progress
    first = rollouts.move_to_step(plan, 1, progress)
    return replace(rollouts.hold(first), comparison=Comparison("Pending"))


def add_job(scope: ServiceScope, state: RolloutState) -> RolloutState:
    """Add what to wake or to compare, and why that cannot start yet.

    The job does not depend on readiness, so a canary that the requests crash is still judged.
    """
    spec, progress = state.plan.compare, state.progress
    if progress.phase == "Progressing" and state.wait and state.wait.reason == Reason.IDLE:
        with suppress(_UnreachableError):
            return replace(state, idle_canary=_locate(scope, state.names["canary"]))
    if spec is None or progress.phase != "Progressing" or not progress.needs_comparison:
        return state
    try:
        stable = _locate(scope, state.names["stable"])
        canary = stable if state.is_stop_due else _locate(scope, state.names["canary"])
    except _UnreachableError as error:
        return replace(state, wait=state.wait or Wait(Reason.CONFIGURATION, str(error)))
    component = "predictor" if scope.is_standard else progress.canary
    paths = {"": spec.path} if spec.path else _list_paths(scope, component)
    job = ComparisonJob(spec, stable, canary, paths, component)
    if progress.size and progress.size.is_stable_stopped:
        return replace(state, comparison_job=replace(job, answers="replay"))
    job = replace(job, answers="record" if state.is_stop_due else "live")
    wait = state.wait or _check_stable(scope, state.names["stable"])
    return replace(state, comparison_job=job, wait=wait)


def _locate(scope: ServiceScope, name: str) -> ComparedBackend:
    """Address a component's or a revision's Service. Raises _UnreachableError."""
    if not name:
        raise _UnreachableError("a stable revision to compare with")
    namespace, reader = scope.service.namespace, scope.reader
    service = reader.get(Ref(*SERVICE, namespace, name))
    if service is None or not _is_own(scope, service, name):
        raise _UnreachableError(f"Service {name} to be created for this InferenceService")
    port = _find_port(service)
    if not port:
        raise _UnreachableError(f"an HTTP port on Service {name}; a comparison cannot use gRPC")
    host = naming.internal_host(name, namespace, reader.settings.cluster_domain)
    cluster_ip = "" if headless.is_headless(service) else get_text(service, "spec", "clusterIP")
    if scope.is_standard:
        headers = {ROUTED.name: ROUTED.value}
        template = get_mapping(scope.get_deployment(name), "spec", "template")
    else:  # the activator needs these
        headers = {"knative-serving-namespace": namespace, "knative-serving-revision": name}
        template = {}
    selector = get_mapping(service, "spec", "selector")
    return ComparedBackend(host, port, cluster_ip or host, headers, template, selector)


def _is_own(scope: ServiceScope, service: Raw, name: str) -> bool:
    """Return whether a Service belongs to this InferenceService or revision.

    Any other Service of that name could lead the controller to an address of a user's choice.
    """
    if is_alias(service):
        return False
    if scope.is_standard:
        return scope.service.owner.controls(service)
    return labels_of(service).get(keys.REVISION) == name


def _find_port(service: Raw) -> int:
    """Return the HTTP port, or 0. The name of a headless Service leads straight to its pods."""
    number = service_ports.detect(service).rest
    for port in list_items(service.get("spec"), "ports"):
        if port.get("port") == number and port.get("name") != "https":
            is_direct = headless.is_headless(service) and isinstance(port.get("targetPort"), int)
            return int(port["targetPort"]) if is_direct else number
    return 0


def _list_paths(scope: ServiceScope, component: str) -> dict[str, str]:
    paths = inference_paths.list_api_paths(scope.service.raw, component, scope.reader)
    return {"": paths["v1"], **paths}


def _check_stable(scope: ServiceScope, name: str) -> Wait | None:
    """Wait until the stable Service leads to one model. A revision has only one."""
    if not scope.is_standard:
        return None
    stored = scope.get_deployment(name)
    if workload_progress.count_pods(stored) and workload_progress.is_rolled_out(stored):
        return None
    subject = f"Deployment {name} to be available and up to date, for the comparison"
    if workload_progress.count_old_pods(stored):
        subject += "; if its new pods cannot start, put the previous model back in spec.predictor"
    return Wait(Reason.STABLE, subject)
