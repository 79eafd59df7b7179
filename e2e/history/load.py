"""Send requests to every URL of a service, with and without its key, and judge each response.

While a change is under way, a response may fit the state before it or any state since. Once the
service is Ready, it must fit the latest state. No version may get far more than its share.
"""

import asyncio
import bisect
import itertools
import time
from collections import Counter
from collections.abc import Mapping, Sequence
from typing import NamedTuple

import aiohttp

from e2e.addons import manifests
from e2e.history.service import DRAIN_SECONDS, KEY, Service, Url
from e2e.history.steps import State
from e2e.load.traffic import BODY, PATH
from ingressctl.core.model import REFUSAL_HEADER, TAG_REFUSAL

RATE = 60
"""The requests per second that all services share."""
SAMPLES_AT_ONCE = 10
TIMEOUT_SECONDS = 90
WINDOW = 50
EXCESS = 40
"""The percentage points by which a version may exceed its share of `WINDOW` requests in a row.

That is seven standard deviations of a 20% share.
"""


class Response(NamedTuple):
    """A response, whose status is 0 if there was none. Only a model reports a pod and a version."""

    status: int
    text: str = ""
    pod: str = ""
    version: str = ""


class _Answer(NamedTuple):
    """The version that answered a request, and its largest share. Requests count up as sent."""

    request: int
    version: str
    limit: int


class Failure(NamedTuple):
    """A response that no current state explains, and the steps that were under way."""

    service: Service
    time: str
    steps: str
    url: Url
    has_key: bool
    response: Response
    sent_at: float
    """On the monotonic clock. `time` is for finding the request in logs."""


def is_correct(response: Response, url: Url, has_key: bool, states: Sequence[State]) -> bool:
    """Return whether a response fits one of the states."""
    serving = [state for state in states if url.is_served(state)]
    admitting = [state for state in serving if has_key or not url.needs_key(state)]
    if response.pod:
        is_wanted = any(state.get_limit(response.version) for state in states)
        if url.tag == "latest":  # a tag reaches its revision at any share
            is_wanted |= any(response.version == f"v{state.latest}" for state in states)
        return bool(admitting) and response.status == 200 and is_wanted
    if url.tag and TAG_REFUSAL in response.text:  # the history's transformer drops the header
        return any(state.has_transformer or state.is_deleted for state in states)
    return len(serving) < len(states) or (response.status == 401 and admitting != serving)


class Load:
    """Requests at a fixed rate between `start` and `stop`, except while `is_paused`."""

    def __init__(
        self,
        service: Service,
        state: State,
        headers: Mapping[str, str],
        address: str = manifests.LOAD_BALANCER,
    ) -> None:
        self.sent = 0
        self.failures: list[Failure] = []
        self.is_paused = False
        self.unready = {"domain", "graph"}
        """The kinds of URLs that get no requests yet, because their own object may not be Ready."""
        self._answered: list[_Answer] = []
        self._service, self._headers, self._address = service, headers, address
        self._states, self._settled, self._steps = [state], 0, ""
        self._settled_at = [0.0]
        """When each state up to `_settled` became the oldest that is accepted."""
        self._tasks: set[asyncio.Task[object]] = set()

    def begin(self, step: str, state: State) -> None:
        """Accept the responses of another state too."""
        is_overlapping = self._settled < len(self._states) - 1
        self._steps = f"{self._steps}+{step}" if is_overlapping else step
        self._states.append(state)

    def settle(self) -> None:
        """Accept only the responses of the latest state."""
        self._settled = len(self._states) - 1
        self._settled_at += [time.monotonic()] * (len(self._states) - len(self._settled_at))

    async def start(self, rate: float, *, after_first_success: bool = False) -> None:
        """Start sending this many requests per second, at once or when each URL has answered."""
        self._session = aiohttp.ClientSession(
            connector=aiohttp.TCPConnector(limit=0),
            timeout=aiohttp.ClientTimeout(total=TIMEOUT_SECONDS),
        )
        if after_first_success:
            await asyncio.gather(*map(self._wait_for_success, self._service.list_urls()))
        self._sending = asyncio.create_task(self._send_steadily(rate))

    async def stop(self) -> None:
        """Stop sending and wait for the requests in flight."""
        self._sending.cancel()
        await asyncio.gather(self._sending, return_exceptions=True)
        await asyncio.gather(*self._tasks)
        await self._session.close()

    async def sample(self, url: Url, count: int) -> Counter[str]:
        """Send further requests with the key, and count the pods that answer."""
        pods = Counter[str]()
        for sent in range(0, count, SAMPLES_AT_ONCE):
            batch = (self._send(url, True) for _ in range(min(SAMPLES_AT_ONCE, count - sent)))
            pods.update(response.pod for response in await asyncio.gather(*batch))
        return pods

    def describe(self) -> str:
        """Return how many requests were sent, and which failed."""
        total = f"{self._service.namespace}: {self.sent} requests, {len(self.failures)} failed"
        return "\n  ".join((total, *summarize(self.failures)))

    async def _wait_for_success(self, url: Url) -> None:
        for _ in range(TIMEOUT_SECONDS):
            if url.kind in self.unready:
                return
            response = await self._post(url, {"x-api-key": KEY})
            if response.pod or response.text.startswith("The transformer"):
                return
            await asyncio.sleep(1)
        raise TimeoutError(f"{url} does not answer")

    async def _send_steadily(self, rate: float) -> None:
        requests = itertools.product((True, True, False), self._service.list_urls())
        for has_key, url in itertools.cycle(requests):
            if not self.is_paused and url.kind not in self.unready:
                task = asyncio.create_task(self._send(url, has_key))
                self._tasks.add(task)
                task.add_done_callback(self._tasks.discard)
            await asyncio.sleep(1 / rate)

    async def _send(self, url: Url, has_key: bool) -> Response:
        self.sent += 1
        number, first, began = self.sent, self._settled, time.strftime("%H:%M:%S")
        draining, sent_at = self._find_oldest_draining(), time.monotonic()
        response = await self._post(url, {"x-api-key": KEY} if has_key else {})
        if response.pod and self._service.is_called_directly(url):
            first = draining  # the router keeps its connection to a terminating pod
        states = self._states[first:]
        if response.pod and not url.tag:
            response = self._check_share(number, response, states)
        if not is_correct(response, url, has_key, states):
            steps = self._steps if first < len(self._states) - 1 else f"after {self._steps}"
            self.failures.append(
                Failure(self._service, began, steps, url, has_key, response, sent_at)
            )
        return response

    def _find_oldest_draining(self) -> int:
        """Return the position of the oldest state whose pods may still be terminating."""
        return max(bisect.bisect(self._settled_at, time.monotonic() - DRAIN_SECONDS) - 1, 0)

    def _check_share(self, number: int, response: Response, states: Sequence[State]) -> Response:
        """Turn a response into a failure if its version got too many of the requests before it.

        They count in the order of sending, because the activator releases held requests together.
        """
        version = response.version
        answer = _Answer(number, version, max(state.get_limit(version) for state in states))
        position = bisect.bisect(self._answered, answer)
        self._answered.insert(position, answer)
        recent = self._answered[max(position + 1 - WINDOW, 0) : position + 1]
        limits = [other.limit for other in recent if other.version == version]
        if 100 * len(limits) / WINDOW > max(limits) + EXCESS:
            return Response(0, f"far more than {max(limits)}% went to ", response.pod, version)
        return response

    async def _post(self, url: Url, key: Mapping[str, str]) -> Response:
        address = f"http://{self._address}{url.prefix}{PATH}"
        headers = {"Host": url.host, **self._headers, **key}
        headers |= {"Knative-Serving-Tag": url.tag} if url.tag else {}
        try:
            async with self._session.post(address, data=BODY, headers=headers) as response:
                is_relayed = url.kind == "graph" and response.status == 200
                if not (is_relayed or "x-pod" in response.headers):
                    text = response.headers.get(REFUSAL_HEADER) or await response.text()
                    return Response(response.status, text[:200])
                echoed = await response.json()
                if echoed["path"] != PATH and not is_relayed:
                    return Response(0, f"the model received {echoed['path']}", echoed["pod"])
                return Response(response.status, "", echoed["pod"], echoed["version"])
        except (aiohttp.ClientError, TimeoutError) as error:
            return Response(0, f"{type(error).__name__}: {error}")


def summarize(failures: Sequence[Failure]) -> list[str]:
    """Return a line for each group of like failures."""
    groups: dict[str, list[str]] = {}
    for item in failures:
        client, response = "with the key" if item.has_key else "anonymous", item.response
        answer = f"{response.status} {response.text}{response.version}"
        request = f"{item.url.kind} {item.url.host}{item.url.prefix}, {client}"
        groups.setdefault(f"{item.steps}: {request}: {answer}", []).append(item.time)
    return [f"{len(at)} from {min(at)} to {max(at)}: {text}" for text, at in groups.items()]
