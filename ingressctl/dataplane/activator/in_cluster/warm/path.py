"""Connect the warm path to the activator's reports, metrics, probes and memory budget."""

import asyncio
import math
import time
from collections.abc import Mapping

from ingressctl.dataplane.activator.in_cluster.envoy_admin import EnvoyAdmin
from ingressctl.dataplane.activator.in_cluster.revision_table import RevisionTable
from ingressctl.dataplane.activator.in_cluster.warm.routes import WarmRoutes
from ingressctl.dataplane.activator.in_cluster.warm.sampler import WarmSampler
from ingressctl.dataplane.activator.in_cluster.warm.xds_server import XdsServer
from ingressctl.extensions.serving.activator.state import RevisionKey
from ingressctl.extensions.serving.activator.warm_load import WarmLoad
from ingressctl.extensions.serving.activator.warm_route import WarmOptions


class WarmPath:
    """Keeps Envoy's routes current, and accounts for the requests that use them."""

    def __init__(self, table: RevisionTable, admin: EnvoyAdmin) -> None:
        self._table = table
        self._loads: Mapping[RevisionKey, WarmLoad] = {}
        self._last_load = -math.inf
        self._sampled = asyncio.Event()
        self._sampler = WarmSampler(admin, self._record_sample)
        self.xds = XdsServer(lambda: table.source.is_synced, self._sampler.reset)
        options = WarmOptions(table.budget.list_warm_limits(), table.settings.prefers_least_busy)
        self.routes = WarmRoutes(table, self.xds, admin, options)
        table.on_change = self.routes.handle_change
        table.on_delete = self.routes.remove

    async def is_idle_for(self, seconds: float) -> bool:
        """Wait for the next sample, and return whether none has shown a request for this long."""
        self._sampled.clear()
        await self._sampled.wait()
        return not self._loads and time.monotonic() - self._last_load >= seconds

    async def end_period(self) -> None:
        """Add the warm load to the coming report, and update the routes."""
        await self._sampler.sample()
        self.routes.update_all(self._loads)

    def stop(self) -> None:
        """Stop sampling and probing. Envoy keeps its routes."""
        self._sampler.stop()
        self.routes.stop()
        self._record_sample({})

    def _record_sample(self, loads: Mapping[RevisionKey, WarmLoad]) -> None:
        table = self._table
        self._sampled.set()
        if loads:
            self._last_load = time.monotonic()
        table.reporter.record_warm_load(loads)
        for key in loads.keys() | self._loads.keys():
            load = loads.get(key)
            table.budget.set_warm_requests(key, load.active if load else {})
            if pods := table.get(key):
                pods.set_warm_load(load)
                if load:
                    table.metrics.count_warm_requests(key, load.results)
                    self.routes.record_load(key)
        self._loads = loads
