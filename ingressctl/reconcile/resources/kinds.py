"""The table of Kubernetes kinds that ingressctl reads from clusters and manifests.

Objects of other kinds stay in the snapshot but are ignored, and loading them prints a notice.
"""

from collections.abc import Iterable, Mapping
from functools import lru_cache

from ingressctl.api.formats.messages import spelling
from ingressctl.api.kinds import ENVOY_GATEWAY_GROUP, ENVOY_GATEWAY_POLICIES
from ingressctl.core.kinds import INFERENCE_GRAPH, LLM_CONFIG, Resource
from ingressctl.core.kinds import INFERENCE_SERVICE as INFERENCE_SERVICE  # noqa: PLC0414
from ingressctl.core.snapshot import Kind
from ingressctl.extensions.serving import resources as serving
from ingressctl.sources import registry

KSERVE = "serving.kserve.io"

QUOTAS = Resource("", "ResourceQuota", "resourcequotas", ("v1",))
"""Read only to learn whether a rollout has room for another pod."""
LEASES = Resource("coordination.k8s.io", "Lease", "leases", ("v1",))
"""Not in `RESOURCES`: Leases are read only to detect Knative's own controller."""

LLM_CONFIGS = Resource(*LLM_CONFIG, "llminferenceserviceconfigs", ("v1alpha2", "v1alpha1"))
"""Read only to predict the routes of LLMInferenceServices, which the controller never does."""

_ISTIO = ("v1", "v1beta1", "v1alpha3")
_GATEWAY = ("v1", "v1beta1")

MESH_POLICIES = (
    Resource("security.istio.io", "PeerAuthentication", "peerauthentications", _GATEWAY),
    Resource("security.istio.io", "RequestAuthentication", "requestauthentications", _GATEWAY),
    Resource("networking.istio.io", "EnvoyFilter", "envoyfilters", ("v1alpha3",)),
    Resource("extensions.istio.io", "TrafficExtension", "trafficextensions", ("v1alpha1",)),
    Resource("extensions.istio.io", "WasmPlugin", "wasmplugins", ("v1alpha1",)),
    Resource("networking.k8s.io", "NetworkPolicy", "networkpolicies", ("v1",)),
)
"""Kinds that only add findings, so routes are right without permission to read them."""

_ROUTING_RESOURCES = (
    Resource("", "ConfigMap", "configmaps", ("v1",)),
    Resource("", "Namespace", "namespaces", ("v1",), namespaced=False),
    Resource("", "Secret", "secrets", ("v1",)),
    Resource("", "Service", "services", ("v1",)),
    Resource("apps", "Deployment", "deployments", ("v1",)),
    Resource("discovery.k8s.io", "EndpointSlice", "endpointslices", ("v1",)),
    Resource("networking.k8s.io", "Ingress", "ingresses", ("v1",)),
    *registry.RESOURCES,
    LLM_CONFIGS,
    serving.DOMAIN_MAPPING,
    serving.DOMAIN_CLAIM,
    Resource("networking.istio.io", "VirtualService", "virtualservices", _ISTIO),
    Resource("networking.istio.io", "Gateway", "gateways", _ISTIO),
    Resource("networking.istio.io", "DestinationRule", "destinationrules", _ISTIO),
    Resource("networking.istio.io", "ServiceEntry", "serviceentries", _ISTIO),
    Resource("security.istio.io", "AuthorizationPolicy", "authorizationpolicies", _GATEWAY),
    *MESH_POLICIES,
    Resource("gateway.networking.k8s.io", "HTTPRoute", "httproutes", _GATEWAY),
    Resource("gateway.networking.k8s.io", "GRPCRoute", "grpcroutes", ("v1",)),
    Resource("gateway.networking.k8s.io", "Gateway", "gateways", _GATEWAY),
    Resource(
        "gateway.networking.k8s.io",
        "GatewayClass",
        "gatewayclasses",
        _GATEWAY,
        namespaced=False,
    ),
    Resource("gateway.networking.k8s.io", "ReferenceGrant", "referencegrants", ("v1", "v1beta1")),
    Resource("gateway.networking.k8s.io", "ListenerSet", "listenersets", ("v1",)),
    Resource("gateway.networking.x-k8s.io", "XListenerSet", "xlistenersets", ("v1alpha1",)),
    *(
        Resource(ENVOY_GATEWAY_GROUP, kind, f"{kind.lower().removesuffix('y')}ies", ("v1alpha1",))
        for kind in (*ENVOY_GATEWAY_POLICIES, "EnvoyProxy")
    ),
    Resource("inference.networking.k8s.io", "InferencePool", "inferencepools", ("v1",)),
    Resource("inference.networking.x-k8s.io", "InferencePool", "inferencepools", ("v1alpha2",)),
    Resource("networking.k8s.io", "IngressClass", "ingressclasses", ("v1",), namespaced=False),
    Resource("projectcontour.io", "HTTPProxy", "httpproxies", ("v1",)),
    Resource("autoscaling", "HorizontalPodAutoscaler", "horizontalpodautoscalers", ("v2",)),
    Resource("keda.sh", "ScaledObject", "scaledobjects", ("v1alpha1",)),
    Resource("opentelemetry.io", "OpenTelemetryCollector", "opentelemetrycollectors", ("v1beta1",)),
    Resource("route.openshift.io", "Route", "routes", ("v1",)),
    Resource("traefik.io", "IngressRoute", "ingressroutes", ("v1alpha1",)),
    Resource("traefik.io", "Middleware", "middlewares", ("v1alpha1",)),
)
_SERVING_RESOURCES = (
    serving.CONFIGURATION,
    serving.REVISION,
    serving.ROUTE,
    serving.POD_AUTOSCALER,
    serving.METRIC,
    serving.CERTIFICATE,
    serving.ENDPOINTS,
)
SERVING_ONLY = frozenset(resource.identity for resource in _SERVING_RESOURCES)
"""The kinds that affect routing only if ingressctl replaces Knative Serving."""

RESOURCES: tuple[Resource, ...] = tuple(dict.fromkeys((*_ROUTING_RESOURCES, *_SERVING_RESOURCES)))

_registered = {resource.identity: resource for resource in RESOURCES}
BY_IDENTITY: Mapping[Kind, Resource] = _registered


def register(resources: Iterable[Resource]) -> None:
    """Add the kinds of custom providers at startup. A known kind keeps its definition."""
    for resource in resources:
        _registered.setdefault(resource.identity, resource)


def is_namespaced(kind: Kind) -> bool:
    """Return whether a kind is namespaced. Unknown kinds count as cluster-scoped."""
    resource = BY_IDENTITY.get(kind)
    return resource is not None and resource.namespaced


def is_known(kind: Kind) -> bool:
    """Return whether ingressctl reads objects of this kind."""
    return kind in BY_IDENTITY


ROUTELESS: tuple[Kind, ...] = (
    INFERENCE_GRAPH,
    ("serving.kserve.io", "TrainedModel"),
)
"""Kinds that KServe creates routes for but ingressctl may have no source for."""

_IGNORED_KINDS: Mapping[str, str] = {
    "serving.kserve.io": "LocalModelCache LocalModelNamespaceCache LocalModelNode "
    "LocalModelNodeGroup TrainedModel",
    "serving.knative.dev": "",
    "networking.istio.io": "ProxyConfig Sidecar WorkloadEntry WorkloadGroup",
    "gateway.networking.k8s.io": "BackendLBPolicy BackendTLSPolicy BackendTrafficPolicy "
    "TCPRoute TLSRoute UDPRoute XBackendTrafficPolicy XListenerSet XMesh",
}
"""Valid kinds in the routing API groups that ingressctl does not read."""

_FORMER_KSERVE_GROUPS = ("serving.kubeflow.org", "")
"""KFServing's group, and the one that remains if apiVersion has only a version."""

_LEGACY_VERSIONS: Mapping[str, tuple[str, ...]] = {
    "gateway.networking.k8s.io": ("v1alpha2", "v1alpha3"),
}
"""Versions that some clusters still serve in addition to those in `RESOURCES`."""


@lru_cache(maxsize=256)
def suggest_kind(group: str, kind: str) -> str:
    """Return the ``Kind (group)`` that an unknown kind resembles, or ""."""
    if is_known((group, kind)) or kind in _IGNORED_KINDS.get(group, "").split():
        return ""
    if group == "operator.knative.dev":
        closest = spelling.suggest(kind, ("KnativeEventing", "KnativeServing"))
        return f"{closest} ({group})" if closest not in ("", kind) else ""
    if group in _IGNORED_KINDS:
        group_kinds = [item.kind for item in RESOURCES if item.group == group]
        closest = spelling.suggest(kind, group_kinds)
        return f"{closest} ({group})" if closest else ""
    groups = {
        item.group for item in RESOURCES if item.kind == kind and item.group in _IGNORED_KINDS
    }
    # Other products reuse these kind names, so only a misspelled or former group counts.
    is_former = KSERVE in groups and (group in _FORMER_KSERVE_GROUPS or "kserve" in group)
    closest = spelling.suggest(group, groups) or (KSERVE if is_former else "")
    return f"{kind} ({closest})" if closest else ""


@lru_cache(maxsize=256)
def suggest_versions(group: str, kind: str, version: str) -> tuple[str, ...]:
    """Return the served versions if `version` is known to be invalid, else ()."""
    resource = BY_IDENTITY.get((group, kind))
    if resource is None or group not in _IGNORED_KINDS:
        return ()
    is_served = version in resource.versions or version in _LEGACY_VERSIONS.get(group, ())
    return () if is_served else resource.versions
