"""Check the settings with which KServe hands its routes to ingressctl."""

from collections.abc import Iterator

from ingressctl.api.kserve import inferencegraphs, inferenceservices
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.config.configmaps import IngressConfig
from ingressctl.api.refs import Raw, Ref, uid_of
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.source.installation import InstalledController
from ingressctl.core.source.permissions import ROUTES, WRITES
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext
from ingressctl.sources.kserve.common import configuration, deployment_modes

_SETTINGS = {"Standard": "disableIngressCreation", "Knative": "disableIstioVirtualHost"}
"""For each deployment mode, the setting that stops KServe from writing routes."""


def check_route_writers(
    controller: InstalledController, context: KServeContext
) -> Iterator[Finding]:
    """Report each mode in which a running KServe writes the same routes as the controller."""
    if {ROUTES, WRITES} <= controller.features:
        for mode in sorted(_SETTINGS.keys() & set(map(context.get_mode, context.services))):
            provider = _find_kserve_provider(mode, context)
            if provider and (provider in controller.providers or not controller.providers):
                refs = controller.ref, context.config_ref
                yield Finding.of(
                    codes.KSERVE_WRITES_ROUTES, *refs, mode=mode, setting=_SETTINGS[mode]
                )


def check_reset_settings(context: KServeContext) -> Iterator[Finding]:
    """Report a change that turns KServe's routes back on, where no controller can be read.

    The services may be in another repository, so a mode needs none here.
    """
    previous, installation = context.base.previous, context.installation
    if previous is None or not context.settings.controller.overrides_disabled_routing:
        return
    if (installation and installation.controllers) or not context.base.get(context.config_ref):
        return
    before = _load_as_kserve(previous, context)
    for mode, setting in _SETTINGS.items():
        provider = deployment_modes.select_provider(mode, context.ingress, context.reader)
        if before and getattr(before, setting) and provider == _find_kserve_provider(mode, context):
            yield Finding.of(
                codes.KSERVE_WRITES_ROUTES, context.config_ref, mode=mode, setting=setting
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


def _find_kserve_provider(mode: str, context: KServeContext) -> str:
    """Return the provider in whose format KServe writes a mode's routes, or "" if it does not."""
    ingress = _load_as_kserve(context.snapshot, context)
    if ingress is None or getattr(ingress, _SETTINGS[mode]):
        return ""
    if mode != "Standard":
        return "istio"
    return "gateway_api" if ingress.enableGatewayApi else "ingress"


def _load_as_kserve(snapshot: Snapshot, context: KServeContext) -> IngressConfig | None:
    """Return the `ingress` key with the settings that ingressctl ignores beside KServe."""
    reader = Reader(snapshot, context.settings.with_setup("kserve"), providers={})
    try:
        return configuration.load_ingress(reader)
    except configmaps.ConfigError:
        return None
