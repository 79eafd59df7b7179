"""``ingressctl completion``: shell completion scripts and kubectl plugin completion."""

import sys
from collections.abc import Iterator, Sequence
from typing import Annotated, Any, Literal

import typer

from ingressctl.api.formats.messages import terminal_text
from ingressctl.cli import diagnostics, options
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.parsing import typer_completion

PROGRAM = "ingressctl"
VARIABLE = "_INGRESSCTL_COMPLETE"


@options.command
def command(
    *,
    shell: Annotated[
        Literal["bash", "zsh", "fish"], typer.Argument(metavar="bash|zsh|fish", help="The shell.")
    ],
    output_flags: options.OutputFlags,
) -> None:
    """Print a shell completion script.

    kubectl completes `kubectl ingressctl` automatically if kubectl_complete-ingressctl, which is
    installed with ingressctl, is on the PATH.

    Examples:
      source <(ingressctl completion bash)
      ingressctl completion zsh > "${fpath[1]}/_ingressctl"
      ingressctl completion fish > ~/.config/fish/completions/ingressctl.fish
    """
    with diagnostics.handle_errors(output_flags) as printer:
        script = typer_completion.load().script(
            prog_name=PROGRAM, complete_var=VARIABLE, shell=shell
        )
        printer.print_raw(f"{script}\n")


def kubectl() -> None:
    """Run ``kubectl_complete-ingressctl``: print the candidates, then a directive.

    kubectl passes the words after ``kubectl ingressctl``, the last of which is incomplete. The
    final ``:0`` is cobra's ShellCompDirectiveDefault.
    """
    from ingressctl.cli import main

    try:
        for line in list_candidates(main.build_tree(), sys.argv[1:]):
            sys.stdout.write(f"{terminal_text.escape_line(line)}\n")
    except CommandError as error:
        sys.stderr.write(f"error: {error}\n")
    sys.stdout.write(":0\n")


def list_candidates(tree: Any, words: Sequence[str]) -> Iterator[str]:
    """Yield completions for the last word, each with its help text.

    Raises CommandError if the installed typer is unsupported. Other errors yield nothing.
    """
    *before, incomplete = words or [""]
    complete = typer_completion.load().bash(tree, {}, PROGRAM, VARIABLE)
    try:
        found = complete.get_completions(list(before), incomplete)
    except Exception:  # never print errors into the user's prompt
        return
    for item in found:
        yield f"{item.value}\t{item.help}" if item.help else str(item.value)
