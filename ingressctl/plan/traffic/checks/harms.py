"""Report the traffic changes that do harm: lost URLs, wrong models and lost protection."""

from collections import Counter
from collections.abc import Collection, Iterator, Mapping

from ingressctl.api.records import replace
from ingressctl.api.refs import Ref, ref_of
from ingressctl.core import naming
from ingressctl.core.calls import backends
from ingressctl.core.findings import is_warning_or_error
from ingressctl.core.kinds import (
    GATEWAY,
    HTTP_ROUTE,
    ISTIO_GATEWAY,
    SERVICE,
    VIRTUAL_SERVICE,
)
from ingressctl.core.missing_objects import presence
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.plan.traffic import affected_requests, backend_owners, llm_selectors, main_url
from ingressctl.plan.traffic.checks import routine_changes
from ingressctl.plan.traffic.model import ChangeKind, Destination, TrafficChange
from ingressctl.plan.traffic.routing_state import RoutingState, iter_services

FINDING_CODES: Mapping[ChangeKind, str] = {
    "lost": codes.URL_STOPS_ANSWERING,
    "public": codes.PRIVATE_SERVICE_BECOMES_PUBLIC,
    "unprotected": codes.URL_LOSES_ITS_AUTHENTICATION,
}
MAX_SEPARATE_FINDINGS = 5
"""Above this many owners, their findings share one message and are printed once."""
_LEAKS = (codes.PRIVATE_BACKEND_EXPOSED, codes.AUTHENTICATION_BYPASSED)
_BYPASSED_COMPONENTS = {
    codes.CANARIES_BYPASSED_IN_CLUSTER: "predictor",
    codes.CANARY_BEHIND_TRANSFORMER: "transformer",
}
_GATEWAY_KINDS = {HTTP_ROUTE: GATEWAY, VIRTUAL_SERVICE: ISTIO_GATEWAY}


def iter_findings(
    changes: tuple[TrafficChange, ...],
    before: RoutingState,
    after: RoutingState,
    earlier: Collection[Finding] = (),
) -> Iterator[Finding]:
    """Yield one finding for each owner and each kind of harm that it suffers.

    Losing a URL is no harm if one of the base's `earlier` findings warns that it leaks a model.
    """
    leaks = [item for item in earlier if item.code in _LEAKS and is_warning_or_error(item)]

    def is_harmful(change: TrafficChange) -> bool:
        old = change.before if change.kind == "lost" else None
        is_repair = old is not None and any(_meets(old, leak, before) for leak in leaks)
        return not (is_repair or routine_changes.is_routine(change, before, after))

    for kind, code in FINDING_CODES.items():
        by_owner: dict[Ref, list[TrafficChange]] = {}
        for change in changes:
            if change.kind == kind:
                by_owner.setdefault(change.owner, []).append(change)
        is_summarized = len(by_owner) > MAX_SEPARATE_FINDINGS
        for owner, own in by_owner.items():
            state = before if kind == "lost" else after
            harmful = list(filter(is_harmful, own))
            urls = f"URLs of {len(by_owner)} objects"
            if not is_summarized:
                urls = _summarize(harmful or own, state)
            yield Finding.of(code, owner, urls=urls).lower_if(not harmful)
    yield from _iter_left_gateways(changes, before)
    yield from _iter_misdirected(changes, before, after)


def iter_widened(
    changes: tuple[TrafficChange, ...], after: RoutingState, known: Collection[Finding]
) -> Iterator[Finding]:
    """Yield a `known` leak or bypass again if a user's rule sends further requests into it."""
    findings = [item for item in known if item.code in (*_LEAKS, *_BYPASSED_COMPONENTS)]
    for change in changes if findings else ():
        old, new = change.before, change.after
        if new is None or new.owner != new.rule.source:
            continue
        for finding in findings:
            if _meets(new, finding, after) and not (old and _meets(old, finding, after)):
                yield replace(finding, failed_urls=finding.failed_urls | {change.subject})


def _meets(destination: Destination, finding: Finding, state: RoutingState) -> bool:
    """Return whether a request takes the way that a leak or a bypass of the canaries names."""
    is_named = destination.rule.source in finding.refs
    if finding.code in _LEAKS:
        is_named = is_named or destination.owner == finding.refs[0]  # as a DomainMapping is
        is_public = state.is_public(destination.gateway)
        return is_named and is_public and finding.refs[1] in _list_receivers(destination, state)
    component = _BYPASSED_COMPONENTS[finding.code]
    services = (ref for ref in destination.services if ref.group_kind == SERVICE)
    found = filter(None, (backends.identify(ref, state.reader) for ref in services))
    reached = {(item.owner, item.component) for item in found if item.role == "component"}
    return (is_named or component == "transformer") and (finding.refs[0], component) in reached


def _iter_misdirected(
    changes: tuple[TrafficChange, ...], before: RoutingState, after: RoutingState
) -> Iterator[Finding]:
    """Report each rule that still exists, but whose requests all go to another model now."""
    found: dict[tuple[Ref, str], Finding] = {}
    for change in changes:
        old, new = change.before, change.after
        if not (change.is_whole_match and old and new):
            continue
        if others := _list_receivers(new, after) - _list_receivers(old, before):
            finding = Finding.of(
                codes.REQUEST_FAILS,
                *dict.fromkeys((change.owner, new.rule.source)),
                url=affected_requests.describe(change),
                problem=f"{new.rule.source} {new.rule.name} now sends it to {min(others)}",
                remedy="narrow that rule, or delete the rule that it replaces",
            )
            found.setdefault((change.owner, old.rule.name), finding)
    yield from found.values()


def _list_receivers(destination: Destination, state: RoutingState) -> set[Ref]:
    """Return the models that a request reaches, and the backends that belong to none."""
    receivers = set()
    for _, split in destination.targets:
        workloads = map(ref_of, backend_owners.list_workloads(split.target, state.reader))
        roots = {backend_owners.find_root(ref, state.reader) for ref in workloads}
        receivers |= roots or set(iter_services((split,)))
    return receivers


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
