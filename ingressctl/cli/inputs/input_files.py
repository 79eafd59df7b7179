"""Read a command's files and those of its baseline, and select an environment in both."""

import os.path
from collections.abc import Callable, Iterator

from ingressctl.api import limits
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import kind_of, ref_of
from ingressctl.cli import options, suggestions
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import git_base, manifest_files
from ingressctl.cli.inputs.loaded_manifests import LoadedManifests, UnitIndex
from ingressctl.cli.inputs.repository import versions
from ingressctl.cli.output.console import Printer
from ingressctl.cli.output.progress import Progress
from ingressctl.core.kinds import ARGO_APPLICATION
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.plan.manifests import folder_filter, helm_releases
from ingressctl.plan.manifests.loader import Document
from ingressctl.plan.repository import deployers, environments, relevance
from ingressctl.plan.repository.environments import Environments
from ingressctl.plan.repository.layout import ReadSettings
from ingressctl.plan.repository.unrendered import Unrendered


class InputFiles(Record):
    """The manifests of -f or -k. `base` is set if --against names a commit or a directory."""

    current: LoadedManifests
    base: LoadedManifests | None
    environments: Environments

    def choose_environments(
        self, requested: str, printer: Printer, *, use_all: bool
    ) -> tuple[str, ...]:
        """Return the environments to use, or ("",) if there are none. Raises CommandError."""
        names = self.environments.names
        if len(meant := [name for name in names if requested in name.split("/")]) == 1:
            requested = requested if requested in names else meant[0]
        if requested and names and requested not in names:
            choices = suggestions.format_choices(requested, names)
            raise CommandError.of(f"--environment: {requested!r} is not in the input", choices)
        if requested or not names:
            return (requested if names else "",)
        if use_all:
            return names
        if names[1:]:
            others = ", ".join(names[1:])
            printer.warn(f"notice: using environment {names[0]}; pass --environment for {others}")
        return names[:1]

    def select(self, name: str, *, with_notices: bool) -> InputFiles:
        """Return the manifests of one environment."""

        def is_member(item: Unrendered) -> bool:
            """Return whether a file is reported with this environment.

            Files of all environments, or of none, are reported with the first.
            """
            names = self.environments.names
            members = [other for other in names if self.environments.has(other, item)]
            return name in members if 0 < len(members) < len(names) else with_notices

        def narrow(loaded: LoadedManifests) -> LoadedManifests:
            documents, shadowed = self.environments.select(loaded.documents, name)
            findings = [*(loaded.findings if with_notices else ()), *_report_variables(documents)]
            notices = loaded.notices if with_notices else []
            narrowed = replace(
                loaded, documents=documents, shadowed=shadowed, notices=notices, findings=findings
            )
            narrowed.installers = [
                item
                for item in loaded.unrendered
                if item.form in ("Release", "Remote")
                and (not name or self.environments.has(name, item))
            ]
            return replace(narrowed, unrendered=list(filter(is_member, loaded.unrendered)))

        return replace(self, current=narrow(self.current), base=self.base and narrow(self.base))

    def skip_unchanged(
        self, names: tuple[str, ...], report: Callable[[str], None] | None
    ) -> tuple[str, ...]:
        """Return the environments that differ from the baseline, and `report` the others.

        One always stays, because it also reports the files that belong to no environment.
        """
        if report is None or len(names) == 1:
            return names
        changed = tuple(name for name in names if not self._is_unchanged(name)) or names[:1]
        for name in names:
            if name not in changed:
                report(name)
        return changed

    def _is_unchanged(self, name: str) -> bool:
        """Return whether an environment is known to be the same as in the baseline."""
        files = self.select(name, with_notices=False)
        if files.base is None or files.base.problems or files.current.problems:
            return False
        if any(item.undefined for item in files.current.documents):
            return False
        return _list_contents(files.base) == _list_contents(files.current)


def _list_contents(loaded: LoadedManifests) -> list[object]:
    """Return all that is checked of an environment, without the files and lines it comes from."""
    documents = (*loaded.documents, *loaded.shadowed)
    unrendered = (*loaded.unrendered, *loaded.installers)
    return [
        *((item.obj, item.cluster, item.is_undeployed, item.undefined) for item in documents),
        *(
            (item.form, item.name, item.source, item.reason, item.get_contents())
            for item in unrendered
        ),
    ]


def read(
    flags: options.InputFlags,
    against: str,
    printer: Printer,
    *,
    need_files: bool,
    as_written: bool,
    may_skip: bool = False,
) -> InputFiles:
    """Read the input and, unless it is a cluster, the baseline. Raises CommandError."""
    for root in (name for name in flags.root if not os.path.exists(name)):
        printer.warn(f"warning: the root {root} does not exist, so nothing is deployed from it")
    with Progress("Reading manifests", quiet=printer.quiet):
        base: LoadedManifests | None
        if against.startswith(git_base.PREFIX):
            _validate_flags(flags, need_files=True)
            base, current = git_base.read(
                against, flags, _to_settings(flags), as_written=as_written, may_skip=may_skip
            )
        else:
            base, current = _read_both(flags, against, need_files=need_files, as_written=as_written)
        if base:
            versions.align(base, current)
    for loaded in filter(None, (current, base)):
        _add_chart_settings(loaded)
    printer.print_warnings((*current.warnings, *(base.warnings if base else ())))
    return InputFiles(
        current, base, environments.find(current.documents, base.documents if base else ())
    )


def iter_earlier(flags: options.InputFlags, against: str) -> Iterator[LoadedManifests]:
    """Yield the manifests of each commit before a Git baseline that the change may restore."""
    return git_base.iter_earlier(against, flags, _to_settings(flags))


def _read_both(
    flags: options.InputFlags, against: str, *, need_files: bool, as_written: bool
) -> tuple[LoadedManifests | None, LoadedManifests]:
    if against in ("", "none", "cluster"):
        return None, read_inputs(flags, need_files=need_files, as_written=as_written)
    _validate_flags(flags, need_files=need_files)
    # The roots are at the same place in the baseline directory as in the first input folder.
    settings, folder = _to_settings(flags), next(iter(flags.filename), ".")
    moved = (os.path.join(against, os.path.relpath(root, folder)) for root in settings.roots)
    settings = replace(settings, roots=tuple(map(os.path.abspath, moved)))
    base = manifest_files.read_base_directory(against, settings=settings, keep_problems=True)
    # The input may be an excerpt of the directory, without its deployers.
    units = replace(base.units, deployed=set(), is_directory=True)
    current = read_inputs(flags, need_files=need_files, as_written=as_written, baseline=units)
    known = units.failed | current.units.digests.keys()
    excused = {item for key in known for item in units.broken.get(key, ())}
    if problems := [item for item in base.problems if item not in excused]:
        raise CommandError(dict.fromkeys(problems))
    return base, current


def _add_chart_settings(loaded: LoadedManifests) -> None:
    """Add the Helm releases that -R has not read already."""
    referenced = ("ConfigMap", "Secret", "OCIRepository")
    maps = [item for item in loaded.documents if item.obj["kind"] in referenced]
    for item in list(loaded.documents):
        if (item.origin, ref_of(item.obj).name) in loaded.local_releases:
            continue
        if item.obj["kind"] in relevance.INSTALLER_KINDS:
            nearest = sorted(maps, key=lambda other: other.location != item.location)
            release = helm_releases.read_release(item.obj, [other.obj for other in nearest])
            loaded.add_releases(filter(None, [release]), item)
        elif kind_of(item.obj) == ARGO_APPLICATION and not item.is_in_repository:
            loaded.add_releases(deployers.list_releases(item.obj, lambda _: []), item)


def read_inputs(
    input_flags: options.InputFlags,
    *,
    need_files: bool,
    as_written: bool = False,
    baseline: UnitIndex | None = None,
) -> LoadedManifests:
    """Read the manifests from -f or -k. Raises CommandError."""
    _validate_flags(input_flags, need_files=need_files)
    return manifest_files.read(
        input_flags.filename,
        recursive=input_flags.recursive,
        kustomization=input_flags.kustomize,
        settings=_to_settings(input_flags),
        as_written=as_written,
        baseline=baseline,
    )


def _to_settings(flags: options.InputFlags) -> ReadSettings:
    """Return the settings for -R. Roots outside the input folders are left out."""
    folders = set(map(os.path.abspath, flags.filename))
    roots = map(os.path.abspath, flags.root)
    inside = (root for root in roots if root in folders or folder_filter.is_below(root, folders))
    return ReadSettings(flags.enable_helm, tuple(inside), flags.namespace)


def _validate_flags(input_flags: options.InputFlags, *, need_files: bool) -> None:
    if input_flags.filename and input_flags.kustomize:
        raise CommandError.of("-f and -k cannot be used together", "pass only one of them")
    if need_files and not input_flags.has_files:
        raise CommandError.of(
            "no input specified",
            "pass files with -f, or a kustomization with -k; in a folder with .ingressctl.yaml, "
            "such as the one that `ingressctl example` writes, neither is needed",
        )


def _report_variables(documents: list[Document]) -> Iterator[Finding]:
    for item in documents:
        for path, variable in item.undefined[: limits.MAX_FINDINGS]:
            yield Finding.of(
                codes.UNDEFINED_FLUX_VARIABLE, ref_of(item.obj), path=path, variable=variable
            )
