"""Generate the Markdown CLI reference from the command tree."""

from collections.abc import Iterator
from typing import Any, get_args

from ingressctl.cli import main, options
from ingressctl.cli.parsing import help_format

_POD_PROGRAMS = ("run", "router", "activator")
"""Commands that users do not type, because the controller or the chart starts them in a pod."""


def render_markdown() -> str:
    """Render a section for each command, followed by the shared flags."""
    commands = {name: main.load(name) for name in main.COMMANDS}
    lines: list[str] = []
    for name, command in commands.items():
        lines += _render_command(name, command)
    for title in options.SHARED_SECTIONS:
        lines += _render_section(title, commands)
    return "\n".join(lines)


def _render_command(name: str, command: Any) -> Iterator[str]:
    own = [param for param in command.params if not help_format.is_shared(param)]
    arguments = (param for param in own if param.param_type_name == "argument")
    words = " ".join(param.metavar or param.name.upper() for param in arguments)
    yield f"### ingressctl {name}{' ' + words if words else ''}"
    yield ""
    help_text = str(command.help or "").replace("\b", "").replace("\f", "")
    short_help, _, details = help_text.partition(help_format.DETAILS)
    text = short_help.partition("Examples:")[0]
    yield " ".join(f"{text} {details}".split())
    yield ""
    if name in _POD_PROGRAMS:
        yield from (f"`ingressctl {name} --help` lists the flags and their defaults.", "")
        return
    for action in command.actions.values():
        names = ", ".join(f"`{flag}`" for flag in action.flags)
        yield f"`{name} {action.usage}`: {action.summary} {action.text} Flags: {names}."
        yield ""
    flags = [item for item in own if item.param_type_name == "option" and "--help" not in item.opts]
    if flags:
        yield from _render_table(flags)
    shared = [title for title in options.SHARED_SECTIONS if _list_flags(command, title)]
    if shared:
        yield f"Shared flags: {', '.join(shared)}."
        yield ""


def _render_section(title: str, commands: dict[str, Any]) -> Iterator[str]:
    users = [name for name, command in commands.items() if _list_flags(command, title)]
    yield f"### Flags: {title}"
    yield ""
    yield from _render_table(_list_flags(commands[users[0]], title))


def _list_flags(command: Any, title: str) -> list[Any]:
    return [param for param in command.params if options.get_section(param) == title]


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
