"""Check the settings with which KServe hands its routes to ingressctl."""

from collections.abc import Iterator

from ingressctl.api.kserve import inferencegraphs, inferenceservices
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.config.configmaps import IngressConfig
from ingressctl.api.refs import Raw, Ref, uid_of
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.installation import InstalledController
from ingressctl.core.source.permissions import ROUTES, WRITES
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext
from ingressctl.sources.kserve.common import configuration

_SETTINGS = {"Standard": "disableIngressCreation", "Knative": "disableIstioVirtualHost"}
"""For each deployment mode, the setting that stops KServe from writing routes."""


def check_route_writers(
    controller: InstalledController, context: KServeContext
) -> Iterator[Finding]:
    """Report each mode in which a running KServe writes the same routes as the controller."""
    ingress = _load_as_kserve(context)
    if ingress is None or not {ROUTES, WRITES} <= controller.features:
        return
    standard = "gateway_api" if ingress.enableGatewayApi else "ingress"
    for mode in sorted(_SETTINGS.keys() & set(map(context.get_mode, context.services))):
        provider = standard if mode == "Standard" else "istio"
        is_shared = provider in controller.providers or not controller.providers
        if is_shared and not getattr(ingress, _SETTINGS[mode]):
            yield Finding.of(
                codes.KSERVE_WRITES_ROUTES,
                controller.ref,
                context.config_ref,
                mode=mode,
                setting=_SETTINGS[mode],
            )


def check(context: KServeContext) -> Iterator[Finding]:
    """Predict what KServe does to running services once disableIstioVirtualHost is set.

    A service whose address is already its component's has been through that change.
    """
    if not context.settings.controller.overrides_disabled_routing:
        return
    moved: set[Ref] = set()
    for service in context.services:
        status = (context.base.get(service.ref) or {}).get("status") or {}
        url = ((status.get("components") or {}).get(service.entry) or {}).get("url")
        address = str((status.get("address") or {}).get("url"))
        if url and context.get_mode(service) == "Knative" and f"//{service.name}." in address:
            moved.add(service.ref)
            yield Finding.of(codes.HANDOVER_CHANGES_URL, service.ref, url=url)
    for ref, graph in context.list_objects(inferencegraphs.KIND) if moved else ():
        called = sorted(moved.intersection(_list_called_services(ref, graph)))
        if called and uid_of(graph):
            yield Finding.of(
                codes.HANDOVER_RESTARTS_ROUTER,
                ref,
                services=", ".join(service.name for service in called),
            )


def _list_called_services(ref: Ref, graph: Raw) -> Iterator[Ref]:
    spec = inferencegraphs.parse_lenient(graph)
    for target in inferencegraphs.iter_targets(spec) if spec else ():
        if target.serviceName and not target.serviceUrl:
            yield Ref(*inferenceservices.KIND, ref.namespace, target.serviceName)


def _load_as_kserve(context: KServeContext) -> IngressConfig | None:
    """Return the `ingress` key with the settings that ingressctl ignores beside KServe."""
    settings = context.settings.with_setup("kserve")
    try:
        return configuration.load_ingress(
            Reader(context.snapshot, settings, providers=context.reader.providers)
        )
    except configmaps.ConfigError:
        return None
