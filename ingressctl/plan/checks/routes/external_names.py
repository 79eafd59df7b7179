"""Check for ExternalName Services behind gateways that refuse them or need a setting for them."""

from collections.abc import Iterator

from ingressctl.api.refs import Ref, is_alias
from ingressctl.core.kinds import GATEWAY, HTTP_PROXY, KNATIVE_SERVICE, SERVICE
from ingressctl.core.model import MESH, Service
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source import route_tables
from ingressctl.core.source.checks import CheckContext
from ingressctl.finding_codes import codes
from ingressctl.plan.checks import knative_services
from ingressctl.providers.gateway_api import implementations

_REMEDY = "refer to a Service that has endpoints, or to the gateway's own kind of backend"


def check(context: CheckContext) -> Iterator[Finding]:
    """Report each such backend. It is an info unless the gateway is known to refuse it."""
    reader = context.reader
    if not (any(map(is_alias, context.snapshot.list(SERVICE))) or reader.has_any(KNATIVE_SERVICE)):
        return
    for route, service, entry in _list_aliases("gateway_api", context):
        namespace, _, name = entry.partition("/")
        is_known = entry != MESH.name and reader.get(Ref(*GATEWAY, namespace, name))
        if is_known and not implementations.is_istio(entry, reader):
            title = implementations.find_external_name_refuser(entry, reader)
            verdict = "does not route to" if title else "may refuse, as Gateway API recommends"
            args = {"gateway": title or f"Gateway {entry}", "verdict": verdict, "remedy": _REMEDY}
            refs = (route, context.get_owner(route))
            yield Finding.of(
                codes.EXTERNALNAME_BACKEND, *refs, service=str(service), **args
            ).lower_if(not title)
    for route, service, _ in _list_aliases("contour", context):
        if route.group_kind == HTTP_PROXY and route not in context.owners:
            yield Finding.of(
                codes.EXTERNALNAME_BACKEND,
                route,
                service=str(service),
                gateway="Contour",
                verdict="refuses by default",
                remedy="set enableExternalNameService in Contour's configuration",
            ).lower_if(True)


def _is_alias(ref: Ref, context: CheckContext) -> bool:
    """Return whether a Service is, or will be, of type ExternalName.

    With Istio or Kourier, Knative gives each of its Services an ExternalName Service.
    """
    if (obj := context.snapshot.get(ref)) is not None:
        return is_alias(obj)
    network = context.get_knative_setting("config-network", "ingress-class", "istio")
    return network.startswith(("istio", "kourier")) and knative_services.is_placeholder(
        ref, context.snapshot
    )


def _list_aliases(provider: str, context: CheckContext) -> Iterator[tuple[Ref, Ref, str]]:
    """Yield each route with an ExternalName Service that it sends requests to, and its gateway."""
    hosts = (
        route_tables.load(provider, context).hosts if provider in context.reader.providers else ()
    )
    for host in hosts:
        for rule in host.rules:
            for split, share in rule.shares():
                target = split.target
                if share and isinstance(target, Service) and _is_alias(target.ref, context):
                    yield from ((rule.source, target.ref, entry) for entry in host.entries or ("",))
