"""The API resources of Knative Serving, and the Kubernetes resources that its reconcilers use."""

from ingressctl.core import kinds
from ingressctl.core.kinds import Resource

_SERVING = "serving.knative.dev"
_AUTOSCALING = "autoscaling.internal.knative.dev"
_NETWORKING = "networking.internal.knative.dev"
_V1, _ALPHA = ("v1",), ("v1alpha1",)

KSERVICE = Resource(*kinds.KNATIVE_SERVICE, "services", _V1)
CONFIGURATION = Resource(_SERVING, "Configuration", "configurations", _V1)
REVISION = Resource(_SERVING, "Revision", "revisions", _V1)
ROUTE = Resource(_SERVING, "Route", "routes", _V1)
DOMAIN_MAPPING = Resource(_SERVING, "DomainMapping", "domainmappings", ("v1beta1", "v1alpha1"))

POD_AUTOSCALER = Resource(_AUTOSCALING, "PodAutoscaler", "podautoscalers", _ALPHA)
METRIC = Resource(_AUTOSCALING, "Metric", "metrics", _ALPHA)

KINGRESS = Resource(*kinds.KNATIVE_INGRESS, "ingresses", _ALPHA)
SERVERLESS_SERVICE = Resource(_NETWORKING, "ServerlessService", "serverlessservices", _ALPHA)
CERTIFICATE = Resource(_NETWORKING, "Certificate", "certificates", _ALPHA)
DOMAIN_CLAIM = Resource(
    _NETWORKING, "ClusterDomainClaim", "clusterdomainclaims", _ALPHA, namespaced=False
)

SERVICE = Resource(*kinds.SERVICE, "services", _V1)
POD = Resource(*kinds.POD, "pods", _V1)
ENDPOINTS = Resource("", "Endpoints", "endpoints", _V1)
ENDPOINT_SLICE = Resource("discovery.k8s.io", "EndpointSlice", "endpointslices", _V1)
DEPLOYMENT = Resource("apps", "Deployment", "deployments", _V1)
HPA = Resource("autoscaling", "HorizontalPodAutoscaler", "horizontalpodautoscalers", ("v2",))
