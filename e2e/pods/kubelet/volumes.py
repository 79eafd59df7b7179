"""Write a pod's volumes as directories and mount them for its containers.

Containers share the host's file system. Each volume is bind-mounted in the container's mount
namespace. A missing mount path is created in an overlay on its nearest existing parent.
"""

import shlex
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from e2e.pods.kubelet import environment, service_accounts, sources
from e2e.pods.kubelet.pod_state import PodState

DEFAULT_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
ROOT = Path("/")
RESOLVER = Path("/etc/resolv.conf")


@dataclass(frozen=True, slots=True)
class Mounts:
    """A pod's volume directories by name, its ConfigMap and Secret data, and its credentials."""

    folders: Mapping[str, Path]
    data: sources.Data
    account: Path | None


def write(pod: PodState, data: sources.Data, account: Path | None) -> Mounts:
    """Write all volumes of a pod. Raises MissingSourceError."""
    folders: dict[str, Path] = {}
    for volume in pod.obj["spec"].get("volumes", ()):
        if "hostPath" in volume:
            folders[volume["name"]] = Path(volume["hostPath"]["path"])
            continue
        folder = pod.folder / "volumes" / volume["name"]
        folder.mkdir(parents=True, exist_ok=True)
        folders[volume["name"]] = folder
        parts = volume.get("projected", {}).get("sources", (volume,))
        for part in parts:
            for name, content in _list_files(part, pod, data):
                (folder / name).parent.mkdir(parents=True, exist_ok=True)
                (folder / name).write_bytes(content)
        if "secret" in volume and not (folder / "..data").is_symlink():
            (folder / "..data").symlink_to(".")  # the real kubelet's link to the current files
    return Mounts(folders, data, account)


def _list_files(
    part: Mapping[str, Any], pod: PodState, data: sources.Data
) -> Iterator[tuple[str, bytes]]:
    for field, kind, name in (
        ("configMap", "configmaps", "name"),
        ("secret", "secrets", "secretName"),
    ):
        if field in part:
            source = part[field]
            values = data.get((kind, source.get(name) or source["name"]), {})
            yield from _select_items(source, values)
    if token := part.get("serviceAccountToken"):
        yield token["path"], data[sources.TOKENS, token.get("audience", "")]["token"]
    for item in part.get("downwardAPI", {}).get("items", ()):
        address = pod.sandbox.address if pod.sandbox else ""
        value = environment.resolve_field(item["fieldRef"]["fieldPath"], pod.obj, address)
        yield item["path"], value.encode()


def _select_items(
    source: Mapping[str, Any], values: Mapping[str, bytes]
) -> Iterator[tuple[str, bytes]]:
    if "items" not in source:
        yield from values.items()
        return
    for item in source["items"]:
        if item["key"] in values:
            yield item["path"], values[item["key"]]
        elif not source.get("optional"):
            raise sources.MissingSourceError(f"volume key {item['key']} not found")


def build_script(container: Mapping[str, Any], mounts: Mounts, scratch: Path) -> str:
    """Return a shell script that mounts the volumes and execs."""
    binds = dict(_list_binds(container, mounts))
    bases = sorted({_find_base(target) for target in binds if not target.exists()})
    steps = [_build_layer(base, scratch / str(number)) for number, base in enumerate(bases)]
    if RESOLVER.parent in bases:  # a layer hides the pod's resolv.conf, which is a mount
        copy = scratch / RESOLVER.name
        copy.touch()
        steps.insert(0, shlex.join(["cp", str(RESOLVER), str(copy)]))
        binds.setdefault(RESOLVER, copy)
    for target, source in sorted(binds.items()):
        steps += _build_bind(source, target)
    setup = " && ".join(steps) or "true"
    return f'(PATH={DEFAULT_PATH}; {setup}) || exit 125\nexec "$@"'


def _list_binds(container: Mapping[str, Any], mounts: Mounts) -> Iterator[tuple[Path, Path]]:
    """Yield each mount path with its source."""
    for mount in container.get("volumeMounts", ()):
        source = mounts.folders[mount["name"]] / mount.get("subPath", "")
        if not source.exists():
            source.mkdir(parents=True)
        yield Path(mount["mountPath"]), source
    if mounts.account:
        yield service_accounts.MOUNT_PATH, mounts.account


def _find_base(target: Path) -> Path:
    return next(parent for parent in target.parents if parent.exists()).resolve()


def _build_layer(base: Path, layer: Path) -> str:
    """Return a command that makes `base` writable without changing it on the host."""
    if base == ROOT:
        return _build_root(layer)
    for part in ("upper", "work"):
        (layer / part).mkdir(parents=True, exist_ok=True)
    options = f"lowerdir={base},upperdir={layer / 'upper'},workdir={layer / 'work'}"
    layered = shlex.join(["mount", "-t", "overlay", "overlay", "-o", options, str(base)])
    # Without real root, a directory with submounts cannot be overlaid, so hide it instead.
    hidden = shlex.join(["mount", "-t", "tmpfs", "tmpfs", str(base)])
    return f"{{ {layered} 2>/dev/null || {hidden}; }}"


def _build_root(layer: Path) -> str:
    """Return a command that moves to a writable root with the host's top-level directories."""
    layer.mkdir(parents=True, exist_ok=True)
    steps = [["mount", "-t", "tmpfs", "tmpfs", layer], ["mkdir", layer / ".old"]]
    for entry in filter(Path.is_dir, ROOT.iterdir()):
        inside = layer / entry.name
        steps += [["mkdir", inside], ["mount", "--rbind", entry, inside]]
    steps.append(["pivot_root", layer, layer / ".old"])
    return " && ".join(shlex.join(map(str, step)) for step in steps)


def _build_bind(source: Path, target: Path) -> Iterator[str]:
    if source.is_dir():
        yield shlex.join(["mkdir", "-p", str(target)])
    else:
        yield shlex.join(["mkdir", "-p", str(target.parent)])
        yield f"{{ test -e {shlex.quote(str(target))} || touch {shlex.quote(str(target))}; }}"
    yield shlex.join(["mount", "--bind", str(source), str(target)])
