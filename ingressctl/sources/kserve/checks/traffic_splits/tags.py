"""Check that the tag header reaches a predictor's canary through a transformer or a graph."""

from collections.abc import Iterator
from contextlib import suppress

from ingressctl.api.kserve import inferencegraphs
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.kserve.inferenceservices import InferenceService, is_tag_routing_requested
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext
from ingressctl.sources.kserve.inferenceservice.tags import graphs, names, transformers


def check(context: KServeContext) -> Iterator[Finding]:
    """Report each transformer and graph that would drop the tag of a canary."""
    tagged = [item for item in context.services if is_tag_routing_requested(item.annotations)]
    if not (tagged and context.settings.controller.routes.has_providers):
        return
    with suppress(ConfigError):  # has its own finding
        for service in tagged:
            yield from _check_transformer(service, context)
        for graph in context.snapshot.list(inferencegraphs.KIND):
            yield from _check_graph(graph, context)


def _check_transformer(service: InferenceService, context: KServeContext) -> Iterator[Finding]:
    """Report a transformer that does not forward the tag header to the predictor.

    By default this is only a note, because the gateway refuses such a request and names the tag's
    host.
    """
    mode, reader = context.get_mode(service), context.reader
    has_canary = service.canaries or service.spec.predictor.canaryTrafficPercent is not None
    if service.spec.transformer is None or not (mode and has_canary):
        return
    found = names.read(service, mode, reader)
    if found.is_enabled and (remedy := transformers.describe_remedy(service, mode, reader)):
        finding = Finding.of(
            codes.TAG_NOT_FORWARDED,
            service.ref,
            path="spec.transformer",
            header=found.header,
            target="the predictor",
            caller="transformer",
            remedy=remedy,
        )
        yield finding.lower_if(not transformers.is_declared(service))


def _check_graph(graph: Raw, context: KServeContext) -> Iterator[Finding]:
    ref, lost = ref_of(graph), graphs.find_lost(graph, context.reader)
    previous = context.base.previous or context.base
    base = Reader(previous, context.settings, providers=context.reader.providers)
    for item in {item.service: item for item in lost}.values():
        finding = Finding.of(
            codes.TAG_NOT_FORWARDED,
            ref,
            path="spec.nodes",
            header=item.header,
            target=str(item.service),
            caller="graph",
            remedy=item.remedy,
        )
        # The router refuses the tag, so no route shows that requests which worked now fail.
        earlier = base.get(ref)
        has_worked = earlier and item.service in graphs.list_selectable(earlier, base)
        yield replace(finding, failed_urls=frozenset({item.header})) if has_worked else finding
