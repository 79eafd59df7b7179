"""Find the project file that applies to a command.

With a baseline of files, the baseline's version applies, so that a change cannot loosen its own
check. For the same reason the file cannot name the baseline.
"""

from __future__ import annotations

import os.path
from pathlib import Path, PurePosixPath

from ingressctl.api.records import replace
from ingressctl.cli import options
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import controller_setup, git_base, project_file
from ingressctl.cli.inputs.controller_setup import Layer
from ingressctl.cli.inputs.git_repository import Commit
from ingressctl.cli.inputs.project_file import NAME, Project
from ingressctl.cli.inputs.repository import trees
from ingressctl.cli.output.console import Printer


def find_directory(inputs: options.InputFlags, against: str) -> str:
    """Return the root of the input's repository, or the folder compared with a directory."""
    name = next(iter(inputs.filename), inputs.kustomize) or "."
    path = os.path.abspath(name)
    is_folder = os.path.isdir(path)
    if os.path.isdir(against) and is_folder and name != ".":
        has_own_file = any(os.path.isfile(os.path.join(item, NAME)) for item in (path, against))
        if has_own_file:
            return path
    if root := trees.find_git_root(path):
        return root
    has_file = is_folder and os.path.isfile(os.path.join(path, NAME))
    return path if has_file else str(Path.cwd())


def load(
    directory: str, against: str, printer: Printer, *, has_input: bool, has_templates: bool
) -> Project:
    """Return the settings, with paths relative to the working directory. Raises CommandError.

    `has_input` and `has_templates` mean that the command line has -f or -k, and --templates.
    """
    current = project = _read_file(os.path.join(directory, NAME), has_templates)
    if against not in ("", "none", "cluster"):
        project = _read_baseline(against, directory, printer, has_templates)
        is_commit = against.startswith(git_base.PREFIX)
        notice = "differs from the baseline's, and applies once merged"
        # A dump has no project file, and nor has the commit before the one that adds it.
        if project is None and current and not (is_commit and has_input):
            project = _describe_controller(current)
            if not is_commit:
                notice = "is not in the baseline, so its roots, ignores and templates do not apply"
        if current is not None and project != current:
            _require_roots(current, directory)
            printer.info(f"notice: {NAME} {notice}")
    return _locate(project, directory) if project else Project()


def to_layer(project: Project) -> Layer:
    """Return the controller's settings under the field names of the flag groups."""
    return Layer(NAME, {key.replace("-", "_"): value for key, value in project.controller.items()})


def fill_inputs(inputs: options.InputFlags, project: Project) -> options.InputFlags:
    """Return the input flags with the project's roots and its permission to download charts."""
    enable_helm = inputs.enable_helm or project.enable_helm
    return replace(inputs, root=inputs.root or list(project.roots), enable_helm=enable_helm)


def _locate(project: Project, directory: str) -> Project:
    controller = dict(project.controller)
    if templates := controller.get("templates"):
        controller["templates"] = os.path.relpath(os.path.join(directory, templates))
    roots = tuple(os.path.relpath(os.path.join(directory, name)) for name in project.roots)
    return replace(project, controller=controller, roots=roots)


def _read_file(path: str, has_templates: bool) -> Project | None:
    if not os.path.isfile(path):
        return None
    name = os.path.relpath(path)
    if os.path.islink(path):
        raise CommandError.of("is a symbolic link", "replace it with the file itself", name)
    with Path(path).open("rb") as stream:
        return _parse(stream.read(project_file.MAX_BYTES + 1), name, has_templates)


def _parse(data: bytes, name: str, has_templates: bool) -> Project:
    """Parse a project file, and validate the controller's flags in it. Raises CommandError.

    Invalid flags would otherwise fail only after the merge.
    """
    project = project_file.parse(data, name)
    settings = dict(to_layer(project).values)
    if settings.pop("templates", "") or has_templates:
        settings.pop("provider", "")  # only the templates know their providers
    try:
        controller_setup.resolve(options.SimulationFlags(), Layer(NAME, settings))
    except CommandError as error:
        problem = error.problems[0]
        raise CommandError.of(problem.cause, problem.remedy, f"{name}: controller") from None
    return project


def _read_baseline(
    against: str, directory: str, printer: Printer, has_templates: bool
) -> Project | None:
    if not against.startswith(git_base.PREFIX):
        return _read_file(os.path.join(against, NAME), has_templates)
    if not trees.find_git_root(directory):
        return None  # reading the input reports it
    ref = against.removeprefix(git_base.PREFIX)
    commit = Commit.resolve(ref, Path(directory))
    entry = commit.find(PurePosixPath(NAME))
    if entry is None or entry.type != "blob":
        return None
    try:
        return _parse(next(commit.read([entry]))[1], f"{ref}:{NAME}", has_templates)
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
    omitted = ("templates", "provider") if project.controller.get("templates") else ()
    return Project({key: value for key, value in project.controller.items() if key not in omitted})
