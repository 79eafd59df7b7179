"""Explain the 404 of a model server whose model has another name than the one in the path."""

import re
from collections.abc import Iterable
from urllib.parse import unquote

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.refs import Raw
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.table import Hop, Request
from ingressctl.plan.explain.hints import backend_containers
from ingressctl.plan.explain.hints.hint import Hint
from ingressctl.plan.explain.model import Leaf
from ingressctl.sources.kserve.common import models

_MODEL_PATH = re.compile(r"/v[12]/models/(?P<name>[^/:?]+)")
"""The start of ``/v1/models/iris:predict`` or ``/v2/models/iris/infer``."""


def list_served(services: Iterable[Raw]) -> list[str]:
    """Return the distinct names of the models of some services."""
    return list(dict.fromkeys(map(models.resolve_name, services)))


def explain(
    service: InferenceService, leaf: Leaf, request: Request, snapshot: Snapshot
) -> Hint | None:
    """Compare the path that a backend receives, after all rewrites, with its model's name."""
    last = leaf.attempts[-1].answer
    found = _MODEL_PATH.match(last.path) if isinstance(last, Hop) else None
    if found is None or leaf.service is None or leaf.status:
        return None
    if models.is_multi_model(get_mapping(service.raw, "spec", "predictor")):
        return None
    containers = backend_containers.find(service, leaf.service, snapshot)
    by_flag = [name for item in containers if (name := models.get_name_from_args(item))]
    by_variable = [name for item in containers if (name := models.get_name_from_env(item))]
    served = by_flag or by_variable or [models.resolve_name(service.raw)]
    requested = unquote(found["name"])
    if requested in served:
        return None
    _, model = models.find_model_spec(get_mapping(service.raw, "spec", "predictor"))
    if not (model or by_flag or by_variable):  # KServe passes no name to a custom predictor
        return None
    cause = f"the path names the model {requested!r}, but {service.ref} serves {served[0]!r}"
    if by_flag:
        cause += f" ({models.NAME_FLAG}), so its model server responds with 404"
    else:  # Triton, TorchServe and MLServer also read names from the model's files
        cause += (
            ", so its model server responds with 404 unless its own files or code add that name"
        )
    if found[0] not in request.path:
        return Hint(cause, f"correct the rewrite that produces the path {found[0]}")
    corrected = found[0].removesuffix(found["name"]) + served[0]
    return Hint(cause, f"use the path {request.path.replace(found[0], corrected, 1)}")
