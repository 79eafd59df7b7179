"""Turn the harms of an edit into refusals, unless the edit has its owner's consent.

The consent is a hash of the edit, in an annotation. The hash covers the annotation's stored value,
so a consent that has been stored matches no later edit, not even a repetition of the same one.
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterable

import msgspec

from ingressctl.api import backups
from ingressctl.api.annotations.keys import ALLOW_EDIT
from ingressctl.api.formats.mappings import get_mapping, list_items, omit_keys
from ingressctl.api.kserve.inferenceservices import COMPONENTS, STOP_ANNOTATION
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION
from ingressctl.api.refs import Raw, annotations_of, is_terminating, ref_of
from ingressctl.core import findings
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.inferenceservice.podspec import model_fields, predictor_pod


def refuse(harms: Iterable[Finding], obj: Raw, old: Raw) -> tuple[Finding, ...]:
    """Return an error for each harm of the edit from `old` to `obj`, or none if it is allowed."""
    found = tuple(harms)
    if not found or is_terminating(old) or _is_restore(obj, old):
        return ()
    edit = identify_edit(obj, old)
    if edit in annotations_of(obj).get(ALLOW_EDIT, "").split():
        return ()
    way_out = f"to apply this one edit anyway, add the annotation {ALLOW_EDIT}: {edit} to it"
    return tuple(
        Finding.of(
            codes.EDIT_REFUSED,
            *harm.refs,
            path=harm.path,
            problem=f"{findings.format_message(harm)} ({harm.code})",
            remedy=f"{findings.format_help(harm)}; {way_out}",
        )
        for harm in found
    )


def _is_restore(obj: Raw, old: Raw) -> bool:
    return backups.get_restore_name(obj) not in ("", backups.get_restore_name(old))


def identify_edit(obj: Raw, old: Raw) -> str:
    """Hash an edit, in such a way that manifests and their stored forms give the same result."""
    used = annotations_of(old).get(ALLOW_EDIT, "")
    parts = (ref_of(obj).name, used, describe_service(old), describe_service(obj))
    digest = hashlib.sha256(msgspec.json.encode(parts, order="sorted")).hexdigest()
    return f"edit-{digest[:10]}"  # the prefix keeps YAML from reading it as a number


def describe_service(obj: Raw) -> object:
    """Return a service's names, models, ports and shares, without sizes and other tuning."""
    annotations = annotations_of(obj)
    components = [_describe_component(get_mapping(obj, "spec", name)) for name in COMPONENTS]
    canaries = [
        (canary.get("trafficPercent") or 0, _describe_component(get_mapping(canary, "predictor")))
        for canary in list_items(obj.get("spec"), "canary")
    ]
    return PLAN_ANNOTATION in annotations, annotations.get(STOP_ANNOTATION), components, canaries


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
