"""Explain a request that reaches a model server in a protocol or at a path that it lacks."""

import re
from collections.abc import Iterator

from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.refs import Raw
from ingressctl.core.model import Service
from ingressctl.core.routing import service_protocols
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.table import Hop, Request
from ingressctl.plan.explain.hints import backend_containers
from ingressctl.plan.explain.hints.hint import Hint
from ingressctl.plan.explain.model import Leaf
from ingressctl.sources.kserve.common import models, servers

_OPENAI_PATH = re.compile(r"(.*?)(/v1/(?:chat/completions|completions|embeddings|rerank))")


def explain_port(
    service: InferenceService | None, leaf: Leaf, request: Request, snapshot: Snapshot
) -> Iterator[Hint]:
    """Compare the request's protocol with that of the port which it reaches."""
    backend = leaf.service
    if leaf.branch is None or leaf.status or backend is None:
        return
    ports = _list_ports(service, backend, snapshot)
    if ports is None:
        return
    grpc_ports = [port for port in ports if service_protocols.is_h2(port, backend.name)]
    # A container's ports have no Service port. If there are several, a route may choose either.
    reached = [port for port in ports if port.get("port") in (None, leaf.branch.split.port)]
    reaches_grpc = [port in grpc_ports for port in reached]
    is_grpc = (request.header("content-type") or "").startswith("application/grpc")
    is_rest = request.bare_path.startswith(("/v1/", "/v2/", "/openai/"))
    if is_grpc and not any(reaches_grpc):
        fix = "declare the container's gRPC port in ports, with the name h2c"
        if grpc_ports:
            fix = f"route gRPC to port {get_text(grpc_ports[0], 'port')} of that Service"
        yield Hint(f"this gRPC call reaches a port of {backend.name} that is for HTTP/1.1", fix)
    elif is_rest and not is_grpc and reached and all(reaches_grpc):
        yield Hint(
            f"this REST request reaches the gRPC port of {backend.name}, so it fails unless the "
            "server also serves REST there, over HTTP/2",
            "call it with gRPC, or declare the container's HTTP port and route to that",
        )


def _list_ports(
    service: InferenceService | None, backend: Service, snapshot: Snapshot
) -> list[Raw] | None:
    """Return the ports of a backend's Service or else of its containers, or None if unknown."""
    if service is not None:
        component = backend_containers.find_component(service, backend.name)
        if servers.has_unknown_runtime(service.raw, component, snapshot):
            return None
    if stored := snapshot.get(backend.ref):
        return list(service_protocols.list_ports(stored))
    containers = backend_containers.find(service, backend, snapshot)
    if not containers:
        return None
    return [port for container in containers for port in list_items(container, "ports")]


def explain_openai_path(
    service: InferenceService, leaf: Leaf, request: Request, snapshot: Snapshot
) -> Iterator[Hint]:
    """Compare the path that a Hugging Face server receives with the prefix of its OpenAI API."""
    last = leaf.attempts[-1].answer
    received = last.path.partition("?")[0] if isinstance(last, Hop) and not leaf.status else ""
    if right := correct_openai_path(received, service.raw, snapshot):
        cause = f"{service.ref} serves this API at {right}, so it responds to {received} with 404"
        if received in request.path:
            yield Hint(cause, f"use the path {request.path.replace(received, right, 1)}")
        else:
            yield Hint(cause, f"make the route rewrite the path to {right}")


def correct_openai_path(path: str, service: Raw, snapshot: Snapshot) -> str:
    """Return the right path if KServe's Hugging Face server has this API elsewhere, or else ""."""
    found = _OPENAI_PATH.fullmatch(path)
    predictor = get_mapping(service, "spec", "predictor")
    key, model = models.find_model_spec(predictor)
    if not (found and model) or get_mapping(service, "spec", "transformer"):
        return ""
    containers = servers.list_containers(service, predictor, snapshot)
    server = containers[0]
    # The image identifies the server best, and the format least.
    identity = server.get("image") or model.get("runtime")
    identity = identity or f"{get_text(model, 'modelFormat', 'name') or key}server"
    if "huggingfaceserver" not in str(identity):
        return ""
    if len(containers) > 1 or model.get("command"):
        return ""  # a sidecar or another program may serve any path
    variables = [
        item
        for item in list_items(server, "env")
        if item.get("name") == servers.OPENAI_PREFIX_VARIABLE
    ]
    if variables and "valueFrom" in variables[0]:
        return ""
    prefix = get_text(variables[0], "value") if variables else "openai"
    right = f"/{prefix.lstrip('/')}".rstrip("/") + found[2]
    return "" if path == right else right
