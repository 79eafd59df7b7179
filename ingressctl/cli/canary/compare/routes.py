"""Choose the host and the header through which a comparison reaches a tag."""

from collections.abc import Iterator
from urllib.parse import urlsplit

from ingressctl.api.annotations.tag_header import read_tag_header
from ingressctl.api.formats.mappings import get_text
from ingressctl.api.kserve.inferenceservices import InferenceService, is_tag_routing_requested
from ingressctl.api.refs import annotations_of
from ingressctl.cli.canary.target import Target
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.core.model import VARIANT_HEADER, Service, WeightedBackend
from ingressctl.plan.describe.inspector import Description
from ingressctl.plan.describe.tag_routes import TagRoute
from ingressctl.plan.describe.traffic_splits import Share


def select(target: Target, state: Description, share: Share, component: str) -> TagRoute | None:
    """Return the best route to one version's tag, or None if it has no usable one."""
    usable = list(_list_computed(target, state, share, component))
    if target.context.on_cluster:
        # A host that was computed from an assumed configuration must not receive credentials.
        is_assumed = CONFIG_MAP in target.context.forbidden
        served = set() if is_assumed else {row.host for row in state.rows}
        usable = [route for route in usable if route.host in served or route.is_direct]
        usable = usable or list(_list_published(target, state, share))
    return min(usable, key=_rank, default=None)


def _rank(route: TagRoute) -> tuple[bool, ...]:
    """Return a sort key that prefers public routes, the clients' own path, and then the header."""
    return route.is_local, not route.passes_transformer, route.is_direct, not route.header


def _list_computed(
    target: Target, state: Description, share: Share, component: str
) -> Iterator[TagRoute]:
    """Yield the tag's hosts, and those header routes whose responses name the variant.

    Any other header route is of no use: a gateway that ignores the header splits by weight.
    """
    is_entry = target.is_inference_service and InferenceService(state.obj).entry == component
    backend = Service(target.ref.namespace, share.backend)
    for route in (route for route in state.tags if route.tag == share.variant):
        if route.passes_transformer and component == "predictor":
            yield route  # the transformer returns the predictor's variant header
        is_labeled = VARIANT_HEADER in dict(route.backend.response_headers)
        if route.header and not is_labeled:
            continue
        # In Knative mode, the service's own routes forward to the entry component's tag.
        is_forwarded = is_labeled and is_entry and share.is_revision
        if is_forwarded or route.backend.target == backend:
            yield route


def _list_published(target: Target, state: Description, share: Share) -> Iterator[TagRoute]:
    """Yield a route from the status, for a user who cannot read the runtimes or configuration."""
    annotations = annotations_of(state.obj)
    routes = target.context.settings.controller.routes
    has_tags = is_tag_routing_requested(annotations) and routes.routes_standard_tags
    address, header = share.url, ""
    if not share.is_revision and has_tags:
        is_entry = InferenceService(state.obj).entry == "predictor"
        field = ("url",) if is_entry else ("components", "predictor", "url")
        address = get_text(state.obj, "status", *field)
        header = read_tag_header(annotations)
    url = urlsplit(address)
    if url.netloc:
        yield TagRoute(
            service=target.ref,
            source=target.ref,
            tag=share.variant,
            host=url.netloc,
            header=header,
            backend=WeightedBackend(Service(target.ref.namespace, share.backend), port=80),
            is_local=False,
            scheme=url.scheme,
            path="",
            grpc_method="",
        )
