"""``ingressctl options``: list the flags that commands share."""

import sys

import typer
from typer.main import get_command

from ingressctl.cli import options
from ingressctl.cli.parsing import help_format


@options.command
def _take_shared_flags(
    *,
    input_flags: options.InputFlags,
    reconcile_flags: options.SimulationFlags,
    provider_flags: options.ProviderFlags,
    base: options.BaselineFlags,
    exit_flags: options.ExitFlags,
    output_flags: options.OutputFlags,
) -> None:
    """Declare every shared flag, so that `options` can list them."""


def command(ctx: typer.Context) -> None:
    """List the flags that commands share.

    A command takes those that apply to it. The CLI reference names the groups of each.

    \b
    Examples:
      ingressctl options
    """  # noqa: D301 - the backspace keeps the line breaks in the help
    formatter = ctx.make_formatter()
    holder = typer.Typer(add_completion=False, rich_markup_mode=None)
    holder.command()(_take_shared_flags)
    help_format.write_flags(get_command(holder).params, ctx, formatter)
    sys.stdout.write(formatter.getvalue())
