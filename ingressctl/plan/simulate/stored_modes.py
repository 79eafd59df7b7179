"""Keep the deployment mode of the services in a baseline of manifests, as a cluster does.

The first reconcile records the mode in the status. From then on, neither the annotation nor the
default can change it. Manifests have no status, so it is added where a change could select another
mode, or where another release of KServe reads it.
"""

from __future__ import annotations

from ingressctl.api.admission import modes
from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.kserve import configmaps
from ingressctl.api.kserve.inferenceservices import MODE_ANNOTATION
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, annotations_of, ref_of
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.plan.manifests.overlay import BaseSimulation, InputObject, Overlay


def record(overlaid: Overlay, base: BaseSimulation, *, is_complete: bool) -> Overlay:
    """Add the recorded mode to both versions of each service that needs it.

    If the input `is_complete`, it deletes a ConfigMap by omitting it.
    """
    controller = base.settings.controller
    if not controller.has(Feature.RECORDED_MODE):
        return overlaid
    recorded = {
        ref: modes.spell(mode, controller.lacking)
        for ref in _list_affected(overlaid, base, is_complete=is_complete)
        if (mode := get_text(base.end.get(ref), "status", "deploymentMode"))
    }
    if not recorded:
        return overlaid

    def add_mode(obj: Raw) -> Raw:
        status = {"deploymentMode": recorded[ref_of(obj)], **get_mapping(obj, "status")}
        return {**obj, "status": status}

    def update(item: InputObject) -> InputObject:
        if item.before is None or item.ref not in recorded:
            return item
        return replace(item, obj=add_mode(item.obj), before=add_mode(item.before))

    stored = overlaid.base.overlay(map(add_mode, filter(None, map(overlaid.base.get, recorded))))
    overlaid = replace(overlaid, base=stored, simulated=overlaid.simulated.union(recorded))
    return overlaid.with_inputs(map(update, overlaid.inputs))


def _list_affected(overlaid: Overlay, base: BaseSimulation, *, is_complete: bool) -> list[Ref]:
    inputs = {item.ref: item for item in overlaid.inputs}
    deployed = [ref for ref, review in base.reviews.items() if not review.rejections]
    config = Ref(*CONFIG_MAP, base.settings.config_namespace, configmaps.NAME)
    is_deleted = is_complete and config not in inputs
    old = get_text(base.start.get(config), "data", "deploy")
    new = "" if is_deleted else get_text(overlaid.snapshot.get(config), "data", "deploy")
    if old != new or overlaid.base_platform:
        return deployed
    return [ref for ref in deployed if ref in inputs and _needs_mode(inputs[ref], base)]


def _needs_mode(item: InputObject, base: BaseSimulation) -> bool:
    """Return whether an edit asks for another mode, with the annotation or with spec.canary."""
    old, new = (annotations_of(obj).get(MODE_ANNOTATION) for obj in (item.before or {}, item.obj))
    is_knative = get_text(base.end.get(item.ref), "status", "deploymentMode") == "Knative"
    return old != new or (is_knative and bool(get_mapping(item.obj, "spec").get("canary")))
