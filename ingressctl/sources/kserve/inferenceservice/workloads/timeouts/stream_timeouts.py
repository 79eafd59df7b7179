"""Give the Knative revisions of a language model the time to finish a stream.

Knative ends every response at `timeoutSeconds`, so that is set to Knative's maximum, and the
component's `timeout` limits only the start. The limits are part of the revision's template. They
therefore change only with something else in it, or an upgrade would replace the pods.
"""

from ingressctl.api import model_host as api
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.knative import serving_config
from ingressctl.api.refs import Raw, annotations_of, ref_of
from ingressctl.core.drift import workloads
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope

TIMEOUT_ANNOTATION = "ingressctl.dev/start-timeout"
"""Marks a template with these limits, and records the `timeout` that they were derived from."""

_TOTAL, _START = "timeoutSeconds", "responseStartTimeoutSeconds"


def apply(scope: ServiceScope, desired: Raw, timeout: int | None) -> Raw:
    """Return a component's Knative Service with the limits that it keeps or gets."""
    reader, source = scope.reader, str(timeout or "default")
    is_member = api.lists_models(scope.service.raw)
    stored = reader.get(ref_of(desired)) or {}
    template = get_mapping(stored.get("spec"), "template")
    has_limits = annotations_of(template).get(TIMEOUT_ANNOTATION) == source
    if not (is_member or has_limits):
        return desired
    kept = _with_limits(desired, source, get_mapping(template, "spec")) if has_limits else desired
    # The stored metadata is passed in, because a change to it creates no revision.
    if stored and workloads.has_desired_template(stored, {**kept, "metadata": stored["metadata"]}):
        return kept
    if not is_member:
        return desired
    namespace, key = reader.settings.knative_namespace, serving_config.MAX_TIMEOUT
    maximum = serving_config.read_max_timeout(
        reader.config(namespace, serving_config.DEFAULTS, key)
    )
    start = timeout or min(api.START_TIMEOUT_SECONDS, maximum)
    return _with_limits(desired, source, {_TOTAL: max(start, maximum), _START: start})


def _with_limits(service: Raw, source: str, limits: Raw) -> Raw:
    template = service["spec"]["template"]
    annotations = {**annotations_of(template), TIMEOUT_ANNOTATION: source}
    template = {
        "metadata": {**template["metadata"], "annotations": annotations},
        "spec": {
            **template["spec"],
            **{key: limits[key] for key in (_TOTAL, _START) if key in limits},
        },
    }
    return {**service, "spec": {**service["spec"], "template": template}}
