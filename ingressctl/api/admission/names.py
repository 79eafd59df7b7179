"""Validation of service, predictor and canary names."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ingressctl.api import dns
from ingressctl.api.admission.refusals import Refusal
from ingressctl.api.kserve.models.inferenceservices import InferenceService, Predictor
from ingressctl.api.switches import Switch

_NAME = re.compile(r"[a-z]([-a-z0-9]*[a-z0-9])?")


def validate_service_name(service: InferenceService) -> Iterator[Refusal]:
    """Require a DNS label that starts with a letter."""
    name = service.metadata.name
    if not _NAME.fullmatch(name):
        yield Refusal(
            f'the InferenceService "{name}" is invalid: a InferenceService name must consist of '
            "lower case alphanumeric characters or '-', and must start with alphabetical "
            'character. (e.g. "my-name" or "abc-123", regex used for validation is '
            f"'{_NAME.pattern}')",
            "metadata.name",
            "rename the service",
        )


def validate_predictor_name(predictor: Predictor, path: str) -> Iterator[Refusal]:
    """Require a DNS label, because the name becomes part of Service and pod names."""
    problem = dns.label_fault(predictor.name) if predictor.name else ""
    if problem:
        yield Refusal(
            f"{path}.name is invalid: {problem}",
            f"{path}.name",
            "use only lowercase letters, digits and hyphens",
            Switch.VALIDATE_PREDICTOR_NAMES,
        )
