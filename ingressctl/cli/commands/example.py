"""``ingressctl example``: write an example into an empty folder."""

import shlex
from collections.abc import Mapping
from pathlib import Path
from typing import Annotated

import typer

from ingressctl.cli import bundled_files, diagnostics, options
from ingressctl.cli.exit_status import CommandError
from ingressctl.plan.manifests import yaml_writer

_SERVER, _INPUT, _REQUESTS = "iris_server.py", "input.json", "requests.jsonl"
_LOCAL_FILES = (
    "canary.yaml",
    "deployed/stable.yaml",
    "deployed/config.yaml",
    ".ingressctl.yaml",
    _SERVER,
    _INPUT,
    _REQUESTS,
)
_TUTORIAL_NAMESPACE = "tutorial"


@options.command
def command(
    *,
    folder: Annotated[
        str, typer.Argument(metavar="[FOLDER]", help="A new or an empty folder.")
    ] = ".",
    tutorial: Annotated[
        bool,
        typer.Option("--tutorial", help="Write the tutorial's files, for a cluster with KServe."),
    ] = False,
    standard: Annotated[
        bool,
        typer.Option("--standard", help="Write the tutorial's files for Standard mode."),
    ] = False,
    guides: Annotated[
        bool, typer.Option("--guides", help="Write the files that the manual's guides use.")
    ] = False,
    output_flags: options.OutputFlags,
) -> None:
    """Write an example with a canary into an empty folder.

    It has a service with a canary, the same service before that edit, a small model server and
    sample requests. In the folder, commands need no -f, and read no cluster.

    Examples:
      ingressctl example iris
      ingressctl example tutorial --tutorial
      ingressctl example tutorial --tutorial --standard
      ingressctl example examples --guides
    """
    with diagnostics.handle_errors(output_flags) as printer:
        if standard and not tutorial:
            raise CommandError.of("--standard selects the tutorial's mode", "add --tutorial")
        if guides and tutorial:
            raise CommandError.of("--guides conflicts with --tutorial", "use one of them")
        if tutorial:
            files = _read_tutorial(is_standard=standard)
        else:
            files = _read_all() if guides else {name: _read(name) for name in _LOCAL_FILES}
        target = Path(folder)
        _write(files, target)
        printer.print_lines(f"wrote {target / name}" for name in files)
        step = "kubectl apply -f setup.yaml -f iris.yaml" if tutorial else "ingressctl preview"
        if guides:
            step = f"read {target / 'README.md'}"
        elif target.resolve() != Path.cwd():
            step = f"cd {shlex.quote(folder)} && {step}"
        printer.info(f"next: {step}")


def _read(name: str, example: str = "iris") -> str:
    return (bundled_files.find_root() / "examples" / example / name).read_text("utf-8")


def _read_all() -> dict[str, str]:
    """Return every example, without the bytecode that pip compiles when it installs them."""
    root = bundled_files.find_root() / "examples"
    paths = (path for path in sorted(root.rglob("*")) if path.is_file() and path.suffix != ".pyc")
    return {path.relative_to(root).as_posix(): path.read_text("utf-8") for path in paths}


def _read_tutorial(*, is_standard: bool) -> dict[str, str]:
    """Return the tutorial's files. Its pods read the server from a ConfigMap, not an image."""
    namespace = {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": _TUTORIAL_NAMESPACE}}
    code = {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": "iris-code", "namespace": _TUTORIAL_NAMESPACE},
        "data": {_SERVER: _read(_SERVER)},
    }
    example = "tutorial/standard" if is_standard else "tutorial"
    runtime = [_read("runtime.yaml", example)] if is_standard else []
    return {
        "iris.yaml": _read("iris.yaml", example),
        "iris-canary.yaml": _read("iris-canary.yaml", example),
        "setup.yaml": "---\n".join([*map(yaml_writer.dump, (namespace, code)), *runtime]),
        _INPUT: _read(_INPUT),
        _REQUESTS: _read(_REQUESTS),
    }


def _write(files: Mapping[str, str], folder: Path) -> None:
    """Create the files, without replacing any. Raises CommandError.

    Hidden entries and virtual environments may exist. Other files may not, because the example's
    settings would apply to them.
    """
    remedy = "name a new folder, as in ingressctl example my-example"
    try:
        folder.mkdir(parents=True, exist_ok=True)
        for name in sorted(entry.name for entry in folder.iterdir()):
            is_harmless = name.startswith(".") or (folder / name / "pyvenv.cfg").is_file()
            if name in files or not is_harmless:
                raise CommandError.of(
                    f"the folder is not empty: it has {name}", remedy, str(folder)
                )
        for name, text in files.items():
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            with (folder / name).open("x", encoding="utf-8") as stream:
                stream.write(text)
    except OSError as error:
        raise CommandError.of(f"cannot be written: {error.strerror}", remedy, str(folder)) from None
