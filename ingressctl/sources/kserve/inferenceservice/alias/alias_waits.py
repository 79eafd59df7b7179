"""Order the changes of an alias, so that its callers lose no request.

There are four steps: write the route, probe it, point the alias at it, and move the callers.
"""

from datetime import datetime

from ingressctl.api.formats.timestamps import parse_timestamp
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.refs import Raw, Ref, kind_of
from ingressctl.core import waits
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.core.model import GatewayRef, HostGroup, Route
from ingressctl.core.provider_support.extensions import get_format
from ingressctl.core.snapshot import Reader
from ingressctl.core.values import Value
from ingressctl.sources.kserve.inferenceservice.alias import alias_moves, in_cluster, stored_alias
from ingressctl.sources.kserve.inferenceservice.alias.local_gateway import LocalGateway


class AliasWait(Value, frozen=True):
    """The changes that are held back, because the alias is new or changes its target."""

    now: datetime | None = None
    """None for a service that is not reconciled in Standard mode."""
    holds_callers: bool = False
    """Whether the callers keep the predictor's Service, because the alias is not ready for them."""
    holds_transformer: bool = False
    """Whether a transformer keeps its pods, because its new spec names an untested alias."""
    holds_target: bool = False
    """Whether the alias stays away from the gateway, which has not answered for it yet."""
    keeps_former_route: bool = False
    """Whether DNS caches or open connections may still send callers to a previous gateway."""
    former_gateways: tuple[str, ...] = ()
    """The previous gateways, if the new route takes the place of their route object."""
    is_probe_due: bool = False


NO_WAIT = AliasWait()


def find(service: InferenceService, reader: Reader, now: datetime) -> AliasWait:
    """Return the wait of a Standard-mode service. Raises ConfigError."""
    split = in_cluster.select(service, reader)
    gateway, current = split.alias_gateway, stored_alias.read_gateway_host(service, reader)
    moved = alias_moves.find(service, reader, now).since if split.is_kept else None
    # A caller that cannot be replaced must not keep a way around a login open.
    has_just_moved = bool(waits.wait(waits.HANDOVER_SECONDS, moved, reader, now))
    is_named = stored_alias.is_in_transformer(service.raw, service)
    is_sent_here = is_named and not in_cluster.has_moved(service, reader)
    if gateway is None:
        is_exposed = split.obstacle is not None and split.obstacle.is_exposure
        is_draining = split.is_kept and not is_exposed and (bool(current) or has_just_moved)
        is_held = is_sent_here and is_draining
        return AliasWait(
            now, holds_transformer=is_held, keeps_former_route=is_draining, is_probe_due=True
        )

    routes = stored_alias.list_routes(service, reader)
    kinds = reader.providers[gateway.provider].kinds
    own = [route for route in routes if kind_of(route) in kinds]
    host = in_cluster.list_alias_hosts(service, reader)[0].name
    attached = {
        name for obj in own for name in get_format(obj, reader.providers).list_gateways(obj, host)
    }
    # Routes that are served over xDS have no object, and are sent before the alias is written.
    is_attached = gateway.name in attached or not kinds
    is_loaded = is_attached and _is_loaded(service, gateway, own, reader, now)
    is_probe_due = is_attached and (
        is_loaded or split.probe_result is not None or not _is_report_awaited(own, reader, now)
    )
    # A new alias starts at the gateway. A connection to the predictor would bypass it for good.
    has_arrived = stored_alias.find(service, reader) is None or current == gateway.host
    is_usable = split.is_confirmed and bool(current) and not moved
    holds_callers = _holds_callers(service, is_usable, reader, now)
    is_leaving = has_just_moved if current == gateway.host else bool(current)
    return AliasWait(
        now,
        holds_callers=holds_callers,
        holds_transformer=holds_callers and is_sent_here,
        holds_target=not (has_arrived or (is_loaded and split.is_confirmed)),
        keeps_former_route=is_leaving,
        former_gateways=tuple(sorted(attached - {gateway.name})) if is_leaving else (),
        is_probe_due=is_probe_due,
    )


def _holds_callers(
    service: InferenceService, is_usable: bool, reader: Reader, now: datetime
) -> bool:
    """Return whether the callers must use the predictor's Service. A quota may refuse the alias.

    The transformer of a new service starts with the alias, so that it is not replaced.
    """
    transformer = Ref(*DEPLOYMENT, service.namespace, f"{service.name}-transformer")
    if "address" not in service.status and not reader.exists(transformer):
        return False
    alias = stored_alias.find(service, reader)
    if alias and in_cluster.has_moved(service, reader):
        return False
    if alias is None or not is_usable:
        return True
    created = parse_timestamp(alias["metadata"].get("creationTimestamp"))
    return waits.wait_for_settling(created, reader, now)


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
        service.ref._replace(name=stored_alias.get_ref(service).name), service.owner, (group,)
    )
    is_accepted = reader.providers[gateway.provider].readiness(route, reads=reader).ready
    return bool(is_accepted) and not waits.wait_for_gateways(routes, reader, now)


def _is_report_awaited(routes: list[Raw], reader: Reader, now: datetime) -> bool:
    """Return whether a gateway that has not accepted the routes may merely be slow."""
    seconds = reader.snapshot.settle * waits.REPORT_SETTLE_TIMES
    remaining = waits.compute_since_write(routes, seconds, now)
    reader.requeue_after(remaining)
    return bool(remaining)
