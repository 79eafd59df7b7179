"""Describe how the API server's proxy reaches each version of a service, with or without tags."""

from collections.abc import Sequence

from ingressctl.api.kserve import inferenceservices
from ingressctl.api.records import replace
from ingressctl.core.model import Service, WeightedBackend
from ingressctl.plan.describe.inspector import Description
from ingressctl.plan.describe.tag_routes import TagRoute
from ingressctl.plan.describe.traffic_splits import Share, TrafficSplit
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.sources import registry

_PORT = 80
"""The port of a component's or a revision's Service."""


def format_path(plural: str, namespace: str, name: str, port: int) -> str:
    """Return the path at the API server that leads to a port of a pod or a Service."""
    return f"/api/v1/namespaces/{namespace}/{plural}/{name}:{port}/proxy"


def build(
    description: Description, split: TrafficSplit, shares: Sequence[Share]
) -> dict[str, TagRoute]:
    """Return a route for each share's variant. They all pass the transformer, or none does."""
    service = inferenceservices.parse_lenient(description.obj)
    forwarded = {route.tag: route for route in description.tags if route.passes_transformer}
    if service and all(share.variant in forwarded and not share.is_revision for share in shares):
        path = format_path("services", service.namespace, service.object_name("transformer"), _PORT)
        return {
            share.variant: replace(
                _build_direct(description, share, bypasses_transformer=False),
                header=forwarded[share.variant].header,
                call=forwarded[share.variant].call,
                proxy_path=path,
            )
            for share in shares
        }
    bypasses = False
    if service and service.spec.transformer is not None:
        bypasses = split.owner.name in (service.name, service.object_name("predictor"))
    return {
        share.variant: _build_direct(description, share, bypasses_transformer=bypasses)
        for share in shares
    }


def _build_direct(
    description: Description, share: Share, *, bypasses_transformer: bool
) -> TagRoute:
    ref, snapshot = description.ref, description.snapshot
    get_sample = registry.BY_KIND[ref.group_kind].commands.get_sample_request
    simulation = Simulation(snapshot, (), 0, snapshot)
    path, method = get_sample(description.obj, simulation) if get_sample else ("/", "")
    # Knative's activator, which may stand in for the pods, finds the revision by these headers.
    headers = {
        "Knative-Serving-Namespace": ref.namespace,
        "Knative-Serving-Revision": share.backend,
    }
    return TagRoute(
        service=ref,
        source=ref,
        tag=share.variant,
        host=f"{share.backend}.{ref.namespace}",
        header="",
        backend=WeightedBackend(Service(ref.namespace, share.backend), _PORT),
        is_local=False,
        scheme="http",
        path=path,
        grpc_method=method,
        bypasses_transformer=bypasses_transformer,
        is_direct=True,
        proxy_path=format_path("services", ref.namespace, share.backend, _PORT),
        proxy_headers=tuple(headers.items()) if share.is_revision else (),
    )
