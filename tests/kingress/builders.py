"""KIngresses and the objects around them."""

from ingressctl.api.knative import ingresses
from ingressctl.core.status import conditions

NAMESPACE = "team-a"
GATEWAY_NAMESPACE = "istio-system"
GATEWAY_SERVICES = {
    "knative-ingress-gateway": "istio-ingressgateway",
    "knative-local-gateway": "knative-local-gateway",
}


def build(api_version, kind, name, namespace=NAMESPACE, *, meta=None, **fields):
    metadata = {"name": name, "namespace": namespace, **(meta or {})}
    return {"apiVersion": api_version, "kind": kind, "metadata": metadata, **fields}


def split(service="web-1", percent=100, **fields):
    backend = {"serviceName": service, "serviceNamespace": NAMESPACE, "servicePort": 80}
    return {**backend, "percent": percent, **fields}


def rule(*hosts, visibility="ExternalIP", splits=None, **path):
    paths = [{"splits": splits or [split()], **path}]
    return {"hosts": list(hosts), "visibility": visibility, "http": {"paths": paths}}


def local_rule(name="web", **options):
    return rule(f"{name}.{NAMESPACE}.svc.cluster.local", visibility="ClusterLocal", **options)


def kingress(name="web", *rules, ingress_class="istio", meta=None, **spec):
    annotations = {ingresses.CLASS_ANNOTATION: ingresses.expand_class(ingress_class)}
    rules = rules or (local_rule(name), rule(f"{name}.example.com"))
    return build(
        ingresses.API_VERSION,
        "Ingress",
        name,
        meta={"annotations": annotations, **(meta or {})},
        spec={"rules": list(rules), **spec},
    )


def tls(*hosts, secret="web-tls"):
    return [{"hosts": list(hosts), "secretName": secret, "secretNamespace": NAMESPACE}]


def service(name="web-1", namespace=NAMESPACE, **spec):
    ports = [{"name": "http", "port": 80}]
    return build("v1", "Service", name, namespace, spec={"ports": ports, **spec})


def istio_gateways():
    """Return Knative's default Istio Gateways and their Services."""
    selector = {"istio": "ingressgateway"}
    server = {"hosts": ["*"], "port": {"name": "http", "number": 80, "protocol": "HTTP"}}
    spec = {"selector": selector, "servers": [server]}
    return [
        item
        for gateway, name in GATEWAY_SERVICES.items()
        for item in (
            build("networking.istio.io/v1", "Gateway", gateway, "knative-serving", spec=spec),
            service(name, GATEWAY_NAMESPACE, selector=selector),
        )
    ]


def gateway_endpoints(pod, port, *, ready=True):
    """Return the EndpointSlices that put one pod on a loopback port behind both gateways."""
    endpoint = {
        "addresses": ["127.0.0.1"],
        "conditions": {"ready": ready},
        "targetRef": {"kind": "Pod", "name": pod},
    }
    return [
        build(
            "discovery.k8s.io/v1",
            "EndpointSlice",
            f"{name}-{pod}",
            GATEWAY_NAMESPACE,
            meta={"labels": {"kubernetes.io/service-name": name}},
            addressType="IPv4",
            endpoints=[endpoint],
            ports=[{"name": "http", "port": port}],
        )
        for name in GATEWAY_SERVICES.values()
    ]


def get_ready(obj):
    """Return the status, reason and message of the Ready condition."""
    ready = conditions.get_condition((obj or {}).get("status") or {}, "Ready")
    return tuple(ready.get(key, "") for key in ("status", "reason", "message"))
