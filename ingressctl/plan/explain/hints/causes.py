"""Select the hints for a traced request.

A trace is a tree, which `plan.explain.model` defines:

- An *attempt* is the request at one gateway. Its *answer* is a `Hop` if a rule matches there, and
  otherwise `NoRoute`.
- A *branch* is one backend of that rule. If the backend is another gateway, an attempt follows.
- A *leaf* is where one share of the traffic ends, with the attempts that lead there.

The *addressee* is the service or graph that the request is meant for: the one whose pods a leaf
reaches or, if no route matches, the one that the URL names.
"""

from collections.abc import Iterator
from datetime import datetime
from itertools import islice

from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.inferenceservices import PREVIOUS_TAG, InferenceService
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, kind_of, ref_of
from ingressctl.core import naming
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import Hop, NoRoute, Request
from ingressctl.plan.describe import owner_chain, tag_routes
from ingressctl.plan.explain.hints import (
    addressees,
    model_names,
    private_services,
    protocols,
    tag_components,
    tag_selectors,
    tags,
    unready_canaries,
)
from ingressctl.plan.explain.hints.hint import Hint
from ingressctl.plan.explain.hints.tag_selectors import TagSelector
from ingressctl.plan.explain.model import Explanation, Leaf
from ingressctl.plan.routing import cluster_dns
from ingressctl.plan.simulate import openshift_ai

_USE_ONE_NAME = "the rule splits requests between models, so give them one name with --model_name"
_OPENSHIFT_PROXY = Hint(
    "OpenShift AI puts a proxy in front of the model, which is not checked",
    f"send a bearer token; inside the cluster, use HTTPS and port {openshift_ai.PROXY_PORT}",
)


def list_hints(explanation: Explanation, reader: Reader, now: datetime) -> tuple[str, ...]:
    """Return the lines that name each cause and its fix, or none if no cause is known."""
    request, leaves = explanation.request, explanation.leaves
    is_unrouted = all(isinstance(leaf.attempts[-1].answer, NoRoute) for leaf in leaves)
    if is_unrouted or describe_catch_all(explanation, reader):
        hints = list(islice(_explain_unrouted(explanation, reader, now), 1))
    else:
        hints = list(_explain_routed(request, leaves, reader, now))
    return tuple(line for hint in dict.fromkeys(hints) for line in hint.lines)


def describe_catch_all(explanation: Explanation, reader: Reader) -> str:
    """Return a sentence if the URL names a model, but only another application's route matches."""
    request, routes = explanation.request, []
    for leaf in explanation.leaves:
        answer = leaf.attempts[-1].answer
        if not isinstance(answer, Hop):
            continue
        is_model = addressees.find_reached(leaf, reader.snapshot) is not None
        if is_model or not leaf.branch or leaf.branch.split.role == "gateway":
            return ""
        routes.append(answer)
    named = addressees.find_named(request, reader.snapshot) if routes else None
    if named is None or not all(_is_catch_all(hop, ref_of(named), request) for hop in routes):
        return ""
    route = routes[0].rule.source
    return f"the URL names {ref_of(named)}, but only the catch-all route {route} matches it"


def _is_catch_all(hop: Hop, named: Ref, request: Request) -> bool:
    """Return whether a rule ignores the part of the URL that names an object."""
    if addressees.is_named(named, request.bare_host):
        return hop.virtual_host != request.bare_host
    paths = (item.match.path.value for item in hop.rule.matches if item.match.path)
    is_in_path = addressees.is_named(named, request.bare_path)
    return is_in_path and not any(named.name in path for path in paths)


def _explain_unrouted(explanation: Explanation, reader: Reader, now: datetime) -> Iterator[Hint]:
    """Yield the causes for which no route matches, the most fundamental first."""
    request = explanation.request
    obj = addressees.find_named(request, reader.snapshot)
    if obj is None:
        return
    domain = reader.settings.cluster_domain
    is_in_cluster = explanation.private or naming.is_in_cluster(request.bare_host, domain)
    if not is_in_cluster and (private := private_services.explain(obj, request, reader)):
        yield private
    if selector := tag_selectors.read_host(obj, request):
        routes = tag_routes.find_in_snapshot([ref_of(obj)], reader, now=now)
        # If the host is right, the gateway rejects its route, and the trace has the reason.
        if all(route.host != request.bare_host for route in routes):
            yield from _explain_tag(obj, selector, routes, reader)
    is_unknown_local_host = is_in_cluster and explanation.missed
    if is_unknown_local_host and (
        address := private_services.explain_wrong_address(obj, request, reader)
    ):
        yield address


def _explain_routed(
    request: Request, leaves: list[Leaf], reader: Reader, now: datetime
) -> Iterator[Hint]:
    backends = {leaf.service.name for leaf in leaves if leaf.service and leaf.share}
    reached = [
        addressees.find_reached(leaf, reader.snapshot) if leaf.share else None for leaf in leaves
    ]
    is_split = len(model_names.list_served(filter(None, reached))) > 1
    for leaf, obj in zip(leaves, reached, strict=True):
        if obj is None:
            yield from _explain_refusal(request, leaf, reader, now)
            continue
        ignored = list(_explain_header(obj, request, leaf, reader, now))
        yield from ignored
        service = inferenceservices.parse_lenient(obj)
        yield from protocols.explain_port(service, leaf, request, reader.snapshot)
        if service is None:
            continue
        if openshift_ai.requires_token(
            obj, reader.snapshot, reader.settings
        ) and addressees.is_standard(obj):
            yield _OPENSHIFT_PROXY
        yield from protocols.explain_openai_path(service, leaf, request, reader.snapshot)
        yield from unready_canaries.explain_stable(service, reader)
        if not ignored:
            yield from unready_canaries.explain_shares(service, backends)
            yield from tag_components.explain_bypass(service, leaf, backends, reader)
            yield from _explain_previous(service, request, leaf, reader)
        if wrong_name := model_names.explain(service, leaf, request, reader.snapshot):
            yield replace(wrong_name, fix=_USE_ONE_NAME) if is_split else wrong_name


def _explain_header(
    obj: Raw, request: Request, leaf: Leaf, reader: Reader, now: datetime
) -> Iterator[Hint]:
    """Explain a tag header that no rule on the path has matched."""
    selector = tag_selectors.read_header(obj, request)
    if selector is None or tag_selectors.is_matched(selector, leaf):
        return
    component = addressees.find_component(leaf, ref_of(obj), reader.snapshot)
    selector = replace(selector, component=component)
    routes = tag_routes.find_in_snapshot([ref_of(obj)], reader, now=now)
    hints = list(_explain_tag(obj, selector, routes, reader))
    hints = hints or list(tags.explain_other_host(selector, request.bare_host, routes))
    is_direct = leaf.attempts[-1].provider == cluster_dns.PROVIDER
    is_tags_host = any(route.host == request.bare_host for route in routes)
    if is_direct and not (hints or is_tags_host) and kind_of(obj) == inferenceservices.KIND:
        fix = f"see {tag_routes.format_list_command(ref_of(obj))}"
        hints = [Hint("the request goes straight to a Service, so no gateway reads it", fix)]
    for hint in hints:
        yield Hint(f"the header {selector.header} is ignored: {hint.cause}", hint.fix)


def _explain_refusal(request: Request, leaf: Leaf, reader: Reader, now: datetime) -> Iterator[Hint]:
    """Explain a tag header for which a service's route returns an error."""
    text = leaf.hops[-1].rule.direct_text if leaf.hops else ""
    source = reader.get(leaf.hops[-1].rule.source) if text else None
    obj = owner_chain.find_root(source, reader.snapshot) if source else None
    if obj is None or kind_of(obj) != inferenceservices.KIND:
        return
    service = inferenceservices.parse_lenient(obj)
    selector = tag_selectors.read_header(obj, request)
    if service is None or selector is None:
        return
    routes = tag_routes.find_in_snapshot([service.ref], reader, now=now)
    hint = None
    if text.startswith("The transformer") and any(route.tag == selector.tag for route in routes):
        remedy = tag_components.find_forwarding_remedy(service, reader)
        cause = f"the transformer of {service.ref} would not pass it to the predictor"
        fixes = [remedy or "wait until the transformer has been updated"]
        if host := tag_components.find_bypass_route(selector.tag, routes):
            fixes.insert(0, tag_components.format_redirect(service, "predictor", host))
        hint = Hint(cause, "; or ".join(fixes))
    elif not text.startswith("The explainer"):
        hint = tags.explain_for_inference_service(service, selector, routes, reader)
    if hint:
        yield Hint(f"the header {selector.header} is refused: {hint.cause}", hint.fix)


def _explain_previous(
    service: InferenceService, request: Request, leaf: Leaf, reader: Reader
) -> Iterator[Hint]:
    """Explain a request for `prev` that is routed, but to the new model."""
    selector = tag_selectors.read_header(service.raw, request)
    selector = selector or tag_selectors.read_host(service.raw, request)
    if selector and selector.tag == PREVIOUS_TAG:
        component = addressees.find_component(leaf, service.ref, reader.snapshot)
        if hint := tags.explain_sole_revision(service, component):
            yield hint


def _explain_tag(
    obj: Raw, selector: TagSelector, routes: tuple[tag_routes.TagRoute, ...], reader: Reader
) -> Iterator[Hint]:
    hint = None
    if kind_of(obj) == KNATIVE_SERVICE:
        hint = tags.explain_for_knative_service(obj, selector, routes)
    elif service := inferenceservices.parse_lenient(obj):
        hint = tags.explain_for_inference_service(service, selector, routes, reader)
    if hint:
        yield hint
