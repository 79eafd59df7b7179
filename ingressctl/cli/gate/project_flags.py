"""Fill in the flags of `check` and `preview` from the project file."""

import os.path
from contextlib import suppress
from pathlib import Path

import msgspec

from ingressctl.api.records import Record, replace
from ingressctl.cli import options
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import git_base, git_repository, project_lookup
from ingressctl.cli.inputs.project_file import NAME, Project
from ingressctl.cli.inputs.repository import trees
from ingressctl.cli.output.console import Printer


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
    project: Project = msgspec.field(default_factory=Project)


def apply(flags: Flags, printer: Printer) -> Flags:
    """Return the flags, with the project's in place of the defaults. Raises CommandError."""
    inputs, base = project_lookup.fill_baseline(flags.input, flags.base)
    flags = replace(flags, input=inputs, base=base)
    has_input = flags.input.has_files
    if has_input or _asks_for_cluster(flags):
        directory = project_lookup.find_directory(flags.input, flags.base.against)
    else:
        # Without -f or -k, the check covers the whole folder of the project file. The default
        # branch's file counts too, so that deleting it disables nothing.
        ref = _find_default_branch()
        against = flags.base.against or (ref and git_base.PREFIX + ref)
        directory = project_lookup.find_directory(flags.input, against)
        has_file = os.path.isfile(os.path.join(directory, NAME))
        if has_file or (ref and project_lookup.is_committed(directory, ref)):
            flags = _select_repository(flags, directory, printer)
    project_lookup.report_unused(flags.input, directory, printer)
    project = project_lookup.load(
        directory,
        flags.base.against,
        printer,
        has_input=has_input,
        has_templates=bool(flags.provider.templates),
    )
    if not flags.input.has_files:  # the rest concerns only the files
        return replace(flags, project=project)
    return replace(
        flags,
        input=project_lookup.fill_inputs(flags.input, project),
        exit=replace(flags.exit, ignore=[*flags.exit.ignore, *project.ignore]),
        standing=project.ignore,
        project=project,
    )


def _asks_for_cluster(flags: Flags) -> bool:
    base = flags.base
    if base.against:
        return base.against == "cluster"
    return base.names_cluster or bool(flags.reconcile.set)


def _find_default_branch() -> str:
    """Return the commit at which the working directory's branch left the default one, or ""."""
    with suppress(CommandError):
        if trees.find_git_root(str(Path.cwd())):
            return git_repository.find_base(Path.cwd())
    return ""


def _select_repository(flags: Flags, directory: str, printer: Printer) -> Flags:
    """Return the flags of the gate: the whole project against its default branch."""
    against = flags.base.against or _choose_baseline(directory, printer)
    return replace(
        flags,
        input=replace(flags.input, filename=[os.path.relpath(directory)], recursive=True),
        base=replace(flags.base, against=against),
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
