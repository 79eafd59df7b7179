"""The names and labels that KServe gives to the objects of an LLMInferenceService."""

from ingressctl.api.annotations import keys
from ingressctl.api.knative.names import build_child_name
from ingressctl.api.refs import Raw, Ref, annotations_of
from ingressctl.core.kinds import HTTP_ROUTE, INFERENCE_POOL, SERVICE

PORT = 8000
MODEL_ROUTING = "serving.kserve.io/model-based-routing-enabled"
ROUTING_ONLY = "serving.kserve.io/model-based-routing-only"


def get_route(service: Ref) -> Ref:
    """Return the HTTPRoute that KServe manages for a service."""
    return Ref(*HTTP_ROUTE, service.namespace, build_child_name(service.name, "-kserve-route"))


def get_pool(service: Ref) -> Ref:
    """Return the InferencePool that KServe manages for a service."""
    name = build_child_name(service.name, "-inference-pool")
    return Ref(*INFERENCE_POOL, service.namespace, name)


def get_workload_service(service: Ref) -> Ref:
    """Return the Service that selects the model servers."""
    return Ref(*SERVICE, service.namespace, build_child_name(service.name, "-kserve-workload-svc"))


def get_own_path(service: Ref) -> str:
    """Return the path prefix that only this service has, even in a traffic group."""
    return f"/{service.namespace}/{service.name}"


def qualify_model(namespace: str, model: str) -> str:
    """Return the name by which a shared Gateway knows a model or adapter."""
    return f"publishers/{namespace}/models/{model}"


def build_labels(service: Ref, component: str = "") -> dict[str, str]:
    """Return the labels of a component such as ``router``, or those that all components share."""
    labels = {
        "app.kubernetes.io/name": service.name,
        "app.kubernetes.io/part-of": "llminferenceservice",
    }
    own = {"app.kubernetes.io/component": f"llminferenceservice-{component}"} if component else {}
    return own | labels


def build_workload_selector(service: Ref) -> dict[str, str]:
    """Return the labels that select the model servers."""
    return build_labels(service) | {"kserve.io/component": "workload"}


def has_own_annotations(obj: Raw) -> bool:
    """Return whether a service asks anything of ingressctl."""
    return any(key.startswith(keys.PREFIX) for key in annotations_of(obj))
