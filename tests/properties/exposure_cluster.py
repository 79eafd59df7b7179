"""The settled state of a cluster with every provider, and a walk through its gateways."""

from dataclasses import replace as replace_settings

from ingressctl.api.knative import ingresses
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref, is_alias, ref_of
from ingressctl.core.model import External, Service
from ingressctl.core.provider import ProviderOutput
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.status import route_record
from ingressctl.core.table import Hop, Request
from ingressctl.plan.simulate import engine, serving_storage
from ingressctl.reconcile import pipeline, registry
from tests.access import builders
from tests.access.builders import NOW
from tests.kingress.builders import build, istio_gateways

CLASSES = {
    "envoy": "kourier",
    "istio": "istio",
    "gateway_api": "gateway-api",
    "contour": "contour",
    "ingress": "istio",
}
PROVIDERS = registry.load_providers()
FORWARDING = ("istio", "gateway_api", "contour")
LOCAL_GATEWAY = "ingressctl-gateway-internal.ingressctl.svc.cluster.local"
HOP = "ingressctl/hop"
GATEWAYS = ("kserve/gateway", "istio-system/knative-gateway", "istio-system/knative-local-gateway")


def configure(provider, **ingress):
    return builders.configure(CLASSES[provider], kserveIngressGateway=GATEWAYS[0], **ingress)


def _build_gateway(name):
    listener = {"name": "http", "port": 80, "protocol": "HTTP"}
    listener["allowedRoutes"] = {"namespaces": {"from": "All"}}
    spec = {"gatewayClassName": "any", "listeners": [listener]}
    return build("gateway.networking.k8s.io/v1", "Gateway", *name.split("/")[::-1], spec=spec)


def _separate(obj):
    """On the same pods and port, Istio would serve the local Gateway's hosts publicly."""
    if obj["kind"] != "Gateway" or "local" not in obj["metadata"]["name"]:
        return obj
    server = {"hosts": ["*"], "port": {"name": "http", "number": 8081, "protocol": "HTTP"}}
    return {**obj, "spec": {**obj["spec"], "servers": [server]}}


def build_settings(provider):
    return Settings(
        write=frozenset({"routes", "workloads", "serving"}),
        provider=provider,
        assume="ready",
        ingress_classes=frozenset(map(ingresses.expand_class, CLASSES.values())),
    )


def build_installed(provider, **ingress):
    gateways = (*map(_separate, istio_gateways()), *map(_build_gateway, GATEWAYS))
    return (*configure(provider, **ingress), *gateways, builders.secret())


class Cluster:
    """What `preview` predicts. The reconcilers of the objects in `crashed` fail."""

    def __init__(self, provider, monkeypatch, **ingress):
        self.ingress = ingress
        self.settings = build_settings(provider)
        self.snapshot = Snapshot.of(build_installed(provider, **ingress))
        self.crashed = set()
        monkeypatch.setattr(engine, "reconcile_one", self._reconcile)

    def apply(self, *objects):
        for obj in objects:
            stored = self.snapshot.get(ref_of(obj)) or {"metadata": {}}
            meta = {**stored["metadata"], "labels": {}, "annotations": {}, **obj["metadata"]}
            new = serving_storage.store(
                {**stored, **obj, "metadata": meta}, self.snapshot, self.settings
            )
            self.snapshot = self.snapshot.overlay([new])
        result = engine.run(self.snapshot, self.settings, now=NOW)
        assert result.passes < engine.MAX_PASSES
        self.snapshot = result.snapshot

    def switch(self, provider, **ingress):
        self.settings = replace_settings(self.settings, provider=provider)
        self.apply(*configure(provider, **self.ingress | ingress))

    def _reconcile(self, obj, reconcile, snapshot, settings, **options):
        """Record the xDS routes in the status, as the controller does."""
        reconcile = pipeline.reconcile_after_crash if ref_of(obj) in self.crashed else reconcile
        step = pipeline.reconcile_one(obj, reconcile, snapshot, settings, **options)
        text = route_record.build_update(obj, step.output.routes) if step.records_routes else None
        status = route_record.with_text(step.outcome.status or obj.get("status") or {}, text)
        return step if text is None else replace(step, outcome=replace(step.outcome, status=status))

    def list_routes(self):
        return [route for obj in self.snapshot for route in route_record.read(obj) or ()]

    def find_reached(self, *, has_key=False):
        """Return, for each Service with pods, the public hosts that reach it."""
        reader = Reader(self.snapshot, self.settings, providers=PROVIDERS)
        tables = [
            item.read(self.snapshot, reads=reader) for item in PROVIDERS.values() if item.kinds
        ]
        if routes := tuple(self.list_routes()):
            envoy = PROVIDERS["envoy"]
            resources = envoy.merge([ProviderOutput(routes[0].owner, (), routes)]).objects
            tables.append(envoy.read(resources, reads=reader))
        reached = {}
        for table in tables:
            for virtual_host in table.hosts:
                public = [entry for entry in virtual_host.entries if not _is_internal(entry)]
                for host in (
                    virtual_host.hosts if public and not (has_key and HOP in public) else ()
                ):
                    for name in _spell(host):
                        hop = table.match(Request("POST", name, "/", entry=public[0]))
                        for service in (
                            self._walk(hop, tables, 6, has_key) if has_key or _is_open(hop) else ()
                        ):
                            reached.setdefault(service, set()).add(host)
        return reached

    def _walk(self, hop, tables, depth, has_key):
        """Whatever has no pods, but the second hop, is the local gateway of every provider."""
        for index, (split, share) in enumerate(hop.rule.shares() if isinstance(hop, Hop) else ()):
            service = self._resolve(split.target) if share else None
            if service is not None:
                yield service
            elif share and depth:
                sent = hop.for_backend(index)
                host = sent.headers.get("host", sent.host)
                is_hop = split.target == Service(*HOP.split("/"))
                for table in tables:
                    for entry in [HOP] if is_hop else filter(_is_internal, table.entries):
                        following = table.match(Request("POST", host, "/", entry=entry))
                        if has_key or not is_hop or _is_open(following):
                            yield from self._walk(following, tables, depth - 1, has_key)

    def _resolve(self, target):
        address = (
            target.host if isinstance(target, External) else f"{target.name}.{target.namespace}"
        )
        for _ in range(8):
            name, namespace, *_ = f"{address}.".split(".")
            service = self.snapshot.get(Ref("", "Service", namespace, name))
            if service is None or namespace == "istio-system":
                return None
            if not is_alias(service):
                return None if "route" in "".join(_list_labels(service)) else ref_of(service)
            address = service["spec"]["externalName"]
        return None


def _is_open(hop):
    access = hop.rule.access if isinstance(hop, Hop) else None
    return not (access and access.requires_credentials)


def _list_labels(service):
    return service["metadata"].get("labels") or ()


def _spell(host):
    """A wildcard also admits the names of the services inside the cluster."""
    names = (f"{name}.{builders.NAMESPACE}.svc.cluster.local" for name in ("app", "lily"))
    return tuple(names) if host == "*" else (host,)


def _is_internal(entry):
    return any(word in entry for word in ("local", "internal", "mesh"))
