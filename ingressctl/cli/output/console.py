"""Print results to stdout and diagnostics to stderr, with optional color."""

import json
import os
import re
import sys
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from typing import TYPE_CHECKING, Any, TextIO

import orjson

from ingressctl.api.formats.mappings import group_by
from ingressctl.api.formats.messages import field_paths, manual_pages, terminal_text
from ingressctl.api.formats.messages.spelling import format_list
from ingressctl.api.records import Record
from ingressctl.cli.exit_status import Problem
from ingressctl.cli.options import OutputFlags, Threshold
from ingressctl.cli.output import finding_groups, hints, layout
from ingressctl.cli.output.hints import HintFlags
from ingressctl.cli.output.setup_line import SetupLine, drop_assumptions
from ingressctl.core import findings as table
from ingressctl.core.compat import differences
from ingressctl.core.results.outcome import Finding
from ingressctl.plan.checks import finding_report
from ingressctl.plan.manifests import yaml_writer

if TYPE_CHECKING:  # importing this loads every source, which `version` does not need
    from ingressctl.plan.manifests.loader import Diagnostic

MAX_LISTED_OBJECTS = 3
"""The number of additional objects that are named under a grouped finding."""

_CODES: Mapping[str, str] = {"red": "31", "green": "32", "yellow": "33", "cyan": "36", "bold": "1"}
_LEVELS: Mapping[str, str] = {"error": "red", "warning": "yellow", "info": "cyan"}

_COLOR_MARKER = f"<color-{os.urandom(8).hex()}>"
"""Stands for the start of a color code until the text is escaped. No input can contain it."""
_COLOR_CODE = re.compile(rf"{_COLOR_MARKER}\d+m")
_MESSAGE_LABELS = ("notice:", "warning:", "error:", "  help:")
"""The starts of the lines on stderr that are sentences. Other lines may be commands to copy."""


def sanitize(text: str) -> str:
    """Return the text as one line, in which only the colors of a `Colorizer` take effect."""
    return terminal_text.escape_line(text).replace(_COLOR_MARKER, "\x1b[")


def wrap_line(line: str, width: int, hanging: int = 4) -> list[str]:
    """Break a line between words, and indent the rest. Colors take no room.

    A hint stays whole up to the end of its command, because a copy of a broken one would not run.
    """
    plain = _COLOR_CODE.sub("", line)
    indent = " " * (len(plain) - len(plain.lstrip(" ")) + hanging)
    if hints.has_command(line):
        head, advice = hints.split_advice(line) if len(plain) > width else (line, "")
        return [head, *(layout.wrap(indent + advice, width, indent) if advice else ())]
    first, *rest = layout.wrap(plain, width, indent) or [""]
    colored = line[: max((code.end() for code in _COLOR_CODE.finditer(line)), default=0)]
    start = _COLOR_CODE.sub("", colored)
    if not first.startswith(start):  # a color would span several lines
        return [line]
    return [colored + first.removeprefix(start), *rest]


def should_colorize(choice: str, stream: TextIO) -> bool:
    """Decide on color from the flag, then the environment, then the terminal."""
    if choice != "auto":
        return choice == "always"
    if os.environ.get("NO_COLOR"):
        return False
    if os.environ.get("FORCE_COLOR"):
        return True
    return stream.isatty() and os.environ.get("TERM") != "dumb"


class Colorizer(Record):
    """Marks text with colors if enabled. A `Printer` turns the marks into ANSI codes."""

    enabled: bool

    def __call__(self, color: str, text: str) -> str:
        """Return the text in the given color."""
        if not (self.enabled and text):
            return text
        return f"{_COLOR_MARKER}{_CODES[color]}m{text}{_COLOR_MARKER}0m"


class Printer:
    """Writes a command's output to stdout and stderr."""

    def __init__(self, output_flags: OutputFlags) -> None:
        self.quiet = output_flags.quiet
        self.debug = output_flags.debug
        self.paint = Colorizer(should_colorize(output_flags.color, sys.stdout))
        self.paint_stderr = Colorizer(should_colorize(output_flags.color, sys.stderr))
        self._printed: set[str] | None = None
        self._printed_topics: set[str] = set()
        self._deferred: list[str] | None = None
        self.omitted_notices: set[str] | None = None
        """The texts of the notices that are only counted, or None if all are printed."""
        self._shows_all = False
        self._summarized_level = 0
        self.hint_flags = HintFlags()
        self.setup_line = SetupLine()
        self.folds_assumptions = False
        """Whether each set-up line waits for the findings that `fold_assumptions` adds to it."""
        self._held_setups: list[SetupLine] = []
        self.reports_readiness = False
        """Whether readiness is the command's answer, so that it must say if that is assumed."""
        self.wraps_setup = False
        """Whether the set-up line is wrapped, because the rest of the output is."""
        self.is_brief = False
        """Whether the notices about skipped input are replaced by a part of the set-up line.

        On a terminal, that line then also leaves the details of its assumptions to --show-all.
        """

    @contextmanager
    def defer_notices(self) -> Iterator[None]:
        """Hold back the lines of `info` until the end of the block, so that results come first."""
        deferred: list[str] = []
        self._deferred = deferred
        try:
            yield
        finally:
            self._deferred = None
            if deferred:
                sys.stdout.flush()
                sys.stderr.writelines(deferred)

    @contextmanager
    def count_unrelated_notices(self, *, show_all: bool) -> Iterator[None]:
        """Let the block omit the notices about unchanged files, and count them at its end."""
        self.omitted_notices, self._shows_all = None if show_all else set(), show_all
        try:
            yield
        finally:
            if self.omitted_notices:
                count = pluralize(len(self.omitted_notices), "notice")
                self.info(f"notice: omitted {count} about unchanged files (see --show-all)")
            self.omitted_notices = None

    def print_setup(self) -> None:
        """Print what `setup_line` has collected, or hold it for the findings. Start a new line."""
        setup, self.setup_line = self.setup_line, SetupLine()
        if self.folds_assumptions:
            self._held_setups.append(setup)
        else:
            self._print_setup_line(setup)

    def fold_assumptions(self, findings: tuple[Finding, ...]) -> tuple[Finding, ...]:
        """Print the next held set-up line with the findings' assumptions, and return the others."""
        if not self._held_setups:
            return findings
        setup = self._held_setups.pop(0)
        setup.assume_findings(findings)
        self._print_setup_line(setup)
        return drop_assumptions(findings)

    def print_held_setups(self) -> None:
        """Print the set-up lines of a command that ends before it has its findings."""
        while self._held_setups:
            self._print_setup_line(self._held_setups.pop(0))

    def _print_setup_line(self, setup: SetupLine) -> None:
        is_short = self.is_brief and sys.stderr.isatty()
        if not (text := setup.format(is_short=is_short, shows_all=self._shows_all)):
            return
        width = layout.get_width(sys.stderr) if self.wraps_setup else sys.maxsize
        for line in layout.wrap(f"notice: {text}", width):
            self.info(line)

    def skip_repeated_notices(self) -> None:
        """Make `info` print each distinct line only once from now on."""
        self._printed = set()

    def print_lines(self, lines: Iterable[str]) -> None:
        """Print lines to stdout. A line break inside one of them is escaped."""
        self._write_lines(map(self.hint_flags.complete, lines))

    def _write_lines(self, lines: Iterable[str]) -> None:
        text = terminal_text.join_lines(list(lines)).replace(_COLOR_MARKER, "\x1b[")
        if text:
            sys.stdout.write(f"{text}\n")

    def print_prose(self, lines: Iterable[str]) -> None:
        """Print lines to stdout, wrapped on a terminal. Logs and scripts get them whole."""
        lines = map(self.hint_flags.complete, lines)
        if sys.stdout.isatty():
            width = layout.get_width(sys.stdout)
            lines = [part for line in lines for part in wrap_line(line, width)]
        self._write_lines(lines)

    def print_raw(self, text: str) -> None:
        """Write text to stdout unchanged. The caller must have escaped any input in it."""
        sys.stdout.write(text)

    def print_json(self, value: Any) -> None:
        """Print a JSON document, preserving key order."""
        sys.stdout.writelines((terminal_text.escape_serialized(_dump_json(value)), "\n"))

    def print_objects(self, objects: list[Mapping[str, Any]], output_format: str) -> None:
        """Print one object, or a List of several, as JSON or YAML."""
        value = objects[0] if len(objects) == 1 else wrap_in_list(objects)
        if output_format == "json":
            self.print_json(value)
        elif len(objects) > 1:  # one at a time, because the lines of all take much memory
            self.print_raw("apiVersion: v1\nkind: List\nitems:\n")
            for obj in objects:
                self.print_raw(terminal_text.escape_serialized(yaml_writer.dump([obj])))
        else:
            self.print_raw(terminal_text.escape_serialized(yaml_writer.dump(value)))

    def info(self, text: str) -> None:
        """Print a line to stderr unless -q is set."""
        if self._printed is not None:
            if text in self._printed:
                return
            self._printed.add(text)
        if not self.quiet:
            write = sys.stderr.write if self._deferred is None else self._deferred.append
            write(_format_message(self.hint_flags.complete(text)))

    def warn(self, text: str) -> None:
        """Print a line to stderr, even with -q."""
        sys.stderr.write(_format_message(self.hint_flags.complete(text)))

    def print_denial(
        self, text: str, *, is_warning: bool = False, is_summary: bool = False
    ) -> None:
        """Report a missing permission, unless a summary of at least the same level was printed."""
        level = 2 if is_warning else 1
        if level <= self._summarized_level:
            return
        if is_summary:
            self._summarized_level = level
        if is_warning:
            self.warn(f"{self.paint_stderr('yellow', 'warning:')} {text}")
        else:
            self.info(f"{self.paint_stderr('cyan', 'notice:')} {text}")

    def print_notices(self, notes: Iterable[Diagnostic]) -> None:
        """Print notices about the inputs unless -q is set."""
        notes = tuple(notes)
        if self.is_brief and sum(note.is_routine for note in notes) > 1:
            self.setup_line.assume("no routes in the skipped input (see --show-all)")
            notes = tuple(note for note in notes if not note.is_routine)
        notes = tuple(note for note in notes if note.topic not in self._printed_topics)
        self._printed_topics.update(note.topic for note in notes if note.topic)
        for line in _group_notices(notes, lists_all=self._shows_all):
            self.info(f"{self.paint_stderr('cyan', 'notice:')} {line}")

    def print_warnings(self, notes: Iterable[Diagnostic]) -> None:
        """Print warnings about the inputs, even with -q."""
        for line in _group_notices(notes, lists_all=self._shows_all):
            self.warn(f"warning: {line}")

    def print_error(self, problem: Problem) -> None:
        """Print an error and its suggested fix, even with -q."""
        where = f"{problem.where}: " if problem.where else ""
        first, *rest = f"{where}{problem.cause}".split("\n")
        self.warn(f"{self.paint_stderr('red', 'error:')} {first}")
        for line in rest:  # such as the log of a program that failed
            self.warn(f"  | {line}")
        if problem.remedy:
            self.warn(f"  help: {manual_pages.cite(problem.remedy)}")

    def print_findings(
        self, findings: Iterable[Finding], *, threshold: Threshold, is_condensed: bool = False
    ) -> None:
        """Print findings to stderr. -q hides informational ones below `threshold`.

        Logs and scripts get a line per finding. A terminal, or `is_condensed`, gets wrapped text.
        """
        visible = (
            item
            for item in findings
            if not self.quiet
            or table.is_warning_or_error(item)
            or finding_report.has_level((item,), threshold)
        )
        if is_condensed or sys.stderr.isatty():
            width = layout.get_width(sys.stderr)
            lines = format_condensed(visible, self.paint_stderr, width, self.hint_flags)
        else:
            lines = map(self.hint_flags.complete, format_findings(visible, self.paint_stderr))
        sys.stdout.flush()  # the two streams may share a pipe
        sys.stderr.writelines(f"{sanitize(line)}\n" for line in lines)


class SilentPrinter(Printer):
    """Prints no diagnostics, for work that repeats what the command has already reported."""

    def __init__(self) -> None:
        super().__init__(OutputFlags(quiet=True))

    def warn(self, text: str) -> None:
        """Drop the line."""


def _format_message(text: str) -> str:
    """Return a line for stderr. A terminal gets a sentence wrapped between words."""
    lines = [text]
    if sys.stderr.isatty() and _COLOR_CODE.sub("", text).startswith(_MESSAGE_LABELS):
        lines = wrap_line(text, layout.get_width(sys.stderr), hanging=2)
    return "".join(f"{sanitize(line)}\n" for line in lines)


def merge_as_printed(
    findings: Iterable[Finding], *, is_condensed: bool = False
) -> tuple[Finding, ...]:
    """Return the findings to count, of which `print_findings` may print several as one."""
    if is_condensed or sys.stderr.isatty():
        return tuple(group.finding for group in finding_groups.condense(findings))
    return tuple(findings)


def _group_notices(notes: Iterable[Diagnostic], *, lists_all: bool) -> Iterator[str]:
    """Format equal notices as one line, with the first details.

    The line names each location that has a model, or else the first one, and counts the others.
    """
    groups = group_by(dict.fromkeys(notes), lambda note: (note.text, note.remedy))
    for (text, remedy), group in groups.items():
        named = group if lists_all else [note for note in group if note.has_model] or group[:1]
        places = (
            f"{note.origin}: {note.path}" if note.path else str(note.origin) for note in named
        )
        where = ", ".join(dict.fromkeys(places))
        if rest := len(group) - len(named):
            where += f" and {rest} more"
        details = list(dict.fromkeys(item.detail for item in (*named, *group) if item.detail))
        listed = "; ".join(details[:MAX_LISTED_OBJECTS])
        listed += "; ..." if details[MAX_LISTED_OBJECTS:] else ""
        yield ": ".join(filter(None, (where, text, listed))) + (f" ({remedy})" if remedy else "")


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
        "objects": [ref._asdict() for ref in finding.refs],
        "origin": str(finding.origin) if finding.origin else "",
        "path": finding.path,
        "message": table.format_message(finding),
        "help": table.format_help(finding),
        "difference": str(finding.difference),
    }


def wrap_in_list(objects: Iterable[Mapping[str, Any]]) -> dict[str, Any]:
    """Wrap objects in a `List`, as kubectl does."""
    return {"apiVersion": "v1", "kind": "List", "items": list(objects)}


def format_findings(
    findings: Iterable[Finding], paint: Colorizer, printed_help: set[str] | None = None
) -> Iterator[str]:
    """Format each distinct finding once, followed by the other objects it applies to.

    A help line follows only the first finding that has it. `printed_help` carries those lines from
    one call to the next.
    """
    printed_help = set() if printed_help is None else printed_help
    for group in finding_report.group_findings(findings):
        yield from _format_group(group, paint, printed_help)


def format_condensed(
    findings: Iterable[Finding], paint: Colorizer, width: int, hint_flags: HintFlags
) -> Iterator[str]:
    """Format similar findings as one, most severe first, and wrap them between words."""
    printed_help: set[str] = set()
    for group in finding_groups.condense(findings):
        text, *details = _format_group(group, paint, printed_help)
        yield from wrap_line(text, width)
        for line in details:
            yield from wrap_line(hint_flags.complete(line), width, hanging=2)


def _format_group(
    group: finding_report.FindingGroup, paint: Colorizer, printed_help: set[str]
) -> list[str]:
    text, *help_lines = format_finding(group.finding, paint)
    lines = [text, *(line for line in help_lines if line not in printed_help)]
    printed_help.update(help_lines)
    if group.others:
        lines.append(f"  also: {format_list(group.others, MAX_LISTED_OBJECTS)}")
    return lines


def format_finding(finding: Finding, paint: Colorizer) -> Iterable[str]:
    """Format ``LEVEL [CODE] (Kind ns/name file:line) message`` and a ``help:`` line."""
    level = table.get_level(finding)
    where = " ".join(map(str, (*finding.refs[:1], *([finding.origin] if finding.origin else ()))))
    location = f" ({where})" if where else ""
    text = field_paths.prefix_message(finding.path, table.format_message(finding))
    cause = f" [{differences.get_name(finding.difference)}]" if finding.difference else ""
    yield f"{paint(_LEVELS[level], level)} [{finding.code}]{location} {text}{cause}"
    remedy = table.format_help(finding)
    if remedy:
        yield f"  help: {remedy}"
