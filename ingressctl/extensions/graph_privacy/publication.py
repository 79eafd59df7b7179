"""Decide whether a graph may be public, given what it reaches.

It may if everything that it reaches is public, or if its owner says so, with the label `exposed` or
with credentials for the graph itself. A host that was already served when ingressctl first saw the
graph may be intended, so it waits for that decision. Any further restriction closes it at once.
A step that the controller cannot judge opens no host, and closes none unless the step is new.
"""

from typing import NamedTuple

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.formats.network import urls
from ingressctl.api.knative import ingresses, keys
from ingressctl.api.kserve import route_labels
from ingressctl.api.refs import Raw, Ref, controller_ref, labels_of, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core import naming
from ingressctl.core.access import policy
from ingressctl.core.kinds import INFERENCE_GRAPH, KNATIVE_SERVICE
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import cluster_local, privacy_signs
from ingressctl.core.status import conditions, route_status, stored_routes
from ingressctl.extensions.graph_privacy import record, restrictions
from ingressctl.extensions.graph_privacy.record import StepRecord
from ingressctl.extensions.graph_privacy.restrictions import (
    INTERNAL,
    PRIVATE,
    PROTECTED,
    UNKNOWN,
    Restriction,
)


class Verdict(NamedTuple):
    """Both fields are empty if the graph is public without harm, or private anyway."""

    obstacle: Restriction | None = None
    """The first restriction for whose sake the graph may have no public host."""
    tolerated: tuple[Restriction, ...] = ()
    """The restrictions that its host bypasses until its owner decides."""


def decide(graph: Raw, reader: Reader) -> Verdict:
    """Return whether the graph's steps keep it from being public."""
    if not reader.is_enabled(Switch.CLOSE_UNPROTECTED_HOSTS) or is_decided(graph, reader):
        return Verdict()
    reached = restrictions.find_by_call(graph, reader).values()
    found = tuple(dict.fromkeys(item for items in reached for item in items))
    if not found:
        return Verdict()
    stored = record.read(graph)
    is_published = _was_published(graph, reader)
    new = [item for item in found if not _is_tolerated(item, stored, is_published=is_published)]
    return Verdict(obstacle=new[0]) if new else Verdict(tolerated=found)


def _is_tolerated(item: Restriction, stored: StepRecord | None, *, is_published: bool) -> bool:
    if stored is None:
        return is_published
    # Release 0.13 knew two causes, so the others are as new to its records as to a takeover.
    is_new_cause = not stored.digest and item.cause not in (PRIVATE, PROTECTED)
    if item.keeps_host or is_new_cause:
        return is_published or item.key in stored.tolerated
    return item.key in stored.tolerated and item.cause not in (UNKNOWN, INTERNAL)


def is_decided(graph: Raw, reader: Reader) -> bool:
    """Return whether the graph's own settings decide who may call it."""
    if cluster_local.is_marked_exposed(graph) or cluster_local.is_marked_private(graph):
        return True
    return policy.requires_credentials(graph) or restrictions.has_local_domain(graph, reader)


def has_private_parent(obj: Raw, reader: Reader) -> bool:
    """Return whether the object belongs to a private service or graph.

    Unlike `cluster_local.has_private_parent`, this includes a graph that is private because of its
    steps.
    """
    if cluster_local.has_private_parent(obj, reader):
        return True
    graph = _find_graph(obj, reader) if cluster_local.reads_parents(reader) else None
    if graph is None or not cluster_local.can_withdraw(graph, reader):
        return False
    is_private = cluster_local.is_component_private(graph, "", reader)
    return is_private or decide(graph, reader).obstacle is not None


def _find_graph(obj: Raw, reader: Reader) -> Raw | None:
    """Return the InferenceGraph that an object belongs to, if any.

    KServe does not label a router's Knative Service, so only its owner shows the graph.
    """
    owner = route_labels.find_owner(obj)
    if owner is None:
        name = labels_of(obj).get(keys.SERVICE, "")
        service = (
            reader.get_manifest(Ref(*KNATIVE_SERVICE, ref_of(obj).namespace, name)) if name else obj
        )
        owner = controller_ref(service) if service else None
    return reader.get(owner) if owner and owner.group_kind == INFERENCE_GRAPH else None


def _was_published(graph: Raw, reader: Reader) -> bool:
    """Return whether a graph is served at a public host now."""
    status = get_mapping(route_status.decode(graph), "status")
    controller, is_own_status = (
        reader.settings.controller,
        conditions.get_status(status, "GraphValid"),
    )
    if not (is_own_status or controller.shares_status or "workloads" in reader.settings.write):
        return False  # it would never get a record, and so would tolerate everything
    if stored_routes.is_exposed(graph, reader):
        return True
    host = urls.get_host(get_text(status, "url"))
    has_public_url = bool(host) and not naming.is_in_cluster(host, reader.settings.cluster_domain)
    if not privacy_signs.is_in_knative_mode(graph, reader):
        return has_public_url and bool(is_own_status)  # KServe reports a URL that has no route
    ref = ref_of(graph)
    ingress = reader.get(Ref(*ingresses.KIND, ref.namespace, ref.name))
    return has_public_url or (ingress is not None and stored_routes.is_exposed(ingress, reader))
