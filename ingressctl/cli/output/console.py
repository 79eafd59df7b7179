"""Print results to stdout and diagnostics to stderr, with optional color."""

from __future__ import annotations

import json
import os
import re
import sys
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, TextIO

import orjson

from ingressctl.cli.exit_status import Problem
from ingressctl.cli.options import OutputFlags
from ingressctl.core import differences
from ingressctl.core import findings as table
from ingressctl.core.outcome import Finding, Level
from ingressctl.plan.checks import finding_report
from ingressctl.plan.manifests import yaml_writer

if TYPE_CHECKING:  # importing this loads every source, which `version` does not need
    from ingressctl.plan.manifests.loader import Diagnostic

MAX_LISTED_OBJECTS = 3
"""The number of additional objects that are named under a grouped finding."""

_CODES: Mapping[str, str] = {"red": "31", "green": "32", "yellow": "33", "cyan": "36", "bold": "1"}
_LEVELS: Mapping[str, str] = {"error": "red", "warning": "yellow", "info": "cyan"}


_CONTROL = re.compile(
    r"\x1b(?!\[\d{0,2}m)|[\x00-\x08\x0b-\x1a\x1c-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069]"
)
"""Terminal control and bidirectional override characters, except color codes."""


_CONTROL_BYTES = bytes([*range(9), *range(11, 32), 127])


def sanitize(text: str) -> str:
    """Escape control characters so that input text cannot manipulate the terminal."""
    if text.isascii():  # fast path: scanning bytes is about ten times faster
        data = text.encode()
        if len(data.translate(None, _CONTROL_BYTES)) == len(data):
            return text
    return _CONTROL.sub(lambda match: ascii(match[0])[1:-1], text)


def should_colorize(choice: str, stream: TextIO) -> bool:
    """Decide on color from the flag, then the environment, then the terminal."""
    if choice != "auto":
        return choice == "always"
    if os.environ.get("NO_COLOR"):
        return False
    if os.environ.get("FORCE_COLOR"):
        return True
    return stream.isatty() and os.environ.get("TERM") != "dumb"


@dataclass(frozen=True, slots=True)
class Colorizer:
    """Adds ANSI colors to text if enabled."""

    enabled: bool

    def __call__(self, color: str, text: str) -> str:
        """Return the text in the given color."""
        return f"\x1b[{_CODES[color]}m{text}\x1b[0m" if self.enabled and text else text


class Printer:
    """Writes a command's output to stdout and stderr."""

    def __init__(self, output_flags: OutputFlags) -> None:
        self.quiet = output_flags.quiet
        self.debug = output_flags.debug
        self.paint = Colorizer(should_colorize(output_flags.color, sys.stdout))
        self.paint_stderr = Colorizer(should_colorize(output_flags.color, sys.stderr))

    def print_lines(self, lines: Iterable[str]) -> None:
        """Print sanitized lines to stdout."""
        text = sanitize("\n".join(lines))
        if text:
            sys.stdout.write(f"{text}\n")

    def print_raw(self, text: str) -> None:
        """Write text to stdout unchanged."""
        sys.stdout.write(text)

    def print_json(self, value: Any) -> None:
        """Print a JSON document, preserving key order."""
        sys.stdout.write(f"{_dump_json(value)}\n")

    def print_objects(self, objects: list[Mapping[str, Any]], output_format: str) -> None:
        """Print one object, or a List of several, as JSON or YAML."""
        value = objects[0] if len(objects) == 1 else wrap_in_list(objects)
        if output_format == "json":
            self.print_json(value)
        else:
            self.print_raw(yaml_writer.dump(value))

    def info(self, text: str) -> None:
        """Print a message to stderr unless -q is set."""
        if not self.quiet:
            sys.stderr.write(f"{sanitize(text)}\n")

    def warn(self, text: str) -> None:
        """Print a message to stderr, even with -q."""
        sys.stderr.write(f"{sanitize(text)}\n")

    def print_notices(self, notes: Iterable[Diagnostic]) -> None:
        """Print notices about the inputs unless -q is set."""
        for note in notes:
            remedy = f" ({note.remedy})" if note.remedy else ""
            self.info(f"{self.paint_stderr('cyan', 'notice:')} {note}{remedy}")

    def print_error(self, problem: Problem) -> None:
        """Print an error and its suggested fix, even with -q."""
        where = f"{problem.where}: " if problem.where else ""
        sys.stderr.write(sanitize(f"{self.paint_stderr('red', 'error:')} {where}{problem.cause}\n"))
        if problem.remedy:
            sys.stderr.write(sanitize(f"  help: {problem.remedy}\n"))

    def print_findings(self, findings: Iterable[Finding], *, threshold: Level) -> None:
        """Print findings to stderr. -q hides informational ones below `threshold`."""
        visible = (
            item
            for item in findings
            if not self.quiet
            or table.is_warning_or_error(item)
            or finding_report.has_level((item,), threshold)
        )
        sys.stderr.writelines(
            f"{sanitize(line)}\n" for line in format_findings(visible, self.paint_stderr)
        )


def _dump_json(value: Any) -> str:
    """Serialize with orjson, falling back to `json` for large numbers and non-string keys."""
    try:
        return orjson.dumps(value, option=orjson.OPT_INDENT_2).decode()
    except TypeError:
        return json.dumps(value, indent=2, ensure_ascii=False)


def pluralize(number: int, noun: str) -> str:
    """Format a count, such as ``1 change`` or ``2 changes``."""
    return f"{number} {noun}{'' if number == 1 else 's'}"


def finding_to_json(finding: Finding) -> dict[str, Any]:
    """Convert a finding to JSON values, reusing istioctl's keys where they apply."""
    return {
        "code": finding.code,
        "level": table.get_level(finding),
        "objects": [
            {"group": ref.group, "kind": ref.kind, "namespace": ref.namespace, "name": ref.name}
            for ref in finding.refs
        ],
        "origin": str(finding.origin) if finding.origin else "",
        "path": finding.path,
        "message": table.format_message(finding),
        "help": table.format_help(finding),
        "difference": str(finding.difference),
    }


def wrap_in_list(objects: Iterable[Mapping[str, Any]]) -> dict[str, Any]:
    """Wrap objects in a `List`, as kubectl does."""
    return {"apiVersion": "v1", "kind": "List", "items": list(objects)}


def format_findings(findings: Iterable[Finding], paint: Colorizer) -> Iterator[str]:
    """Format each distinct finding once, followed by the other objects it applies to."""
    for group in finding_report.group_findings(findings):
        yield from format_finding(group.finding, paint)
        if group.others:
            names = ", ".join(map(str, group.others[:MAX_LISTED_OBJECTS]))
            rest = len(group.others) - MAX_LISTED_OBJECTS
            yield f"  also: {names}{f' and {rest} more' if rest > 0 else ''}"


def format_finding(finding: Finding, paint: Colorizer) -> Iterable[str]:
    """Format ``LEVEL [CODE] (Kind ns/name file:line) message`` and a ``help:`` line."""
    level = table.get_level(finding)
    where = " ".join(map(str, (*finding.refs[:1], *([finding.origin] if finding.origin else ()))))
    location = f" ({where})" if where else ""
    text = table.format_message(finding)
    if finding.path and finding.path not in text:
        text = f"{finding.path}: {text}"
    cause = f" [{differences.get_name(finding.difference)}]" if finding.difference else ""
    yield f"{paint(_LEVELS[level], level)} [{finding.code}]{location} {text}{cause}"
    remedy = table.format_help(finding)
    if remedy:
        yield f"  help: {remedy}"
