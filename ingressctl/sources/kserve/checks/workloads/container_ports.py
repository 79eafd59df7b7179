"""Check the ports and protocols between a Service, the containers of its pods, and the predictor.

Only arguments and declared ports count as evidence, because an image can listen anywhere.
"""

import re
from collections.abc import Iterator
from itertools import combinations
from typing import NamedTuple

from ingressctl.api.containers import get_flag
from ingressctl.api.formats.mappings import get_list, get_mapping, get_text, list_items
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core import finding_facts
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext
from ingressctl.sources.kserve.common import default_runtimes, models, servers
from ingressctl.sources.kserve.inferenceservice.podspec import pods
from ingressctl.sources.kserve.inferenceservice.service_ports import is_grpc
from ingressctl.sources.kserve.inferenceservice.workloads.builders.services import (
    AGENT_PORT,
    CONTAINER_PORT,
)

_LOCAL_HOST = re.compile(r"(?:http://)?(?:localhost|127\.0\.0\.1|0\.0\.0\.0):(\d+)")

_REST_PROTOCOLS = ("v1", "v2")


class _Pod(NamedTuple):
    """The containers of a component or canary. `path` is its field in the service."""

    service: Ref
    path: str
    containers: tuple[Raw, ...]
    has_agent: bool

    @property
    def exposed_ports(self) -> list[Raw]:
        return list_items(pods.find_exposed_container(self.containers), "ports")

    def report(self, problem: str, remedy: str) -> Finding:
        return Finding.of(
            codes.CONTAINER_PORT_MISMATCH,
            self.service,
            path=self.path,
            problem=problem,
            remedy=remedy,
        )


def check(context: KServeContext) -> Iterator[Finding]:
    """Report the components whose requests reach the wrong port or the wrong protocol."""
    for service in context.services:
        by_path = {pod.path: pod for pod in _iter_pods(service, context)}
        for pod in by_path.values():
            yield from _check_conflicts(pod)
            yield from _check_exposed_port(pod)
            yield from _check_collocated_call(pod)
            yield from _check_agent(pod)
        if predictor := by_path.get("spec.predictor"):
            for caller in filter(None, map(by_path.get, ("spec.transformer", "spec.explainer"))):
                yield from _check_call(caller, predictor)
            if transformer := by_path.get("spec.transformer"):
                yield from _check_call_version(transformer, _list_protocols(service, context))


def _iter_pods(service: InferenceService, context: KServeContext) -> Iterator[_Pod]:
    for path, component in service.get_component_specs().items():
        containers = servers.list_containers(service.raw, component, context.snapshot)
        if containers and not servers.has_unknown_runtime(service.raw, component, context.snapshot):
            has_agent = any(component.get(key) is not None for key in ("logger", "batcher"))
            yield _Pod(service.ref, path, containers, has_agent)


def _get_http_port(container: Raw) -> str:
    """Return the port on which a container is known to serve HTTP, or ""."""
    if written := get_flag(container, *servers.HTTP_PORT_FLAGS):
        return written if written.isdigit() else ""
    for port in list_items(container, "ports"):
        if not is_grpc(port) and port.get("protocol", "TCP") == "TCP":
            return get_text(port, "containerPort")
    has_stock_runtime = "modelFormat" in container and "image" not in container
    uses_sdk = bool(get_flag(container, "model_name", "predictor_host"))
    return str(CONTAINER_PORT) if has_stock_runtime or uses_sdk else ""


def _list_ports(container: Raw) -> set[str]:
    ports = (_get_http_port(container), get_flag(container, *servers.GRPC_PORT_FLAGS))
    return {port for port in ports if port.isdigit()}


def _check_conflicts(pod: _Pod) -> Iterator[Finding]:
    ports = {get_text(item, "name") or pods.MAIN: _list_ports(item) for item in pod.containers}
    if pod.has_agent:
        ports["agent"] = {str(AGENT_PORT)}
    for first, second in combinations(ports, 2):
        for port in sorted(ports[first] & ports[second]):
            yield pod.report(
                f"the containers {first} and {second} both listen on port {port}",
                "give one of them another port, because the containers of a pod share their ports",
            )


def _check_exposed_port(pod: _Pod) -> Iterator[Finding]:
    """Compare the port that receives the requests with the one in the server's settings."""
    server = pods.find_exposed_container(pod.containers)
    if not pod.exposed_ports and any(item.get("ports") for item in pod.containers):
        return  # a sidecar may receive the requests
    ports = pod.exposed_ports or [{"containerPort": CONTAINER_PORT}]
    declared = [get_text(port, "containerPort") for port in ports]
    flags = servers.GRPC_PORT_FLAGS if all(map(is_grpc, ports)) else servers.HTTP_PORT_FLAGS
    listening = get_flag(server, *flags)
    # A server may speak both protocols on its HTTP port, or leave that port to a proxy in its pod.
    is_served = any(get_flag(item, *servers.HTTP_PORT_FLAGS) in declared for item in pod.containers)
    if listening.isdigit() and listening not in declared and not is_served:
        protocol = "gRPC" if flags == servers.GRPC_PORT_FLAGS else "HTTP"
        yield pod.report(
            f"{protocol} requests go to port {declared[0]}, but the server uses {listening}",
            f"declare containerPort {listening}, or change the argument; name a gRPC port h2c",
        )


def _check_collocated_call(pod: _Pod) -> Iterator[Finding]:
    transformer = pods.find_container(pod.containers, pods.COLLOCATED) or {}
    predictor = pods.find_container(pod.containers, pods.MAIN) or {}
    host = _LOCAL_HOST.fullmatch(get_flag(transformer, "predictor_host"))
    if host is None:
        return
    called, right = host[1], _get_http_port(predictor)
    calls_grpc = "grpc" in _get_call_protocol(transformer)
    if calls_grpc:
        right = get_flag(predictor, *servers.GRPC_PORT_FLAGS)
    if called in _list_ports(transformer):
        problem = "is the transformer's own port"
    elif right.isdigit() and called != right:
        problem = f"misses the predictor, which serves this protocol on port {right}"
    elif calls_grpc and not right and called == _get_http_port(predictor):
        problem = "is the predictor's HTTP port, but the transformer calls it with gRPC"
    else:
        return
    yield pod.report(
        f"--predictor_host {host[0]} {problem}",
        f"name the port on which {pods.MAIN} serves the transformer's protocol",
    )


def _get_call_protocol(caller: Raw) -> str:
    return get_flag(caller, "predictor_protocol", "protocol")


def _check_call(caller: _Pod, predictor: _Pod) -> Iterator[Finding]:
    """Compare a caller's protocol with that of the predictor's port 80, which it calls."""
    container = caller.containers[0]
    if get_flag(container, "predictor_host"):
        return
    protocol = _get_call_protocol(container)
    grpc_ports = list(filter(is_grpc, predictor.exposed_ports))
    if "grpc" in protocol and not grpc_ports:
        yield caller.report(
            f"it calls the predictor with {protocol}, but the predictor declares no gRPC port",
            "declare the predictor's gRPC port with the name h2c, or use a REST protocol",
        )
    elif "grpc" not in protocol and grpc_ports and grpc_ports == predictor.exposed_ports:
        yield caller.report(
            "the predictor declares only a gRPC port, but this component is not told to use gRPC",
            "add --predictor_protocol=grpc-v2, or declare the predictor's HTTP port instead",
        ).lower_if(not protocol)  # its own code may choose gRPC


def _list_protocols(service: InferenceService, context: KServeContext) -> list[str]:
    """Return the protocols of the predictor's runtime, or none if its server is unknown."""
    _, model = models.find_model_spec(get_mapping(service.raw, "spec", "predictor"))
    if model is None or model.get("image"):
        return []
    runtime = inferenceservices.get_runtime_spec(service.raw, model, context.snapshot.get)
    step = context.steps.get(service.ref)
    assumed = set(map(finding_facts.ASSUMED_RUNTIME.read, step.outcome.findings if step else ()))
    for stock in default_runtimes.list_runtimes(context.settings.controller.release):
        if not runtime and ref_of(stock).name in assumed:
            runtime = stock["spec"]
    return list(map(str, get_list(runtime, "protocolVersions")))


def _check_call_version(caller: _Pod, served: list[str]) -> Iterator[Finding]:
    """Report a caller whose protocol version the predictor's runtime does not serve.

    KServe's SDK calls the predictor with v1, unless an argument selects another protocol.
    """
    container = caller.containers[0]
    written = _get_call_protocol(container)
    protocol = written or "v1"
    rest = [version for version in served if version in _REST_PROTOCOLS]
    if get_flag(container, "predictor_host") or protocol not in _REST_PROTOCOLS:
        return
    if rest and protocol not in rest:
        source = "it calls" if written else "by default, a transformer calls"
        yield caller.report(
            f"{source} the predictor with protocol {protocol}, but the runtime has only {rest[0]}",
            f"set --predictor_protocol={rest[0]}, unless the transformer's code makes the call",
        ).lower_if(not written)


def _check_agent(pod: _Pod) -> Iterator[Finding]:
    ports = pod.exposed_ports
    if pod.has_agent and ports and is_grpc(ports[0]) and not all(map(is_grpc, ports)):
        number = get_text(ports[0], "containerPort")
        yield Finding.of(codes.AGENT_MISSES_HTTP_PORT, pod.service, path=pod.path, port=number)
