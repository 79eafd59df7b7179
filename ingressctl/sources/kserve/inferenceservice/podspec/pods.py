"""A component's pod, and helpers for working with its containers."""

from collections.abc import Iterable, Mapping
from types import MappingProxyType
from typing import Any

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.refs import Raw
from ingressctl.api.schemas import kserve_fields
from ingressctl.core.values import Value
from ingressctl.sources.kserve.pods import names

MAIN = names.MAIN
COLLOCATED = names.COLLOCATED
ISVC_NAME = "INFERENCE_SERVICE_NAME"

RUNTIME_POD_FIELDS = (
    "nodeSelector",
    "affinity",
    "tolerations",
    "volumes",
    "imagePullSecrets",
    "schedulerName",
    "resourceClaims",
)
"""The only pod fields that KServe copies from a runtime."""


_EMPTY: Mapping[str, Any] = MappingProxyType({})


class ComponentPod(Value, frozen=True):
    """Containers, other pod fields, and the runtime's labels, annotations and server type."""

    containers: tuple[Raw, ...]
    fields: Raw = _EMPTY
    labels: Mapping[str, str] = _EMPTY
    annotations: Mapping[str, str] = _EMPTY
    server_type: str = ""

    def build_spec(self) -> dict[str, Any]:
        """Return the pod spec, pruned and with port protocols defaulted as the API server would."""
        containers = map(kserve_fields.prune_container, self.containers)
        return {
            **self.fields,
            "containers": [_default_port_protocols(item) for item in containers],
        }


def extract_pod_fields(component: Raw) -> dict[str, Any]:
    """Return the pod-level fields of a component spec."""
    fields = kserve_fields.list_pod_fields()
    return {key: value for key, value in component.items() if key in fields and key != "containers"}


def get_template(workload: Raw) -> Raw:
    """Return the pod template of a Deployment or Knative Service."""
    return get_mapping(workload, "spec", "template")


def list_containers(workload: Raw) -> tuple[Raw, ...]:
    """Return the containers in a workload's pod template."""
    return tuple(list_items(get_template(workload).get("spec"), "containers"))


def find_container(containers: Iterable[Raw], name: str) -> Raw | None:
    """Return the first container with this name, or None."""
    for item in containers:
        if item.get("name") == name:
            return item
    return None


def find_exposed_container(containers: tuple[Raw, ...]) -> Raw:
    """Return the container whose ports the component's Service exposes."""
    found = find_container(containers, COLLOCATED) or find_container(containers, MAIN)
    return found or (containers[0] if containers else {})


def set_env_var(container: Raw, name: str, value: str) -> Raw:
    """Return a copy of the container with a variable replaced or appended."""
    env = list(container.get("env") or ())
    indexes = [index for index, entry in enumerate(env) if entry.get("name") == name]
    for index in indexes:
        env[index] = {"name": name, "value": value}
    if not indexes:
        env.append({"name": name, "value": value})
    return {**container, "env": env}


def _default_port_protocols(container: Raw) -> Raw:
    ports = container.get("ports")
    if not ports:
        return container
    return {**container, "ports": [{"protocol": "TCP", **port} for port in ports]}
