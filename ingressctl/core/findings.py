"""Look up finding codes, which `finding_codes` defines, and format their messages."""

import shlex
from string import Formatter

import ingressctl.finding_codes.codes  # noqa: F401 - defines every code, and is never deferred
from ingressctl.api.formats.messages import manual_pages
from ingressctl.api.limits import shorten
from ingressctl.core import finding_facts
from ingressctl.core.results.outcome import Finding, Level
from ingressctl.finding_codes.definition import DEFINITIONS, FindingDefinition
from ingressctl.finding_codes.harm import HARMLESS_WARNINGS
from ingressctl.finding_codes.symptoms import TRACED

TABLE: dict[str, FindingDefinition] = DEFINITIONS


class _LenientFormatter(Formatter):
    """A formatter that renders a missing argument as ``<name>`` instead of raising."""

    def get_value(self, key: int | str, args: object, kwargs: object) -> object:
        assert isinstance(kwargs, dict)
        return kwargs.get(key, f"<{key}>")


_FORMATTER = _LenientFormatter()


def get_definition(finding: Finding) -> FindingDefinition:
    """Return the definition of the finding's code."""
    return TABLE[finding.code]


def format_message(finding: Finding) -> str:
    """Return the sentence that describes the problem."""
    return shorten(_FORMATTER.vformat(get_definition(finding).template, (), dict(finding.args)))


def format_help(finding: Finding) -> str:
    """Return the suggested fix, or "" if there is none."""
    text = _FORMATTER.vformat(get_definition(finding).help, (), dict(finding.args))
    if get_level(finding) == "info":  # it fails no check, so there is nothing to accept
        text = text.partition("; if this is intended, ")[0]
    flag = f"--ignore {finding.code}"
    if finding.refs and text.endswith(flag):  # without an object, it would turn the check off
        text += f"={shlex.quote(str(finding.refs[0]).replace(' ', '/', 1))}"
    return shorten(manual_pages.cite(text))


def get_level(finding: Finding) -> Level:
    """Return "info", "warning" or "error"."""
    return "info" if finding.is_minor else get_definition(finding).level


def is_harmful(finding: Finding) -> bool:
    """Return whether the finding is an error, or warns of a leak, an outage or a wrong model."""
    if finding_facts.LOSS_EFFECTS.read(finding) == ("timeout",):  # the gateway's own one applies
        return False
    if get_level(finding) == "warning" and finding.code in TRACED:
        return bool(finding.failed_urls)
    return is_warning_or_error(finding) and finding.code not in HARMLESS_WARNINGS


def is_warning_or_error(finding: Finding) -> bool:
    """Return whether the finding is severe enough to print in quiet mode."""
    return get_level(finding) != "info"


def format_with_help(finding: Finding) -> str:
    """Return the message and the remedy in one line, for an Event, a condition or a log."""
    return f"{format_message(finding)}; {format_help(finding)}"
