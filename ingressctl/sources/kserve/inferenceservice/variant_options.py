"""Parse the annotations for shadow traffic and sticky canaries.

A variant is the stable predictor or one of its canaries.
"""

from collections.abc import Callable, Iterator, Mapping
from itertools import islice

from ingressctl.api.annotations import keys
from ingressctl.api.formats import annotation_values as values
from ingressctl.api.kserve.inferenceservices import (
    InferenceService,
)
from ingressctl.api.refs import format_annotation_path
from ingressctl.api.refusals import FieldError
from ingressctl.core.controllers import remedies
from ingressctl.core.snapshot import Reader
from ingressctl.core.values import Value

MIRROR = keys.MIRROR
STICKY_COOKIE = keys.STICKY_COOKIE
STICKY_SECONDS = keys.STICKY_SECONDS
_ANNOTATIONS = frozenset({MIRROR, STICKY_COOKIE, STICKY_SECONDS})

DEFAULT_STICKY_SECONDS = 3600


class VariantOptions(Value, frozen=True):
    """A service's settings. An invalid annotation counts as unset."""

    mirrors: tuple[tuple[str, int], ...] = ()
    """Canary names with the percentage of requests to copy to each."""
    cookie: str = ""
    cookie_seconds: int = DEFAULT_STICKY_SECONDS
    errors: tuple[FieldError, ...] = ()
    """A mirror that names no canary."""


UNSET = VariantOptions()


def parse(service: InferenceService, reader: Reader) -> VariantOptions:
    """Return the service's settings, or `UNSET` if it has none of the annotations."""
    if _ANNOTATIONS.isdisjoint(service.annotations):
        return UNSET
    mirrors = read_annotation(service, MIRROR, values.parse_mirrors) or {}
    errors = tuple(islice(_check_mirrors(service, mirrors, reader), 1))
    return VariantOptions(
        mirrors=() if errors else tuple(item for item in mirrors.items() if item[1]),
        cookie=read_annotation(service, STICKY_COOKIE, values.parse_cookie_name) or "",
        cookie_seconds=read_annotation(service, STICKY_SECONDS, values.parse_seconds)
        or DEFAULT_STICKY_SECONDS,
        errors=errors,
    )


def read_annotation[T](service: InferenceService, key: str, parse: Callable[[str], T]) -> T | None:
    """Return the parsed annotation, or None if it is missing or invalid."""
    try:
        return parse(service.annotations.get(key, ""))
    except values.InvalidValueError:  # reported with the other annotations
        return None


def _check_mirrors(
    service: InferenceService, mirrors: Mapping[str, int], reader: Reader
) -> Iterator[FieldError]:
    known = [str(canary.predictor.name) for canary in service.canaries]
    for name in mirrors:
        if not known:
            problem = f"cannot mirror to {name!r}: mirrors need spec.canary in Standard mode"
            remedy = remedies.offer(
                reader.settings.controller, "remove the annotation", *remedies.WAYS_TO_CANARY
            )
        elif name not in known:
            problem = f"cannot mirror to {name!r}: spec.canary has no canary of that name"
            remedy = f"use one of: {', '.join(known)}"
        else:
            continue
        yield FieldError(problem, format_annotation_path(MIRROR), remedy)
