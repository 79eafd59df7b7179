"""The rules for Standard-mode edits whose workloads cannot be replaced without harm.

In Standard mode, the webhook refuses a change of a port's number together with its name, during
another update, or behind a headless Service (IC7292). Beside KServe, it refuses one for any
workload that has traffic, unless its pods are already being replaced. It also refuses to rename the
predictor there, unless a ready canary has the new name (IC7401), and always if a transformer or
explainer calls it (IC7404).
"""

from collections.abc import Iterator

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.refs import Raw, Ref, uid_of
from ingressctl.api.switches import Switch
from ingressctl.core.calls import callers
from ingressctl.core.controllers import remedies
from ingressctl.core.kinds import DEPLOYMENT, SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.edit_harms import Harm, Severity
from ingressctl.core.status import workload_progress
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.edit_rules import versions
from ingressctl.sources.kserve.inferenceservice.edit_identity import describe_service
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.workloads import port_changes
from ingressctl.sources.kserve.inferenceservice.workloads.port_changes import Pair
from ingressctl.sources.kserve.inferenceservice.workloads.timeouts import grace_periods
from ingressctl.sources.kserve.rollouts import target


def check_rename(before: ServiceScope, after: ServiceScope) -> Iterator[Harm]:
    """Report who loses requests when KServe deletes a predictor that is in use."""
    stored, edited = before.service, after.service
    old, new = stored.object_name("predictor"), edited.object_name("predictor")
    if old == new or old in map(edited.canary_name, edited.canaries) or _hands_over(after):
        return
    if not (_is_running(before, after) and (affected := _list_affected(before, after, old))):
        return
    is_ready = before.stored_canaries.get(edited.spec.predictor.name or "", True)
    is_ready = is_ready or not uid_of(stored.raw)
    path, names = "spec.predictor.name", {"old": old, "new": new}
    found = callers.list_callers(stored, old, after.reader)
    calling = [item for item in found if item.kind != "mapping"]  # that has no pods to restart
    if not (is_ready and new in map(stored.canary_name, stored.canaries)):
        remedy = _suggest_rename(stored, edited, after.reader, has_callers=bool(calling))
        code = codes.RENAME_CAUSES_OUTAGE
        yield Harm(Finding.of(code, *affected, path=path, remedy=remedy, **names), Severity.RISK)
        return
    for caller in calling:
        refs = dict.fromkeys((edited.ref, caller.ref))
        lost = Finding.of(codes.CALLER_LOSES_BACKEND, *refs, path=path, caller=str(caller), **names)
        yield Harm(lost, Severity.RISK)


def _suggest_rename(
    before: InferenceService, after: InferenceService, reader: Reader, *, has_callers: bool
) -> str:
    if not reader.settings.controller.has(Feature.CANARY_WEIGHTS):
        return "keep the predictor's name, since this release cannot move traffic to a canary first"
    if has_callers:
        return "keep the predictor's name, since a graph or another component calls its Service"
    if name := after.spec.predictor.name:
        return (
            f"add a canary named {name}, wait until it is ready, give it all traffic, and only "
            "then set spec.predictor.name; KServe allows a new name only with a new storageUri"
        )
    # A canary needs a name, so the unnamed predictor cannot start as one.
    return (
        f"keep {before.spec.predictor.name} as a canary at 100% in this edit, and remove it once "
        "the new predictor is ready"
    )


def check_ports(before: ServiceScope, after: ServiceScope) -> Iterator[Harm]:
    """Report each workload in use whose Service cannot reach both its old and its new pods."""
    if not _is_running(before, after):
        return
    is_own = describe_service(before.service.raw) != describe_service(after.service.raw)
    if not is_own and before.reader is after.reader:
        return  # building the workloads is the slowest part of a review
    takes_steps = _hands_over(after) and after.reader.is_enabled(Switch.GRACEFUL_PROMOTION)
    old_pairs = _build_pairs(before)
    for name, desired in _build_pairs(after).items():
        old = old_pairs.get(name)
        if old is None or not port_changes.is_moved(desired, old):
            continue
        running = _find_running(before, name, old)
        cause = running and port_changes.explain_loss(desired, running, takes_steps=takes_steps)
        if cause and (affected := _list_affected(before, after, name)):
            remedy = _suggest_port_change(after.service, name, running or old, after.reader)
            code = codes.PORT_CHANGE_FAILS_REQUESTS
            finding = Finding.of(
                code, *affected, path="spec", name=name, cause=cause, remedy=remedy
            )
            yield Harm(finding, Severity.RISK if is_own else Severity.WARNING)


def _suggest_port_change(service: InferenceService, name: str, stored: Pair, reader: Reader) -> str:
    """Return the safe ways to give one of a service's workloads another port."""
    controller, ways = reader.settings.controller, list[str | remedies.Remedy]()
    is_graceful = reader.is_enabled(Switch.GRACEFUL_PROMOTION)
    if is_graceful and controller.workloads.hands_over_traffic and port_changes.can_step(stored):
        ways.append("let any running update finish and keep the port's name")
    predictor = service.object_name("predictor")
    is_predictor = name in (predictor, *map(service.canary_name, service.canaries))
    is_called = any(callers.list_callers(service, predictor, reader))
    if is_predictor and (controller.workloads.hands_over_traffic or not is_called):
        ways.append(remedies.MOVE_PORT_TO_CANARY)
    otherwise = "keep the port, or create a second service with the new one and move the clients"
    return remedies.offer(controller, *ways, otherwise=otherwise)


def _find_running(before: ServiceScope, name: str, predicted: Pair) -> Pair | None:
    """Return a workload's stored objects, or None if the edit may return to its old pods' port."""
    service = before.reader.get(before.build_ref(SERVICE, name))
    deployment = before.get_deployment(name)
    if not (service and uid_of(deployment)):
        return predicted
    stored = Pair(service, deployment)
    if workload_progress.is_rolled_out(deployment):
        return None if port_changes.is_moved(stored, predicted) else stored
    # KServe moves the Service at once, so nothing shows at which port the old pods listen.
    is_known = _hands_over(before) and port_changes.targets_template(stored)
    return stored if is_known else None


def _build_pairs(scope: ServiceScope) -> dict[str, Pair]:
    """Return the Service and the Deployment that each component and canary gets, by name."""
    workloads = versions.predict_workloads(scope)
    return {
        ref.name: Pair(service, deployment)
        for ref, deployment in workloads.items()
        if ref.group_kind == DEPLOYMENT
        and (service := workloads.get(scope.build_ref(SERVICE, ref.name)))
    }


def check_grace_periods(before: ServiceScope, after: ServiceScope) -> Iterator[Finding]:
    """Report each component whose replaced pods are killed before a request has timed out."""
    service = before.service
    for component, _ in service.components if _is_running(before, after) else ():
        own = before.get_component_spec(component)
        specs = {service.object_name(component): own}
        for canary in service.canaries if component == "predictor" else ():
            name = canary.predictor.name or ""
            specs[service.canary_name(canary)] = {
                **own,
                **target.get_spec(service, "Standard", name),
            }
        timeout = own.get("timeout") or grace_periods.DEFAULT_TIMEOUT
        for name, spec in specs.items():
            grace = _get_grace_period(before, name, spec)
            is_customized = "timeout" in spec or grace_periods.FIELD in spec
            if is_customized and grace < timeout and _replaces_pods(before, after, name):
                yield Finding.of(
                    codes.GRACE_PERIOD_CUTS_REQUESTS,
                    service.ref,
                    path=f"spec.{component}.{grace_periods.FIELD}",
                    component=component,
                    grace=grace,
                    timeout=timeout,
                )
                break


def _get_grace_period(scope: ServiceScope, name: str, spec: Raw) -> int:
    """Return the period of the running pods, from their Deployment if that is known."""
    pod = get_mapping(scope.get_deployment(name), "spec", "template", "spec") or spec
    return int(pod.get(grace_periods.FIELD, grace_periods.KUBERNETES_DEFAULT))


def _replaces_pods(before: ServiceScope, after: ServiceScope, name: str) -> bool:
    ref = before.build_ref(DEPLOYMENT, name)
    old, new = (versions.predict_workloads(scope).get(ref) for scope in (before, after))
    return get_mapping(old, "spec", "template") != get_mapping(new, "spec", "template")


def _is_running(before: ServiceScope, after: ServiceScope) -> bool:
    return after.is_standard and not (before.service.stopped or after.service.stopped)


def _hands_over(scope: ServiceScope) -> bool:
    return scope.reader.settings.controller.workloads.hands_over_traffic


def _has_pods(scope: ServiceScope, name: str) -> bool:
    """Return whether a Deployment has pods, or may have some because it is only predicted.

    A workload that serves nothing can lose nothing, and the edit may be its repair.
    """
    deployment = scope.get_deployment(name)
    return not uid_of(deployment) or workload_progress.count_pods(deployment) > 0


def _list_affected(before: ServiceScope, after: ServiceScope, name: str) -> tuple[Ref, ...]:
    """Return the objects that an edit of a workload affects, or none if it gets no requests.

    Those are the service, and also the caller if only another object sends the requests.
    """
    ref, (old, new) = after.service.ref, versions.compute_shares(before, after)
    if name == before.service.object_name("predictor"):
        has_share = bool(old[name] or new[after.service.object_name("predictor")])
    else:  # a canary that is withdrawn may be edited freely, and a transformer has no share
        has_share = name not in old or bool(new.get(name))
    calling = [item.ref for item in callers.list_callers(before.service, name, after.reader)]
    if not _has_pods(before, name) or not (has_share or calling):
        return ()
    return (ref,) if has_share or ref in calling else (ref, calling[0])
