"""Read manifests from files, directories, standard input, URLs and kustomizations.

Every input has a size limit, and the errors of all inputs are reported together. Named pipes,
devices and symlink loops are rejected because reading them might never finish.
"""

import os.path
import shlex
import stat
import sys
from collections.abc import Container, Iterable, Iterator, Mapping
from pathlib import Path
from typing import BinaryIO

from ingressctl.cli import suggestions
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import git_repository
from ingressctl.cli.inputs.loaded_manifests import LoadedManifests as LoadedManifests  # noqa: PLC0414
from ingressctl.cli.inputs.loaded_manifests import UnitIndex
from ingressctl.cli.inputs.repository import reader, rendering, trees
from ingressctl.cli.inputs.repository.trees import WorkTree
from ingressctl.cluster.client.kubeconfig.paths import list_search_paths
from ingressctl.core.results.outcome import Origin
from ingressctl.plan.manifests import folder_filter
from ingressctl.plan.manifests.loader import Diagnostic
from ingressctl.plan.repository import relevance
from ingressctl.plan.repository.layout import ReadSettings
from ingressctl.plan.repository.unrendered import Part

SUFFIXES = folder_filter.SUFFIXES
YAML_LIMIT = 32 << 20
JSON_LIMIT = 512 << 20
"""Size limits in bytes. JSON gets more because whole-cluster dumps use it."""

URL_SECONDS = 15
STDIN = "-"
DEFAULT_SETTINGS = ReadSettings()


def read(
    files: Iterable[str],
    *,
    recursive: bool,
    kustomization: str = "",
    optional: Container[str] = (),
    settings: ReadSettings = DEFAULT_SETTINGS,
    as_written: bool = False,
    baseline: UnitIndex | None = None,
    keep_problems: bool = False,
    repository: reader.Repository | None = None,
) -> LoadedManifests:
    """Read all objects from these paths. Raises one CommandError with all problems.

    Paths in `optional` may be missing, or be directories without manifests. Directories that are
    read recursively yield what they deploy, unless `as_written` is set. What was already broken in
    the `baseline` is only a warning. With `keep_problems`, the caller handles the problems.
    Pass the `repository` of the directories if it has been opened already.
    """
    names = [name for name in files if name not in optional or os.path.lexists(name)]
    folders = [name for name in names if name != STDIN and os.path.isdir(name)]
    loaded = LoadedManifests()
    contents = {name: _read_folder(Path(name), recursive, loaded) for name in folders}
    is_readable = not loaded.problems
    is_deployed = recursive and not as_written
    deployed = {}
    if is_deployed:
        deployed = (repository or _open(contents, settings, baseline)).load(baseline)
    for name in names:
        if name not in contents:
            _read_one(name, loaded)
            continue
        found = deployed.get(os.path.abspath(name)) or LoadedManifests()
        if not is_deployed:
            parse_folder(contents[name], found)
        loaded.extend(found)
        is_empty = not contents[name] or not any(map(_has_content, (found, *deployed.values())))
        # A repository may have no manifests yet, but another folder was probably passed by mistake.
        is_repository = baseline is not None or os.path.lexists(os.path.join(name, ".git"))
        may_be_empty = name in optional or (is_deployed and is_repository)
        if is_readable and is_empty and not may_be_empty:
            loaded.add_problem(str(Path(name)), *_describe_empty(contents[name], found, recursive))
    if kustomization:
        loaded.extend(rendering.render_in_place(kustomization, enable_helm=settings.enable_helm))
    if loaded.problems and not keep_problems:
        raise CommandError(dict.fromkeys(loaded.problems))
    loaded.notices = [*dict.fromkeys(loaded.notices), *loaded.report_skipped()]
    return loaded


def parse_folder(files: Mapping[str, bytes], loaded: LoadedManifests, *, prefix: str = "") -> None:
    """Load the manifests among a folder's files. `prefix` precedes their names in messages."""
    tool_files = folder_filter.find_tool_files(files)
    for name, data in files.items():
        if name in tool_files:
            loaded.skipped[prefix + name] = relevance.rank_file(data)
        else:
            loaded.add_file(data, prefix + name, in_directory=True)
    parts = {os.path.basename(name): Part(Origin(prefix + name), files[name]) for name in files}
    loaded.add_unrendered(parts)


def open_repository(
    folders: Iterable[str], settings: ReadSettings, baseline: UnitIndex
) -> reader.Repository | None:
    """Select what folders deploy, or return None if a file is unreadable. Raises CommandError."""
    loaded = LoadedManifests()
    contents = {name: _read_folder(Path(name), True, loaded) for name in folders}
    return None if loaded.problems else _open(contents, settings, baseline)


def _has_content(loaded: LoadedManifests) -> bool:
    units = loaded.units
    has_units = units.unbuilt or units.charts or units.is_complete
    return bool(loaded.documents or loaded.problems or loaded.warnings or has_units)


def _open(
    contents: Mapping[str, Mapping[str, bytes]], settings: ReadSettings, baseline: UnitIndex | None
) -> reader.Repository:
    """Read all folders together, because one may have the overlays of the bases in another."""
    known, folders = {}, {}
    for folder, files in contents.items():
        for name, data in files.items():
            path = os.path.abspath(name)
            known[path], folders[path] = data, os.path.abspath(folder)
    return reader.Repository(folders, WorkTree(contents, known), settings, baseline)


def read_base_directory(
    name: str, *, settings: ReadSettings = DEFAULT_SETTINGS, keep_problems: bool = False
) -> LoadedManifests:
    """Read the file, or recursively the directory, passed to --against."""
    if not Path(name).exists():
        raise CommandError.of(f"{name!r} is not a file or directory", _suggest_baseline(name))
    return read([name], recursive=True, settings=settings, keep_problems=keep_problems)


def _suggest_baseline(name: str) -> str:
    """Return the fix for a value of --against that does not exist."""
    if git_repository.is_revision(name, Path.cwd()):
        return f"to compare with a Git revision, write --against {shlex.quote(f'git:{name}')}"
    if similar := suggestions.find_similar(name, ("cluster", "none")):
        return f"did you mean --against {similar[0]}?"
    return "set --against to cluster, none, git:REF, a file or a directory"


def _read_one(name: str, loaded: LoadedManifests) -> None:
    try:
        if name == STDIN:
            loaded.add_file(_read_limited(sys.stdin.buffer, "standard input"), "standard input")
        elif name.startswith(("http://", "https://")):
            loaded.add_file(_download(name), name)
        else:
            loaded.add_file(_read_file(Path(name)), name)
    except CommandError as failure:
        loaded.problems.extend(failure.problems)
    except OSError as error:
        loaded.add_problem(name, *_describe_os_error(error))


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
    if isinstance(error, FileNotFoundError):
        return "does not exist", "check the path"
    if isinstance(error, PermissionError):
        return "permission denied", "check the file permissions"
    text = error.strerror or str(error)
    if "symbolic link" in text:
        return "is a symlink loop", "remove the link"
    return f"cannot be read: {text}", "check the path"


def _read_folder(directory: Path, recursive: bool, loaded: LoadedManifests) -> dict[str, bytes]:
    contents: dict[str, bytes] = {}
    root = trees.find_git_root(os.path.abspath(directory)) if recursive else ""
    for path in list(_list_files(directory, recursive, root, loaded)):
        try:
            contents[str(path)] = _read_file(path)
        except CommandError as failure:
            loaded.problems.extend(failure.problems)
        except OSError as error:
            loaded.add_problem(str(path), *_describe_os_error(error))
    return contents


def _describe_empty(
    files: Mapping[str, bytes], found: LoadedManifests, recursive: bool
) -> tuple[str, str]:
    """Return a message and a suggested fix for a directory without objects."""
    if not files:
        remedy = "check the path" if recursive else "add -R to read subdirectories"
        return f"has no manifests ({', '.join(SUFFIXES)})", remedy
    remedy = "add a manifest, or check that the export succeeded"
    notes = (
        item for item in found.notices if item.origin.file.endswith(folder_filter.KUSTOMIZATIONS)
    )
    if note := next(notes, None):
        remedy = "; ".join(filter(None, (str(note), note.remedy)))
    elif found.skipped:
        remedy = "use -R for subdirectories, -k for a kustomization, or helm template for a chart"
    return "none of its files contains an object", remedy


def _list_files(
    directory: Path,
    recursive: bool,
    root: str,
    loaded: LoadedManifests,
    chain: tuple[str, ...] = (),
) -> Iterator[Path]:
    """Yield manifest files in name order. `root` is the Git repository that links must stay in."""
    try:
        entries = sorted(directory.iterdir())
    except OSError as error:
        loaded.add_problem(str(directory), *_describe_os_error(error))
        return
    chain = (*chain, os.path.realpath(directory))
    for entry in entries:
        is_directory = os.path.isdir(entry)
        if is_directory and (entry.name == ".git" or not recursive):
            continue
        if not (is_directory or folder_filter.is_candidate(entry.name)):
            continue
        if recursive and (reason := trees.describe_bad_link(str(entry), root, chain)):
            text = "skipped a symbolic link"
            loaded.notices.append(Diagnostic(text, "", Origin(str(entry)), detail=reason))
        elif is_directory:
            yield from _list_files(entry, recursive, root, loaded, chain)
        else:
            yield entry


def _download(url: str) -> bytes:
    """Fetch a URL with a timeout and a size limit."""
    import urllib.error
    import urllib.request

    try:
        with urllib.request.urlopen(url, timeout=URL_SECONDS) as response:
            return _read_limited(response, url)
    except urllib.error.HTTPError as error:
        error.close()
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


def has_kubeconfig() -> bool:
    """Return whether a kubeconfig exists where kubectl would look for one."""
    return any(Path(path).is_file() or Path(path).is_fifo() for path in list_search_paths())
