"""Read a container's flags and variables as its program receives them."""

import re
import shlex
from collections.abc import Iterable, Iterator, Sequence

from ingressctl.api.formats.mappings import get_list, get_mapping, get_text, list_items
from ingressctl.api.refs import Raw

PREDICTOR_HOST = "--predictor_host"
HEADERS_VARIABLE = "PROPAGATE_HEADERS"
"""The headers that a router or a transformer copies from a request into its calls."""

_POSITIONAL = ("$@", "${@}", "$*", "${*}")
_SHELL = re.compile(r"(\S*/)?(a|ba|da|k|z)?sh")
_VARIABLE = re.compile(r"\$(?:\((\w+)\)|\{(\w+)\}|(\w+))")


def get_flag(container: Raw, *names: str) -> str:
    """Return the last value of ``--name=value`` or ``--name value``, also in a shell script."""
    flag = re.compile(rf"--(?:{'|'.join(names)})(?:[= ]+(.*))?", re.DOTALL)
    written = [*map(str, get_list(container, "command")), *map(str, get_list(container, "args"))]
    # Another interpreter, such as python -c, passes the arguments on to its inline program.
    may_be_script = not container.get("command") or any(map(_SHELL.fullmatch, written))
    words, value = list(_iter_words(written, flag)) if may_be_script else written, ""
    for index, word in enumerate(words):
        if found := flag.fullmatch(word):
            value = found[1] or "".join(words[index + 1 : index + 2])
    return _expand(value.strip().strip("\"'"), container)


def get_variable(container: Raw, name: str) -> str | None:
    """Return the literal value of an environment variable, or None if the container lacks it."""
    values = (
        get_text(item, "value") for item in list_items(container, "env") if item.get("name") == name
    )
    return next(values, None)


def has_argument(args: Iterable[str], name: str) -> bool:
    """Return whether `args` has the flag as ``--x``, ``--x=...`` or ``--x ...``."""
    return any(str(arg).split("=", 1)[0].split(" ", 1)[0] == name for arg in args)


def read_predictor_host(container: Raw) -> str:
    """Return the --predictor_host that applies to a component, or "" if that is KServe's own.

    KServe looks for the flag only in `args`, and otherwise appends its own, which then wins.
    """
    args = get_list(container, "args")
    if not has_argument(args, PREDICTOR_HOST):
        container = {**container, "args": [*args, PREDICTOR_HOST, ""]}
    return get_flag(container, PREDICTOR_HOST.removeprefix("--"))


def _iter_words(written: Sequence[str], flag: re.Pattern[str]) -> Iterator[str]:
    """Yield the program's arguments. A script gets those after it only where it has ``$@``."""
    for index, word in enumerate(written):
        if word.startswith("-") or not flag.search(word):
            yield word
            continue
        for token in _split_script(word):
            yield from written[index + 1 :] if token in _POSITIONAL else (token,)
        return


def _split_script(script: str) -> list[str]:
    lines = (line for line in script.splitlines() if not line.lstrip().startswith("#"))
    text = "\n".join(lines).replace("\\\n", " ")
    try:
        return [token.rstrip(";&") for token in shlex.split(text)]
    except ValueError:  # a quote is not closed
        return text.split()


def _expand(value: str, container: Raw) -> str:
    """Replace the references to the container's own variables, of Kubernetes and of a shell."""
    return _VARIABLE.sub(
        lambda found: get_variable(container, found[1] or found[2] or found[3]) or found[0], value
    )


def get_image(deployment: Raw, name: str) -> str:
    """Return the image of a Deployment's container, or "" if it has none of that name."""
    listed = list_items(get_mapping(deployment, "spec", "template", "spec"), "containers")
    return next((get_text(item, "image") for item in listed if item.get("name") == name), "")
