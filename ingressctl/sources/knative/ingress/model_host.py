"""Add a Knative Service to the model host, through its KIngress or its predicted routes.

A Service that is a component of an InferenceService is no member itself. That member's requests
reach its routes at the local gateway, where the revision and the pod are chosen.
"""

from contextlib import suppress

from ingressctl.api import model_host as api
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.knative import ingresses
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.route_labels import SERVICE_LABEL
from ingressctl.api.refs import Raw, Ref, annotations_of, ref_of
from ingressctl.core.model import ServeModels
from ingressctl.core.passes import tenancy
from ingressctl.core.snapshot import Claim, Reader
from ingressctl.core.source.model_host import Joined, Routes
from ingressctl.extensions.model_host import membership, model_names
from ingressctl.sources.knative.domain_mapping.kingress import UID_LABEL as MAPPING_LABEL


def join(obj: Raw, routes: Routes, reader: Reader) -> Joined:
    """Send the object's models to its public host, or mark its routes as a component's."""
    if _get_service_name(obj):
        return Joined(_mark_component(obj, routes, reader))
    if not api.lists_models(obj) and not membership.has_models(routes):
        return Joined(routes)
    tag_hosts = ingresses.read_tag_hosts(annotations_of(obj))
    tagged = {host for hosts in tag_hosts.values() for host in hosts}
    return membership.join(obj, routes, reader, is_main=lambda _, host: host.name not in tagged)


def list_claims(obj: Raw, reader: Reader, *, is_eligible: bool) -> tuple[Claim, ...]:
    """Claim the object's model names."""
    if _get_service_name(obj):
        return ()
    return model_names.list_claims(obj, reader, is_eligible=is_eligible)


def _get_service_name(obj: Raw) -> str:
    """Return the InferenceService that the object is a component of, or ""."""
    labels = get_mapping(obj.get("metadata"), "labels")
    return "" if MAPPING_LABEL in labels else str(labels.get(SERVICE_LABEL) or "")


def _mark_component(obj: Raw, routes: Routes, reader: Reader) -> Routes:
    if membership.has_models(routes):
        routes = tuple(map(membership.remove_models, routes))
    desired = _find_membership(obj, reader) if routes and tenancy.get_model_host(reader) else None
    if desired is None:
        return routes
    return tuple(
        route.with_groups(
            tuple(
                membership.mark_rules(group, ServeModels(desired.has_affinity, desired.rewrites))
                if not group.has_public_entry
                else group
                for group in route.groups
            )
        )
        for route in routes
    )


def _find_membership(obj: Raw, reader: Reader) -> api.Membership | None:
    name = _get_service_name(obj)
    service = reader.get(Ref(*inferenceservices.KIND, ref_of(obj).namespace, name)) or {}
    with suppress(api.MembershipError):
        return api.parse(api.get_annotations(service))
    return model_names.read_served(service)
