"""Generate random valid configurations, and the routing objects that ingressctl writes for them.

Unlike `tests.worlds`, this varies every setting and annotation that shapes a route, and simulates
workloads and Knative Serving too. The objects are meant for a gateway's own validation.

Every value of an ordinary configuration can be expressed by each provider. Half of the seeds also
draw values that some gateway cannot take, for which an owner may get a finding instead of routes.
"""

import json
import random
from datetime import UTC, datetime
from typing import Any

from ingressctl.api.knative import ingresses
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.compat.differences import BETTER, KSERVE
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.simulate import engine
from tests import worlds

NAMESPACES = (*worlds.NAMESPACES, "2024")
NAMES = ("iris", "x", "grpc-bert", "tcp-flows-2", "a-predictor", "n" * 37)
GROUPS = {
    "istio": "networking.istio.io",
    "gateway_api": "gateway.networking.k8s.io",
    "contour": "projectcontour.io",
}
"""The API group of each provider's objects."""

_NOW = datetime(2026, 1, 1, tzinfo=UTC)
_CLASSES = {"istio": "istio", "gateway_api": "gateway-api", "contour": "contour"}
_CONTAINER = {"name": "kserve-container", "image": "example.com/model:1"}
_MODEL = {"model": {"modelFormat": {"name": "sklearn"}}}

# Each key is set in about a third of the configurations, to one of its values.
_INGRESS = {
    "domainTemplate": ("{{ .Name }}.{{ .Namespace }}.{{ .IngressDomain }}",),
    "pathTemplate": (
        "/serving/{{ .Namespace }}/{{ .Name }}",
        "/{{ .Namespace }}.{{ .Name }}/",
        "/modèles/./old/../{{ .Namespace }}/{{ .Name }}",
        "/c++/(v1)/{{ .Namespace }}/{{ .Name }}",
    ),
    "gatewayImplementation": ("envoy-gateway", "gke", "kgateway", "kong", "nginx", "traefik"),
    "pathTemplateHosts": (
        ["*"],
        ["*.example.com"],
        ["api.example.org"],
        ["*", "example.com", "*.example.com"],
        ["*.com", "*.models.example.org", "api.example.org"],
    ),
    "additionalIngressDomains": ([worlds.EXTRA], [worlds.EXTRA, "b.example.com"]),
    "httpsRedirect": (True,),
    "urlScheme": ("https",),
    "disableHTTPRouteTimeout": (True,),
    "httpRoutePathMatchType": ("PathPrefix",),
    "cors": (
        {"allowOrigins": ["*"]},
        {"allowOrigins": ["https://*.example.org:8443"], "allowCredentials": True, "maxAge": 600},
    ),
}
_ANNOTATIONS = {
    "serving.kserve.io/enable-tag-routing": ("true",),
    "ingressctl.dev/tag-header": ("X-Model-Tag",),
    "ingressctl.dev/https-redirect": ("true", "false"),
    "ingressctl.dev/cors": ("https://app.example.com",),
}
_CANARY_ANNOTATIONS = {
    "ingressctl.dev/mirror": ("v2", "v2=0", "v2=30"),
    "ingressctl.dev/sticky-cookie": ("variant",),
    "ingressctl.dev/split-in-cluster": ("true",),
}
_NETWORK = {
    "http-protocol": ("Redirected",),
    "enable-mesh-pod-addressability": ("true",),
    "domain-template": ("{{.Name}}-{{.Namespace}}.{{.Domain}}",),
}
_HEADERS = ({"X-Share": "100%"}, {"X-Format": "%s of %d", "X-Team": "a, b"})
_ODD_INGRESS = {
    "ingressDomain": ("192.0.2.10", "example.com.", "Example.com", f"{'d' * 63}.com"),
    "ingressGateway": ("knative-serving/my.gateway", "Knative/edge", "edge"),
    "kserveIngressGateway": ("KServe/edge", "kserve/my.gateway"),
    "localGateway": ("", "mesh"),
    "localGatewayService": ("", "local.istio-system.svc.cluster.local:80"),
    "additionalIngressDomains": ([f"d{number}.example.com" for number in range(17)],),
    "pathTemplate": tuple(
        f"/{part}/{{{{ .Namespace }}}}/{{{{ .Name }}}}"
        for part in ("a//b", "a%2Fb", "50%", "a|b", "[a", "a\\b", "p" * 1100)
    ),
    "gatewayImplementation": ("aws-alb",),
}
_ODD_PATHS = {
    "path": ("/a//b", "/a/../b", "/é"),
    "rewriteHost": ("Other.example.com:8080", "10.0.0.1"),
    "headers": ({"X-Tag": {"exact": ""}}, {"x-a": {"exact": "1"}, "X-A": {"exact": "2"}}),
    "appendHeaders": (
        {"X-Empty": ""},
        {"Host": "other.example.com"},
        {"X-Long": "v" * 5000},
        {f"X-{number}": "1" for number in range(17)},
    ),
}
_PORTS = (
    [{"containerPort": 9000, "name": "h2c"}],
    [{"containerPort": 8080, "name": "http"}, {"containerPort": 9000, "name": "grpc"}],
)


def is_odd(seed: int) -> bool:
    """Return whether a configuration may have values that a gateway cannot take."""
    return seed % 4 >= 2


def simulate(seed: int, provider: str) -> engine.Simulation:
    """Return the result of reconciling one configuration."""
    settings = Settings(
        compat=KSERVE if seed % 4 == 3 else BETTER,
        provider=provider,
        assume="ready",
        write=frozenset({"routes", "workloads", "serving"}),
    )
    return engine.run(Snapshot.of(generate(seed, provider)), settings, now=_NOW)


def render(seed: int, provider: str) -> list[Raw]:
    """Return the provider's objects for one configuration, as they would be created."""
    simulation = simulate(seed, provider)
    errors = [error for step in simulation.steps for error in step.errors]
    assert is_odd(seed) or not errors, f"the configuration of seed {seed} is not valid: {errors}"
    return list_generated(simulation, seed, provider)


def list_generated(simulation: engine.Simulation, seed: int, provider: str) -> list[Raw]:
    """Return the objects of the provider's API group that were not given."""
    given = set(map(ref_of, generate(seed, provider)))
    return [
        _strip_server_fields(obj)
        for obj in simulation.snapshot
        if ref_of(obj).group == GROUPS[provider] and ref_of(obj) not in given
    ]


def generate(seed: int, provider: str) -> list[Raw]:
    """Return ConfigMaps, gateways, InferenceServices, a graph and Knative objects."""
    rng = random.Random(f"configuration {seed}")
    odd_ingress = _choose(rng, _ODD_INGRESS, 0.12) if is_odd(seed) else {}
    objects = [*_build_configuration(rng, provider, odd_ingress), *_build_gateways(rng)]
    objects.append(worlds.build_reference_grant())
    objects += (_build_service(rng, name) for name in rng.sample(NAMES, 2))
    if rng.random() < 0.3:
        objects.append(_build_graph(rng))
    if rng.random() < 0.3:
        objects += _build_mapped_service(rng)
    if rng.random() < 0.5:
        odd_path = _choose(rng, _ODD_PATHS) if is_odd(seed) else {}
        objects.append(_build_kingress(rng, provider, odd_path))
    return objects


def _choose(
    rng: random.Random, options: dict[str, tuple[Any, ...]], chance: float = 0.35
) -> dict[str, Any]:
    return {key: rng.choice(values) for key, values in options.items() if rng.random() < chance}


def _build_gateways(rng: random.Random) -> list[Raw]:
    """Return the gateways. KServe's and Knative's Gateway have up to two ports per protocol."""
    *others, gateway, gateway_class, service = worlds.build_gateways()
    (plain,) = gateway["spec"]["listeners"]
    secure = {**plain, "protocol": "HTTPS", "tls": {"certificateRefs": [{"name": "tls"}]}}
    further = ((plain, 8080), (secure, 443), (secure, 8443))
    gateway["spec"]["listeners"] += (
        {**listener, "name": f"port-{port}", "port": port}
        for listener, port in further
        if rng.random() < 0.6
    )
    knative = {**gateway, "metadata": {"name": "knative-gateway", "namespace": "istio-system"}}
    return [*others, gateway, knative, gateway_class, service]


def _build_kingress(rng: random.Random, provider: str, odd_path: Raw) -> Raw:
    annotations = {ingresses.CLASS_ANNOTATION: ingresses.expand_class(_CLASSES[provider])}
    ingress = _build_owner(rng, ingresses.API_VERSION, "Ingress", "written", annotations, {})
    split = {"serviceName": "web", "serviceNamespace": ref_of(ingress).namespace, "servicePort": 80}
    path = {
        "splits": [{**split, "percent": 100, **_choose(rng, {"appendHeaders": _HEADERS})}],
        **_choose(rng, {"appendHeaders": _HEADERS, "path": ("/", "/v1/")}),
        **odd_path,
    }
    rule = {"hosts": ["web.example.org"], "visibility": "ExternalIP", "http": {"paths": [path]}}
    return {**ingress, "spec": {"rules": [rule], **_choose(rng, {"httpOption": ("Redirected",)})}}


def _build_configuration(rng: random.Random, provider: str, odd_ingress: Raw) -> list[Raw]:
    ingress = {
        "enableGatewayApi": provider == "gateway_api",
        "kserveIngressGateway": worlds.KSERVE_GATEWAY,
        "ingressGateway": worlds.GATEWAY,
        "localGateway": worlds.LOCAL_GATEWAY,
        "localGatewayService": worlds.LOCAL_SERVICE,
        "ingressDomain": worlds.DOMAIN,
        **_choose(rng, _INGRESS),
        **odd_ingress,
    }
    if "pathTemplateHosts" in ingress:
        ingress.setdefault("pathTemplate", _INGRESS["pathTemplate"][0])
    kserve, domain, runtime = worlds.build_configuration(ingress)
    limits = dict.fromkeys(("memoryRequest", "memoryLimit", "cpuRequest", "cpuLimit"), "1")
    kserve["data"]["router"] = json.dumps({"image": "router", **limits})
    ingress_class = f"{_CLASSES[provider]}.ingress.networking.knative.dev"
    knative = {
        "config-network": {"ingress-class": ingress_class, **_choose(rng, _NETWORK)},
        "config-deployment": {"queue-sidecar-image": "queue"},
    }
    maps = (
        worlds.build_object("v1", "ConfigMap", name, "knative-serving", data=data)
        for name, data in knative.items()
    )
    return [kserve, domain, runtime, *maps]


def _build_service(rng: random.Random, name: str) -> Raw:
    mode = rng.choice(("Standard", "Knative"))
    annotations = {"serving.kserve.io/deploymentMode": mode, **_choose(rng, _ANNOTATIONS)}
    predictor = {**_MODEL, **_choose(rng, {"timeout": (0, 1, 600, 99_999)})}
    spec: dict[str, Any] = {"predictor": predictor}
    if mode == "Standard" and rng.random() < 0.6:
        spec["canary"] = [
            {
                "trafficPercent": rng.choice((0, 1, 100 // count)),
                "predictor": {"name": f"v{number + 2}", **_MODEL},
            }
            for count in [rng.choice((1, 2, 7, 15))]
            for number in range(count)
        ]
        annotations |= _choose(rng, _CANARY_ANNOTATIONS, 0.5)
    if rng.random() < 0.4:
        ports = rng.choice(_PORTS if mode == "Standard" else _PORTS[:1])
        predictor["model"] = {**_MODEL["model"], "ports": ports}
    spec |= _choose(
        rng, dict.fromkeys(("transformer", "explainer"), ({"containers": [_CONTAINER]},))
    )
    return _build_owner(
        rng, "serving.kserve.io/v1beta1", "InferenceService", name, annotations, spec
    )


def _build_graph(rng: random.Random) -> Raw:
    steps = [{"serviceUrl": "http://model.elsewhere.svc.cluster.local/"}]
    spec = {"nodes": {"root": {"routerType": "Sequence", "steps": steps}}}
    annotations = {"serving.kserve.io/deploymentMode": rng.choice(("Standard", "Knative"))}
    return _build_owner(
        rng, "serving.kserve.io/v1alpha1", "InferenceGraph", "pipe", annotations, spec
    )


def _build_mapped_service(rng: random.Random) -> list[Raw]:
    traffic = [{"latestRevision": True, "percent": 100, **_choose(rng, {"tag": ("current",)})}]
    spec = {"template": {"spec": {"containers": [_CONTAINER]}}, "traffic": traffic}
    service = _build_owner(rng, "serving.knative.dev/v1", "Service", "hello", {}, spec)
    host, namespace = "hello.example.org", ref_of(service).namespace
    target = {"ref": {"apiVersion": service["apiVersion"], "kind": "Service", "name": "hello"}}
    return [
        service,
        worlds.build_object(
            "serving.knative.dev/v1beta1", "DomainMapping", host, namespace, uid=host, spec=target
        ),
        worlds.build_object(
            "networking.internal.knative.dev/v1alpha1",
            "ClusterDomainClaim",
            host,
            "",
            spec={"namespace": namespace},
        ),
    ]


def _build_owner(
    rng: random.Random, version: str, kind: str, name: str, annotations: dict[str, str], spec: Raw
) -> Raw:
    keys = ("networking.kserve.io/visibility", "networking.knative.dev/visibility")
    labels = dict.fromkeys(keys, "cluster-local") if rng.random() < 0.15 else {}
    metadata = {"labels": labels, "annotations": annotations, "uid": f"uid-{name}"}
    return worlds.build_object(version, kind, name, rng.choice(NAMESPACES), **metadata, spec=spec)


def _strip_server_fields(obj: Raw) -> Raw:
    kept = ("name", "namespace", "labels", "annotations")
    metadata = {key: value for key, value in obj["metadata"].items() if key in kept}
    return {**{key: obj[key] for key in ("apiVersion", "kind", "spec")}, "metadata": metadata}
