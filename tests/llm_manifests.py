"""Build LLMInferenceServices, and InferencePools with everything around them."""

from datetime import UTC, datetime

from ingressctl.api.kinds import INFERENCE_POOL, LEGACY_INFERENCE_POOL
from ingressctl.api.refs import owner_of, ref_of
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.simulate import engine

GATEWAY_API = "gateway.networking.k8s.io/v1"
ISTIO = "istio.io/gateway-controller"
ENVOY_GATEWAY = "gateway.envoyproxy.io/gatewayclass-controller"


def build(api_version, kind, name, spec, namespace="lab", **metadata):
    metadata = {"name": name, **({"namespace": namespace} if namespace else {}), **metadata}
    return {"apiVersion": api_version, "kind": kind, "metadata": metadata, "spec": spec}


def gateway_class(controller=ISTIO, name="istio"):
    return build(GATEWAY_API, "GatewayClass", name, {"controllerName": controller}, "")


def gateway(name="kserve-ingress-gateway", namespace="kserve", listener=None, **metadata):
    listener = {
        "name": "http",
        "port": 80,
        "protocol": "HTTP",
        "allowedRoutes": {"namespaces": {"from": "All"}},
        **(listener or {}),
    }
    spec = {"gatewayClassName": "istio", "listeners": [listener]}
    return build(GATEWAY_API, "Gateway", name, spec, namespace, **metadata)


def llm_service(name="chat", model="tiny", *, adapters=(), router=None, annotations=None, **spec):
    lora = [{"name": item, "uri": f"hf://example/{item}"} for item in adapters]
    spec = {
        "model": {"name": model, "uri": "hf://example/tiny"}
        | ({"lora": {"adapters": lora}} if lora else {}),
        "router": {"route": {}, "scheduler": {}} if router is None else router,
        **spec,
    }
    version, metadata = "serving.kserve.io/v1alpha2", {"annotations": annotations or {}}
    return build(version, "LLMInferenceService", name, spec, **metadata)


def llm_config(name, **spec):
    return build("serving.kserve.io/v1alpha2", "LLMInferenceServiceConfig", name, spec)


def deployment(name, port, *, args=(), image="registry.example.com/server:1", **spec):
    container = {"name": "main", "image": image, "args": list(args)}
    template = {
        "metadata": {"labels": {"app": name}},
        "spec": {"containers": [container | {"ports": [{"containerPort": port}]}]},
    }
    spec = {"selector": {"matchLabels": {"app": name}}, "template": template, **spec}
    return build("apps/v1", "Deployment", name, spec)


def service(name, port, **spec):
    spec = {"selector": {"app": name}, "ports": [{"name": "grpc", "port": port}], **spec}
    return build("v1", "Service", name, spec)


def pool(name="chat", *, app="", port=8000, **picker):
    spec = {
        "selector": {"matchLabels": {"app": app or name}},
        "targetPorts": [{"number": port}],
        "endpointPickerRef": {"name": f"{name}-epp", "port": {"number": 9002}}
        | {key.removeprefix("picker_"): value for key, value in picker.items()},
    }
    return build(f"{INFERENCE_POOL[0]}/v1", "InferencePool", name, spec)


def to_pool(name="chat", weight=1):
    return {"group": INFERENCE_POOL[0], "kind": "InferencePool", "name": name, "weight": weight}


def route(name="chat", *backends, parent="kserve/kserve-ingress-gateway", **rule):
    """Return a route for the path /NAME, by default to the pool of the same name."""
    namespace, _, gateway_name = parent.partition("/")
    rewrite = {"path": {"type": "ReplacePrefixMatch", "replacePrefixMatch": "/"}}
    rule = {
        "matches": [{"path": {"type": "PathPrefix", "value": f"/{name}"}}],
        "filters": [{"type": "URLRewrite", "urlRewrite": rewrite}],
        "backendRefs": list(backends or (to_pool(name),)),
        **{key.removeprefix("rule_"): value for key, value in rule.items()},
    }
    spec = {"parentRefs": [{"name": gateway_name, "namespace": namespace}], "rules": [rule]}
    return build(GATEWAY_API, "HTTPRoute", name, spec)


def destination_rule(name="chat-epp", namespace="lab", *, tls=None, **spec):
    policy = {"tls": tls or {"mode": "SIMPLE", "insecureSkipVerify": True}}
    spec = {"host": f"{name}.lab.svc.cluster.local", "trafficPolicy": policy, **spec}
    return build("networking.istio.io/v1", "DestinationRule", name, spec, namespace)


def private_gateway(**listener):
    """Return the Gateway lab/inner, for which Istio creates a ClusterIP Service."""
    annotations = {"networking.istio.io/service-type": "ClusterIP"}
    return gateway("inner", "lab", listener, annotations=annotations)


def member(name="chat", model="tiny", *, route=None, adapters=(), gateway="inner", **annotations):
    """Return a service at the model host. `api_keys` stands for ingressctl.dev/api-keys."""
    router = {"route": route or {}, "scheduler": {}, "gateway": {"refs": [{"name": gateway}]}}
    annotations = {
        f"ingressctl.dev/{key.replace('_', '-')}": text
        for key, text in {"models": model, **annotations}.items()
        if text
    }
    return llm_service(name, model, adapters=adapters, router=router, annotations=annotations)


def keys(name="keys", key="the-key-of-alice-0123456789"):
    metadata = {"name": name, "namespace": "lab"}
    return {
        "apiVersion": "v1",
        "kind": "Secret",
        "metadata": metadata,
        "stringData": {"alice": key},
    }


def predict_children(obj, *others):
    """Return what KServe writes for a stored service, for tests that run without KServe."""
    start = Snapshot.of([obj, *others])
    result = engine.run(start, Settings(), now=datetime.now(UTC)).snapshot
    owned = result.owned(owner_of(obj))
    return [obj for obj in owned if ref_of(obj).group_kind != LEGACY_INFERENCE_POOL]
