"""Read manifests from files, directories, standard input, URLs and kustomizations.

Every input has a size limit, and the errors of all inputs are reported together. Named pipes,
devices and symlink loops are rejected because reading them might never finish.
"""

from __future__ import annotations

import os.path
import shutil
import stat
import subprocess
import sys
from collections.abc import Container, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import BinaryIO

from ingressctl.cli.exit_status import CommandError, Problem
from ingressctl.cluster.client.kubeconfig.paths import list_search_paths
from ingressctl.core.results.outcome import Origin
from ingressctl.plan.manifests import folder_filter, loader
from ingressctl.plan.manifests.loader import Diagnostic, Document

SUFFIXES = (".yaml", ".yml", ".json")
YAML_LIMIT = 32 << 20
JSON_LIMIT = 512 << 20
"""Size limits in bytes. JSON gets more because whole-cluster dumps use it."""

URL_SECONDS = 15
KUSTOMIZE_SECONDS = 120
STDIN = "-"


@dataclass(slots=True)
class LoadedManifests:
    """The objects that were read, in argument order, with notices and problems."""

    documents: list[Document] = field(default_factory=list)
    notices: list[Diagnostic] = field(default_factory=list)
    problems: list[Problem] = field(default_factory=list)
    texts: dict[str, bytes] = field(default_factory=dict)
    skipped: list[str] = field(default_factory=list)
    """The files in folders that are not manifests."""

    def add_problem(self, where: str, cause: str, remedy: str) -> None:
        """Record an error for one path."""
        self.problems.append(Problem(cause, remedy, where))


def read(
    files: Iterable[str], *, recursive: bool, kustomization: str = "", optional: Container[str] = ()
) -> LoadedManifests:
    """Read all objects from these paths. Raises one CommandError with all problems.

    Paths in `optional` may be missing, or be directories without manifests.
    """
    loaded = LoadedManifests()
    for name in files:
        if name not in optional or os.path.lexists(name):
            _read_one(name, recursive, loaded, allow_empty=name in optional)
    if kustomization:
        _parse(_run_kustomize(kustomization), kustomization, loaded)
    if loaded.problems:
        raise CommandError(loaded.problems)
    loaded.notices += _report_skipped(loaded.skipped)
    return loaded


def _report_skipped(names: list[str]) -> Iterator[Diagnostic]:
    """Yield one notice for all skipped files, if there are any."""
    if not names:
        return
    count = (
        f"{len(names)} files that are not manifests"
        if names[1:]
        else "1 file that is not a manifest"
    )
    listed = ", ".join(names[:3]) + (f" and {len(names) - 3} more" if names[3:] else "")
    has_kustomization = any(name.endswith(folder_filter.KUSTOMIZATIONS) for name in names)
    remedy = "use -k to build a kustomization" if has_kustomization else ""
    yield Diagnostic(f"skipped {count}: {listed}", remedy, Origin("inputs"))


def parse_folder(files: Mapping[str, bytes], loaded: LoadedManifests, *, prefix: str = "") -> None:
    """Load the manifests among a folder's files. `prefix` precedes their names in messages."""
    tool_files = folder_filter.find_tool_files(files)
    for name, data in files.items():
        if name in tool_files:
            loaded.skipped.append(prefix + name)
        else:
            _parse(data, prefix + name, loaded, in_directory=True)


def read_base_directory(name: str) -> LoadedManifests:
    """Recursively read the directory passed to --against."""
    if not Path(name).is_dir():
        raise CommandError.of(
            f"{name!r} is not a directory", "set --against to cluster, none, git:REF or a directory"
        )
    return read([name], recursive=True)


def _read_one(name: str, recursive: bool, loaded: LoadedManifests, *, allow_empty: bool) -> None:
    try:
        if name == STDIN:
            _parse(_read_limited(sys.stdin.buffer, "standard input"), "standard input", loaded)
        elif name.startswith(("http://", "https://")):
            _parse(_download(name), name, loaded)
        elif Path(name).is_dir():
            _read_directory(Path(name), recursive, loaded, allow_empty=allow_empty)
        else:
            _parse(_read_file(Path(name)), name, loaded)
    except CommandError as failure:
        loaded.problems.extend(failure.problems)
    except OSError as error:
        loaded.add_problem(name, *_describe_os_error(error))


def _parse(data: bytes, name: str, loaded: LoadedManifests, *, in_directory: bool = False) -> None:
    if in_directory and folder_filter.is_other_json(data):
        loaded.skipped.append(name)
        return
    is_optional = folder_filter.is_optional if in_directory else None
    parsed = loader.parse(data, name, is_optional=is_optional)
    has_errors = any(item.text != loader.EMPTY_FILE_MESSAGE for item in parsed.errors)
    is_invalid = has_errors or (parsed.notices and not parsed.documents)
    if in_directory and is_invalid and not folder_filter.is_broken_manifest(data):
        loaded.skipped.append(name)
        return
    loaded.texts[name] = data
    loaded.documents.extend(parsed.documents)
    loaded.notices.extend(parsed.notices)
    for failure in parsed.errors:
        if in_directory and failure.text == loader.EMPTY_FILE_MESSAGE:
            loaded.notices.append(failure)
            continue
        where = f"{failure.origin}: {failure.path}" if failure.path else str(failure.origin)
        loaded.add_problem(where, failure.text, failure.remedy)


def _read_file(path: Path) -> bytes:
    """Read a regular file or a shell process substitution (``<(...)``)."""
    mode = path.stat().st_mode
    piped = stat.S_ISFIFO(mode) and str(path).startswith(("/dev/fd/", "/proc/self/fd/"))
    if stat.S_ISFIFO(mode) and not piped:
        raise CommandError.of(
            "is a named pipe, which could block forever",
            f"pipe it in: cat {path} | ingressctl ... -f -",
            str(path),
        )
    if not (stat.S_ISREG(mode) or piped):
        raise CommandError.of("is not a regular file", "pass a file, a directory, or -", str(path))
    with path.open("rb") as stream:
        return _read_limited(stream, str(path))


def _read_limited(stream: BinaryIO, name: str) -> bytes:
    start = stream.read(4096)
    limit = JSON_LIMIT if start.lstrip()[:1] in (b"{", b"[") else YAML_LIMIT
    data = start + stream.read(limit - len(start) + 1)
    if len(data) > limit:
        text = f"is larger than {limit >> 20} MiB, the limit for one "
        kind = "JSON file" if limit == JSON_LIMIT else "YAML file"
        convert = f", or convert it to JSON (up to {JSON_LIMIT >> 20} MiB)"
        raise CommandError.of(text + kind, f"split it{convert if limit < JSON_LIMIT else ''}", name)
    return data


def _describe_os_error(error: OSError) -> tuple[str, str]:
    """Return a message and a suggested fix for an OS error."""
    known = {
        "FileNotFoundError": ("does not exist", "check the path"),
        "PermissionError": ("permission denied", "check the file permissions"),
    }
    if type(error).__name__ in known:
        return known[type(error).__name__]
    text = error.strerror or str(error)
    if "symbolic link" in text:
        return "is a symlink loop", "remove the link"
    return f"cannot be read: {text}", "check the path"


def _read_directory(
    directory: Path, recursive: bool, loaded: LoadedManifests, *, allow_empty: bool
) -> None:
    before = len(loaded.documents), len(loaded.problems)
    files = list(_list_files(directory, recursive, (), loaded))
    contents: dict[str, bytes] = {}
    for path in files:
        try:
            contents[str(path)] = _read_file(path)
        except CommandError as failure:
            loaded.problems.extend(failure.problems)
        except OSError as error:
            loaded.add_problem(str(path), *_describe_os_error(error))
    parse_folder(contents, loaded)
    if allow_empty or before != (len(loaded.documents), len(loaded.problems)):
        return
    if files:
        remedy = "add a manifest, or check that the export succeeded"
        if not contents.keys().isdisjoint(loaded.skipped):
            remedy = (
                "use -R for subdirectories, -k for a kustomization, or helm template for a chart"
            )
        loaded.add_problem(str(directory), "none of its files contains an object", remedy)
    else:
        remedy = "add -R to read subdirectories" if not recursive else "check the path"
        loaded.add_problem(str(directory), f"has no manifests ({', '.join(SUFFIXES)})", remedy)


def _list_files(
    directory: Path,
    recursive: bool,
    ancestors: tuple[tuple[int, int], ...],
    loaded: LoadedManifests,
) -> Iterator[Path]:
    """Yield manifest files in name order, reporting symlink loops."""
    try:
        info = directory.stat()
        entries = sorted(directory.iterdir())
    except OSError as error:
        loaded.add_problem(str(directory), *_describe_os_error(error))
        return
    identity = (info.st_dev, info.st_ino)
    if identity in ancestors:
        loaded.add_problem(str(directory), "is a symlink to a parent directory", "remove the link")
        return
    for entry in entries:
        if entry.is_dir():
            if recursive:
                yield from _list_files(entry, recursive, (*ancestors, identity), loaded)
        elif entry.suffix in SUFFIXES:
            yield entry


def _download(url: str) -> bytes:
    """Fetch a URL with a timeout and a size limit."""
    import urllib.error
    import urllib.request

    try:
        with urllib.request.urlopen(url, timeout=URL_SECONDS) as response:
            return _read_limited(response, url)
    except urllib.error.HTTPError as error:
        raise CommandError.of(
            f"returned {error.code} {error.reason}", "check the URL", url
        ) from None
    except (urllib.error.URLError, TimeoutError) as error:
        reason = getattr(error, "reason", error)
        raise CommandError.of(
            f"cannot be reached: {reason}",
            "check the network, or download it and pass -f FILE",
            url,
        ) from None


def _run_kustomize(directory: str) -> bytes:
    """Build a kustomization with kustomize or kubectl."""
    program = _find_kustomize()
    try:
        result = subprocess.run(
            [*program, directory], capture_output=True, timeout=KUSTOMIZE_SECONDS, check=False
        )
    except subprocess.TimeoutExpired:
        raise CommandError.of(
            f"{' '.join(program)} took more than {KUSTOMIZE_SECONDS} s",
            "run it by hand and pipe the result to -f -",
            directory,
        ) from None
    if result.returncode:
        stderr = result.stderr.decode(errors="replace").strip().replace("\n", "; ")
        raise CommandError.of(
            f"{' '.join(program)} failed: {stderr}", "correct the kustomization", directory
        )
    return result.stdout


def _find_kustomize() -> list[str]:
    if shutil.which("kustomize"):
        return ["kustomize", "build"]
    if shutil.which("kubectl"):
        return ["kubectl", "kustomize"]
    raise CommandError.of(
        "-k needs kustomize or kubectl, and neither is on the PATH",
        "install one of them, or pass the built manifests with -f",
    )


def has_kubeconfig() -> bool:
    """Return whether a kubeconfig exists where kubectl would look for one."""
    return any(Path(path).is_file() or Path(path).is_fifo() for path in list_search_paths())
