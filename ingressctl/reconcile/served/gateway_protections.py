"""Give a service that a SecurityPolicy protects no new route of another provider.

This is the counterpart of `ingress_protections` for a move away from Envoy Gateway. The service
keeps its HTTPRoutes until it has keys or a protective Ingress annotation, or its owner waives the
policy. A route that already exists stays.

A tenant can waive a policy in another namespace only if its tenant policy allows that annotation. A
controller that is limited to some namespaces sees only the policies in those.
"""

from ingressctl.api.annotations import keys
from ingressctl.api.annotations.registry import KSERVE
from ingressctl.api.kserve import route_labels
from ingressctl.api.refs import Raw, Ref, annotations_of, kind_of, labels_of, ref_of
from ingressctl.core.kinds import HTTP_ROUTE
from ingressctl.core.model import GatewayRef
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import stored_routes
from ingressctl.providers.gateway_api import emit
from ingressctl.providers.gateway_api.envoy_gateway import policies
from ingressctl.reconcile.served import ingress_protections
from ingressctl.reconcile.served.state import Served

PROVIDER = "gateway_api"


def restrict(served: Served, reader: Reader) -> Served:
    """Withhold the routes of a gateway that would not enforce the owner's SecurityPolicy."""
    is_other_provider = PROVIDER in reader.providers and served.outcome.provider != PROVIDER
    if not (is_other_provider and reader.snapshot.has_any(policies.SECURITY)):
        return served
    if kind_of(served.obj) not in KSERVE or served.is_protected or not served.is_exposed:
        return served
    exposed = stored_routes.list_exposed(served.obj, reader)
    is_open_already = any(kind_of(route) != HTTP_ROUTE for route in exposed)
    if is_open_already or not ingress_protections.can_withhold(served.obj, reader):
        return served
    routes = exposed or _predict_routes(served, reader)
    found = {
        ref_of(policy)
        for route in routes
        for policy in policies.list_access_controls(route, reader)
    }
    names = sorted(str(ref) for ref in found if not _is_waived(ref, served.obj, reader))
    if not names or ingress_protections.is_protected_by_ingress(served, reader):
        return served
    return ingress_protections.withhold(
        served, names, keys.WAIVE_GATEWAY_PROTECTION, stays_with=PROVIDER if exposed else ""
    )


def _predict_routes(served: Served, reader: Reader) -> list[Raw]:
    """Return the outline of the HTTPRoute that a new owner gets from its primary provider."""
    obj, source, ref = served.obj, served.source, ref_of(served.obj)
    if not (source and source.hosts.list_gateways and source.admission.find_implementations):
        return []
    if source.admission.find_implementations(obj, reader).provider != PROVIDER:
        return []
    parents = [
        emit.build_parent_ref(GatewayRef("gateway", name))
        for provider, name in source.hosts.list_gateways(obj, reader)
        if provider == PROVIDER
    ]
    labels = {**labels_of(obj), **route_labels.build(ref)}
    metadata = {"name": ref.name, "namespace": ref.namespace, "labels": labels}
    kind = {"apiVersion": f"{HTTP_ROUTE[0]}/v1", "kind": HTTP_ROUTE[1]}
    return [{**kind, "metadata": metadata, "spec": {"parentRefs": parents}}]


def _is_waived(policy: Ref, obj: Raw, reader: Reader) -> bool:
    """Return whether a service waives the protection of a SecurityPolicy.

    A tenant can waive a policy of another namespace only if it may set the annotation.
    """
    annotations = dict(annotations_of(obj))
    if policy.namespace != ref_of(obj).namespace:
        annotations = ingress_protections.filter_by_tenant(obj, annotations, reader)
    return annotations.get(keys.WAIVE_GATEWAY_PROTECTION, "").lower() == "true"
