"""Build the two VirtualServices of a KIngress: one for its gateways and one for the mesh."""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any

from ingressctl.api import service_hosts
from ingressctl.api.formats.mappings import omit_empty
from ingressctl.api.knative import ingresses, names
from ingressctl.api.knative.ingresses import CLUSTER_LOCAL, KIngress, Path, Rule, Split, Visibility
from ingressctl.api.kserve import route_labels
from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.core import naming
from ingressctl.core.model import ACME_PATH
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.kingress import routes
from ingressctl.providers.istio import emit
from ingressctl.providers.istio.gateways import MESH

GatewayNames = Mapping[Visibility, Sequence[str]]
"""The sorted ``namespace/name`` of the Gateways that serve each visibility."""

_COPIED_LABELS = ("serving.knative.dev/route", "serving.knative.dev/routeNamespace")
_REDIRECT_STATUS = 301


def build_all(ingress: KIngress, gateways: GatewayNames, reader: Reader) -> tuple[Raw, ...]:
    """Return the VirtualServices that have hosts, including their probe routes."""
    probed = ingress.with_probe_paths()
    built = (build_for_mesh(probed, gateways, reader), build_for_gateways(probed, gateways, reader))
    return tuple(obj for obj in built if obj)


def build_for_mesh(ingress: KIngress, gateways: GatewayNames, reader: Reader) -> Raw | None:
    """Return the VirtualService for sidecars, or None if there is no cluster-local host."""
    domain = reader.settings.cluster_domain
    hosts: Collection[str] = {
        host for host in _iter_hosts(ingress.rules) if service_hosts.is_qualified(host, domain)
    }
    if not hosts:
        return None
    if gateways[CLUSTER_LOCAL]:
        hosts = names.expand_hosts(hosts, domain)
    http = [route for rule in ingress.rules for route in _build_routes(rule, hosts, [MESH], reader)]
    return _build_object(ingress, "-mesh", hosts, http, reader)


def build_for_gateways(ingress: KIngress, gateways: GatewayNames, reader: Reader) -> Raw | None:
    """Return the VirtualService for gateways, or None if no rule has one."""
    bound = [rule for rule in ingress.rules if rule.hosts and gateways[rule.visibility]]
    if not bound:
        return None
    rules = bound if reader.is_enabled(Switch.ISTIO_SKIP_UNBOUND_RULES) else ingress.rules
    hosts = names.expand_hosts(_iter_hosts(rules), reader.settings.cluster_domain)
    http = [
        route
        for rule in rules
        for route in _build_routes(rule, hosts, gateways[rule.visibility], reader)
    ]
    if has_redirect_route(ingress, reader) and gateways[ingresses.EXTERNAL]:
        http.insert(0, _build_redirect(ingress, gateways[ingresses.EXTERNAL], reader))
    return _build_object(ingress, "-ingress", hosts, http, reader)


def has_redirect_route(ingress: KIngress, reader: Reader) -> bool:
    """Return whether a route redirects to HTTPS, because a Gateway cannot exempt ACME paths."""
    return (
        ingress.is_redirected
        and reader.is_enabled(Switch.ISTIO_SPARE_ACME_PATHS)
        and any(
            path.path.startswith(ACME_PATH)
            for rule in ingress.rules
            if rule.hosts and not rule.is_local
            for path in rule.paths
        )
    )


def _iter_hosts(rules: Iterable[Rule]) -> Iterator[str]:
    return (host for rule in rules for host in rule.hosts)


def _build_object(
    ingress: KIngress, suffix: str, hosts: Iterable[str], http: list[dict[str, Any]], reader: Reader
) -> Raw:
    labels = {key: ingress.labels[key] for key in _COPIED_LABELS if key in ingress.labels}
    if reader.is_enabled(Switch.LABEL_ROUTES):
        labels |= route_labels.select(ingress.labels)
    metadata = ingress.owner.build_child_metadata(
        names.build_child_name(ingress.name, suffix),
        labels={**labels, ingresses.INGRESS_LABEL: ingress.name},
        annotations=ingress.annotations,
    )
    matches = (match for route in http for match in route["match"])
    gateways = sorted({name for match in matches for name in match.get("gateways", ())})
    return {
        "apiVersion": emit.API_VERSION,
        "kind": "VirtualService",
        "metadata": metadata,
        "spec": omit_empty(hosts=sorted(hosts), gateways=gateways, http=http),
    }


def _build_routes(
    rule: Rule, hosts: Collection[str], gateways: Sequence[str], reader: Reader
) -> Iterator[dict[str, Any]]:
    """Yield a route for each path, if the rule has one of the VirtualService's `hosts`."""
    prefixes = _list_authority_prefixes((host for host in rule.hosts if host in hosts), reader)
    for path in rule.paths if prefixes else ():
        route = omit_empty(
            match=[_build_match(prefix, path, gateways) for prefix in prefixes],
            route=[_build_destination(split, reader) for split in path.splits],
            headers=_set_request_headers(path.append_headers),
            rewrite=omit_empty(authority=path.rewrite_host),
        )
        yield {**route, "retries": {}}  # an empty policy turns Istio's default retries off


def _list_authority_prefixes(hosts: Iterable[str], reader: Reader) -> list[str]:
    """Return the fewest prefixes that match the hosts with any port and in any short form."""
    prefixes: list[str] = []
    for host in sorted(hosts):
        prefix = host.removesuffix(f".svc.{reader.settings.cluster_domain}")
        if not prefix.startswith(tuple(prefixes)):
            prefixes.append(prefix)
    return sorted(prefixes)


def _build_match(authority: str, path: Path, gateways: Sequence[str]) -> dict[str, Any]:
    return omit_empty(
        gateways=list(gateways),
        authority={"prefix": authority},
        uri=omit_empty(prefix=path.path),
        headers={name: {"exact": match.exact} for name, match in path.headers.items()},
    )


def _build_destination(split: Split, reader: Reader) -> dict[str, Any]:
    domain = reader.settings.cluster_domain
    destination = {
        "host": naming.internal_host(split.service_name, split.service_namespace, domain),
        "port": omit_empty(number=routes.resolve_port(split, reader)),
    }
    return omit_empty(
        destination=destination,
        weight=split.percent,
        headers=_set_request_headers(split.append_headers),
    )


def _build_redirect(ingress: KIngress, gateways: Sequence[str], reader: Reader) -> dict[str, Any]:
    prefixes = _list_authority_prefixes(ingress.list_hosts(ingresses.EXTERNAL), reader)
    matches = (_build_match(prefix, Path(), gateways) for prefix in prefixes)
    return emit.build_https_redirect(matches, _REDIRECT_STATUS)


def _set_request_headers(headers: Mapping[str, str]) -> dict[str, Any]:
    return {"request": {"set": emit.escape_values(headers.items())}} if headers else {}
