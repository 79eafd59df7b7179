"""Check manifests for misspelled fields and kinds.

The API server drops unknown fields and rejects unknown kinds, but offline they would go unnoticed.
Unserved API versions are reported by `admission_review`.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from ingressctl.api.kserve import inferencegraphs
from ingressctl.api.kserve.inferenceservices import KIND
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.api.schemas import unknown_fields
from ingressctl.core.outcome import Finding
from ingressctl.plan import kinds
from ingressctl.plan.checks.snapshot import CheckContext
from ingressctl.plan.simulate import engine


def check(context: CheckContext) -> Iterator[Finding]:
    """Report unknown fields and kinds in the base snapshot."""
    return check_objects(context.base)


def check_objects(objects: Iterable[Raw]) -> Iterator[Finding]:
    """Report unknown fields and kinds in the given objects."""
    for obj in objects:
        ref = ref_of(obj)
        yield from _check_kind(ref)
        if (ref.group, ref.kind) in (KIND, inferencegraphs.KIND):
            yield from _check_fields(obj)


def _check_kind(ref: Ref) -> Iterator[Finding]:
    suggestion = kinds.suggest_kind(ref.group, ref.kind)
    if suggestion:
        written = f"{ref.kind} ({ref.group})"
        yield Finding.of("IC1121", ref, path="kind", written=written, meant=suggestion)
    identity = (ref.group, ref.kind)
    if identity in kinds.ROUTELESS and identity not in engine.SOURCES:
        yield Finding.of("IC1123", ref, kind=ref.kind)


def _check_fields(obj: Raw) -> Iterator[Finding]:
    for path, name, known in unknown_fields.find(obj):
        guess = f" (did you mean {known}?)" if known else ""
        kind = ref_of(obj).kind
        yield Finding.of("IC1120", ref_of(obj), path=path, kind=kind, name=name, guess=guess)
