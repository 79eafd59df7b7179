"""Each command in a finding, a status, an Event or other output works as typed.

The messages are read from the source, so that those of rare states are covered too. The repros and
the README's `up` check the commands in real output.
"""

import ast
import re
from pathlib import Path

import pytest

import ingressctl
from tests.cli import printed_commands

SOURCE = Path(ingressctl.__file__).parent
NO_MESSAGES = ("cli/canary/actions.py", "reconcile/guard/baseline.py")
"""Examples in the help, which `test_usage.py` runs, and the keys of a record."""
SAMPLES = {
    r"format_arguments|^(target|where)$": "isvc/iris -n demo",
    r"url|full_text": "http://iris.example.com/",
    r"^skip$": "",
}
"""What stands for a placeholder, by a pattern of its expression. Any other is a name."""


def fill(expression):
    samples = (text for pattern, text in SAMPLES.items() if re.search(pattern, expression))
    return next(samples, "iris")


def iter_messages(node):
    """Yield the strings below a node, except for docstrings, with their placeholders filled."""
    match node:
        case ast.Expr(ast.Constant()):
            pass
        case ast.Constant(str(text)):
            yield re.sub(r"\{(\w+)\}", lambda match: fill(match[1]), text)
        case ast.JoinedStr(parts):
            yield "".join(
                part.value if isinstance(part, ast.Constant) else fill(ast.unparse(part.value))
                for part in parts
            )
        case _:
            for child in ast.iter_child_nodes(node):
                yield from iter_messages(child)


def test_the_commands_in_all_messages_parse():
    sources = {str(path.relative_to(SOURCE)): path.read_text() for path in SOURCE.rglob("*.py")}
    messages = [
        (name, message)
        for name, source in sources.items()
        if "ingressctl " in source.replace("from ingressctl ", "") and name not in NO_MESSAGES
        for message in iter_messages(ast.parse(source))
        if any(printed_commands.find(message))
    ]
    assert len(messages) > 30
    problems = [
        f"{name}: {problem}"
        for name, message in messages
        for problem in printed_commands.list_problems(message)
    ]
    assert not problems, "\n".join(problems)


@pytest.mark.parametrize(
    ("text", "problem"),
    [
        ("to serve it, run ingressctl canary promote, or wait", "names no service"),
        ("follow it with ingressctl canary NAME status --watch", "names no service"),
        ("run ingressctl wait isvc/iris --for rollout first", "names no namespace"),
        ("run ingressctl wait --for rollout", "nothing to wait for"),
        ("run ingressctl describe -n demo", "Missing argument"),
        ("see `ingressctl describe isvx/iris -n demo`", "unknown kind"),
        ("run ingressctl check, then ingressctl get routes --wide", "No such option"),
    ],
)
def test_a_broken_command_is_noticed(text, problem):
    (found,) = printed_commands.list_problems(text)
    assert problem in found
