"""Predict the hosts that a service loses once its kept routes are rendered again.

An unready, invalid or failing service has no desired routes to compare. Its host claims do not
depend on readiness, so they are compared instead.
"""

from ingressctl.api.refs import Raw
from ingressctl.core.control_annotations import is_paused
from ingressctl.core.results.outcome import Outcome
from ingressctl.reconcile.guard.hosts import HostEvidence, list_hosts
from ingressctl.reconcile.guard.replay import Replay


def is_pending(obj: Raw, outcome: Outcome) -> bool:
    """Return whether routes are kept until the service recovers, and not at the user's request."""
    opted_out_of_updates = outcome.keep.frozen and not outcome.errors
    return outcome.keep.retains_any and not opted_out_of_updates and not is_paused(obj)


def list_upcoming_hosts(obj: Raw, after: Replay) -> list[str]:
    """Return the hosts that the service claims after the change, the main one first."""
    # Claims prefer the URLs in the status, which do not show the change yet.
    return after.list_claimed_hosts(_omit_status(obj, "components", "url", "annotations"))


def find_removed_hosts(
    obj: Raw, evidence: HostEvidence, before: Replay, after: Replay, upcoming: list[str]
) -> set[str]:
    """Return the served hosts that the service has before the change but not after it.

    `upcoming` is the result of `list_upcoming_hosts`.
    """
    with_url = _omit_status(obj, "components")
    if not upcoming and after.list_claimed_hosts(with_url):
        return set()  # the new hosts cannot be rendered, so the routes stay even after recovery
    old = {*before.list_claimed_hosts(with_url), *before.list_unclaimed_hosts(obj)}
    lost = old.difference(upcoming, after.list_unclaimed_hosts(obj))
    if evidence.reported & old:  # the URL is the only evidence of kept xDS routes
        return lost
    return lost & list_hosts(evidence.xds).union(*evidence.objects.values())


def _omit_status(obj: Raw, *fields: str) -> Raw:
    status = obj.get("status") or {}
    return {**obj, "status": {key: value for key, value in status.items() if key not in fields}}
