"""Wait for route changes to reach the gateways.

A reconciler returns the status of the final state. Clients act on a status at once, so this module
decides which parts of it must wait. It keeps no state: each decision follows from stored objects
and the `ApplyContext`, so that a restart does not end a wait.

`RouteTimer` computes the *delay*, the seconds for which a gateway may still serve older routes:

    a proxy has not acknowledged the routes     the settle time, again at each reconcile
    routes are written or deleted now           the settle time
    a gateway reports an earlier generation     the settle time, again at each reconcile
    otherwise                                   what is left of it since the last write or report

The route condition is then in one of these states:

    state        condition   entered when                               left when
    unreported   Unknown     a new route has no status from a gateway   it has one, or at a timeout
    settling     Unknown     the routes would be Ready, but were not    a probe succeeds, or without
                                                                        a conclusive one, delay is 0
    ready        True        settling ends                              see the next three
    catching up  True        a gateway is behind an edit of the routes  it reports, or the condition
                                                                        fails after the settle time
    closing      Unknown     the second hop begins to guard the host    the delay is 0
    moving       Unknown     the URL's host is replaced at once         the delay is 0

`is_unreported` selects the first, `should_stay_ready` "catching up", and `should_delay_ready` the
other waits. A probe only shows that the gateway knows the host, so it ends no wait but "settling".

Two more things wait for the delay, whatever the condition. A status keeps its old URL while that
host is still served (`keep_old_urls`), and old backends are not deleted (`safe_pruning`).
`planner` computes the delay, and `status_writes.adjust_for_propagation` applies the decisions.
"""

from collections.abc import Callable, Container, Mapping
from datetime import datetime
from functools import cached_property, partial
from typing import Any
from urllib.parse import urlsplit

from ingressctl.api import service_hosts
from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.refs import Kind, Raw, Ref, kind_of, owner_of, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core import naming, waits
from ingressctl.core.drift import managed_fields
from ingressctl.core.kinds import SERVICE
from ingressctl.core.lookups import KindScope
from ingressctl.core.missing_objects import gaps
from ingressctl.core.results.gateway_waits import GatewayWait
from ingressctl.core.routing import alias_service
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.status import conditions, route_record, stored_routes
from ingressctl.core.values import Value
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.writes.gateway_probes import ProbeResult


class ApplyContext(Value, frozen=True):
    """Controller state that write planning needs in addition to the snapshot."""

    settle: float = 0.0
    """The seconds that a route may take to reach a gateway."""
    incomplete: frozenset[KindScope] = frozenset()
    """The lists that are forbidden, still syncing, or whose CRD was removed."""
    unacknowledged: frozenset[Ref] = frozenset()
    """The owners whose routes a proxy has not acknowledged."""
    draining: frozenset[tuple[str, str]] = frozenset()
    """The namespace and name of each backend that a proxy still uses."""
    probed: ProbeResult | None = None
    """The latest result of probing the gateway for the owner's host."""
    removed: frozenset[KindScope] = frozenset()
    """The part of `incomplete` whose CRD was removed, so that no such object can exist."""
    started: datetime | None = None
    """When this replica began to write."""

    def is_incomplete(self, space: KindScope) -> bool:
        """Return whether a kind's list is incomplete in a namespace (None means any)."""
        return gaps.covers(self.incomplete, space)


class RouteTimer:
    """Computes how long one owner's routes, except `ignored` kinds, need to reach the gateways."""

    def __init__(
        self,
        obj: Raw,
        result: ReconcileResult,
        snapshot: Snapshot,
        context: ApplyContext,
        now: datetime,
        ignored: Container[Kind] = (),
    ) -> None:
        self._obj, self._result, self._snapshot = obj, result, snapshot
        self._context, self._now, self._ignored = context, now, ignored

    def compute_delay(self, *, routed: bool) -> float:
        """Return the seconds until the routes reach the gateways, or 0 if they have.

        `routed` means that routes are being written or deleted now.
        """
        settle = self._context.settle
        if self._result.ref in self._context.unacknowledged:
            return max(settle, waits.POLL_SECONDS)
        if routed and settle:
            return settle
        return self._earlier_delay

    def is_within_settle_time(self) -> bool:
        """Return whether one of the route objects was written within the settle time."""
        return bool(waits.compute_since_write(self._stored_routes, self._context.settle, self._now))

    def compute_report_wait(self, *, routed: bool) -> float:
        """Return the seconds until a gateway's silence about a new route counts as a failure."""
        seconds = self._context.settle * waits.REPORT_SETTLE_TIMES
        if routed:
            return seconds
        return waits.compute_since_write(self._stored_routes, seconds, self._now)

    @cached_property
    def _earlier_delay(self) -> float:
        """The seconds that remain from changes before this reconcile."""
        settle, now = self._context.settle, self._now
        # The time of an earlier deletion is only recorded in the owner's status.
        deleted = conditions.get_unsettled_since(self._obj.get("status") or {})
        # Closing a service also changes the routes of its Knative Services. The previous controller
        # may not have written those, so a restart begins that wait again.
        restarted = self._context.started if _may_be_closing(self._obj, self._result) else None
        changes_without_route = (deleted, restarted, self._find_interrupted_closing())
        return max(
            waits.compute_propagation(self._stored_routes, self._result.providers, settle, now),
            *(waits.compute_settling(settle, time, now) for time in changes_without_route),
        )

    def _find_interrupted_closing(self) -> datetime | None:
        """Return when an owner that was closing last reported that, if it has become private.

        Its public routes are deleted, so only its status shows that a gateway may still serve them.
        """
        served, kind = self._result.served, self._result.outcome.ready_condition
        if not (served.is_protected and served.visibility.is_private):
            return None
        # An unready component hides the wait behind its own reason.
        status = get_mapping(self._obj, "status")
        was_served = "url" in status and not _was_ready(self._obj, self._result)
        is_waiting = was_served or conditions.get_reason(status, kind) in _RECORDED_WAITS
        return managed_fields.get_last_status_time(self._obj) if is_waiting else None

    @cached_property
    def _stored_routes(self) -> list[Raw]:
        """The stored versions of the desired route objects, and the retained ones."""
        result = self._result
        if result.keeps_routes and result.served.obj:
            others = stored_routes.OtherKinds({*result.served.kinds} - {SERVICE})
            stored = self._snapshot.owned(owner_of(result.served.obj), but=others)
        else:
            stored = tuple(
                filter(None, map(self._snapshot.get, map(ref_of, result.output.objects)))
            )
        return alias_service.list_routing(
            obj for obj in stored if kind_of(obj) not in self._ignored
        )


def should_delay_ready(
    obj: Raw,
    result: ReconcileResult,
    settings: Settings,
    context: ApplyContext,
    delay: float,
    *,
    routed: bool,
) -> bool:
    """Return whether Ready must wait for a probe or for the settle time."""
    kind = result.outcome.ready_condition
    if not kind or not settings.is_enabled(Switch.WAIT_FOR_GATEWAY):
        return False
    if conditions.get_status(result.status or {}, kind) != "True":
        return False
    if _was_ready(obj, result):
        # An owner that is Ready already waits again only if it is closing or loses its host.
        return delay > 0 and (_is_closing(obj, result) or _replaces_host(obj, result, settings))
    # For the first Ready, a conclusive probe decides. Without one, the settle time does.
    is_served = _read_probe(result, context, writes_routes=routed)
    if is_served is None:
        return delay > 0
    return not is_served


def _read_probe(
    result: ReconcileResult, context: ApplyContext, *, writes_routes: bool
) -> bool | None:
    """Return whether the gateway serves the current routes, or None if no probe shows that."""
    if context.probed is None:
        return None
    if writes_routes or result.ref in context.unacknowledged:
        return None  # the probe may have met the previous routes
    if result.served.is_forwarded:
        return None  # the gateway may still serve the host directly, without the second hop
    return context.probed.follows


def _replaces_host(obj: Raw, result: ReconcileResult, settings: Settings) -> bool:
    """Return whether the URL gets a new public host at once.

    In Knative mode, the old host is not kept, and Knative's Ready does not cover the new one.
    """
    if (result.status or {}).get("url") == get_mapping(obj, "status").get("url"):
        return False
    # The next status keeps an old URL whose host is still served.
    host = _get_url_host(keep_old_urls(result.status or {}, obj, result, settings))
    if not host or naming.is_in_cluster(host, settings.cluster_domain):
        return False
    return host != _get_url_host(get_mapping(obj, "status"))


def _get_url_host(status: Raw) -> str | None:
    return urlsplit(str(status.get("url") or "")).hostname


def _is_closing(obj: Raw, result: ReconcileResult) -> bool:
    """Return whether a gateway may still serve directly what now goes through the second hop."""
    if not result.served.is_forwarded:
        return False
    return bool(result.closing) or is_closing_unreported(obj, result)


def is_closing_unreported(obj: Raw, result: ReconcileResult) -> bool:
    """Return whether the routes demand credentials, but the record in the status does not yet."""
    return (
        _is_public_with_credentials(result)
        and result.records_routes
        and not route_record.is_protected(obj)
    )


def _may_be_closing(obj: Raw, result: ReconcileResult) -> bool:
    """Return whether the stored status leaves open that a gateway admits anonymous requests."""
    if not _is_public_with_credentials(result):
        return False
    return not _was_ready(obj, result) or is_closing_unreported(obj, result)


def _was_ready(obj: Raw, result: ReconcileResult) -> bool:
    """Return whether the stored status reports the routes as ready."""
    return conditions.get_status(obj.get("status") or {}, result.outcome.ready_condition) == "True"


def _is_public_with_credentials(result: ReconcileResult) -> bool:
    return result.served.is_protected and result.served.is_exposed


OUTDATED = "StatusOutdated"
SETTLING = "GatewaySettling"
_RECORDED_WAITS = (OUTDATED, SETTLING)
"""The reasons by which a stored status, of any release, shows that a gateway was behind."""


def is_unreported(result: ReconcileResult, settings: Settings) -> bool:
    """Return whether the route condition is False only for lack of a gateway's report."""
    if not settings.is_enabled(Switch.WAIT_FOR_GATEWAY):
        return False
    return result.gateway_wait is GatewayWait.FIRST_REPORT


def mark_unreported(status: Mapping[str, Any], result: ReconcileResult) -> Mapping[str, Any]:
    """Set the route condition of a status to Unknown, and keep its reason."""
    kind = result.outcome.ready_condition
    found = conditions.get_condition(status, kind)
    reason, message = str(found["reason"]), str(found.get("message") or "")
    return conditions.set_dependent(status, kind, "Unknown", reason=reason, message=message)


def should_stay_ready(obj: Raw, result: ReconcileResult, delay: float) -> bool:
    """Return whether a Ready owner stays Ready while a gateway catches up.

    The old routes still serve, so Ready should not flap on every edit. After the settle time, the
    status reports that the gateway is behind. An owner that is being closed does not stay Ready,
    because its old routes still admit anonymous requests.
    """
    if not delay or result.gateway_wait is not GatewayWait.CURRENT_REPORT:
        return False
    return _was_ready(obj, result) and not _is_closing(obj, result)


def keep_ready(status: Mapping[str, Any], result: ReconcileResult) -> Mapping[str, Any]:
    """Return the status with its route condition kept True."""
    return conditions.set_dependent(status, result.outcome.ready_condition, "True")


def has_pending_host(obj: Raw, result: ReconcileResult, settings: Settings, delay: float) -> bool:
    """Return whether a URL or the address has a new host that gateways may not serve yet."""
    if not settings.is_enabled(Switch.WAIT_FOR_GATEWAY):
        return False
    status = result.status or {}
    if not delay and result.gateway_wait is not GatewayWait.LISTENER:
        return False
    return keep_old_urls(status, obj, result, settings) != status


def keep_old_urls(
    status: Mapping[str, Any], obj: Raw, result: ReconcileResult, settings: Settings
) -> Mapping[str, Any]:
    """Keep the previous URLs in the status if their hosts changed but are still served.

    A cluster-local URL needs no route, so a Ready owner that becomes public keeps that too, and its
    new components have no URL yet. An owner that is not Ready waits in `should_delay_ready`.
    """
    stored = obj.get("status") or {}
    served = {host.name for route in result.outcome.routes for host in route.hosts()}
    is_ready = _was_ready(obj, result)
    is_local = partial(service_hosts.is_qualified, cluster_domain=settings.cluster_domain)

    def should_keep(old_host: str | None, new_host: str) -> bool:
        if not old_host:
            return is_ready and new_host in served
        becomes_public = is_local(old_host) and not is_local(new_host)
        return old_host in served or (is_ready and becomes_public)

    components = {
        name: _keep_component_urls(component, get_mapping(stored, "components", name), should_keep)
        for name, component in get_mapping(status, "components").items()
    }
    status = _keep_old_url(status, stored, should_keep)
    status = _keep_old_address(status, stored, served)
    return {**status, "components": components} if components else status


def _keep_old_address(
    new: Mapping[str, Any], stored: Mapping[str, Any], served: Container[str]
) -> Mapping[str, Any]:
    """Hold back an address that only a gateway serves, because callers use it at once."""
    address, old = get_mapping(new, "address"), get_mapping(stored, "address")
    if address == old or _get_url_host(address) not in served:
        return new
    return _restore(new, stored, "address")


def _keep_component_urls(
    component: Mapping[str, Any],
    stored: Mapping[str, Any],
    should_keep: Callable[[str | None, str], bool],
) -> Mapping[str, Any]:
    """Hold back the URL of a component, and those of its tags."""
    component = _keep_old_url(component, stored, should_keep)
    old = {target.get("tag"): target for target in list_items(stored, "traffic")}
    targets = list_items(component, "traffic")
    kept = [_keep_old_url(item, old.get(item.get("tag"), {}), should_keep) for item in targets]
    return component if kept == targets else {**component, "traffic": kept}


def _keep_old_url(
    new: Mapping[str, Any],
    stored: Mapping[str, Any],
    should_keep: Callable[[str | None, str], bool],
) -> Mapping[str, Any]:
    if new.get("url") == stored.get("url"):
        return new
    new_host, old_host = _get_url_host(new), _get_url_host(stored)
    if not new_host or new_host == old_host or not should_keep(old_host, new_host):
        return new
    return _restore(new, stored, "url")


def _restore(new: Mapping[str, Any], stored: Mapping[str, Any], key: str) -> Mapping[str, Any]:
    """Return `new` with the stored value of a field, or without the field if none is stored."""
    if stored.get(key):
        return {**new, key: stored[key]}
    return {name: value for name, value in new.items() if name != key}


def mark_waiting(
    status: Mapping[str, Any], result: ReconcileResult, context: ApplyContext
) -> Mapping[str, Any]:
    """Set the route condition to Unknown, with a message about what it is waiting for."""
    if result.ref in context.unacknowledged:
        text = "the proxies have not acknowledged the route yet"
    else:
        text = f"the route may take {context.settle:g} s to reach the gateway"
        if context.probed is not None:
            text = f"{text}; {context.probed.text}"
    kind = result.outcome.ready_condition
    return conditions.set_dependent(status, kind, "Unknown", reason=SETTLING, message=text)
