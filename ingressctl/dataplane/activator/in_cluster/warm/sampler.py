"""Read the counters of warm requests from Envoy."""

import asyncio
import time
from collections.abc import Callable, Mapping

from ingressctl.dataplane.activator.in_cluster.envoy_admin import EnvoyAdmin
from ingressctl.extensions.serving.activator import warm_load
from ingressctl.extensions.serving.activator.state import RevisionKey
from ingressctl.extensions.serving.activator.warm_load import WarmLoad, WarmMeter

_QUERY = f"/stats?type=Counters&filter=^{warm_load.PREFIX}"
_WAIT_SECONDS = 0.4


class WarmSampler:
    """Passes the load since the previous sample to `on_sample`."""

    def __init__(
        self, admin: EnvoyAdmin, on_sample: Callable[[Mapping[RevisionKey, WarmLoad]], None]
    ) -> None:
        self._admin, self._on_sample = admin, on_sample
        self._meter = WarmMeter(starts_at_zero=False)
        self._task: asyncio.Task[None] | None = None

    def reset(self) -> None:
        """Restart the counters at zero, for an Envoy that has just started."""
        self.stop()
        self._meter = WarmMeter(starts_at_zero=True)
        self._on_sample({})

    async def sample(self) -> None:
        """Take a sample. If Envoy is slow, return without it, so that the report is not late."""
        if self._task is None or self._task.done():
            self._task = asyncio.create_task(self._read())
        await asyncio.wait([self._task], timeout=_WAIT_SECONDS)

    def stop(self) -> None:
        """Abandon the sample that is being read."""
        if self._task is not None:
            self._task.cancel()

    async def _read(self) -> None:
        text = await self._admin.call("GET", _QUERY)
        if text is None:  # its requests ended with it
            self._meter = WarmMeter(starts_at_zero=False)
            self._on_sample({})
        else:
            self._on_sample(self._meter.read_sample(text, time.time_ns() // 1_000_000))
