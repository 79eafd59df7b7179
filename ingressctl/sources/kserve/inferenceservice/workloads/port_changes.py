"""Move a component's Service to another container port without failing requests.

A Service has one target port for all its pods, but during a rolling update the old and the new pods
listen on different ones. Only a port's name can mean both. So the change takes these steps, each of
which is read from the stored objects:

1. If the running pods have not named their port, they are replaced by pods that do.
2. The Service targets the name.
3. The new template rolls out, with the same name for its own port.
4. The Service targets the new number.

Step 1 needs the template of the running pods, which is lost once another update has begun. The
Service then moves when half of the ready pods are new, and `preview` warns that requests may fail.
"""

from typing import NamedTuple

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.observed_generation import is_outdated
from ingressctl.api.refs import Raw, annotations_of
from ingressctl.core.drift import workloads
from ingressctl.core.routing.headless import is_headless
from ingressctl.core.status import conditions, workload_progress
from ingressctl.sources.kserve.inferenceservice import service_ports
from ingressctl.sources.kserve.inferenceservice.podspec import pods
from ingressctl.sources.kserve.inferenceservice.workloads.builders.services import (
    AGENT_PORT,
    CONTAINER_PORT,
)

NAME_ANNOTATION = "ingressctl.dev/port-name"
"""Marks a template to which the name was added. It stays until something else replaces the pods."""
_DEFAULT_NAME = "serving"


class Pair(NamedTuple):
    """A component's Service and Deployment."""

    service: Raw
    deployment: Raw


def add_name(desired: Raw, stored: Pair) -> Raw:
    """Return the desired Deployment, with the port's name if it is needed or has been added."""
    target = _get_target(stored.service)
    if isinstance(target, str):
        return _with_name(desired, target)
    return keep_name(desired, stored.deployment)


def keep_name(desired: Raw, stored: Raw) -> Raw:
    """Return the desired Deployment with the added name, if that keeps the stored one's pods."""
    if name := annotations_of(pods.get_template(stored)).get(NAME_ANNOTATION):
        named = _with_name(desired, name)
        return named if workloads.has_desired_template(stored, named) else desired
    return desired


def select_step(desired: Pair, stored: Pair) -> Pair:
    """Return the objects to write now."""
    desired = _wait_for_agent(desired, stored)
    if not _needs_steps(desired, stored):
        return desired
    target = _get_target(stored.service)
    waiting = Pair(_with_target(desired.service, target), desired.deployment)
    old, new = _find_port(stored.deployment), _find_port(desired.deployment)
    if target in (new.get("name"), new["containerPort"]):
        return waiting  # step 3, or only the new pods have the agent
    if old["containerPort"] == new["containerPort"]:
        # No name can help: the agent is being removed, or the earlier template is lost.
        is_agent_removed = target == AGENT_PORT
        return desired if is_agent_removed or _are_most_pods_new(stored.deployment) else waiting
    if not _can_share_name(desired.deployment, stored.deployment):
        return waiting

    # Hold back the new template until the running pods and the Service use the name.
    name = old.get("name") or new.get("name") or _DEFAULT_NAME
    spec = {**desired.deployment["spec"], "template": pods.get_template(stored.deployment)}
    running = _with_name({**desired.deployment, "spec": spec}, name)
    if old.get("name") and workload_progress.is_rolled_out(stored.deployment):
        return Pair(_with_target(desired.service, name), running)  # step 2
    return Pair(waiting.service, running)  # step 1


def explain_loss(desired: Pair, stored: Pair, *, takes_steps: bool) -> str:
    """Return why a change of ports can fail requests, or "" if it cannot."""
    if removed := _list_numbers(stored.service) - _list_numbers(desired.service):
        return f"its port {min(removed)} is removed while routes and clients still use it"
    old, new = _find_port(stored.deployment), _find_port(desired.deployment)
    has_agent = _get_target(stored.service) == _get_target(desired.service) == AGENT_PORT
    if old["containerPort"] == new["containerPort"] or has_agent:
        return ""
    if not takes_steps:
        return "it targets the new port before any pod listens there"
    if not can_step(stored):
        return "it is headless, so its clients connect to the old port of the new pods"
    if not _can_share_name(desired.deployment, stored.deployment):
        return "its old and new pods cannot have one name for their ports"
    return ""


def is_moved(desired: Pair, stored: Pair) -> bool:
    """Return whether the model server's HTTP or gRPC port gets another number."""
    old, new = (_find_port(pair.deployment)["containerPort"] for pair in (stored, desired))
    grpc = {service_ports.detect(pair.service).grpc for pair in (stored, desired)} - {0}
    return old != new or len(grpc) > 1


def can_step(stored: Pair) -> bool:
    """Return whether a name can stand for two ports. A headless Service's clients resolve none."""
    return not is_headless(stored.service)


def targets_template(stored: Pair) -> bool:
    """Return whether a Service targets the number in its Deployment, so that no port is moving."""
    return bool(_get_target(stored.service) == _find_port(stored.deployment)["containerPort"])


def _wait_for_agent(desired: Pair, stored: Pair) -> Pair:
    """Keep a gRPC port beside port 80 at the model server until every pod has the agent."""
    targets = {
        port.get("port"): port.get("targetPort")
        for port in list_items(stored.service.get("spec"), "ports")
    }
    ports = []
    for port in desired.service["spec"]["ports"]:
        target = port.get("targetPort")
        if target == AGENT_PORT and not _is_common(port) and _has_earlier_pods(desired, stored):
            target = targets.get(port["port"], target)
        ports.append({**port, "targetPort": target})
    service = {**desired.service, "spec": {**desired.service["spec"], "ports": ports}}
    return Pair(service, desired.deployment)


def _needs_steps(desired: Pair, stored: Pair) -> bool:
    """Return whether the Service's target changes while pods of an earlier template serve."""
    current, new_target = _get_target(stored.service), _get_target(desired.service)
    if current in (None, new_target):
        return False
    if new_target not in (AGENT_PORT, _find_port(desired.deployment)["containerPort"]):
        return False  # it is a gRPC port
    return _has_earlier_pods(desired, stored)


def _has_earlier_pods(desired: Pair, stored: Pair) -> bool:
    if not workload_progress.count_pods(stored.deployment):
        return False
    is_written = workloads.has_desired_template(stored.deployment, desired.deployment)
    return not (is_written and workload_progress.is_rolled_out(stored.deployment))


def _can_share_name(desired: Raw, stored: Raw) -> bool:
    """Return whether all running pods can get the same port name as the desired ones."""
    names = {_find_port(desired).get("name"), _find_port(stored).get("name")} - {None}
    if len(names) > 1:
        return False  # a probe may refer to either
    is_naming = NAME_ANNOTATION in annotations_of(pods.get_template(stored))
    is_stalled = conditions.get_status(get_mapping(stored, "status"), "Progressing") == "False"
    return workload_progress.is_rolled_out(stored) or (is_naming and not is_stalled)


def _are_most_pods_new(deployment: Raw) -> bool:
    old = workload_progress.count_old_pods(deployment)
    if is_outdated(deployment):
        return False
    return workload_progress.count_pods(deployment) - old >= old


def _find_port(deployment: Raw) -> Raw:
    """Return the container port at which the model server speaks HTTP, declared or not."""
    ports = list_items(pods.find_exposed_container(pods.list_containers(deployment)), "ports")
    http = (port for port in ports if not service_ports.is_grpc(port))
    return next(http, ports[0] if ports else {"containerPort": CONTAINER_PORT, "protocol": "TCP"})


def _with_name(deployment: Raw, name: str) -> Raw:
    """Return the Deployment with a name for its port, unless that has one."""
    port, containers = _find_port(deployment), pods.list_containers(deployment)
    if port.get("name"):
        return deployment
    server = pods.find_exposed_container(containers)
    declared = list_items(server, "ports") or [port]
    ports = [{**item, "name": name} if item == port else item for item in declared]
    named = [{**item, "ports": ports} if item is server else item for item in containers]
    template = pods.get_template(deployment)
    annotations = {**annotations_of(template), NAME_ANNOTATION: name}
    template = {
        "metadata": {**get_mapping(template, "metadata"), "annotations": annotations},
        "spec": {**template["spec"], "containers": named},
    }
    return {**deployment, "spec": {**deployment["spec"], "template": template}}


def _list_numbers(service: Raw) -> set[int]:
    return {int(port.get("port") or 0) for port in list_items(service.get("spec"), "ports")}


def _get_target(service: Raw) -> object:
    ports = list_items(service.get("spec"), "ports")
    targets = (port.get("targetPort") for port in ports if _is_common(port))
    return next(targets, None)


def _with_target(service: Raw, target: object) -> Raw:
    ports = [
        {**port, "targetPort": target} if _is_common(port) else port
        for port in service["spec"]["ports"]
    ]
    return {**service, "spec": {**service["spec"], "ports": ports}}


def _is_common(port: Raw) -> bool:
    return port.get("port") == service_ports.COMMON_PORT
