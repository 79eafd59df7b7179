"""Reconcile one service and read its routes, findings and status."""

from dataclasses import replace

from ingressctl.api.refs import ref_of
from ingressctl.core import findings
from ingressctl.core.kinds import SECRET
from ingressctl.core.provider_support.extensions import get_format
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.status import conditions
from ingressctl.plan.simulate import engine
from ingressctl.reconcile import registry
from ingressctl.reconcile.diff import sync_and_prune
from tests.access.builders import EVERYTHING, NOW

ENVOY = replace(EVERYTHING, provider="envoy", listed=frozenset({SECRET}))
KSERVICE = ("serving.knative.dev/v1", "Service")


class Result:
    """The state after a simulation."""

    def __init__(self, manifests, options=ENVOY, world=None):
        world = (world or Snapshot.of(())).overlay(manifests)
        simulation = engine.run(world, options, now=NOW)
        self.snapshot, self.steps = simulation.snapshot, simulation.steps
        self.routes = [route for step in self.steps for route in step.output.routes]
        self.messages = {
            finding.code: findings.format_message(finding)
            for step in self.steps
            for finding in step.findings
        }

    @property
    def public(self):
        """The policy of each public host, in xDS routes and in route objects."""
        providers = registry.load_providers()
        kinds = registry.list_routing_kinds(providers)
        stored = (obj for obj in self.snapshot if sync_and_prune.is_routing(obj, kinds))
        names = (
            get_format(obj, providers).list_public_hosts(obj, "cluster.local") for obj in stored
        )
        return dict.fromkeys(set().union(*names)) | {
            host.name: route.access
            for route in self.routes
            for group in route.groups
            if group.entries[0].reach == "public"
            for host in group.hosts
        }

    def get_reason(self, obj):
        return conditions.get_reason(self.snapshot.get(ref_of(obj))["status"], "Ready")
