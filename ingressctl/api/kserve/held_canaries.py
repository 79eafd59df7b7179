"""The entries of `spec.canary` that an edit has removed, but that the webhook keeps for now.

KServe deletes a canary as soon as the spec drops it, while a gateway still routes to it. Beside
KServe, the webhook therefore puts the entry back, and the controller removes it once its traffic
has left. To everything but KServe, such a *held* entry is no part of the spec.

KServe copies labels and annotations to the pods, so a mark there would restart them. The mark is
therefore in `predictor.canaryTrafficPercent`, which Standard mode ignores. It is the negative Unix
time of the removal.
"""

from datetime import UTC, datetime

from ingressctl.api.formats.mappings import get_mapping, get_text, list_items, omit_keys
from ingressctl.api.refs import Raw

RELEASE_ANNOTATION = "ingressctl.dev/released-canaries"
"""In the status of the controller's request, this names the entries for the webhook to remove."""
_MARK = "canaryTrafficPercent"
_MARKED_TIMES = range(10**9, 10**10)


def mark(entry: Raw, now: datetime) -> Raw:
    """Return an entry that is held from now on."""
    return {**entry, "predictor": {**entry["predictor"], _MARK: -int(now.timestamp())}}


def read_time(entry: Raw) -> datetime | None:
    """Return the time at which a held entry was removed, or None for an ordinary one."""
    value = get_mapping(entry, "predictor").get(_MARK)
    is_held = isinstance(value, int) and -value in _MARKED_TIMES
    return datetime.fromtimestamp(-value, UTC) if value and is_held else None


def map_entries(obj: Raw) -> dict[str, Raw]:
    """Return all entries of a service by name, whether they are held or not."""
    entries = list_items(obj.get("spec"), "canary")
    return {get_text(entry, "predictor", "name"): entry for entry in entries}


def map_held(obj: Raw) -> dict[str, Raw]:
    """Return the held entries by name."""
    return {name: entry for name, entry in map_entries(obj).items() if read_time(entry)}


def with_entries(obj: Raw, entries: list[Raw]) -> Raw:
    """Return the service with another `spec.canary`."""
    spec = omit_keys(obj["spec"], "canary")
    return {**obj, "spec": {**spec, "canary": entries} if entries else spec}


def strip(obj: Raw) -> Raw:
    """Return the service as its owner has written it."""
    if not map_held(obj):
        return obj
    entries = list_items(obj["spec"], "canary")
    return with_entries(obj, [entry for entry in entries if not read_time(entry)])
