"""Report annotations without effect, in the webhook, in `check` and for stored objects."""

from itertools import islice

from ingressctl.api import limits
from ingressctl.api.annotations import mistakes, registry
from ingressctl.api.annotations.mistakes import Mistake
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.knative import keys
from ingressctl.api.kserve import inferencegraphs, inferenceservices
from ingressctl.api.refs import Raw, Ref, controller_of, group_of, kind_of, ref_of
from ingressctl.core import findings
from ingressctl.core.kinds import (
    DOMAIN_MAPPING,
    KNATIVE_CONFIGURATION,
    KNATIVE_ROUTE,
    KNATIVE_SERVICE,
)
from ingressctl.core.results.outcome import Event, Finding
from ingressctl.finding_codes import codes

_GENERATING_GROUPS = ("serving.kserve.io", "serving.knative.dev")
_PARENT_LABELS = {
    "serving.kserve.io/inferenceservice": inferenceservices.KIND,
    "serving.kserve.io/inferencegraph": inferencegraphs.KIND,
    keys.SERVICE: KNATIVE_SERVICE,
    keys.CONFIGURATION: KNATIVE_CONFIGURATION,
    keys.ROUTE: KNATIVE_ROUTE,
    keys.DOMAIN_MAPPING_UID: DOMAIN_MAPPING,
}
_EVENT_REASON = "AnnotationIgnored"


def find_mistakes(obj: Raw) -> tuple[Finding, ...]:
    """Return the findings about the annotations that a user wrote, with errors first."""
    if is_generated(obj):
        return ()
    ordered = sorted(mistakes.find(obj), key=lambda mistake: mistake.unenforced is None)
    return tuple(_to_finding(ref_of(obj), item) for item in islice(ordered, limits.MAX_FINDINGS))


def is_generated(obj: Raw) -> bool:
    """Return whether a controller copied the object's annotations from a parent.

    The labels count too, because a restore from a backup drops the owner references.
    """
    kind = kind_of(obj)
    if kind in registry.KSERVE:
        return False
    if owner := controller_of(obj):
        is_serving = group_of(str(owner.get("apiVersion"))) in _GENERATING_GROUPS
        return is_serving or kind not in registry.ROUTED
    labels = get_mapping(obj.get("metadata"), "labels")
    # A Configuration is labelled with the Routes that lead to it, which are not its parents.
    is_routed_to = kind[1] in ("Configuration", "Service") and kind[0] in _GENERATING_GROUPS
    return any(
        label in labels and parent != kind and not (is_routed_to and label == keys.ROUTE)
        for label, parent in _PARENT_LABELS.items()
    )


def build_events(obj: Raw) -> tuple[Event, ...]:
    """Return a Warning for the first access annotation of a stored object that has no effect."""
    for finding in find_mistakes(obj)[:1]:
        if finding.code == codes.ACCESS_ANNOTATION_MISPLACED:
            message = findings.format_with_help(finding)
            return (Event("Warning", _EVENT_REASON, f"{finding.path}: {message}"),)
    return ()


def _to_finding(ref: Ref, mistake: Mistake) -> Finding:
    code: str = codes.ANNOTATION_WITHOUT_EFFECT if mistake.problem else codes.UNKNOWN_ANNOTATION
    return Finding.of(
        codes.ACCESS_ANNOTATION_MISPLACED if mistake.unenforced else code,
        ref,
        path=mistake.path,
        annotation=mistake.key,
        text=mistake.problem or mistakes.UNKNOWN,
        remedy=mistake.remedy,
    )
