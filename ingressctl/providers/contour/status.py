"""Derive readiness from an HTTPProxy's status."""

from ingressctl.api.refs import Raw
from ingressctl.core.provider import Readiness
from ingressctl.core.results.gateway_waits import GatewayWait
from ingressctl.core.status import conditions
from ingressctl.providers.contour import http_proxy

REQUEUE_SECONDS = 1.0
MISSING = Readiness.unready(
    "HTTPProxyNotCreated",
    "HTTPProxy is not created yet",
    REQUEUE_SECONDS,
    wait=GatewayWait.FIRST_REPORT,
)


def is_reported(proxy: Raw) -> bool:
    """Return whether Contour has written a status. The CRD's default one has no conditions."""
    return bool(_get_valid_condition(proxy))


def check_readiness(proxy: Raw) -> Readiness:
    """Return whether Contour accepts the current generation of the HTTPProxy."""
    name, valid = f"HTTPProxy {proxy['metadata']['name']}", _get_valid_condition(proxy)
    if not valid:
        message = f"{name} is waiting for a Contour with class {http_proxy.get_class(proxy)}"
        return Readiness.unready(
            "HTTPProxyNotReconciled", message, REQUEUE_SECONDS, wait=GatewayWait.FIRST_REPORT
        )
    observed, generation = valid.get("observedGeneration"), proxy["metadata"].get("generation")
    if observed and generation and observed != generation:
        message = f"status is for generation {observed}, but {name} is at {generation}"
        return Readiness.unknown(
            "StatusOutdated", message, REQUEUE_SECONDS, wait=GatewayWait.CURRENT_REPORT
        )
    if valid.get("status") == "True":
        return Readiness.accepted()
    errors = valid.get("errors") or (valid,)
    message = "; ".join(dict.fromkeys(str(error.get("message") or "") for error in errors))
    reason = str(errors[0].get("reason") or "HTTPProxyInvalid")
    return Readiness.unready(reason, f"{name} is invalid: {message}", REQUEUE_SECONDS)


def _get_valid_condition(proxy: Raw) -> Raw:
    return conditions.get_condition(proxy.get("status") or {}, "Valid")
