"""Read the arguments and ports of a component's containers, from its spec and its runtime."""

import re

from ingressctl.api.admission.implementations import KSERVE_CONTAINER
from ingressctl.api.formats.mappings import get_list, get_text, list_items
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.snapshot import Snapshot
from ingressctl.sources.kserve.common import models

HTTP_PORT_FLAGS = ("http_port", "http-port", "rest_api_port", "rest_port")
GRPC_PORT_FLAGS = ("grpc_port", "grpc-port")
OPENAI_PREFIX_VARIABLE = "KSERVE_OPENAI_ROUTE_PREFIX"

_NAME_TEMPLATE = re.compile(r"\{\{\s*\.Name\s*\}\}")
"""The service's name in a runtime's arguments, as in ``--model_name={{.Name}}``."""


def list_containers(service: Raw, component: Raw, snapshot: Snapshot) -> tuple[Raw, ...]:
    """Return a component's containers, with what a runtime in the snapshot adds to them."""
    written = list_items(component, "containers")
    _, model = models.find_model_spec(component)
    if model is None:
        return tuple(written)
    runtime = inferenceservices.get_runtime_spec(service, model, snapshot.get)
    containers = {item.get("name"): item for item in list_items(runtime, "containers")}
    for own in ({**model, "name": KSERVE_CONTAINER}, *written):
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
