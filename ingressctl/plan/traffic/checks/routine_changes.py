"""Recognize the lost and opened URLs that do no harm, because they are what an edit is for."""

from ingressctl.api import calls
from ingressctl.api.annotations.tag_header import read_tag_header
from ingressctl.api.formats.mappings import get_mapping, get_text, list_items, omit_keys
from ingressctl.api.formats.network import urls
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, annotations_of
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.calls import backends
from ingressctl.core.kinds import INFERENCE_GRAPH, SERVICE
from ingressctl.core.source import cluster_local
from ingressctl.plan.traffic.model import TrafficChange
from ingressctl.plan.traffic.routing_state import RoutingState
from ingressctl.reconcile.guard import baseline
from ingressctl.sources import registry


def is_routine(change: TrafficChange, before: RoutingState, after: RoutingState) -> bool:
    """Return whether a change is a normal part of a release, or the purpose of a label."""
    tests = (_ends_canary, _refuses_idle_tag, _is_requested, _is_reverted, _undoes_setting)
    return any(test(change, before, after) for test in tests)


def _is_reverted(change: TrafficChange, before: RoutingState, after: RoutingState) -> bool:
    """Return whether a lost host is that of a component which came with a reverted version."""
    old, new = before.reader.get(change.owner), after.reader.get(change.owner)
    source = registry.BY_KIND.get(change.owner.group_kind)
    is_return = source and source.admission.is_return
    if not (change.kind == "lost" and change.before and old and new and is_return):
        return False
    if change.is_public and change.host == urls.get_host(get_text(old, "status", "url")):
        return False
    found = (backends.identify(ref, after.reader) for ref in change.before.services)
    is_gone = all(item is None or _is_removed(item, new) for item in found)
    return is_gone and is_return(new, old, after.reader)


def _is_removed(part: backends.Identity, owner: Raw) -> bool:
    """Return whether a Service, or a revision's, is of something that the spec no longer has."""
    is_absent = bool(part.component) and part.component not in get_mapping(owner, "spec")
    return is_absent or part.role == "former"


def _undoes_setting(change: TrafficChange, before: RoutingState, after: RoutingState) -> bool:
    """Return whether a host is lost to a revert of the settings, which the guard would hold."""
    settings = after.reader.settings
    kserve, *knative = baseline.list_config_maps(settings)
    if change.kind != "lost" or not settings.has_guard:
        return False
    if not settings.reverted.isdisjoint(knative):  # Knative's own controller holds nothing
        return settings.replaces_serving and settings.manages_workloads
    writes_routes = "routes" in settings.write and settings.controller.routes.reads_extensions
    return writes_routes and kserve in settings.reverted


def _is_requested(change: TrafficChange, before: RoutingState, after: RoutingState) -> bool:
    """Return whether a change is the purpose of a visibility label that its owner gains."""
    old, new = before.reader.get(change.owner), after.reader.get(change.owner)
    if not (new and change.is_public):
        return False
    if change.kind == "public":
        return change.owner.group_kind == INFERENCE_GRAPH and _is_published(old or {}, new)
    if change.kind != "lost" or change.before is None:
        return False
    if cluster_local.asks_to_close(old or {}, new):
        return True
    services = (ref for ref in change.before.services if ref.group_kind == SERVICE)
    found = filter(None, (backends.identify(ref, before.reader) for ref in services))
    components = {item.component for item in found if item.owner == change.owner}
    labels = (get_mapping(new, "spec", name, "labels") for name in components)
    return bool(components) and all(map(cluster_local.has_any_local_label, labels))


def _is_published(old: Raw, new: Raw) -> bool:
    """Return whether a graph is labeled exposed, and was not labeled private before."""
    return not cluster_local.is_marked_private(old) and cluster_local.is_marked_exposed(new)


def _refuses_idle_tag(change: TrafficChange, before: RoutingState, after: RoutingState) -> bool:
    """Return whether only a tag header is refused, whose version has ended or never existed."""
    request, old = change.request, change.before
    if change.kind != "lost" or request is None or old is None or not request.headers:
        return False
    headers = set()
    for service in _list_reached(change, before):
        earlier, later = before.reader.get(service), after.reader.get(service)
        if (header := _get_tag_header(later)) not in request.headers:
            continue
        versions = _list_versions(earlier) if _get_tag_header(earlier) else set()
        if _joins_split(change.owner, service, before, after):
            versions.discard(inferenceservices.STABLE_TAG)
        if request.headers[header] in versions - _list_ended_tags(earlier, later):
            return False
        headers.add(header)
    untagged = replace(request, headers=omit_keys(request.headers, *headers), entry=old.gateway)
    return bool(headers and after.resolve(untagged, provider=old.provider))


def _joins_split(caller: Ref, service: Ref, before: RoutingState, after: RoutingState) -> bool:
    """Return whether a caller moves to a service's alias. Until now, it reached only `stable`."""

    def calls_alias(state: RoutingState) -> bool:
        made = calls.list_calls(obj) if (obj := state.reader.get(caller)) else ()
        called = filter(None, (backends.identify_call(call, state.reader) for call in made))
        return any(item.owner == service and item.role == "alias" for item in called)

    return calls_alias(after) and not calls_alias(before)


def _list_reached(change: TrafficChange, state: RoutingState) -> set[Ref]:
    """Return the models that a request reached, and those that they call."""
    reader, services = state.reader, change.before.services if change.before else ()
    behind = (backends.identify(ref, reader) for ref in services if ref.group_kind == SERVICE)
    pending, reached = [change.owner, *(item.owner for item in behind if item)], set()
    while pending:
        if (ref := pending.pop()) not in reached and (obj := reader.get(ref)):
            reached.add(ref)
            called = (backends.identify_call(call, reader) for call in calls.list_calls(obj))
            pending += (item.owner for item in called if item)
    return reached


def _get_tag_header(service: Raw | None) -> str:
    """Return the header that selects a service's versions, or "" without tag routing."""
    annotations = annotations_of(service or {})
    if not inferenceservices.is_tag_routing_requested(annotations):
        return ""
    return read_tag_header(annotations).lower()


def _list_versions(service: Raw | None) -> set[str]:
    """Return the tags that select another version than untagged requests get.

    The tag of a version with all traffic passes any caller, and must end with the next share.
    """
    spec = get_mapping(service, "spec")
    if canaries := list_items(spec, "canary"):
        shares = {
            get_text(item, "predictor", "name"): item.get("trafficPercent") or 0
            for item in canaries
        }
        stable = {*_list_canaries(service), inferenceservices.STABLE_TAG} - shares.keys()
        others = {name for name, share in shares.items() if share != FULL_PERCENT}
        return others | stable if any(shares.values()) else others
    if get_mapping(spec, "predictor").get("canaryTrafficPercent") == 0:
        return {inferenceservices.LATEST_TAG}
    return set(inferenceservices.KNATIVE_TAGS if _list_split_components(service) else ())


def _list_ended_tags(old: Raw | None, new: Raw | None) -> set[str]:
    """Return the tags of removed canaries, and `prev` if a component's split has ended.

    All components share the tag header's values, so `prev` may end with any of their splits.
    """
    has_ended_split = _list_split_components(old) - _list_lasting_splits(new)
    previous = {inferenceservices.PREVIOUS_TAG} if has_ended_split else set()
    return (_list_canaries(old) - _list_canaries(new)) | previous


def _ends_canary(change: TrafficChange, before: RoutingState, after: RoutingState) -> bool:
    """Return whether the change only removes the host of a tag whose canary ended."""
    owner = change.owner
    if change.kind != "lost" or owner.group_kind != inferenceservices.KIND:
        return False
    old, new = before.reader.get(owner), after.reader.get(owner)
    if not (old and new):
        return False
    found = backends.identify_host(old, change.host, before.reader)
    if found.role == "tag" and found.variant == inferenceservices.PREVIOUS_TAG:
        return found.component not in _list_lasting_splits(new)
    return found.variant in _list_canaries(old) - _list_canaries(new)


def _list_canaries(obj: Raw | None) -> set[str]:
    """Return the names of a service's variants, whose tags change with each release.

    A promoted canary keeps its tag.
    """
    service = inferenceservices.parse_lenient(obj) if obj else None
    return set(service.list_variant_names() if service else ())


def _list_split_components(service: Raw | None) -> set[str]:
    """Return the Knative-mode components whose previous revision still gets traffic."""
    spec = get_mapping(service, "spec")
    percents = {name: get_mapping(spec, name).get("canaryTrafficPercent") for name in spec}
    return {name for name, percent in percents.items() if percent not in (None, 100)}


def _list_lasting_splits(service: Raw | None) -> set[str]:
    """Return the split components, unless a plan ends their splits without an edit."""
    is_planned = PLAN_ANNOTATION in annotations_of(service or {})
    return set() if is_planned else _list_split_components(service)
