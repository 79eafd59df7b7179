"""Choose the public gateways of a service or graph, by its annotation and its tenant policy."""

from collections.abc import Sequence

from ingressctl.api.kserve.config.configmaps import IngressConfig
from ingressctl.api.kserve.inferenceservices import GATEWAYS_ANNOTATION
from ingressctl.api.refs import Raw, Ref, format_annotation_path, ref_of
from ingressctl.core.model import GatewayRef
from ingressctl.core.provider import get_traits
from ingressctl.core.provider_support.installed import find_traits, suggest_providers
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.gateway_choice import (
    GatewayChoice,
    find_allowed,
    list_default,
    list_selected,
    parse_annotation,
)
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.common import (
    configuration,
    provider_moves,
)

_PATH = format_annotation_path(GATEWAYS_ANNOTATION)

_ATTACHABLE_APIS = ("VirtualService", "HTTPRoute")
"""The route objects that name their gateways."""


def is_limited(obj: Raw, reader: Reader) -> bool:
    """Return whether an annotation or a policy limits the gateways. Raises ConfigError."""
    if not reader.settings.controller.routes.reads_extensions:
        return False
    return bool(parse_annotation(obj)) or find_allowed(ref_of(obj), reader) is not None


def choose(obj: Raw, mode: str, reader: Reader) -> GatewayChoice | None:
    """Return the object's gateways, or None if it is not limited. Raises ConfigError."""
    if not is_limited(obj, reader):
        return None
    ref, ingress = ref_of(obj), configuration.load_ingress(reader)
    provider = provider_moves.select_routed(mode, ingress, reader)
    if obstacle := _check_provider(ref, provider, mode, ingress, reader):
        return GatewayChoice(obstacle=obstacle)
    # Find the gateways that the configuration offers, and those that apply by default.
    default = list_default(provider, mode, ingress, reader)
    offered = list(dict.fromkeys(filter(None, (*default, *ingress.ingressGateways))))
    # Apply the annotation and the tenant policy.
    names, allowed = list_selected(obj, default, reader), find_allowed(ref, reader)
    others = set(provider_moves.list_in_use(mode, ingress, reader)) - {provider}
    if others and names:
        # One list names the gateways of all providers in use, and each takes its own.
        names = [
            name
            for name in names
            if _has_gateway(provider, name, ingress, reader)
            or not any(_has_gateway(other, name, ingress, reader) for other in others)
        ]
        if not names:
            return GatewayChoice(obstacle=_report_unselected(ref, provider))
    if obstacle := _check_names(ref, names, offered, allowed):
        return GatewayChoice(obstacle=obstacle)
    return GatewayChoice(
        tuple(names), omits_default=not set(default) <= set(names), local=ingress.localGateway
    )


def select_entries(obj: Raw, mode: str, reader: Reader) -> tuple[GatewayRef, ...]:
    """Return the chosen gateways, or none if the defaults apply. Raises ConfigError.

    After an invalid choice, `reconcile.served.gateways` removes the routes to the defaults.
    """
    choice = choose(obj, mode, reader)
    return tuple(GatewayRef("gateway", name) for name in choice.names) if choice else ()


def replaces_knative_hosts(obj: Raw, reader: Reader) -> bool:
    """Return whether the object's own routes serve the hosts that Knative would publish.

    Knative knows nothing of the choice, so its Services become cluster-local, which takes the
    permission to write them. Raises ConfigError.
    """
    return "workloads" in reader.settings.write and bool(select_entries(obj, "Knative", reader))


def _has_gateway(provider: str, name: str, ingress: IngressConfig, reader: Reader) -> bool:
    """Return whether `name` is the provider's default gateway, or one of its kind exists."""
    traits = find_traits(provider, reader)
    defaults = {"VirtualService": ingress.ingressGateway, "HTTPRoute": ingress.kserveIngressGateway}
    namespace, _, short_name = name.partition("/")
    refs = (Ref(*kind, namespace, short_name) for kind in traits.gateway_kinds)
    return name == defaults.get(traits.route_api) or any(map(reader.exists, refs))


def _report_unselected(ref: Ref, provider: str) -> Finding:
    return Finding.of(
        codes.GATEWAY_CHOICE_REFUSED,
        ref,
        path=_PATH,
        text=f"no gateway of provider {provider} is selected",
        remedy=f"add one to {GATEWAYS_ANNOTATION}, or to the tenant policy's allowedGateways",
    )


def _check_provider(
    ref: Ref, provider: str, mode: str, ingress: IngressConfig, reader: Reader
) -> Finding | None:
    if find_traits(provider, reader).route_api not in _ATTACHABLE_APIS:
        text = f"provider {provider} cannot attach a route to a chosen gateway"
        remedy = suggest_providers(lambda other: get_traits(other).route_api in _ATTACHABLE_APIS)
    elif mode == "Knative" and ingress.disableIstioVirtualHost:
        text = "disableIstioVirtualHost leaves the routes to Knative, which ignores the choice"
        remedy = "turn that setting off"
    else:
        return None
    remedy += f", or remove {GATEWAYS_ANNOTATION} and the tenant policy's allowedGateways"
    return Finding.of(codes.GATEWAY_CHOICE_REFUSED, ref, path=_PATH, text=text, remedy=remedy)


def _check_names(
    ref: Ref, names: Sequence[str], offered: Sequence[str], allowed: Sequence[str] | None
) -> Finding | None:
    if unknown := [name for name in names if name not in offered]:
        available = ", ".join(offered) or "none"
        return Finding.of(
            codes.GATEWAY_NOT_CONFIGURED, ref, path=_PATH, name=unknown[0], offered=available
        )
    denied = [name for name in names if allowed is not None and name not in allowed]
    if names and not denied:
        return None
    listed = ", ".join(allowed or ()) or "none"
    return Finding.of(
        codes.GATEWAY_CHOICE_REFUSED,
        ref,
        path=_PATH,
        text=f"namespace {ref.namespace} may not use {', '.join(denied) or 'any gateway'} "
        f"(allowed: {listed})",
        remedy="select an allowed gateway, or ask an administrator to change allowedGateways",
    )
