"""The changes that are not checked, and the findings that report them."""

from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from ingressctl.api.formats.messages.spelling import format_list
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Ref
from ingressctl.core.results.outcome import Finding, Origin
from ingressctl.finding_codes import codes
from ingressctl.plan.checks.finding_report import Suppression

MAX_NAMES = 5


class Cause(NamedTuple):
    """Why a change is not checked. `text` may have ``{details}``, a list of fields or names."""

    text: str
    remedy: str
    is_minor: bool = False
    """Whether it is unknown if there is a change at all, which must not fail a gate."""


class Gap(Record):
    """A change that is not checked. For a chart or file, `ref` has its form as the kind."""

    ref: Ref
    cause: Cause
    origins: tuple[Origin, ...]
    details: tuple[str, ...] = ()


def to_findings(gaps: Iterable[Gap], suppressions: Sequence[Suppression]) -> Iterator[Finding]:
    """Yield one finding per cause.

    A suppressed gap gets a finding of its own, so that it does not hide others of the same cause.
    """
    by_cause: dict[Cause, list[Gap]] = {}
    for gap in gaps:
        alone = _build_finding([gap])
        if any(item.matches(alone) for item in suppressions):
            yield alone
        else:
            by_cause.setdefault(gap.cause, []).append(gap)
    yield from map(_build_finding, by_cause.values())


def _build_finding(gaps: Sequence[Gap]) -> Finding:
    cause = gaps[0].cause
    origins = [origin for gap in gaps for origin in gap.origins]
    details = _summarize(item for gap in gaps for item in gap.details)
    refs = list(dict.fromkeys(gap.ref for gap in gaps))
    text = cause.text.replace("{details}", details)
    # Name the objects if there are several, unless the cause already does.
    if len(refs) > 1 and not all(ref.name in text for ref in refs):
        text += f" ({_summarize(map(str, refs))})"
    finding = Finding.of(
        codes.UNKNOWN_OBJECTS_CHANGED,
        *refs,
        files=_summarize(origin.file for origin in origins) or "the input",
        cause=text,
        remedy=cause.remedy,
    )
    return replace(finding, origin=next(iter(origins), None), is_minor=cause.is_minor)


def _summarize(names: Iterable[str]) -> str:
    return format_list(list(dict.fromkeys(names)), MAX_NAMES)
