"""The routing fields of KServe's presets, for inputs that do not include them."""

from collections.abc import Mapping

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.inference_pools import PICKER_PORT
from ingressctl.api.refs import Raw
from ingressctl.core.kinds import INFERENCE_POOL
from ingressctl.sources.kserve.llm_service import names

VERSION = "aaac4e29 (August 2026, after 0.20)"
"""The KServe commit that these presets follow. The route's rules change in most releases."""

PREFIX = "kserve-"
ROUTE, SCHEDULER = "config-llm-router-route", "config-llm-scheduler"
PICKER_PORTS = {"grpc": PICKER_PORT, "grpc-health": 9003, "metrics": 9090, "zmq": 5557}

_ENDPOINTS = ("completions", "chat/completions", "responses", "messages")
_OWN_PATH = "/{{ .ObjectMeta.Namespace }}/{{ .ObjectMeta.Name }}"
_MODEL = names.qualify_model("{{ .ObjectMeta.Namespace }}", "{{ .Spec.Model.Name }}")
_HEADERS = [{"name": "{{ .GlobalConfig.ModelBasedRoutingHeaderName }}", "value": _MODEL}]
_POOL = {
    "group": INFERENCE_POOL[0],
    "kind": INFERENCE_POOL[1],
    "name": "{{ ChildName .ObjectMeta.Name `-inference-pool` }}",
}
_SERVICE = {"name": "{{ ChildName .ObjectMeta.Name `-kserve-workload-svc` }}"}


def _build_rule(name: str, backend: Raw, matches: list[Raw]) -> dict[str, object]:
    return {
        "name": f"v1-{name.replace('/', '-')}",
        "matches": matches,
        "backendRefs": [{**backend, "port": names.PORT}],
        "timeouts": {"request": "0s", "backendRequest": "0s"},
    }


def _build_prefix_rule(name: str, backend: Raw, prefix: str, path: str = "") -> Raw:
    rewrite = {"path": {"type": "ReplacePrefixMatch", "replacePrefixMatch": path or "/"}}
    rule = _build_rule(name, backend, [{"path": {"value": prefix + path}}])
    return rule | {"filters": [{"type": "URLRewrite", "urlRewrite": rewrite}]}


def _build_rules() -> list[Raw]:
    exact: list[Raw] = [
        {"path": {"type": "Exact", "value": f"/v1/{endpoint}{end}"}, "headers": _HEADERS}
        for endpoint in _ENDPOINTS
        for end in ("", "/")
    ]
    return [
        *(
            _build_prefix_rule(f"{endpoint}-path", _POOL, _OWN_PATH, f"/v1/{endpoint}")
            for endpoint in _ENDPOINTS
        ),
        _build_rule("model-routing", _POOL, exact),
        *(
            _build_prefix_rule(f"{endpoint}-publisher-path", _POOL, f"/{_MODEL}", f"/v1/{endpoint}")
            for endpoint in _ENDPOINTS
        ),
        _build_prefix_rule("publisher-path-catch-all", _SERVICE, f"/{_MODEL}"),
        _build_prefix_rule("catch-all-path", _SERVICE, _OWN_PATH),
        _build_rule("catch-all-model-routing", _SERVICE, [{"headers": _HEADERS}]),
    ]


_PARENT = {
    "name": "{{ .GlobalConfig.IngressGatewayName }}",
    "namespace": "{{ .GlobalConfig.IngressGatewayNamespace }}",
}
_POOL_SPEC = {
    "endpointPickerRef": {
        "group": "",
        "kind": "Service",
        "name": "{{ ChildName .ObjectMeta.Name `-epp-service` }}",
        "port": {"number": PICKER_PORT},
        "failureMode": "FailOpen",
    },
    "selector": {
        "matchLabels": {
            "app.kubernetes.io/name": "{{ .ObjectMeta.Name }}",
            "app.kubernetes.io/part-of": "llminferenceservice",
            "kserve.io/component": "workload",
        }
    },
    "targetPorts": [{"number": names.PORT}],
}
_PICKER = {
    "name": "main",
    "ports": [{"name": name, "containerPort": port} for name, port in PICKER_PORTS.items()],
}
_ROUTERS: Mapping[str, Raw] = {
    ROUTE: {"route": {"http": {"spec": {"parentRefs": [_PARENT], "rules": _build_rules()}}}},
    SCHEDULER: {"scheduler": {"pool": {"spec": _POOL_SPEC}, "template": {"containers": [_PICKER]}}},
}


def select(spec: Raw) -> list[str]:
    """Return the presets that a service with its baseRefs needs, without their `PREFIX`."""
    router, selected = get_mapping(spec, "router"), []
    if "scheduler" in router and "ref" not in get_mapping(router, "scheduler", "pool"):
        selected.append(SCHEDULER)
    if "route" in router and not get_mapping(router, "route", "http").get("refs"):
        selected.append(ROUTE)
    role = "decode-" if "prefill" in spec else ""
    parallelism = "pipeline" if get_mapping(spec, "parallelism").get("pipeline") else "data"
    workload = f"worker-{parallelism}-parallel" if "worker" in spec else "template"
    return [*selected, f"config-llm-{role}{workload}"]


def get_default(preset: str) -> Raw:
    """Return a preset's spec. Those of workloads only turn routing by model name on."""
    if preset in _ROUTERS:
        return {"router": _ROUTERS[preset]}
    return {"annotations": {names.MODEL_ROUTING: "true"}}
