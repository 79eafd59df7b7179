"""Report the settings of an InferenceService that its mode, or ingressctl, does not act on."""

from collections.abc import Iterator

from ingressctl.api.annotations import upstream_keys
from ingressctl.api.kserve.inferenceservices import (
    TAG_ANNOTATION,
    InferenceService,
    is_latest_tag_requested,
    is_tag_routing_requested,
)
from ingressctl.api.refs import format_annotation_path
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext

# The checks of scaling settings report the autoscaling annotations.
_KNATIVE_ANNOTATIONS = frozenset(
    key
    for key in upstream_keys.KEYS
    if ".knative.dev/" in key and not key.startswith("autoscaling.")
)
_ROUTE_ANNOTATIONS = {
    "serving.knative.dev/rolloutDuration": "write serving.knative.dev/rollout-duration",
    **{
        key: "remove it; Knative's config-network applies"
        for key in upstream_keys.KEYS
        if key.startswith("networking.")
    },
}
_REPLACED_ANNOTATIONS = {
    "serving.kserve.io/metrics": "the component's scaleMetric",
    "serving.kserve.io/targetUtilizationPercentage": "the component's scaleTarget",
}


def check(context: KServeContext) -> Iterator[Finding]:
    """Report each setting once for each service."""
    for service in context.services:
        if context.get_mode(service) == "Knative":
            yield from _check_tag_routing(service)
            yield from _check_route_annotations(service)
        else:
            yield from _check_knative_annotations(service)
        if "workloads" in context.settings.write:
            yield from _check_workload_settings(service)


def _check_knative_annotations(service: InferenceService) -> Iterator[Finding]:
    for key in service.annotations:
        if key in _KNATIVE_ANNOTATIONS:
            yield _report(service, key, "Standard mode does not use Knative", "remove it")


def _check_route_annotations(service: InferenceService) -> Iterator[Finding]:
    for key in service.annotations:
        if key in _ROUTE_ANNOTATIONS:
            text = "it is copied to the revision template, where Knative does not read it"
            yield _report(service, key, text, _ROUTE_ANNOTATIONS[key])


def _check_workload_settings(service: InferenceService) -> Iterator[Finding]:
    for key, field in _REPLACED_ANNOTATIONS.items():
        if key in service.annotations:
            yield _report(service, key, "ingressctl does not read it", f"set {field} instead")


def _check_tag_routing(service: InferenceService) -> Iterator[Finding]:
    """Report a value such as "True", which works only in Standard mode."""
    annotations = service.annotations
    if is_tag_routing_requested(annotations) and not is_latest_tag_requested(annotations):
        text = "Knative mode reads the value only in lower case"
        yield _report(service, TAG_ANNOTATION, text, 'write "true"')


def _report(service: InferenceService, key: str, text: str, remedy: str) -> Finding:
    return Finding.of(
        codes.ANNOTATION_WITHOUT_EFFECT,
        service.ref,
        path=format_annotation_path(key),
        annotation=key,
        text=text,
        remedy=remedy,
    )
