"""Generate random clusters for differential tests of providers, explain and Envoy.

`generate(seed)` is fast and deterministic. It produces configuration, gateways, InferenceServices
in both modes with their workloads, and requests that match a route, nearly match or miss.
"""

import json
import random
from dataclasses import dataclass, field
from typing import Any

from ingressctl.api.refs import Raw
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.table import Request

NAMES = ("iris", "iris-2", "income", "a-predictor", "x", "iris-explainer-x")
NAMESPACES = ("team-a", "team-b")
DOMAIN = "example.com"
EXTRA = "models.example.org"
GATEWAY = "knative-serving/knative-ingress-gateway"
LOCAL_GATEWAY = "knative-serving/knative-local-gateway"
KSERVE_GATEWAY = "kserve/kserve-ingress-gateway"
LOCAL_SERVICE = "knative-local-gateway.istio-system.svc.cluster.local"
CLASS = "nginx"
VARIANT_SELECTORS: tuple[dict[str, str], ...] = (
    *({},) * 4,
    *({"knative-serving-tag": tag} for tag in ("stable", "v2", "v3", "latest", "prev")),
    {"cookie": "a=b; variant=v2"},
    {"cookie": "variant=stable", "knative-serving-tag": "v3"},
)


@dataclass
class GeneratedCluster:
    """Generated objects and request inputs. `public` lists the external hosts."""

    seed: int
    objects: list[Raw] = field(default_factory=list)
    public: list[str] = field(default_factory=list)
    local: list[str] = field(default_factory=list)
    paths: list[str] = field(default_factory=list)
    likely: list[tuple[str, str]] = field(default_factory=list)
    """(host, path) pairs that are likely to match a route."""

    @property
    def snapshot(self) -> Snapshot:
        return Snapshot.of(self.objects)

    def requests(self, count: int) -> list[Request]:
        """Generate `count` external requests, with no gateway set."""
        rng = random.Random(f"requests of {self.seed}")
        return [self._request(rng, self.public) for _ in range(count)]

    def local_requests(self, count: int) -> list[Request]:
        """Generate `count` requests from inside the cluster."""
        rng = random.Random(f"local requests of {self.seed}")
        return [self._request(rng, self.local) for _ in range(count)] if self.local else []

    def _request(self, rng: random.Random, hosts: list[str]) -> Request:
        host, path = rng.choice(hosts), rng.choice(self.paths)
        if self.likely and hosts is self.public and rng.random() < 0.6:
            host, path = rng.choice(self.likely)
        host = rng.choice((host, host, host, host.upper(), f"{host}:8080", f"x{host}"))
        headers = rng.choice(
            (
                {},
                {},
                {"content-type": "application/json"},
                {"content-type": "application/grpc"},
                {"content-type": "application/grpc+proto"},
                {"kserve-isvc-name": "forged"},
            )
        )
        method = rng.choice(("POST", "POST", "GET"))
        return Request(method, host, path, headers | rng.choice(VARIANT_SELECTORS))


def generate(
    seed: int, *, modes: tuple[str, ...] = ("Standard", "Knative"), graphs: bool = False
) -> GeneratedCluster:
    """Generate a cluster with services in these modes and, optionally, graphs."""
    rng = random.Random(f"world {seed}")
    generated = GeneratedCluster(seed)
    ingress = _generate_ingress_config(rng)
    generated.objects += [*build_configuration(ingress), *build_gateways()]
    if rng.random() < 0.5:
        generated.objects.append(build_reference_grant())
    generated.paths += ["/", "/v1/models", "/unknown", "/v2/models/m/infer?x=1", "/.well-known/x"]
    generated.paths += [
        "/inference.GRPCInferenceService/ModelInfer",
        "/grpc.health.v1.Health/Check",
        "/tensorflow.serving.PredictionService/Predict",
    ]
    generated.public += [DOMAIN, "nobody.example.com", "localhost"]
    pairs = [(name, namespace) for name in NAMES for namespace in NAMESPACES]
    for index, (name, namespace) in enumerate(rng.sample(pairs, rng.randint(1, 4))):
        _add_inference_service(generated, ingress, name, namespace, rng.choice(modes), rng, index)
    if graphs:
        _add_graphs(generated, ingress, modes)
    return generated


GRAPHS = ("pipe", "split", "iris", "income")
"""Graph names. Some equal service names, to cause host conflicts."""


def _add_graphs(
    generated: GeneratedCluster, ingress: dict[str, Any], modes: tuple[str, ...]
) -> None:
    """Add graphs that call existing services, missing services or other graphs."""
    rng = random.Random(f"graphs of {generated.seed}")
    _add_router_config(generated, rng)
    for name in rng.sample(GRAPHS, rng.randint(1, 3)):
        namespace = rng.choice(NAMESPACES)
        services = [
            obj["metadata"]["name"]
            for obj in generated.objects
            if obj["kind"] == "InferenceService" and obj["metadata"]["namespace"] == namespace
        ]
        target: dict[str, Any] = rng.choice(
            (
                {"serviceUrl": "http://model.elsewhere.svc.cluster.local/"},
                {"serviceName": rng.choice([*services, "missing"])},
                {"graphName": rng.choice(GRAPHS)},
            )
        )
        annotations = {"serving.kserve.io/deploymentMode": rng.choice(modes)}
        annotations |= rng.choice(
            (
                {},
                {},
                {"serving.kserve.io/autoscalerClass": "keda"},
                {"serving.kserve.io/autoscalerClass": "none"},
                {"serving.kserve.io/stop": "true"},
            )
        )
        local = {"networking.kserve.io/visibility": "cluster-local"}
        generated.objects.append(
            build_object(
                "serving.kserve.io/v1alpha1",
                "InferenceGraph",
                name,
                namespace,
                labels=rng.choice(({}, {}, {}, local)),
                annotations=annotations,
                uid=f"uid-graph-{namespace}-{name}",
                created=rng.randint(0, 9),
                spec={"nodes": {"root": {"routerType": "Sequence", "steps": [target]}}},
            )
        )
        dash = "-" if ".Name }}-" in ingress["domainTemplate"] else "."
        generated.public.append(f"{name}{dash}{namespace}.{DOMAIN}")
        generated.likely.append((generated.public[-1], "/"))


def _add_router_config(generated: GeneratedCluster, rng: random.Random) -> None:
    """Add the `router` section, which mounts graphs from ConfigMaps for some seeds."""
    router = {
        "image": "router",
        "memoryRequest": "1Mi",
        "memoryLimit": "1Mi",
        "cpuRequest": "1m",
        "cpuLimit": "1m",
    }
    if rng.random() < 0.5:
        router["graphSource"] = "ConfigMap"
    data = {**generated.objects[0]["data"], "router": json.dumps(router)}
    generated.objects[0] = {**generated.objects[0], "data": data}


def _generate_ingress_config(rng: random.Random) -> dict[str, Any]:
    ingress: dict[str, Any] = {
        "enableGatewayApi": rng.random() < 0.5,
        "kserveIngressGateway": KSERVE_GATEWAY,
        "ingressGateway": GATEWAY,
        "localGateway": LOCAL_GATEWAY,
        "localGatewayService": LOCAL_SERVICE,
        "knativeLocalGatewayService": LOCAL_SERVICE,
        "ingressDomain": DOMAIN,
        "ingressClassName": CLASS,
        "domainTemplate": rng.choice(
            (
                "{{ .Name }}-{{ .Namespace }}.{{ .IngressDomain }}",
                "{{ .Name }}.{{ .Namespace }}.{{ .IngressDomain }}",
            )
        ),
    }
    if rng.random() < 0.5:
        ingress["pathTemplate"] = rng.choice(
            ("/serving/{{ .Namespace }}/{{ .Name }}", "/{{ .Namespace }}/{{ .Name }}/")
        )
    if rng.random() < 0.3:
        ingress["additionalIngressDomains"] = [EXTRA]
    return ingress


def build_configuration(ingress: dict[str, Any]) -> list[Raw]:
    return [
        build_object(
            "v1",
            "ConfigMap",
            "inferenceservice-config",
            "kserve",
            data={
                "ingress": json.dumps(ingress),
                "deploy": json.dumps({"defaultDeploymentMode": "Standard"}),
            },
        ),
        build_object("v1", "ConfigMap", "config-domain", "knative-serving", data={DOMAIN: ""}),
        build_object(
            "serving.kserve.io/v1alpha1",
            "ClusterServingRuntime",
            "kserve-sklearnserver",
            "",
            spec={
                "supportedModelFormats": [{"name": "sklearn", "version": "1", "autoSelect": True}],
                "containers": [{"name": "kserve-container", "image": "sklearnserver"}],
            },
        ),
    ]


def build_gateways() -> list[Raw]:
    """Build the Istio and Gateway API gateways, and the local gateway's Service."""
    objects: list[Raw] = []
    for name, label in (
        (GATEWAY, "ingressgateway"),
        (LOCAL_GATEWAY, "local"),
    ):
        namespace, _, bare = name.partition("/")
        server = {"hosts": ["*"], "port": {"name": "http", "number": 80, "protocol": "HTTP"}}
        objects.append(
            build_object(
                "networking.istio.io/v1",
                "Gateway",
                bare,
                namespace,
                spec={"selector": {"istio": label}, "servers": [server]},
            )
        )
    listener = {
        "name": "http",
        "port": 80,
        "protocol": "HTTP",
        "allowedRoutes": {"namespaces": {"from": "All"}},
    }
    namespace, _, bare = KSERVE_GATEWAY.partition("/")
    objects.append(
        build_object(
            "gateway.networking.k8s.io/v1",
            "Gateway",
            bare,
            namespace,
            spec={"gatewayClassName": "envoy", "listeners": [listener]},
        )
    )
    objects.append(
        build_object(
            "gateway.networking.k8s.io/v1",
            "GatewayClass",
            "envoy",
            "",
            spec={"controllerName": "gateway.envoyproxy.io/gatewayclass-controller"},
        )
    )
    objects.append(_service_object("knative-local-gateway", "istio-system", {"http2": 80}))
    return objects


def build_reference_grant() -> Raw:
    """Allow HTTPRoutes in the test namespaces to target Knative's local gateway."""
    group = "gateway.networking.k8s.io"
    sources = [
        {"group": group, "kind": "HTTPRoute", "namespace": namespace} for namespace in NAMESPACES
    ]
    return build_object(
        f"{group}/v1beta1",
        "ReferenceGrant",
        "to-knative",
        "istio-system",
        spec={"from": sources, "to": [{"group": "", "kind": "Service"}]},
    )


def _add_inference_service(
    generated: GeneratedCluster,
    ingress: dict[str, Any],
    name: str,
    namespace: str,
    mode: str,
    rng: random.Random,
    index: int,
) -> None:
    spec: dict[str, Any] = {"predictor": {"model": {"modelFormat": {"name": "sklearn"}}}}
    if rng.random() < 0.3:
        # Real gateways enforce these, so both must outlast a stall of a busy test machine.
        spec["predictor"]["timeout"] = rng.choice((45, 600))
    components = ["predictor"]
    for extra in ("transformer", "explainer"):
        if rng.random() < 0.4:
            spec[extra] = {"containers": [{"name": "kserve-container", "image": extra}]}
            components.append(extra)
    status: dict[str, Any] = {"conditions": [], "components": {}}
    for component in components:
        ready = {"type": f"{component.title()}Ready", "status": "True"}
        status["conditions"].append(ready)
    labels: dict[str, str] = {}
    if rng.random() < 0.15:
        labels["networking.knative.dev/visibility"] = "cluster-local"
        labels["networking.kserve.io/visibility"] = "cluster-local"
    if mode == "Knative":
        _add_knative_workloads(generated, name, namespace, components, status, labels, rng)
    else:
        _add_standard_workloads(generated, name, namespace, components, spec, status, rng)
    annotations = _generate_variant_annotations(spec, random.Random(f"{generated.seed} {index}"))
    generated.objects.append(
        build_object(
            "serving.kserve.io/v1beta1",
            "InferenceService",
            name,
            namespace,
            labels=labels,
            annotations={"serving.kserve.io/deploymentMode": mode, **annotations},
            uid=f"uid-{namespace}-{name}",
            created=index,
            spec=spec,
            status=status,
        )
    )
    _add_request_targets(generated, ingress, name, namespace, components)


def _generate_variant_annotations(spec: dict[str, Any], rng: random.Random) -> dict[str, str]:
    annotations = {}
    if rng.random() < 0.5:
        annotations["serving.kserve.io/enable-tag-routing"] = "true"
    if "canary" in spec and rng.random() < 0.5:
        name = rng.choice(spec["canary"])["predictor"]["name"]
        annotations["ingressctl.dev/mirror"] = name + rng.choice(("", "=0", "=30"))
    if "canary" in spec and rng.random() < 0.5:
        annotations["ingressctl.dev/sticky-cookie"] = "variant"
    return annotations


def _add_knative_workloads(
    generated: GeneratedCluster,
    name: str,
    namespace: str,
    components: list[str],
    status: dict[str, Any],
    labels: dict[str, str],
    rng: random.Random,
) -> None:
    local = bool(labels)
    domain = "svc.cluster.local" if local else DOMAIN
    for component in components:
        full = f"{name}-{component}"
        status["components"][component] = {"url": f"http://{full}.{namespace}.{domain}"}
        split = rng.choice((None, 10, 50)) if component == "predictor" else None
        generated.objects.append(_knative_service(full, namespace, labels, split))
        generated.local += [f"{full}.{namespace}.svc.cluster.local"]
        if split:
            status["components"][component]["traffic"] = generated.objects[-1]["spec"]["traffic"]
            generated.local += [f"prev-{full}.{namespace}.svc.cluster.local"]
            generated.public += [] if local else [f"prev-{full}.{namespace}.{domain}"]
        generated.public += [] if local else [f"{full}.{namespace}.{domain}"]


def _knative_service(name: str, namespace: str, labels: dict[str, str], split: int | None) -> Raw:
    latest = f"{name}-00001" if split is None else f"{name}-00002"
    traffic: list[dict[str, Any]] = [{"latestRevision": True, "percent": split or 100}]
    if split:
        previous = {"revisionName": f"{name}-00001", "percent": 100 - split, "tag": "prev"}
        traffic = [{**traffic[0], "tag": "latest"}, previous]
    return build_object(
        "serving.knative.dev/v1",
        "Service",
        name,
        namespace,
        labels=labels,
        spec={"traffic": traffic, "template": {"spec": {"timeoutSeconds": 300}}},
        status={"latestReadyRevisionName": latest, "latestCreatedRevisionName": latest},
    )


def _add_standard_workloads(
    generated: GeneratedCluster,
    name: str,
    namespace: str,
    components: list[str],
    spec: dict[str, Any],
    status: dict[str, Any],
    rng: random.Random,
) -> None:
    ports = rng.choice(({"http": 80}, {"http": 80, "grpc": 9000}))
    for component in components:
        full = ports if component == "predictor" else {"http": 80}
        generated.objects.append(_service_object(f"{name}-{component}", namespace, full))
    for canary in rng.sample(("v2", "v3"), rng.choice((0, 0, 1, 2))):
        share = rng.choice((0, 10, 25, 50))
        spec.setdefault("canary", []).append(
            {"trafficPercent": share, "predictor": {"name": canary, **spec["predictor"]}}
        )
        ready = rng.random() < 0.8
        status.setdefault("canaryStatuses", []).append({"name": canary, "ready": ready})
        generated.objects.append(_service_object(f"{name}-{canary}-predictor", namespace, ports))


def _add_request_targets(
    generated: GeneratedCluster,
    ingress: dict[str, Any],
    name: str,
    namespace: str,
    components: list[str],
) -> None:
    dash = "-" if ".Name }}-" in ingress["domainTemplate"] else "."
    own = [f"/v1/models/{name}:predict", f"/v1/models/{name}:explain", "/", "/v2/models/m/infer"]
    for part in (name, *(f"{name}-{component}" for component in components)):
        for domain in (DOMAIN, EXTRA):
            generated.public.append(f"{part}{dash}{namespace}.{domain}")
            generated.likely += [(generated.public[-1], path) for path in own]
    for tag in ("stable", "v2"):
        generated.public.append(f"{tag}-{name}-predictor{dash}{namespace}.{DOMAIN}")
    generated.local += [f"{name}.{namespace}{end}" for end in ("", ".svc", ".svc.cluster.local")]
    generated.paths += [f"/v1/models/{name}:predict", f"/v1/models/{name}:explain"]
    generated.paths += ["/v1/models/other.name:explain", f"/v1/models/{name}:explain/more"]
    template = ingress.get("pathTemplate", "/serving/{{ .Namespace }}/{{ .Name }}")
    prefix = (
        template.replace("{{ .Namespace }}", namespace).replace("{{ .Name }}", name).rstrip("/")
    )
    rest = ("", "/", "2", f"/v1/models/{name}:predict?raw=1", f"/v1/models/{name}:explain")
    generated.paths += [prefix + end for end in rest]
    generated.likely += [(DOMAIN, prefix + end) for end in rest]


def _service_object(name: str, namespace: str, ports: dict[str, int]) -> Raw:
    listed = [
        {"name": port, "port": number, "targetPort": number + 8000, "protocol": "TCP"}
        for port, number in ports.items()
    ]
    return build_object("v1", "Service", name, namespace, spec={"ports": listed})


def build_object(
    version: str,
    kind: str,
    name: str,
    namespace: str,
    *,
    labels: dict[str, str] | None = None,
    annotations: dict[str, str] | None = None,
    uid: str = "",
    created: int = 0,
    **body: Any,
) -> Raw:
    metadata: dict[str, Any] = {
        "name": name,
        "creationTimestamp": f"2026-01-01T00:00:{created:02d}Z",
    }
    if namespace:
        metadata["namespace"] = namespace
    if labels:
        metadata["labels"] = dict(labels)
    if annotations:
        metadata["annotations"] = annotations
    if uid:
        metadata["uid"] = uid
    return {"apiVersion": version, "kind": kind, "metadata": metadata, **body}
