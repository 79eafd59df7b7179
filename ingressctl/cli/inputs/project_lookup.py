"""Find the project file that applies to a command.

With a baseline of files, the baseline's version applies, so that a change cannot loosen its own
check. For the same reason, a commit can set the key `against` only once it is merged.
"""

import os.path
from pathlib import Path, PurePosixPath

from ingressctl.api.records import replace
from ingressctl.cli import options
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import controller_setup, git_base, git_repository, project_file
from ingressctl.cli.inputs.controller_setup import Layer
from ingressctl.cli.inputs.git_repository import Commit, Entry
from ingressctl.cli.inputs.project_file import NAME, Project
from ingressctl.cli.inputs.repository import trees
from ingressctl.cli.output.console import Printer, SilentPrinter


def find_directory(inputs: options.InputFlags, against: str) -> str:
    """Return the nearest folder, at or above the first input, that has a project file.

    With a commit as the baseline, the commit's files decide, so that a change cannot select other
    settings by adding or deleting one. Without any file, return the root of the repository.
    """
    first_input = _get_first_input(inputs)
    path = os.path.abspath(first_input)
    if _is_copy_of_project(first_input, against):
        return path
    git_root = trees.find_git_root(path)
    top = git_root or str(Path.cwd())
    candidates = _list_folders(path, top)
    is_below_root = bool(git_root) and path != git_root  # the root is its own only candidate
    if is_below_root and against.startswith(git_base.PREFIX):
        commit = Commit.resolve(against.removeprefix(git_base.PREFIX), Path(git_root))
        for folder in candidates:
            if _find_entry(commit, folder):
                return folder
    return next(filter(has_file, candidates), top)


def _is_copy_of_project(first_input: str, against: str) -> bool:
    """Return whether the input is a folder that is compared with the root folder of a project.

    The paths in the baseline's project file are then relative to the input, even if the change
    deletes the file. "." does not count: it also stands for a command without input, which may run
    in any subfolder of the project.
    """
    if first_input == "." or not os.path.isdir(first_input):
        return False
    return os.path.isdir(against) and has_file(against)


def is_committed(directory: str, ref: str) -> bool:
    """Return whether a commit has a project file in a folder. Raises CommandError."""
    commit = Commit.resolve(ref, Path(trees.find_git_root(directory)))
    return _find_entry(commit, directory) is not None


def fill_baseline(
    inputs: options.InputFlags, base: options.BaselineFlags
) -> tuple[options.InputFlags, options.BaselineFlags]:
    """Return the flags with the baseline that the project names. Raises CommandError.

    Without -f or -k, the input is then the project's folder. Flags that select a baseline or a
    cluster take precedence.
    """
    if base.against or base.names_cluster:
        return inputs, base
    directory = find_directory(inputs, "")
    project = _read_file(os.path.join(directory, NAME), has_templates=True)
    if not (project and project.against):
        return inputs, base
    path = os.path.normpath(os.path.join(directory, project.against))
    if _is_in_other_folder(inputs, directory, path) or _is_unmerged(project.against, directory):
        return inputs, base
    if not os.path.exists(path):
        cause = f"{project.against!r} does not exist"
        raise CommandError.of(cause, "name a file or a folder", f"{NAME}: against")
    against = os.path.relpath(path)
    if against in ("none", "cluster") or against.startswith(git_base.PREFIX):
        against = f"./{against}"
    if not inputs.has_files:
        inputs = replace(inputs, filename=[os.path.relpath(directory)])
    return inputs, replace(base, against=against)


def _is_in_other_folder(inputs: options.InputFlags, directory: str, baseline: str) -> bool:
    """Return whether the first input is in a subfolder that the baseline does not describe."""
    path = Path(os.path.abspath(_get_first_input(inputs)))
    folder = path if path.is_dir() else path.parent
    return folder != Path(directory) and not folder.is_relative_to(baseline)


def _get_first_input(inputs: options.InputFlags) -> str:
    return next(iter(inputs.filename), inputs.kustomize) or "."


def _is_unmerged(against: str, directory: str) -> bool:
    """Return whether the project file is committed, but the default branch lacks this baseline."""
    root = trees.find_git_root(directory)
    if not (root and git_repository.has_commits(Path(root)) and is_committed(directory, "HEAD")):
        return False
    ref = git_repository.find_base(Path(root))
    if not ref:
        return True
    merged = _read_baseline(git_base.PREFIX + ref, directory, SilentPrinter(), has_templates=True)
    return merged is None or merged.against != against


def report_unused(inputs: options.InputFlags, directory: str, printer: Printer) -> None:
    """Name the other project files among the inputs, since a command uses only one."""
    folders: set[str] = set()
    for path in map(os.path.abspath, filter(None, (*inputs.filename, inputs.kustomize))):
        folders.update(_list_folders(path, directory))
        for folder, children, names in os.walk(path) if inputs.recursive else ():
            children[:] = (child for child in children if child != ".git")
            if NAME in names:
                folders.add(folder)
    for folder in sorted(filter(has_file, folders - {directory})):
        printer.info(
            f"notice: {os.path.relpath(os.path.join(folder, NAME))} is not used; the project "
            "file is the one nearest to the first input, and in the baseline if that is a commit"
        )


def _list_folders(path: str, top: str) -> list[str]:
    """Return the folder of a path, and then its parents as far as they are within `top`."""
    start = Path(path).parent if os.path.isfile(path) else Path(path)
    return [str(start), *(str(item) for item in start.parents if item.is_relative_to(top))]


def has_file(folder: str) -> bool:
    """Return whether a folder has a project file."""
    return os.path.isfile(os.path.join(folder, NAME))


def _find_entry(commit: Commit, folder: str) -> Entry | None:
    relative = os.path.relpath(os.path.join(folder, NAME), trees.find_git_root(folder))
    entry = commit.find(PurePosixPath(relative))
    return entry if entry and entry.type == "blob" else None


def load(
    directory: str, against: str, printer: Printer, *, has_input: bool, has_templates: bool
) -> Project:
    """Return the settings, with paths relative to the working directory. Raises CommandError.

    `has_input` and `has_templates` mean that the command line has -f or -k, and --templates.
    """
    current = _read_file(os.path.join(directory, NAME), has_templates)
    if against in ("", "none", "cluster"):
        return _locate(current, directory)
    baseline = _read_baseline(against, directory, printer, has_templates)
    if current is None:
        return _locate(baseline, directory)

    project, notice = baseline, "differs from the baseline's, and applies once merged"
    if baseline is None and not against.startswith(git_base.PREFIX):
        # A dump never has a project file, but the prediction needs to know the controller.
        project = _strip_unsafe_settings(current)
        notice = "is not in the baseline, so its roots, ignores and templates do not apply"
    elif baseline is None and not has_input:
        # The change adds the file, and a command without flags has no other settings.
        project = _strip_unsafe_settings(current)
    if project != current:
        _require_roots(current, directory)
        printer.info(f"notice: {NAME} {notice}")
    return _locate(project, directory)


def to_layer(project: Project) -> Layer:
    """Return the controller's settings under the field names of the flag groups."""
    return Layer(NAME, {key.replace("-", "_"): value for key, value in project.controller.items()})


def fill_inputs(inputs: options.InputFlags, project: Project) -> options.InputFlags:
    """Return the input flags with the project's roots and its permission to download charts."""
    enable_helm = inputs.enable_helm or project.enable_helm
    return replace(inputs, root=inputs.root or list(project.roots), enable_helm=enable_helm)


def _locate(project: Project | None, directory: str) -> Project:
    """Convert the paths in a project file to paths from the working directory."""
    if project is None:
        return Project()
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
    if not (root := trees.find_git_root(directory)):
        return None  # reading the input reports it
    ref = against.removeprefix(git_base.PREFIX)
    commit = Commit.resolve(ref, Path(root))
    if (entry := _find_entry(commit, directory)) is None:
        return None
    try:
        return _parse(next(commit.read([entry]))[1], f"{ref}:{entry.path}", has_templates)
    except CommandError as error:  # the change that repairs it must be able to pass
        problem = error.problems[0]
        printer.warn(f"warning: {problem.where}: {problem.cause}; the file is not used")
        return None


def _require_roots(project: Project, directory: str) -> None:
    """Refuse a misspelled root before it is merged, because nothing in it would be checked."""
    for name in project.roots:
        if not os.path.exists(os.path.join(directory, name)):
            raise CommandError.of(f"{name!r} does not exist", "correct the path", f"{NAME}: roots")


def _strip_unsafe_settings(project: Project) -> Project:
    """Keep the settings of an unreviewed file that cannot hide a finding, or run or fetch code."""
    omitted = ("templates", "provider") if project.controller.get("templates") else ()
    controller = {key: value for key, value in project.controller.items() if key not in omitted}
    return Project(controller, against=project.against)  # only `fill_baseline` applies that
