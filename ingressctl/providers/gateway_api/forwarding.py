"""The ReferenceGrants that let HTTPRoutes forward to the second hop."""

from collections.abc import Collection

from ingressctl.api.refs import Ref
from ingressctl.core.results.shared_objects import SharedChanges
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.second_hop import envoy_hop
from ingressctl.providers.gateway_api import backends


def is_target(service: Ref, reader: Reader) -> bool:
    """Return whether `build_grants` covers a Service."""
    return envoy_hop.is_hop(service, reader)


def build_grants(
    namespace: str, targets: Collection[Ref], reader: Reader, *, allows_local: bool = False
) -> SharedChanges:
    """Return a grant for each of the hop's Services among the targets of a namespace's routes.

    The public listener serves only what anyone may request. A grant for the other one can publish
    cluster-local hosts, so it needs `allows_local`, the consent to grants for the local Gateway.
    """
    hop = envoy_hop.load(reader)
    if hop is None or namespace == hop.public.namespace:
        return SharedChanges()
    used = (
        service
        for service in (hop.services if allows_local else (hop.public,))
        if service in targets
    )
    grants = (backends.build_grant(namespace, service) for service in used)
    return SharedChanges(envoy_hop.share_all(grants, "grant", hop, reader))
