"""Check for settings and edits that rely on a later release of KServe.

The reconcilers report an object's own fields; see `common.release_gaps`.
"""

from collections.abc import Iterator
from contextlib import suppress
from functools import partial

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.kserve import inferencegraphs, inferenceservices, releases, upstream
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.kserve.releases import Feature, Release
from ingressctl.api.refs import Ref
from ingressctl.core.kinds import SERVICE, VIRTUAL_SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.sources.kserve import admission
from ingressctl.sources.kserve.checks.context import KServeContext
from ingressctl.sources.kserve.checks.platform import recorded_modes
from ingressctl.sources.kserve.common import configuration, release_gaps
from ingressctl.sources.kserve.inferenceservice import service_ports

_MINOR_FEATURES = frozenset({Feature.HTTP_ADDRESS, Feature.HEADLESS_PORT, Feature.TRACING})
"""Without these, every request is still answered."""

_Use = tuple[Feature, Ref, str]
"""A feature, with the object and the field that rely on it."""


def check(context: KServeContext) -> Iterator[Finding]:
    """Report each use of a feature that the controller lacks."""
    yield from recorded_modes.check(context)
    lacking, release = context.settings.controller.lacking, context.settings.controller.release
    if release is None:
        return
    yield from _check_config(release, context)
    uses = [*_list_config_uses(context), *_list_graph_uses(context), *_list_runtime_edits(context)]
    for service in context.services:
        if not service.stopped:
            uses += _list_service_uses(service, context)
    for feature, ref, path in uses:
        if feature in lacking:
            finding = release_gaps.report(feature, ref, context.reader, path=path)
            yield finding.lower_if(feature in _MINOR_FEATURES)


def _check_config(release: Release, context: KServeContext) -> Iterator[Finding]:
    """Report each field that only a later release reads, unless it has that release's default."""
    ref = context.config_ref
    for key, field, value in _list_config_fields(context):
        if upstream.load_settings(release).has_field(key, field):
            continue
        since = upstream.find_later(release, partial(_has_field, key, field))
        if since and not upstream.load_settings(since).is_default(key, field, value):
            name = f"{key}.{field}"
            yield release_gaps.report_setting(name, since, ref, f"data.{name}", context.reader)


def _has_field(key: str, field: str, release: Release) -> bool:
    return upstream.load_settings(release).has_field(key, field)


def _list_config_fields(context: KServeContext) -> Iterator[tuple[str, str, object]]:
    """Yield the key, name and value of each field that is meant for KServe's controller."""
    data = get_mapping(context.snapshot.get(context.config_ref), "data")
    for key in upstream.load_settings(releases.NEWEST).config:
        if key == "ingress" and context.settings.controller.routes.reads_extensions:
            continue
        with suppress(configmaps.ConfigError):  # reported by the configuration check
            values = configmaps.decode(str(data.get(key) or "{}"), key=key)
            yield from ((key, field, value) for field, value in values.items() if value is not None)


def _list_config_uses(context: KServeContext) -> Iterator[_Use]:
    ref = context.config_ref
    if "Standard" in map(context.get_mode, context.services):
        if context.ingress.urlScheme == "https":
            yield Feature.HTTP_ADDRESS, ref, "data.ingress.urlScheme"
        if configuration.is_headless(context.reader):
            yield Feature.HEADLESS_PORT, ref, "data.service.serviceClusterIPNone"


def _list_service_uses(service: InferenceService, context: KServeContext) -> Iterator[_Use]:
    ref, mode = service.ref, context.get_mode(service)
    if get_mapping(service.raw, "spec").get("tracing") is not None:
        yield Feature.TRACING, ref, "spec.tracing"
    if mode == "Knative" and not context.ingress.disableIstioVirtualHost:
        if VIRTUAL_SERVICE in context.settings.absent:
            yield Feature.OPTIONAL_ISTIO, ref, ""
        if context.ingress.pathTemplate and service.spec.explainer is not None:
            yield Feature.PATH_EXPLAIN, ref, "spec.explainer"
    if mode != "Standard":
        return
    name = service.object_name(service.entry)
    backend = context.snapshot.get(Ref(*SERVICE, service.namespace, name)) or {}
    if context.get_route_api(service) == "HTTPRoute" and service_ports.detect(backend).dual:
        yield Feature.GRPC_RULE, ref, f"spec.{service.entry}"
    has_port = context.settings.controller.has(Feature.HEADLESS_PORT)
    port = service_ports.find_headless_port(backend)
    if has_port and port not in (None, service_ports.DEFAULT_TARGET_PORT):
        yield Feature.HEADLESS_TARGET_PORT, ref, f"spec.{service.entry}"


def _list_graph_uses(context: KServeContext) -> Iterator[_Use]:
    for ref, obj in context.list_objects(inferencegraphs.KIND):
        nodes = get_mapping(obj, "spec", "nodes")
        splitters = [name for name in nodes if get_text(nodes, name, "routerType") == "Splitter"]
        if splitters and _has_kserve_router(context):
            yield Feature.COMPLETE_SPLITTER, ref, f"spec.nodes.{splitters[0]}"


def _has_kserve_router(context: KServeContext) -> bool:
    try:
        return "ingressctl" not in configuration.load_router(context.reader).image
    except configmaps.ConfigError:
        return False


def _list_runtime_edits(context: KServeContext) -> Iterator[_Use]:
    previous = context.base.previous
    if previous is None or not previous.has_any(inferenceservices.KIND):
        return
    for kind in admission.RUNTIMES:
        for ref, obj in context.list_objects(kind):
            old = previous.get(ref)
            if old is not None and old.get("spec") != obj.get("spec"):
                yield Feature.RUNTIME_WATCH, ref, "spec"
