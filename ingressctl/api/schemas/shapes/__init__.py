"""Minimal schemas (shapes) for the fields that ingressctl reads from each kind.

The API server does not validate files, preserved fields or objects stored under old versions. Each
object is therefore checked once, before it enters a snapshot, so that reconcilers can rely on field
types. A mismatch is reported with its field path and the object is excluded. For unknown kinds,
only the metadata is checked.
"""

from collections.abc import Mapping

import msgspec

from ingressctl.api import kinds
from ingressctl.api.formats.messages import msgspec_errors
from ingressctl.api.kserve.inferenceservices import FieldTypeError
from ingressctl.api.refs import Raw, group_of, ref_of
from ingressctl.api.schemas.shapes import (
    contour,
    envoy_gateway,
    gateway_api,
    inference_pools,
    istio,
    knative,
    kserve,
    kubernetes,
)
from ingressctl.api.schemas.shapes.kubernetes import ObjectShape

SHAPES: Mapping[tuple[str, str], type[ObjectShape]] = {
    kinds.CONFIG_MAP: kubernetes.ConfigMap,
    ("", "Endpoints"): kubernetes.Endpoints,
    kinds.SERVICE: kubernetes.Service,
    kinds.DEPLOYMENT: kubernetes.Deployment,
    kinds.HPA: kubernetes.Autoscaler,
    ("autoscaling.internal.knative.dev", "Metric"): knative.KnativeMetric,
    ("autoscaling.internal.knative.dev", "PodAutoscaler"): knative.PodAutoscaler,
    kinds.ENDPOINT_SLICE: kubernetes.EndpointSlice,
    **{
        (kinds.ENVOY_GATEWAY_GROUP, kind): envoy_gateway.Policy
        for kind in kinds.ENVOY_GATEWAY_POLICIES
    },
    kinds.GATEWAY: gateway_api.Gateway,
    kinds.GATEWAY_CLASS: gateway_api.GatewayClass,
    kinds.HTTP_ROUTE: gateway_api.HTTPRoute,
    kinds.GRPC_ROUTE: gateway_api.GRPCRoute,
    kinds.LISTENER_SET: gateway_api.ListenerSet,
    kinds.X_LISTENER_SET: gateway_api.ListenerSet,
    kinds.REFERENCE_GRANT: gateway_api.ReferenceGrant,
    kinds.INFERENCE_POOL: inference_pools.Pool,
    kinds.LEGACY_INFERENCE_POOL: inference_pools.LegacyPool,
    kinds.SCALED_OBJECT: kubernetes.Autoscaler,
    ("networking.internal.knative.dev", "Certificate"): knative.Certificate,
    kinds.CLUSTER_DOMAIN_CLAIM: knative.DomainClaim,
    kinds.KNATIVE_INGRESS: knative.KIngress,
    ("networking.internal.knative.dev", "ServerlessService"): knative.ServerlessService,
    kinds.TRAFFIC_EXTENSION: istio.ProxyExtension,
    kinds.WASM_PLUGIN: istio.ProxyExtension,
    kinds.DESTINATION_RULE: istio.DestinationRule,
    kinds.ENVOY_FILTER: istio.ProxyExtension,
    kinds.ISTIO_GATEWAY: istio.IstioGateway,
    kinds.VIRTUAL_SERVICE: istio.VirtualService,
    kinds.INGRESS: kubernetes.Ingress,
    kinds.HTTP_PROXY: contour.HTTPProxy,
    kinds.AUTHORIZATION_POLICY: istio.AuthorizationPolicy,
    kinds.PEER_AUTHENTICATION: istio.PeerAuthentication,
    kinds.REQUEST_AUTHENTICATION: istio.ProxyExtension,
    kinds.KNATIVE_CONFIGURATION: knative.KService,
    kinds.DOMAIN_MAPPING: knative.DomainMapping,
    kinds.KNATIVE_REVISION: knative.Revision,
    kinds.KNATIVE_ROUTE: knative.KService,
    kinds.KNATIVE_SERVICE: knative.KService,
    kinds.CLUSTER_SERVING_RUNTIME: kserve.ServingRuntime,
    kinds.CLUSTER_STORAGE_CONTAINER: kserve.StorageContainer,
    kinds.INFERENCE_GRAPH: kserve.InferenceGraph,
    kinds.INFERENCE_SERVICE: kserve.InferenceService,
    kinds.SERVING_RUNTIME: kserve.ServingRuntime,
}


def get_shape(kind: tuple[str, str]) -> type[msgspec.Struct]:
    """Return the shape for a (group, kind), or a metadata-only shape if it is unknown."""
    return SHAPES.get(kind, ObjectShape)


def find_type_error(obj: Raw) -> FieldTypeError | None:
    """Return an error for the first field of the wrong type, or None."""
    kind = (group_of(str(obj.get("apiVersion") or "")), str(obj.get("kind") or ""))
    try:
        msgspec.convert(obj, get_shape(kind))
    except msgspec.ValidationError as error:
        path, text = msgspec_errors.split(error)
        field_path = path or "metadata"
        ref = ref_of(obj) if isinstance(obj.get("metadata"), Mapping) else None
        return FieldTypeError(ref or ref_of({**obj, "metadata": {}}), field_path, text)
    return None
