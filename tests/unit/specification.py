"""Deploy a manifest to a simulated cluster, so that a test can state the result literally.

A manifest is the YAML of the InferenceService demo/iris, without the lines that every test would
repeat: its kind, its name, and the container of each component.
"""

import json
from datetime import UTC, datetime
from urllib.parse import urlsplit

import yaml

from ingressctl.api.records import replace
from ingressctl.api.refs import Ref, ref_of
from ingressctl.core.compat.differences import Compat
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.table import Request
from ingressctl.plan.simulate import engine, ready_workloads
from ingressctl.reconcile import pipeline, registry

NOW = datetime(2026, 1, 1, tzinfo=UTC)
IRIS = Ref("serving.kserve.io", "InferenceService", "demo", "iris")
INGRESS = {
    "ingressDomain": "example.com",
    "enableGatewayApi": True,
    "kserveIngressGateway": "edge/kserve",
    "ingressGateway": "edge/public",
    "localGateway": "edge/local",
    "localGatewayService": "local.edge.svc.cluster.local",
}
PATH_TEMPLATE = {"pathTemplate": "/{{ .Namespace }}/{{ .Name }}"}


def parse(text):
    """Return the value of an indented YAML text."""
    return yaml.load(text, yaml.CSafeLoader)


def build_config_map(namespace, name, data):
    metadata = {"namespace": namespace, "name": name}
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data}


def build_service(manifest):
    given = parse(manifest) or {}
    metadata = {"name": "iris", "namespace": "demo", **given.get("metadata", {})}
    metadata["uid"] = f"uid-{metadata['name']}"
    spec = {"predictor": {}, **given.get("spec", {})}
    components = [spec[name] for name in ("predictor", "transformer", "explainer") if name in spec]
    for component in components + [canary["predictor"] for canary in spec.get("canary", ())]:
        component.setdefault("containers", [{"name": "kserve-container", "image": "model:1"}])
    kind = {"apiVersion": "serving.kserve.io/v1beta1", "kind": "InferenceService"}
    return given | kind | {"metadata": metadata, "spec": spec}


class Cluster:
    """The state in which a manifest settles. Further keywords are fields of `Settings`."""

    def __init__(
        self, manifest="", *, mode="Standard", ingress=(), objects=(), compat="better", **settings
    ):
        defaults = {
            "provider": "istio",
            "assume": "ready",
            "write": frozenset({"routes", "workloads"}),
        }
        self.settings = Settings(compat=Compat.parse(compat), **defaults | settings)
        self._mode = mode
        knative = (
            build_config_map("knative-serving", "config-domain", {"example.com": ""}),
            build_config_map("knative-serving", "config-autoscaler", {}),
        )
        self.snapshot = Snapshot.of(knative).overlay(objects)
        service = build_service(manifest)
        self._ref = ref_of(service)
        self.store(self.build_config(ingress), service)

    def build_config(self, ingress):
        data = {"ingress": INGRESS | dict(ingress), "deploy": {"defaultDeploymentMode": self._mode}}
        texts = {key: json.dumps(value) for key, value in data.items()}
        return build_config_map(
            "kserve", "inferenceservice-config", texts | {"inferenceService": "{}"}
        )

    def store(self, *objects, passes=engine.MAX_PASSES):
        """Write objects, and reconcile until nothing changes. One pass shows a transition."""
        result = engine.run(self.snapshot.overlay(objects), self.settings, now=NOW, passes=passes)
        self.snapshot = result.snapshot
        [self.result] = (step for step in result.steps if step.ref == self._ref)
        return self

    def edit(self, manifest, **options):
        return self.store(build_service(manifest) | {"status": self.status}, **options)

    def build_routes(self, manifest):
        """Return the routes of a running controller's first reconcile after an edit.

        The workloads still report their previous state, and no restriction has been applied.
        """
        service = build_service(manifest) | {"status": self.status}
        snapshot = self.snapshot.overlay([service, *self._list_running_knative_services()])
        snapshot.is_live = True
        reader = Reader(
            snapshot,
            replace(self.settings, assume="observed"),
            providers=registry.load_providers(),
            claimants=pipeline.CLAIMANTS,
        )
        return pipeline.SOURCES[IRIS.group_kind](service, reader=reader, now=NOW).routes

    def _list_running_knative_services(self):
        reader = Reader(self.snapshot, self.settings, providers={})
        services = self.snapshot.list(KNATIVE_SERVICE)
        return [ready_workloads.start_revision(service, reader) for service in services]

    def restart(self, **settings):
        self.settings = replace(self.settings, **settings)
        return self.store()

    def get(self, kind, name="iris"):
        return self.list(kind)[name]

    def list(self, kind):
        return {ref_of(obj).name: obj for obj in self.snapshot if obj["kind"] == kind}

    @property
    def status(self):
        return self.snapshot.get(self._ref)["status"]

    @property
    def codes(self):
        return sorted(finding.code for finding in self.result.findings)

    @property
    def table(self):
        """The routes that the provider reads back from its objects."""
        providers = registry.load_providers()
        provider = providers[self.settings.provider]
        if not provider.kinds:
            return provider.build_table(self.result.output.routes)
        reader = Reader(self.snapshot, self.settings, providers=providers)
        return provider.read(self.snapshot, reads=reader)

    def list_hosts(self, gateway=None):
        """Return the hosts at which a gateway forwards "/". The default is every public one."""
        names = {name for virtual_host in self.table.hosts for name in virtual_host.hosts}
        return {name for name in names if self.send(f"http://{name}/", gateway=gateway)}

    def send(self, url, headers=None, gateway=None):
        """Return the hop that a request takes, or None for a 404."""
        parts, table = urlsplit(url), self.table
        entries = table.entries or ("",)
        public = [name for name in entries if name not in ("edge/local", "local", "mesh")]
        request = Request("POST", parts.netloc, parts.path, headers or {})
        hops = (
            table.find_hop(replace(request, entry=name))
            for name in ([gateway] if gateway else public)
        )
        return next(filter(None, hops), None)

    def get_weights(self, url, headers=None):
        """Return the weight that is written for each Service and port that a request may reach."""
        splits = self.send(url, headers).rule.splits
        return {
            f"{split.target.name}:{split.port}": 100 if split.weight is None else split.weight
            for split in splits
        }
