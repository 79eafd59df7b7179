"""Resolve a container's environment variables and command from its spec."""

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from e2e.pods.kubelet import sources

_REFERENCE = re.compile(r"\$(\$|\(([^)]*)\))")
_SUBSCRIPT = re.compile(r"metadata\.(labels|annotations)\['([^']*)'\]")
# Resources are not limited, so resourceFieldRef reports small fixed values.
_RESOURCES = {"cpu": "1", "memory": str(2**30), "ephemeral-storage": str(2**30)}


def resolve_env(
    container: Mapping[str, Any], pod: Mapping[str, Any], *, data: sources.Data, address: str
) -> dict[str, str]:
    """Resolve all variables in order, expanding references. Raises MissingSourceError."""
    env = {name: value.decode() for name, value in data.get(sources.SERVICE_LINKS, {}).items()}
    for item in container.get("envFrom", ()):
        env.update(_resolve_env_from(item, data))
    for item in container.get("env", ()):
        value = _resolve_value(item, pod, data=data, address=address)
        if value is not None:
            env[item["name"]] = expand(value, env)
    return env


def expand(text: str, known: Mapping[str, str]) -> str:
    """Replace $(NAME) for each known variable, and $$ with a dollar sign."""

    def substitute(match: re.Match[str]) -> str:
        if match[1] == "$":
            return "$"
        return known.get(match[2], match[0])

    return _REFERENCE.sub(substitute, text)


def build_command(
    container: Mapping[str, Any], entrypoint: Sequence[str], known: Mapping[str, str]
) -> list[str]:
    """Return the container's command, or else the image's, followed by the arguments."""
    argv = [*(container.get("command") or entrypoint), *container.get("args", ())]
    return [expand(arg, known) for arg in argv]


def resolve_field(path: str, pod: Mapping[str, Any], address: str) -> str:
    """Return the value of a downward API fieldRef."""
    meta, spec = pod["metadata"], pod["spec"]
    subscript = _SUBSCRIPT.fullmatch(path)
    if subscript:
        return str(meta.get(subscript[1], {}).get(subscript[2], ""))
    known: dict[str, Any] = {
        "metadata.name": meta["name"],
        "metadata.namespace": meta["namespace"],
        "metadata.uid": meta["uid"],
        "metadata.labels": _format_pairs(meta.get("labels", {})),
        "metadata.annotations": _format_pairs(meta.get("annotations", {})),
        "spec.nodeName": spec.get("nodeName", ""),
        "spec.serviceAccountName": spec.get("serviceAccountName", "default"),
        "status.podIP": address,
        "status.podIPs": address,
        "status.hostIP": pod.get("status", {}).get("hostIP", ""),
    }
    return str(known.get(path, ""))


def _format_pairs(pairs: Mapping[str, str]) -> str:
    return "\n".join(f'{key}="{value}"' for key, value in sorted(pairs.items()))


def _resolve_env_from(item: Mapping[str, Any], data: sources.Data) -> Iterator[tuple[str, str]]:
    prefix = item.get("prefix", "")
    for kind, ref_field in (("configmaps", "configMapRef"), ("secrets", "secretRef")):
        if ref_field in item:
            for key, value in data.get((kind, item[ref_field]["name"]), {}).items():
                yield prefix + key, value.decode()


def _resolve_value(
    item: Mapping[str, Any], pod: Mapping[str, Any], *, data: sources.Data, address: str
) -> str | None:
    origin = item.get("valueFrom")
    if not origin:
        return str(item.get("value", ""))
    if "fieldRef" in origin:
        return resolve_field(origin["fieldRef"]["fieldPath"], pod, address)
    if "resourceFieldRef" in origin:
        return _RESOURCES.get(origin["resourceFieldRef"]["resource"].partition(".")[2], "0")
    for kind, ref_field in (("configmaps", "configMapKeyRef"), ("secrets", "secretKeyRef")):
        if ref_field in origin:
            return _resolve_key(
                origin[ref_field], data.get((kind, origin[ref_field]["name"]), {}), kind
            )
    return None


def _resolve_key(origin: Mapping[str, Any], values: Mapping[str, bytes], kind: str) -> str | None:
    if origin["key"] in values:
        return values[origin["key"]].decode()
    if origin.get("optional"):
        return None
    raise sources.MissingSourceError(f'{kind} "{origin["name"]}" has no key "{origin["key"]}"')
