"""Clusters in which Knative and its network layer are not ingressctl's, as most users have them."""

from dataclasses import replace

from ingressctl.core.compat.differences import KSERVE
from ingressctl.core.kinds import KNATIVE_INGRESS
from ingressctl.core.status import route_status
from ingressctl.reconcile import pipeline
from tests.simulator.controller import Process
from tests.simulator.kserve.cluster import KServeCluster


def is_knative_kind(kind):
    return kind == KNATIVE_INGRESS or kind in pipeline.SERVING


class Knative(Process):
    """A process that plays Knative. It sees no label or annotation of KServe's objects."""

    serves_envoy = False

    def __init__(self, cluster):
        changes = {"write": frozenset({"routes", "serving"}), "beside_kserve": True}
        installation = replace(cluster.installation, changes=changes | {"compat": KSERVE})
        super().__init__(cluster, installation, is_knative_kind)

    def _watch(self, ref, obj, is_deleted):
        if route_status.is_kserve_kind(obj):
            obj = {**obj, "metadata": {**obj["metadata"], "labels": {}, "annotations": {}}}
        super()._watch(ref, obj, is_deleted)


class BesideCluster(KServeCluster):
    """ingressctl writes only the routes, and applies a change of domain without approval."""

    def __init__(self, gateway, seed=0):
        super().__init__(gateway, seed, has_guard=False)
        own = {"write": frozenset({"routes"}), "ingress_classes": frozenset()}
        self.installation = replace(self.installation, changes=self.installation.changes | own)
        self.knative = None

    @property
    def is_caught_up(self):
        return super().is_caught_up and self.knative.is_idle and not self.knative.retrying

    def start(self):
        self.knative = self.knative or Knative(self)
        self.process = self.process or Process(self, None, lambda kind: not is_knative_kind(kind))
