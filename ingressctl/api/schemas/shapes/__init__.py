"""Minimal schemas (shapes) for the fields that ingressctl reads from each kind.

The API server does not validate files, preserved fields or objects stored under old versions. Each
object is therefore checked once, before it enters a snapshot, so that reconcilers can rely on field
types. A mismatch is reported with its field path and the object is excluded. For unknown kinds,
only the metadata is checked.
"""

from __future__ import annotations

from collections.abc import Mapping

import msgspec

from ingressctl.api.kserve.inferenceservices import FieldTypeError
from ingressctl.api.refs import Raw, group_of, ref_of
from ingressctl.api.schemas.shapes import (
    contour,
    envoy_gateway,
    gateway_api,
    istio,
    knative,
    kserve,
    kubernetes,
)
from ingressctl.api.schemas.shapes.kubernetes import ObjectShape

SHAPES: Mapping[tuple[str, str], type[ObjectShape]] = {
    ("", "ConfigMap"): kubernetes.ConfigMap,
    ("", "Endpoints"): kubernetes.Endpoints,
    ("", "Service"): kubernetes.Service,
    ("apps", "Deployment"): kubernetes.Deployment,
    ("autoscaling", "HorizontalPodAutoscaler"): kubernetes.Autoscaler,
    ("autoscaling.internal.knative.dev", "Metric"): knative.KnativeMetric,
    ("autoscaling.internal.knative.dev", "PodAutoscaler"): knative.PodAutoscaler,
    ("discovery.k8s.io", "EndpointSlice"): kubernetes.EndpointSlice,
    **{(envoy_gateway.GROUP, kind): envoy_gateway.Policy for kind in envoy_gateway.POLICIES},
    ("gateway.networking.k8s.io", "Gateway"): gateway_api.Gateway,
    ("gateway.networking.k8s.io", "GatewayClass"): gateway_api.GatewayClass,
    ("gateway.networking.k8s.io", "HTTPRoute"): gateway_api.HTTPRoute,
    ("gateway.networking.k8s.io", "GRPCRoute"): gateway_api.GRPCRoute,
    ("gateway.networking.k8s.io", "ListenerSet"): gateway_api.ListenerSet,
    ("gateway.networking.x-k8s.io", "XListenerSet"): gateway_api.ListenerSet,
    ("gateway.networking.k8s.io", "ReferenceGrant"): gateway_api.ReferenceGrant,
    ("keda.sh", "ScaledObject"): kubernetes.Autoscaler,
    ("networking.internal.knative.dev", "Certificate"): knative.Certificate,
    ("networking.internal.knative.dev", "ClusterDomainClaim"): knative.DomainClaim,
    ("networking.internal.knative.dev", "Ingress"): knative.KIngress,
    ("networking.internal.knative.dev", "ServerlessService"): knative.ServerlessService,
    ("extensions.istio.io", "WasmPlugin"): istio.ProxyExtension,
    ("networking.istio.io", "DestinationRule"): istio.DestinationRule,
    ("networking.istio.io", "EnvoyFilter"): istio.ProxyExtension,
    ("networking.istio.io", "Gateway"): istio.IstioGateway,
    ("networking.istio.io", "VirtualService"): istio.VirtualService,
    ("networking.k8s.io", "Ingress"): kubernetes.Ingress,
    ("projectcontour.io", "HTTPProxy"): contour.HTTPProxy,
    ("security.istio.io", "AuthorizationPolicy"): istio.AuthorizationPolicy,
    ("security.istio.io", "PeerAuthentication"): istio.PeerAuthentication,
    ("security.istio.io", "RequestAuthentication"): istio.ProxyExtension,
    ("serving.knative.dev", "Configuration"): knative.KService,
    ("serving.knative.dev", "DomainMapping"): knative.DomainMapping,
    ("serving.knative.dev", "Revision"): knative.Revision,
    ("serving.knative.dev", "Route"): knative.KService,
    ("serving.knative.dev", "Service"): knative.KService,
    ("serving.kserve.io", "ClusterServingRuntime"): kserve.ServingRuntime,
    ("serving.kserve.io", "ClusterStorageContainer"): kserve.StorageContainer,
    ("serving.kserve.io", "InferenceGraph"): kserve.InferenceGraph,
    ("serving.kserve.io", "InferenceService"): kserve.InferenceService,
    ("serving.kserve.io", "ServingRuntime"): kserve.ServingRuntime,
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
        text, _, path = str(error).partition(" - at `$.")
        field_path = path.rstrip("`") or "metadata"
        ref = ref_of(obj) if isinstance(obj.get("metadata"), Mapping) else None
        return FieldTypeError(ref or ref_of({**obj, "metadata": {}}), field_path, text)
    return None
