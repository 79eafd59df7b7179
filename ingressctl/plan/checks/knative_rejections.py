"""Check the Knative Services that KServe's kinds generate against Knative's admission rules."""

from collections.abc import Iterable, Iterator

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.refs import Raw, Ref, controller_ref, kind_of, owner_of, ref_of, uid_of
from ingressctl.core import findings
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import CheckContext
from ingressctl.finding_codes import codes
from ingressctl.plan.manifests import overlay
from ingressctl.plan.simulate import knative_webhook

_REVISION_TIMEOUT = "spec.template.spec.timeoutSeconds"
"""Another check reports this field, and names the setting that limits it."""


def check(context: CheckContext) -> Iterator[Finding]:
    """Report each desired Knative Service that the webhook would reject."""
    for step in context.steps.values():
        for child in step.outcome.children:
            if child.ref.group_kind == KNATIVE_SERVICE:
                yield from check_service(child.body, context.reader)


def mark_unready(owners: Iterable[Ref], reader: Reader) -> Iterator[Raw]:
    """Yield the owners that were assumed to become ready, although a component is rejected."""
    for owner in filter(None, map(reader.get, owners)):
        services = (obj for obj in reader.owned(owner_of(owner)) if kind_of(obj) == KNATIVE_SERVICE)
        rejection = next((item for obj in services for item in check_service(obj, reader)), None)
        if rejection and not uid_of(owner):
            message = findings.format_message(rejection)
            ready = {"type": "Ready", "status": "False", "reason": "Rejected", "message": message}
            yield {**owner, "status": {**get_mapping(owner, "status"), "conditions": [ready]}}


def check_service(obj: Raw, reader: Reader) -> tuple[Finding, ...]:
    """Review a generated Knative Service. One from a cluster has been admitted."""
    if overlay.is_live(obj) or controller_ref(obj) is None:
        return ()
    # After a rejected update, the stored Service differs from the desired one.
    is_stored = obj.get("spec") == (reader.get(ref_of(obj)) or {}).get("spec")
    key = ("rejections", ref_of(obj), is_stored)
    return reader.derived(key, lambda inner: tuple(_review(obj, inner)))


def _review(obj: Raw, reader: Reader) -> Iterator[Finding]:
    ref, owner = ref_of(obj), controller_ref(obj)
    component = ref.name.rpartition("-")[2]
    if owner is None:
        return
    for refusal in knative_webhook.review(obj, reader.snapshot, reader.settings):
        if refusal.path == _REVISION_TIMEOUT:
            continue
        is_runtime_image = (
            component == "predictor" and refusal.message == knative_webhook.MISSING_IMAGE
        )
        if is_runtime_image and _has_assumed_runtime(owner, reader):
            continue
        yield Finding.of(
            codes.KNATIVE_REJECTS_COMPONENT,
            owner,
            path=f"spec.{component}" if owner.group_kind == inferenceservices.KIND else "spec",
            name=ref.name,
            text=refusal.message,
            remedy=refusal.remedy or "correct the component",
        )


def _has_assumed_runtime(service: Ref, reader: Reader) -> bool:
    """Return whether the service's runtime is not in the input, so that its image is unknown."""
    status = get_mapping(reader.get(service) or {}, "status")
    runtime = inferenceservices.get_recorded_runtime(status, service.namespace)
    if runtime is None:  # older releases record none
        has_model = get_mapping(reader.get(service), "spec", "predictor", "model")
        return bool(has_model) and service in reader.settings.exported
    return not reader.exists(runtime)
