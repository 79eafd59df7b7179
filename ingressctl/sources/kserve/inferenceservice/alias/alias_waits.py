"""Order the changes of an in-cluster split's alias, so that its callers lose no request.

Only a running controller waits. A preview shows the state in which the waits end.
"""

from datetime import datetime

from ingressctl.api.formats.timestamps import parse_timestamp
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.refs import Raw, Ref, kind_of
from ingressctl.core import waits
from ingressctl.core.drift import managed_fields
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.core.model import GatewayRef, HostGroup, Route
from ingressctl.core.provider_support.extensions import get_format
from ingressctl.core.results.alias_probes import RETURNED
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import workload_progress
from ingressctl.core.values import Value
from ingressctl.sources.kserve.inferenceservice.alias import in_cluster, stored_alias
from ingressctl.sources.kserve.inferenceservice.alias.in_cluster import InClusterRouting
from ingressctl.sources.kserve.inferenceservice.alias.local_gateway import LocalGateway


class AliasWait(Value, frozen=True):
    """What must stay as it is, because the alias is new or changes its target."""

    holds_callers: bool = False
    """Whether the callers keep the predictor's Service, because the alias is not ready for them."""
    holds_transformer: bool = False
    """Whether a transformer keeps its pods, because its new spec names an untested alias."""
    holds_target: bool = False
    """Whether the alias keeps its target, because the gateway has not answered for it yet."""
    is_returning: bool = False
    """Whether DNS caches may still lead to the predictor, which the alias is leaving."""
    keeps_former_route: bool = False
    """Whether DNS caches or open connections may still send callers to a previous gateway."""
    former_gateways: tuple[str, ...] = ()
    """The previous gateways, if the new route takes the place of their route object."""
    is_probe_due: bool = False


NO_WAIT = AliasWait()


def find(service: InferenceService, reader: Reader, now: datetime) -> AliasWait:
    """Return the wait of a Standard-mode service. Raises ConfigError."""
    if not reader.snapshot.is_live:
        return NO_WAIT
    split = in_cluster.select(service, reader)
    if split.alias_gateway:
        return _find_arrival(service, split, split.alias_gateway, reader, now)
    is_exposed = split.obstacle is not None and split.obstacle.is_exposure
    is_draining = split.is_kept and not is_exposed and _is_draining(service, reader, now)
    return AliasWait(keeps_former_route=is_draining, is_probe_due=True)


def _find_arrival(
    service: InferenceService,
    split: InClusterRouting,
    gateway: LocalGateway,
    reader: Reader,
    now: datetime,
) -> AliasWait:
    """Order four steps: write the route, probe it, point the alias at it, and move the callers."""
    routes = stored_alias.list_routes(service, reader)
    kinds = reader.providers[gateway.provider].kinds
    own = [route for route in routes if kind_of(route) in kinds]
    attached = _list_attached_gateways(service, own, reader)
    # Routes that are served over xDS have no object, and are sent before the alias is written.
    is_attached = gateway.name in attached or not kinds
    is_loaded = is_attached and _is_loaded(service, gateway, own, reader, now)
    is_probe_due = is_attached and (
        is_loaded or split.probe_result is not None or not _is_report_awaited(own, reader, now)
    )

    current = stored_alias.read_gateway_host(service, reader)
    # A new alias starts at the gateway. A connection to the predictor would bypass it for good.
    has_arrived = stored_alias.find(service, reader) is None or current == gateway.host
    may_arrive = is_loaded and split.is_confirmed
    leaves_predictor = may_arrive and not has_arrived and not current
    is_returning = leaves_predictor or _has_just_returned(service, reader, now)

    is_usable = split.is_confirmed and bool(current) and not is_returning
    holds_callers = _holds_callers(service, is_usable, reader, now)
    is_sent_here = _is_transformer_sent_to_alias(service, reader)
    former = tuple(sorted(attached - {gateway.name}))
    has_former_route = bool(former) or len(own) < len(routes)
    is_leaving = _is_leaving_gateway(service, gateway, has_former_route, reader, now)
    return AliasWait(
        holds_callers=holds_callers,
        holds_transformer=holds_callers and is_sent_here,
        holds_target=not (has_arrived or may_arrive),
        is_returning=is_returning,
        keeps_former_route=is_leaving,
        former_gateways=former if is_leaving else (),
        is_probe_due=is_probe_due,
    )


def _list_attached_gateways(
    service: InferenceService, routes: list[Raw], reader: Reader
) -> set[str]:
    """Return the gateways at which the stored routes serve the alias."""
    host = in_cluster.list_alias_hosts(service, reader)[0].name
    return {
        name
        for obj in routes
        for name in get_format(obj, reader.providers).list_gateways(obj, host)
    }


def _has_just_returned(service: InferenceService, reader: Reader, now: datetime) -> bool:
    """Return whether the alias is back at a gateway, but DNS caches may lead to the predictor."""
    if stored_alias.read_result(service, reader) != RETURNED:
        return False
    return _is_cached(stored_alias.find(service, reader), waits.DNS_SECONDS, reader, now)


def _is_transformer_sent_to_alias(service: InferenceService, reader: Reader) -> bool:
    """Return whether the transformer's spec names the alias, which its pods do not call yet."""
    is_named = in_cluster.is_named_by_transformer(service, reader)
    return is_named and not in_cluster.has_moved(service, reader)


def _is_leaving_gateway(
    service: InferenceService,
    gateway: LocalGateway,
    has_former_route: bool,
    reader: Reader,
    now: datetime,
) -> bool:
    """Return whether the alias, or a DNS cache, still leads callers to a previous gateway."""
    current = stored_alias.read_gateway_host(service, reader)
    if current != gateway.host:
        return bool(current)
    alias = stored_alias.find(service, reader)
    return has_former_route and _is_cached(alias, waits.DNS_SECONDS, reader, now)


def _holds_callers(
    service: InferenceService, is_usable: bool, reader: Reader, now: datetime
) -> bool:
    """Return whether the callers must use the predictor's Service. A quota may refuse the alias."""
    if not _has_callers(service, reader):
        return False
    alias = stored_alias.find(service, reader)
    if alias is None:
        return True
    if in_cluster.has_moved(service, reader):
        return False
    if not is_usable:
        return True
    created = parse_timestamp(alias["metadata"].get("creationTimestamp"))
    return waits.wait_for_settling(created, reader, now)


def _has_callers(service: InferenceService, reader: Reader) -> bool:
    """Return whether any client may already call the predictor.

    The transformer of a new service starts with the alias, so that it is not replaced.
    """
    return "address" in service.status or reader.exists(_get_transformer(service))


def _get_transformer(service: InferenceService) -> Ref:
    return Ref(*DEPLOYMENT, service.namespace, f"{service.name}-transformer")


def _is_draining(service: InferenceService, reader: Reader, now: datetime) -> bool:
    """Return whether callers may still reach the gateway that the alias has left.

    The pods of a transformer that is moving back keep their connections until they are replaced.
    """
    if stored_alias.read_gateway_host(service, reader):
        return True
    transformer = reader.get(_get_transformer(service))
    is_moving = transformer and workload_progress.may_serve_earlier_template(transformer)
    seconds = waits.HANDOVER_SECONDS if is_moving else waits.DNS_SECONDS
    return _is_cached(stored_alias.find(service, reader), seconds, reader, now)


def _is_cached(alias: Raw | None, seconds: float, reader: Reader, now: datetime) -> bool:
    """Return whether the alias has changed within this time."""
    written = managed_fields.get_last_write_time(alias) if alias else None
    return bool(waits.wait(seconds, written, reader, now))


def _is_loaded(
    service: InferenceService,
    gateway: LocalGateway,
    routes: list[Raw],
    reader: Reader,
    now: datetime,
) -> bool:
    """Return whether the gateway has accepted the routes, and has had the time to load them."""
    group = HostGroup((), (GatewayRef("gateway", gateway.name, reach="local"),), ())
    route = Route(
        service.ref._replace(name=stored_alias.get_name(service)), service.owner, (group,)
    )
    is_accepted = reader.providers[gateway.provider].readiness(route, reads=reader).ready
    return bool(is_accepted) and not waits.wait_for_gateways(routes, reader, now)


def _is_report_awaited(routes: list[Raw], reader: Reader, now: datetime) -> bool:
    """Return whether a gateway that has not accepted the routes may merely be slow."""
    seconds = reader.snapshot.settle * waits.REPORT_SETTLE_TIMES
    remaining = waits.compute_since_write(routes, seconds, now)
    reader.requeue_after(remaining)
    return bool(remaining)
