"""An API server proxy that kills the controller at selected writes."""

import json
import os
import signal
import ssl
from collections.abc import Callable
from pathlib import Path
from typing import Any

import aiohttp
import yaml
from aiohttp import web

from e2e import charts
from e2e.bed import kubeconfigs
from e2e.bed.bed import Bed
from tests.faults.fault_schedule import Fault, FaultSchedule, Timing
from tests.faults.proxy import DisconnectError, FaultProxy

WRITES = frozenset({"POST", "PUT", "PATCH", "DELETE"})
NOT_COUNTED = ("/leases", "/events", "/apis/authorization.k8s.io/")

CrashPredicate = Callable[[int], bool]
"""Decides whether to kill the controller at its n-th write."""


class CrashProxy(FaultProxy):
    """Counts a controller's writes and kills it at those that `should_crash` selects.

    Kills alternate between before and after the response is delivered. `on_write` sees each
    successful write before the controller does. `victim` returns the PID to kill.
    """

    def __init__(
        self,
        bed: Bed,
        should_crash: CrashPredicate,
        *,
        before: bool,
        on_write: Callable[[str, Any], None],
    ) -> None:
        no_faults = FaultSchedule(0, rate=0.0, timing=Timing())
        trust = ssl.create_default_context(cafile=str(bed.keys.ca))
        super().__init__(bed.url, no_faults, trust=trust)
        self._bed = bed
        self._should_crash, self._before, self._on_write = should_crash, before, on_write
        self.victim: Callable[[], int] = lambda: 0
        self.writes: list[str] = []
        self.killed: list[int] = []

    def kubeconfig(self, source: Path, path: Path) -> Path:
        """Write a copy of a ServiceAccount's kubeconfig that points at this proxy."""
        user = yaml.safe_load(source.read_text())["users"][0]["user"]
        return kubeconfigs.write_service_account(
            path,
            url=self.url,
            ca=self._bed.keys.ca,
            token=user["token"],
            namespace=charts.NAMESPACE,
        )

    async def _relay_response(
        self, request: web.Request, answer: aiohttp.ClientResponse, fault: Fault | None
    ) -> web.StreamResponse:
        if not _is_write(request):
            return await super()._relay_response(request, answer, fault)
        self.writes.append(f"{request.method} {request.path} {answer.status}")
        if answer.status < 300:
            self._on_write(request.path, json.loads(await answer.read()))
        if not self._should_crash(len(self.writes)):
            return await super()._relay_response(request, answer, fault)
        before, self._before = self._before, not self._before
        if before:
            self._kill()
            raise DisconnectError
        response = await super()._relay_response(request, answer, fault)
        self._kill()
        return response

    def _kill(self) -> None:
        victim = self.victim()
        if victim and victim not in self.killed:  # its earlier requests may still arrive
            self.killed.append(victim)
            os.kill(victim, signal.SIGKILL)


def _is_write(request: web.Request) -> bool:
    return request.method in WRITES and not any(part in request.path for part in NOT_COUNTED)
