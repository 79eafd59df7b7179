"""Remember the private tags of an InferenceService or a Route while they have no placeholders.

A user makes a tag private by labeling its placeholder, which a stop or the end of a canary deletes.
The tag would otherwise return as a public one.
"""

from collections.abc import Mapping

from ingressctl.api.formats.mappings import get_text
from ingressctl.api.knative import keys
from ingressctl.api.refs import Raw, Ref, labels_of, ref_of, uid_of
from ingressctl.core.kinds import SERVICE
from ingressctl.core.snapshot import Reader

ANNOTATION = "ingressctl.dev/private-tags"
"""The status annotation with the placeholders' names, separated by commas.

If Knative creates the placeholders, each entry is ``NAME/UID``. A new placeholder has no label, and
only its UID tells it from one whose label the user has removed.
"""


def read(service: Raw) -> dict[str, str]:
    """Return the recorded names, each with the UID of the placeholder that had the label, or ""."""
    entries = filter(None, get_text(service, "status", "annotations", ANNOTATION).split(","))
    return {name: uid for name, _, uid in (entry.partition("/") for entry in entries)}


def serialize(uids: Mapping[str, str]) -> str:
    """Return the annotation's value."""
    return ",".join(f"{name}/{uid}".removesuffix("/") for name, uid in sorted(uids.items()))


def is_private(service: Raw, name: str, reader: Reader) -> bool:
    """Return whether a placeholder has a visibility label, or its predecessor had one."""
    placeholder = reader.get(Ref(*SERVICE, ref_of(service).namespace, name))
    if placeholder is None:
        return name in read(service)
    return bool(labels_of(placeholder).get(keys.VISIBILITY)) or has_lost_label(service, placeholder)


def has_lost_label(service: Raw, placeholder: Raw) -> bool:
    """Return whether a placeholder without a label has replaced one that had it."""
    recorded = read(service).get(ref_of(placeholder).name, "")
    is_successor = recorded not in ("", uid_of(placeholder))
    return is_successor and not labels_of(placeholder).get(keys.VISIBILITY)


def is_private_placeholder(service: Raw) -> bool:
    """Return whether a Service is the placeholder of a Route's host, and a user made it private."""
    labels = labels_of(service)
    return keys.ROUTE in labels and bool(labels.get(keys.VISIBILITY))
