"""Report the unknown fields of an object: as typos, or as fields of a newer release."""

from collections.abc import Iterator

from ingressctl.api.refs import Raw, ref_of
from ingressctl.api.schemas import unknown_fields
from ingressctl.api.schemas.unknown_fields import FieldTree
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes


def report(
    obj: Raw, tree: FieldTree, kind: str = "", *, is_complete: bool = False
) -> Iterator[Finding]:
    """Yield a finding for each field that `tree` lacks. `kind` replaces the object's own.

    A tree `is_complete` if the cluster's release is known, so that no field can be newer.
    """
    ref = ref_of(obj)
    kind = kind or ref.kind
    for field in unknown_fields.find(obj, tree):
        # Upstream adds fields to a spec. The top level and the metadata are Kubernetes' own.
        may_grow = field.path.startswith("spec.") and not is_complete
        if may_grow and unknown_fields.may_be_newer(field, tree):
            yield Finding.of(
                codes.FIELD_MAY_BE_NEWER, ref, path=field.path, kind=kind, name=field.name
            )
        else:
            guess = f" (did you mean {field.known}?)" if field.known else ""
            home = unknown_fields.find_home(field, tree)
            remedy = f"move it to {home}" if home else "correct the name of the field, or remove it"
            yield Finding.of(
                codes.UNKNOWN_FIELD,
                ref,
                path=field.path,
                guess=guess,
                remedy=remedy,
                kind=kind,
                name=field.name,
            )
