"""Keep a removed canary in the stored spec, as the webhook does beside KServe.

`api.kserve.held_canaries` explains why, and `workloads.canary_changes.held_handover` ends the hold.
"""

from datetime import datetime

from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve import held_canaries, model_names
from ingressctl.api.kserve.inferenceservices import Canary
from ingressctl.api.refs import Raw
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve import admission
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.workloads import canaries
from ingressctl.sources.kserve.inferenceservice.workloads.canary_changes import held_handover
from ingressctl.sources.kserve.rollouts import scopes

_OWNS_CANARIES: Raw = {"f:spec": {"f:canary": {}}}


def hold(obj: Raw, old: Raw, reader: Reader, now: datetime) -> Raw:
    """Return the service to store, with the removed canaries that are ready.

    The webhook caches no routes or workloads, so the controller decides which need the hold.
    A hold never makes an edit invalid, because removing a canary is the emergency exit.
    """
    present = held_canaries.map_entries(obj)
    if names := get_text(obj, "status", "annotations", held_canaries.RELEASE_ANNOTATION):
        released = held_canaries.map_held(obj).keys() & names.split(",")
        kept = [entry for name, entry in present.items() if name not in released]
        return held_canaries.with_entries(obj, kept)
    before, after = scopes.build(old, reader), scopes.build(obj, reader)
    if not (before and after and held_handover.can_hold(after)):
        return obj
    removed = {
        name: item for name, item in held_canaries.map_entries(old).items() if name not in present
    }
    listed = {canary.predictor.name: canary for canary in before.service.canaries}
    stored = obj
    for name, entry in removed.items():
        if name in listed and not before.stored_canaries.get(name):
            continue
        entries = list_items(stored["spec"], "canary")
        free = FULL_PERCENT - sum(item.get("trafficPercent") or 0 for item in entries)
        held = _resize(entry, listed[name], before, after, now) if name in listed else entry
        held = {**held, "trafficPercent": min(held.get("trafficPercent") or 0, free)}
        candidate = held_canaries.with_entries(stored, [*entries, held])
        result = admission.admit(
            candidate, old=old, snapshot=reader.snapshot, settings=reader.settings
        )
        if result and not result.refusals:
            stored = candidate
    return obj if stored is obj else _keep_owners(stored, old)


def _resize(
    entry: Raw, canary: Canary, before: ServiceScope, after: ServiceScope, now: datetime
) -> Raw:
    """Return the held entry. KServe takes its pods from the predictor's, so it needs few.

    Only a canary whose model the predictor may be getting keeps its share and its pods.
    """
    own = model_names.inherit_model(entry["predictor"], before.get_component_spec("predictor"))
    predictor = after.get_component_spec("predictor")
    percent, pods = 0, 1
    if model_names.describe_spec(own) == model_names.describe_spec(predictor):
        # A plan may have given it more than the spec. KServe's own routes would obey that 1%.
        percent = max(canary.trafficPercent, 0 if after.reader.settings.has_only_rollouts else 1)
        pods = canaries.compute_canary_replicas(canary, before.service, reader=before.reader)
    limit = after.service.spec.predictor.minReplicas
    predictor = {**entry["predictor"], "minReplicas": min(pods, 1 if limit is None else limit)}
    return held_canaries.mark({"predictor": predictor, "trafficPercent": percent}, now)


def _keep_owners(obj: Raw, old: Raw) -> Raw:
    """Leave the list to the clients that had applied it, so that they can still remove it.

    A deployer's next sync then ends the hold even if ingressctl has stopped meanwhile.
    """
    owners = {
        item.get("manager")
        for item in list_items(old["metadata"], "managedFields")
        if "f:canary" in get_mapping(item, "fieldsV1", "f:spec")
    }
    entries = [
        {**item, "fieldsV1": apply_merge_patch(item.get("fieldsV1"), _OWNS_CANARIES)}
        if item.get("manager") in owners and item.get("operation") == "Apply"
        else item
        for item in list_items(obj["metadata"], "managedFields")
    ]
    return {**obj, "metadata": {**obj["metadata"], "managedFields": entries}} if entries else obj
