"""A simulated cluster that reconciles Routes and DomainMappings. Tests play everything else."""

import json
from datetime import UTC, datetime, timedelta

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.refs import Ref
from ingressctl.core.kinds import Resource
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.status import conditions
from ingressctl.extensions.serving.resources import (
    CONFIGURATION,
    DOMAIN_MAPPING,
    KINGRESS,
    REVISION,
    ROUTE,
)
from ingressctl.plan.simulate import engine
from ingressctl.sources.knative.domain_mapping import reconcile as domain_mapping
from ingressctl.sources.knative.route import reconcile as route

CONFIG_MAP = Resource("", "ConfigMap", "configmaps", ("v1",))
SOURCES = {ROUTE.identity: route.reconcile, DOMAIN_MAPPING.identity: domain_mapping.reconcile}
GATEWAY = {"domainInternal": "gateway.system.svc.cluster.local"}
LATEST = {"configurationName": "iris", "percent": 100}
PRIVATE = {"networking.knative.dev/visibility": "cluster-local"}


class Cluster:
    """Starts with the Configuration ml/iris, whose latest ready revision is iris-1."""

    def __init__(self, network=None, **settings):
        self.settings = Settings(write=frozenset({"serving"}), **settings)
        self.now = datetime(2030, 1, 1, tzinfo=UTC)
        self.snapshot, self.steps = Snapshot({}), {}
        self.configure("config-domain", {"example.com": ""})
        self.configure("config-network", network or {})
        self.release("iris-1")

    def get(self, resource, name="iris", namespace="ml"):
        return self.snapshot.get(Ref(*resource.identity, namespace * resource.namespaced, name))

    def apply(self, resource, name="iris", namespace="ml", **fields):
        """Create or patch an object, and reconcile until nothing changes."""
        version = resource.api_version(resource.versions[0])
        metadata = {"name": name, "namespace": namespace * resource.namespaced}
        empty = {"apiVersion": version, "kind": resource.kind, "metadata": metadata}
        obj = apply_merge_patch(self.get(resource, name, namespace) or empty, fields)
        self.snapshot = self.snapshot.overlay([obj])
        self.wait(0)

    def wait(self, seconds):
        self.now += timedelta(seconds=seconds)
        result = engine.run(
            self.snapshot, self.settings, now=self.now, sources=SOURCES, providers={}
        )
        assert result.passes < engine.MAX_PASSES
        self.snapshot, self.steps = result.snapshot, {step.ref.name: step for step in result.steps}

    def configure(self, name, data):
        self.apply(CONFIG_MAP, name, "knative-serving", data=data)

    def restrict_hosts(self, suffix):
        tenants = json.dumps({"tenants": [{"namespaces": ["ml"], "hostSuffixes": [suffix]}]})
        self.apply(CONFIG_MAP, "inferenceservice-config", "kserve", data={"ingress": tenants})

    def release(self, name, port_name="http1"):
        """Add a ready revision and make it the latest."""
        spec = {"containers": [{"ports": [{"name": port_name}]}]}
        self.apply(REVISION, name, spec=spec, status=build_status("True"))
        self.apply(CONFIGURATION, status={"latestReadyRevisionName": name})

    def route(self, *traffic, **metadata):
        self.apply(ROUTE, metadata=metadata, spec={"traffic": list(traffic or [LATEST])})

    def report(self, resource, name="iris", ready="True", **status):
        """Write the status of a child for its current generation."""
        generation = self.get(resource, name)["metadata"].get("generation", 0)
        status = {**build_status(ready), "observedGeneration": generation, **status}
        self.apply(resource, name, status=status)

    def serve(self, name="iris", address=GATEWAY):
        self.report(KINGRESS, name, privateLoadBalancer={"ingress": [address]})

    def get_condition(self, kind="Ready", resource=ROUTE, name="iris", namespace="ml"):
        condition = conditions.get_condition(self.get(resource, name, namespace)["status"], kind)
        return condition["status"], condition.get("reason", "")

    def list_public_rules(self, name="iris"):
        rules = self.get(KINGRESS, name)["spec"]["rules"]
        return {
            rule["hosts"][0]: rule["http"]["paths"]
            for rule in rules
            if rule["visibility"] == "ExternalIP"
        }

    def get_split(self, field="percent"):
        path = self.get(KINGRESS)["spec"]["rules"][0]["http"]["paths"][-1]
        return {split["serviceName"]: split[field] for split in path["splits"]}


def build_status(ready):
    return {"conditions": [{"type": "Ready", "status": ready}]}
