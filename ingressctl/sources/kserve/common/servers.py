"""Read what a component's model server listens on and serves, from its spec and its runtime."""

from __future__ import annotations

import re

from ingressctl.api.formats.mappings import get_list, get_mapping, get_text, list_items
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.snapshot import Snapshot
from ingressctl.sources.kserve.common import models
from ingressctl.sources.kserve.pods.names import MAIN

HTTP_PORT_FLAGS = ("http_port", "http-port", "rest_api_port", "rest_port")
GRPC_PORT_FLAGS = ("grpc_port", "grpc-port")

_NAME_TEMPLATE = re.compile(r"\{\{\s*\.Name\s*\}\}")
"""The service's name in a runtime's arguments, as in ``--model_name={{.Name}}``."""
_OPENAI_PATH = re.compile(r"(.*?)(/v1/(?:chat/completions|completions|embeddings|rerank))")
_PREFIX_VARIABLE = "KSERVE_OPENAI_ROUTE_PREFIX"


def list_containers(service: Raw, component: Raw, snapshot: Snapshot) -> tuple[Raw, ...]:
    """Return a component's containers, with what a runtime in the snapshot adds to them."""
    written = list_items(component, "containers")
    _, model = models.find_model_spec(component)
    if model is None:
        return tuple(written)
    runtime = inferenceservices.get_runtime_spec(service, model, snapshot.get)
    containers = {item.get("name"): item for item in list_items(runtime, "containers")}
    for own in ({**model, "name": MAIN}, *written):
        inherited = containers.get(own.get("name"), {})
        args = (*get_list(inherited, "args"), *get_list(own, "args"))
        containers[own.get("name")] = {
            **inherited,
            **own,
            # The last argument of a name applies, but the first variable and the first port.
            "args": [_NAME_TEMPLATE.sub(ref_of(service).name, str(arg)) for arg in args],
            "env": [*list_items(own, "env"), *list_items(inherited, "env")],
            "ports": [*list_items(own, "ports"), *list_items(inherited, "ports")],
        }
    return tuple(containers.values())


def has_unknown_runtime(service: Raw, component: Raw, snapshot: Snapshot) -> bool:
    """Return whether a component names a runtime that is neither KServe's nor in the snapshot."""
    _, model = models.find_model_spec(component)
    name = get_text(model, "runtime")
    if model is None or not name or name.startswith("kserve-"):
        return False
    return not inferenceservices.get_runtime_spec(service, model, snapshot.get)


def get_flag(container: Raw, *names: str) -> str:
    """Return the last value of ``--name=value`` or ``--name value``, also in a shell command."""
    words = (*get_list(container, "command"), *get_list(container, "args"))
    found = re.findall(rf"--(?:{'|'.join(names)})[= ]+(\S+)", " ".join(map(str, words)))
    return str(found[-1]) if found else ""


def correct_openai_path(path: str, service: Raw, snapshot: Snapshot) -> str:
    """Return the right path if KServe's Hugging Face server has this API elsewhere, or else ""."""
    found = _OPENAI_PATH.fullmatch(path)
    predictor = get_mapping(service, "spec", "predictor")
    key, model = models.find_model_spec(predictor)
    if not (found and model) or get_mapping(service, "spec", "transformer"):
        return ""
    containers = list_containers(service, predictor, snapshot)
    server = containers[0]
    # The image identifies the server best, and the format least.
    identity = server.get("image") or model.get("runtime")
    identity = identity or f"{get_text(model, 'modelFormat', 'name') or key}server"
    if "huggingfaceserver" not in str(identity) or containers[1:] or model.get("command"):
        return ""
    variables = [item for item in list_items(server, "env") if item.get("name") == _PREFIX_VARIABLE]
    if variables and "valueFrom" in variables[0]:
        return ""
    prefix = get_text(variables[0], "value") if variables else "openai"
    right = f"/{prefix.lstrip('/')}".rstrip("/") + found[2]
    return "" if path == right else right
