"""Report the traffic changes that do harm: lost URLs, and lost privacy or authentication."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ingressctl.api.kserve import inferenceservices
from ingressctl.api.refs import Ref
from ingressctl.core.finding_codes import codes
from ingressctl.core.results.outcome import Finding
from ingressctl.plan.traffic import affected_requests, llm_selectors
from ingressctl.plan.traffic.model import ChangeKind, TrafficChange

FINDING_CODES: Mapping[ChangeKind, str] = {
    "lost": codes.URL_STOPS_ANSWERING,
    "public": codes.PRIVATE_SERVICE_BECOMES_PUBLIC,
    "unprotected": codes.URL_LOSES_ITS_AUTHENTICATION,
}
MAX_SEPARATE_FINDINGS = 5
"""Above this many owners, their findings share one message and are printed once."""


def iter_findings(changes: tuple[TrafficChange, ...]) -> Iterator[Finding]:
    """Yield one finding for each owner and each kind of harm that it suffers."""
    for kind, code in FINDING_CODES.items():
        by_owner: dict[Ref, list[TrafficChange]] = {}
        for change in changes:
            if change.kind == kind:
                by_owner.setdefault(change.owner, []).append(change)
        is_summarized = len(by_owner) > MAX_SEPARATE_FINDINGS
        for owner, own in by_owner.items():
            urls = f"URLs of {len(by_owner)} objects" if is_summarized else _summarize(own)
            yield Finding.of(code, owner, urls=urls).lower_if(all(map(_ends_canary, own)))


def _summarize(changes: list[TrafficChange]) -> str:
    """Describe one change and count the others. A redirect's match is the hardest to read."""
    if all(change.selector for change in changes):
        return _summarize_selectors(changes)
    first = min(changes, key=_is_redirect)
    text = affected_requests.describe(first)
    if first.detail:
        text += f" ({first.detail})"
    others = len({(change.subject, change.detail) for change in changes}) - 1
    return f"{text} and {others} more" if others else text


def _summarize_selectors(changes: list[TrafficChange]) -> str:
    """Name the language models, instead of the many rules that KServe writes for each."""
    first = min(changes, key=lambda change: not llm_selectors.is_model(change))
    subject = first.selector
    if not llm_selectors.is_model(first):
        subject = f"paths under {subject.removesuffix('/*')}"
    text = f"{subject} at {llm_selectors.format_location(first)}"
    others = len({(change.selector, change.host) for change in changes}) - 1
    return f"{text} and {others} more" if others else text


def _is_redirect(change: TrafficChange) -> bool:
    return bool(change.before and change.before.rule.status)


def _ends_canary(change: TrafficChange) -> bool:
    """Return whether the change only removes the tag that every promotion removes."""
    is_service = change.owner.group_kind == inferenceservices.KIND
    prefix = f"{inferenceservices.PREVIOUS_TAG}-{change.owner.name}-"
    return change.kind == "lost" and is_service and change.host.startswith(prefix)
