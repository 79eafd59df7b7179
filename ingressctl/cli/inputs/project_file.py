"""Parse ``.ingressctl.yaml``, which holds the flags that every command in a repository needs."""

import os.path
from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

import msgspec

from ingressctl.api.records import Record
from ingressctl.cli import suggestions
from ingressctl.cli.exit_status import CommandError, Problem
from ingressctl.plan.checks import finding_report
from ingressctl.plan.manifests import encoding, yaml_parser

NAME = ".ingressctl.yaml"
MAX_BYTES = 1 << 20

_TYPES: Mapping[str, Any] = {
    "against": str,
    "controller": {
        "beside": str,
        "cluster-domain": str,
        "compat": str,
        "config-namespace": str,
        "knative-serving": bool,
        "kserve-release": str,
        "provider": str,
        "setup": str,
        "templates": str,
        "write": str,
    },
    "enable-helm": bool,
    "ignore": list,
    "roots": list,
}
_DESCRIPTIONS = {
    bool: "true or false",
    dict: "a mapping",
    list: "a list of strings",
    str: "a string",
}

_Path = tuple[str | int, ...]


class _Mistake(NamedTuple):
    """An invalid field."""

    path: _Path
    cause: str
    remedy: str


class Project(Record):
    """The settings of a project file. Paths are relative to its directory."""

    controller: Mapping[str, Any] = msgspec.field(default_factory=dict)
    """The controller's flags, by their names without dashes in front."""
    roots: tuple[str, ...] = ()
    ignore: tuple[str, ...] = ()
    enable_helm: bool = False
    against: str = ""
    """The file or folder that stands for the cluster, if the project is used without one."""


def parse(data: bytes, name: str) -> Project:
    """Return the settings in a file. `name` is for messages. Raises CommandError."""
    if len(data) > MAX_BYTES:
        raise CommandError.of("is larger than 1 MiB", "shorten it", name)
    try:
        documents = [
            item for item in yaml_parser.load(encoding.to_utf8(data)) if item.value is not None
        ]
    except yaml_parser.YamlError as error:
        where = f"{name}:{error.line}"
        raise CommandError.of(f"is not valid YAML: {error}", "fix the syntax", where) from None
    if not documents:
        return Project()
    if documents[1:]:
        raise CommandError.of("has several documents", "merge them", f"{name}:{documents[1].line}")
    content, node = documents[0].value, documents[0].node
    problems = [
        Problem(f"duplicate key {key!r}", "remove one of them", f"{name}:{line}")
        for key, line in documents[0].duplicates
    ]
    # The entries can be checked only if their types are right.
    mistakes = list(_check_types(content, _TYPES, ())) or list(_check_entries(content))
    for path, cause, remedy in mistakes:
        field = ".".join(part for part in path if isinstance(part, str))
        where = f"{name}:{yaml_parser.find_line(node, path)}"
        problems.append(Problem(cause, remedy, f"{where}: {field}" if field else where))
    if problems:
        raise CommandError(problems)
    controller = content.get("controller") or {}
    return Project(
        {key: value for key, value in controller.items() if value is not None},
        tuple(content.get("roots") or ()),
        tuple(content.get("ignore") or ()),
        content.get("enable-helm") is True,
        content.get("against") or "",
    )


def _check_types(value: Any, expected: Any, path: _Path) -> Iterator[_Mistake]:
    kind = dict if isinstance(expected, dict) else expected
    if value is None and not isinstance(path[-1], int):
        return
    if not isinstance(value, kind):
        is_number = kind is str and isinstance(value, float)  # YAML reads 0.20 as 0.2
        remedy = "put it in quotes" if is_number else "correct the value"
        yield _Mistake(path, f"must be {_DESCRIPTIONS[kind]}", remedy)
    elif kind is list:
        for index, item in enumerate(value):
            yield from _check_types(item, str, (*path, index))
    elif kind is dict:
        for key, item in value.items():
            if key in expected:
                yield from _check_types(item, expected[key], (*path, key))
            else:
                yield _Mistake(
                    (*path, key), "unknown setting", suggestions.format_choices(key, expected)
                )


def _check_entries(content: Mapping[str, Any]) -> Iterator[_Mistake]:
    roots = enumerate(content.get("roots") or ())
    paths: dict[_Path, str] = {("roots", index): root for index, root in roots}
    paths["against",] = content.get("against") or ""
    for field, path in paths.items():
        if os.path.isabs(path) or os.path.normpath(path).split("/")[0] == "..":
            cause = f"{path!r} is outside the repository"
            yield _Mistake(field, cause, "use a path relative to this file")
    for index, text in enumerate(content.get("ignore") or ()):
        try:
            finding_report.parse_ignore(text)
        except finding_report.SuppressionError as error:
            yield _Mistake(
                ("ignore", index), str(error), "use IC2001 or IC2001=Kind/namespace/name"
            )
