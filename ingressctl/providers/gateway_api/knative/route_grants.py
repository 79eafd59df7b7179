"""The ReferenceGrants that the HTTPRoutes of a namespace share."""

from collections.abc import Collection

from ingressctl.api.formats.mappings import list_items
from ingressctl.api.knative import ingresses
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.refs import Raw, Ref, labels_of, ref_of
from ingressctl.core.kinds import HTTP_ROUTE, REFERENCE_GRANT, SERVICE
from ingressctl.core.results.shared_objects import SharedChanges, SharedObject
from ingressctl.core.route_format import parse_service
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import stored_routes
from ingressctl.extensions.second_hop import envoy_hop
from ingressctl.providers.gateway_api import backends
from ingressctl.providers.gateway_api.knative import config
from ingressctl.providers.gateway_api.route_format import HttpRouteFormat

GRANTEE_LABEL = "ingressctl.dev/local-gateway-for"
"""On a grant for a local gateway, the namespace whose HTTPRoutes it admits."""


def is_target(service: Ref, reader: Reader) -> bool:
    """Return whether a Service is a local gateway for which ingressctl writes the grants."""
    return service == config.find_granted_service(reader) or service in list_move_targets(reader)


def list_move_targets(reader: Reader) -> tuple[Ref, ...]:
    """Return the local gateways' Services that get grants while two providers serve Knative mode.

    Only configured Services qualify, because a tenant can influence where its routes lead.
    """
    host = configmaps.find_shared_local_gateway(reader.kserve_config("ingress"))
    granted = config.find_granted_service(reader) if host and _may_write_local(reader) else None
    return (granted, parse_service(host, "")) if granted else ()


def build_for_move(namespace: str, targets: Collection[Ref], reader: Reader) -> SharedChanges:
    """Return the grants for routes that forward to a local gateway of any ingress class."""
    allowed = dict.fromkeys(list_move_targets(reader))
    labels = {GRANTEE_LABEL: namespace}
    grants = (backends.build_grant(namespace, ref, labels) for ref in allowed if ref in targets)
    return SharedChanges(tuple(SharedObject(grant, (GRANTEE_LABEL,)) for grant in grants))


def list_written(namespace: str, reader: Reader) -> list[Raw]:
    """Return the grants that ingressctl wrote for a namespace, and is allowed to delete."""
    hop = envoy_hop.load(reader)
    refs = (ref_of(backends.build_grant(namespace, ref)) for ref in (hop.services if hop else ()))
    grants = [obj for obj in map(reader.get, refs) if obj and envoy_hop.LABEL in labels_of(obj)]
    if _may_write_local(reader):
        grants += reader.list(REFERENCE_GRANT, None, {GRANTEE_LABEL: namespace})
    return grants


def is_used(grant: Raw, namespace: str, reader: Reader) -> bool:
    """Return whether any HTTPRoute of the namespace refers to the grant's Service."""
    names = (str(item.get("name")) for item in list_items(grant.get("spec"), "to"))
    services = {Ref(*SERVICE, ref_of(grant).namespace, name) for name in names}

    def has_reference(route: Raw) -> bool:
        return any(item.service in services for item in HttpRouteFormat().list_backends(route))

    return stored_routes.has_matching(HTTP_ROUTE, namespace, has_reference, reader)


def _may_write_local(reader: Reader) -> bool:
    """Return whether the controller may write the ReferenceGrant for the local Gateway.

    The permission for grants outside the second hop's namespace comes with the ingress class.
    """
    classes = reader.settings.ingress_classes
    return classes is None or ingresses.expand_class("gateway-api") in classes
