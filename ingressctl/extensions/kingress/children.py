"""Find, keep and name the objects that a KIngress owns."""

from ingressctl.api.knative.ingresses import KIngress
from ingressctl.api.refs import Kind, Raw, annotations_of, kind_of, labels_of, ref_of
from ingressctl.core.snapshot import Reader


def list_stored(ingress: KIngress, kind: Kind, reader: Reader) -> list[Raw]:
    """Return the KIngress's objects of one kind, sorted by name."""
    return sorted((obj for obj in reader.owned(ingress.owner) if kind_of(obj) == kind), key=ref_of)


def retain(ingress: KIngress, stored: Raw) -> Raw:
    """Return the desired state that leaves a stored object as it is."""
    metadata = ingress.owner.build_child_metadata(
        ref_of(stored).name,
        labels=labels_of(stored),
        annotations=annotations_of(stored),
    )
    kept = {field: stored[field] for field in ("apiVersion", "kind", "spec") if field in stored}
    return {**kept, "metadata": metadata}


def to_object_name(host: str) -> str:
    """Return a host in the form that is valid in an object's name."""
    return host.lower().replace("*", "wildcard")
