"""Edit a pod spec in place. Every function is idempotent."""

import hashlib
import re
from collections.abc import Iterable
from typing import Any

from ingressctl.sources.kserve.pods import names
from ingressctl.sources.kserve.pods.context import PodError

PodSpec = dict[str, Any]
Container = dict[str, Any]
EnvVar = dict[str, Any]

_MAX_NAME_LENGTH = 63


def find_named(items: Iterable[dict[str, Any]] | None, name: str) -> dict[str, Any] | None:
    """Return the container, volume or variable with this name, or None."""
    return next((item for item in items or () if item.get("name") == name), None)


def add_named(parent: dict[str, Any], field: str, item: dict[str, Any]) -> dict[str, Any]:
    """Append `item` to a list unless its name is taken, and return the item with that name."""
    existing = find_named(parent.get(field), item["name"])
    if existing is None:
        parent[field] = [*(parent.get(field) or ()), item]
    return existing or item


def list_servers(spec: PodSpec) -> list[Container]:
    """Return the containers that read the model, the main one first. Raises PodError."""
    containers = spec.get("containers")
    main = find_named(containers, names.MAIN) or find_named(containers, names.WORKER)
    if main is None:
        raise PodError(f"the model cannot be mounted: no container is named {names.MAIN}")
    collocated = find_named(containers, names.COLLOCATED)
    return [main, collocated] if collocated else [main]


def get_env(container: Container, name: str) -> str:
    """Return a variable's literal value, or "" if it has none."""
    return str((find_named(container.get("env"), name) or {}).get("value") or "")


def set_env(container: Container, variable: EnvVar) -> None:
    """Replace or append a variable."""
    existing = add_named(container, "env", variable)
    if existing is not variable:
        existing.clear()
        existing.update(variable)


def build_env(name: str, value: str) -> EnvVar:
    """Return a variable with a literal value."""
    return {"name": name, "value": value}


def build_secret_env(name: str, secret: str, key: str) -> EnvVar:
    """Return a variable that the kubelet reads from a Secret."""
    return {"name": name, "valueFrom": {"secretKeyRef": {"key": key, "name": secret}}}


def mount(
    spec: PodSpec,
    containers: Iterable[Container],
    volume: dict[str, Any],
    path: str,
    *,
    read_only: bool = False,
    sub_path: str = "",
) -> None:
    """Add a volume and mount it. An existing volume of that name is used instead.

    Raises PodError if another volume is mounted at `path`, which the API server would refuse.
    """
    name = add_named(spec, "volumes", volume)["name"]
    options = {"readOnly": read_only, "subPath": sub_path}
    for container in containers:
        mounts = container.get("volumeMounts") or ()
        taken = next(
            (str(item.get("name")) for item in mounts if item.get("mountPath") == path), None
        )
        if taken is None:
            added = {key: value for key, value in options.items() if value}
            container["volumeMounts"] = [*mounts, {"name": name, "mountPath": path, **added}]
        elif taken != name:
            raise PodError(
                f"container {container['name']} already mounts volume {taken} at {path}; "
                "use another mount path"
            )


def build_volume_name(path: str) -> str:
    """Return the name of the volume at a mount path, such as ``mnt-models``.

    A name that would be invalid is cleaned and gets a hash, as in KServe.
    """
    name = path.strip("/").replace("/", "-")
    cleaned = re.sub(r"[^a-z0-9-]", "-", name.lower()).strip("-")
    if cleaned == name and len(name) <= _MAX_NAME_LENGTH:
        return name
    digest = hashlib.sha256(name.encode()).hexdigest()[:8]
    prefix = cleaned[: _MAX_NAME_LENGTH - len(digest) - 1].rstrip("-")
    return f"{prefix}-{digest}" if prefix else digest


def set_user(container: Container, uid: int) -> None:
    """Run a container as the given user."""
    container["securityContext"] = {**(container.get("securityContext") or {}), "runAsUser": uid}
