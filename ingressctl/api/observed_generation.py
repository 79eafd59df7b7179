"""Compare `status.observedGeneration` with `metadata.generation`.

The two predicates are not opposites. The status of a stored object that lacks the field is neither
observed nor outdated, so choose the predicate whose False is the right result for it.
"""

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.refs import Raw


def is_observed(obj: Raw) -> bool:
    """Return whether the status is known to describe the current spec.

    As in Knative, a missing number counts as 0, so a manifest that has neither is observed.
    """
    observed: int = get_mapping(obj, "status").get("observedGeneration") or 0
    return observed == get_generation(obj)


def is_outdated(obj: Raw) -> bool:
    """Return whether the status is known to describe an earlier spec."""
    observed: int | None = get_mapping(obj, "status").get("observedGeneration")
    return observed is not None and observed < get_generation(obj)


def get_generation(obj: Raw) -> int:
    """Return metadata.generation, or 0 for an object that exists only in a file."""
    generation = get_mapping(obj, "metadata").get("generation")
    return generation if isinstance(generation, int) else 0
