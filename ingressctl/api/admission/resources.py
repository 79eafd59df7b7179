"""Default requests and limits for custom containers.

Missing cpu and memory values come from `inferenceService.resource`. KServe ignores the values the
user did set, so its default limit can be lower than the user's request, and the API server then
rejects the Deployment.
"""

from collections.abc import Mapping
from typing import Any

from ingressctl.api.formats.mappings import omit_empty
from ingressctl.api.formats.quantities import parse_quantity
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.records import Record


class ResourceDefaults(Record):
    """Default requests and limits. `raise_limits` adjusts them to fit the user's values."""

    requests: Mapping[str, str]
    limits: Mapping[str, str]
    raise_limits: bool

    @staticmethod
    def from_config(config: Mapping[str, str], *, raise_limits: bool) -> ResourceDefaults:
        """Read the defaults from the ConfigMap's data. Raises configmaps.ConfigError."""
        configured = configmaps.parse_inference_service(config.get("inferenceService")).resource
        requests = {"cpu": configured.cpuRequest, "memory": configured.memoryRequest}
        limits = {"cpu": configured.cpuLimit, "memory": configured.memoryLimit}
        return ResourceDefaults(omit_empty(**requests), omit_empty(**limits), raise_limits)

    def apply_to(self, container: dict[str, Any]) -> None:
        """Add the missing requests and limits to the container in place."""
        if container.get("resources") is None:
            container["resources"] = {}
        resources = container["resources"]
        if not isinstance(resources, dict):
            return
        user_requests, user_limits = resources.get("requests") or {}, resources.get("limits") or {}
        if not (isinstance(user_requests, Mapping) and isinstance(user_limits, Mapping)):
            return
        requests = {**self.requests, **user_requests}
        limits = {**self.limits, **user_limits}
        if self.raise_limits:
            limits |= _clamp_defaults(limits, user_requests, user_limits, at_least=True)
            requests |= _clamp_defaults(requests, user_limits, user_requests, at_least=False)
        resources.update(omit_empty(requests=requests, limits=limits))


def _clamp_defaults(
    filled: Mapping[str, Any],
    bound: Mapping[str, Any],
    explicit: Mapping[str, Any],
    *,
    at_least: bool,
) -> dict[str, Any]:
    """Return replacements for the defaults in `filled` that conflict with `bound`."""
    adjusted: dict[str, Any] = {}
    for name in set(filled) - set(explicit):
        default, user_value = parse_quantity(filled[name]), parse_quantity(bound.get(name))
        if default is None or user_value is None:
            continue
        if (default < user_value) if at_least else (default > user_value):
            adjusted[name] = bound[name]
    return adjusted
