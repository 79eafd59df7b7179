"""Who enforces the timeout for the start of a response: the activator, or the queue-proxy.

The activator needs a round trip from Envoy for it. The queue-proxy is free, but its timer ignores
the time that a request has already waited for a pod.
"""

import asyncio

import pytest
from envoy.service.ext_proc.v3.external_processor_pb2 import ProcessingResponse

from ingressctl.dataplane.activator.admission import Admission
from ingressctl.dataplane.activator.ext_proc import Request, Target
from ingressctl.dataplane.activator.throttler import Throttler
from ingressctl.extensions.serving.activator.state import Timeouts

LONG_TIMEOUT, SHORT_TIMEOUT, LONG_WAIT = 300, 50, 100


class ExtProcCall:
    """Envoy's side of a call. It collects the activator's messages, and sends none."""

    def __init__(self):
        self.written = asyncio.Queue()
        self.write = self.written.put_nowait
        self.read = asyncio.Event().wait


@pytest.mark.parametrize(
    ("timeout_seconds", "wait_seconds", "expected"),
    [
        (LONG_TIMEOUT, 0, "queue-proxy"),
        (LONG_TIMEOUT, LONG_WAIT, "activator"),
        (SHORT_TIMEOUT, 0, "activator"),
    ],
)
async def test_a_long_timeout_is_left_to_the_queue_proxy_after_a_short_wait(
    monkeypatch, timeout_seconds, wait_seconds, expected
):
    loop = asyncio.get_running_loop()
    real_time, skipped_seconds = loop.time, 0
    monkeypatch.setattr(loop, "time", lambda: real_time() + skipped_seconds)
    call, throttler = ExtProcCall(), Throttler(max_requests=1)
    timeouts = Timeouts(from_arrival=timeout_seconds, once_started=timeout_seconds + 1)
    admission = Admission(throttler, timeouts)
    handler = asyncio.create_task(admission.serve(Request(call, {}), "revision", Target))
    await asyncio.sleep(0)  # the request now waits for a pod

    skipped_seconds = wait_seconds
    throttler.configure(["pod"], limit=0)
    response = ProcessingResponse.FromString(await call.written.get())
    handler.cancel()
    await asyncio.gather(handler, return_exceptions=True)

    asks_for_response_headers = response.HasField("mode_override")
    assert ("activator" if asks_for_response_headers else "queue-proxy") == expected
