"""Services, gateways and policies for tests of the alias."""

from ingressctl.api.refs import Ref

ALIAS = Ref("", "Service", "team-a", "iris-incluster")
ROUTE = Ref("gateway.networking.k8s.io", "HTTPRoute", "team-a", "iris-incluster")
SIDECARS, AMBIENT = {"istio-injection": "enabled"}, {"istio.io/dataplane-mode": "ambient"}
WAYPOINT = AMBIENT | {"istio.io/use-waypoint": "waypoint"}


def transformer(*args, **fields):
    return {"containers": [{"name": "kserve-container", "image": "t", "args": [*args]}], **fields}


def build(kind, name, namespace, version="v1", **spec):
    metadata = {"name": name, "namespace": namespace}
    return {"apiVersion": version, "kind": kind, "metadata": metadata, "spec": spec}


def network_policy(namespace="team-a", **spec):
    return build(
        "NetworkPolicy", "p", namespace, "networking.k8s.io/v1", **{"podSelector": {}} | spec
    )


def istio_policy(kind="AuthorizationPolicy", namespace="team-a", **spec):
    return build(kind, "p", namespace, "security.istio.io/v1", **spec)


def gateway_service(name="ingressctl-gateway-internal", target=8081, **spec):
    ports = [{"port": 80, "targetPort": target}]
    return build("Service", name, "ingressctl", selector={"app": "gateway"}, ports=ports, **spec)


def api_gateway(**fields):
    listener = {"name": "http", "port": 80, "protocol": "HTTP", **fields}
    spec = {"gatewayClassName": "any", "listeners": [listener]}
    return build("Gateway", "local", "gateways", f"{ROUTE.group}/v1", **spec)


OWN_PODS = [{"from": [{"podSelector": {}}]}]
STRICT = {"mtls": {"mode": "STRICT"}}
ANY_NAMESPACE = {"allowedRoutes": {"namespaces": {"from": "All"}}}
