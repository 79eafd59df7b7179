"""Which refusals of the API server are retried, how often, and for how long."""

import asyncio
import time

import pytest

from ingressctl.cluster.client import api_errors, retries
from ingressctl.cluster.client.api_errors import ApiStatusError


class Server:
    """Refuses the first requests, and then responds."""

    def __init__(self, status, refusals, retry_after="0"):
        self.error = api_errors.parse_response(status, {"Retry-After": retry_after}, b"", "")
        self.refusals = refusals
        self.requests = 0

    async def respond(self):
        self.requests += 1
        if self.requests <= self.refusals:
            raise self.error
        return "ok"


@pytest.fixture
def delays(monkeypatch):
    recorded = []

    async def sleep(seconds):
        recorded.append(seconds)

    monkeypatch.setattr(asyncio, "sleep", sleep)
    return recorded


async def test_a_throttled_request_waits_as_long_as_the_server_asks(delays):
    server = Server(429, refusals=2, retry_after="3")
    assert await retries.send(server.respond) == "ok"
    assert delays == [3, 3]


async def test_the_last_refusal_is_raised(delays):
    server = Server(429, refusals=100)
    with pytest.raises(ApiStatusError):
        await retries.send(server.respond)
    assert server.requests == retries.ATTEMPTS
    assert delays[0] < delays[-1]


@pytest.mark.parametrize(
    ("status", "retry_after", "seconds_left"), [(403, "0", 100), (429, "61", 100), (429, "30", 20)]
)
async def test_other_errors_and_long_delays_are_raised_at_once(
    delays, status, retry_after, seconds_left
):
    server = Server(status, refusals=1, retry_after=retry_after)
    with pytest.raises(ApiStatusError):
        await retries.send(server.respond, deadline=time.monotonic() + seconds_left)
    assert not delays
