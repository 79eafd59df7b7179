"""List the hosts and paths at which public gateways forward to an InferenceService or graph."""

from collections.abc import Iterator
from itertools import product

from ingressctl.api.kserve import route_labels
from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, Ref, controller_ref
from ingressctl.core.calls import backends
from ingressctl.core.model import ACME_PATH, Service
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import route_tables
from ingressctl.core.source.checks import CheckContext
from ingressctl.core.table import TableRule, VirtualHost
from ingressctl.plan.checks import rule_coverage
from ingressctl.plan.routing import gateway_topology, predicted_routes

_PROVIDERS = ("gateway_api", "istio", "ingress")
"""The providers whose gateways have policies that ingressctl reads."""


class Endpoint(Record):
    """One rule for one host of a gateway. `path` is "" unless the rule has a literal path."""

    service: Ref
    entry: str
    host: str
    path: str
    route: Raw
    """The object that defines the rule."""
    rule: str = ""
    ports: tuple[int, ...] = ()
    """The gateway's ports, or none for all of them."""
    is_written: bool = False
    """Whether the route is a user's own, which only its backend ties to the service."""


def list_endpoints(context: CheckContext) -> Iterator[Endpoint]:
    """Yield the endpoints in the route tables, including those that Knative has yet to create."""
    reader = predicted_routes.complete(context.reader).reader
    private = gateway_topology.discover(reader).private
    for name in filter(reader.providers.__contains__, _PROVIDERS):
        if reader is context.reader:
            table = route_tables.load(name, context)
        else:
            table = route_tables.read(name, reader)
        for host in table.hosts:
            endpoints = _read_host(host, reader, context)
            yield from (endpoint for endpoint in endpoints if endpoint.entry not in private)


def _read_host(host: VirtualHost, reader: Reader, context: CheckContext) -> Iterator[Endpoint]:
    for rule, match in rule_coverage.list_applicable(host):
        route, found = reader.get(rule.source) or {}, match.match.path
        path = found.value if found and found.kind != "regex" else ""
        if rule.status or path.startswith(ACME_PATH):
            continue
        own = _find_service(rule, route, reader, context)
        entries = [entry for entry in host.entries if not match.entries or entry in match.entries]
        services = (own,) if own else _list_backend_owners(rule, reader)
        for service, entry, name in product(services, entries, host.hosts):
            yield Endpoint(service, entry, name, path, route, rule.name, host.ports, not own)


def _list_backend_owners(rule: TableRule, reader: Reader) -> list[Ref]:
    """Return the InferenceServices and graphs whose Services a rule gives traffic to."""
    targets = (split.target for split, share in rule.shares() if share)
    found = (backends.identify(item.ref, reader) for item in targets if isinstance(item, Service))
    owners = {item.owner for item in found if item and item.role != "former"}
    return sorted(ref for ref in owners if ref.group_kind in route_labels.BY_KIND)


def _find_service(rule: TableRule, route: Raw, reader: Reader, context: CheckContext) -> Ref | None:
    """Return the InferenceService or graph behind a rule, from its owner or its labels.

    Under `--compat kserve`, a service's own routes have no label.
    """
    owner = context.get_owner(rule.source)
    if owner.group_kind in route_labels.BY_KIND:
        return owner
    labeled = filter(None, (route, reader.get(controller_ref(route) or owner)))
    return next(filter(None, map(route_labels.find_owner, labeled)), None)
