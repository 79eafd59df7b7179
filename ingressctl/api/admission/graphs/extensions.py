"""Validation of the InferenceGraph fields that ingressctl adds to KServe's API.

KServe cannot have stored these fields, so no compatibility switch disables the rules.
"""

import re
from collections.abc import Iterator

from ingressctl.api import dns
from ingressctl.api.admission.graphs import hints, locations, steps
from ingressctl.api.admission.graphs.locations import StepLocation
from ingressctl.api.formats.regexes import header_patterns
from ingressctl.api.kserve.inferencegraphs import Fallback, Retries, Spec
from ingressctl.api.refusals import FieldError

PROTOCOLS = ("", "http", "kubernetes.io/h2c")
MAX_ATTEMPTS = 10

_DURATION = re.compile(r"([0-9]{1,5}(h|m|s|ms)){1,4}")


def validate(spec: Spec) -> Iterator[FieldError]:
    """Validate the extension fields of the graph and its steps."""
    yield from _validate_header_patterns(spec.requestHeaders, "spec.requestHeaders")
    yield from _validate_header_patterns(spec.responseHeaders, "spec.responseHeaders")
    yield from _validate_positive(spec.maxRequestBytes, "spec.maxRequestBytes")
    for location in locations.iter_steps(spec):
        yield from _validate_step(location)


def _validate_step(location: StepLocation) -> Iterator[FieldError]:
    step, path = location.step, location.path
    yield from _validate_graph_name(step.graphName, f"{path}.graphName", str(location))
    yield from _validate_path(location)
    yield from _validate_duration(step.timeout, f"{path}.timeout")
    yield from _validate_positive(step.concurrency, f"{path}.concurrency")
    yield from _validate_header_patterns(step.requestHeaders, f"{path}.requestHeaders")
    yield from _validate_header_patterns(step.responseHeaders, f"{path}.responseHeaders")
    if step.appProtocol not in PROTOCOLS:
        yield FieldError(
            f"{location} has the unsupported appProtocol {step.appProtocol!r}",
            f"{path}.appProtocol",
            "use kubernetes.io/h2c for HTTP/2 without TLS, or omit it for HTTP/1.1",
        )
    if step.retries is not None:
        yield from _validate_retries(step.retries, f"{path}.retries")
    if step.fallback is not None:
        yield from _validate_fallback(step.fallback, f"{path}.fallback", location)


def _validate_graph_name(name: str, path: str, subject: str) -> Iterator[FieldError]:
    problem = dns.label_fault(name) if name else ""
    if problem:
        yield FieldError(
            f"{subject} has the invalid graphName {name!r}: {problem}",
            path,
            "use the name of an InferenceGraph in this namespace",
        )


def _validate_path(location: StepLocation) -> Iterator[FieldError]:
    """Require a well-formed path, and allow it only with serviceName or graphName."""
    step, field = location.step, f"{location.path}.path"
    if not step.path:
        return
    if not step.path.startswith("/") or any(character <= " " for character in step.path):
        yield FieldError(
            f"{location} has the path {step.path!r}: it must start with / and contain no spaces",
            field,
            "use a path such as /v1/chat/completions",
        )
    if not step.serviceName and not step.graphName:
        yield FieldError(
            f"{location} has a path, which requires serviceName or graphName",
            field,
            "move the path into serviceUrl" if step.serviceUrl else "remove it",
        )


def _validate_duration(text: str, path: str) -> Iterator[FieldError]:
    if text and (not _DURATION.fullmatch(text) or not re.search("[1-9]", text)):
        yield FieldError(
            f"{path} is {text!r}, which is not a positive duration",
            path,
            hints.suggest_duration(path.rpartition(".")[2], text),
        )


def _validate_positive(number: int | None, path: str) -> Iterator[FieldError]:
    if number is not None and number < 1:
        yield FieldError(f"{path} must be 1 or more, got {number}", path, "use 1 or more")


def _validate_header_patterns(patterns: list[str] | None, path: str) -> Iterator[FieldError]:
    for index, pattern in enumerate(patterns or ()):
        problem = header_patterns.find_error(pattern) if pattern else "it is empty"
        if problem:
            yield FieldError(
                f"{path}[{index}] is not a valid header name pattern: {problem}",
                f"{path}[{index}]",
                "use a name such as Authorization, or a regular expression such as X-Trace-.*",
            )


def _validate_retries(retries: Retries, path: str) -> Iterator[FieldError]:
    if not 0 <= retries.attempts <= MAX_ATTEMPTS:
        yield FieldError(
            f"{path}.attempts must be 0 to {MAX_ATTEMPTS}, got {retries.attempts}",
            f"{path}.attempts",
            f"use an integer from 0 to {MAX_ATTEMPTS}",
        )
    yield from _validate_duration(retries.backoff, f"{path}.backoff")
    for index, status in enumerate(retries.statuses or ()):
        if not 400 <= status <= 599:
            yield FieldError(
                f"{path}.statuses[{index}] is {status}: only error statuses can be retried",
                f"{path}.statuses[{index}]",
                "use a status from 400 to 599, such as 503",
            )


def _validate_fallback(fallback: Fallback, path: str, step: StepLocation) -> Iterator[FieldError]:
    subject = f"the fallback of {step}"
    set_fields = [field for field in locations.TARGET_FIELDS if getattr(fallback, field)]
    resolved = fallback.serviceUrl and (fallback.serviceName or fallback.graphName)
    if len(set_fields) != 1 and not (resolved and len(set_fields) == 2):
        yield FieldError(
            f"{subject} must have exactly one target, got {len(set_fields)}",
            path,
            f"set one of {', '.join(locations.TARGET_FIELDS)}",
        )
    if fallback.serviceUrl:
        yield from steps.validate_url(fallback.serviceUrl, f"{path}.serviceUrl", subject)
    if fallback.serviceName:
        yield from steps.validate_service_name(fallback.serviceName, f"{path}.serviceName", subject)
    yield from _validate_graph_name(fallback.graphName, f"{path}.graphName", subject)
