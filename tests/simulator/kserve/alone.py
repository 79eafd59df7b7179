"""A simulated cluster without ingressctl, in which the stand-in for KServe also writes the routes.

Istio serves Knative mode, and Gateway API serves Standard mode.
"""

import json

from ingressctl.api.refs import controller_ref, ref_of
from ingressctl.core.kinds import HTTP_ROUTE, INFERENCE_GRAPH, INFERENCE_SERVICE, VIRTUAL_SERVICE
from ingressctl.core.settings import Settings
from ingressctl.plan.simulate import engine
from tests.simulator import installations
from tests.simulator.cluster import Cluster
from tests.simulator.kserve.cluster import KServeInstallation
from tests.simulator.kserve.controller import MANAGER, KServe
from tests.simulator.kserve.knative import Knative

_INGRESSCTL_KEYS = ("provider", "secondHop", "gatewayImplementation")


class AloneInstallation(KServeInstallation):
    @property
    def mode(self):
        return "Knative" if self.provider == "istio" else "Standard"

    def build_domain_config(self, domain="example.com", **more):
        """KServe's routing is on, and its configuration has none of ingressctl's keys."""
        config, *others = super().build_domain_config(domain, **more)
        ingress = json.loads(config["data"]["ingress"])
        ingress = {key: value for key, value in ingress.items() if key not in _INGRESSCTL_KEYS}
        ingress |= {"disableIngressCreation": False, "disableIstioVirtualHost": False}
        ingress["enableGatewayApi"] = self.mode == "Standard"
        config["data"]["ingress"] = json.dumps(ingress)
        return [config, *others]


class RoutingKServe(KServe):
    """Writes an object's routes after its workloads, as `preview` predicts them."""

    watched_children = (*KServe.watched_children, HTTP_ROUTE, VIRTUAL_SERVICE)
    settings = Settings().with_setup("kserve")

    def clean_up(self):
        """Also delete the routes that KServe would not write again, and update the routers."""
        super().clean_up()
        for route in filter(controller_ref, self._api.list_kind(HTTP_ROUTE)):
            self._api.remove(ref_of(route))
        self._enqueue_all()

    def _watch(self, ref, obj, is_deleted):
        """KServe reads its ConfigMap only when it reconciles, so its users restart it."""
        super()._watch(ref, obj, is_deleted)
        if ref.name == "inferenceservice-config":
            self._enqueue_all()

    def _enqueue_all(self):
        for kind in (INFERENCE_SERVICE, INFERENCE_GRAPH):
            for owner in self._api.list_kind(kind):
                self._enqueue(ref_of(owner))

    async def _reconcile(self, obj):
        await super()._reconcile(obj)
        only, now = frozenset({ref_of(obj)}), self._api.now()
        simulation = engine.run(self._cluster.snapshot, self.settings, now=now, only=only, passes=1)
        for step in simulation.steps:
            for route in (*step.changes.created, *step.changes.changed):
                self._api.put({key: route[key] for key in route.keys() - {"status"}}, MANAGER)
            for ref in step.changes.deleted:
                self._api.remove(ref)


class AloneCluster(Cluster):
    def __init__(self, gateway, seed=0):
        provider = installations.BY_NAME[gateway].provider
        super().__init__(AloneInstallation(gateway, provider).without_guard(), seed)
        self.kserve = RoutingKServe(self)
        self.kserve.has_webhook = False

    @property
    def is_caught_up(self):
        return self.kserve.is_idle and self.process.is_idle

    def start(self):
        self.process = self.process or Knative(self)
