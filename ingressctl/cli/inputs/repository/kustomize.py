"""Run kustomize. Plugins and KRM functions are never enabled."""

import os.path
import re
import shutil
import tempfile
from contextlib import ExitStack, suppress
from functools import lru_cache
from typing import NamedTuple

from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs.repository import helm, programs
from ingressctl.cli.inputs.repository.trees import WorkTree
from ingressctl.core.results.outcome import Origin
from ingressctl.plan.manifests import yaml_parser
from ingressctl.plan.manifests.loader import Diagnostic
from ingressctl.plan.repository import kustomization
from ingressctl.plan.repository.kustomization import Build

SECONDS = 120
HELM_REMEDY = "pass --enable-helm to render charts"

_KUBECTL_LOG_LINE = re.compile(r'^E\d{4} [^\]]*\] "command failed" err="(.*)"$')
_OUTER_BASES = re.compile(r"^accumulating .*recursed accumulation of path '([^']*)'")


def find_program() -> tuple[str, ...]:
    """Return the command that builds a kustomization, or ()."""
    if shutil.which("kustomize"):
        return ("kustomize", "build")
    return ("kubectl", "kustomize") if shutil.which("kubectl") else ()


class InPlaceBuild(NamedTuple):
    """The output of -k, with the notices about it."""

    output: bytes
    notices: list[Diagnostic]
    file: str
    """The kustomization's own file, or the argument of -k if that is not a local directory."""
    sources: dict[str, bytes]
    """The local manifests that it includes, by their names in messages."""


def build_in_place(directory: str, *, enable_helm: bool) -> InPlaceBuild:
    """Build the directory or URL of -k as kubectl does, with remote bases. Raises CommandError."""
    if not (program := find_program()):
        raise CommandError.of(
            "-k needs kustomize or kubectl, and neither is on the PATH",
            "install one of them, or pass the built manifests with -f",
        )
    tree, path = WorkTree([directory], {}), os.path.abspath(directory)
    file, build = kustomization.find(path, tree), Build(path)
    with suppress(yaml_parser.YamlError):  # kustomize reports it
        content = kustomization.parse(tree.read(file) or b"") if file else None
        build = kustomization.collect(path, content or {}, tree, enable_helm=False)
    if enable_helm:
        _refuse_helm_options(build, directory)
    argument = f"./{directory}" if directory.startswith("-") else directory
    return InPlaceBuild(
        output=_run(program, [argument], directory, enable_helm=enable_helm),
        notices=[_report_remote(url, directory) for url in dict.fromkeys(build.remote)],
        file=tree.format_path(file) if file else directory,
        sources={tree.format_path(item.path): item.data for item in build.resources},
    )


def _report_remote(url: str, directory: str) -> Diagnostic:
    text = f"fetching {url}, which can change without a change to this repository"
    return Diagnostic(text, "", Origin(directory))


def build_copy(build: Build, program: tuple[str, ...], *, enable_helm: bool) -> bytes:
    """Build from a temporary copy of the collected files. Raises CommandError."""
    if enable_helm:
        _refuse_helm_options(build, "")
    return _build_staged(tuple(build.stage().items()), build.directory, program, enable_helm)


@lru_cache(maxsize=4096)
def _build_staged(
    files: tuple[tuple[str, bytes], ...], root: str, program: tuple[str, ...], enable_helm: bool
) -> bytes:
    """Copy the files to a temporary folder, and run kustomize there.

    The result is cached, because most kustomizations are the same in the baseline and in the input.
    """
    with tempfile.TemporaryDirectory() as copy:
        try:
            programs.write_files(copy, files)
            arguments = [copy + root, "--load-restrictor", "LoadRestrictionsNone"]
            return _run(program, arguments, "", enable_helm=enable_helm)
        except (OSError, ValueError) as error:
            raise CommandError.of(f"cannot be copied: {error}", "check its paths") from None
        except CommandError as error:
            cause, remedy = error.problems[0].cause, error.problems[0].remedy
            if copy not in cause:
                cause = cause.replace(" failed: ", f" failed: {root}: ", 1)
            raise CommandError.of(cause.replace(copy, ""), remedy) from None


def _refuse_helm_options(build: Build, where: str) -> None:
    if build.unsafe:
        cause = f"the chart setting {build.unsafe[0]!r} would reach Helm as an option or a path"
        raise CommandError.of(cause, "use a plain name", where)


def _run(program: tuple[str, ...], arguments: list[str], where: str, *, enable_helm: bool) -> bytes:
    name = " ".join(program)
    try:
        with ExitStack() as stack:
            command = [*program, *arguments]
            if enable_helm and shutil.which("helm"):
                command.append(f"--helm-command={stack.enter_context(helm.provide_wrapper())}")
            if enable_helm:
                command.append("--enable-helm")
            result = programs.run(command, seconds=SECONDS)
    except programs.LimitError as error:
        remedy = "run it by hand and pipe the result to -f -"
        raise CommandError.of(f"{name} {error}", remedy, where) from None
    if result.has_failed:
        lines = (line for line in result.errors.split("\n") if not line.startswith("# Warning"))
        stderr = "; ".join(map(_shorten, lines))
        raise CommandError.of(f"{name} failed: {stderr}", _suggest_fix(stderr), where)
    return result.output


def _suggest_fix(stderr: str) -> str:
    if "specify --enable-helm" in stderr:
        return HELM_REMEDY
    if "unable to run: 'helm" in stderr and not shutil.which("helm"):
        return "install Helm"
    return "correct the kustomization"


def _shorten(line: str) -> str:
    """Remove kubectl's log header from an error, and all bases but the one that failed."""
    if logged := _KUBECTL_LOG_LINE.match(line):
        line = re.sub(r'\\(["\\])', r"\1", logged[1])
    return _OUTER_BASES.sub(r"\1", line.removeprefix("error: ").removeprefix("Error: "))
