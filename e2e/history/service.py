"""The manifests and URLs of the service under test."""

from dataclasses import dataclass
from typing import Any, NamedTuple

from e2e.addons.manifests import Object
from e2e.history.installations import Installation
from e2e.history.steps import State
from e2e.mesh.scenarios import build_model
from ingressctl.api.access import settings

MODES = ("Standard", "Knative")
NAME = "iris"
GRAPH = "chain"
INGRESS_DOMAIN = "example.com"
KEY = "the-key-of-alice"
DRAIN_SECONDS = 10


class Url(NamedTuple):
    """A public host and path prefix, and a tag for its header. `kind` tells what generates it."""

    kind: str
    host: str
    prefix: str = ""
    tag: str = ""

    def is_served(self, state: State) -> bool:
        """Return whether it answers in a state. The graph is labeled `exposed`."""
        others = {"domain": state.has_domain, "graph": True}
        return others.get(self.kind, not state.is_private) and not state.is_deleted

    def needs_key(self, state: State) -> bool:
        """Return whether it refuses anonymous requests. The graph has no keys of its own."""
        return state.has_keys and self.kind != "graph"


@dataclass(frozen=True, slots=True)
class Service:
    """An InferenceService that has a namespace to itself."""

    installation: Installation
    mode: str
    namespace: str
    ingress_domain: str = INGRESS_DOMAIN

    @property
    def domain(self) -> str:
        """The name of its DomainMapping."""
        return f"{self.namespace}.example.com"

    def is_called_directly(self, url: Url) -> bool:
        """Return whether a URL reaches the pods on connections that no proxy manages."""
        return (
            url.kind == "graph" and self.mode == "Standard" and not self.installation.has_sidecars
        )

    def list_urls(self) -> list[Url]:
        """Return every URL that it has in some state."""
        has_dots = self.mode == "Knative" and self.installation.has_login  # Knative's own template
        suffix = f"{self.namespace}.{self.ingress_domain}"
        predictor = f"{NAME}-predictor{'.' if has_dots else '-'}{suffix}"
        host = predictor.replace("-predictor", "")
        urls = [
            Url("service", host),
            Url("tag", host, tag="latest" if self.mode == "Knative" else "stable"),
            Url("graph", f"{GRAPH}-{suffix}"),
            Url("predictor", predictor),
            Url("domain", self.domain),
        ]
        path = Url("path", self.ingress_domain, f"/serving/{self.namespace}/{NAME}")
        return [*urls, path] if self.installation.has_paths else urls

    def build_prerequisites(self) -> list[Object]:
        """Return the Secret with the key, and the claim on the domain."""
        claim = {
            "apiVersion": "networking.internal.knative.dev/v1alpha1",
            "kind": "ClusterDomainClaim",
            "metadata": {"name": self.domain},
            "spec": {"namespace": self.namespace},
        }
        return [self._frame("v1", "Secret", "keys", stringData={"alice": KEY}), claim]

    def build(self, state: State) -> list[Object]:
        """Return the InferenceService, a graph that calls it, and its DomainMapping, if any."""
        version, kind = "serving.kserve.io/v1beta1", "InferenceService"
        obj = self._frame(version, kind, NAME, spec=self._build_spec(state))
        obj["metadata"]["annotations"] = {
            "serving.kserve.io/deploymentMode": self.mode,
            "serving.kserve.io/enable-tag-routing": "true",
            **({"autoscaling.knative.dev/window": "6s"} if self.mode == "Knative" else {}),
            **({settings.API_KEYS: "keys"} if state.has_keys else {}),
        }
        if state.has_transformer:  # it answers in place of the stable model
            env = self._build_model(state.stable)["env"]
            container = {"name": "kserve-container", "image": "echo", "env": env}
            obj["spec"]["transformer"] = {"containers": [container]}
        if state.is_private:
            obj["metadata"]["labels"] = {"networking.kserve.io/visibility": "cluster-local"}
        spec = {"ref": {"apiVersion": version, "kind": kind, "name": NAME}}
        mapping = self._frame(
            "serving.knative.dev/v1beta1", "DomainMapping", self.domain, spec=spec
        )
        return [obj, self._build_graph(), *([mapping] if state.has_domain else [])]

    def _build_graph(self) -> Object:
        spec = {"nodes": {"root": {"routerType": "Sequence", "steps": [{"serviceName": NAME}]}}}
        graph = self._frame("serving.kserve.io/v1alpha1", "InferenceGraph", GRAPH, spec=spec)
        graph["metadata"]["annotations"] = {"serving.kserve.io/deploymentMode": "Standard"}
        graph["metadata"]["labels"] = {"networking.kserve.io/visibility": "exposed"}
        return graph

    def _build_spec(self, state: State) -> Object:
        stable, latest = self._build_model(state.stable), self._build_model(state.latest)
        if self.mode == "Knative":
            split = {"canaryTrafficPercent": state.percent} if state.latest != state.stable else {}
            return {"predictor": {"model": latest, "minReplicas": 0, "maxReplicas": 1, **split}}
        spec: Object = {"predictor": {"model": stable}}
        if state.name:
            spec["predictor"]["name"] = state.name
        if state.percent or state.canary_name:
            predictor = {"name": state.canary_name or f"v{state.latest}", "model": latest}
            spec["canary"] = [{"trafficPercent": state.percent, "predictor": predictor}]
        return spec

    def _frame(self, version: str, kind: str, name: str, **fields: Any) -> Object:
        metadata = {"name": name, "namespace": self.namespace}
        return {"apiVersion": version, "kind": kind, "metadata": metadata, **fields}

    def _build_model(self, version: int) -> Object:
        """Like any model server, it must serve until the gateways have dropped its pod."""
        return build_model(f"v{version}", env=[{"name": "DRAIN", "value": str(DRAIN_SECONDS)}])
