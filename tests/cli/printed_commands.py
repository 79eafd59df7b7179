"""Find the ingressctl commands in a message, and parse them with the real CLI."""

import re
import shlex
from itertools import takewhile

from ingressctl.cli import main, targets
from ingressctl.cli.canary.actions import ACTIONS
from ingressctl.cli.exit_status import CommandError

_START = re.compile(rf"(?<![\w./=-])ingressctl ((?:{'|'.join(main.COMMANDS)})(?![\w:-]).*)")
_END = re.compile(r"[,;.:)](?: |$)|`| \(|\\n|  ")
_PROSE = frozenset(
    "again and first for has lists names on or now shows there to with without".split()
)
"""The words at which a sentence continues after a command."""
_NAMESPACED = ("canary", "describe", "graph", "wait")
_MENTIONS = ("aborted with ingressctl canary abort",)
"""Texts that report what a command did, and ask for nothing."""


def find(text):
    """Yield the arguments of each command in a text."""
    for mention in _MENTIONS:
        text = text.replace(mention, "")
    while match := _START.search(text):
        command = _END.split(match[1], maxsplit=1)[0]
        yield list(takewhile(lambda word: word not in _PROSE, _split(command)))
        text = text[match.start(1) :]


def _split(command):
    try:
        return shlex.split(command)
    except ValueError:  # an apostrophe in the rest of the sentence, or the end of a JSON string
        return command.replace('"', " ").split()


def find_problem(words):
    """Return why a command would fail as typed, or ""."""
    name, *arguments = words
    try:
        values = main.load(name).make_context(name, arguments).params
        if name == "wait" and not values["names"]:
            return "" if values["filename"] else "nothing to wait for"
        if name in _NAMESPACED:
            target = values.get("target") or values.get("name") or values["names"][0]
            targets.split(target)
    except CommandError as error:
        return error.problems[0].cause
    except Exception as error:  # typer does not export the class of its usage errors
        return error.format_message()
    if name not in _NAMESPACED:
        return ""
    if target in ACTIONS or target.rpartition("/")[2].isupper():
        return "it names no service"
    has_input = values["namespace"] or values["filename"]
    return "" if has_input or "clusterdomainclaim" in target else "it names no namespace"


def list_problems(text):
    """Return the commands in a text that would fail as typed, each with the reason."""
    problems = ((words, find_problem(words)) for words in find(text))
    return [f"ingressctl {shlex.join(words)}: {problem}" for words, problem in problems if problem]
