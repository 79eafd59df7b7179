"""Check manifests for misspelled fields and kinds, invalid routing objects and leftover variables.

The API server drops unknown fields and rejects unknown kinds, but offline they would go unnoticed.
Unserved API versions are reported by `admission_review`.
"""

from collections.abc import Iterable, Iterator
from itertools import islice

from ingressctl.api import limits
from ingressctl.api.kserve.inferenceservices import GROUP
from ingressctl.api.refs import Raw, Ref, ref_of, uid_of
from ingressctl.api.schemas import knative_fields, kserve_fields
from ingressctl.api.schemas.acceptance import schema
from ingressctl.api.schemas.acceptance.kinds import KINDS, load_schema
from ingressctl.api.schemas.unknown_fields import FieldTree
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.source import field_findings
from ingressctl.core.source.checks import CheckContext, get_spec
from ingressctl.finding_codes import codes
from ingressctl.plan.manifests import folder_filter, loader, variables
from ingressctl.reconcile.admission import annotation_checks
from ingressctl.reconcile.resources import kinds
from ingressctl.sources import registry

_ROUTING_GROUPS = frozenset(
    {
        "gateway.networking.k8s.io",
        "inference.networking.k8s.io",
        "networking.istio.io",
        "networking.k8s.io",
        "projectcontour.io",
        "security.istio.io",
    }
)


def check(context: CheckContext) -> Iterator[Finding]:
    """Report unknown fields and kinds in the base snapshot."""
    return check_objects(context.base, context.settings)


def check_objects(objects: Iterable[Raw], settings: Settings) -> Iterator[Finding]:
    """Report unknown fields and kinds in the given objects."""
    for obj in objects:
        ref = ref_of(obj)
        yield from _check_kind(ref)
        if limits.applies_to(str(obj["apiVersion"])) and limits.find_violation(obj):
            continue  # admission reports it
        yield from annotation_checks.find_mistakes(obj)
        source = registry.BY_KIND.get(ref.group_kind)
        if ref.group == GROUP and (tree := kserve_fields.get_tree(ref.kind)):
            yield from field_findings.report(obj, tree, is_complete=settings.has_known_kserve)
        if source and source.checks.of_manifest:
            yield from source.checks.of_manifest(obj)
        if not obj["metadata"].get("ownerReferences"):  # or else a controller generated it
            yield from _check_fields(obj, knative_fields.get_tree(ref.group_kind))
            if ref.group in _ROUTING_GROUPS:
                yield from _check_routing_object(obj, ref)
            yield from _check_variables(obj, ref)


def _check_fields(obj: Raw, tree: FieldTree | None) -> Iterator[Finding]:
    return field_findings.report(obj, tree) if tree else iter(())


def _check_routing_object(obj: Raw, ref: Ref) -> Iterator[Finding]:
    """Check a routing object's field names, and validate it against its schema.

    The field names are imported here, so that only an input with such an object pays for them.
    """
    from ingressctl.api.schemas import route_fields  # noqa: PLC0415

    yield from _check_fields(obj, route_fields.FIELD_TREES.get(ref.group_kind))
    is_stub = ref.kind in ("Gateway", "VirtualService") and not get_spec(obj)
    if ref.group_kind in KINDS and not is_stub:
        judge, expected = load_schema(ref.group_kind)
        for error in schema.validate(obj, expected)[: limits.MAX_FINDINGS]:
            yield Finding.of(
                codes.INVALID_ROUTE,
                ref,
                path=error.path,
                judge=judge,
                text=error.message,
                remedy=error.remedy,
            )


def _check_variables(obj: Raw, ref: Ref) -> Iterator[Finding]:
    if folder_filter.defines_routing(obj) and not uid_of(obj):
        for path, variable in islice(variables.iter_unsubstituted(obj), limits.MAX_FINDINGS):
            yield Finding.of(
                codes.UNSUBSTITUTED_VARIABLE, ref, path=loader.format_path(path), variable=variable
            )


def _check_kind(ref: Ref) -> Iterator[Finding]:
    suggestion = kinds.suggest_kind(ref.group, ref.kind)
    if suggestion:
        written = f"{ref.kind} ({ref.group})"
        yield Finding.of(codes.UNKNOWN_KIND, ref, path="kind", written=written, meant=suggestion)
    identity = (ref.group, ref.kind)
    if identity in kinds.ROUTELESS and identity not in registry.BY_KIND:
        yield Finding.of(codes.UNSUPPORTED_KIND, ref, kind=ref.kind)
