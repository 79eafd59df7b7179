"""Run buildah with private storage, and push the results to the node's registry."""

import hashlib
import os
import re
import shutil
import ssl
import tempfile
from collections.abc import Callable, Iterable, Iterator, Mapping
from pathlib import Path

from e2e.bed import build_cache, ports, timing
from e2e.node import packages, registry

Context = Mapping[str, Path]
"""The files and directories of a build context, by their name in it."""


def ensure_image(
    name: str,
    containerfile: Path,
    context: Context,
    *,
    generate: Callable[[Path], object] | None = None,
    aliases: Iterable[str] = (),
) -> None:
    """Build and push an image unless its inputs are unchanged. Raises UnavailableError.

    `generate` adds further files to the context directory. `aliases` are further names.
    """
    stamp = _get_stamp_path(name)
    bases = re.findall(r"^FROM (\S+)", containerfile.read_text(), re.MULTILINE)
    base_stamps = {base: _get_stamp_path(base) for base in bases}
    digest = _compute_digest({**context, **base_stamps, "Containerfile": containerfile})
    with build_cache.lock("images"):
        if stamp.exists() and stamp.read_text() == digest:
            return
        print(f"building {name} ...", flush=True)
        with timing.measure(f"build {name}"), tempfile.TemporaryDirectory() as temporary:
            folder = Path(temporary) / "context"
            _copy_context(context, folder)
            if generate is not None:
                generate(folder)
            _build(name, containerfile, folder)
            _push(name, aliases, log=Path(temporary) / "registry.log")
        print(timing.format_span(*timing.spans[-1]), flush=True)
        stamp.parent.mkdir(parents=True, exist_ok=True)
        stamp.write_text(digest)


def _get_stamp_path(name: str) -> Path:
    """Return the file that holds the digest of the inputs from which an image was built."""
    return registry.get_cache_dir() / "inputs" / name.replace("/", "_")


def _compute_digest(context: Context) -> str:
    digest = hashlib.sha256()
    for name, source in sorted(context.items()):
        for path in _list_files(source):
            digest.update(f"{name}/{path.relative_to(source)}".encode())
            digest.update(hashlib.sha256(path.read_bytes()).digest())
    return digest.hexdigest()


def _list_files(source: Path) -> Iterator[Path]:
    for path in (source, *sorted(source.rglob("*"))):
        if path.is_file() and path.suffix != ".pyc":
            yield path


def _copy_context(context: Context, folder: Path) -> None:
    folder.mkdir()
    for name, source in context.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (shutil.copytree if source.is_dir() else shutil.copy2)(source, folder / name)


def _build(name: str, containerfile: Path, folder: Path) -> None:
    # These mounts give pip the machine's package index and CAs. They are not stored in the image.
    config = folder.with_name("pip.conf")
    index = os.environ.get("PIP_INDEX_URL")
    config.write_text(
        "[global]\ncert = /run/ca.crt\n" + (f"index-url = {index}\n" if index else "")
    )
    authorities = ssl.get_default_verify_paths().cafile or "/etc/ssl/certs/ca-certificates.crt"
    _run_buildah(
        *("build", "--isolation=chroot", "--pull-never", f"--file={containerfile}"),
        *(f"--volume={config}:/etc/pip.conf:ro", f"--volume={authorities}:/run/ca.crt:ro"),
        *(f"--tag={name}", str(folder)),
    )


def _push(name: str, aliases: Iterable[str], *, log: Path) -> None:
    (port,) = ports.allocate(1)
    server = registry.start("127.0.0.1", port, log=log)
    try:
        for tag in (name, *aliases):
            target = f"docker://127.0.0.1:{port}/{tag.partition('/')[2]}"
            _run_buildah("push", "--tls-verify=false", "--compression-level=1", name, target)
    finally:
        server.stop()
    _run_buildah("rmi", "--prune")


def _run_buildah(*args: str) -> None:
    """Run buildah in its own namespaces, so that no mount or process outlives it."""
    storage = build_cache.get_cache_dir() / "node" / "buildah"
    packages.run_tool(
        *"unshare --mount --pid --fork --kill-child --mount-proc buildah".split(),
        *(f"--root={storage}/root", f"--runroot={storage}/run", "--storage-driver=overlay"),
        *args,
    )
