"""Resolve an InferenceService to the URL that a graph step calls.

The URL is the service's address plus the inference path of its protocol, or the step's own path.
KServe takes the protocol from a named runtime and ignores the service's protocolVersion. A
compatibility switch honors protocolVersion if the runtime supports it, and rejects gRPC.
"""

from collections.abc import Iterable

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.derived_names import ALIAS_SUFFIX
from ingressctl.api.kserve.inferenceservices import format_inference_paths
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.api.schemas import shapes
from ingressctl.api.switches import Switch
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import route_status
from ingressctl.sources.kserve.common import default_runtimes, models

_V2_KEYS = ("triton", "huggingface")


class TargetError(Exception):
    """A step's target cannot be resolved. `waits` means the cause may be temporary."""

    def __init__(self, reason: str, text: str, *, waits: bool) -> None:
        super().__init__(text)
        self.reason = reason
        self.waits = waits


def resolve_url(namespace: str, name: str, path: str, reader: Reader) -> str:
    """Return the service's URL, using `path` if it is not empty. Raises TargetError."""
    obj = reader.get(Ref(*inferenceservices.KIND, namespace, name))
    if obj is None:
        text = (
            f"Failed to find graph service {name}: "
            f'inferenceservices.serving.kserve.io "{name}" not found in namespace {namespace}'
        )
        raise TargetError("ServiceNotFound", text, waits=True)
    error = shapes.find_type_error(obj)
    if error is not None:
        text = f"service {name} cannot be read: {error.path}: {error.text}"
        raise TargetError("ServiceUnreadable", text, waits=True)
    if (
        "workloads" in reader.settings.write
        and reader.settings.controller.workloads.adopts_annotated_status
    ):
        # Just after KServe is removed, its address is about to be replaced by the annotated one.
        obj = route_status.decode(obj)
    address = ((obj.get("status") or {}).get("address") or {}).get("url")
    if not address:
        text = f"service {name} is not ready: it has no address yet"
        raise TargetError("ServiceNotReady", text, waits=True)
    if "workloads" not in reader.settings.write:  # KServe's routers do not move to the alias
        predictor = inferenceservices.InferenceService(obj).object_name("predictor")
        address = str(address).replace(f"//{name}{ALIAS_SUFFIX}.", f"//{predictor}.")
    return f"{str(address).rstrip('/')}{path or resolve_path(obj, reader)}"


def resolve_path(obj: Raw, reader: Reader) -> str:
    """Return the service's inference path. Raises TargetError."""
    spec = obj.get("spec") or {}
    transformer, predictor = spec.get("transformer"), spec.get("predictor") or {}
    if transformer:
        return _format_path(models.get_env_var(transformer, "PROTOCOL") or "v1", obj)
    if models.is_multi_model(predictor):
        return ""
    protocol = _resolve_protocol(obj, predictor, reader)
    if protocol.startswith("grpc") and reader.is_enabled(Switch.GRAPH_SERVICE_PROTOCOL):
        name = obj["metadata"]["name"]
        text = f"service {name} speaks {protocol}, but graph steps support only HTTP; use v1 or v2"
        raise TargetError("ProtocolNotSupported", text, waits=False)
    return _format_path(protocol, obj)


def _format_path(protocol: str, obj: Raw) -> str:
    return format_inference_paths(models.resolve_name(obj)).get(protocol, "")


def _resolve_protocol(obj: Raw, predictor: Raw, reader: Reader) -> str:
    key, model = models.find_model_spec(predictor)
    if model is None:
        return models.get_custom_protocol(predictor)
    declared = str(model.get("protocolVersion") or "")
    runtime = model.get("runtime")
    if runtime:
        supported = _get_runtime_protocols(str(runtime), obj, reader)
        if declared and declared in supported and reader.is_enabled(Switch.GRAPH_SERVICE_PROTOCOL):
            return declared
        if supported:
            return _select_http_protocol(supported, str(runtime))
    return declared or ("v2" if key in _V2_KEYS else "v1")


def _get_runtime_protocols(name: str, service: Raw, reader: Reader) -> tuple[str, ...]:
    ref = inferenceservices.find_runtime_ref(name, ref_of(service).namespace, reader.get)
    if ref is not None:
        runtime = reader.get(ref)
    elif _has_assumed_runtime(service, name, reader):
        defaults = default_runtimes.list_runtimes(reader.settings.controller.release)
        runtime = next((item for item in defaults if ref_of(item).name == name), None)
    else:
        text = f"No ServingRuntimes or ClusterServingRuntimes with the name: {name}"
        raise TargetError("RuntimeNotFound", text, waits=True)
    return tuple(get_mapping(runtime, "spec").get("protocolVersions") or ())


def _has_assumed_runtime(service: Raw, name: str, reader: Reader) -> bool:
    """Return whether a simulation has selected the runtime although the input lacks it."""
    ref = ref_of(service)
    selected = inferenceservices.get_recorded_runtime(get_mapping(service, "status"), ref.namespace)
    return reader.assumes_ready(ref) and selected is not None and selected.name == name


def _select_http_protocol(supported: Iterable[str], runtime: str) -> str:
    for protocol in supported:
        if protocol in ("v1", "v2"):
            return protocol
    text = f"the runtime {runtime} does not support a protocol compatible with Inference Graphs"
    raise TargetError("ProtocolNotSupported", text, waits=False)
