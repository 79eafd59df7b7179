"""Predict the hosts that a service loses once its kept routes are rendered again.

An unready, invalid or failing service has no desired routes to compare. Its host claims do not
depend on readiness, so they are compared instead.
"""

from __future__ import annotations

from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.control_annotations import is_paused
from ingressctl.core.results.outcome import Outcome
from ingressctl.reconcile.guard.hosts import HostEvidence, list_hosts, select_public
from ingressctl.reconcile.guard.replay import Replay


def is_pending(obj: Raw, outcome: Outcome) -> bool:
    """Whether routes are kept until the service recovers, rather than at the user's request."""
    opted_out_of_updates = outcome.keep.frozen and not outcome.errors
    return outcome.keep.retains_any and not opted_out_of_updates and not is_paused(obj)


def list_upcoming_hosts(obj: Raw, after: Replay) -> list[str]:
    """Return the hosts that the service claims after the change, the main one first."""
    # Claims prefer the URLs in the status, which do not show the change yet.
    return after.list_claimed_hosts(_omit_status(obj, "components", "url", "annotations"))


def find_removed_hosts(obj: Raw, evidence: HostEvidence, before: Replay, after: Replay) -> set[str]:
    """Return the served hosts that the service has before the change but not after it."""
    with_url = _omit_status(obj, "components")
    new = list_upcoming_hosts(obj, after)
    if not new and after.list_claimed_hosts(with_url):
        return set()  # the new hosts cannot be rendered, so the routes stay even after recovery
    old = before.list_claimed_hosts(with_url)
    lost = set(old).difference(new)
    if evidence.reported.intersection(old):  # the URL is the only evidence of kept xDS routes
        return lost
    served = list_hosts(evidence.xds).union(*evidence.objects.values())
    if lost or old[:1] == new[:1]:
        return lost & served
    # The main host has become an additional one. The host of the service's path, and those of its
    # Knative components, have no claim and no additional domains, so they are still lost.
    return select_public(served, ref_of(obj), before.settings.cluster_domain).difference(new)


def _omit_status(obj: Raw, *fields: str) -> Raw:
    status = obj.get("status") or {}
    return {**obj, "status": {key: value for key, value in status.items() if key not in fields}}
