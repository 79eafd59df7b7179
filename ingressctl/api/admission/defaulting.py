"""Defaulting of InferenceServices.

The input is never mutated. Fields of the wrong type are left for `validate` to reject. Defaulting
is idempotent, with one exception inherited from KServe: under `--compat kserve`, two framework keys
overwrite each other on successive passes.
"""

from collections.abc import Mapping
from typing import Any

from ingressctl.api.admission import resources
from ingressctl.api.admission.implementations import KSERVE_CONTAINER
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import modes
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.inferenceservices import (
    COMPONENTS,
    FRAMEWORKS,
    MODE_ANNOTATION,
    OPTIONAL_COMPONENTS,
)
from ingressctl.api.kserve.releases import NO_FEATURES, Feature, Features
from ingressctl.api.refs import Raw
from ingressctl.api.refusals import Differs
from ingressctl.api.switches import Switch

FORMAT_ANNOTATION = "modelFormat"
MODEL_MESH = "ModelMesh"
MOUNT_PATH = "/mnt/models"

_V2_KEYS = frozenset({"triton", "onnx", "huggingface"})
_V2_FORMATS = frozenset({"triton", "vLLM"})
_CONTAINER_LISTS = ("containers", "initContainers")
_CONTAINER_KEYS = frozenset({*FRAMEWORKS, "model", "art"})

Dict = dict[str, Any]


def default(
    obj: Raw,
    *,
    config: Mapping[str, str],
    differs: Differs,
    old: Raw | None = None,
    lacking: Features = NO_FEATURES,
) -> Raw:
    """Return a copy of the InferenceService with defaults applied.

    `config` is the data of inferenceservice-config, and `old` is the stored object on update.
    Raises configmaps.ConfigError if the configuration is invalid.
    """
    service: Dict = copy_json(dict(obj))
    spec = _as_dict(service.get("spec"))
    if spec is None:
        return service
    model_mesh = _get_annotation(service, MODE_ANNOTATION) == MODEL_MESH
    _default_mode(service, old, config, differs, lacking)
    if not model_mesh:
        _default_predictor(service, spec, old, differs, lacking)
    _default_containers(spec, config, differs, predictor=not model_mesh)
    if Feature.TOKEN_AUTOMOUNT not in lacking and not _should_automount_token(config, differs):
        _disable_automount(spec)
    _write_zero_values(spec)
    return service


def add_zero_values(obj: Raw) -> Raw:
    """Return a copy of the InferenceService with only the empty values that KServe serializes."""
    service: Dict = copy_json(dict(obj))
    _write_zero_values(_as_dict(service.get("spec")) or {})
    return service


def copy_json(value: Any) -> Any:
    """Deep-copy JSON data, except for the status and managedFields, which get no defaults."""
    if isinstance(value, dict):
        return {
            key: inner if key in ("status", "managedFields") else copy_json(inner)
            for key, inner in value.items()
        }
    if isinstance(value, list):
        return [copy_json(inner) for inner in value]
    return value


def _as_dict(value: Any) -> Dict | None:
    return value if isinstance(value, dict) else None


def _as_dicts(value: Any) -> list[Dict]:
    return [item for item in value if isinstance(item, dict)] if isinstance(value, list) else []


def _get_annotation(obj: Raw, name: str) -> str:
    value = get_mapping(obj, "metadata", "annotations").get(name)
    return value if isinstance(value, str) else ""


def _annotate(service: Dict, name: str, value: str) -> None:
    metadata = service.setdefault("metadata", {})
    if not isinstance(metadata, dict):
        return
    if metadata.get("annotations") is None:
        metadata["annotations"] = {}
    if isinstance(metadata["annotations"], dict):
        metadata["annotations"][name] = value


def _default_mode(
    service: Dict, old: Raw | None, config: Mapping[str, str], differs: Differs, lacking: Features
) -> None:
    """Translate a legacy deployment mode annotation, or add a missing one.

    Knative mode gets no annotation. With the compatibility switch on, a running service keeps the
    mode recorded in its status.
    """
    current = _get_annotation(service, MODE_ANNOTATION)
    if current:
        if current in modes.NEW_BY_OLD and Feature.MODE_REWRITE not in lacking:
            _annotate(service, MODE_ANNOTATION, modes.NEW_BY_OLD[current])
        return
    mode = configmaps.parse_default_mode(config.get("deploy"))
    if differs(Switch.KEEP_DEPLOYMENT_MODE):
        recorded = (modes.read_recorded(obj.get("status")) for obj in (service, old or {}))
        mode = next(filter(None, recorded), mode)
    if mode in ("Standard", MODEL_MESH):
        _annotate(service, MODE_ANNOTATION, modes.spell(mode, lacking))


def _default_predictor(
    service: Dict, spec: Dict, old: Raw | None, differs: Differs, lacking: Features
) -> None:
    predictor = _as_dict(spec.get("predictor"))
    if predictor is None:
        return
    _drop_superseded_model(predictor, old)
    is_later_format = Feature.VLLM_RUNTIME in lacking and _get_model_format(predictor) == "vLLM"
    if not is_later_format:
        _default_model(predictor, differs)
    if Feature.FORMAT_ANNOTATION not in lacking:
        _default_format_annotation(service, predictor, old, differs)
    if differs(Switch.DEFAULT_CANARY_MODEL):
        for canary in _as_dicts(spec.get("canary")):
            _default_model(_as_dict(canary.get("predictor")) or {}, differs)


def _drop_superseded_model(predictor: Dict, old: Raw | None) -> None:
    """Drop a stored `model` that was defaulted from a framework key, if such a key is set again.

    Applying a manifest with a framework key a second time adds the key next to the stored `model`.
    """
    stored = get_mapping(old, "spec", "predictor")
    model = _as_dict(stored.get("model"))
    if model is None or model != predictor.get("model") or _find_framework_key(stored):
        return
    is_defaulted = _get_model_format(stored) in FRAMEWORKS and "runtime" not in model
    if is_defaulted and _find_framework_key(predictor):
        del predictor["model"]


def _find_framework_key(predictor: Raw) -> str:
    return next((key for key in FRAMEWORKS if isinstance(predictor.get(key), Mapping)), "")


def _default_model(predictor: Dict, differs: Differs) -> None:
    _rewrite_framework(predictor, differs)
    model = _as_dict(predictor.get("model"))
    if model is None or model.get("protocolVersion") is not None:
        return
    formats = _V2_FORMATS | {"onnx"} if differs(Switch.DEFAULT_ONNX_PROTOCOL) else _V2_FORMATS
    if _get_model_format(predictor) in formats:
        model["protocolVersion"] = "v2"


def _rewrite_framework(predictor: Dict, differs: Differs) -> None:
    """Convert the first framework key to `model`. KServe overwrites an existing `model`."""
    key = _find_framework_key(predictor)
    if not key or (
        predictor.get("model") is not None and differs(Switch.REJECT_TWO_IMPLEMENTATIONS)
    ):
        return
    model = {**predictor.pop(key), "modelFormat": {"name": key}}
    if key in _V2_KEYS and model.get("protocolVersion") is None:
        model["protocolVersion"] = "v2"
    model.pop("runtime", None)
    predictor["model"] = model


def _get_model_format(predictor: Raw) -> str:
    """Return the format named by `model` or a framework key, or "" if there is none."""
    if not isinstance(predictor.get("model"), Mapping):
        return _find_framework_key(predictor)
    name = get_mapping(predictor, "model", "modelFormat").get("name")
    return name if isinstance(name, str) else ""


def _default_format_annotation(
    service: Dict, predictor: Dict, old: Raw | None, differs: Differs
) -> None:
    """Add the `modelFormat` annotation, or update it when the format changes.

    An annotation that equals the stored object's format is assumed to come from admission rather
    than the user, so it is safe to update.
    """
    desired = _get_model_format(predictor)
    current = _get_annotation(service, FORMAT_ANNOTATION)
    if not desired or current == desired:
        return
    stale = current == _get_model_format(get_mapping(old, "spec", "predictor"))
    if not current or (stale and differs(Switch.SYNC_MODEL_FORMAT)):
        _annotate(service, FORMAT_ANNOTATION, desired)


def _default_containers(
    spec: Dict, config: Mapping[str, str], differs: Differs, *, predictor: bool
) -> None:
    """Set the name and default resources of each custom component's serving container."""
    defaults = resources.ResourceDefaults.from_config(
        config, raise_limits=differs(Switch.CONSISTENT_RESOURCE_DEFAULTS)
    )
    if predictor:
        _default_custom_predictor(_as_dict(spec.get("predictor")) or {}, defaults)
    if predictor and differs(Switch.DEFAULT_CANARY_MODEL):
        for canary in _as_dicts(spec.get("canary")):
            _default_custom_predictor(_as_dict(canary.get("predictor")) or {}, defaults)
    for name in OPTIONAL_COMPONENTS:
        component = _as_dict(spec.get(name)) or {}
        art = _as_dict(component.get("art")) if name == "explainer" else None
        containers = _as_dicts(component.get("containers"))
        for container in [art] if art is not None and not containers else containers[:1]:
            container["name"] = KSERVE_CONTAINER
            defaults.apply_to(container)


def _default_custom_predictor(predictor: Dict, defaults: resources.ResourceDefaults) -> None:
    containers = _as_dicts(predictor.get("containers"))
    if not containers or _get_model_format(predictor) or predictor.get("model") is not None:
        return
    if sum(container.get("name") == KSERVE_CONTAINER for container in containers) > 1:
        return
    if len(containers) == 1 or not containers[0].get("name"):
        containers[0]["name"] = KSERVE_CONTAINER
    defaults.apply_to(containers[0])


def _should_automount_token(config: Mapping[str, str], differs: Differs) -> bool:
    """Return whether pods mount their service account token."""
    configured = configmaps.parse_security(config.get("security")).autoMountServiceAccountToken
    return differs(Switch.DEFAULT_TOKEN_AUTOMOUNT) if configured is None else configured


def _disable_automount(spec: Dict) -> None:
    for name in COMPONENTS:
        component = _as_dict(spec.get(name))
        if component is not None and component.get("automountServiceAccountToken") is None:
            component["automountServiceAccountToken"] = False


def _write_zero_values(spec: Dict) -> None:
    """Add the values that Go serialization and CRD defaults add: name, resources, protocol."""
    canaries = (canary.get("predictor") for canary in _as_dicts(spec.get("canary")))
    components = (spec.get(name) for name in COMPONENTS)
    for component in (*components, *canaries):
        if not isinstance(component, dict):
            continue
        _write_pod_zero_values(component)
        _write_pod_zero_values(_as_dict(component.get("workerSpec")) or {})
        for key in _CONTAINER_KEYS & component.keys():
            _write_container_zero_values(_as_dict(component[key]))
        for uri in _as_dicts(component.get("storageUris")):
            if uri.get("mountPath") is None:
                uri["mountPath"] = MOUNT_PATH


def _write_pod_zero_values(pod: Dict) -> None:
    for name in _CONTAINER_LISTS:
        for container in _as_dicts(pod.get(name)):
            _write_container_zero_values(container)


def _write_container_zero_values(container: Dict | None) -> None:
    if container is None:
        return
    for key, zero in (("name", ""), ("resources", {})):
        if container.get(key) is None:
            container[key] = zero
    for port in _as_dicts(container.get("ports")):
        if port.get("protocol") is None:
            port["protocol"] = "TCP"
