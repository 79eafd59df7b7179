"""What a user wants, the manifests that say so, and the requests that must then be answered."""

import json
from dataclasses import dataclass
from typing import NamedTuple

from ingressctl.api.access.settings import API_KEYS
from ingressctl.api.kserve.inferenceservices import MODE_ANNOTATION, STOP_ANNOTATION, TAG_ANNOTATION
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION
from ingressctl.api.refs import Ref
from tests.access import builders
from tests.kingress.builders import NAMESPACE, build
from tests.simulator.installations import PUBLIC_GATEWAY
from tests.simulator.network import PREDICT
from tests.simulator.pods import DEFAULT_PORT

SERVICE = Ref("serving.kserve.io", "InferenceService", NAMESPACE, "m")
GRAPH = Ref("serving.kserve.io", "InferenceGraph", NAMESPACE, "g")
MAPPING = Ref("serving.knative.dev", "DomainMapping", NAMESPACE, "shop.example.org")
GATEWAYS_ANNOTATION = "serving.kserve.io/ingress-gateways"
PRIVATE_TAG = Ref("", "Service", NAMESPACE, "latest-m-predictor")
KSERVE_LABEL = "networking.kserve.io/visibility"
KNATIVE_LABEL = "networking.knative.dev/visibility"
MIN_REPLICAS = 2
PLAN_WEIGHTS = (20, 60)

PREREQUISITES = (
    builders.secret(),
    build(
        "serving.kserve.io/v1alpha1",
        "ServingRuntime",
        "plain",
        spec={"supportedModelFormats": [{"name": "plain", "autoSelect": True}], **builders.POD},
    ),
)


class Model(NamedTuple):
    version: str
    name: str = ""
    port: int = DEFAULT_PORT


class Call(NamedTuple):
    """A request from outside the cluster."""

    host: str
    path: str = PREDICT
    headers: tuple[tuple[str, str], ...] = ()
    is_split: bool = True
    """Whether it is subject to the weights, unlike a request for a tag."""
    gateway: str = PUBLIC_GATEWAY

    def __str__(self):
        headers = (": ".join(header) for header in self.headers)
        return " ".join((self.host + self.path, *headers, f"at {self.gateway}"))


@dataclass(frozen=True)
class Desired:
    """The manifests of one service, with a graph that calls it and a domain that leads to it.

    In Knative mode, the manifest names only the canary's model, if there is a canary.
    """

    mode: str
    graph_mode: str
    stable: Model = Model("v1")  # noqa: RUF009 - immutable
    canary: Model | None = None
    percent: int = 0
    has_plan: bool = False
    transformer: str = ""
    explainer: str = ""
    graph_timeout: int = 0
    """There is no graph if this is 0. Another value replaces its routers."""
    has_tags: bool = False
    has_mapping: bool = False
    has_keys: bool = False
    is_private: bool = False
    is_deleted: bool = False
    is_stopped: bool = False
    domain: str = "example.com"
    gateways: tuple[str, ...] = ()
    """The gateways that the service and the graph select."""
    label: str = KSERVE_LABEL
    """The label that `is_private` sets."""
    private_component: str = ""
    has_private_tag: bool = False
    """Whether the user labels `PRIVATE_TAG`, if it exists."""
    graph_target: str = ""
    """The component that the graph calls by `serviceUrl`, even if it does not exist."""
    obstacle: str = ""
    """Why the controller cannot apply the service: "pause", "invalid-spec" or "no-runtime"."""

    @property
    def protection(self):
        """The fields that restrict access."""
        return self.has_keys, self.is_private, self.private_component, self.has_private_tag

    @property
    def max_percent(self):
        """The largest share that the canary may get."""
        return PLAN_WEIGHTS[-1] if self.has_plan else self.percent

    @property
    def is_running(self):
        return not (self.is_deleted or self.is_stopped)

    @property
    def ports(self):
        return {model.port for model in (self.stable, self.canary) if model}

    def build(self):
        """Return each object's manifest, or None if it must not exist."""
        target = ("serving.kserve.io/v1beta1", SERVICE.kind, SERVICE.name)
        url = f"http://m-{self.graph_target}.{NAMESPACE}.svc.cluster.local{PREDICT}"
        step = {"serviceUrl": url} if self.graph_target else {"serviceName": SERVICE.name}
        graph = builders.graph(GRAPH.name, self._select_gateways(), self.graph_mode, step)
        graph["spec"]["timeout"] = self.graph_timeout
        return {
            SERVICE: None if self.is_deleted else self._build_service(),
            GRAPH: graph if self.graph_timeout else None,
            MAPPING: builders.mapping(MAPPING.name, *target) if self.has_mapping else None,
        }

    def format_host(self, name):
        return f"{name}-{NAMESPACE}.{self.domain}"

    def is_host_private(self, host):
        """A host that belongs to no current component is as private as the entry component."""
        current = [
            "predictor",
            *(name for name in ("transformer", "explainer") if vars(self)[name]),
        ]
        entry = "transformer" if self.transformer else "predictor"
        component = next((name for name in current if f"-{name}" in host), entry)
        return self.is_private or component == self.private_component

    def list_calls(self):
        """Return the requests that must be answered once everything is ready."""
        if not self.is_running:
            return []
        calls = [call for call in self.list_own_calls() if not self.is_host_private(call.host)]
        if not self.graph_target:
            calls += self._send_to_gateways(self.list_graph_calls())
        return calls + ([Call(MAPPING.name)] if self.has_mapping else [])

    def list_knative_calls(self):
        """Return the requests that Knative's routes answer, unless gateways are selected."""
        own = self.list_own_calls() if self.mode == "Knative" else []
        graph = self.list_graph_calls() if self.graph_mode == "Knative" else []
        main = self.format_host(SERVICE.name)
        return [call for call in own if call.host != main] + self._send_to_gateways(graph)

    def list_graph_calls(self):
        return [Call(self.format_host(GRAPH.name))] if self.graph_timeout else []

    def list_own_calls(self):
        """Return the requests for the service's own hosts, whether or not they are public."""
        host = self.format_host(SERVICE.name)
        calls = [Call(host), Call(self.format_host("m-predictor"))]
        for name in ("transformer", "explainer"):
            calls += [Call(self.format_host(f"m-{name}"))] if getattr(self, name) else []
        calls.append(Call(host, "/v1/models/m:explain"))
        # A tag that does not exist is ignored, so its header is always answered.
        for tag in ("latest", "prev") if self.mode == "Knative" else ("blue",):
            calls.append(Call(host, headers=(("knative-serving-tag", tag),), is_split=False))
        hosts = (self.format_host(f"{tag}-m-predictor") for tag in self._list_tags())
        return self._send_to_gateways(calls + [Call(name, is_split=False) for name in hosts])

    def _send_to_gateways(self, calls):
        names = self.gateways or (PUBLIC_GATEWAY,)
        return [call._replace(gateway=name) for name in names for call in calls]

    def _select_gateways(self):
        return {GATEWAYS_ANNOTATION: ",".join(self.gateways)} if self.gateways else {}

    def _list_tags(self):
        if not self.has_tags:
            return []
        if self.mode == "Standard":
            return ["stable", *([self.canary.name] if self.canary else [])]
        return [] if self.has_private_tag else ["latest"]

    def _build_service(self):
        annotations = {MODE_ANNOTATION: self.mode, **self._select_gateways()}
        annotations |= {TAG_ANNOTATION: "true"} if self.has_tags else {}
        annotations |= {API_KEYS: "keys"} if self.has_keys else {}
        annotations |= {STOP_ANNOTATION: "true"} if self.is_stopped else {}
        if self.has_plan:
            steps = [{"weight": weight, "pause": "5s"} for weight in PLAN_WEIGHTS]
            annotations[PLAN_ANNOTATION] = json.dumps({"steps": steps})
        labels = {self.label: "cluster-local"} if self.is_private else {}
        spec = self._build_knative_spec() if self.mode == "Knative" else self._build_standard_spec()
        for name in ("transformer", "explainer"):
            if image := getattr(self, name):
                spec[name] = {"containers": [{"name": "kserve-container", "image": image}]}
        if self.private_component in spec:
            spec[self.private_component]["labels"] = {KNATIVE_LABEL: "cluster-local"}
        self._add_obstacle(annotations, spec["predictor"])
        meta = {"annotations": annotations, "labels": labels}
        return build("serving.kserve.io/v1beta1", SERVICE.kind, SERVICE.name, meta=meta, spec=spec)

    def _add_obstacle(self, annotations, predictor):
        if self.obstacle == "pause":
            annotations["ingressctl.dev/paused"] = "true"
        elif self.obstacle == "invalid-spec":
            predictor.update(minReplicas=5, maxReplicas=3)
        elif self.obstacle == "no-runtime":
            predictor["model"]["runtime"] = "missing"

    def _build_knative_spec(self):
        split = {"canaryTrafficPercent": self.percent} if self.canary else {}
        return {"predictor": {"model": _build_model(self.canary or self.stable), **split}}

    def _build_standard_spec(self):
        spec = {"predictor": {**_build_predictor(self.stable), "minReplicas": MIN_REPLICAS}}
        if self.canary:
            predictor = _build_predictor(self.canary)
            spec["canary"] = [{"trafficPercent": self.percent, "predictor": predictor}]
        return spec


def _build_predictor(model):
    return {"model": _build_model(model), **({"name": model.name} if model.name else {})}


def _build_model(model):
    return {
        "modelFormat": {"name": "plain"},
        "env": [{"name": "VERSION", "value": model.version}],
        "ports": [{"containerPort": model.port, "protocol": "TCP"}],
    }
