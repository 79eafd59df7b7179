"""Identify an edit of a service, in such a way that manifests and their stored forms agree."""

from ingressctl.api.annotations.keys import ALLOW_EDIT
from ingressctl.api.formats.digests import hash_value
from ingressctl.api.formats.mappings import get_mapping, list_items, omit_keys
from ingressctl.api.kserve.inferenceservices import COMPONENTS, STOP_ANNOTATION, SUSPEND
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION
from ingressctl.api.refs import Raw, annotations_of, ref_of
from ingressctl.sources.kserve.inferenceservice.podspec import model_fields, predictor_pod


def identify_edit(obj: Raw, old: Raw) -> str:
    """Return the value of the annotation that allows an edit.

    It covers the annotation's stored value, so a consent that has been stored matches no later
    edit, not even a repetition of the same one.
    """
    used = annotations_of(old).get(ALLOW_EDIT, "")
    parts = (ref_of(obj).name, used, describe_service(old), describe_service(obj))
    return f"edit-{hash_value(parts)[:10]}"  # the prefix keeps YAML from reading it as a number


def identify_spec(obj: Raw) -> str:
    """Hash what `describe_service` returns."""
    return hash_value(describe_service(obj))


def describe_service(obj: Raw) -> object:
    """Return a service's names, models, ports and shares, without sizes and other tuning."""
    annotations = annotations_of(obj)
    components = [_describe_component(get_mapping(obj, "spec", name)) for name in COMPONENTS]
    canaries = [
        (canary.get("trafficPercent") or 0, _describe_component(get_mapping(canary, "predictor")))
        for canary in list_items(obj.get("spec"), "canary")
    ]
    stop = get_mapping(obj, "spec").get(SUSPEND) or annotations.get(STOP_ANNOTATION)
    return PLAN_ANNOTATION in annotations, stop, components, canaries


def _describe_component(written: Raw) -> object:
    """Leave out what the webhooks of ingressctl and KServe add by default."""
    spec = predictor_pod.normalize(written)
    model = omit_keys(get_mapping(spec, "model"), "protocolVersion")
    return (
        spec.get("name") or "",
        spec.get("canaryTrafficPercent"),
        model_fields.describe(omit_keys(spec, "model", "art")),
        model_fields.describe(model),
    )
