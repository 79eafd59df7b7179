"""Read the ConfigMaps, Secrets, ServiceAccount tokens and Services that a pod needs."""

import base64
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from e2e.pods import api
from e2e.pods.kubelet import service_accounts, service_links

Data = Mapping[tuple[str, str], Mapping[str, bytes]]
TOKENS = "tokens"
"""In `Data`, the resource of projected tokens, which are named by their audience."""
SERVICE_LINKS = ("services", "")
"""In `Data`, the key of the variables that describe the namespace's Services."""
NOT_FOUND = 404
# Each entry is (reference field, resource, name field).
_ENV_FROM = (("configMapRef", "configmaps", "name"), ("secretRef", "secrets", "name"))
_VALUE_FROM = (("configMapKeyRef", "configmaps", "name"), ("secretKeyRef", "secrets", "name"))
_PROJECTED = (("configMap", "configmaps", "name"), ("secret", "secrets", "name"))
_VOLUME = (("configMap", "configmaps", "name"), ("secret", "secrets", "secretName"))


class MissingSourceError(Exception):
    """A required ConfigMap, Secret or key does not exist."""


@dataclass(frozen=True, slots=True)
class _Source:
    kind: str
    name: str
    optional: bool


async def read(client: api.Client, pod: Mapping[str, Any]) -> Data:
    """Return the referenced data by resource and name. Raises MissingSourceError."""
    namespace = pod["metadata"]["namespace"]
    data: dict[tuple[str, str], Mapping[str, bytes]] = {}
    for source in _list_references(pod["spec"]):
        try:
            path = f"/api/v1/namespaces/{namespace}/{source.kind}/{source.name}"
            data[source.kind, source.name] = _decode_data(await client.get(path))
        except api.ApiError as error:
            if error.status != NOT_FOUND:
                raise
            if not source.optional:
                raise MissingSourceError(f'{source.kind} "{source.name}" not found') from None
    for audience in _list_audiences(pod["spec"]):
        token = await service_accounts.request_token(client, pod, audience)
        data[TOKENS, audience] = {"token": token.encode()}
    if pod["spec"].get("enableServiceLinks", True):
        services = await client.get(f"/api/v1/namespaces/{namespace}/services")
        links = service_links.build_variables(services["items"])
        data[SERVICE_LINKS] = {name: value.encode() for name, value in links.items()}
    return data


def _list_audiences(spec: Mapping[str, Any]) -> Iterator[str]:
    for volume in spec.get("volumes", ()):
        for entry in volume.get("projected", {}).get("sources", ()):
            if token := entry.get("serviceAccountToken"):
                yield token.get("audience", "")


def _decode_data(obj: Mapping[str, Any]) -> Mapping[str, bytes]:
    plain = obj.get("data") or {}
    if obj.get("kind") == "Secret":
        return {key: base64.b64decode(value) for key, value in plain.items()}
    binary = obj.get("binaryData") or {}
    return {
        **{key: value.encode() for key, value in plain.items()},
        **{key: base64.b64decode(value) for key, value in binary.items()},
    }


def _list_references(spec: Mapping[str, Any]) -> Iterator[_Source]:
    for container in [*spec.get("initContainers", ()), *spec["containers"]]:
        for entry in container.get("envFrom", ()):
            yield from _find_references(entry, _ENV_FROM)
        for entry in container.get("env", ()):
            yield from _find_references(entry.get("valueFrom", {}), _VALUE_FROM)
    for volume in spec.get("volumes", ()):
        yield from _find_references(volume, _VOLUME)
        for entry in volume.get("projected", {}).get("sources", ()):
            yield from _find_references(entry, _PROJECTED)


def _find_references(
    parent: Mapping[str, Any], fields: tuple[tuple[str, str, str], ...]
) -> Iterator[_Source]:
    for field, kind, name in fields:
        if field in parent:
            yield _Source(kind, parent[field][name], parent[field].get("optional", False))
