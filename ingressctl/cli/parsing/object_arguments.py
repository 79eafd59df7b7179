"""Accept kubectl's ``KIND NAME`` wherever a command takes ``KIND/NAME``, and ``ACTION NAME``."""

from collections.abc import Container, Iterator, Sequence
from itertools import islice
from typing import Any, get_args

from ingressctl.reconcile.resources import kind_names


def normalize(args: list[str], params: Sequence[Any], actions: Container[str]) -> list[str]:
    """Return a command's arguments with the object first, as one word."""
    words = list_arguments(args, params)
    # In `canary set status`, a service is named like an action.
    if len(words) < 2 or words[0] not in actions or words[1] in actions:
        return join_kind_and_name(args, params)
    rest = list(args)
    action = rest.pop(next(_iter_positions(rest, params)))
    rest = join_kind_and_name(rest, params)
    rest.insert(next(_iter_positions(rest, params)) + 1, action)
    return rest


def join_kind_and_name(args: list[str], params: Sequence[Any]) -> list[str]:
    """Return a command's arguments with a leading KIND and NAME as one word."""
    positions = list(islice(_iter_positions(args, params), 2))
    if len(positions) < 2:
        return args
    kind, name = (args[index] for index in positions)
    # In `canary route status`, a service is named like a kind, and an action follows.
    arguments = (param for param in params if param.param_type_name == "argument")
    is_action = any(name in get_args(param.type_descriptor.annotation) for param in arguments)
    if is_action or "/" in kind or not kind_names.resolve(kind):
        return args
    joined = list(args)
    joined[positions[0]] = f"{kind}/{name}"
    del joined[positions[1]]
    return joined


def list_arguments(args: list[str], params: Sequence[Any]) -> list[str]:
    """Return the words that are neither flags nor their values."""
    return [args[index] for index in _iter_positions(args, params)]


def _iter_positions(args: list[str], params: Sequence[Any]) -> Iterator[int]:
    """Yield the indexes of the words that are neither flags nor their values."""
    options = [param for param in params if param.param_type_name == "option"]
    with_value = {flag for param in options if not param.is_flag for flag in param.opts}
    short_switches = "".join(
        flag[1] for param in options if param.is_flag for flag in param.opts if len(flag) == 2
    )
    words = enumerate(args)
    for index, word in words:
        if not word.startswith("-"):
            yield index
        elif f"-{word[1:].lstrip(short_switches)}" in with_value:  # as -f and -Rf do
            next(words, None)
