"""Combine a service with its presets and baseRefs, as KServe does before it builds anything."""

from collections.abc import Iterator
from functools import cache, reduce
from typing import Any

from ingressctl.api.formats.go.gotemplate import Value as TemplateValue
from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.kserve import llm_services, releases
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.releases import Feature, Release
from ingressctl.api.refs import Raw, Ref, annotations_of, labels_of, ref_of
from ingressctl.core.kinds import LLM_CONFIG
from ingressctl.core.missing_objects import presence
from ingressctl.core.snapshot import Reader
from ingressctl.core.values import Value
from ingressctl.sources.kserve.common import release_gaps
from ingressctl.sources.kserve.llm_service import presets, spec
from ingressctl.sources.kserve.llm_service.errors import PredictionError
from ingressctl.sources.kserve.llm_service.templates import Expander

_DEFAULT_GATEWAY = "kserve/kserve-ingress-gateway"
_MERGE_KEYS = {
    **dict.fromkeys(("containers", "initContainers", "env", "volumes"), "name"),
    "ports": "containerPort",
    "volumeMounts": "mountPath",
}
"""The lists that a strategic merge combines by item. All others are replaced."""
_CONDITION = "PresetsCombined"


class MergedService(Value, frozen=True):
    """A service's effective routing fields. `assumed` lists the presets that were not found."""

    ref: Ref
    spec: Raw
    ingress: configmaps.IngressConfig
    assumed: tuple[str, ...]
    release: Release
    """The release of KServe's controller, which reconciles the service in every set-up."""

    def has(self, feature: Feature) -> bool:
        """Return whether that controller has a feature."""
        return feature not in self.release.lacking

    @property
    def router(self) -> Raw:
        """The field ``spec.router``, in which an empty mapping asks for the default."""
        return get_mapping(self.spec, "router")

    @property
    def models(self) -> tuple[str, ...]:
        """The name of the model, followed by those of its adapters."""
        return (self.spec["model"]["name"], *spec.list_adapters(self.spec))

    @property
    def model_header(self) -> str:
        """The request header that selects a model."""
        return self.ingress.modelBasedRoutingHeaderName or llm_services.DEFAULT_MODEL_HEADER

    @property
    def pool_ref(self) -> str:
        """The name of the user's own InferencePool, or ""."""
        return str(get_mapping(self.router, "scheduler", "pool", "ref").get("name", ""))

    @property
    def has_managed_pool(self) -> bool:
        """Whether KServe creates an InferencePool and its endpoint picker."""
        return "scheduler" in self.router and not self.pool_ref


def merge(obj: Raw, reader: Reader) -> MergedService:
    """Return the service as KServe sees it. Raises PredictionError."""
    ref, own = ref_of(obj), _read(obj, reader)
    bases = [_load_base(base["name"], ref, reader) for base in own.get("baseRefs", ())]
    # This first merge only selects the presets and the model's name, and the baseRefs win it.
    requested = reduce(_merge_values, bases, own)
    model = get_mapping(requested, "model").get("name") or ref.name
    found = {name: _find_preset(name, obj, reader) for name in presets.select(requested)}
    release = releases.find(reader.settings.kserve_release)
    layers = (
        _read(config, reader) if config else _read_default(name, release)
        for name, config in found.items()
    )
    merged = reduce(_merge_values, (*layers, *bases, own, {"model": {"name": model}}))
    ingress = _load_ingress(reader)
    expander = Expander(dict(_iter_template_fields(obj, model, ingress, reader)))
    assumed = tuple(name for name, config in found.items() if config is None)
    return MergedService(ref, _expand(merged, expander), ingress, assumed, release)


def merge_all_fields(obj: Raw, reader: Reader) -> Raw:
    """Combine the whole specs, unvalidated. A baseRef that is not known is kept by its name."""
    ref, own = ref_of(obj), get_mapping(obj, "spec")
    bases = []
    for name in (get_text(base, "name") for base in list_items(own, "baseRefs")):
        config = _find_config(name, ref, reader)
        bases.append(get_mapping(config, "spec") if config else {"unknown": {name: True}})
    requested = reduce(_merge_values, bases, own)
    found = (_find_preset(name, obj, reader) for name in presets.select(requested))
    layers = (get_mapping(config, "spec") for config in found)
    merged: Raw = reduce(_merge_values, (*layers, *bases, own))
    return merged


def _read(obj: Raw, reader: Reader) -> Raw:
    fields, errors = spec.read(release_gaps.drop_unknown_fields(obj, reader))
    if errors:
        text, remedy = f"{ref_of(obj)} is invalid: {errors[0].message}", errors[0].remedy
        raise PredictionError(text, remedy, condition=_CONDITION, reason="CombineBaseError")
    return fields


@cache
def _read_default(preset: str, release: Release) -> Raw:
    return spec.read({"spec": presets.load_default(preset, release)})[0]


def _find_config(name: str, service: Ref, reader: Reader) -> Raw | None:
    for namespace in (service.namespace, reader.settings.config_namespace):
        if config := reader.get(Ref(*LLM_CONFIG, namespace, name)):
            return config
    return None


def _load_base(name: str, service: Ref, reader: Reader) -> Raw:
    if config := _find_config(name, service, reader):
        return _read(config, reader)
    system, what = reader.settings.config_namespace, f"{LLM_CONFIG[1]} {name}"
    refs = [Ref(*LLM_CONFIG, namespace, name) for namespace in (service.namespace, system)]
    if presence.is_complete(LLM_CONFIG, system, reader) or reader.settings.pruned & set(refs):
        raise PredictionError(
            f"{what} exists neither in namespace {service.namespace} nor in {system}",
            "create it, or correct its name in spec.baseRefs",
            path="spec.baseRefs",
            condition=_CONDITION,
            reason="ConfigNotFound",
        )
    remedy = "check the name, and pass that object with another -f"
    raise PredictionError(f"{what} is not in the input", remedy, path="spec.baseRefs")


def _find_preset(preset: str, obj: Raw, reader: Reader) -> Raw | None:
    """Return the LLMInferenceServiceConfig of a preset, if it exists.

    KServe pins the names of presets in the status, and a distribution may prefix them.
    """
    status = get_mapping(obj, "status")
    pinned = get_mapping(status, "annotations").get(f"serving.kserve.io/{preset}")
    used = (config.get("name") for config in list_items(status, "appliedConfigs"))
    candidates = (
        *(() if preset == presets.ROUTE else (pinned,)),
        presets.PREFIX + preset,
        *used,
    )
    matching = (
        candidate
        for candidate in candidates
        if isinstance(candidate, str) and candidate.endswith(preset)
    )
    return next(filter(None, (_find_config(name, ref_of(obj), reader) for name in matching)), None)


def _merge_values(base: Any, patch: Any, field: str = "") -> Any:
    if isinstance(base, dict) and isinstance(patch, dict):
        return base | {key: _merge_values(base.get(key), item, key) for key, item in patch.items()}
    if field in _MERGE_KEYS and _is_mapping_list(base) and _is_mapping_list(patch):
        key = _MERGE_KEYS[field]
        old, new = ({str(item.get(key)): item for item in items} for items in (base, patch))
        return list(_merge_values(old, new).values())
    return base if base is not None and patch in ("", []) else patch  # Go omits empty values


def _is_mapping_list(value: object) -> bool:
    return isinstance(value, list) and all(isinstance(item, dict) for item in value)


def _load_ingress(reader: Reader) -> configmaps.IngressConfig:
    try:
        return configmaps.parse_ingress(reader.kserve_config("ingress"), gateway_optional=True)
    except configmaps.ConfigError as error:
        raise PredictionError(str(error), f"correct the ConfigMap {configmaps.NAME}") from None


def _iter_template_fields(
    obj: Raw, model: str, ingress: configmaps.IngressConfig, reader: Reader
) -> Iterator[tuple[str, TemplateValue]]:
    ref, system = ref_of(obj), reader.settings.config_namespace
    namespace, _, gateway = (ingress.kserveIngressGateway or _DEFAULT_GATEWAY).rpartition("/")
    yield ".Spec.Model.Name", model
    yield ".ObjectMeta.Name", ref.name
    yield ".ObjectMeta.Namespace", ref.namespace
    yield ".ObjectMeta.Labels", labels_of(obj)
    yield ".ObjectMeta.Annotations", annotations_of(obj)
    yield ".GlobalConfig.SystemNamespace", system
    yield ".GlobalConfig.IngressGatewayName", gateway
    yield ".GlobalConfig.IngressGatewayNamespace", namespace or system
    yield ".GlobalConfig.EnableTLS", "true" if ingress.enableLLMInferenceServiceTLS else ""
    header = ingress.modelBasedRoutingHeaderName or llm_services.DEFAULT_MODEL_HEADER
    yield ".GlobalConfig.ModelBasedRoutingHeaderName", header


def _expand(merged: Raw, expander: Expander) -> Raw:
    """Expand the templates in the route, the gateway, the pool and the model.

    The picker's command line is left out, because its templates use values that routes do not
    depend on.
    """
    router = dict(get_mapping(merged, "router"))
    for key in router.keys() & {"route", "gateway"}:
        router[key] = expander.expand(router[key])
    if pool := get_mapping(router, "scheduler", "pool"):
        router["scheduler"] = router["scheduler"] | {"pool": expander.expand(pool)}
    return {**merged, "router": router, "model": expander.expand(merged["model"])}
