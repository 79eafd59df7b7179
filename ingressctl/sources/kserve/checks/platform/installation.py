"""Check that a cluster has the configuration, gateway, runtimes and webhook that services need."""

from collections.abc import Iterator

from ingressctl.api.kserve import kserve_controller
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core import finding_facts
from ingressctl.core.kinds import CLUSTER_SERVING_RUNTIME, CONFIG_MAP, DEPLOYMENT, INGRESS_CLASS
from ingressctl.core.provider import get_traits
from ingressctl.core.provider_support.installed import find_traits
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import get_spec
from ingressctl.core.source.installation import (
    Installation,
    InstalledController,
    list_selected_labels,
)
from ingressctl.core.source.permissions import OBJECTS, WORKLOADS, WRITES
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext
from ingressctl.sources.kserve.checks.platform import handover
from ingressctl.sources.kserve.common import configuration, deployment_modes, gateways, models
from ingressctl.sources.kserve.pods.names import SERVICE_LABEL


def check(context: KServeContext) -> Iterator[Finding]:
    """Report what keeps services from working in this cluster. Does nothing without a cluster."""
    installation = context.installation
    if installation is None:
        return
    controllers = [item for item in installation.controllers if item.is_enabled("inferenceservice")]
    for controller in controllers:
        yield from _check_kserve(controller, context)
        if controller.config_namespace == context.settings.config_namespace:
            yield from _check_configuration(controller, context)
    if controllers or WORKLOADS in context.settings.write:
        for service in context.services:
            yield from _check_runtime(service, context)
            yield from _check_pod_webhook(service, installation)


def _check_kserve(controller: InstalledController, context: KServeContext) -> Iterator[Finding]:
    """Report workloads that no controller manages, and workloads or routes that two do."""
    managers = context.base.list(DEPLOYMENT, None, kserve_controller.LABELS)
    running = [ref_of(obj) for obj in managers if get_spec(obj).get("replicas") != 0]
    if running and {WORKLOADS, WRITES} <= controller.features:
        yield Finding.of(codes.KSERVE_MANAGES_WORKLOADS, controller.ref, *running)
    elif running:
        yield from handover.check_route_writers(controller, context)
    elif controller.beside_kserve and DEPLOYMENT in context.settings.listed:
        yield Finding.of(codes.KSERVE_NOT_RUNNING, controller.ref)


def _check_configuration(
    controller: InstalledController, context: KServeContext
) -> Iterator[Finding]:
    ref = Ref(*CONFIG_MAP, controller.config_namespace, configuration.NAME)
    if context.snapshot.get(ref) is None:
        if context.installation and context.installation.has_read_config:
            yield Finding.of(codes.CONFIG_NOT_FOUND, ref)
        return
    provider = _select_default_provider(controller, context)
    if provider and controller.providers and provider not in controller.providers:
        yield Finding.of(
            codes.CONFIGURED_PROVIDER_NOT_ENABLED, controller.ref, ref, provider=provider
        )
    for gateway in _list_gateways(provider, context):
        if gateway.group_kind in context.settings.listed and not context.snapshot.get(gateway):
            yield Finding.of(codes.CONFIGURED_GATEWAY_NOT_FOUND, gateway, ref, provider=provider)


def _select_default_provider(controller: InstalledController, context: KServeContext) -> str:
    """Return the provider with which a controller routes the default mode, or "" for none."""
    if OBJECTS not in controller.features:
        return ""
    settings = replace(context.settings, provider=controller.provider)
    reader = Reader(context.snapshot, settings, providers=context.reader.providers)
    try:
        mode, ingress = configuration.load(reader).default_mode, configuration.load_ingress(reader)
    except configmaps.ConfigError:
        return ""
    mode = mode or "Knative"
    is_disabled = (
        ingress.disableIngressCreation if mode == "Standard" else ingress.disableIstioVirtualHost
    )
    return "" if is_disabled else deployment_modes.select_provider(mode, ingress, reader)


def _list_gateways(provider: str, context: KServeContext) -> Iterator[Ref]:
    """Yield the configured Gateways or IngressClass of a provider."""
    kinds = get_traits(context.reader.providers.get(provider)).gateway_kinds
    for entry in gateways.select_gateways(context.ingress, find_traits(provider, context.reader)):
        namespace, _, name = entry.name.rpartition("/")
        if name and entry.kind == "class":
            yield Ref(*INGRESS_CLASS, "", name)
        elif namespace and kinds:
            yield Ref(*kinds[0], namespace, name)


def _check_runtime(service: InferenceService, context: KServeContext) -> Iterator[Finding]:
    """Report a service for which the simulation assumed a runtime that the cluster lacks."""
    result = context.steps.get(service.ref)
    if result and CLUSTER_SERVING_RUNTIME in context.settings.listed:
        for finding in result.outcome.findings:
            if runtime := finding_facts.ASSUMED_RUNTIME.read(finding):
                yield Finding.of(codes.NO_RUNTIME_INSTALLED, service.ref, runtime=runtime)


def _check_pod_webhook(service: InferenceService, installation: Installation) -> Iterator[Finding]:
    configurations = installation.webhook_configurations
    if configurations is None or any(map(_mutates_pods, configurations)):
        return
    spec = get_spec(service.raw)
    components = (spec.get(name) or {} for name, _ in service.components)
    if missing := dict.fromkeys(part for item in components for part in _list_injected(item)):
        yield Finding.of(
            codes.POD_WEBHOOK_NOT_INSTALLED, service.ref, missing=" and ".join(missing)
        )


def _list_injected(component: Raw) -> Iterator[str]:
    """Yield the parts of a component's pods that only the pod webhook adds."""
    model = models.find_model_spec(component)[1] or {}
    uri = model.get("storageUri") or models.get_env_var(component, "STORAGE_URI")
    if uri or model.get("storage"):
        yield "model"
    yield from (name for name in ("logger", "batcher") if component.get(name) is not None)


def _mutates_pods(obj: Raw) -> bool:
    return obj["kind"] == "MutatingWebhookConfiguration" and any(
        SERVICE_LABEL in list_selected_labels(webhook) for webhook in obj.get("webhooks") or ()
    )
