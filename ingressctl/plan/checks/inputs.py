"""Check manifests for misspelled fields and kinds.

The API server drops unknown fields and rejects unknown kinds, but offline they would go unnoticed.
Unserved API versions are reported by `admission_review`.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.outcome import Finding
from ingressctl.core.source.checks import CheckContext
from ingressctl.plan import kinds
from ingressctl.sources import registry


def check(context: CheckContext) -> Iterator[Finding]:
    """Report unknown fields and kinds in the base snapshot."""
    return check_objects(context.base)


def check_objects(objects: Iterable[Raw]) -> Iterator[Finding]:
    """Report unknown fields and kinds in the given objects."""
    for obj in objects:
        ref = ref_of(obj)
        yield from _check_kind(ref)
        source = registry.BY_KIND.get(ref[:2])
        if source and source.check_manifest:
            yield from source.check_manifest(obj)


def _check_kind(ref: Ref) -> Iterator[Finding]:
    suggestion = kinds.suggest_kind(ref.group, ref.kind)
    if suggestion:
        written = f"{ref.kind} ({ref.group})"
        yield Finding.of("IC1121", ref, path="kind", written=written, meant=suggestion)
    identity = (ref.group, ref.kind)
    if identity in kinds.ROUTELESS and identity not in registry.BY_KIND:
        yield Finding.of("IC1123", ref, kind=ref.kind)
