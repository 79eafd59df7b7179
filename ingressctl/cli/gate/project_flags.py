"""Fill in the flags of `check` and `preview` from the project file.

The file is read from the baseline, so that a change cannot loosen its own check. For the same
reason it cannot name the baseline.
"""

from __future__ import annotations

import os.path
from contextlib import suppress
from dataclasses import fields
from pathlib import Path, PurePosixPath
from typing import Any, TypeVar

import typer

from ingressctl.api.records import Record, replace
from ingressctl.cli import options
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.gate import project_file
from ingressctl.cli.gate.project_file import NAME, Project
from ingressctl.cli.inputs import command_context, git_base, git_repository
from ingressctl.cli.inputs.git_repository import Commit
from ingressctl.cli.inputs.repository import trees
from ingressctl.cli.output.console import Printer

G = TypeVar("G", options.SimulationFlags, options.ProviderFlags)


class Flags(Record):
    """The flags that a project file can supply."""

    input: options.InputFlags
    reconcile: options.SimulationFlags
    provider: options.ProviderFlags
    base: options.BaselineFlags
    exit: options.ExitFlags
    prune: bool
    standing: tuple[str, ...] = ()
    """The entries of `exit.ignore` that come from the file. Most changes do not need them."""


def apply(flags: Flags, invocation: typer.Context, printer: Printer) -> Flags:
    """Return the flags, with the project's in place of the defaults. Raises CommandError."""
    directory = _find_directory(flags)
    current = _read_file(os.path.join(directory, NAME), flags)
    has_input = bool(flags.input.filename or flags.input.kustomize)
    # Without -f or -k, a project's check covers its whole repository.
    if not has_input:
        if _asks_for_cluster(flags) or not (current or _was_project(directory)):
            return flags
        flags = _select_repository(flags, directory, invocation, printer)
    # With a baseline of files, its version of the project file applies.
    against = flags.base.against
    project = current
    if against not in ("", "none", "cluster"):
        project = _read_baseline(flags, directory, printer)
        if project is None and current and not has_input:
            project = _describe_controller(current)
        if current is not None and project != current:
            _require_roots(current, directory)
            printer.info(f"notice: {NAME} differs from the baseline's, and applies once merged")
    return _merge(flags, project, directory, invocation) if project else flags


def _find_directory(flags: Flags) -> str:
    """Return the root of the input's repository, or the folder compared with a directory."""
    name = next(iter(flags.input.filename), flags.input.kustomize) or "."
    path = os.path.abspath(name)
    if os.path.isdir(flags.base.against) and os.path.isdir(path) and name != ".":
        return path
    folder = path if os.path.isdir(path) else str(Path.cwd())
    return trees.find_git_root(path) or folder


def _asks_for_cluster(flags: Flags) -> bool:
    base = flags.base
    if base.against:
        return base.against == "cluster"
    return bool(base.kubeconfig or base.context or base.cluster or flags.reconcile.set)


def _was_project(directory: str) -> bool:
    """Return whether the default branch has the file, so that deleting it disables nothing."""
    with suppress(CommandError):
        if trees.find_git_root(directory) and (ref := git_repository.find_base(Path(directory))):
            return Commit.resolve(ref, Path(directory)).find(PurePosixPath(NAME)) is not None
    return False


def _select_repository(
    flags: Flags, directory: str, invocation: typer.Context, printer: Printer
) -> Flags:
    """Return the flags of the gate: the whole repository against its default branch."""
    against = flags.base.against or _choose_baseline(directory, printer)
    fail_on = flags.exit.fail_on if _is_given("fail_on", invocation) else "warning"
    return replace(
        flags,
        input=replace(flags.input, filename=[os.path.relpath(directory)], recursive=True),
        base=replace(flags.base, against=against),
        exit=replace(flags.exit, fail_on=fail_on),
        prune=flags.prune or against != "none",
    )


def _choose_baseline(directory: str, printer: Printer) -> str:
    if not (trees.find_git_root(directory) and git_repository.has_commits(Path(directory))):
        return "none"
    if not (ref := git_repository.find_base(Path(directory))):
        raise CommandError.of(
            "cannot find where this branch left origin/HEAD, main or master",
            "fetch the default branch with its history, or pass --against git:REF",
        )
    printer.info(f"notice: comparing with {ref}; pass --against for another baseline")
    return git_base.PREFIX + ref


def _read_file(path: str, flags: Flags) -> Project | None:
    if not os.path.isfile(path):
        return None
    name = os.path.relpath(path)
    if os.path.islink(path):
        raise CommandError.of("is a symbolic link", "replace it with the file itself", name)
    with Path(path).open("rb") as stream:
        return _parse(stream.read(project_file.MAX_BYTES + 1), name, flags)


def _parse(data: bytes, name: str, flags: Flags) -> Project:
    """Parse a project file, and validate the controller's flags in it. Raises CommandError.

    Invalid flags would otherwise fail only after the merge.
    """
    project = project_file.parse(data, name)
    settings = _to_flag_fields(project)
    if settings.pop("templates", "") or flags.provider.templates:
        settings.pop("provider", "")  # only the templates know their providers
    try:
        command_context.resolve_settings(
            _fill(options.SimulationFlags(), settings), _fill(options.ProviderFlags(), settings)
        )
    except CommandError as error:
        problem = error.problems[0]
        raise CommandError.of(problem.cause, problem.remedy, f"{name}: controller") from None
    return project


def _read_baseline(flags: Flags, directory: str, printer: Printer) -> Project | None:
    against = flags.base.against
    if not against.startswith(git_base.PREFIX):
        return _read_file(os.path.join(against, NAME), flags)
    if not trees.find_git_root(directory):
        return None  # reading the input reports it
    ref = against.removeprefix(git_base.PREFIX)
    commit = Commit.resolve(ref, Path(directory))
    entry = commit.find(PurePosixPath(NAME))
    if entry is None or entry.type != "blob":
        return None
    try:
        return _parse(next(commit.read([entry]))[1], f"{ref}:{NAME}", flags)
    except CommandError as error:  # the change that repairs it must be able to pass
        problem = error.problems[0]
        printer.warn(f"warning: {problem.where}: {problem.cause}; the file is not used")
        return None


def _require_roots(project: Project, directory: str) -> None:
    """Refuse a misspelled root before it is merged, because nothing in it would be checked."""
    for name in project.roots:
        if not os.path.exists(os.path.join(directory, name)):
            raise CommandError.of(f"{name!r} does not exist", "correct the path", f"{NAME}: roots")


def _describe_controller(project: Project) -> Project:
    """Return the settings of a new file that neither hide a finding nor run or fetch anything."""
    return Project({key: value for key, value in project.controller.items() if key != "templates"})


def _merge(flags: Flags, project: Project, directory: str, invocation: typer.Context) -> Flags:
    settings = _to_flag_fields(project)
    if templates := settings.get("templates"):
        settings["templates"] = os.path.relpath(os.path.join(directory, templates))
    settings = {key: value for key, value in settings.items() if not _is_given(key, invocation)}
    roots = [os.path.relpath(os.path.join(directory, name)) for name in project.roots]
    enable_helm = flags.input.enable_helm or project.enable_helm
    return replace(
        flags,
        input=replace(flags.input, root=flags.input.root or roots, enable_helm=enable_helm),
        reconcile=_fill(flags.reconcile, settings),
        provider=_fill(flags.provider, settings),
        exit=replace(flags.exit, ignore=[*flags.exit.ignore, *project.ignore]),
        standing=project.ignore,
    )


def _to_flag_fields(project: Project) -> dict[str, Any]:
    """Return the controller's settings under the field names of the flag groups."""
    return {key.replace("-", "_"): value for key, value in project.controller.items()}


def _fill(group: G, settings: dict[str, Any]) -> G:
    names = {item.name for item in fields(group)}
    return replace(group, **{key: value for key, value in settings.items() if key in names})


def _is_given(name: str, invocation: typer.Context) -> bool:
    """Return whether a flag is on the command line or in the environment."""
    source = invocation.get_parameter_source(name)
    return source is not None and source.name != "DEFAULT"
