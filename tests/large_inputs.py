"""Changes whose cost must grow in proportion to their size, for a test and for a benchmark.

Each shape returns the objects of one version, given a size and the version's number.
"""

import json
from functools import partial

from tests.builders import inference_service
from tests.simulator import crowded_namespace

GATEWAY_API = "gateway.networking.k8s.io/v1"
SERVICE_LABEL = "serving.kserve.io/inferenceservice"
PRIVATE = {"networking.kserve.io/visibility": "cluster-local"}
MESH_NAMESPACE = crowded_namespace.build_namespace(labels={"istio-injection": "enabled"})
PATH_TEMPLATE = "/serving/{{ .Namespace }}/{{ .Name }}"


def build(api_version, kind, name, namespace="team", **fields):
    metadata = {"name": name, "namespace": namespace}
    return {"apiVersion": api_version, "kind": kind, "metadata": metadata, **fields}


def build_platform(**settings):
    ingress = {"enableGatewayApi": True, "kserveIngressGateway": "kserve/edge", **settings}
    ingress |= {"ingressGateway": "kserve/edge"}
    data = {"ingress": json.dumps(ingress), "deploy": '{"defaultDeploymentMode": "Standard"}'}
    listener = {"name": "http", "port": 80, "protocol": "HTTP"}
    listener["allowedRoutes"] = {"namespaces": {"from": "All"}}
    spec = {"gatewayClassName": "edge", "listeners": [listener]}
    return [
        build("v1", "ConfigMap", "inferenceservice-config", "kserve", data=data),
        build(GATEWAY_API, "Gateway", "edge", "kserve", spec=spec),
    ]


def build_model(name, version):
    spec = {"predictor": {"containers": [{"name": "kserve-container", "image": f"a:{version}"}]}}
    return inference_service(spec, name=name, namespace="team")


def build_route(name, host, path, version, **conditions):
    match = {"path": {"type": "PathPrefix", "value": path}, **conditions}
    rule = {"matches": [match], "backendRefs": [{"name": name, "port": 80 + version}]}
    parent = {"name": "edge", "namespace": "kserve"}
    spec = {"parentRefs": [parent], "hostnames": [host], "rules": [rule]}
    return build(GATEWAY_API, "HTTPRoute", name, spec=spec)


def build_paths(size, version):
    routes = (build_route(f"r{i}", "api.example.com", f"/r{i:04}", version) for i in range(size))
    return [*build_platform(), build_model("iris", 1), *routes]


def build_headers(size, version):
    headers = ([{"name": "x-tenant", "value": f"t{i}"}] for i in range(size))
    routes = (
        build_route(f"r{i}", "api.example.com", "/v1", version, headers=item)
        for i, item in enumerate(headers)
    )
    return [*build_platform(), build_model("iris", 1), *routes]


def build_wildcards(size, version):
    """Return as many wildcard routes as hosts below them."""
    wildcards = (build_route(f"w{i}", "*.example.com", f"/w{i:04}", version) for i in range(size))
    hosts = (build_route(f"h{i}", f"h{i}.example.com", "/", version) for i in range(size))
    return [*build_platform(), build_model("iris", 1), *wildcards, *hosts]


def build_models(size, version):
    """Return models that share one host on Istio, and move to other paths."""
    template = f"/v{version}{PATH_TEMPLATE}"
    platform = build_platform(pathTemplate=template, provider={"Standard": "istio"})
    return [*platform, *(build_model(f"m{i:04}", version) for i in range(size))]


def build_tags(size, version):
    traffic = [{"latestRevision": True, "percent": 100}]
    traffic += [{"latestRevision": True, "percent": 0, "tag": f"t{i:03}"} for i in range(size)]
    spec = {"template": {"spec": {"containers": [{"image": f"a:{version}"}]}}, "traffic": traffic}
    return [build("serving.knative.dev/v1", "Service", "hello", spec=spec)]


def build_lines(size, version):
    """Return a ConfigMap in which every third line changes, and every other third repeats."""
    text = "".join(f"- name: f{i}\n  type: float\n  mean: {i}.{version}\n" for i in range(size))
    return [build_model("iris", 1), build("v1", "ConfigMap", "features", data={"a.yaml": text})]


def build_network_policy(number, namespace=crowded_namespace.NAMESPACE, **spec):
    name = f"job{number}"
    return crowded_namespace.build_network_policy({"app": name}, name, namespace, **spec)


def build_egress_policy(number):
    rule = {"to": [{"ipBlock": {"cidr": f"10.{number // 256}.{number % 256}.0/24"}}]}
    return build_network_policy(number, "jobs", policyTypes=["Egress"], egress=[rule])


def build_expression_policy(number):
    """Return a policy that selects one model, and admits all pods but those of one job."""

    def select(key, operator, value):
        return {"matchExpressions": [{"key": key, "operator": operator, "values": [value]}]}

    peer = {"namespaceSelector": {}, "podSelector": select("app", "NotIn", f"job{number}")}
    own = select(SERVICE_LABEL, "In", f"m{number}")
    return build_network_policy(number, podSelector=own, ingress=[{"from": [peer]}])


def build_tenant_policy(number):
    peer = {"namespaceSelector": {"matchLabels": {"tenant": f"t{number}"}}}
    return build_network_policy(number, f"t{number}", podSelector={}, egress=[{"to": [peer]}])


def build_istio_policy(kind, number, **spec):
    spec["selector"] = {"matchLabels": {SERVICE_LABEL: f"m{number}"}}
    return build("security.istio.io/v1", kind, f"m{number}", crowded_namespace.NAMESPACE, spec=spec)


POLICIES = {
    "ingress_policies": build_network_policy,
    "egress_policies": build_egress_policy,
    "expression_policies": build_expression_policy,
    "tenant_policies": build_tenant_policy,
    "authorization_policies": partial(build_istio_policy, "AuthorizationPolicy", rules=[{}]),
    "peer_authentications": partial(
        build_istio_policy, "PeerAuthentication", mtls={"mode": "PERMISSIVE"}
    ),
}
"""The builder of each sort of policy, given its number."""


def build_policies(build_policy, size, version):
    """Return models with canaries in a mesh, every other one private, and as many policies."""
    services = [crowded_namespace.build_service(f"m{i}") for i in range(size)]
    services[0] = crowded_namespace.build_service("m0", f"model-{version}")
    for service in services[::2]:
        service["metadata"]["labels"] = PRIVATE
    platform = crowded_namespace.list_manifests(pairs=0, first_model="")
    return [*platform, MESH_NAMESPACE, *services, *map(build_policy, range(size))]


SHAPES = {
    "paths": (build_paths, "check"),
    "headers": (build_headers, "check"),
    "wildcards": (build_wildcards, "check"),
    "models": (build_models, "check"),
    "tags": (build_tags, "preview"),
    "lines": (build_lines, "preview"),
    **{
        shape: (partial(build_policies, build_policy), "check --setup ingressctl")
        for shape, build_policy in POLICIES.items()
    },
}
"""The builder of each shape, and the command that is measured."""


def write(path, objects):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text("".join(f"---\n{json.dumps(obj)}\n" for obj in objects))


def write_change(folder, shape, size):
    """Write both versions of a shape, and return the command that compares them."""
    build_objects, command = SHAPES[shape]
    old, new = folder / f"{shape}-{size}-old.yaml", folder / f"{shape}-{size}-new.yaml"
    write(old, build_objects(size, 1))
    write(new, build_objects(size, 2))
    output = ["-o", "diff"] if command == "preview" else []
    return [*command.split(), "-f", str(new), "--against", str(old), *output]


def write_environments(folder, count, edited, models, edited_models=None):
    """Write two versions of a repository, and return the command that compares them."""
    old, new = folder / "old", folder / f"new-{edited}"
    limit = models if edited_models is None else edited_models
    for root, changed in ((old, 0), (new, edited)):
        for number in range(count):
            objects = build_platform(ingressDomain=f"e{number}.example.com")
            objects += (
                build_model(f"m{i}", 1 + (number < changed and i < limit)) for i in range(models)
            )
            write(root / f"envs/e{number}/all.yaml", objects)
    return ["check", "-f", str(new), "-R", "--against", str(old)]
