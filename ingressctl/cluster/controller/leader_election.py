"""Leader election with a Lease, using KServe's timing and releasing on shutdown.

The official client's implementation never releases its Lease, relies on the wall clock and stops
after a failed request, so it is not used. `is_leader` expires without any task running: it is true
only for a period after each renewal that is shorter than the lease duration. A timer reports the
expiry without waiting for a pending renewal, so that in-flight writes are aborted in time.

Controllers with different scopes each need their own `--lease-namespace`, which the chart sets.
Otherwise they compete for one Lease, and only the winner writes.
"""

import asyncio
import contextlib
import logging
import time
from collections.abc import Callable
from datetime import UTC, datetime
from typing import Any

from ingressctl.api.records import Record
from ingressctl.cluster.client import api_errors
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.rest import (
    RestClient,
    TransportError,
    get_if_exists,
    sleep_unless_stopped,
)

RELEASE_TIMEOUT_SECONDS = 1.0
"""Maximum time spent releasing the Lease during shutdown."""

_REQUEST_SHARE = 0.3
"""The part of the renew deadline that one request may take. Two in a row may then hang."""

LOG = logging.getLogger("ingressctl.lease")

_LEASE = {"apiVersion": "coordination.k8s.io/v1", "kind": "Lease"}


class LeaseTiming(Record):
    """Lease duration, renew deadline and retry period, in seconds."""

    duration: float = 15.0
    deadline: float = 10.0
    period: float = 1.0


class LeaderElector:
    """Competes for the Lease and calls `on_change` when leadership is gained or lost."""

    def __init__(
        self,
        client: RestClient,
        *,
        namespace: str,
        name: str,
        identity: str,
        on_change: Callable[[bool], None],
        timing: LeaseTiming | None = None,
    ) -> None:
        self._client = client
        self._root = f"/apis/coordination.k8s.io/v1/namespaces/{namespace}/leases"
        self._name = name
        self._identity = identity
        self._on_change = on_change
        self._timing = timing or LeaseTiming()
        self._leader_until = 0.0
        self._reported_leader = False
        self._last_error = ""
        self._expiry_timer: asyncio.TimerHandle | None = None
        self._observed = ("", "", 0.0)
        self.attempted = asyncio.Event()
        """Set once the first attempt to acquire the lease has ended."""

    @property
    def is_leader(self) -> bool:
        """Whether this replica may write now."""
        return time.monotonic() < self._leader_until

    async def run(self, stop: asyncio.Event) -> None:
        """Acquire and renew the Lease until `stop` is set, then release it."""
        stopped = asyncio.ensure_future(stop.wait())
        try:
            while not stop.is_set():
                attempt = asyncio.ensure_future(self._attempt())
                await asyncio.wait({attempt, stopped}, return_when=asyncio.FIRST_COMPLETED)
                if not attempt.done():
                    attempt.cancel()  # a slow server must not delay shutdown
                    break
                attempt.result()
                self.attempted.set()
                await sleep_unless_stopped(self._timing.period, stop)
            await self._step_down()
        finally:
            stopped.cancel()
            self._stop_timer()

    async def _attempt(self) -> None:
        try:
            async with asyncio.timeout(self._timing.deadline):
                await self._acquire_or_renew()
        except (ApiStatusError, TransportError, TimeoutError) as error:
            self._log_failure(str(error) or "request timed out")
        else:
            self._last_error = ""

    def _log_failure(self, text: str) -> None:
        """Log a failure unless it repeats the previous one; attempts run every second."""
        if text != self._last_error:
            self._last_error = text
            LOG.warning(
                "cannot acquire or renew the leader Lease",
                extra={"keys": {"lease": f"{self._root}/{self._name}", "error": text}},
            )

    async def _acquire_or_renew(self) -> None:
        started = time.monotonic()
        async with self._limit_request():
            lease = await get_if_exists(self._client, f"{self._root}/{self._name}")
        if lease is None:
            lease = {"metadata": {"name": self._name}}
        spec = lease.get("spec") or {}
        if spec.get("holderIdentity") != self._identity and not self._is_available(spec):
            self._set_deadline(0.0)
            return
        body = {**lease, **_LEASE, "spec": self._build_spec(spec)}
        exists = "resourceVersion" in lease["metadata"]
        path = f"{self._root}/{self._name}" if exists else self._root
        try:
            async with self._limit_request():
                await self._client.send("PUT" if exists else "POST", path, None, body)
        except ApiStatusError as error:
            if error.status == api_errors.CONFLICT:
                return  # another replica or an earlier attempt wrote first; retry
            raise
        self._set_deadline(started + self._timing.deadline)

    def _limit_request(self) -> asyncio.Timeout:
        """Return a timeout for a leader's request that leaves time to retry on a new connection."""
        return asyncio.timeout(self._timing.deadline * _REQUEST_SHARE if self.is_leader else None)

    def _set_deadline(self, deadline: float) -> None:
        """Set the time at which leadership expires.

        A deadline that has already passed is reported first, because writes skipped in the gap must
        be retried.
        """
        self._notify_if_changed()
        self._leader_until = deadline
        self._notify_if_changed()
        self._stop_timer()
        if self.is_leader:
            remaining = deadline - time.monotonic()
            self._expiry_timer = asyncio.get_running_loop().call_later(
                remaining + 0.002, self._notify_if_changed
            )

    def _stop_timer(self) -> None:
        if self._expiry_timer is not None:
            self._expiry_timer.cancel()
            self._expiry_timer = None

    def _is_available(self, spec: dict[str, Any]) -> bool:
        """Return whether the Lease was released or has not been renewed for its duration.

        Expiry is measured on the local clock, because other machines' clocks are not trusted.
        """
        holder, renewed = str(spec.get("holderIdentity") or ""), str(spec.get("renewTime") or "")
        if not holder:
            return True
        if self._observed[:2] != (holder, renewed):
            self._observed = (holder, renewed, time.monotonic())
        duration = float(spec.get("leaseDurationSeconds") or self._timing.duration)
        return time.monotonic() - self._observed[2] > duration

    def _build_spec(self, spec: dict[str, Any]) -> dict[str, Any]:
        now = datetime.now(UTC).strftime("%Y-%m-%dT%H:%M:%S.%fZ")
        is_holder = spec.get("holderIdentity") == self._identity
        transitions = int(spec.get("leaseTransitions") or 0)
        return {
            **spec,
            "holderIdentity": self._identity,
            "leaseDurationSeconds": max(1, round(self._timing.duration)),
            "acquireTime": spec.get("acquireTime") if is_holder else now,
            "renewTime": now,
            "leaseTransitions": transitions if is_holder else transitions + 1,
        }

    def _notify_if_changed(self) -> None:
        leading = self.is_leader
        if leading != self._reported_leader:
            self._reported_leader = leading
            self._on_change(leading)

    async def _step_down(self) -> None:
        """Release the Lease so that another replica need not wait for it to expire."""
        self._set_deadline(0.0)
        with contextlib.suppress(ApiStatusError, TransportError, TimeoutError):
            async with asyncio.timeout(RELEASE_TIMEOUT_SECONDS):
                try:
                    await self._release()
                except ApiStatusError:  # a cancelled renewal may have been stored meanwhile
                    await self._release()

    async def _release(self) -> None:
        lease = await self._client.get(f"{self._root}/{self._name}")
        spec = lease.get("spec") or {}
        if spec.get("holderIdentity") == self._identity:
            body = {**lease, **_LEASE, "spec": {**spec, "holderIdentity": ""}}
            await self._client.send("PUT", f"{self._root}/{self._name}", None, body)
