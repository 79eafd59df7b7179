"""Report the traffic changes that do harm: lost URLs, and lost privacy or authentication."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping

from ingressctl.api.annotations import keys
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, annotations_of
from ingressctl.core import backends, naming, presence
from ingressctl.core.kinds import GATEWAY, HTTP_ROUTE, ISTIO_GATEWAY, VIRTUAL_SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.plan.traffic import affected_requests, llm_selectors, main_url
from ingressctl.plan.traffic.model import ChangeKind, TrafficChange
from ingressctl.plan.traffic.routing_state import RoutingState

FINDING_CODES: Mapping[ChangeKind, str] = {
    "lost": codes.URL_STOPS_ANSWERING,
    "public": codes.PRIVATE_SERVICE_BECOMES_PUBLIC,
    "unprotected": codes.URL_LOSES_ITS_AUTHENTICATION,
}
MAX_SEPARATE_FINDINGS = 5
"""Above this many owners, their findings share one message and are printed once."""
_GATEWAY_KINDS = {HTTP_ROUTE: GATEWAY, VIRTUAL_SERVICE: ISTIO_GATEWAY}


def iter_findings(
    changes: tuple[TrafficChange, ...], before: RoutingState, after: RoutingState
) -> Iterator[Finding]:
    """Yield one finding for each owner and each kind of harm that it suffers."""
    for kind, code in FINDING_CODES.items():
        by_owner: dict[Ref, list[TrafficChange]] = {}
        for change in changes:
            if change.kind == kind:
                by_owner.setdefault(change.owner, []).append(change)
        is_summarized = len(by_owner) > MAX_SEPARATE_FINDINGS
        for owner, own in by_owner.items():
            state = before if kind == "lost" else after
            urls = f"URLs of {len(by_owner)} objects" if is_summarized else _summarize(own, state)
            is_routine = all(
                _ends_canary(change, before, after) or _refuses_ignored_tag(change, after)
                for change in own
            )
            yield Finding.of(code, owner, urls=urls).lower_if(is_routine)
    yield from _iter_left_gateways(changes, before)


def _iter_left_gateways(
    changes: tuple[TrafficChange, ...], before: RoutingState
) -> Iterator[Finding]:
    """Group an owner's hosts by the gateways that they leave, which need not be the same."""
    groups: dict[tuple[Ref, str], list[TrafficChange]] = {}
    for change in changes:
        left = [name for name in change.left_gateways if not _is_missing(name, change.host, before)]
        if change.is_public and left:
            groups.setdefault((change.owner, ", ".join(left)), []).append(
                replace(change, detail="")
            )
    counts = Counter(gateways for _, gateways in groups)
    for (owner, gateways), own in groups.items():
        is_summarized = counts[gateways] > MAX_SEPARATE_FINDINGS
        urls = f"URLs of {counts[gateways]} objects" if is_summarized else _summarize(own, before)
        yield Finding.of(codes.HOST_LEAVES_GATEWAY, owner, urls=urls, gateways=gateways)


def _is_missing(gateway: str, host: str, state: RoutingState) -> bool:
    """Return whether a host's Gateway is known not to exist, so that DNS cannot point to it."""
    namespace, _, name = gateway.rpartition("/")
    attached = (item for item in state.find_virtual_hosts(host) if gateway in item.entries)
    kinds = {_GATEWAY_KINDS.get(rule.source.group_kind) for item in attached for rule in item.rules}
    refs = [Ref(*kind, namespace, name) for kind in kinds if kind]
    return bool(refs) and all(presence.is_missing(ref, state.reader) for ref in refs)


def _summarize(changes: list[TrafficChange], state: RoutingState) -> str:
    """Describe the change at the main URL, and count the others. A redirect is hard to read."""
    if all(change.selector for change in changes):
        return _summarize_selectors(changes)
    owner = state.reader.get(changes[0].owner)
    first = min(changes, key=lambda item: (_is_redirect(item), main_url.rank(item.host, owner)))
    text = affected_requests.describe(first)
    if first.kind == "lost" and not (first.is_public or naming.is_service_host(first.host)):
        text += " (in the cluster)"  # a public gateway may still serve the same name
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


def _refuses_ignored_tag(change: TrafficChange, after: RoutingState) -> bool:
    """Return whether tag routing only starts to refuse a header that selected nothing before."""
    annotations = annotations_of(after.reader.get(change.owner) or {})
    if change.kind != "lost" or not inferenceservices.is_tag_routing_requested(annotations):
        return False
    header = annotations.get(keys.TAG_HEADER) or inferenceservices.DEFAULT_TAG_HEADER
    return bool(change.detail) and change.list_unmatched_headers() == [header.lower()]


def _ends_canary(change: TrafficChange, before: RoutingState, after: RoutingState) -> bool:
    """Return whether the change only removes the host or header of a tag whose canary ended."""
    owner = change.owner
    if change.kind != "lost" or owner.group_kind != inferenceservices.KIND:
        return False
    old, new = before.reader.get(owner), after.reader.get(owner)
    if new is None:
        return False
    tags = _list_canaries(old) - _list_canaries(new)
    if old and (found := backends.identify_host(old, change.host, before.reader)).variant:
        is_previous = found.role == "tag" and found.variant == inferenceservices.PREVIOUS_TAG
        if found.variant in tags or (
            is_previous and found.component not in _list_split_components(new)
        ):
            return True
    return _is_tag_header_lost(change, tags, old, new)


def _is_tag_header_lost(change: TrafficChange, tags: set[str], old: Raw | None, new: Raw) -> bool:
    """All components share the header's values, so `prev` may end with any of their splits."""
    still_split = _list_split_components(new)
    if not still_split or _list_split_components(old) - still_split:
        tags = tags | {inferenceservices.PREVIOUS_TAG}
    return any(change.list_matched_headers(tag) for tag in tags)


def _list_canaries(obj: Raw | None) -> set[str]:
    """Return the tags that come and go with releases. A promoted canary keeps its own."""
    service = inferenceservices.parse_lenient(obj) if obj else None
    return set(service.list_variant_names() if service else ())


def _list_split_components(service: Raw | None) -> set[str]:
    """Return the Knative-mode components whose previous revision still gets traffic."""
    spec = get_mapping(service, "spec")
    percents = {name: get_mapping(spec, name).get("canaryTrafficPercent") for name in spec}
    return {name for name, percent in percents.items() if percent not in (None, 100)}
