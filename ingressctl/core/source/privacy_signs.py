"""Find the signs that an object is meant to be private, although nothing enforces them.

A misspelled label, or an annotation for another product's authentication, shows that the owner does
not want anonymous callers. `cluster_local` therefore treats such an object as if it had the label.
Signs are read from the stored object alone, which may be malformed or have bypassed the webhook.
"""

from collections.abc import Iterable
from functools import lru_cache

from ingressctl.api.access import settings as access
from ingressctl.api.annotations import keys
from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.inferenceservices import (
    CLUSTER_LOCAL,
    KNATIVE_VISIBILITY,
    KSERVE_VISIBILITY,
)
from ingressctl.api.refs import (
    INGRESS_CLASS_ANNOTATION,
    MAPPINGS,
    Raw,
    format_annotation_path,
    kind_of,
    ref_of,
)
from ingressctl.api.switches import Switch
from ingressctl.core.access import controller_annotations
from ingressctl.core.kinds import INFERENCE_GRAPH, INFERENCE_SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import effective_mode, visibility_mistakes
from ingressctl.core.source.visibility_mistakes import LabeledObject
from ingressctl.core.status import stored_routes
from ingressctl.finding_codes import codes

OPENSHIFT_AI_NAMESPACES = ("redhat-ods-applications", "opendatahub")
"""The namespaces in which OpenShift AI and Open Data Hub install their fork of KServe."""


def find_unenforced_privacy_setting(obj: Raw, reader: Reader) -> Finding | None:
    """Return the sign that closes all hosts of an InferenceService or graph, if it has one."""
    if reader.settings.kept_private and ref_of(obj) in reader.settings.kept_private:
        return Finding.of(codes.KEPT_PRIVATE_AFTER_UPGRADE, ref_of(obj))
    if not _may_have_sign((obj.get("metadata"), *_list_parts(obj).values())):
        return None
    if not reader.is_enabled(Switch.CLOSE_UNPROTECTED_HOSTS):
        return None
    return find_mistaken_label(obj, reader) or find_ignored_authentication(obj, reader)


def find_mistaken_label(obj: Raw, reader: Reader) -> Finding | None:
    """Return a misspelled or misplaced visibility label of a service or graph."""
    is_knative = is_in_knative_mode(obj, reader)
    nested = tuple(
        path
        for path, part in _list_parts(obj).items()
        if not (is_knative and get_text(part, "labels", KNATIVE_VISIBILITY) == CLUSTER_LOCAL)
    )
    subject = LabeledObject(obj, select_label(obj, reader), nested=nested)
    return _select_sign(visibility_mistakes.find(subject, reader))


def select_label(obj: Raw, reader: Reader) -> str:
    """Return the visibility label that works in the mode of a service or graph, in any set-up."""
    return KNATIVE_VISIBILITY if is_in_knative_mode(obj, reader) else KSERVE_VISIBILITY


def has_knative_sign(obj: Raw, reader: Reader) -> bool:
    """Return whether a Knative Service or Route that a user wrote has a mistaken label."""
    if _has_kept_part(obj, reader):
        return True
    holders = (get_mapping(obj, "metadata"), get_mapping(obj, "spec", "template", "metadata"))
    if not (reader.is_enabled(Switch.CLOSE_UNPROTECTED_HOSTS) and _may_have_sign(holders)):
        return False
    subject = LabeledObject(obj, KNATIVE_VISIBILITY, nested=("spec.template.metadata",))
    found = visibility_mistakes.find(subject, reader)
    return any(mistake.code != codes.VISIBILITY_SETTING_HAS_NO_EFFECT for mistake in found)


def has_private_explainer(obj: Raw, reader: Reader) -> bool:
    """Return whether the explainer has a visibility label, even a mistaken one, in either mode."""
    explainer = get_mapping(obj, "spec", "explainer")
    if not (explainer and reader.is_enabled(Switch.CLOSE_UNPROTECTED_HOSTS)):
        return False
    if _has_kept_part(obj, reader):
        return True
    subject = LabeledObject(obj, KNATIVE_VISIBILITY)
    return _select_sign(visibility_mistakes.find_in(subject, "spec.explainer", reader)) is not None


def has_any_visibility_key(obj: Raw) -> bool:
    """Return whether an explainer or a Knative Service has such a key, under whatever domain.

    A key that asks for public visibility does not count.
    """
    paths = [("metadata",), ("spec", "template", "metadata")]
    if kind_of(obj) == INFERENCE_SERVICE:
        paths = [("spec", "explainer")]
    return any(
        visibility_mistakes.has_visibility_name(str(key))
        and str(value).strip().lower() not in visibility_mistakes.PUBLIC_VALUES
        for path in paths
        for field in ("labels", "annotations")
        for key, value in get_mapping(obj, *path, field).items()
    )


def _has_kept_part(obj: Raw, reader: Reader) -> bool:
    """Return whether the guard keeps an explainer or a Knative Service closed after an upgrade."""
    kept = reader.settings.kept_private_parts
    if not (kept and obj) or ref_of(obj) not in kept:
        return False
    is_exposed = (
        get_text(obj, "metadata", "labels", KSERVE_VISIBILITY) == visibility_mistakes.EXPOSED
    )
    return has_any_visibility_key(obj) and not is_exposed


def find_ignored_authentication(obj: Raw, reader: Reader) -> Finding | None:
    """Report an annotation of a service or graph that demands credentials, but has no effect."""
    if kind_of(obj) not in (INFERENCE_SERVICE, INFERENCE_GRAPH):
        return None
    annotations = get_mapping(obj, "metadata", "annotations")
    if access.API_KEYS in annotations or access.JWT in annotations:  # these replace any other
        return None
    return _find_ignored_openshift_auth(obj, reader) or _find_ignored_ingress_auth(obj, reader)


def is_waived(obj: Raw) -> bool:
    """Return whether the owner accepts a gateway that ignores the object's Ingress annotations."""
    return get_text(obj, "metadata", "annotations", keys.WAIVE_INGRESS_PROTECTION).lower() == "true"


def get_mode(obj: Raw, reader: Reader) -> str:
    """Return the deployment mode that decides who writes the object's public routes."""
    return "Knative" if is_in_knative_mode(obj, reader) else "Standard"


def is_in_knative_mode(obj: Raw, reader: Reader) -> bool:
    """Return whether a service or graph runs on Knative, as it does if no mode is set."""
    return effective_mode.resolve(obj, reader) != "Standard"


def _list_parts(obj: Raw) -> dict[str, object]:
    """Return the components by path. No prediction passes the explainer, so it is judged apart."""
    spec = get_mapping(obj, "spec")
    parts: dict[str, object] = {
        "spec.predictor": spec.get("predictor"),
        "spec.transformer": spec.get("transformer"),
    }
    for index, canary in enumerate(list_items(spec, "canary") if "canary" in spec else ()):
        parts[f"spec.canary[{index}].predictor"] = canary.get("predictor")
    return parts


def _may_have_sign(holders: Iterable[object]) -> bool:
    """Check cheaply whether any label or annotation key could be a privacy setting.

    Most objects have no such key, and this runs several times in each reconcile.
    """
    for holder in holders:
        if holder and isinstance(holder, MAPPINGS):
            for entries in (holder.get("labels"), holder.get("annotations")):
                if entries and isinstance(entries, MAPPINGS) and any(map(_may_be_sign, entries)):
                    return True
    return False


@lru_cache(maxsize=4096)
def _may_be_sign(key: object) -> bool:
    is_authentication = key in (
        inferenceservices.OPENSHIFT_AUTH_ANNOTATION,
        INGRESS_CLASS_ANNOTATION,
    ) or controller_annotations.is_controller_key(str(key))
    return is_authentication or visibility_mistakes.is_candidate(key)


def _select_sign(mistakes: Iterable[Finding]) -> Finding | None:
    signs = (item for item in mistakes if item.code == codes.UNRECOGNIZED_VISIBILITY_LABEL)
    return next(signs, None)


def _find_ignored_openshift_auth(obj: Raw, reader: Reader) -> Finding | None:
    """Report OpenShift AI's authentication annotation where nothing enforces it.

    Only OpenShift AI's fork of KServe acts on the annotation, by adding a proxy to its pods.
    """
    settings = reader.settings
    if not inferenceservices.is_openshift_auth_requested(obj):
        return None
    if settings.config_namespace in OPENSHIFT_AI_NAMESPACES and not settings.manages_workloads:
        return None
    path = format_annotation_path(inferenceservices.OPENSHIFT_AUTH_ANNOTATION)
    return Finding.of(codes.ENABLE_AUTH_HAS_NO_EFFECT, ref_of(obj), path=path)


def _find_ignored_ingress_auth(obj: Raw, reader: Reader) -> Finding | None:
    """Report protective Ingress annotations in Knative mode, whose hosts have no Ingress.

    In Standard mode, their effect depends on the gateway. An annotation that only requests a
    private address closes no host that already serves.
    """
    annotations = get_mapping(obj, "metadata", "annotations")
    protective = controller_annotations.list_protective(annotations)
    internal = controller_annotations.list_internal(annotations)
    if not (protective or internal) or is_waived(obj) or not is_in_knative_mode(obj, reader):
        return None
    if not protective and stored_routes.is_published(reader.get(ref_of(obj)) or obj, reader):
        return None
    return Finding.of(
        codes.UNPROTECTED_ROUTE_WITHHELD,
        ref_of(obj),
        gateway="Knative's gateway",
        annotations=", ".join(protective or internal),
        waiver=keys.WAIVE_INGRESS_PROTECTION,
    )
