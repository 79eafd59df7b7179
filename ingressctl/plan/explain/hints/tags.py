"""Explain why a tag does not select the variant that it names."""

from collections.abc import Iterator, Sequence

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.kserve import inferenceservices, rollouts
from ingressctl.api.kserve.inferenceservices import (
    OPTIONAL_COMPONENTS,
    PREVIOUS_TAG,
    STABLE_TAG,
    TAG_ANNOTATION,
    InferenceService,
    is_latest_tag_requested,
    is_tag_routing_requested,
)
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.api.switches import Switch
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.source.checks import get_spec
from ingressctl.core.table import Request
from ingressctl.plan.describe.tag_routes import TagRoute
from ingressctl.plan.explain.hints import (
    addressees,
    tag_components,
    tag_selectors,
    unready_canaries,
)
from ingressctl.plan.explain.hints.hint import Hint
from ingressctl.plan.explain.hints.tag_selectors import TagSelector
from ingressctl.plan.explain.model import Leaf

LATEST_TAG = "latest"

_NEEDS_FEATURE = "Knative reads the header only with the feature tag-header-based-routing"
_ENABLE_FEATURE = "enable that feature in the ConfigMap config-features"
_BASELINE_FIX = (
    "pass --against with the deployed version (cluster, git:HEAD or a folder); if there is none, "
    "roll out one model first"
)


def explain_for_inference_service(
    service: InferenceService, selector: TagSelector, routes: Sequence[TagRoute], reader: Reader
) -> Hint | None:
    """Return the first condition that the tag fails. `routes` are the tags that work."""
    if service.stopped or not service.status:  # then no URL answers, with or without a tag
        return None
    is_standard = addressees.is_standard(service.raw)
    declared = _list_tags(service) if is_standard else (LATEST_TAG, PREVIOUS_TAG)
    if selector.is_guess and selector.tag not in declared:
        return None
    # Knative serves its tag hosts under any --compat, and that of `prev` without the annotation.
    is_knative_host = not is_standard and not selector.header
    is_previous = not is_standard and selector.tag == PREVIOUS_TAG
    controller = reader.settings.controller
    if is_standard and not controller.routes.routes_standard_tags:
        fix = "let ingressctl take over the routes (--setup beside)"
        return Hint("KServe alone has no tags in Standard mode", fix)
    if not _has_annotation(service, is_standard) and not (is_knative_host and is_previous):
        return _explain_missing_annotation(service.ref, selector.tag, declared)
    if not is_knative_host and not reader.is_enabled(Switch.TAG_ROUTING):
        if not controller.routes.has_providers:
            return _explain_unread_header(service, selector, routes, declared)
        cause = f"--compat turns off tag routing, so {service.ref} has no tag {selector.tag!r}"
        return Hint(cause, "add +tag-routing to --compat")
    if selector.tag not in declared:
        return _explain_unknown(service.ref, selector.tag, declared)
    if is_standard:
        return _explain_standard_tag(service, selector, routes, reader)
    return _explain_revision_tag(service, selector, routes)


def _explain_unread_header(
    service: InferenceService,
    selector: TagSelector,
    routes: Sequence[TagRoute],
    declared: Sequence[str],
) -> Hint | None:
    """Return a hint for a tag header that nothing reads.

    KServe passes the header on to Knative, which reads it only behind a feature flag.
    """
    if selector.tag not in declared:
        return _explain_unknown(service.ref, selector.tag, declared)
    tagged = tag_components.list_tagged(service, selector.tag, routes)
    if not tagged and selector.tag == PREVIOUS_TAG:
        return _explain_missing_previous(service)
    component = selector.component or "predictor"
    if tagged and component not in tagged:  # the feature would not help
        return tag_components.explain_revisions(service, selector, tagged[0], routes)
    redirect = "use the tag's own host"
    if route := tag_components.find_host_route(service, component, selector.tag, routes):
        redirect = tag_components.format_redirect(service, component, route)
    return Hint(_NEEDS_FEATURE, f"{_ENABLE_FEATURE}, or {redirect}")


def _explain_standard_tag(
    service: InferenceService, selector: TagSelector, routes: Sequence[TagRoute], reader: Reader
) -> Hint | None:
    """Explain a declared tag in Standard mode, where tags select a predictor."""
    if unready := unready_canaries.explain_tag(service, selector.tag):
        return unready
    if selector.header and selector.component in OPTIONAL_COMPONENTS:
        return tag_components.explain_caller(service, selector, routes, reader)
    own = [route for route in routes if route.tag == selector.tag]
    by_host = next((route for route in own if not route.header), None)
    if by_host is None:
        return _explain_selector(service.ref, selector, own)
    redirect = tag_components.format_redirect(service, "predictor", by_host)
    if selector.header and not any(route.header for route in own):
        return Hint(f"the provider of {service.ref} cannot route by header", redirect)
    return _explain_selector(service.ref, selector, own, redirect)


def _explain_revision_tag(
    service: InferenceService, selector: TagSelector, routes: Sequence[TagRoute]
) -> Hint | None:
    """Explain `latest` or `prev` in Knative mode, where each component has its own tags."""
    tagged = tag_components.list_tagged(service, selector.tag, routes)
    if not tagged:
        return _explain_missing_previous(service) if selector.tag == PREVIOUS_TAG else None
    if selector.component and selector.component not in tagged:
        return tag_components.explain_revisions(service, selector, tagged[0], routes)
    # Without a component, the request is meant for the one that the service's own host leads to.
    component = selector.component or ("transformer" if "transformer" in tagged else tagged[0])
    by_host = tag_components.find_host_route(service, component, selector.tag, routes)
    by_header = [route for route in routes if route.header]
    if by_host is None:
        return _explain_selector(service.ref, selector, by_header)
    redirect = tag_components.format_redirect(service, component, by_host)
    return _explain_selector(service.ref, selector, [by_host, *by_header], redirect)


def explain_for_knative_service(
    obj: Raw, selector: TagSelector, routes: Sequence[TagRoute]
) -> Hint | None:
    """Return why a tag of a user-written Knative Service does not work."""
    targets = get_spec(obj).get("traffic") or ()
    declared = tuple(str(target["tag"]) for target in targets if target.get("tag"))
    if not declared:
        cause = f"{ref_of(obj)} has no tag {selector.tag!r}, nor any other"
        return Hint(cause, "give the tag to a target in spec.traffic")
    if selector.tag not in declared:
        return _explain_unknown(ref_of(obj), selector.tag, declared)
    if selector.header and not any(route.header for route in routes):
        return Hint(_NEEDS_FEATURE, f"{_ENABLE_FEATURE}, or use the tag's own host")
    return _explain_selector(ref_of(obj), selector, routes)


def explain_other_host(
    selector: TagSelector, host: str, routes: Sequence[TagRoute]
) -> Iterator[Hint]:
    """Explain a valid tag header at a host whose routes do not read it."""
    own = [route for route in routes if route.tag == selector.tag]
    if not own or any(route.host == host for route in own):
        return
    # Name one URL that takes the header, and one that needs none.
    fixes: dict[bool, str] = {}
    for route in own:
        fix = f"send the header to {route.url}" if route.header else f"call {route.url}"
        fixes.setdefault(bool(route.header), fix)
    yield Hint(f"the routes of {host} do not read it", ", or ".join(fixes.values()))


def explain_sole_revision(service: InferenceService, component: str) -> Hint | None:
    """Return a hint if a component's `prev` is routed, but to the same revision as `latest`."""
    status = get_mapping(service.status, "components", component)
    revisions = {
        target.get("revisionName")
        for target in list_items(status, "traffic")
        if target.get("tag") == PREVIOUS_TAG
    }
    latest = status.get("latestReadyRevision")
    if revisions != {latest} or status.get("latestCreatedRevision") != latest:
        return None
    cause = (
        f"the tag {PREVIOUS_TAG!r} of {service.ref} means its latest revision, {latest}, because "
        "no earlier revision is known"
    )
    return Hint(cause, _BASELINE_FIX)


def find_variant(request: Request, leaf: Leaf, snapshot: Snapshot) -> str:
    """Return the variant at the end of a path, or "" if that is unknown."""
    obj = addressees.find_reached(leaf, snapshot)
    service = inferenceservices.parse_lenient(obj) if obj else None
    if service is None or leaf.service is None:
        return ""
    selector = tag_selectors.read_header(service.raw, request)
    if selector and tag_selectors.is_matched(selector, leaf):
        return selector.tag
    return name_variants(service).get(leaf.service.name, "")


def name_variants(service: InferenceService) -> dict[str, str]:
    """Return the variant behind each predictor's Service in Standard mode, or "" if unknown."""
    names = {service.canary_name(item): str(item.predictor.name) for item in service.canaries}
    stable = service.object_name("predictor")
    # During a promotion, one backend is both the stable variant and a canary.
    names[stable] = "" if stable in names else STABLE_TAG
    return names


def _list_tags(service: InferenceService) -> tuple[str, ...]:
    return (STABLE_TAG, *service.list_variant_names())


def _has_annotation(service: InferenceService, is_standard: bool) -> bool:
    """Return whether the annotation enables tags in the service's mode."""
    if is_standard:
        return is_tag_routing_requested(service.annotations)
    # Knative mode also reads it on a component.
    of_components = (component.annotations or {} for _, component in service.components)
    return any(map(is_latest_tag_requested, (service.annotations, *of_components)))


def _explain_missing_annotation(service: Ref, tag: str, declared: Sequence[str]) -> Hint:
    cause = (
        f'{service} has no tag {tag!r}, because it lacks the annotation {TAG_ANNOTATION}: "true"'
    )
    fix = "add the annotation, which restarts the pods"
    if tag not in declared:
        fix += f", and use one of these tags: {', '.join(declared)}"
    return Hint(cause, fix)


def _explain_missing_previous(service: InferenceService) -> Hint:
    progress = rollouts.read_progress(service.raw)
    if progress and progress.kserve and service.annotations.get(TAG_ANNOTATION) != "true":
        cause = (
            f"the rollout plan of {service.ref} publishes {PREVIOUS_TAG!r} only with tag routing"
        )
        return Hint(cause, f'add the annotation {TAG_ANNOTATION}: "true", which restarts the pods')
    cause = (
        f"{service.ref} has the tag {PREVIOUS_TAG!r} only while an earlier revision serves beside "
        "a canary"
    )
    percents = (component.canaryTrafficPercent for _, component in service.components)
    if any(percent is not None and percent < FULL_PERCENT for percent in percents):
        return Hint(f"{cause}, and no earlier revision is known", _BASELINE_FIX)
    return Hint(cause, "set canaryTrafficPercent below 100 when you change the model")


def _explain_unknown(service: Ref, tag: str, declared: Sequence[str]) -> Hint:
    return Hint(f"{service} has no tag {tag!r}", f"use one of its tags: {', '.join(declared)}")


def _explain_selector(
    service: Ref, selector: TagSelector, routes: Sequence[TagRoute], redirect: str = ""
) -> Hint | None:
    """Explain a tag that works, but only through another host or header than the request's.

    `redirect` replaces the plain advice to call the tag's host.
    """
    own = [route for route in routes if route.tag == selector.tag]
    by_host = next((route for route in own if not route.header), None)
    by_header = next((route for route in own if route.header), None)
    if not selector.header:
        if by_host:
            cause = f"the tag {selector.tag!r} of {service} is served at {by_host.host}"
            return Hint(cause, redirect or f"send the request to {by_host.url}")
        if by_header:
            cause = f"the tag {selector.tag!r} of {service} has no host of its own"
            return Hint(cause, f"send the header {by_header.header} to {by_header.url}")
        return None
    if by_header and by_header.header.lower() != selector.header.lower():
        cause = f"{service} reads its tags from the header {by_header.header}"
        return Hint(cause, f"send -H '{by_header.header}: {selector.tag}'")
    if by_host and not by_header:
        cause = f"no route of {service} reads it for the tag {selector.tag!r}"
        return Hint(cause, redirect or f"send the request to {by_host.url}")
    return None
