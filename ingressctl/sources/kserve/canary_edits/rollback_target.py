"""Find the revision that gets a component's traffic when `canaryTrafficPercent` becomes 0.

The status alone cannot be trusted. If an edit removes the percentage and also changes the model,
Knative gives all traffic to the old canary until the new revision is ready, and KServe records that
canary as rolled out.
"""

from collections.abc import Callable
from datetime import datetime
from typing import NamedTuple

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.formats.timestamps import parse_timestamp
from ingressctl.api.knative import keys
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.kinds import KNATIVE_REVISION
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.serving import generations
from ingressctl.sources.kserve.inferenceservice.status import revisions


class RollbackTarget(NamedTuple):
    """The revision that `prev` would name, or "" if there is none, and its model if known."""

    revision: str
    model: str = ""
    is_abandoned: bool = False

    def __str__(self) -> str:
        """Format the revision and its model."""
        return f"{self.revision} ({self.model or 'model unknown'})"


def find(
    service: InferenceService, component: str, find_model: Callable[[str], str], reader: Reader
) -> RollbackTarget:
    """Return the target of a rollback, according to the service's status and its Revisions."""
    status = get_mapping(service.status, "components", component)
    revision = get_text(status, "latestRolledoutRevision")
    if revision == get_text(status, "latestCreatedRevision"):
        revision = get_text(status, "previousRolledoutRevision")
    if not revision:
        return RollbackTarget("")
    is_abandoned = _is_being_reverted(service, component, find_model)
    is_status_reliable = "workloads" in reader.settings.write and revisions.holds_traffic(reader)
    if not is_abandoned and not is_status_reliable:
        labels = {keys.CONFIGURATION: service.object_name(component)}
        stored = reader.list(KNATIVE_REVISION, service.namespace, labels)
        history = sorted(stored, key=generations.get_revision_number)
        is_abandoned = _was_replaced_before_rollout(revision, history)
    return RollbackTarget(revision, find_model(revision), is_abandoned)


def _is_being_reverted(
    service: InferenceService, component: str, find_model: Callable[[str], str]
) -> bool:
    """Return whether the spec replaces the rolled-out model with its predecessor, at 100%."""
    if dict(service.components)[component].canaryTrafficPercent is not None:
        return False
    status = get_mapping(service.status, "components", component)
    previous = find_model(get_text(status, "previousRolledoutRevision"))
    rolled_out = find_model(get_text(status, "latestRolledoutRevision"))
    newest = find_model(get_text(status, "latestCreatedRevision"))
    return bool(previous and rolled_out) and newest == previous and newest != rolled_out


def _was_replaced_before_rollout(revision: str, history: list[Raw]) -> bool:
    """Return whether a revision displaced the older ones only after its successor was created.

    A promoted revision displaces them while it is the newest one.
    """
    names = [ref_of(obj).name for obj in history]
    if revision not in names[:-1]:
        return False
    position = names.index(revision)
    replaced_at = parse_timestamp(get_text(history[position + 1], "metadata", "creationTimestamp"))
    retired_at = max(filter(None, map(_get_retirement, history[:position])), default=None)
    if replaced_at is None or retired_at is None:
        return False
    return retired_at >= replaced_at


def _get_retirement(revision: Raw) -> datetime | None:
    """Return when the last route stopped referring to a revision, unless one still does."""
    metadata = get_mapping(revision, "metadata")
    if get_text(metadata, "labels", keys.ROUTING_STATE) != "reserve":
        return None
    return parse_timestamp(get_text(metadata, "annotations", keys.ROUTING_STATE_MODIFIED))
