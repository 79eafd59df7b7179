"""Validate tag routing, shadow traffic and sticky canaries before anything is applied."""

from collections.abc import Iterator

from ingressctl.api.kserve.inferenceservices import STABLE_TAG, TAG_ANNOTATION, InferenceService
from ingressctl.api.refs import format_annotation_path
from ingressctl.api.refusals import FieldError
from ingressctl.api.switches import Switch
from ingressctl.core import control_annotations, findings
from ingressctl.core.controllers import remedies
from ingressctl.core.passes import ownership
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.inferenceservice import variant_options
from ingressctl.sources.kserve.inferenceservice.reconcile_state import Tags
from ingressctl.sources.kserve.inferenceservice.tags import names

MAX_COOKIE_LENGTH = 60
"""Keeps the regex that matches NAME=VARIANT within Envoy's default RE2 program size of 100."""


def find_errors(service: InferenceService, mode: str, reader: Reader) -> tuple[FieldError, ...]:
    """Return the errors that prevent applying the spec. Raises configmaps.ConfigError."""
    options, service_tags = (
        variant_options.parse(service, reader),
        names.read(service, mode, reader),
    )
    errors = list(options.errors)
    if options.cookie:
        errors += _check_sticky(service, mode, options.cookie, reader)
    if service_tags.is_enabled or options.cookie or options.mirrors:
        errors += _check_reserved_name(service)
    if service_tags.hosts:
        errors += _check_host_conflicts(service, service_tags, reader)
    return tuple(errors)


def _check_sticky(
    service: InferenceService, mode: str, cookie: str, reader: Reader
) -> Iterator[FieldError]:
    path = format_annotation_path(variant_options.STICKY_COOKIE)
    if mode != "Standard":
        yield FieldError(
            f"sticky canaries are not available in {mode} mode",
            path,
            remedies.offer(
                reader.settings.controller, "remove the annotation", *remedies.WAYS_TO_CANARY
            ),
        )
    elif control_annotations.is_external(service.raw):
        yield FieldError(
            "sticky canaries cannot be combined with external weights: clients would stay on a "
            "canary that another controller has set to 0%",
            path,
            f"remove this annotation or {control_annotations.WEIGHTS}",
        )
    for name in (STABLE_TAG, *(canary.predictor.name for canary in service.canaries)):
        if len(pair := f"{cookie}={name}") > MAX_COOKIE_LENGTH:
            yield FieldError(
                f"cookie {pair} has {len(pair)} characters; the limit is {MAX_COOKIE_LENGTH}",
                path,
                "shorten the name of the cookie or the canary",
            )


def _check_reserved_name(service: InferenceService) -> Iterator[FieldError]:
    for index, canary in enumerate(service.canaries):
        if canary.predictor.name == STABLE_TAG:
            yield FieldError(
                'a canary cannot be named "stable": that tag is reserved for the stable predictor',
                f"spec.canary[{index}].predictor.name",
                "rename the canary",
            )


def _check_host_conflicts(
    service: InferenceService, service_tags: Tags, reader: Reader
) -> Iterator[FieldError]:
    paths = {
        canary.predictor.name: f"spec.canary[{index}].predictor.name"
        for index, canary in enumerate(service.canaries)
    }
    for tag, host in service_tags.hosts.items():
        if conflict := ownership.loss(host, service.ref, reader):
            yield FieldError(
                f"tag {tag}: {findings.format_message(conflict)}",
                paths.get(tag) or format_annotation_path(TAG_ANNOTATION),
                f"rename the {'canary' if tag in paths else 'service'}, or disable tag routing",
                Switch.TAG_ROUTING,
            )
