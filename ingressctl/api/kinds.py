"""The group and kind of well-known objects. The layers above import them from `core.kinds`."""

CONFIG_MAP = ("", "ConfigMap")
NAMESPACE = ("", "Namespace")
POD = ("", "Pod")
RESOURCE_QUOTA = ("", "ResourceQuota")
SECRET = ("", "Secret")
SERVICE = ("", "Service")
DEPLOYMENT = ("apps", "Deployment")
REPLICA_SET = ("apps", "ReplicaSet")
HPA = ("autoscaling", "HorizontalPodAutoscaler")
ENDPOINT_SLICE = ("discovery.k8s.io", "EndpointSlice")
INGRESS = ("networking.k8s.io", "Ingress")
INGRESS_CLASS = ("networking.k8s.io", "IngressClass")
NETWORK_POLICY = ("networking.k8s.io", "NetworkPolicy")

GATEWAY = ("gateway.networking.k8s.io", "Gateway")
GATEWAY_CLASS = ("gateway.networking.k8s.io", "GatewayClass")
GRPC_ROUTE = ("gateway.networking.k8s.io", "GRPCRoute")
HTTP_ROUTE = ("gateway.networking.k8s.io", "HTTPRoute")
LISTENER_SET = ("gateway.networking.k8s.io", "ListenerSet")
REFERENCE_GRANT = ("gateway.networking.k8s.io", "ReferenceGrant")
X_LISTENER_SET = ("gateway.networking.x-k8s.io", "XListenerSet")

INFERENCE_POOL = ("inference.networking.k8s.io", "InferencePool")
LEGACY_INFERENCE_POOL = ("inference.networking.x-k8s.io", "InferencePool")
POOLS = (INFERENCE_POOL, LEGACY_INFERENCE_POOL)

ENVOY_GATEWAY_GROUP = "gateway.envoyproxy.io"
ENVOY_GATEWAY_POLICIES = (
    "SecurityPolicy",
    "BackendTrafficPolicy",
    "ClientTrafficPolicy",
    "EnvoyExtensionPolicy",
    "EnvoyPatchPolicy",
)

AUTHORIZATION_POLICY = ("security.istio.io", "AuthorizationPolicy")
DESTINATION_RULE = ("networking.istio.io", "DestinationRule")
ENVOY_FILTER = ("networking.istio.io", "EnvoyFilter")
ISTIO_GATEWAY = ("networking.istio.io", "Gateway")
PEER_AUTHENTICATION = ("security.istio.io", "PeerAuthentication")
REQUEST_AUTHENTICATION = ("security.istio.io", "RequestAuthentication")
VIRTUAL_SERVICE = ("networking.istio.io", "VirtualService")
TRAFFIC_EXTENSION = ("extensions.istio.io", "TrafficExtension")
WASM_PLUGIN = ("extensions.istio.io", "WasmPlugin")

CLUSTER_DOMAIN_CLAIM = ("networking.internal.knative.dev", "ClusterDomainClaim")
DOMAIN_MAPPING = ("serving.knative.dev", "DomainMapping")
KNATIVE_CONFIGURATION = ("serving.knative.dev", "Configuration")
KNATIVE_INGRESS = ("networking.internal.knative.dev", "Ingress")
KNATIVE_REVISION = ("serving.knative.dev", "Revision")
KNATIVE_ROUTE = ("serving.knative.dev", "Route")
KNATIVE_SERVICE = ("serving.knative.dev", "Service")
KNATIVE_SERVING = ("operator.knative.dev", "KnativeServing")
CERT_MANAGER_CERTIFICATE = ("cert-manager.io", "Certificate")

CLUSTER_SERVING_RUNTIME = ("serving.kserve.io", "ClusterServingRuntime")
CLUSTER_STORAGE_CONTAINER = ("serving.kserve.io", "ClusterStorageContainer")
INFERENCE_GRAPH = ("serving.kserve.io", "InferenceGraph")
INFERENCE_SERVICE = ("serving.kserve.io", "InferenceService")
LLM_CONFIG = ("serving.kserve.io", "LLMInferenceServiceConfig")
LLM_INFERENCE_SERVICE = ("serving.kserve.io", "LLMInferenceService")
SERVING_RUNTIME = ("serving.kserve.io", "ServingRuntime")

ARGO_APPLICATION = ("argoproj.io", "Application")
ARGO_APPLICATION_SET = ("argoproj.io", "ApplicationSet")
COLLECTOR = ("opentelemetry.io", "OpenTelemetryCollector")
FLUX_HELM_RELEASE = ("helm.toolkit.fluxcd.io", "HelmRelease")
FLUX_KUSTOMIZATION = ("kustomize.toolkit.fluxcd.io", "Kustomization")
HTTP_PROXY = ("projectcontour.io", "HTTPProxy")
K3S_HELM_CHART = ("helm.cattle.io", "HelmChart")
OPENSHIFT_ROUTE = ("route.openshift.io", "Route")
SCALED_OBJECT = ("keda.sh", "ScaledObject")
