"""The edits that are recorded. Each history has a namespace of its own name."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from e2e import canary_guide
from e2e.addons.manifests import Object
from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve.inferenceservices import MODE_ANNOTATION

_GUIDE = canary_guide.read_spec()
_STABLE, (_CANARY,) = _GUIDE["predictor"], _GUIDE["canary"]
_NEW_MODEL = {"storageUri": _CANARY["predictor"]["model"]["storageUri"]}
_CONTAINER = {"name": "kserve-container", "image": "echo"}
_SIZE = {"cpu": "100m", "memory": "100Mi"}
_METRIC = {
    "type": "Resource",
    "resource": {"name": "cpu", "target": {"type": "Utilization", "averageUtilization": 70}},
}


@dataclass(frozen=True, slots=True)
class Step:
    """One `kubectl apply`, after an optional change of KServe's `ingress` settings."""

    name: str
    manifest: Object
    ingress: Mapping[str, Any] = field(default_factory=dict)
    may_stall: bool = False
    """Whether the new pods never become ready on some release."""


def _build(name: str = "iris", mode: str = "Standard", **patch: Any) -> Object:
    """Return the guide's service without its canary, and with a merge patch of its spec."""
    return canary_guide.build_service(apply_merge_patch({"predictor": _STABLE}, patch), name, mode)


def _build_canaries(percent: int, *, is_named: bool = True) -> list[Object]:
    model = {} if is_named else {"name": None}
    return [apply_merge_patch(_CANARY, {"trafficPercent": percent, "predictor": {"model": model}})]


def _build_graph(mode: str, *steps: str) -> Object:
    root = {"routerType": "Sequence", "steps": [{"serviceName": name} for name in steps]}
    return {
        "apiVersion": "serving.kserve.io/v1alpha1",
        "kind": "InferenceGraph",
        "metadata": {"name": "chain", "annotations": {MODE_ANNOTATION: mode, "team": "plants"}},
        "spec": {"nodes": {"root": root}},
    }


def _use_keda(service: Object) -> Object:
    annotations = {"serving.kserve.io/autoscalerClass": "keda"}
    return apply_merge_patch(service, {"metadata": {"annotations": annotations}})


def _list_canary_steps() -> list[Step]:
    promoted = {"model": _NEW_MODEL}
    return [
        Step("create", _build()),
        Step("add-unnamed", _build(canary=_build_canaries(20, is_named=False))),
        Step("add", _build(canary=_build_canaries(20))),
        Step("raise-unnamed", _build(canary=_build_canaries(50, is_named=False))),
        Step("raise", _build(canary=_build_canaries(50))),
        Step("copy-model", _build(predictor=promoted, canary=_build_canaries(50))),
        Step("promote", _build(predictor=promoted)),
        Step("revert", _build(canary=_build_canaries(50))),
    ]


def _list_unnamed_steps() -> list[Step]:
    canary = _build_canaries(20, is_named=False)
    short_form = {"model": None, "sklearn": {"storageUri": _STABLE["model"]["storageUri"]}}
    short_canary = {"trafficPercent": 30, "predictor": {"name": "blue", "sklearn": _NEW_MODEL}}
    return [
        Step("create", _build(canary=canary)),
        Step("reapply", _build(canary=canary)),
        Step("short-form-in-canary", _build(canary=[short_canary])),
        Step("short-form-in-predictor", _build(predictor=short_form, canary=canary)),
    ]


def _list_transformer_steps() -> list[Step]:
    bare = {"containers": [_CONTAINER]}
    sized = {"containers": [{**_CONTAINER, "resources": {"requests": _SIZE, "limits": _SIZE}}]}
    canary = _build_canaries(50, is_named=False)
    return [
        Step("create", _build(transformer=bare)),
        Step("add-unnamed", _build(transformer=bare, canary=canary)),
        Step("set-resources", _build(transformer=sized, canary=canary)),
    ]


def _list_keda_steps() -> list[Step]:
    scaled = {"maxReplicas": 2, "autoScaling": {"metrics": [_METRIC]}}
    spec: Object = {"predictor": scaled, "transformer": {"containers": [_CONTAINER]}}
    return [
        Step("create", _use_keda(_build(**spec))),
        Step("add-canary", _use_keda(_build(**spec, canary=_build_canaries(20)))),
        Step("knative-mode", _use_keda(_build("wine", "Knative"))),
    ]


def _list_argument_steps() -> list[Step]:
    port = {"args": ["--http_port=9090"], "env": [{"name": "PORT", "value": "9090"}]}
    return [
        Step("create", _build(predictor={"model": {"args": ["--model_name=flowers"]}})),
        Step("move-port", _build(predictor={"model": port}), may_stall=True),
    ]


def _list_tracing_steps() -> list[Step]:
    return [
        Step("create", _build()),
        Step("enable", _build(tracing={})),
        Step(
            "set-endpoint", _build(tracing={"exporterEndpoint": "http://traces.example.com:4317"})
        ),
        Step("unknown-sampler", _build(tracing={"sampler": "sometimes"})),
    ]


def _list_storage_steps() -> list[Step]:
    def build(uri: str) -> Object:
        return _build(predictor={"model": {"storageUri": uri}})

    return [
        Step("create", build("https://models.example.com/iris/1")),
        Step("internal-host", build("http://models.store.svc/iris/2")),
    ]


def _list_graph_steps() -> list[Step]:
    return [
        Step("create-service", _build()),
        Step("create", _build_graph("Standard", "iris")),
        Step("add-step", _build_graph("Standard", "iris", "iris")),
    ]


def _list_knative_steps() -> list[Step]:
    def build(**predictor: Any) -> Object:
        return _build(mode="Knative", predictor=predictor)

    return [
        Step("create", build()),
        Step("add-canary", build(model=_NEW_MODEL, canaryTrafficPercent=20)),
        Step("promote", build(model=_NEW_MODEL)),
        Step("create-graph", _build_graph("Knative", "iris")),
    ]


INDEPENDENT = {
    "canary": _list_canary_steps(),
    "knative": _list_knative_steps(),
    "unnamed": _list_unnamed_steps(),
    "transformer": _list_transformer_steps(),
    "keda": _list_keda_steps(),
    "arguments": _list_argument_steps(),
    "tracing": _list_tracing_steps(),
    "storage": _list_storage_steps(),
    "graph": _list_graph_steps(),
}
"""The histories that leave the settings alone, and so can run at the same time."""

_DOMAINS = "additionalIngressDomains"
CONFIGURING = {
    "domains": [
        Step("create", _build(), {_DOMAINS: ["example.org"]}),
        # KServe reads its settings only when it reconciles a service, so the step edits that too.
        Step("remove-domain", _build(predictor={"maxReplicas": 2}), {_DOMAINS: []}),
    ],
    "paths": [
        Step("create", _build(), {"pathTemplate": "/serving/{{ .Namespace }}/{{ .Name }}"}),
        Step("create-second", _build("wine")),
    ],
}
