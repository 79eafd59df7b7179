"""Track a component's revisions from the status of its Knative Service.

`latestRolledoutRevision` is the last revision that received all traffic. Lowering the percentage of
a revision that is already rolled out is a rollback.
"""

from collections.abc import Iterable, Mapping
from typing import Any

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions

REVISION_FIELDS = (
    "latestRolledoutRevision",
    "previousRolledoutRevision",
    "latestCreatedRevision",
    "latestReadyRevision",
)
"""Component status fields that contain a revision name."""

Status = Mapping[str, Any]


def track(stored: Status, knative: Status, *, is_wanted: bool = True) -> dict[str, Any]:
    """Return the component status updated from the Knative Service's status.

    Unless its split `is_wanted`, it counts neither as a rollout nor as a rollback.
    """
    traffic = knative.get("traffic") or ()
    tracked = {
        **stored,
        **(track_rollout(stored, knative) if is_wanted else {}),
        "latestCreatedRevision": knative.get("latestCreatedRevisionName") or "",
        "latestReadyRevision": knative.get("latestReadyRevisionName") or "",
        "traffic": [dict(target) for target in traffic],
    }
    if conditions.get_status(knative, "Ready") == "True":
        tracked.update({key: knative[key] for key in ("url", "address") if knative.get(key)})
    return {key: value for key, value in tracked.items() if value not in ("", [], None)}


def track_rollout(stored: Status, knative: Status) -> dict[str, str]:
    """Return the new latestRolledoutRevision and previousRolledoutRevision."""
    latest = str(stored.get("latestRolledoutRevision") or "")
    previous = str(stored.get("previousRolledoutRevision") or "")
    ready = str(knative.get("latestReadyRevisionName") or "")
    targets = [item for item in knative.get("traffic") or () if item.get("revisionName") == ready]
    # A removed tag stays as a second target at 0%, so only their sum is the share of the manifest.
    shares = [item.get("percent") or 0 for item in targets if item.get("latestRevision")]
    if ready != latest:
        if sum(shares) == FULL_PERCENT:
            previous, latest = latest, ready
    elif previous and shares and sum(shares) < FULL_PERCENT and _is_rollback(knative, targets):
        latest = previous
    return {"latestRolledoutRevision": latest, "previousRolledoutRevision": previous}


def _is_rollback(knative: Status, targets: Iterable[Raw]) -> bool:
    """Return whether the targets of the latest ready revision have all traffic, and none is newer.

    A new canary looks the same if the Route reports its split before the Configuration reports its
    revision.
    """
    if conditions.get_status(knative, "ConfigurationsReady") not in ("True", ""):
        return False
    if knative.get("latestReadyRevisionName") != knative.get("latestCreatedRevisionName"):
        return False
    return sum(item.get("percent") or 0 for item in targets) == FULL_PERCENT


def holds_traffic(reader: Reader) -> bool:
    """Return whether ingressctl keeps traffic off an old canary while a revision starts.

    Beside KServe, its webhook does so.
    """
    controller = reader.settings.controller
    if controller.drives_revisions:  # such a release need not have routes, or their switches
        return True
    can_hold = controller.workloads.hands_over_traffic or controller.shares_admission
    return reader.is_enabled(Switch.SKIP_ROLLED_BACK_REVISION) and can_hold


def get_percent(service: Raw, component: str) -> int:
    """Return the share that an InferenceService's spec gives to a component's newest revision."""
    percent = get_mapping(service, "spec", component).get("canaryTrafficPercent")
    return percent if isinstance(percent, int) else FULL_PERCENT


def get_latest_percent(knative_service: Raw) -> int:
    """Return the share that a Knative Service's spec gives to the latest ready revision."""
    traffic = list_items(knative_service.get("spec"), "traffic")
    if not traffic:
        return FULL_PERCENT
    return sum(target.get("percent") or 0 for target in traffic if target.get("latestRevision"))
