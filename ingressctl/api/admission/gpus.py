"""GPU resource types allowed in a multi-node predictor."""

from collections.abc import Mapping

from ingressctl.api.formats.mappings import parse_json
from ingressctl.api.kserve.models.pods import Resources

ANNOTATION = "serving.kserve.io/gpu-resource-types"

_BASIC = frozenset({"cpu", "memory", "ephemeral-storage", "storage"})
_KNOWN = frozenset({"nvidia.com/gpu", "amd.com/gpu", "intel.com/gpu", "habana.ai/gaudi"})


def has_unknown(resources: Resources | None, annotations: Mapping[str, str] | None) -> bool:
    """Return whether a request or limit is neither a basic resource nor a known GPU."""
    if resources is None:
        return False
    allowed = _BASIC | _KNOWN | _parse_custom_types(annotations or {})
    return bool({*(resources.requests or {}), *(resources.limits or {})} - allowed)


def _parse_custom_types(annotations: Mapping[str, str]) -> frozenset[str]:
    """Return the GPU types listed in the annotation. Ignore anything but a JSON list."""
    added = parse_json(annotations.get(ANNOTATION, "[]"))
    if not isinstance(added, list):
        return frozenset()
    return frozenset(name for name in added if isinstance(name, str))
