"""Derive from a service's routes how long a request may run in each component's pods."""

from ingressctl.api import model_host
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.sources.kserve.inferenceservice.workloads.timeouts.grace_periods import (
    DEFAULT_TIMEOUT,
)

_LONG_TIMEOUT = model_host.START_TIMEOUT_SECONDS
"""The time allowed for a request whose route sets no limit, as for a language model's stream."""


def find_longest(service: InferenceService, component: str) -> int:
    """Return the seconds that a request may run in a component's pods.

    The predictor also works for the routes of the other components. Direct calls ignore a short
    timeout, so the result is never below the default.
    """
    timeouts = [
        spec.timeout
        for name, spec in service.components
        if spec.timeout is not None and component in (name, "predictor")
    ]
    is_unlimited = model_host.lists_models(service.raw) or any(value <= 0 for value in timeouts)
    return max([_LONG_TIMEOUT if is_unlimited else DEFAULT_TIMEOUT, *timeouts])
