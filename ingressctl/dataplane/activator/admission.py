"""Take one request through a revision's queue and timeouts."""

import asyncio
from collections.abc import Callable
from http import HTTPStatus
from typing import Literal

from ingressctl.dataplane.activator.ext_proc import Request, Target
from ingressctl.dataplane.activator.throttler import Throttler, UnavailableError
from ingressctl.extensions.serving.activator import affinity
from ingressctl.extensions.serving.activator.state import Timeouts

Result = Literal["canceled", "forwarded", "unavailable", "timeout"]

_HOLD_MARGIN = 0.1
_MAX_HOLD_MARGIN_SECONDS = 1
_NEGLIGIBLE_WAIT = 0.1


class Admission:
    """A request's claim on a slot, from its arrival until its response ends."""

    __slots__ = (
        "_awaits_start",
        "_has_ended",
        "_key",
        "_throttler",
        "_timeouts",
        "endpoint",
        "result",
    )

    def __init__(self, throttler: Throttler, timeouts: Timeouts) -> None:
        self._throttler, self._timeouts = throttler, timeouts
        self._awaits_start = self._has_ended = False
        self.endpoint = self._key = ""
        self.result: Result = "canceled"

    async def serve(
        self, request: Request, revision: str, build_target: Callable[[str], Target]
    ) -> None:
        """Hold the request, forward it and wait for its end, or answer it with the cause."""
        limit, once_started, _ = self._timeouts
        self._key = request.headers.get(affinity.HEADER, "")
        now = asyncio.get_running_loop().time
        end = now() + limit
        try:
            async with asyncio.timeout(None) as deadline:
                if not self._throttler.has_free_slot or self._key.startswith(affinity.PINNED):
                    deadline.reschedule(end - _compute_margin(limit))
                self.endpoint = await self._throttler.acquire(self._key)
                self.result, forwarded = "forwarded", now()
                last = forwarded + once_started if once_started else end
                self._awaits_start = _needs_own_timer(self._timeouts, end - forwarded)
                request.forward(build_target(self.endpoint), reports_start=self._awaits_start)
                while True:  # until the handler is cancelled
                    deadline.reschedule(end if self._awaits_start else last)
                    await request.pass_response_event()
                    self._awaits_start = False
        except UnavailableError as error:
            self.result = "unavailable"
            request.respond(HTTPStatus.SERVICE_UNAVAILABLE, f"{revision}: {error}")
        except TimeoutError:
            self.result = "timeout"
            body = f"{revision}: request timeout ({limit:g}s): {self._explain_timeout()}"
            request.respond(HTTPStatus.GATEWAY_TIMEOUT, body)
        finally:
            self._has_ended = True
            self._release()

    async def reassign(self) -> None:
        """Exchange the slot for one at another endpoint. Raises UnavailableError."""
        self._release()
        self.endpoint = await self._throttler.acquire(self._key, is_retry=True)
        if self._has_ended:
            self._release()
            raise UnavailableError("the request has ended")

    def _release(self) -> None:
        endpoint, self.endpoint = self.endpoint, ""
        if endpoint:
            self._throttler.release(endpoint)

    def _explain_timeout(self) -> str:
        if self.endpoint:
            return f"the response did not {'start' if self._awaits_start else 'finish'}"
        if not self._throttler.endpoints:
            return "no replica became ready"
        if self._throttler.is_at_ramp_limit:
            return "earlier held requests were still being released"
        return f"every replica was at its containerConcurrency of {self._throttler.limit}"


def _needs_own_timer(timeouts: Timeouts, remaining: float) -> bool:
    """Return whether the activator must itself time the start of a response.

    That delays the response by a round trip from Envoy to this process. So after a short wait, a
    long timeout is left to the queue-proxy.
    """
    has_waited = remaining < timeouts.from_arrival * (1 - _NEGLIGIBLE_WAIT)
    return bool(timeouts.once_started) and (has_waited or not timeouts.is_long)


def _compute_margin(limit: float) -> float:
    """Return how long before its timeout a held request expires.

    Without a margin, a gateway's equal timeout would hide the cause.
    """
    return min(limit * _HOLD_MARGIN, _MAX_HOLD_MARGIN_SECONDS)
