"""Lay out a command's help so that it fits one screen.

The help has a command's own flags, and the shared ones that it selects. `options` lists all shared
flags. What follows "Details:" in a command's docstring appears only in the CLI reference.
"""

import re
from collections.abc import Iterable, Sequence
from typing import Any, NamedTuple

from ingressctl.cli import options

DETAILS = "Details:"

_COMMON_FLAGS = ("-f", "--against", "-n", "--color", "--debug")
_NUMBER_RANGE = re.compile(r"; [\d.]*[<=]*x[<>=]+[\d.]+(?=\])| +\[[\d.]*[<=]*x[<>=]+[\d.]+\]")
"""Such as ``0<=x<=65535``. The error for a number outside the range states it."""


class Action(NamedTuple):
    """An action of a command, which has a help page of its own. `flags` are long names."""

    usage: str
    summary: str
    text: str
    examples: tuple[str, ...]
    flags: tuple[str, ...]


def write_command(command: Any, ctx: Any, formatter: Any, *, lists_shared: bool) -> None:
    """Write the help of a command. That of a command with actions lists them instead of flags."""
    command.format_usage(ctx, formatter)
    _write_text(str(command.help).partition(DETAILS)[0], formatter)
    arguments = [param for param in command.params if param.param_type_name == "argument"]
    flags = [param for param in command.params if param not in arguments]
    if command.actions:
        _write_section("Arguments", arguments[:1], ctx, formatter)
        with formatter.section("Actions"):
            formatter.write_dl([(name, action.summary) for name, action in command.actions.items()])
        formatter.write_paragraph()
        formatter.write_text(f'"{ctx.command_path} ACTION --help" shows the flags of an action.')
        return
    _write_section("Arguments", arguments, ctx, formatter)
    if lists_shared:
        write_flags(flags, ctx, formatter)
        return
    listed = [flag for name in command.listed_shared_flags for flag in flags if name in flag.opts]
    _write_section("Inputs", listed, ctx, formatter)
    write_flags([flag for flag in flags if not is_shared(flag)], ctx, formatter)
    _point_to_shared([flag for flag in flags if flag not in listed], ctx, formatter)


def write_action(command: Any, action: Action, ctx: Any, formatter: Any) -> None:
    """Write the help of one action."""
    formatter.write_usage(ctx.command_path, f"{action.usage} [OPTIONS]")
    examples = "".join(f"\n  {example}" for example in action.examples)
    _write_text(f"{action.summary} {action.text}\n\n\b\nExamples:{examples}", formatter)
    by_name = {name: param for param in command.params for name in param.opts}
    _write_section("Options", [by_name[name] for name in action.flags], ctx, formatter)
    _point_to_shared(command.params, ctx, formatter)


def write_flags(flags: Iterable[Any], ctx: Any, formatter: Any) -> None:
    """Write a section for each group of flags, with the shared groups last."""
    own: dict[str, list[Any]] = {"Options": []}
    shared: dict[str, list[Any]] = {title: [] for title in options.SHARED_SECTIONS}
    for flag in flags:
        title = options.get_section(flag) or "Options"
        (shared if is_shared(flag) else own).setdefault(title, []).append(flag)
    for title, members in (own | shared).items():
        _write_section(title, members, ctx, formatter)


def is_shared(param: Any) -> bool:
    """Return whether a parameter belongs to a group that several commands have."""
    return options.get_section(param) in options.SHARED_SECTIONS


def _write_text(text: str, formatter: Any) -> None:
    formatter.write_paragraph()
    with formatter.indentation():
        formatter.write_text(text.strip())


def _write_section(title: str, params: Sequence[Any], ctx: Any, formatter: Any) -> None:
    records = filter(None, (param.get_help_record(ctx) for param in params))
    if rows := [(name, _NUMBER_RANGE.sub("", text)) for name, text in records]:
        with formatter.section(title):
            formatter.write_dl(rows)


def _point_to_shared(params: Iterable[Any], ctx: Any, formatter: Any) -> None:
    names = {name for param in params if is_shared(param) for name in param.opts}
    if not names:
        return
    examples = " and ".join([name for name in _COMMON_FLAGS if name in names][:2])
    formatter.write_paragraph()
    formatter.write_text(
        f'"{ctx.find_root().info_name} options" lists the shared flags, such as {examples}.'
    )
