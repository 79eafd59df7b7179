"""The walk of `exposure_cluster`, through a simulated cluster with the real controller."""

from ingressctl.cluster.controller.guard.mass_change_guard import GuardOptions
from ingressctl.cluster.controller.reconcile_loop import ControllerOptions
from tests.properties import exposure_cluster
from tests.properties.exposure_cluster import PROVIDERS, build_installed, build_settings, configure
from tests.simulator.cluster import Cluster
from tests.simulator.installations import Installation, build_serving_objects


class ControlledCluster(exposure_cluster.Cluster):
    """Also has pauses and held changes, which only the controller acts on."""

    def __init__(self, provider, stack, **ingress):
        self.ingress, self._is_held = ingress, False
        objects = (*build_installed(provider, **ingress), *build_serving_objects())
        self._cluster = stack.enter_context(Cluster(self._install(provider), objects=objects))
        self.crashed = self._cluster.crashing

    @property
    def snapshot(self):
        return self._cluster.snapshot

    @property
    def settings(self):
        return self._cluster.installation.settings

    def apply(self, *objects):
        self._cluster.apply(*objects)
        self._cluster.settle()

    def switch(self, provider, *, is_held=False, **ingress):
        """Upgrade the chart. Nobody approves a held change."""
        self._is_held |= is_held
        self._cluster.crash()
        self._cluster.installation = self._install(provider)
        self._cluster.apply(*configure(provider, **self.ingress | ingress))
        self._cluster.start()
        self._cluster.settle()

    def _install(self, provider):
        wanted = build_settings(provider)
        fields = ("provider", "assume", "ingress_classes")
        guard = GuardOptions(percent=0, minimum=1 if self._is_held else 1000)
        return Installation(
            "every provider",
            "envoy",
            options=ControllerOptions(guard=guard),
            changes={name: getattr(wanted, name) for name in fields},
            more_providers=tuple(PROVIDERS),
        )
