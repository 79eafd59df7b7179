"""Check KServe's gateway and ingress class settings."""

from collections.abc import Iterator
from functools import partial

from ingressctl.api.formats.mappings import list_items
from ingressctl.api.knative import istio_config
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.refs import INGRESS_CLASS_ANNOTATION, Ref, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.controllers import remedies
from ingressctl.core.kinds import (
    CONFIG_MAP,
    GATEWAY,
    HTTP_ROUTE,
    INFERENCE_SERVICE,
    INGRESS,
    INGRESS_CLASS,
    ISTIO_GATEWAY,
)
from ingressctl.core.model import GatewayRef
from ingressctl.core.provider_support import installed
from ingressctl.core.results.outcome import Finding, Outcome
from ingressctl.core.routing import knative_hosts
from ingressctl.core.source.checks import get_spec
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext

_GATEWAY_SETTINGS = {
    ("VirtualService", "public"): "ingressGateway",
    ("VirtualService", "local"): "localGateway",
    ("HTTPRoute", "public"): "kserveIngressGateway",
    ("HTTPRoute", "local"): "localGateway",
}


def check(context: KServeContext) -> Iterator[Finding]:
    """Report settings that contradict each other or the gateways."""
    for service in context.services:
        yield from _check_istio_class(service, context)
        yield from _check_class_annotation(service, context)
        yield from _check_scheme(service, context)
        yield from _check_path_template(service, context)
        yield from _check_path_prefix(service, context)
    yield from _check_gateway_mismatch(context)
    for ref, step in context.steps.items():
        if ref.group == INFERENCE_SERVICE[0] and (step.output.objects or step.output.failure):
            yield from dict.fromkeys(_check_gateway_names(ref, step.outcome, context))


def _check_gateway_names(owner: Ref, outcome: Outcome, context: KServeContext) -> Iterator[Finding]:
    """Report the settings that leave a route without a gateway."""
    route_api = installed.find_traits(outcome.provider, context.reader).route_api
    groups = (group for route in outcome.routes for group in route.groups)
    entries = (entry for group in groups for entry in group.entries or (GatewayRef("gateway"),))
    for entry in entries:
        setting = _GATEWAY_SETTINGS.get((route_api, entry.reach))
        if setting is None or entry.kind != "gateway":
            continue
        report = partial(Finding.of, codes.ROUTE_WITHOUT_GATEWAY, owner, setting=setting)
        default = str(configmaps.KSERVE_DEFAULTS["ingress"][setting])
        if not entry.name:
            yield report(
                problem=f"is not set, so the {route_api} names no gateway", example=default
            )
        elif meant := _find_meant_gateway(entry.name, owner.namespace, default, context):
            problem = f"has no namespace, so it means {owner.namespace}/{entry.name}"
            yield report(problem=problem, example=meant)


def _find_meant_gateway(name: str, namespace: str, default: str, context: KServeContext) -> str:
    """Return a Gateway of this bare name in another namespace, unless the route's own has one."""
    if "/" in name or context.reader.exists(Ref(*ISTIO_GATEWAY, namespace, name)):
        return ""
    known = (
        f"{ref.namespace}/{ref.name}" for ref in map(ref_of, context.reader.list(ISTIO_GATEWAY))
    )
    return next((other for other in (*known, default) if other.endswith(f"/{name}")), "")


def _check_istio_class(service: InferenceService, context: KServeContext) -> Iterator[Finding]:
    """Report that Standard mode creates an Ingress, not a VirtualService, for Istio."""
    if context.get_mode(service) != "Standard" or context.get_route_api(service) != "Ingress":
        return
    if context.ingress.ingressClassName != "istio" or not _has_ingress(service, context):
        return
    known = context.snapshot.list(INGRESS_CLASS)
    if context.snapshot.get(Ref(*INGRESS_CLASS, "", "istio")) is None and not known:
        is_unlisted = INGRESS_CLASS not in context.settings.listed
        config = Ref(*CONFIG_MAP, context.settings.config_namespace, configmaps.NAME)
        yield Finding.of(
            codes.INGRESS_GENERATED_FOR_ISTIO,
            service.ref,
            name="istio",
            assumed_class="istio" if is_unlisted and not context.snapshot.get(config) else "",
            remedy=remedies.offer(
                context.settings.controller,
                *_list_other_route_apis(service, context),
                otherwise="create the IngressClass, or set ingressClassName to an installed one",
            ),
        ).lower_if(is_unlisted)


def _list_other_route_apis(
    service: InferenceService, context: KServeContext
) -> tuple[remedies.Remedy | str, ...]:
    if context.settings.provider:  # the flag overrides the ConfigMap
        return ("for a VirtualService, use --provider istio",)
    if context.reader.exists(Ref(*HTTP_ROUTE, service.namespace, service.name)):
        return (remedies.GET_VIRTUAL_SERVICE,)  # a generated HTTPRoute would need that name
    settings = _describe_gateway_api_settings(context.ingress)
    return remedies.GET_VIRTUAL_SERVICE, remedies.GET_HTTP_ROUTES.fill(settings=settings)


def _check_class_annotation(service: InferenceService, context: KServeContext) -> Iterator[Finding]:
    """Report a legacy ingress class annotation that contradicts `ingressClassName`."""
    configured = context.ingress.ingressClassName
    annotated = service.annotations.get(INGRESS_CLASS_ANNOTATION)
    is_contradicted = annotated and configured and annotated != configured
    if not is_contradicted or context.get_route_api(service) != "Ingress":
        return
    if context.reader.is_enabled(Switch.SYNC_INGRESS_ANNOTATIONS):
        yield Finding.of(
            codes.INGRESS_CLASS_ANNOTATION_IGNORED,
            service.ref,
            annotation=INGRESS_CLASS_ANNOTATION,
            asked=annotated,
            given=configured,
        )


def _check_scheme(service: InferenceService, context: KServeContext) -> Iterator[Finding]:
    """Report http URLs for a Gateway that only has TLS listeners.

    The reverse is valid, because a load balancer may terminate TLS in front of the Gateway.
    """
    route = Ref(*HTTP_ROUTE, service.namespace, service.name)
    parent = next(iter(list_items(get_spec(context.snapshot.get(route) or {}), "parentRefs")), {})
    namespace, name = str(parent.get("namespace")), str(parent.get("name"))
    gateway = Ref(*GATEWAY, namespace, name)
    desired = context.ingress.urlScheme
    obj = context.snapshot.get(gateway)
    if desired != "http" or obj is None or context.owners.get(route) != service.ref:
        return
    protocols = {str(item.get("protocol")) for item in get_spec(obj).get("listeners") or ()}
    if protocols and protocols <= {"HTTPS", "TLS"}:
        yield Finding.of(
            codes.SCHEME_DIFFERS_FROM_GATEWAY,
            service.ref,
            gateway,
            wanted=desired,
            gateway=f"{namespace}/{name}",
            scheme="https",
        )


def _describe_gateway_api_settings(ingress: configmaps.IngressConfig) -> str:
    """Name the settings that enable HTTPRoutes. KServe also requires a Gateway."""
    switch = "ingress.enableGatewayApi to true"
    if ingress.kserveIngressGateway:
        return f"{switch} if Gateway {ingress.kserveIngressGateway} admits the routes"
    return f"{switch} and ingress.kserveIngressGateway to the NAMESPACE/NAME of a Gateway"


def _has_ingress(service: InferenceService, context: KServeContext) -> bool:
    return context.snapshot.get(Ref(*INGRESS, service.namespace, service.name)) is not None


def _check_path_template(service: InferenceService, context: KServeContext) -> Iterator[Finding]:
    """Report a path template if the provider cannot strip the path prefix."""
    provider = context.reader.providers.get(context.get_provider(service))
    if not context.ingress.pathTemplate or provider is None:
        return
    if "path-rewrite" not in provider.capabilities:
        controller = context.settings.controller
        if controller.routes.has_providers:
            remedy = installed.format_suggestion(installed.list_capable("path-rewrite"))
        else:
            remedy = remedies.offer(controller, remedies.ENABLE_GATEWAY_API, "use Knative mode")
        yield Finding.of(
            codes.PATH_TEMPLATE_IGNORED, service.ref, provider=provider.name, remedy=remedy
        )


def _check_path_prefix(service: InferenceService, context: KServeContext) -> Iterator[Finding]:
    """Report a route that has the host of pathTemplate, but no rule that removes the prefix."""
    step = context.steps.get(service.ref)
    if step is None or context.get_mode(service) != "Standard":
        return
    for group in (group for route in step.outcome.routes for group in route.groups):
        shared = [host.name for host in group.hosts if host.origin == "shared"]
        if shared and len(shared) < len(group.hosts):
            yield Finding.of(
                codes.PATH_PREFIX_FORWARDED,
                service.ref,
                host=shared[0],
                remedy=remedies.offer(context.settings.controller, *remedies.WAYS_TO_PATH_ROUTES),
            )


def _check_gateway_mismatch(context: KServeContext) -> Iterator[Finding]:
    """Report that KServe and Knative are configured with different public gateways."""
    external = _list_external_gateways(context)
    kserve_gateways = set(context.ingress.gateways)
    if not external or not kserve_gateways or external & kserve_gateways:
        return
    for service in context.services:
        if (
            context.get_mode(service) == "Knative"
            and context.get_route_api(service) == "VirtualService"
        ):
            yield Finding.of(
                codes.INCONSISTENT_GATEWAY_CONFIG,
                service.ref,
                Ref("", "ConfigMap", context.settings.knative_namespace, "config-istio"),
                context.config_ref,
                ours=", ".join(sorted(kserve_gateways)),
                theirs=", ".join(sorted(external)),
            )


def _list_external_gateways(context: KServeContext) -> set[str]:
    """Return the public gateways that net-istio's config-istio names. Its default is left out."""
    settings = context.settings
    data = dict(knative_hosts.read_config_pairs("config-istio", context.reader))
    if not any(key.startswith(("gateway.", "external-gateways")) for key in data):
        return set()
    config = istio_config.parse(data, settings.knative_namespace, settings.cluster_domain)
    return {gateway.name for gateway in config.external}
