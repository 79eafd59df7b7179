"""Set, promote or abort the entries of `spec.canary`.

Where KServe 0.20 runs alone, `set` refuses to give a canary a share, because that release sends it
no traffic. `abort` and `promote` still work.
"""

from collections.abc import Collection, Iterator, Mapping

from ingressctl.api.admission import canary_fields
from ingressctl.api.formats.mappings import omit_keys
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.config.configmaps import NAME, ConfigError
from ingressctl.api.kserve.inferenceservices import FRAMEWORKS, InferenceService
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, uid_of
from ingressctl.api.switches import Switch
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import canary_weights
from ingressctl.core.source.canary_edits import CanaryError, Edit, Request, format_split
from ingressctl.core.status import stored_routes
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.canary_edits import overrides
from ingressctl.sources.kserve.common import release_gaps
from ingressctl.sources.kserve.inferenceservice.podspec import predictor_pod
from ingressctl.sources.kserve.inferenceservice.workloads.callers import split_bypass
from ingressctl.sources.kserve.inferenceservice.workloads.canary_changes import held_handover
from ingressctl.sources.kserve.pods import strategic_merge


def apply(obj: Raw, service: InferenceService, request: Request, reader: Reader) -> Edit:
    """Return the edit for a service that has canaries. Raises CanaryError."""
    if request.component not in ("", "predictor"):
        raise CanaryError("only the predictor has canaries in Standard mode", "omit --component")
    current = {item.predictor.name or "": item.trafficPercent for item in service.canaries}
    if request.action == "promote":
        name = canary_weights.resolve_name("".join(request.words), current)
        edit = _plan_promotion(obj, service, name, request, reader)
        return replace(edit, objection=_check_served(service, name, request, reader))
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
        return _name_stable_model(overrides.remove_external_weights(edit), service, names, request)
    if "stable" in current:
        raise CanaryError('a canary is named "stable", like the predictor', "rename the canary")
    changed = canary_weights.resolve(request.words, current, "stable", request.command)
    overrides.require_manual_weights(service, changed)
    return _set_weights(obj, current, changed)


def _plan_promotion(
    obj: Raw, service: InferenceService, name: str, request: Request, reader: Reader
) -> Edit:
    if request.stage != "remove":
        return _prepare_promotion(obj, service, name, request)
    edit = _promote(obj, service, name)
    if _may_have_traffic(service, name, reader) and not _moves_traffic_first(reader):
        return replace(edit, staged_canary=name)
    return edit


def _check_served(
    service: InferenceService, name: str, request: Request, reader: Reader
) -> CanaryError | None:
    """Return an error if a canary to be promoted has a weight, but has received no traffic.

    A canary at 0% passes, because it is not expected to have served.
    """
    if not any(item.trafficPercent for item in service.canaries if item.predictor.name == name):
        return None
    if not reader.settings.controller.has(Feature.CANARY_WEIGHTS):
        release = release_gaps.name_releases(Feature.CANARY_WEIGHTS, reader)["release"]
        cause, remedy = f"{release} sends it no traffic", release_gaps.CANARY_REMEDY
    elif not _is_provider_known(service, reader):
        return None
    else:
        try:
            bypass = split_bypass.find_total_bypass(service, reader.for_aliases())
        except ConfigError:  # the edit's validation reports it
            return None
        if bypass is None:
            return None
        cause, remedy = f"requests from {bypass.caller} are not split", bypass.help
    return CanaryError(
        f"canary {name} has not served its share, because {cause}",
        f"to promote it untested, first run `{request.command} {name}=0`; to test it, {remedy}",
    )


def _is_provider_known(service: InferenceService, reader: Reader) -> bool:
    """Return whether a flag, the settings or a cluster shows the provider. A file does not."""
    settings = reader.settings
    is_configured = reader.config(settings.config_namespace, NAME, "ingress")
    return bool(settings.provider or is_configured or uid_of(service.raw))


def _get_name(canary: Raw) -> str:
    return str((canary.get("predictor") or {}).get("name") or "")


def _set_weights(obj: Raw, current: Mapping[str, int], changed: Mapping[str, int]) -> Edit:
    canaries = [
        {**item, "trafficPercent": changed[name]} if (name := _get_name(item)) in changed else item
        for item in obj["spec"]["canary"]
    ]
    summary = format_split({**current, **changed})
    return Edit({**obj, "spec": {**obj["spec"], "canary": canaries}}, summary)


def _name_stable_model(
    edit: Edit, service: InferenceService, aborted: Collection[str], request: Request
) -> Edit:
    """Add the model that gets the traffic. During a promotion, it is already the canary's."""
    stable = service.object_name("predictor")
    model = request.find_model(stable)
    warnings = list(edit.warnings)
    for canary in service.canaries:
        name = canary.predictor.name or ""
        if model and name in aborted and model == request.find_model(service.canary_name(canary)):
            warnings.append(
                f"spec.predictor has the same model as {name}; to withdraw {model}, "
                "restore the earlier model there"
            )
    returns_to = (f"{stable} ({model or 'model unknown'})",)
    return replace(edit, warnings=tuple(warnings), returns_to=returns_to)


def _moves_traffic_first(reader: Reader) -> bool:
    """Return whether a controller is known to keep a removed canary until its traffic has left.

    The default set-up does not say who runs the workloads, so KServe may be alone.
    """
    if held_handover.is_enabled(reader):
        return True
    settings = reader.settings
    hands_over = settings.controller.workloads.hands_over_traffic and "workloads" in settings.write
    return hands_over and reader.is_enabled(Switch.GRACEFUL_PROMOTION)


def _may_have_traffic(service: InferenceService, name: str, reader: Reader) -> bool:
    """Return whether a canary has traffic in the spec, an override or the stored routes.

    A canary at 0% has traffic until the routes have followed the spec.
    """
    canary = next(item for item in service.canaries if (item.predictor.name or "") == name)
    if canary.trafficPercent > 0 or overrides.is_overridden(service, name):
        return True
    return bool(stored_routes.get_weight(service.owner, service.canary_name(canary), reader))


def _prepare_promotion(obj: Raw, service: InferenceService, name: str, request: Request) -> Edit:
    """Copy a canary's model to the predictor, but keep the canary."""
    predictor = _promote(obj, service, name).obj["spec"]["predictor"]
    obj = {**obj, "spec": {**obj["spec"], "predictor": predictor}}
    if request.stage == "drain" and not overrides.is_overridden(service, name):
        obj = _set_weights(obj, {}, {name: 0}).obj
        return Edit(obj, f"gave the share of {name} to the predictor", drains_canary=True)
    return Edit(obj, f"copied the model of {name} to the predictor")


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
    if progress and progress.canary == name and (risk := overrides.describe_risk(progress)):
        yield f"canary {name} {risk}"
    if progress and progress.canary == name and progress.has_exchanged:
        code = codes.PROMOTION_LACKS_ROOM
        yield f"canary {name} has the room that the predictor needs for its new pods ({code})"
    for status in service.status.get("canaryStatuses") or ():
        if status.get("name") == name and not status.get("ready"):
            yield f"canary {name} is not ready"


def _merge_predictors(stable: Raw, canary: Raw) -> Raw:
    """Return the spec that the canary runs, with the stable predictor's name and scaling."""
    if not any(key in stable and key in canary for key in FRAMEWORKS):
        stable, canary = predictor_pod.normalize(stable), predictor_pod.normalize(canary)
    base = omit_keys(stable, "storageUris")  # not inherited
    for key in ("model", *FRAMEWORKS):
        if base.get(key) and canary.get(key):
            base[key] = _drop_replaced_fields(base[key], canary[key])
    patch = omit_keys(canary, "name", "minReplicas", "maxReplicas", "scaleTarget")
    for key in ("model", *FRAMEWORKS):
        if patch.get(key):  # admission accepts a container name only on a canary
            patch[key] = omit_keys(patch[key], "name")
    return strategic_merge.overlay(base, canary_fields.drop_empty_ports(patch))


def _drop_replaced_fields(stable: Raw, canary: Raw) -> Raw:
    stable = strategic_merge.drop_replaced_storage(stable, canary)
    kept = dict(strategic_merge.drop_replaced_probe_handlers(stable, canary))
    old, new = ((model.get("modelFormat") or {}).get("name") for model in (stable, canary))
    if new and new != old:  # the runtime was chosen for the old format
        kept.pop("runtime", None)
    return kept
