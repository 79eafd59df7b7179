"""A simulated cluster in which KServe writes the workloads. ingressctl also plays Knative."""

import json

from ingressctl.core.compat.differences import Compat
from tests.simulator import installations
from tests.simulator.cluster import Cluster
from tests.simulator.kserve.controller import KServe


class KServeInstallation(installations.Installation):
    def build_domain_config(self, domain="example.com", **more):
        """KServe's routing is off, and its router takes the graph as an argument."""
        more |= {"disableIngressCreation": True, "disableIstioVirtualHost": True}
        config, *others = super().build_domain_config(domain, **more)
        router = json.loads(config["data"]["router"])
        del router["graphSource"]
        config["data"]["router"] = json.dumps(router)
        return [config, *others]


class KServeCluster(Cluster):
    def __init__(self, gateway, seed=0, *, has_guard=True):
        changes = {"write": frozenset({"routes", "serving"}), "beside_kserve": True}
        changes["compat"] = Compat.parse("better,-keep-latest-revision")  # collect as Knative does
        provider = installations.BY_NAME[gateway].provider
        installation = KServeInstallation(gateway, provider, changes=changes)
        super().__init__(installation if has_guard else installation.without_guard(), seed)
        self.kserve = KServe(self)

    @property
    def is_caught_up(self):
        return self.kserve.is_idle and super().is_caught_up
