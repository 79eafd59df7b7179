"""Delete a Configuration's unrouted Revisions according to config-gc.

A revision becomes `reserve` once the gateways no longer route to it, and is then scaled to zero
whatever its minimum. Those are deleted, starting with the one that has been unused the longest. The
counts of `config-gc` apply to each Service separately. While that ConfigMap is invalid, nothing is
deleted and Configurations get a Warning Event.
"""

import math
from collections.abc import Sequence
from datetime import datetime

from ingressctl.api.knative import gc_config, keys
from ingressctl.api.knative.gc_config import GcConfig
from ingressctl.api.knative.serving_config import ConfigKeyError
from ingressctl.api.refs import Raw, annotations_of, is_terminating, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.results.outcome import Event
from ingressctl.extensions.serving import generations
from ingressctl.extensions.serving.resources import KSERVICE, ROUTE
from ingressctl.sources.knative.common import labeler
from ingressctl.sources.knative.common.reconciliation import Reconciliation, read_config_map


def collect(state: Reconciliation, revisions: Sequence[Raw]) -> None:
    """Mark Revisions as obsolete, and requeue for when the next one expires."""
    inactive = [revision for revision in revisions if _is_collectable(state, revision)]
    config = _load_config(state) if inactive else None
    if config is None or len(inactive) <= config.min_revisions:
        return
    inactive.sort(key=_get_age_key)
    now = state.now.timestamp()
    surplus = len(inactive) - config.min_revisions
    expiries = {ref_of(revision): _compute_expiry(revision, config) for revision in inactive}
    expired = [ref for ref, expiry in expiries.items() if expiry <= now][:surplus]
    retained = [ref for ref, expiry in expiries.items() if expiry > now]
    excess = 0 if config.max_revisions is None else max(len(retained) - config.max_revisions, 0)
    garbage = (*expired, *retained[:excess])
    if garbage:
        routed = _list_routed_names(state)
        state.obsolete += (ref for ref in garbage if ref.name not in routed)
    next_expiry = min((expiries[ref] for ref in retained[excess:]), default=math.inf)
    if len(garbage) < surplus and next_expiry < math.inf:
        state.requeue_after(next_expiry - now)


def _load_config(state: Reconciliation) -> GcConfig | None:
    try:
        return gc_config.parse(read_config_map(gc_config.NAME, state.reader))
    except ConfigKeyError as error:
        name = f"{state.reader.settings.knative_namespace}/{gc_config.NAME}"
        message = f"No revisions are deleted while ConfigMap {name} is invalid: {error}"
        state.events.append(Event("Warning", "InvalidConfigMap", message))
        return None


def _is_collectable(state: Reconciliation, revision: Raw) -> bool:
    latest = [state.status.get("latestReadyRevisionName")]
    if state.reader.is_enabled(Switch.KEEP_LATEST_REVISION):
        latest.append(state.status.get("latestCreatedRevisionName"))
    return (
        labeler.get_routing_state(revision) == labeler.RESERVE
        and ref_of(revision).name not in latest
        and annotations_of(revision).get(keys.NO_GC, "").lower() != "true"
        and not is_terminating(revision)
    )


def _list_routed_names(state: Reconciliation) -> set[str]:
    """Return the revisions that Routes name, since the routingState label lags behind them.

    A Route that has not been reconciled yet can be found only by listing. That is affordable here
    because it happens only just before a deletion.
    """
    routes = state.reader.list(ROUTE.identity, state.namespace)
    users = (*routes, state.get(KSERVICE, state.name) or {})
    return {entry.get("revisionName", "") for obj in users for entry in labeler.list_traffic(obj)}


def _compute_expiry(revision: Raw, config: GcConfig) -> float:
    """Return when the last enabled retention period ends."""
    periods = (
        (_get_creation_time(revision), config.retain_since_create),
        (_get_last_active_time(revision), config.retain_since_last_active),
    )
    ends = (start + seconds for start, seconds in periods if seconds is not None)
    return max(ends, default=math.inf)


def _get_age_key(revision: Raw) -> tuple[float, int]:
    return _get_last_active_time(revision), generations.get_revision_number(revision)


def _get_last_active_time(revision: Raw) -> float:
    modified = _parse_time(annotations_of(revision).get(keys.ROUTING_STATE_MODIFIED))
    return _get_creation_time(revision) if modified is None else modified


def _get_creation_time(revision: Raw) -> float:
    """Return a Revision's creation time, or infinity if it is unknown, so that it never expires."""
    created = _parse_time(revision["metadata"].get("creationTimestamp"))
    return math.inf if created is None else created


def _parse_time(text: object) -> float | None:
    try:
        return datetime.fromisoformat(str(text)).timestamp()
    except ValueError:
        return None
