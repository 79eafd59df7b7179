"""The public gateways to which an annotation or a tenant policy limits an object."""

from collections.abc import Sequence

from ingressctl.api.kserve.config.configmaps import IngressConfig
from ingressctl.api.kserve.inferenceservices import GATEWAYS_ANNOTATION
from ingressctl.api.refs import Raw, Ref, annotations_of, ref_of
from ingressctl.core.model import GatewayRef
from ingressctl.core.passes import tenancy
from ingressctl.core.provider import Traits
from ingressctl.core.provider_support.installed import find_traits
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.values import Value


class GatewayChoice(Value, frozen=True):
    """The chosen gateways, as ``namespace/name``, or the reason that there can be none."""

    names: tuple[str, ...] = ()
    obstacle: Finding | None = None
    omits_default: bool = True
    """Whether a gateway of the services without a choice is left out."""
    local: str = ""
    """The gateway for cluster-local hosts, which the choice does not affect."""


def select_gateways(ingress: IngressConfig, traits: Traits) -> tuple[GatewayRef, ...]:
    """Return a provider's configured Gateway, ingress class or Istio gateways."""
    if traits.route_api == "HTTPProxy" and ingress.httpProxyClassName:
        return (GatewayRef("class", ingress.httpProxyClassName),)
    if traits.has_ingress_classes:
        name = ingress.ingressClassName or ""
        # KServe's default class is Istio's, which no Contour serves.
        is_unset = traits.route_api == "HTTPProxy" and name == "istio"
        return (GatewayRef("class", "" if is_unset else name),)
    if traits.route_api == "VirtualService":
        return tuple(GatewayRef("gateway", name) for name in ingress.gateways)
    return (GatewayRef("gateway", ingress.kserveIngressGateway),)


def list_default(provider: str, mode: str, ingress: IngressConfig, reader: Reader) -> list[str]:
    """Return the public gateways of the objects that nothing limits."""
    names = [gateway.name for gateway in select_gateways(ingress, find_traits(provider, reader))]
    return list(ingress.gateways) if mode == "Knative" and not any(names) else names


def list_selected(obj: Raw, default: Sequence[str], reader: Reader) -> list[str]:
    """Return the gateways that the object is limited to, if any. Raises ConfigError.

    Without an annotation, a tenant policy narrows the default gateways, or else replaces them.
    """
    allowed = find_allowed(ref_of(obj), reader) or ()
    return parse_annotation(obj) or [name for name in default if name in allowed] or list(allowed)


def parse_annotation(obj: Raw) -> list[str]:
    """Return the gateways that the object's own annotation names."""
    parts = str(annotations_of(obj).get(GATEWAYS_ANNOTATION) or "").split(",")
    return list(dict.fromkeys(filter(None, map(str.strip, parts))))


def find_allowed(ref: Ref, reader: Reader) -> Sequence[str] | None:
    """Return the gateways that a tenant policy allows, or None for all. Raises ConfigError."""
    policy = tenancy.find_policy(ref.namespace, reader)
    return policy.allowedGateways if policy else None
