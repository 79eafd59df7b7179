"""Check that the gateways and classes that routes refer to exist and are usable.

A missing gateway is an error only if the snapshot has other gateways of that kind. Otherwise the
input may simply not include gateways.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

import yaml

from ingressctl.api.kserve import configmaps
from ingressctl.api.kserve.inferenceservices import GATEWAYS_ANNOTATION, InferenceService
from ingressctl.api.refs import INGRESS_CLASS_ANNOTATION, Ref
from ingressctl.api.switches import Switch
from ingressctl.core.outcome import Finding
from ingressctl.core.world import Kind
from ingressctl.plan.checks import istio
from ingressctl.plan.checks.snapshot import (
    GATEWAY,
    HTTP_ROUTE,
    INGRESS,
    INGRESS_CLASS,
    ISTIO_GATEWAY,
    VIRTUAL_SERVICE,
    CheckContext,
    get_spec,
)
from ingressctl.sources.kserve.common import configuration

GATEWAY_CLASS: Kind = ("gateway.networking.k8s.io", "GatewayClass")


def check(context: CheckContext) -> Iterator[Finding]:
    """Report missing gateways and classes, and conflicting gateway settings."""
    yield from _check_parents_exist(_list_istio_parents(context), ISTIO_GATEWAY, context)
    yield from _check_parents_exist(_list_gateway_api_parents(context), GATEWAY, context)
    yield from _check_ingress_classes(context)
    yield from _check_gateway_health(context)
    for service in context.services:
        yield from _check_gateway_annotation(service, context)
        yield from _check_istio_class(service, context)
        yield from _check_class_annotation(service, context)
        yield from _check_scheme(service, context)
        yield from _check_path_template(service, context)
    yield from _check_gateway_mismatch(context)


def _list_istio_parents(context: CheckContext) -> Iterator[tuple[Ref, str]]:
    for ref, obj in context.list_objects(VIRTUAL_SERVICE):
        for gateway in get_spec(obj).get("gateways") or ():
            if gateway != istio.MESH:
                yield ref, istio.qualify_gateway(str(gateway), ref.namespace)


def _list_gateway_api_parents(context: CheckContext) -> Iterator[tuple[Ref, str]]:
    for ref, obj in context.list_objects(HTTP_ROUTE):
        for parent in get_spec(obj).get("parentRefs") or ():
            if parent.get("kind", "Gateway") == "Gateway":
                yield ref, f"{parent.get('namespace') or ref.namespace}/{parent.get('name')}"


def _check_parents_exist(
    parents: Iterable[tuple[Ref, str]], kind: Kind, context: CheckContext
) -> Iterator[Finding]:
    """Report an error per route, or a note per gateway if the input has no gateways."""
    known = bool(context.world.list(kind))
    absent: dict[Ref, dict[Ref, None]] = {}
    for route, gateway in parents:
        namespace, _, name = gateway.rpartition("/")
        ref = Ref(*kind, namespace, name)
        if context.world.get(ref) is None:
            absent.setdefault(ref, {})[route] = None
    for ref, routes in absent.items():
        gateway = f"{ref.namespace}/{ref.name}"
        if not known:
            yield Finding.of("IC5002", ref, gateway=gateway)
            continue
        for route in routes:
            owner = context.get_owner(route)
            yield Finding.of("IC5001", route, owner, kind=kind[1], gateway=gateway)


def _check_ingress_classes(context: CheckContext) -> Iterator[Finding]:
    """Report missing IngressClasses, unless the snapshot has none at all."""
    if not context.world.list(INGRESS_CLASS):
        return
    for ref, obj in context.list_objects(INGRESS):
        name = str(get_spec(obj).get("ingressClassName") or "")
        if name and context.world.get(Ref(*INGRESS_CLASS, "", name)) is None:
            yield Finding.of("IC5003", ref, context.get_owner(ref), name=name)


def _check_gateway_health(context: CheckContext) -> Iterator[Finding]:
    """Report referenced Gateways that lack a class or are not accepted or programmed."""
    for gateway in dict.fromkeys(name for _, name in _list_gateway_api_parents(context)):
        namespace, _, name = gateway.rpartition("/")
        ref = Ref(*GATEWAY, namespace, name)
        obj = context.world.get(ref)
        if obj is None:
            continue
        class_name = str(get_spec(obj).get("gatewayClassName") or "")
        missing = context.world.get(Ref(*GATEWAY_CLASS, "", class_name)) is None
        if context.world.list(GATEWAY_CLASS) and missing:
            yield Finding.of("IC5004", ref, gateway=gateway, name=class_name)
        for condition in (obj.get("status") or {}).get("conditions") or ():
            if condition.get("type") in ("Accepted", "Programmed") and (
                condition.get("status") == "False"
            ):
                yield Finding.of(
                    "IC5005",
                    ref,
                    gateway=gateway,
                    condition=condition["type"],
                    text=condition.get("message") or condition.get("reason") or "",
                )


def _check_gateway_annotation(
    service: InferenceService, context: CheckContext
) -> Iterator[Finding]:
    """Report annotated gateways that are not listed in `ingressGateways`."""
    chosen = service.annotations.get(GATEWAYS_ANNOTATION, "")
    for name in filter(None, (part.strip() for part in chosen.split(","))):
        if name not in context.ingress.ingressGateways:
            offered = ", ".join(context.ingress.ingressGateways) or "none"
            yield Finding.of(
                "IC5006", service.ref, annotation=GATEWAYS_ANNOTATION, name=name, offered=offered
            )


def _check_istio_class(service: InferenceService, context: CheckContext) -> Iterator[Finding]:
    """Report that Standard mode creates an Ingress, not a VirtualService, for Istio."""
    if context.get_mode(service) != "Standard" or context.get_provider(service) != "ingress":
        return
    if context.ingress.ingressClassName != "istio" or not _has_ingress(service, context):
        return
    known = context.world.list(INGRESS_CLASS)
    if context.world.get(Ref(*INGRESS_CLASS, "", "istio")) is None and not known:
        yield Finding.of(
            "IC5007",
            service.ref,
            name="istio",
            gateway_api=_describe_gateway_api_settings(context.ingress),
        )


def _check_class_annotation(service: InferenceService, context: CheckContext) -> Iterator[Finding]:
    """Report a legacy ingress class annotation that contradicts `ingressClassName`."""
    configured, annotated = (
        context.ingress.ingressClassName,
        service.annotations.get(INGRESS_CLASS_ANNOTATION),
    )
    if (
        not annotated
        or not configured
        or annotated == configured
        or context.get_provider(service) != "ingress"
    ):
        return
    if context.reads.differs(Switch.SYNC_INGRESS_ANNOTATIONS):
        yield Finding.of(
            "IC5601",
            service.ref,
            annotation=INGRESS_CLASS_ANNOTATION,
            asked=annotated,
            given=configured,
        )


def _check_scheme(service: InferenceService, context: CheckContext) -> Iterator[Finding]:
    """Report http URLs for a Gateway that only has TLS listeners.

    The reverse is valid, because a load balancer may terminate TLS in front of the Gateway.
    """
    namespace, _, name = context.ingress.kserveIngressGateway.rpartition("/")
    gateway = Ref(*GATEWAY, namespace, name)
    route = Ref(*HTTP_ROUTE, service.namespace, service.name)
    desired = context.ingress.urlScheme
    obj = context.world.get(gateway)
    if desired != "http" or obj is None or context.owners.get(route) != service.ref:
        return
    protocols = {str(item.get("protocol")) for item in get_spec(obj).get("listeners") or ()}
    if protocols and protocols <= {"HTTPS", "TLS"}:
        yield Finding.of(
            "IC2610",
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
        return switch
    return f"{switch} and ingress.kserveIngressGateway to the NAMESPACE/NAME of a Gateway"


def _has_ingress(service: InferenceService, context: CheckContext) -> bool:
    return context.world.get(Ref(*INGRESS, service.namespace, service.name)) is not None


def _check_path_template(service: InferenceService, context: CheckContext) -> Iterator[Finding]:
    """Report a path template if the provider cannot strip the path prefix."""
    provider = context.reads.providers.get(context.get_provider(service))
    if not context.ingress.pathTemplate or provider is None:
        return
    if "path-rewrite" not in provider.capabilities:
        yield Finding.of("IC4301", service.ref, provider=provider.name)


def _check_gateway_mismatch(context: CheckContext) -> Iterator[Finding]:
    """Report that KServe and Knative are configured with different public gateways."""
    external = set(_list_external_gateways(context))
    kserve_gateways = set(context.ingress.gateways)
    if not external or not kserve_gateways or external & kserve_gateways:
        return
    for service in context.services:
        if context.get_mode(service) == "Knative" and context.get_provider(service) == "istio":
            yield Finding.of(
                "IC5008",
                service.ref,
                Ref("", "ConfigMap", context.settings.knative_namespace, "config-istio"),
                Ref("", "ConfigMap", context.settings.config_namespace, configuration.NAME),
                ours=", ".join(sorted(kserve_gateways)),
                theirs=", ".join(sorted(external)),
            )


def _list_external_gateways(context: CheckContext) -> Iterator[str]:
    """Yield the public gateways in net-istio's config-istio.

    Both formats are read: `gateway.NAMESPACE.NAME` keys and the `external-gateways` YAML list.
    """
    name = Ref("", "ConfigMap", context.settings.knative_namespace, "config-istio")
    data = (context.world.get(name) or {}).get("data") or {}
    for key in data:
        prefix, _, rest = str(key).partition(".")
        if prefix == "gateway" and "." in rest:
            yield rest.replace(".", "/", 1)
    try:
        listed = yaml.load(str(data.get("external-gateways") or ""), yaml.CSafeLoader)
    except yaml.YAMLError:
        return
    for entry in listed if isinstance(listed, list) else ():
        if isinstance(entry, dict):
            yield f"{entry.get('namespace')}/{entry.get('name')}"
