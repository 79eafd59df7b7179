"""Generate sets of overlapping HTTPRoutes and requests. Each set has its own domain."""

import random
from collections.abc import Iterator
from typing import Any

from e2e import gateway_config
from e2e.bed import gateways
from ingressctl.core.table import Request

BACKENDS = ("one", "two", "three", "four", "five")
NAMESPACE = "default"
PORT = gateway_config.KSERVE_PORT
_PATHS = ("/", "/v1", "/v1/", "/v1/models", "/v1/models/iris", "/v1x", "/v2/a")
_ALL = {"namespaces": {"from": "All"}}

Json = dict[str, Any]


def _build_object(kind: str, namespace: str, name: str, **spec: Any) -> Json:
    metadata = {"name": name, "namespace": namespace}
    return {
        "apiVersion": "gateway.networking.k8s.io/v1",
        "kind": kind,
        "metadata": metadata,
        "spec": spec,
    }


class RouteSet:
    """A Gateway, sometimes a ListenerSet, routes and requests, all determined by the seed."""

    def __init__(self, seed: int) -> None:
        self._random = random.Random(seed)
        self.name = f"set{seed}"
        self._domain = f"{self.name}.test"
        self._parents: list[Json] = []
        self.objects = list(self._build_parents())
        self.objects += [self._build_route(i) for i in range(self._random.randint(2, 4))]
        if self._has(0.2):
            self.objects.append(self._build_grpc_route())
        self.requests = [self._build_request() for _ in range(12)]

    def _pick(self, *options: Any) -> Any:
        return self._random.choice(options)

    def _has(self, probability: float) -> bool:
        return self._random.random() < probability

    def _build_listener(self, name: str, label: str) -> Json:
        listener = {"name": name, "port": PORT, "protocol": "HTTP"}
        allowed = _ALL if self._has(0.9) else {"namespaces": {"from": "Same"}}
        return {**listener, "hostname": f"{label}.{self._domain}", "allowedRoutes": allowed}

    def _build_parents(self) -> Iterator[Json]:
        listeners = [self._build_listener("wide", "*")]
        if self._has(0.4):
            listeners.append(self._build_listener("narrow", self._pick("a", "*.b")))
        parent = {"name": self.name, "namespace": "kserve"}
        self._parents += [parent, *({**parent, "sectionName": item["name"]} for item in listeners)]
        yield _build_object(
            "Gateway",
            "kserve",
            self.name,
            gatewayClassName=gateway_config.CLASS,
            addresses=[
                {"type": "Hostname", "value": gateways.Settings(namespace="kserve").hostname}
            ],
            listeners=listeners,
            allowedListeners=self._pick(_ALL, _ALL, {}),
        )
        if self._has(0.25):
            name, extra = f"{self.name}-extra", [self._build_listener("extra", "d")]
            self._parents.append({"kind": "ListenerSet", "name": name, "namespace": "kserve"})
            yield _build_object("ListenerSet", "kserve", name, parentRef=parent, listeners=extra)

    def _build_route(self, index: int) -> Json:
        labels = self._random.sample(("a", "*", "*.b", "c.b"), self._random.randint(0, 2))
        return _build_object(
            "HTTPRoute",
            NAMESPACE,
            f"{self.name}-{index}",
            parentRefs=[self._pick(*self._parents)],
            hostnames=[f"{label}.{self._domain}" for label in labels],
            rules=[self._build_rule() for _ in range(self._random.randint(1, 3))],
        )

    def _build_grpc_route(self) -> Json:
        method = self._pick(
            {"service": "v1", "method": "models"}, {"service": "v2"}, {"method": "a"}
        )
        rule = {
            "matches": self._pick([], [{"method": method}], [{"method": method}]),
            "backendRefs": [{"name": self._pick(*BACKENDS), "port": 80}],
        }
        parents = [self._pick(*self._parents)]
        return _build_object(
            "GRPCRoute", NAMESPACE, f"{self.name}-grpc", parentRefs=parents, rules=[rule]
        )

    def _build_match(self) -> Json:
        kind = self._pick("PathPrefix", "PathPrefix", "PathPrefix", "Exact", "RegularExpression")
        values = ("/v[12]/.*", "/v1.*") if kind == "RegularExpression" else _PATHS[:4]
        optional = {
            "method": self._pick("GET", "POST"),
            "headers": [{"name": "X-A", "value": "1"}],
            "queryParams": [{"name": "q", "type": "RegularExpression", "value": "[0-9]"}],
        }
        chosen = {key: value for key, value in optional.items() if self._has(0.15)}
        return {"path": {"type": kind, "value": self._pick(*values)}, **chosen}

    def _build_rule(self) -> Json:
        matches = [self._build_match() for _ in range(self._pick(1, 1, 2))]
        path = {"type": "ReplaceFullPath", "replaceFullPath": "/full"}
        if [match["path"]["type"] for match in matches] == ["PathPrefix"]:
            path = {
                "type": "ReplacePrefixMatch",
                "replacePrefixMatch": self._pick("/", "/n", "/n/"),
            }
        if self._has(0.15):
            fields = {"scheme": "https", "hostname": "moved.test", "port": 8443, "path": path}
            redirect = {key: value for key, value in fields.items() if self._has(0.5)}
            return {
                "matches": matches,
                "filters": [{"type": "RequestRedirect", "requestRedirect": redirect}],
            }
        rewrite = [{"type": "URLRewrite", "urlRewrite": {"hostname": "inner.test", "path": path}}]
        backend = {"name": self._pick(*BACKENDS), "port": 80}
        if self._has(0.12):
            backend |= self._pick(
                {"name": "missing"},
                {"kind": "Bucket"},
                {"namespace": "kserve"},
                {"weight": 0},
                {"filters": rewrite},
            )
        return {
            "matches": matches,
            "backendRefs": [backend],
            "filters": self._pick([], [], rewrite),
        }

    def _build_request(self) -> Request:
        host = f"{self._pick('a', 'c.b', 'e.b', 'd')}.{self._domain}"
        path = self._pick(*_PATHS) + self._pick("", "?q=1")
        return Request("GET", host, path, self._pick({}, {"x-a": "1"}), port=PORT)
