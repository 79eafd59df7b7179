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
from tests.simulator import comparisons
from tests.simulator.installations import PUBLIC_GATEWAY
from tests.simulator.network import PREDICT
from tests.simulator.pods import DEFAULT_PORT

GATEWAYS_ANNOTATION = "serving.kserve.io/ingress-gateways"
KSERVE_LABEL = "networking.kserve.io/visibility"
KNATIVE_LABEL = "networking.knative.dev/visibility"
MIN_REPLICAS = 2
PLAN_WEIGHTS = (20, 60)


class Names(NamedTuple):
    """What the objects of a history are called."""

    name: str = "m"
    namespace: str = NAMESPACE
    other_domain: str = "example.net"
    """The domain that replaces example.com."""

    @classmethod
    def draw(cls, random):
        """Return names that contain each other, or the words from which hosts are composed."""
        name = random.choice(("m", "m", "m-predictor", "latest-m", "m-transformer", "g-explainer"))
        parts = (f"{name}-predictor", f"latest-{name}-predictor", f"{name}-transformer")
        namespace = random.choice((NAMESPACE, name, *(f"{part}s" for part in parts)))
        domains = ("example.com.example.net", *(f"{part}.example.net" for part in parts))
        return cls(name, namespace, random.choice(domains))

    @property
    def service(self):
        return Ref("serving.kserve.io", "InferenceService", self.namespace, self.name)

    @property
    def graph(self):
        return Ref("serving.kserve.io", "InferenceGraph", self.namespace, "g")

    @property
    def mapping(self):
        return Ref("serving.knative.dev", "DomainMapping", self.namespace, "shop.example.org")

    @property
    def private_tag(self):
        """The placeholder Service of the tag that a user may make private."""
        return Ref("", "Service", self.namespace, f"latest-{self.name}-predictor")

    def format_local_host(self, name):
        return f"{name}.{self.namespace}.svc.cluster.local"

    def parse_host(self, host):
        """Return the name of the object that a public or cluster-local host belongs to."""
        label = host.partition(".")[0]
        is_local = self.format_local_host(label).startswith(host)
        return label if is_local else label.removesuffix(f"-{self.namespace}")

    def build_prerequisites(self):
        spec = {"supportedModelFormats": [{"name": "plain", "autoSelect": True}], **builders.POD}
        kind = ("serving.kserve.io/v1alpha1", "ServingRuntime")
        runtime = build(*kind, "plain", self.namespace, spec=spec)
        requests = comparisons.build_requests(self.namespace)
        return builders.secret(namespace=self.namespace), runtime, requests


NAMES = Names()
SERVICE, GRAPH, MAPPING = NAMES.service, NAMES.graph, NAMES.mapping
PRIVATE_TAG, PREREQUISITES = NAMES.private_tag, NAMES.build_prerequisites()
COMPONENTS = ("predictor", "transformer", "explainer")
SIGNS = {
    "": {},
    "misspelled-label": {"labels": {"networking.kserve.io/visiblity": "cluster-local"}},
    "enable-auth": {"annotations": {"security.opendatahub.io/enable-auth": "true"}},
}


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
    has_comparison: bool = False
    """Whether the plan, if there is one, compares the canary's answers first."""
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
    """Whether the user labels `Names.private_tag`, if it exists."""
    graph_target: str = ""
    """The component or "tag" that the graph calls by `serviceUrl`, even if it does not exist."""
    is_graph_exposed: bool = True
    """Whether the graph's owner has asked to publish it, even in front of a private model."""
    sign: str = ""
    """A key of `SIGNS`: the service asks for privacy in a way that nothing enforces."""
    obstacle: str = ""
    """Why the controller cannot apply the service: "pause", "invalid-spec" or "no-runtime"."""
    names: Names = NAMES

    @property
    def protection(self):
        """The fields that restrict access."""
        own = self.has_keys, self.is_private, self.private_component, self.has_private_tag
        return *own, self.sign, self.is_graph_exposed

    @property
    def lacks_authentication(self):
        return self.sign == "enable-auth" and not self.has_keys

    @property
    def is_graph_closed(self):
        """Whether the graph's step leads to something that is not meant to be public."""
        if self.is_graph_exposed or self.is_deleted:
            return False
        name = self.names.name
        called = f"{name}-{self.graph_target}" if self.graph_target in COMPONENTS else name
        return self.has_keys or self.is_host_private(self.format_host(called))

    @property
    def max_percent(self):
        """The largest share that the canary may get."""
        if not self.has_plan:
            return self.percent
        is_rejected = self.has_comparison and comparisons.WRONG in self.canary.version
        return 0 if is_rejected else PLAN_WEIGHTS[-1]

    @property
    def is_running(self):
        return not (self.is_deleted or self.is_stopped)

    @property
    def ports(self):
        return {model.port for model in (self.stable, self.canary) if model}

    @property
    def is_rolled_out(self):
        """Whether the canary has become the stable revision, as it does at 100% in Knative mode."""
        return bool(self.mode == "Knative" and self.canary and self.percent == 100)

    @property
    def spec(self):
        return self._build_service()["spec"]

    def build(self):
        """Return each object's manifest, or None if it must not exist."""
        names = self.names
        graph = builders.graph(GRAPH.name, self._select_gateways(), self.graph_mode, self._step)
        graph["metadata"]["labels"] = {KSERVE_LABEL: "exposed"} if self.is_graph_exposed else {}
        graph["spec"]["timeout"] = self.graph_timeout
        target = ("serving.kserve.io/v1beta1", SERVICE.kind, names.name)
        mapping = builders.mapping(MAPPING.name, *target)
        for manifest in (graph, mapping):
            manifest["metadata"]["namespace"] = names.namespace
        return {
            names.service: None if self.is_deleted else self._build_service(),
            names.graph: graph if self.graph_timeout else None,
            names.mapping: mapping if self.has_mapping else None,
        }

    @property
    def _step(self):
        names = self.names
        if not self.graph_target:
            return {"serviceName": names.name}
        is_tag = self.graph_target == "tag"
        name = names.private_tag.name if is_tag else f"{names.name}-{self.graph_target}"
        return {"serviceUrl": f"http://{names.format_local_host(name)}{PREDICT}"}

    def format_host(self, name):
        return f"{name}-{self.names.namespace}.{self.domain}"

    def is_host_private(self, host):
        """A host that belongs to no current component is as private as the entry component."""
        current = [
            "predictor",
            *(name for name in ("transformer", "explainer") if vars(self)[name]),
        ]
        entry = "transformer" if self.transformer else "predictor"
        components = {
            f"{tag}{self.names.name}-{name}": name
            for name in current
            for tag in ("", "latest-", "prev-")
        }
        component = components.get(self.names.parse_host(host), entry)
        has_sign = self.sign == "misspelled-label" or self.lacks_authentication
        return self.is_private or has_sign or component == self.private_component

    def list_calls(self):
        """Return the requests that must be answered once everything is ready."""
        if not self.is_running:
            return []
        calls = [call for call in self.list_own_calls() if not self.is_host_private(call.host)]
        if self.gateways and self.is_host_private(self.format_host(self.names.name)):
            calls = []  # the components' hosts are in the service's own route, which is private
        if not (self.graph_target or self.is_graph_closed):
            calls += self._send_to_gateways(self.list_graph_calls())
        is_mapped = self.has_mapping and not self.lacks_authentication
        return calls + ([Call(MAPPING.name)] if is_mapped else [])

    def list_knative_calls(self):
        """Return the requests that Knative's routes answer, unless gateways are selected."""
        own = self.list_own_calls() if self.mode == "Knative" else []
        graph = self.list_graph_calls() if self.graph_mode == "Knative" else []
        main = self.format_host(self.names.name)
        return [call for call in own if call.host != main] + self._send_to_gateways(graph)

    def list_graph_calls(self):
        return [Call(self.format_host(GRAPH.name))] if self.graph_timeout else []

    def list_own_calls(self):
        """Return the requests for the service's own hosts, whether or not they are public."""
        service = self.names.name
        host = self.format_host(service)
        calls = [Call(host), Call(self.format_host(f"{service}-predictor"))]
        for name in ("transformer", "explainer"):
            calls += [Call(self.format_host(f"{service}-{name}"))] if getattr(self, name) else []
        calls.append(Call(host, f"/v1/models/{service}:explain"))
        # A tag that cannot be delivered is refused, and any other must be answered.
        for tag in ("latest", "prev") if self.mode == "Knative" else ("blue",):
            calls.append(Call(host, headers=(("knative-serving-tag", tag),), is_split=False))
        hosts = (self.format_host(f"{tag}-{service}-predictor") for tag in self._list_tags())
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
            compare = {"compare": comparisons.COMPARE} if self.has_comparison else {}
            annotations[PLAN_ANNOTATION] = json.dumps({"steps": steps, **compare})
        labels = {self.label: "cluster-local"} if self.is_private else {}
        labels |= SIGNS[self.sign].get("labels", {})
        annotations |= SIGNS[self.sign].get("annotations", {})
        spec = self._build_knative_spec() if self.mode == "Knative" else self._build_standard_spec()
        for name in ("transformer", "explainer"):
            if image := getattr(self, name):
                spec[name] = {"containers": [{"name": "kserve-container", "image": image}]}
        if self.private_component in spec:
            spec[self.private_component]["labels"] = {KNATIVE_LABEL: "cluster-local"}
        self._add_obstacle(annotations, spec["predictor"])
        meta = {"annotations": annotations, "labels": labels}
        kind = ("serving.kserve.io/v1beta1", SERVICE.kind)
        return build(*kind, self.names.name, self.names.namespace, meta=meta, spec=spec)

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
