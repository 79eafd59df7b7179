"""Check for InferenceGraph steps with a misleading `serviceUrl`.

A public host of this cluster either hairpins through the gateway or does not resolve, whereas
`serviceName` uses the in-cluster address. A graph's in-cluster host always reaches its router, even
if the path names a model.
"""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from ingressctl.api.formats.network import urls
from ingressctl.api.kserve import inferencegraphs
from ingressctl.core.deferred import DeferredModule
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext
from ingressctl.sources.kserve.common import configuration

if TYPE_CHECKING:
    from ingressctl.api.admission.graphs import cross_graph, locations
else:
    cross_graph = DeferredModule("ingressctl.api.admission.graphs.cross_graph")
    locations = DeferredModule("ingressctl.api.admission.graphs.locations")


def check(context: KServeContext) -> Iterator[Finding]:
    """Report step URLs that use a public domain of the cluster or a router's host."""
    if not context.snapshot.has_any(inferencegraphs.KIND):
        return
    domains = (context.ingress.ingressDomain, *configuration.list_knative_domains(context.reader))
    suffixes = tuple(f".{domain}" for domain in domains if domain and not domain.startswith("svc."))
    routers = cross_graph.index_by_host(
        obj for _, obj in context.list_objects(inferencegraphs.KIND)
    )
    for ref, obj in context.list_objects(inferencegraphs.KIND):
        spec = inferencegraphs.parse_lenient(obj)
        if spec is None:
            continue
        for step_path, target in locations.iter_targets(spec):
            path, host = f"{step_path}.serviceUrl", urls.get_host(target.serviceUrl)
            if host.endswith(suffixes):
                yield Finding.of(codes.STEP_CALLS_PUBLIC_HOST, ref, path=path, host=host)
            if host in routers and cross_graph.is_model_url(target.serviceUrl):
                graph = str(routers[host])
                yield Finding.of(codes.STEP_CALLS_ROUTER, ref, path=path, host=host, graph=graph)
