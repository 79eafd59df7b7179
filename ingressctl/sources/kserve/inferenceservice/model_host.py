"""Add an InferenceService to the model host."""

from collections.abc import Iterator

from ingressctl.api import model_host as api
from ingressctl.api.admission.implementations import KSERVE_CONTAINER
from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.formats.network.url_paths import is_path_prefix
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.refs import Raw
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.model_host import Joined, Routes
from ingressctl.extensions.model_host import membership
from ingressctl.sources.kserve.common import servers

_HUGGING_FACE_PREFIX = "/openai"
"""KServe's Hugging Face server has its OpenAI endpoints below this path by default."""


def join(obj: Raw, routes: Routes, reader: Reader) -> Joined:
    """Send the service's models to its top-level host, which leads to the entry component."""
    if not api.lists_models(obj) and not membership.has_models(routes):
        return Joined(routes)
    return membership.join(
        obj,
        routes,
        reader,
        is_main=lambda route, _: route.ref == route.owner.ref,
        default_prefix=find_prefix(obj, reader),
    )


def find_prefix(obj: Raw, reader: Reader) -> str:
    """Return the path below which the server that receives the requests has its endpoints."""
    variable = next(_iter_prefix_variables(obj, reader), None)
    if variable is not None and not variable.get("valueFrom"):
        prefix = "/" + str(variable.get("value") or "").removeprefix("/")
        if is_path_prefix(prefix):
            return prefix.removesuffix("/")
    predictor = get_mapping(obj.get("spec"), "predictor")
    model_format = get_mapping(predictor, "model", "modelFormat")
    is_hugging_face = model_format.get("name") == "huggingface" or "huggingface" in predictor
    return _HUGGING_FACE_PREFIX if is_hugging_face else ""


def _iter_prefix_variables(obj: Raw, reader: Reader) -> Iterator[Raw]:
    """Yield the definitions of the variable, with the one that takes effect first."""
    for container in _iter_containers(obj, reader):
        for variable in reversed(list_items(container, "env")):
            if variable.get("name") == servers.OPENAI_PREFIX_VARIABLE:
                yield variable


def _iter_containers(obj: Raw, reader: Reader) -> Iterator[Raw]:
    """Yield the sources of the entry component's environment, in order of precedence."""
    spec = get_mapping(obj, "spec")
    if transformer := get_mapping(spec, "transformer"):
        yield from list_items(transformer, "containers")[:1]
        return
    predictor = get_mapping(spec, "predictor")
    model = get_mapping(predictor, "model") or get_mapping(predictor, "huggingface")
    if not model:
        yield from list_items(predictor, "containers")[:1]
        return
    yield model
    runtime = inferenceservices.get_runtime_spec(obj, model, reader.get)
    containers = list_items(runtime, "containers")
    yield from (container for container in containers if container.get("name") == KSERVE_CONTAINER)
