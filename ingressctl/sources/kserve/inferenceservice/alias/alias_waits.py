"""Order the changes of an in-cluster split's alias, so that its callers lose no request.

Only a running controller waits. A preview shows the state in which the waits end.
"""

from __future__ import annotations

from datetime import datetime

from ingressctl.api.formats.mappings import get_text
from ingressctl.api.formats.timestamps import parse_timestamp
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.refs import Raw, Ref, is_alias, kind_of, ref_of
from ingressctl.core import waits
from ingressctl.core.drift import managed_fields
from ingressctl.core.extensions import get_format
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.core.model import GatewayRef, HostGroup, Route
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import stored_routes
from ingressctl.core.values import Value
from ingressctl.sources.kserve.common import domain_templates
from ingressctl.sources.kserve.inferenceservice.alias import in_cluster
from ingressctl.sources.kserve.inferenceservice.alias.local_gateway import LocalGateway


class AliasWait(Value, frozen=True):
    """What must stay as it is, because the alias is new or moves to another gateway."""

    holds_callers: bool = False
    """Whether the callers keep the predictor's Service, because the alias does not answer yet."""
    former_host: str = ""
    """The previous gateway's Service, for as long as the alias must still resolve to it."""
    keeps_former_route: bool = False
    former_gateways: tuple[str, ...] = ()
    """The previous gateways, if the new route takes the place of their route object."""


NO_WAIT = AliasWait()


def find(service: InferenceService, reader: Reader, now: datetime) -> AliasWait:
    """Return the wait of a Standard-mode service. Raises ConfigError."""
    gateway = in_cluster.select(service, reader).gateway if reader.snapshot.is_live else None
    if gateway is None:
        return NO_WAIT
    alias = reader.get(in_cluster.get_alias_ref(service))
    if alias is not None and (move := _find_move(service, alias, gateway, reader, now)):
        return move
    if in_cluster.has_moved(service, reader) or not _has_callers(service, reader):
        return NO_WAIT
    if alias is None or not _is_loaded(service, gateway, reader, now):
        return AliasWait(holds_callers=True)
    created = parse_timestamp(alias["metadata"].get("creationTimestamp"))
    return AliasWait(holds_callers=waits.wait_for_settling(created, reader, now))


def _has_callers(service: InferenceService, reader: Reader) -> bool:
    """The transformer of a new service starts with the alias, so that it is not replaced."""
    transformer = Ref(*DEPLOYMENT, service.namespace, f"{service.name}-transformer")
    return "address" in service.status or reader.exists(transformer)


def _find_move(
    service: InferenceService, alias: Raw, gateway: LocalGateway, reader: Reader, now: datetime
) -> AliasWait | None:
    """The new gateway gets the route first, and the old one keeps it while DNS caches expire."""
    routes = _list_routes(service, reader)
    kinds = reader.providers[gateway.provider].kinds
    host = domain_templates.format_internal_host(service, ref_of(alias).name, reader)
    attached = {
        name
        for route in routes
        if kind_of(route) in kinds
        for name in get_format(route, reader.providers).list_gateways(route, host)
    }
    former = tuple(sorted(attached - {gateway.name}))
    current = get_text(alias, "spec", "externalName")
    if current != gateway.host:
        is_attached = gateway.name in attached or not kinds
        is_served = is_attached and _is_loaded(service, gateway, reader, now)
        holds_callers = not in_cluster.has_moved(service, reader)
        return AliasWait(holds_callers, "" if is_served else current, True, former)
    has_former = former or any(kind_of(route) not in kinds for route in routes)
    written = managed_fields.get_last_write_time(alias)
    if has_former and waits.wait(waits.DNS_SECONDS, written, reader, now):
        return AliasWait(keeps_former_route=True, former_gateways=former)
    return None


def _list_routes(service: InferenceService, reader: Reader) -> list[Raw]:
    stored = stored_routes.list_objects(service.owner, reader)
    name = in_cluster.get_route_name(service)
    return [obj for obj in stored if ref_of(obj).name == name and not is_alias(obj)]


def _is_loaded(
    service: InferenceService, gateway: LocalGateway, reader: Reader, now: datetime
) -> bool:
    """Routes that are served over xDS have no object, and are sent before the alias is written."""
    provider = reader.providers[gateway.provider]
    routes = [obj for obj in _list_routes(service, reader) if kind_of(obj) in provider.kinds]
    if provider.kinds and not routes:
        return False
    group = HostGroup((), (GatewayRef("gateway", gateway.name, reach="local"),), ())
    ref = service.ref._replace(name=in_cluster.get_route_name(service))
    is_accepted = provider.readiness(Route(ref, service.owner, (group,)), reads=reader).ready
    return bool(is_accepted) and not waits.wait_for_gateways(routes, reader, now)
