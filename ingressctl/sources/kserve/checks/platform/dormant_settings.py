"""Report the settings that the running controller ignores, and that this release will apply.

They take effect at an upgrade or a take-over, without any edit. The stored objects are the
evidence, so the running release need not be known.
"""

from collections.abc import Iterator

from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.kserve.inferenceservices import SUSPEND
from ingressctl.api.refs import Raw, Ref, annotations_of, get_manifest, uid_of
from ingressctl.core.kinds import INFERENCE_GRAPH, INFERENCE_SERVICE, SCALED_OBJECT
from ingressctl.core.results.outcome import Child, Finding
from ingressctl.core.source.checks import CheckContext
from ingressctl.core.status import conditions
from ingressctl.finding_codes import codes

_CODES = {
    INFERENCE_SERVICE: codes.WORKLOAD_SETTING_HAS_NO_EFFECT,
    INFERENCE_GRAPH: codes.GRAPH_SETTING_HAS_NO_EFFECT,
}


def check(context: CheckContext) -> Iterator[Finding]:
    """Report each dormant setting of the services and graphs that serve their stored spec."""
    for ref, step in context.steps.items() if context.settings.manages_workloads else ():
        obj = context.base.get(ref)
        if obj is None or ref.group_kind not in _CODES or not _is_served(ref, obj, context):
            continue
        found = [f"spec.{SUSPEND}"] if get_mapping(obj, "spec").get(SUSPEND) is True else []
        for child in step.outcome.children:
            if stored := context.base.get(child.ref):
                found += _iter_missing(ref, child, stored)
        for setting in found:
            text = f"the running controller ignores {setting}, but this release applies it"
            remedy = "remove it before you upgrade or take over, unless you want its effect"
            yield Finding.of(_CODES[ref.group_kind], ref, text=text, remedy=remedy)


def _is_served(ref: Ref, obj: Raw, context: CheckContext) -> bool:
    """Return whether a stored object is Ready with its current spec, which the input keeps."""
    status = get_mapping(obj, "status")
    if not uid_of(obj) or conditions.get_status(status, "Ready") != "True":
        return False
    before = context.base.previous.get(ref) if context.base.previous else None
    is_edited = get_manifest(before or obj) != get_manifest(obj)
    return not is_edited and status.get("observedGeneration") == obj["metadata"].get("generation")


def _iter_missing(owner: Ref, child: Child, stored: Raw) -> Iterator[str]:
    if owner.group_kind == INFERENCE_GRAPH:
        added = annotations_of(child.body).keys() - annotations_of(stored).keys()
        yield from sorted(key for key in added if key.startswith("networking.knative.dev/"))
    elif (
        child.ref.group_kind == SCALED_OBJECT and _has_total(child.body) and not _has_total(stored)
    ):
        yield "the KEDA metric's target.type: Value"


def _has_total(scaled_object: Raw) -> bool:
    """Return whether KEDA compares a metric with its target without dividing it by the pods."""
    triggers = list_items(scaled_object.get("spec"), "triggers")
    return any(get_text(trigger, "metricType") == "Value" for trigger in triggers)
