"""Continue the numbering of a Configuration's Revisions after a restore from backup.

A Revision is named after its Configuration's generation, which a restore resets to 1. The name of
the first revision would then stand for the latest template. A restored Configuration therefore
records an offset in its status, together with its UID, because a status can be restored too.
"""

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.knative import keys
from ingressctl.api.refs import Raw, labels_of, uid_of

ANNOTATION = "ingressctl.dev/generation-offset"


def get_offset(configuration: Raw) -> int | None:
    """Return what is added to the generation, or None if the Configuration was not restored."""
    text = get_mapping(configuration.get("status"), "annotations").get(ANNOTATION)
    uid, _, number = str(text or "").partition("/")
    is_valid = uid == uid_of(configuration) and number.removeprefix("-").isdecimal()
    return int(number) if is_valid else None


def with_offset(configuration: Raw, number: int) -> Raw:
    """Return the Configuration with the offset at which its current Revision has this number."""
    status = get_mapping(configuration, "status")
    offset = number - int(configuration["metadata"].get("generation") or 1)
    record = {ANNOTATION: f"{uid_of(configuration)}/{offset}"}
    annotations = {**get_mapping(status, "annotations"), **record}
    return {**configuration, "status": {**status, "annotations": annotations}}


def get_current(configuration: Raw) -> int:
    """Return the number of the current Revision. An object from a file has generation 1."""
    return int(configuration["metadata"].get("generation") or 1) + (get_offset(configuration) or 0)


def get_observed(configuration: Raw) -> int:
    """Return the number of the Revision that the status describes, or 0."""
    observed: int = get_mapping(configuration, "status").get("observedGeneration") or 0
    return observed + (get_offset(configuration) or 0)


def get_revision_number(revision: Raw) -> int:
    """Return the generation of the Configuration that a Revision was created from, or 0."""
    text = get_text(revision, "metadata", "labels", keys.CONFIGURATION_GENERATION)
    return int(text) if text.isdecimal() else 0


def is_inherited(revision: Raw, configuration: Raw) -> bool:
    """Return whether a Revision was created by the Configuration that was backed up."""
    creator, uid = labels_of(revision).get(keys.CONFIGURATION_UID), uid_of(configuration)
    return bool(creator and uid) and creator != uid
