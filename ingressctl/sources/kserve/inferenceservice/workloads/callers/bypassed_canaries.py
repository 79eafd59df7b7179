"""Report the requests that a Standard-mode canary's share does not apply to.

The condition exists only while it is True, since Argo CD counts every False condition as a problem.
"""

from ingressctl.api.formats.timestamps import format_timestamp
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.core.results.outcome import Event
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions, route_status
from ingressctl.core.status.conditions import CALLERS_MOVING, CANARY_BYPASSED
from ingressctl.sources.kserve.inferenceservice.alias import alias_moves, in_cluster, stored_alias
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.workloads.callers import split_bypass

_NO_CALLER = "NoCallerIsSplit"


def report(scope: ServiceScope) -> None:
    """Set or remove the condition. If all callers reach one version, the status lists that."""
    draft, service = scope.draft, scope.service
    is_reported = scope.is_standard and scope.reader.is_enabled(Switch.SPLIT_IN_CLUSTER)
    causes = list_causes(service, scope.reader) if is_reported else {}
    if is_reported and (moved := stored_alias.read_move_time(service, scope.reader)):
        is_back = stored_alias.read_gateway_host(service, scope.reader)
        time = format_timestamp(moved) if is_back else ""
        draft.fields = route_status.annotate(draft.fields, route_status.RETURNED_ANNOTATION, time)
    if not causes:
        draft.conditions.drop(CANARY_BYPASSED)
        return
    reason = next(iter(causes))
    draft.conditions.set(CANARY_BYPASSED, "True", reason, ". Also, ".join(causes.values()))
    is_waiting_for_transformer = reason == CALLERS_MOVING and service.entry != "predictor"
    if (reason == _NO_CALLER or is_waiting_for_transformer) and "canaryStatuses" in draft.fields:
        serving = split_bypass.find_fallback_canary(service, scope.reader)
        draft.fields["canaryStatuses"] = [
            {**item, "trafficPercent": 100 if item["name"] == serving and item.get("ready") else 0}
            for item in draft.fields["canaryStatuses"]
        ]


def build_events(status: Raw) -> tuple[Event, ...]:
    """Return the condition as an Event, for a controller that leaves the status to KServe."""
    found = conditions.get_condition(status, CANARY_BYPASSED)
    if not found:
        return ()
    if found["reason"] == CALLERS_MOVING:
        return (Event("Normal", CALLERS_MOVING, found["message"], CANARY_BYPASSED),)
    return (Event("Warning", CANARY_BYPASSED, found["message"], CANARY_BYPASSED),)


def list_causes(service: InferenceService, reader: Reader) -> dict[str, str]:
    """Return a message for each reason, with the most serious one first. Raises ConfigError."""
    if not (service.canaries and reader.settings.controller.has(Feature.CANARY_WEIGHTS)):
        return {}
    if total := split_bypass.find_total_bypass(service, reader):
        serving = split_bypass.find_fallback_canary(service, reader)
        effect = f"canary {serving} gets all traffic" if serving else "no canary gets traffic"
        text = f"{effect}, because requests from {total.caller} are not split"
        return {_NO_CALLER: f"{text}: {total.remedy}"}
    causes = {}
    if split_bypass.is_moving(service, reader):
        alias = in_cluster.get_route_name(service)
        causes[CALLERS_MOVING] = f"callers in the cluster have yet to move to Service {alias}"
        if moved := stored_alias.read_move_time(service, reader):
            known = alias_moves.iter_callers(service, reader)
            subject = ", ".join(call.describe(service.ref) for call, _ in known) or "callers"
            causes[CALLERS_MOVING] = (
                f"{subject} may bypass the split, on connections from before "
                f"Service {alias} moved at {format_timestamp(moved)}"
            )
        elif not stored_alias.find(service, reader):  # a quota may refuse it
            causes[CALLERS_MOVING] += ", which does not exist yet"
    if bypasses := list(split_bypass.find_bypasses(service, reader)):
        names = ", ".join(dict.fromkeys(bypass.caller for bypass in bypasses))
        effect = "are not split" if any(item.canary for item in bypasses) else "reach no canary"
        causes["CallersNotSplit"] = f"requests from {names} {effect}: {bypasses[0].remedy}"
    elif service.entry == "predictor" and not split_bypass.is_address_split(service, reader):
        remedy = split_bypass.describe_remedy(service, reader)
        causes["AddressNotSplit"] = f"requests to status.address reach no canary: {remedy}"
    if split_bypass.is_explainer_stable(service, reader):
        causes["ExplainerUsesStable"] = "the explainer calls only the stable model"
    return causes
