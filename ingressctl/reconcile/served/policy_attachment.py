"""Keep a new HTTPRoute inactive until its SecurityPolicy applies to every connection.

Envoy Gateway adds a policy's HTTP filter to a listener only once the policy applies to one of the
listener's routes. Envoy then drains the old connections. Until they close, they keep the old
filters but get the new routes, and so would reach the backend without the policy.

The route is therefore written with rules that match no request, which is enough for the policy to
attach. The rules become active after the drain time. A route that is active stays so.

The route's condition is Unknown meanwhile, with the reason `PolicyPending`, and the routes of a
previous provider stay. A route does not wait if the same policies already apply to an older route
in its namespace. A policy on the whole Gateway causes a wait only in a move.
"""

from datetime import datetime
from itertools import islice

from ingressctl.api.formats.mappings import list_items
from ingressctl.api.formats.timestamps import parse_timestamp
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, kind_of, owner_of, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core import waits
from ingressctl.core.kinds import HTTP_ROUTE
from ingressctl.core.provider import ProviderOutput
from ingressctl.core.provider_support.extensions import get_format
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions, stored_routes
from ingressctl.providers.gateway_api import emit
from ingressctl.providers.gateway_api.envoy_gateway import policies
from ingressctl.providers.gateway_api.inactive_rules import deactivate, is_inactive
from ingressctl.reconcile.served.state import Served

REASON = "PolicyPending"
_MAX_COMPARED_ROUTES = 50
"""Bounds the work for one owner. If none of these shows that a policy is attached, it waits."""


def defer_routes(
    served: Served, output: ProviderOutput, reader: Reader, now: datetime
) -> tuple[Served, ProviderOutput]:
    """Deactivate the routes that must wait. Meanwhile, those of a previous provider stay."""
    if not (reader.snapshot.is_live and reader.snapshot.has_any(policies.SECURITY)):
        return served, output
    # KServe's comparison would miss that a rule has become active.
    if not reader.is_enabled(Switch.EXACT_ROUTE_UPDATES):
        return served, output
    waiting = [route for route in output.objects if _must_wait(route, served.obj, reader, now)]
    if not waiting:
        return served, output
    objects = tuple(_deactivate(obj) if obj in waiting else obj for obj in output.objects)
    return _report_wait(served, reader), replace(output, objects=objects)


def _must_wait(route: Raw, owner: Raw, reader: Reader, now: datetime) -> bool:
    if kind_of(route) != HTTP_ROUTE:
        return False
    stored = reader.get(ref_of(route))
    if stored and not all(map(is_inactive, list_items(stored.get("spec"), "rules"))):
        return False
    if not get_format(route, reader.providers).is_exposed(route, reader.settings.cluster_domain):
        return False
    found = policies.list_access_controls(route, reader)
    # Outside a move, a Gateway's own policy is attached through the routes of other services.
    own = stored_routes.list_objects(owner_of(owner), reader)
    is_moving = any(kind_of(obj) != HTTP_ROUTE for obj in own)
    if not found or not (is_moving or policies.list_access_controls(_omit_spec(route), reader)):
        return False
    attached = [stored, *_list_similar(route, found, reader)]
    since = min((_get_creation(obj, now) for obj in attached if obj), default=now)
    since = max(since, *(_get_creation(policy, now) for policy in found))
    return bool(waits.wait(waits.DRAIN_SECONDS, since, reader, now))


def _list_similar(route: Raw, found: list[Raw], reader: Reader) -> list[Raw]:
    """Return stored routes that have the same policies at the same listeners."""
    refs = reader.snapshot.index.list_refs(HTTP_ROUTE, ref_of(route).namespace)
    others = filter(None, map(reader.snapshot.get, islice(refs, _MAX_COMPARED_ROUTES)))
    return [
        other
        for other in others
        if _list_listeners(other) >= _list_listeners(route)
        and policies.list_access_controls(other, reader) == found
    ]


def _list_listeners(route: Raw) -> set[tuple[object, ...]]:
    namespace = ref_of(route).namespace
    return {
        (emit.format_parent_name(parent, namespace), parent.get("port"), parent.get("sectionName"))
        for parent in list_items(route.get("spec"), "parentRefs")
    }


def _get_creation(obj: Raw, default: datetime) -> datetime:
    return parse_timestamp(obj["metadata"].get("creationTimestamp")) or default


def _omit_spec(route: Raw) -> Raw:
    return {**route, "spec": {}}


def _deactivate(route: Raw) -> Raw:
    rules = [deactivate(rule) for rule in route["spec"]["rules"]]
    return {**route, "spec": {**route["spec"], "rules": rules}}


def _report_wait(served: Served, reader: Reader) -> Served:
    outcome = served.outcome
    status, kind = outcome.status, outcome.ready_condition
    if status is not None and kind and conditions.get_status(status, kind) != "False":
        message = (
            f"the route opens within {waits.DRAIN_SECONDS:g} seconds, once Envoy Gateway has "
            "closed the connections on which it does not enforce the SecurityPolicy"
        )
        status = conditions.set_dependent(status, kind, "Unknown", reason=REASON, message=message)
    previous = {ref_of(obj) for obj in served.list_objects(reader) if kind_of(obj) != HTTP_ROUTE}
    keep = replace(outcome.keep, refs=outcome.keep.refs | previous)
    return served.with_outcome(status=status, keep=keep, gateway_wait=None)
