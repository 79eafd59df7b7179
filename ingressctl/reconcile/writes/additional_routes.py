"""Report additional providers as ready only once their gateways have the routes.

Users move DNS on this condition. Like Ready, it stays True while a later edit propagates.
"""

from collections.abc import Mapping
from typing import Any

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.refs import Raw, kind_of
from ingressctl.core.results.gateway_waits import GatewayWait
from ingressctl.core.status import conditions
from ingressctl.core.status.conditions import ADDITIONAL_ROUTES_READY
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.writes.propagation import SETTLING


def adjust_while_propagating(
    obj: Raw, status: Mapping[str, Any], result: ReconcileResult, *, is_report_due: bool
) -> Mapping[str, Any]:
    """Return the status to write while a route is on its way to a gateway."""
    stored = conditions.get_condition(get_mapping(obj, "status"), ADDITIONAL_ROUTES_READY)
    adds_route = any(kind_of(new) in result.additional_kinds for new in result.changes.created)
    was_served = stored.get("status") == "True" and not adds_route
    desired = conditions.get_status(status, ADDITIONAL_ROUTES_READY)
    if desired == "True" and not was_served:
        text = "the routes have not reached the gateway yet"
        return conditions.set_informational(
            status, ADDITIONAL_ROUTES_READY, "Unknown", reason=SETTLING, message=text
        )
    waits = {other.served.outcome.gateway_wait for other in result.additional}
    is_catching_up = GatewayWait.CURRENT_REPORT in waits and not is_report_due
    if desired == "Unknown" and was_served and is_catching_up:
        _, reason, message = conditions.ConditionState.of(stored)
        return conditions.set_informational(
            status, ADDITIONAL_ROUTES_READY, "True", reason=reason, message=message
        )
    return status
