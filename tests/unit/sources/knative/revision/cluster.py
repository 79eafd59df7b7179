"""A simulated cluster that reconciles Revisions and ServerlessServices. Tests play the rest."""

from datetime import UTC, datetime

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.refs import Ref
from ingressctl.core.kinds import Resource
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.status import conditions
from ingressctl.extensions.serving.resources import DEPLOYMENT, REVISION, SERVERLESS_SERVICE
from ingressctl.plan.simulate import engine
from ingressctl.sources.knative.revision import reconcile as revision
from ingressctl.sources.knative.serverless_service import reconcile as serverless_service

CONFIG_MAP = Resource("", "ConfigMap", "configmaps", ("v1",))
SOURCES = {
    REVISION.identity: revision.reconcile,
    SERVERLESS_SERVICE.identity: serverless_service.reconcile,
}
NOW = datetime(2030, 1, 1, tzinfo=UTC)
WORKLOAD = "iris-deployment"


def build(resource, name="iris", namespace="ml", **fields):
    version = resource.api_version(resource.versions[0])
    metadata = {"name": name, "namespace": namespace, "uid": f"{resource.kind}-uid"}
    return apply_merge_patch(
        {"apiVersion": version, "kind": resource.kind, "metadata": metadata}, fields
    )


def build_spec(**container):
    containers = [{"name": "model", "image": "dev.local/iris:1", **container}]
    return {"containers": containers, "timeoutSeconds": 60}


class Cluster:
    def __init__(self, **settings):
        self.settings = Settings(write=frozenset({"serving"}), **settings)
        self.snapshot = Snapshot({})

    def get(self, resource, name="iris", namespace="ml"):
        return self.snapshot.get(Ref(*resource.identity, namespace, name))

    def apply(self, resource, name="iris", namespace="ml", **fields):
        """Create or patch an object, and reconcile until nothing changes."""
        stored = self.get(resource, name, namespace) or build(resource, name, namespace)
        world = self.snapshot.overlay([apply_merge_patch(stored, fields)])
        result = engine.run(world, self.settings, now=NOW, sources=SOURCES, providers={})
        assert result.passes < engine.MAX_PASSES
        self.snapshot = result.snapshot

    def configure(self, name, data):
        self.apply(CONFIG_MAP, f"config-{name}", "knative-serving", data=data)

    def get_condition(self, kind, resource=REVISION):
        found = conditions.get_condition(self.get(resource)["status"], kind)
        return found.get("status"), found.get("reason", ""), found.get("message", "")

    @property
    def template(self):
        return self.get(DEPLOYMENT, WORKLOAD)["spec"]["template"]

    @property
    def sidecar(self):
        return self.template["spec"]["containers"][-1]


def deploy(annotations=None, **container):
    """Return a cluster with the Revision ml/iris."""
    cluster = Cluster()
    cluster.apply(REVISION, spec=build_spec(**container), metadata={"annotations": annotations})
    return cluster


def get_env(container):
    return {entry["name"]: entry.get("value", "") for entry in container["env"]}
