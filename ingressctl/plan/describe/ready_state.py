"""Read the readiness of an object of any kind from its status.

This covers Knative-style conditions, HTTPRoute parents, Deployment conditions and Pod container
states. Kinds that report no readiness (VirtualService, Ingress, Service) are never treated as
failing.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping
from itertools import dropwhile
from typing import Any, Literal, NamedTuple

from ingressctl.api.refs import Raw, is_terminating, kind_of, ref_of
from ingressctl.core.drift import managed_fields
from ingressctl.core.kinds import (
    DEPLOYMENT,
    GATEWAY,
    GRPC_ROUTE,
    HTTP_PROXY,
    HTTP_ROUTE,
    KNATIVE_SERVICE,
    POD,
    REPLICA_SET,
)
from ingressctl.core.snapshot import Kind
from ingressctl.core.status import route_status
from ingressctl.extensions.serving.resources import POD_AUTOSCALER, SERVERLESS_SERVICE
from ingressctl.plan.describe import probe_failures
from ingressctl.plan.manifests import overlay
from ingressctl.providers.contour import status as contour_status
from ingressctl.providers.gateway_api import route_conditions
from ingressctl.sources import registry

SUMMARY_CONDITIONS = ("Ready", "Succeeded")
"""The top-level conditions that summarize all others."""


class ReadyState(NamedTuple):
    """An object's readiness. `status` is "" if the object does not report any."""

    status: Literal["True", "False", "Unknown", ""]
    reason: str = ""
    message: str = ""

    @property
    def is_unready(self) -> bool:
        """Whether the status is False or Unknown."""
        return self.status in ("False", "Unknown")

    @property
    def text(self) -> str:
        """The state as ``Reason: message``, or "" if both are empty."""
        return ": ".join(part for part in (self.reason, self.message.rstrip()) if part)


UNREPORTED = ReadyState("")
READY = ReadyState("True")
NO_STATUS = ReadyState("Unknown", "NoStatus", "no controller has written its status yet")


def get_state(obj: Raw) -> ReadyState:
    """Return an object's readiness. An object that is only in a manifest reports none."""
    ref = ref_of(obj)
    if not overlay.is_live(obj):
        return UNREPORTED
    if is_terminating(obj):
        return ReadyState("False", "Terminating", "the object is being deleted")
    return _READERS.get((ref.group, ref.kind), _read_summary)(obj)


def has_failed(obj: Raw) -> bool:
    """Return whether an object is a workload that is unready, and not just starting or ending."""
    if not obj or kind_of(obj) not in (DEPLOYMENT, KNATIVE_SERVICE):
        return False
    state = get_state(obj)
    is_passing = state.reason in ("MinimumReplicasUnavailable", "Terminating")
    return state.status == "False" and not is_passing


def get_conditions(obj: Raw) -> tuple[Mapping[str, Any], ...]:
    """Return the conditions in an object's status."""
    return tuple((route_status.decode(obj).get("status") or {}).get("conditions") or ())


def get_condition(obj: Raw, kind: str) -> ReadyState:
    """Return a condition by case-insensitive type, or UNREPORTED if it is absent."""
    found = (item for item in get_conditions(obj) if str(item.get("type")).lower() == kind.lower())
    return next((parse_condition(item) for item in found), UNREPORTED)


def parse_condition(item: Mapping[str, Any]) -> ReadyState:
    """Convert one status condition to a ReadyState."""
    status = str(item.get("status") or "Unknown")
    known: Literal["True", "False", "Unknown"] = "Unknown"
    if status == "True":
        known = "True"
    elif status == "False":
        known = "False"
    return ReadyState(known, str(item.get("reason") or ""), str(item.get("message") or ""))


def _check_generation(obj: Raw) -> ReadyState | None:
    """Return an Unknown state if the status is for an older generation.

    Statuses that KServe writes are exempt, because it copies observedGeneration from a Deployment.
    """
    source = registry.find_source(obj)
    if (source and not source.writes.tracks_generation) or route_status.is_published(obj):
        return None
    observed = (obj.get("status") or {}).get("observedGeneration")
    current = (obj.get("metadata") or {}).get("generation")
    if observed is None or current is None or observed == current:
        return None
    is_copied = managed_fields.has_status_from_kserve(obj) or _is_later(observed, current)
    if is_copied and route_status.is_kserve_kind(obj):
        return None
    text = f"the status is for generation {observed}, but the object is at {current}"
    return ReadyState("Unknown", "StatusOutdated", text)


def _is_later(observed: object, current: object) -> bool:
    return isinstance(observed, int) and isinstance(current, int) and observed > current


def _read_summary(obj: Raw) -> ReadyState:
    for kind in SUMMARY_CONDITIONS:
        found = get_condition(obj, kind)
        if found.status:
            return _check_generation(obj) or _fill_reason(found, obj)
    return UNREPORTED


def _fill_reason(summary: ReadyState, obj: Raw) -> ReadyState:
    """Give an unready summary without a reason the details of a failing condition."""
    if not summary.is_unready or summary.text:
        return summary
    failing = [
        (str(item.get("type")), parse_condition(item))
        for item in get_conditions(obj)
        if item.get("type") not in SUMMARY_CONDITIONS
        and not is_info(item)
        and item.get("status") != "True"
    ]
    explained = next((item for item in failing if item[1].text), next(iter(failing), None))
    if explained is None:
        return summary
    name, state = explained
    return ReadyState(summary.status, name, state.text or f"its status is {state.status}")


def is_info(item: Mapping[str, Any]) -> bool:
    """Return whether a condition has Info severity and so does not affect Ready."""
    return item.get("severity") == "Info"


def _read_required_summary(obj: Raw) -> ReadyState:
    """Read the summary condition, treating its absence as not yet reconciled."""
    found = _read_summary(obj)
    return found if found.status else NO_STATUS


def _read_pod_autoscaler(obj: Raw) -> ReadyState:
    """Read a PodAutoscaler's readiness, and do not count scaling to zero as a failure.

    It reports Ready=False in that state.
    """
    state = _read_required_summary(obj)
    return state._replace(status="") if state.reason == "NoTraffic" else state


def _read_serverless_service(obj: Raw) -> ReadyState:
    """Read a ServerlessService's readiness, and do not count a lack of pods as a failure.

    It is not Ready in that state, although the activator serves it.
    """
    state = _read_required_summary(obj)
    is_proxied = get_condition(obj, "ActivatorEndpointsPopulated").status == "True"
    if is_proxied and state.reason == "NoHealthyBackends":
        return ReadyState(
            "", "ActivatorInPath", "the activator holds requests until a pod is ready"
        )
    return state


def _read_deployment(obj: Raw) -> ReadyState:
    outdated = _check_generation(obj)
    if outdated:
        return outdated
    for kind in ("Progressing", "Available"):
        found = get_condition(obj, kind)
        if found.status == "False":
            failure = get_condition(obj, "ReplicaFailure")
            return ReadyState("False", *failure[1:]) if failure.status == "True" else found
    return get_condition(obj, "Available") if get_conditions(obj) else NO_STATUS


def _read_replica_set(obj: Raw) -> ReadyState:
    """Treat a ReplicaSet scaled to zero as ready. Pods report why others are not."""
    desired = (obj.get("spec") or {}).get("replicas", 1)
    failure = get_condition(obj, "ReplicaFailure")
    if desired and failure.status == "True":
        return ReadyState("False", *failure[1:])
    ready = (obj.get("status") or {}).get("readyReplicas") or 0
    return READY if ready >= desired else UNREPORTED


def _read_pod(obj: Raw) -> ReadyState:
    status = obj.get("status") or {}
    if status.get("phase") == "Succeeded":
        return READY
    containers = (
        *(status.get("initContainerStatuses") or ()),
        *(status.get("containerStatuses") or ()),
    )
    stuck = next(_find_failing_containers(containers), None)
    if stuck:
        return stuck
    for kind in ("PodScheduled", "Ready"):
        found = get_condition(obj, kind)
        if found.status == "False":
            found = found._replace(message=probe_failures.describe_probe(obj) or found.message)
            return found if found.text else found._replace(message=f"condition {kind} is False")
    return get_condition(obj, "Ready") if get_conditions(obj) else NO_STATUS


_STARTING = ("ContainerCreating", "PodInitializing")


def _find_failing_containers(containers: Iterable[Mapping[str, Any]]) -> Iterator[ReadyState]:
    """Yield the states of containers that cannot start or that exited with an error."""
    for item in containers:
        state, last = item.get("state") or {}, item.get("lastState") or {}
        waiting = state.get("waiting") or {}
        terminated = state.get("terminated") or {}
        reason = str(waiting.get("reason") or "")
        if reason and reason not in _STARTING:
            before = (last.get("terminated") or {}).get("message") or ""
            detail = _summarize_log(str(before or waiting.get("message") or ""))
            yield ReadyState(
                "False", reason, f"container {item.get('name')}: {detail or 'waiting'}"
            )
        elif terminated and terminated.get("exitCode"):
            message = terminated.get("message") or f"exited with code {terminated['exitCode']}"
            detail = _summarize_log(str(message))
            name = item.get("name")
            yield ReadyState(
                "False", str(terminated.get("reason") or "Error"), f"container {name}: {detail}"
            )


def _summarize_log(message: str) -> str:
    """Return a termination message on one line, and of a Python traceback only the exception."""
    lines = message.strip().splitlines()
    frames = [index for index, line in enumerate(lines) if line.startswith('  File "')]
    if frames:
        lines = list(dropwhile(lambda line: line.startswith(" "), lines[frames[-1] :])) or lines
    return " ".join(line.strip() for line in lines)


def _read_http_route(obj: Raw) -> ReadyState:
    parents = (obj.get("status") or {}).get("parents") or ()
    if not parents:
        return ReadyState("Unknown", "NoParentStatus", "no gateway has accepted the route yet")
    generation = (obj.get("metadata") or {}).get("generation")
    found = [item for parent in parents for item in parent.get("conditions") or ()]
    failed = [failure.condition for failure in route_conditions.list_failures(obj)]
    pending = [item for item in found if parse_condition(item).status == "Unknown"]
    if failed or pending:
        worst = parse_condition((failed or pending)[0])
        worst = worst._replace(status="False" if failed else "Unknown")
        # Envoy Gateway repeats a line for each rule.
        return worst._replace(message=" ".join(dict.fromkeys(worst.message.splitlines())))
    observed = (item.get("observedGeneration") for item in found)
    if any(seen is not None and generation is not None and seen != generation for seen in observed):
        return ReadyState("Unknown", "StatusOutdated", "the gateway has not seen the latest change")
    return READY


def _read_http_proxy(obj: Raw) -> ReadyState:
    verdict = contour_status.check_readiness(obj)
    if verdict.ready:
        return READY
    is_rejected = verdict.ready is False and contour_status.is_reported(obj)
    return ReadyState("False" if is_rejected else "Unknown", verdict.reason, verdict.message)


def _read_gateway(obj: Raw) -> ReadyState:
    for kind in ("Accepted", "Programmed"):
        found = get_condition(obj, kind)
        if found.status in ("False", "Unknown"):
            return found
    return get_condition(obj, "Programmed") if get_conditions(obj) else UNREPORTED


_READERS: Mapping[Kind, Callable[[Raw], ReadyState]] = {
    DEPLOYMENT: _read_deployment,
    REPLICA_SET: _read_replica_set,
    POD: _read_pod,
    HTTP_ROUTE: _read_http_route,
    GRPC_ROUTE: _read_http_route,
    GATEWAY: _read_gateway,
    HTTP_PROXY: _read_http_proxy,
    **dict.fromkeys(registry.BY_KIND, _read_required_summary),
    POD_AUTOSCALER.identity: _read_pod_autoscaler,
    SERVERLESS_SERVICE.identity: _read_serverless_service,
}


def has_readiness(kind: Kind) -> bool:
    """Return whether objects of this kind report readiness."""
    return kind in _READERS
