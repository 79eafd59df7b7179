"""Validation of `spec.tracing`."""

import re
from collections.abc import Iterator

from ingressctl.api.formats.messages import masking
from ingressctl.api.kserve.models.inferenceservices import Tracing
from ingressctl.api.refusals import FieldError

_SAMPLERS = tuple(
    f"{prefix}{name}"
    for prefix in ("", "parentbased_")
    for name in ("always_on", "always_off", "traceidratio")
)
_HTTP_URL = re.compile(
    r"https?://([^\s/?#]*@)?(\[[^\s/?#]+\]|[^\s/?#:@]+|(?=:))(:\d*)?([/?#].*)?", re.IGNORECASE
)


def validate(tracing: Tracing) -> Iterator[FieldError]:
    """Reject an unknown sampler, and an endpoint that is not a URL."""
    if tracing.sampler is not None and tracing.sampler not in _SAMPLERS:
        supported = ", ".join(f'"{name}"' for name in _SAMPLERS)
        yield FieldError(
            f'spec.tracing.sampler: Unsupported value: "{tracing.sampler}": '
            f"supported values: {supported}",
            "spec.tracing.sampler",
            "use one of these, or remove the field",
        )
    endpoint = tracing.exporterEndpoint
    if endpoint is not None and not _HTTP_URL.fullmatch(endpoint):
        yield FieldError(
            f'spec.tracing.exporterEndpoint: Invalid value: "{masking.mask_text(endpoint)}": '
            "must be an absolute HTTP or HTTPS URL with a host",
            "spec.tracing.exporterEndpoint",
            "write a URL such as http://otel-collector.monitoring:4317",
        )
