"""Validate spec.traffic of a Service or Route."""

import re
from collections import Counter
from collections.abc import Iterator

from ingressctl.api.knative import upstream
from ingressctl.api.knative.admission import fields, metadata
from ingressctl.api.knative.admission.fields import Node
from ingressctl.api.refusals import FieldError
from ingressctl.api.traffic import FULL_PERCENT

_SYNONYMS = {
    **dict.fromkeys(("weight", "trafficPercent", "canaryTrafficPercent"), "percent"),
    "latest": "latestRevision",
    "name": "tag or revisionName",
}
_QUALIFIED_NAME = re.compile(r"([a-z0-9.-]{1,253}/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?")


def validate(spec: Node, *, is_service: bool) -> Iterator[FieldError]:
    """Validate the targets. Those of a Service implicitly refer to its Configuration."""
    targets = spec.list_children("traffic")
    tags = Counter(target.get_text("tag") for target in targets)
    allowed = upstream.list_fields("Route.spec.traffic") - {"url"}  # only the status has it
    for target in targets:
        yield from fields.check_fields(target, allowed, _SYNONYMS)
        yield from fields.check_range(target, "percent", 0, FULL_PERCENT)
        yield from _validate_latest(target)
        yield from _validate_reference(target, is_service=is_service)
        tag = target.get_text("tag")
        if tag and (problem := metadata.find_label_error(tag)):
            yield target.refuse("tag", f"invalid value: {problem}", metadata.LABEL_REMEDY)
        if tag and tags[tag] > 1:
            yield target.refuse("tag", f'Multiple definitions for "{tag}"', "use each tag once")
    total = sum(target.get_number("percent") for target in targets)
    if total != FULL_PERCENT:
        message = f"Traffic targets sum to {total}, want {FULL_PERCENT}"
        yield spec.refuse("traffic", message, "make the percentages add up to 100")


def _validate_latest(target: Node) -> Iterator[FieldError]:
    revision, is_latest = target.get_text("revisionName"), target.get_flag("latestRevision")
    if target.has("latestRevision") and is_latest == bool(revision):
        written = str(is_latest).lower()
        message = f'may not set revisionName "{revision}" when latestRevision is {written}'
        yield target.refuse("latestRevision", message, "set revisionName or latestRevision: true")


def _validate_reference(target: Node, *, is_service: bool) -> Iterator[FieldError]:
    if not is_service:
        yield from fields.require_one_of(target, "configurationName", "revisionName")
    elif target.get_text("configurationName"):
        yield target.refuse_field("configurationName", "remove it; a Service uses its own")
    for key in ("configurationName", "revisionName"):
        name = target.get_text(key)
        if name and not _QUALIFIED_NAME.fullmatch(name):
            yield target.refuse(key, f'invalid key name "{name}"', "correct the name")
