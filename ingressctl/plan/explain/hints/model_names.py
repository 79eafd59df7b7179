"""Explain the 404 of a model server whose model has another name than the one in the path."""

from __future__ import annotations

import re
from urllib.parse import unquote

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_REVISION
from ingressctl.core.model import Service
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.source.checks import get_spec
from ingressctl.core.table import Hop, Request
from ingressctl.plan.checks import knative_services
from ingressctl.plan.explain.hints.hint import Hint
from ingressctl.plan.explain.model import Leaf
from ingressctl.sources.kserve.common import models

_MODEL_PATH = re.compile(r"/v[12]/models/(?P<name>[^/:?]+)")
"""The start of ``/v1/models/iris:predict`` or ``/v2/models/iris/infer``."""

_NAME_TEMPLATE = re.compile(r"\{\{\s*\.Name\s*\}\}")
"""The service's name in a runtime's arguments, as in ``--model_name={{.Name}}``."""


def explain(
    service: InferenceService, leaf: Leaf, request: Request, snapshot: Snapshot
) -> Hint | None:
    """Compare the path that a backend receives, after all rewrites, with its model's name."""
    last = leaf.attempts[-1].answer
    found = _MODEL_PATH.match(last.path) if isinstance(last, Hop) else None
    backend = leaf.branch.split.target if leaf.branch else None
    if found is None or not isinstance(backend, Service):
        return None
    if models.is_multi_model(get_mapping(service.raw, "spec", "predictor")):
        return None
    containers = _list_containers(backend, snapshot) or _list_specified(service, backend, snapshot)
    by_flag = [name for item in containers if (name := models.get_name_from_args(item))]
    by_variable = [name for item in containers if (name := models.get_name_from_env(item))]
    served = by_flag or by_variable or [models.resolve_name(service.raw)]
    requested = unquote(found["name"])
    if requested in served:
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


def _list_containers(backend: Service, snapshot: Snapshot) -> list[Raw]:
    """Return the containers behind a backend, or none if the snapshot lacks its workload."""
    namespace, name = backend.namespace, backend.name
    if revision := snapshot.get(Ref(*KNATIVE_REVISION, namespace, name)):
        return list_items(get_spec(revision), "containers")
    workload = knative_services.find_revision_owner(namespace, name, snapshot)
    workload = workload or snapshot.get(Ref(*DEPLOYMENT, namespace, name))
    return list_items(get_mapping(workload, "spec", "template", "spec"), "containers")


def _list_specified(service: InferenceService, backend: Service, snapshot: Snapshot) -> list[Raw]:
    """Return a backend's containers as the service and its runtime specify them."""
    component = _find_component(service, backend.name)
    _, model = models.find_model_spec(component)
    if model is None:
        return list_items(component, "containers")
    # The model's arguments follow those of the runtime, and its variables replace the runtime's.
    runtime = inferenceservices.get_runtime_spec(service.raw, model, snapshot.get)
    inherited = next(iter(list_items(runtime, "containers")), {})
    args = [_NAME_TEMPLATE.sub(service.name, str(arg)) for arg in inherited.get("args") or ()]
    return [{**model, "args": [*args, *(model.get("args") or ())]}]


def _find_component(service: InferenceService, backend: str) -> Raw:
    """Return the spec of the component or canary whose Service has this name."""
    spec = get_spec(service.raw)
    for canary, raw in zip(service.canaries, list_items(spec, "canary"), strict=False):
        if service.canary_name(canary) == backend:
            return get_mapping(raw, "predictor")
    names = (name for name, _ in service.components if service.object_name(name) == backend)
    return get_mapping(spec, next(names, service.entry))
