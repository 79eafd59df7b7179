"""Generate the Markdown CLI reference from the command tree.

``python -m ingressctl.cli.reference FILE`` updates the text between the markers in FILE.
"""

from __future__ import annotations

import dataclasses
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any, TypeGuard, get_args

from ingressctl.cli import main, options

BEGIN, END = "<!-- reference: begin -->", "<!-- reference: end -->"

GROUPS: tuple[tuple[type, str], ...] = (
    (options.InputFlags, "Inputs"),
    (options.ReconcileFlags, "Reconciliation"),
    (options.SimulationFlags, "Overrides"),
    (options.ProviderFlags, "Providers"),
    (options.ConnectionFlags, "Cluster connection"),
    (options.BaselineFlags, "Baseline"),
    (options.ExitFlags, "Exit status"),
    (options.OutputFlags, "Output"),
)


def render_markdown() -> str:
    """Render a section for each command, followed by the shared flags."""
    commands = {name: main.load(name) for name in main.COMMANDS}
    lines: list[str] = []
    for name, command in commands.items():
        lines += _render_command(name, command)
    for group, title in GROUPS:
        lines += _render_group(group, title, commands)
    return "\n".join(lines)


def _render_command(name: str, command: Any) -> Iterator[str]:
    own = [param for param in command.params if _find_group(param, command) is None]
    words = " ".join(
        _format_argument(param) for param in own if param.param_type_name == "argument"
    )
    yield f"### ingressctl {name}{' ' + words if words else ''}"
    yield ""
    text, _, examples = _get_help(command).partition("Examples:")
    yield " ".join(text.split())
    yield ""
    yield "```console"
    yield from (f"$ {line.strip()}" for line in examples.strip().splitlines())
    yield "```"
    yield ""
    flags = [param for param in own if param.param_type_name == "option" and not _is_help(param)]
    if flags:
        yield from _render_table(flags)
    shared = [title for group, title in GROUPS if _has_group(command, group)]
    yield f"Shared flags: {', '.join(shared)}."
    yield ""


def _get_help(command: Any) -> str:
    return str(command.help or "").replace("\b", "").replace("\f", "")


def _format_argument(param: Any) -> str:
    return str(param.metavar or param.name.upper())


def _is_help(param: Any) -> bool:
    return "--help" in param.opts


def _render_group(group: type, title: str, commands: dict[str, Any]) -> Iterator[str]:
    users = [name for name, command in commands.items() if _has_group(command, group)]
    yield f"### Flags: {title}"
    yield ""
    yield f"Used by {', '.join(users)}."
    yield ""
    first = commands[users[0]]
    yield from _render_table(
        [param for param in first.params if _find_group(param, first) is group]
    )


def _find_group(param: Any, command: Any) -> type | None:
    """Return a flag's group, provided that the command has all of the group's flags."""
    present = {item.name for item in command.params}
    for group, _ in GROUPS:
        names = _list_own_flags(group)
        if param.name in names and names <= present:
            return group
    return None


def _list_own_flags(group: type) -> frozenset[str]:
    """Return the flags that a group does not inherit."""
    fields: Any = dataclasses.fields(group)
    inherited: Any = dataclasses.fields(group.__base__) if _is_flag_group(group.__base__) else ()
    return frozenset(field.name for field in fields) - {field.name for field in inherited}


def _is_flag_group(base: type | None) -> TypeGuard[type]:
    return any(group is base for group, _ in GROUPS)


def _has_group(command: Any, group: type) -> bool:
    return any(_find_group(param, command) is group for param in command.params)


def _render_table(params: list[Any]) -> Iterator[str]:
    yield "| flag | meaning |"
    yield "|---|---|"
    for param in params:
        names = ", ".join(f"`{name}`" for name in (*param.opts, *param.secondary_opts))
        value = _format_metavar(param)
        flag = f"{names} `{value}`" if value else names
        yield f"| {_escape_cell(flag)} | {_escape_cell(_format_description(param))} |"
    yield ""


def _escape_cell(text: str) -> str:
    return text.replace("|", "\\|")


def _format_metavar(param: Any) -> str:
    if param.is_flag:
        return ""
    if param.metavar:
        return str(param.metavar)
    choices = get_args(param.type_descriptor.annotation)
    return "|".join(map(str, choices)) or "NUMBER"


def _format_description(param: Any) -> str:
    text = str(param.help or "")
    default = param.default
    if param.is_flag or default in (None, "", [], ()) or callable(default):
        return text
    return f"{text} Default: {default}."


def update_document(readme: str) -> str:
    """Return the document with the text between the markers regenerated."""
    before, _, rest = readme.partition(BEGIN)
    _, _, after = rest.partition(END)
    return f"{before}{BEGIN}\n\n{render_markdown()}\n{END}{after}"


if __name__ == "__main__":
    target = Path(sys.argv[1])
    target.write_text(update_document(target.read_text("utf-8")), "utf-8")
