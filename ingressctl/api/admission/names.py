"""Validation of service, predictor and canary names.

An InferenceService's name can have 53 characters in Knative mode. In Standard mode it can have 48,
or 44 with KEDA, and 41 with `workerSpec`. With a transformer, the longest name is two characters
shorter. A named predictor or a canary subtracts the length of its name, and one more for a hyphen.
An InferenceGraph's name can have 58 characters, or 54 with KEDA. `--compat kserve` admits longer
names.
"""

import re
from collections.abc import Iterable, Iterator

from ingressctl.api import dns
from ingressctl.api.kserve import derived_names
from ingressctl.api.kserve.derived_names import DerivedName
from ingressctl.api.kserve.models.inferenceservices import Component, InferenceService, Predictor
from ingressctl.api.refusals import FieldError
from ingressctl.api.switches import Switch

_NAME = re.compile(r"[a-z]([-a-z0-9]*[a-z0-9])?")


def validate_service_name(service: InferenceService) -> Iterator[FieldError]:
    """Require a DNS label that starts with a letter."""
    name = service.metadata.name
    if not _NAME.fullmatch(name):
        yield FieldError(
            f'the InferenceService "{name}" is invalid: a InferenceService name must consist of '
            "lower case alphanumeric characters or '-', and must start with alphabetical "
            'character. (e.g. "my-name" or "abc-123", regex used for validation is '
            f"'{_NAME.pattern}')",
            "metadata.name",
            "rename the service",
        )


def validate_predictor_name(predictor: Predictor, path: str) -> Iterator[FieldError]:
    """Require a DNS label, because the name becomes part of Service and pod names."""
    problem = dns.label_fault(predictor.name) if predictor.name else ""
    if problem:
        yield FieldError(
            f"{path}.name is invalid: {problem}",
            f"{path}.name",
            "use only lowercase letters, digits and hyphens",
            Switch.VALIDATE_PREDICTOR_NAMES,
        )


def list_derived_names(service: InferenceService, mode: str) -> Iterator[DerivedName]:
    """Yield the length-limited names that the service's components and canaries need."""
    spec, meta = service.spec, service.metadata
    predictors = (spec.predictor, *(canary.predictor for canary in spec.canary or ()))
    components: list[tuple[str, Component | None]] = [
        (f"{predictor.name}-predictor" if predictor.name else "predictor", predictor)
        for predictor in predictors
        if not (predictor.name and dns.label_fault(predictor.name))
    ]
    components += [("transformer", spec.transformer), ("explainer", spec.explainer)]
    for suffix, component in components:
        if component is not None:
            is_canary = isinstance(component, Predictor) and component is not spec.predictor
            yield from derived_names.list_for_workload(
                f"{meta.name}-{suffix}",
                mode,
                {} if is_canary else {**(meta.annotations or {}), **(component.annotations or {})},
                has_workers=component is spec.predictor and spec.predictor.workerSpec is not None,
            )


def validate_lengths(names: Iterable[DerivedName], switch: Switch) -> Iterator[FieldError]:
    """Reject a name that makes a generated name or label too long for the API server."""
    if found := derived_names.find_too_long(names):
        yield FieldError(
            f"the name is too long: {found.role} {found.name} has {len(found.name)} characters; "
            f"the limit is {dns.LABEL_LIMIT}",
            "metadata.name",
            f"shorten the name by {found.excess} character{'' if found.excess == 1 else 's'}",
            switch,
        )
