"""Report the traffic changes that do harm: lost URLs, and lost privacy or authentication."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ingressctl.api.kserve import inferenceservices
from ingressctl.api.refs import Ref
from ingressctl.core.finding_codes import codes
from ingressctl.core.results.outcome import Finding
from ingressctl.plan.traffic.model import ChangeKind, TrafficChange

FINDING_CODES: Mapping[ChangeKind, str] = {
    "lost": codes.URL_STOPS_ANSWERING,
    "public": codes.PRIVATE_SERVICE_BECOMES_PUBLIC,
    "unprotected": codes.URL_LOSES_ITS_AUTHENTICATION,
}
MAX_SEPARATE_FINDINGS = 5
"""Above this many owners, their findings share one message and are printed once."""


def iter_findings(changes: tuple[TrafficChange, ...]) -> Iterator[Finding]:
    """Yield one finding per owner that loses URLs, and one per owner that becomes public."""
    for kind, code in FINDING_CODES.items():
        by_owner: dict[Ref, dict[str, None]] = {}
        harmed = {one.owner for one in changes if one.kind == kind and not _ends_canary(one)}
        for change in sorted(changes, key=_is_redirect):  # a redirect's match is hard to read
            if change.kind == kind:
                url = f"{change.subject} ({change.detail})" if change.detail else change.subject
                by_owner.setdefault(change.owner, {})[url] = None
        for owner, (first, *rest) in by_owner.items():
            urls = f"{first} and {len(rest)} more" if rest else first
            if len(by_owner) > MAX_SEPARATE_FINDINGS:
                urls = f"URLs of {len(by_owner)} objects"
            yield Finding.of(code, owner, urls=urls).lower_if(owner not in harmed)


def _is_redirect(change: TrafficChange) -> bool:
    return bool(change.before and change.before.rule.status)


def _ends_canary(change: TrafficChange) -> bool:
    """Return whether the change only removes the tag that every promotion removes."""
    is_service = change.owner.group_kind == inferenceservices.KIND
    prefix = f"{inferenceservices.PREVIOUS_TAG}-{change.owner.name}-"
    return change.kind == "lost" and is_service and change.host.startswith(prefix)
