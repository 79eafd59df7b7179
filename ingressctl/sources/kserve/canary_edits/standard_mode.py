"""Set, promote or abort the entries of `spec.canary`."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.inferenceservices import FRAMEWORKS, InferenceService
from ingressctl.api.refs import Raw
from ingressctl.core.source import canary_weights
from ingressctl.core.source.canary_edits import CanaryError, Edit, Request, format_split
from ingressctl.sources.kserve.canary_edits import overrides
from ingressctl.sources.kserve.inferenceservice.podspec import predictor_pod
from ingressctl.sources.kserve.pods import strategic_merge


def apply(obj: Raw, service: InferenceService, request: Request) -> Edit:
    """Return the edit for a service that has canaries. Raises CanaryError."""
    if request.component not in ("", "predictor"):
        raise CanaryError("only the predictor has canaries in Standard mode", "omit --component")
    current = {item.predictor.name or "": item.trafficPercent for item in service.canaries}
    if request.action == "promote":
        return _promote(obj, service, canary_weights.resolve_name("".join(request.words), current))
    if request.action == "abort":
        names = [canary_weights.resolve_name(word, current) for word in request.words] or list(
            current
        )
        # Returning to the spec's weights must not raise another canary's share.
        capped = {
            name: live for name, live in request.live_weights.items() if live < current.get(name, 0)
        }
        edit = _set_weights(obj, current, capped | dict.fromkeys(names, 0))
        edit = overrides.remove_mirrors(overrides.remove_plan(edit, service, names), names)
        return overrides.remove_external_weights(edit)
    if "stable" in current:
        raise CanaryError('a canary is named "stable", like the predictor', "rename the canary")
    changed = canary_weights.resolve(request.words, current, "stable", request.command)
    overrides.require_manual_weights(service, changed)
    return _set_weights(obj, current, changed)


def _get_name(canary: Raw) -> str:
    return str((canary.get("predictor") or {}).get("name") or "")


def _set_weights(obj: Raw, current: Mapping[str, int], changed: Mapping[str, int]) -> Edit:
    canaries = [
        {**item, "trafficPercent": changed[name]} if (name := _get_name(item)) in changed else item
        for item in obj["spec"]["canary"]
    ]
    summary = format_split({**current, **changed})
    return Edit({**obj, "spec": {**obj["spec"], "canary": canaries}}, summary)


def _promote(obj: Raw, service: InferenceService, name: str) -> Edit:
    spec = dict(obj["spec"])
    canary = next(item for item in spec["canary"] if _get_name(item) == name)
    others = [item for item in spec.pop("canary") if item is not canary]
    spec["predictor"] = _merge_predictors(
        spec.get("predictor") or {}, canary.get("predictor") or {}
    )
    if others:
        spec["canary"] = others
    edit = Edit({**obj, "spec": spec}, f"promoted {name}", tuple(_list_risks(service, name)))
    edit = overrides.remove_mirrors(edit, (name,))
    # Without canaries the plan is idle, and can be reused for the next one.
    return overrides.remove_plan(edit, service, (name,)) if others else edit


def _list_risks(service: InferenceService, name: str) -> Iterator[str]:
    progress = rollouts.read_progress(service.raw)
    if progress and (progress.canary, progress.phase) == (name, "RolledBack"):
        yield f"canary {name} was rolled back: {progress.message}"
    for status in service.status.get("canaryStatuses") or ():
        if status.get("name") == name and not status.get("ready"):
            yield f"canary {name} is not ready"


def _merge_predictors(stable: Raw, canary: Raw) -> Raw:
    """Return the spec that the canary runs, with the stable predictor's name and scaling."""
    if not any(key in stable and key in canary for key in FRAMEWORKS):
        stable, canary = predictor_pod.normalize(stable), predictor_pod.normalize(canary)
    base = {key: value for key, value in stable.items() if key != "storageUris"}  # not inherited
    for key in ("model", *FRAMEWORKS):
        if base.get(key) and canary.get(key):
            base[key] = _drop_replaced_fields(base[key], canary[key])
    patch = {
        key: value
        for key, value in canary.items()
        if key not in ("name", "minReplicas", "maxReplicas", "scaleTarget")
    }
    return strategic_merge.overlay(base, patch)


def _drop_replaced_fields(stable: Raw, canary: Raw) -> Raw:
    stable = strategic_merge.drop_replaced_storage(stable, canary)
    kept = dict(strategic_merge.drop_replaced_probe_handlers(stable, canary))
    old, new = ((model.get("modelFormat") or {}).get("name") for model in (stable, canary))
    if new and new != old:  # the runtime was chosen for the old format
        kept.pop("runtime", None)
    return kept
