"""Give a command that edits one manifest the platform that the rest of its project installs.

`check` reads the whole project, and so finds KServe's release, its default mode and its settings.
"""

import os.path

from ingressctl.api.records import replace
from ingressctl.api.refs import kind_of, ref_of
from ingressctl.cli import options
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import input_files
from ingressctl.cli.inputs.input_files import InputFiles
from ingressctl.cli.inputs.loaded_manifests import LoadedManifests
from ingressctl.cli.output.console import Printer, SilentPrinter
from ingressctl.core.kinds import CONFIG_MAP, DEPLOYMENT


def read(flags: options.InputFlags, directory: str, printer: Printer) -> LoadedManifests:
    """Return the settings and controllers of the environment that deploys the input.

    A project that cannot be read gives none, so that another file's mistake blocks no rollback.
    """
    whole = replace(flags, filename=[os.path.relpath(directory)], recursive=True)
    try:
        files = input_files.read(whole, "none", SilentPrinter(), need_files=True, as_written=False)
    except CommandError as error:
        printer.warn(f"warning: the project's settings are not used: {error.problems[0].cause}")
        return LoadedManifests()
    if not flags.environment:
        files = _narrow_environments(files, flags.filename)
    (name,) = files.choose_environments(flags.environment, printer, use_all=False)
    project = files.select(name, with_notices=False).current
    kept = [item for item in project.documents if kind_of(item.obj) in (CONFIG_MAP, DEPLOYMENT)]
    return LoadedManifests(kept, installers=project.installers)


def add(files: InputFiles, platform: LoadedManifests | None) -> InputFiles:
    """Return the input with the platform's objects, unless it has its own version of one."""
    if platform is None:
        return files
    loaded = files.current
    own = {(kind_of(item.obj), ref_of(item.obj).name) for item in loaded.documents}
    added = (
        item for item in platform.documents if (kind_of(item.obj), ref_of(item.obj).name) not in own
    )
    documents, installers = [*loaded.documents, *added], [*loaded.installers, *platform.installers]
    return replace(files, current=replace(loaded, documents=documents, installers=installers))


def _narrow_environments(files: InputFiles, paths: list[str]) -> InputFiles:
    """Keep the environments that deploy one of the files, if there are any."""
    environments, given = files.environments, set(map(os.path.abspath, paths))
    own = [item for item in files.current.documents if os.path.abspath(item.origin.file) in given]
    names = [name for name in environments.names if any(environments.has(name, doc) for doc in own)]
    return (
        replace(files, environments=replace(environments, names=tuple(names))) if names else files
    )
