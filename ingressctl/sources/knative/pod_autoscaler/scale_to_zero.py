"""Remove the last pod of an idle revision, but only once an activator can take its requests.

An active revision first becomes inactive, which puts its ServerlessService in Proxy mode. The pod
is removed when the activators answer at the public endpoints and the grace period has given every
gateway time to learn of them.
"""

import contextlib

from ingressctl.api.formats.go import go_values
from ingressctl.api.knative import deployment_config, keys, ports
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.refs import Raw, annotations_of
from ingressctl.core import naming
from ingressctl.core.results.probes import ProbeRequest
from ingressctl.core.results.scaling import Decision
from ingressctl.core.status import conditions
from ingressctl.extensions.autoscaling.decision import LAST_REPLICA
from ingressctl.extensions.serving import resources
from ingressctl.extensions.serving.activator import stats_stream
from ingressctl.sources.knative.common.reconciliation import read_config_map
from ingressctl.sources.knative.pod_autoscaler import pods
from ingressctl.sources.knative.pod_autoscaler.state import ACTIVE, AutoscalerReconciliation

_ACTIVATION_MARGIN_SECONDS = 30
"""Lets the Deployment report its failure before the pods that explain it are removed."""

_PROBE_HEADERS = (("User-Agent", "Knative-Autoscaling-Probe"),)


def advance(state: AutoscalerReconciliation, sks: Raw, idle: Decision) -> Decision | None:
    """Take the next step of scaling to zero. Return the desired size, or None if unknown."""
    if not state.scaling.can_scale_to_zero:
        return _keep_one(state, idle, "enable-scale-to-zero is false")
    status, age = state.conditions.status(ACTIVE), state.measure_age(state.conditions.get(ACTIVE))
    if status == "True":
        if not _wait(state, (window := state.scaling.stable_window) - age):
            return idle
        return _keep_one(state, idle, f"started less than {window}s ago")
    if status == "Unknown":
        deadline = _get_progress_deadline(state)
        if deadline is None or _wait(state, deadline + _ACTIVATION_MARGIN_SECONDS - age):
            return None
    elif (cause := _explain_delay(state, sks, age)) and state.get_replicas():
        return Decision(0, f"{idle.reason}; {cause}", LAST_REPLICA)
    state.scale_to(0)
    return idle


def _keep_one(state: AutoscalerReconciliation, idle: Decision, cause: str) -> Decision:
    state.scale_to(1)
    return idle.override(1, cause, LAST_REPLICA)


def _wait(state: AutoscalerReconciliation, seconds: float) -> bool:
    """Schedule a reconcile and return True, unless the time is up."""
    if seconds > 0:
        state.requeue_after(seconds)
    return seconds > 0


def _explain_delay(state: AutoscalerReconciliation, sks: Raw, inactive_for: float) -> str:
    """Return why an inactive revision still needs its pod, or ""."""
    if state.get_replicas() and not _is_activator_in_path(state, sks):
        return "the last replica is kept until an activator answers at the public endpoints"
    retention = state.scaling.retention if state.scaling.is_reachable else 0
    if _wait(state, retention - inactive_for):
        return f"the last replica is retained for {retention:g}s"
    proxied = conditions.get_condition(sks.get("status") or {}, "ActivatorEndpointsPopulated")
    proxied_for = state.measure_age(proxied) if proxied.get("status") == "True" else 0
    grace = state.config.scale_to_zero_grace_period
    if _wait(state, grace - max(inactive_for, proxied_for)):
        return f"the last replica is kept for a grace period of {grace:g}s"
    return ""


def _is_activator_in_path(state: AutoscalerReconciliation, sks: Raw) -> bool:
    """Check every public endpoint by address, which needs neither cluster DNS nor kube-proxy."""
    requests = _build_probes(state, (sks.get("status") or {}).get("serviceName") or "")
    own = {(pod.get("status") or {}).get("podIP") for pod in pods.list_all(state)}
    if not requests or any(request.address in own for request in requests):
        return False
    if state.scaling.target_burst_capacity == -1:  # the activator has never left the path
        return True
    state.probes = requests
    log = state.reader.snapshot.probes
    results = {} if log is None else log.get_results(state.obj)
    return all(result is not None and result.passed for result in map(results.get, requests))


def _build_probes(state: AutoscalerReconciliation, service: str) -> tuple[ProbeRequest, ...]:
    port = ports.get_serving_port(state.spec.get("protocolType") or "")
    host = naming.internal_host(service, state.namespace, state.reader.settings.cluster_domain)
    return tuple(
        ProbeRequest(
            "activator",
            "",
            "activator",
            address["ip"],
            port,
            host,
            headers=_PROBE_HEADERS,
            component="activator",
            plain_port=stats_stream.PORT,
        )
        for subset in (state.get(resources.ENDPOINTS, service) or {}).get("subsets") or ()
        for address in subset.get("addresses") or ()
    )


def _get_progress_deadline(state: AutoscalerReconciliation) -> float | None:
    """Return the seconds that pods have to start, or None if config-deployment is invalid."""
    with contextlib.suppress(ValueError):
        return go_values.parse_duration(annotations_of(state.obj).get(keys.PROGRESS_DEADLINE, ""))
    try:
        config = deployment_config.parse(read_config_map(deployment_config.NAME, state.reader))
    except ConfigError:
        return None
    return config.progress_deadline
