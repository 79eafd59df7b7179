"""Check for in-cluster traffic that bypasses the canary split."""

from collections.abc import Iterator

from ingressctl.api.formats.mappings import get_mapping, omit_keys
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.inferenceservices import SUSPEND, InferenceService, parse_lenient
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, annotations_of
from ingressctl.api.switches import Switch
from ingressctl.core.calls import backends, callers
from ingressctl.core.kinds import HTTP_ROUTE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.source import cluster_local
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext
from ingressctl.sources.kserve.inferenceservice.alias import in_cluster
from ingressctl.sources.kserve.inferenceservice.workloads.callers import split_bypass
from ingressctl.sources.kserve.inferenceservice.workloads.callers.split_bypass import Bypass

_SHARED_BYPASSES = {split_bypass.TRANSFORMER: "transformer", split_bypass.ALL_CALLERS: "predictor"}
"""The bypasses that stand for all callers of a component. Each further caller is new harm."""


def check(context: KServeContext) -> Iterator[Finding]:
    """Report callers that never reach a canary, and opt-ins that have no effect."""
    reader = context.reader.for_aliases()
    for service in context.services:
        if service.stopped or context.get_mode(service) != "Standard":
            continue
        try:
            yield from _check_annotation(service, reader)
            if context.settings.controller.has(Feature.CANARY_WEIGHTS):
                yield from _check_callers(service, reader, context.base)
        except configmaps.ConfigError:  # reported by the configuration check
            return


def _check_annotation(service: InferenceService, reader: Reader) -> Iterator[Finding]:
    if not in_cluster.is_requested(service) or split_bypass.is_address_split(service, reader):
        return
    if obstacle := in_cluster.select(service, reader).obstacle:
        yield Finding.of(
            codes.IN_CLUSTER_SPLIT_UNAVAILABLE,
            service.ref,
            path=in_cluster.ANNOTATION_PATH,
            annotation=in_cluster.ANNOTATION,
            reason=obstacle.reason,
            remedy=obstacle.remedy + split_bypass.describe_mesh(service, reader),
        )


def _check_callers(service: InferenceService, reader: Reader, base: Snapshot) -> Iterator[Finding]:
    if not service.canaries:
        return
    is_reported = (
        reader.is_enabled(Switch.GRADUAL_STABLE_SCALE_DOWN)
        or not reader.settings.controller.routes.splits_in_cluster_calls
    )
    # The harm begins with the edit that gives a canary its first share.
    has_share = any(canary.trafficPercent for canary in service.canaries)
    is_idle = not has_share and PLAN_ANNOTATION not in service.annotations
    routes = _find_own_routes(service, reader) if is_reported else ()
    for bypass in (*split_bypass.find_bypasses(service, reader), *routes):
        if is_reported or bypass.caller == split_bypass.TRANSFORMER:
            finding = bypass.to_finding(service)
            if component := _SHARED_BYPASSES.get(bypass.caller):
                found = callers.list_callers(service, service.object_name(component), reader)
                finding = replace(finding, failed_urls=frozenset(map(str, found)))
            is_old = _is_revealed(finding.refs, base) or _was_behind_transformer(
                finding.refs, base, reader
            )
            yield finding.lower_if(is_idle or is_old)
    if is_reported and split_bypass.is_explainer_stable(service, reader):
        yield Finding.of(codes.EXPLAINER_SKIPS_CANARY, service.ref, path="spec.explainer")


def _was_behind_transformer(refs: tuple[Ref, ...], base: Snapshot, reader: Reader) -> bool:
    """Return whether a change only removes a transformer that reached no canary either."""
    previous, service, *others = base.previous, *refs
    if previous is None or reader.settings.controller.routes.splits_in_cluster_calls:
        return False
    old, new = (get_mapping(snapshot.get(service), "spec") for snapshot in (previous, base))
    is_removal = "transformer" in old and omit_keys(old, "transformer") == new
    return is_removal and all(previous.get(ref) == base.get(ref) for ref in others)


def _is_revealed(refs: tuple[Ref, ...], base: Snapshot) -> bool:
    """Return whether a change only starts or closes a service, and edits none of its callers.

    The bypass is then an old one, which must hold up neither a revert nor a visibility label.
    """
    previous = base.previous
    old = parse_lenient(previous.get(refs[0]) or {}) if previous else None
    if previous is None or old is None:
        return False
    if not (old.stopped or cluster_local.asks_to_close(old.raw, base.get(refs[0]) or {})):
        return False
    return all(_read_shares(previous.get(ref)) == _read_shares(base.get(ref)) for ref in refs)


def _read_shares(obj: Raw | None) -> object:
    """Return the parts of a manifest that decide where its requests go."""
    spec = omit_keys(get_mapping(obj, "spec"), SUSPEND)
    return spec, annotations_of(obj or {}).get(PLAN_ANNOTATION)


def _find_own_routes(service: InferenceService, reader: Reader) -> Iterator[Bypass]:
    """Yield the user's routes that lead to the stable predictor, and to none of the canaries."""
    routes: dict[Ref, set[str]] = {}
    for call in callers.list_route_calls(service.ref, reader):
        found = backends.identify_call(call, reader)
        if found and found.component == "predictor":
            routes.setdefault(call.ref, set()).add(found.role)
    for ref in (ref for ref, roles in routes.items() if roles == {"component"}):
        yield Bypass(str(ref), _describe_route_remedy(ref, service, reader), ref)


def _describe_route_remedy(route: Ref, service: InferenceService, reader: Reader) -> str:
    gateway = in_cluster.select(service, reader).gateway
    if gateway is None:
        return split_bypass.describe_remedy(service, reader)
    alias = in_cluster.list_alias_hosts(service, reader)[0].name
    text = f"have the route forward to {gateway.service}, and rewrite the Host header to {alias}"
    if route.group == HTTP_ROUTE[0] and route.namespace != gateway.service.namespace:
        text += f"; that needs a ReferenceGrant in {gateway.service.namespace}"
    return text
