"""Read a command's files and those of its baseline, and select an environment in both."""

from __future__ import annotations

from dataclasses import dataclass, replace

from ingressctl.cli import options, suggestions
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import git_base, manifest_files
from ingressctl.cli.inputs.loaded_manifests import LoadedManifests
from ingressctl.cli.output.console import Printer
from ingressctl.plan.repository import environments
from ingressctl.plan.repository.environments import Environments


@dataclass(frozen=True, slots=True)
class InputFiles:
    """The manifests of -f or -k. `base` is set if --against names a commit or a directory."""

    current: LoadedManifests
    base: LoadedManifests | None
    environments: Environments

    def choose_environments(
        self, requested: str, printer: Printer, *, use_all: bool
    ) -> tuple[str, ...]:
        """Return the environments to use, or ("",) if there are none. Raises CommandError."""
        names = self.environments.names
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

        def narrow(loaded: LoadedManifests) -> LoadedManifests:
            documents = self.environments.select(loaded.documents, name)
            return replace(
                loaded, documents=documents, notices=loaded.notices if with_notices else []
            )

        return replace(self, current=narrow(self.current), base=self.base and narrow(self.base))


def read(
    flags: options.InputFlags, against: str, printer: Printer, *, need_files: bool, as_written: bool
) -> InputFiles:
    """Read the input and, unless it is a cluster, the baseline. Raises CommandError."""
    base: LoadedManifests | None = None
    if against.startswith(git_base.PREFIX):
        _validate_flags(flags, need_files=True)
        base, current = git_base.read(against, flags, as_written=as_written)
    else:
        current = read_inputs(flags, need_files=need_files, as_written=as_written)
        if against not in ("", "none", "cluster"):
            base = manifest_files.read_base_directory(against, enable_helm=flags.enable_helm)
    for item in dict.fromkeys((*current.warnings, *(base.warnings if base else ()))):
        printer.warn(f"warning: {item} ({item.remedy})")
    return InputFiles(
        current, base, environments.find(current.documents, base.documents if base else ())
    )


def read_inputs(
    input_flags: options.InputFlags, *, need_files: bool, as_written: bool = False
) -> LoadedManifests:
    """Read the manifests from -f or -k. Raises CommandError."""
    _validate_flags(input_flags, need_files=need_files)
    return manifest_files.read(
        input_flags.filename,
        recursive=input_flags.recursive,
        kustomization=input_flags.kustomize,
        enable_helm=input_flags.enable_helm,
        as_written=as_written,
    )


def _validate_flags(input_flags: options.InputFlags, *, need_files: bool) -> None:
    if input_flags.filename and input_flags.kustomize:
        raise CommandError.of("-f and -k cannot be used together", "pass only one of them")
    if need_files and not (input_flags.filename or input_flags.kustomize):
        raise CommandError.of(
            "no input specified", "pass files with -f, or a kustomization with -k"
        )
