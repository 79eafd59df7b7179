"""Recognize the model servers of KServe's own runtimes, whose responses `probe` can judge."""

import re

from ingressctl.api.containers import get_flag
from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.refs import Raw
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.interface import StockServer
from ingressctl.sources.kserve.common import models, servers
from ingressctl.sources.kserve.inferenceservice.errors import ComponentError
from ingressctl.sources.kserve.inferenceservice.podspec import predictor_pod
from ingressctl.sources.kserve.inferenceservice.workloads import canaries

_NAMED_BY_SPEC = re.compile(
    r"\b((autogluon|huggingface|lgb|ml|paddle|pmml|predictive|sklearn|vllm|xgb)server"
    r"|tensorflow[-/]serving|vllm-openai)($|[:@])"
)
"""The images and runtimes that are given their model's name, and never predict for a GET."""
_NAMED_BY_FILES = re.compile(r"\b(tritonserver|torchserve(-kfs)?)($|[:@])")
_LITERAL_NAME = re.compile(r"[\w./-]+")


def find(obj: Raw, reader: Reader) -> StockServer | None:
    """Return the server of a service's predictor, if it is known and all canaries have it too."""
    service = inferenceservices.parse_lenient(obj)
    if service is None:
        return None
    spec, reader = get_mapping(obj, "spec"), reader.assuming_ready()
    predictor = predictor_pod.normalize(get_mapping(spec, "predictor"))
    recorded = inferenceservices.get_recorded_runtime(service.status, service.ref.namespace)
    try:
        stable = predictor_pod.select_runtime(predictor, service, reader=reader, serving=recorded)
        others = [
            canaries.select_runtime(get_mapping(item, "predictor"), stable, service, reader=reader)
            for item in list_items(spec, "canary")
        ]
    except ComponentError:
        return None
    if recorded and stable.choice and stable.choice.serves.ref.name != recorded.name:
        return None  # the runtime in use cannot be read
    found = {_identify(obj, variant, reader) for variant in (stable, *others)}
    return found.pop() if len(found) == 1 else None


def _identify(
    obj: Raw, predictor: predictor_pod.ResolvedPredictor, reader: Reader
) -> StockServer | None:
    if predictor.choice is None:
        return None
    runtime, spec = predictor.choice.serves, predictor.written
    model = {**spec["model"], "runtime": runtime.ref.name}
    server, *sidecars = servers.list_containers(obj, {**spec, "model": model}, reader.snapshot)
    if sidecars or model.get("command"):  # another program may receive the requests
        return None
    identity = get_text(server, "image") or runtime.ref.name
    has_v1 = not runtime.protocols or "v1" in runtime.protocols
    if _NAMED_BY_FILES.search(identity):
        return StockServer("", has_v1)
    if not _NAMED_BY_SPEC.search(identity):
        return None
    name = models.resolve_name(obj)
    by_flag = get_flag(server, "model_name", "served[-_]model[-_]name")
    served = by_flag or models.get_name_from_env(server) or obj["metadata"]["name"]
    is_known = served == name and _LITERAL_NAME.fullmatch(name) and not models.is_multi_model(spec)
    return StockServer(name if is_known else "", has_v1)
