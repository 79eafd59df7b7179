"""Select the fields of an LLMInferenceService from which KServe builds each sort of its pods.

The pods themselves are not predicted. Only the fields that are known not to reach them are listed,
so an unknown field counts as a restart.
"""

from collections.abc import Mapping
from typing import Any

from ingressctl.api.formats import quantities
from ingressctl.api.formats.mappings import get_mapping, omit_keys
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.llm_service import groups, merging

_SIZE = ("replicas", "scaling", "rolloutStrategy")
_SHARED = ("model", "storageInitializer", "tracing")
"""The fields of the spec that reach the prefill pods too."""
_COPIED_PREFIXES = (
    "k8s.v1.cni.cncf.io",
    "kueue.x-k8s.io",
    "prometheus.io",
    "internal.serving.kserve.io/localmodel",
)
"""KServe copies these labels and annotations of the service to its model's pods."""
_DEFAULTS = (("protocol", "TCP"), ("readOnly", False))
_EMPTY: tuple[object, ...] = (None, "", [], {})


def describe(obj: Raw, reader: Reader) -> Mapping[str, object]:
    """Return a value for each sort of pod that a service runs. A new value replaces those pods."""
    if groups.is_stopped(obj):
        return {}
    spec = merging.merge_all_fields(obj, reader)
    model = omit_keys(get_mapping(spec, "model"), "criticality")
    shared = {key: spec.get(key) for key in _SHARED}
    shared["model"] = {**model, "name": model.get("name") or ref_of(obj).name}
    for part in ("labels", "annotations"):
        given = get_mapping(obj, "metadata", part)
        shared[part] = {key: given[key] for key in given if key.startswith(_COPIED_PREFIXES)}
    own = omit_keys(spec, *_SIZE, *_SHARED, "baseRefs", "prefill", "router")
    pods: dict[str, object] = {"model": (shared, own, "prefill" in spec)}
    if "prefill" in spec:
        pods["prefill"] = shared, omit_keys(get_mapping(spec, "prefill"), *_SIZE)
    scheduler = get_mapping(spec, "router").get("scheduler")
    if scheduler is not None and "ref" not in get_mapping(scheduler, "pool"):
        pods["endpoint picker"] = omit_keys(get_mapping(scheduler), *_SIZE, "pool")
    return {role: _normalize(fields) for role, fields in pods.items()}


def _normalize(value: Any, field: str = "") -> Any:
    """Undo what a cluster does to a manifest: it adds or drops defaults and rewrites quantities."""
    if isinstance(value, list | tuple):
        return [_normalize(item) for item in value]
    if not isinstance(value, Mapping):
        return value
    if field in ("limits", "requests"):
        return {key: quantities.parse_quantity(amount) for key, amount in value.items()}
    items = ((key, _normalize(item, key)) for key, item in value.items())
    return {key: item for key, item in items if item not in _EMPTY and (key, item) not in _DEFAULTS}
