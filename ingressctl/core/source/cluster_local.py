"""The visibility labels, and other signs, that make an object of any source kind cluster-local."""

from collections.abc import Mapping

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import modes, route_labels
from ingressctl.api.kserve.inferenceservices import (
    CLUSTER_LOCAL,
    KNATIVE_VISIBILITY,
    KSERVE_VISIBILITY,
)
from ingressctl.api.refs import Raw, kind_of, labels_of, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.kinds import INFERENCE_GRAPH
from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import privacy_signs
from ingressctl.core.source.visibility_mistakes import EXPOSED


def has_any_local_label(labels: Mapping[str, str]) -> bool:
    """Return whether the Knative or the KServe visibility label is cluster-local."""
    return CLUSTER_LOCAL in (labels.get(KNATIVE_VISIBILITY), labels.get(KSERVE_VISIBILITY))


def has_knative_local_label(obj: Raw) -> bool:
    """Return whether the one visibility label that Knative reads is cluster-local."""
    return labels_of(obj).get(KNATIVE_VISIBILITY) == CLUSTER_LOCAL


def asks_to_close(old: Raw, new: Raw) -> bool:
    """Return whether an object gains a cluster-local label, or has both of them.

    A single label that it already had may be one that its controller ignores.
    """
    before, after = (
        [
            labels_of(obj).get(key) == CLUSTER_LOCAL
            for key in (KNATIVE_VISIBILITY, KSERVE_VISIBILITY)
        ]
        for obj in (old, new)
    )
    return all(after) or (any(after) and after != before and not all(before))


def is_marked_private(obj: Raw) -> bool:
    """Check both visibility labels on a raw object, which may be malformed."""
    return has_any_local_label(get_mapping(obj, "metadata", "labels"))


def is_marked_exposed(obj: Raw) -> bool:
    """Return whether the owner has asked for a public host, whatever the object leads to."""
    return get_mapping(obj, "metadata", "labels").get(KSERVE_VISIBILITY) == EXPOSED


def can_withdraw(obj: Raw, reader: Reader) -> bool:
    """Return whether `--compat` lets a label remove what a service or graph has published."""
    is_graph = kind_of(obj) == INFERENCE_GRAPH
    return reader.is_enabled(Switch.GRAPH_CREATE_ROUTE if is_graph else Switch.PRUNE_STALE_ROUTES)


def is_enforced(obj: Raw, reader: Reader) -> bool:
    """Return whether a label or a sign removes the public routes of a service or graph."""
    if not can_withdraw(obj, reader):
        return False
    mode = modes.read_recorded(obj.get("status"))
    if not mode:
        return (
            is_marked_private(obj)
            or privacy_signs.find_unenforced_privacy_setting(obj, reader) is not None
        )
    if mode == "Standard":
        return _is_wholly_private(obj, KSERVE_VISIBILITY, reader)
    return is_component_private(obj, _get_entry_component(obj), reader)


def is_component_private(obj: Raw, component: str, reader: Reader) -> bool:
    """Return whether a Knative-mode service or graph keeps one of its Knative Services private."""
    is_whole = _is_wholly_private(obj, KNATIVE_VISIBILITY, reader)
    return is_whole or has_private_component(obj, component, reader)


def has_private_component(obj: Raw, component: str, reader: Reader) -> bool:
    """Return whether a component's label, or an entry of config-domain, makes it private.

    A component that has left the spec may still be in use, and leads to the same model as the
    service's own host. So it is private if that host is.
    """
    if not get_mapping(obj, "spec", component):
        component = _get_entry_component(obj)
    own = get_mapping(obj, "spec", component, "labels")
    if own.get(KNATIVE_VISIBILITY) == CLUSTER_LOCAL:
        return True
    if component == "explainer" and privacy_signs.has_private_explainer(obj, reader):
        return True
    labels = {**get_mapping(obj, "metadata", "labels"), **own}
    return _selects_local_domain(obj, component, labels, reader)


def _selects_local_domain(obj: Raw, component: str, labels: Raw, reader: Reader) -> bool:
    """Return whether config-domain gives the component the cluster's domain on purpose."""
    if not reader.is_enabled(Switch.CLOSE_UNPROTECTED_HOSTS):
        return False
    added = route_labels.build(ref_of(obj))
    if kind_of(obj) != INFERENCE_GRAPH:
        added["component"] = component
    return knative_hosts.is_local_on_request({**labels, **added}, reader=reader)


def reads_parents(reader: Reader) -> bool:
    """Return False where this may predict Knative's controllers, which read only the object."""
    return reader.settings.ingress_classes is not None or "workloads" in reader.settings.write


def has_private_parent(obj: Raw, reader: Reader) -> bool:
    """Return whether a Knative object was generated for a private service, component or graph."""
    if not reads_parents(reader):
        return False
    ref = route_labels.find_owner(obj)
    parent = reader.get_manifest(ref) if ref else None
    if parent is None or not can_withdraw(parent, reader):
        return False
    return is_component_private(parent, labels_of(obj).get("component", ""), reader)


def _is_wholly_private(obj: Raw, key: str, reader: Reader) -> bool:
    """Check one deployment mode's label, or either mode's if the switch is on, and the signs."""
    if reader.is_enabled(Switch.BOTH_VISIBILITY_LABELS) and is_marked_private(obj):
        return True
    is_labeled = get_mapping(obj, "metadata", "labels").get(key) == CLUSTER_LOCAL
    return is_labeled or privacy_signs.find_unenforced_privacy_setting(obj, reader) is not None


def _get_entry_component(obj: Raw) -> str:
    return "transformer" if get_mapping(obj, "spec", "transformer") else "predictor"
