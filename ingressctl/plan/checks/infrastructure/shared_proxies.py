"""Find Gateways to whose proxies Envoy Gateway gives the same Service or workload.

Envoy Gateway applies these objects by name, so the Gateway that it handles last takes them.
"""

from collections.abc import Iterator

from ingressctl.api.refs import Ref, labels_of
from ingressctl.core.kinds import GATEWAY
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import envoy_proxies, gateway_services
from ingressctl.core.source.checks import CheckContext
from ingressctl.finding_codes import codes

_RENAME = (
    "give each Gateway an EnvoyProxy with its own {field}.name; if ingressctl's chart created one "
    "of them, see docs/gateways/envoy-gateway.md"
)


def check(context: CheckContext) -> Iterator[Finding]:
    """Report each object that several Gateways claim, and a local Gateway on the nodes' ports."""
    claims: dict[tuple[str, str], list[Ref]] = {}
    for ref, gateway in context.list_objects(GATEWAY):
        settings = envoy_proxies.read_own_settings(gateway, context.reader)
        for field, name in envoy_proxies.list_names(settings).items():
            claims.setdefault((field, name), []).append(ref)
        is_local = gateway_services.LOCAL_LABEL in labels_of(gateway)
        if is_local and envoy_proxies.has_host_ports(settings):
            yield Finding.of(codes.LOCAL_GATEWAY_ON_HOST_PORTS, ref)
    for (field, name), gateways in claims.items():
        if len(gateways) > 1 and not _are_in_own_namespaces(gateways, context):
            yield Finding.of(
                codes.GATEWAYS_SHARE_OBJECT,
                *gateways,
                gateways=" and ".join(f"{ref.namespace}/{ref.name}" for ref in gateways),
                shared=f"{envoy_proxies.NAMED_KINDS[field]} {name}",
                remedy=_RENAME.format(field=field),
            )


def _are_in_own_namespaces(gateways: list[Ref], context: CheckContext) -> bool:
    """Return whether each Gateway has its Service beside it, as in GatewayNamespace mode."""
    found = ((ref, gateway_services.find(ref, context.reader)) for ref in gateways)
    namespaces = {ref.namespace for ref, own in found if own and own.ref.namespace == ref.namespace}
    return len(namespaces) == len(gateways)
