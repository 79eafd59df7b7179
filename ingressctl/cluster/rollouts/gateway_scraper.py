"""Read the counters of a rollout's two versions from the gateway's pods.

At each check, the leader asks every gateway pod for the two versions' series. The check is
inconclusive if a whole gateway is unreachable, but the requests that could be read can still fail a
gate. A restarted pod loses one `interval` of requests, and a new leader starts the `window` again.
The stable version's last hour reaches back only to the first step, or to that change of leader.
"""

import asyncio
from collections.abc import Sequence
from http import HTTPStatus
from typing import NamedTuple

import aiohttp
from yarl import URL

from ingressctl.api.formats import proxy_stats
from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.formats.proxy_stats import Gateway, Stats
from ingressctl.api.formats.request_metrics import Proxy, Series
from ingressctl.api.kserve.rollouts import RolloutState
from ingressctl.api.refs import Raw, uid_of
from ingressctl.cluster.client import api_errors
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.rest import RestClient, TransportError, get_if_exists
from ingressctl.cluster.fairness import NestedLimiter, Pacer
from ingressctl.cluster.rollouts.comparison import answering_pods
from ingressctl.core.status import conditions
from ingressctl.rollouts.gateway_counts import Scrape, Versions

TIMEOUT_SECONDS, CONNECT_SECONDS = 5.0, 2.0
MAX_RESPONSE_BYTES = 2 << 20
MAX_REASON_LENGTH = 200
LIST_SECONDS = 5.0
"""The time for which rollouts share one list of a gateway's pods."""
SCRAPES_PER_SECOND, SCRAPE_BURST = 4, 100
"""The rate limit for scraping a gateway pod, which all rollouts of one namespace share."""

_NAME_GATEWAYS = (
    "name every gateway's Service in the chart value rolloutGateways, or set prometheusUrl"
)
_DROP_LABELS = "drop labels with many values in Istio's Telemetry resources, or set prometheusUrl"


class _Pod(NamedTuple):
    name: str
    proxy: Proxy
    address: str
    is_serving: bool
    """Whether it gets new requests, unlike one that starts or terminates."""


class _ReadError(Exception):
    """The message names the cause and the remedy."""


class GatewayScraper:
    """Finds the pods behind the gateways' Services. It keeps nothing while no gate is due."""

    def __init__(self, client: RestClient, slots: NestedLimiter) -> None:
        self._client, self._slots = client, slots
        self._lists: dict[Gateway, asyncio.Task[dict[str, _Pod] | _ReadError]] = {}
        self._pacer = Pacer(SCRAPES_PER_SECOND, SCRAPE_BURST)

    async def scrape(self, namespace: str, state: RolloutState) -> Scrape:
        """Read each pod once, even if several Services select it."""
        await self._pacer.wait(namespace)
        lists = await asyncio.gather(*(asyncio.shield(self._list(item)) for item in state.gateways))
        problems = [str(pods) for pods in lists if isinstance(pods, _ReadError)]
        found = {
            gateway: pods
            for gateway, pods in zip(state.gateways, lists, strict=True)
            if pods and not isinstance(pods, _ReadError)
        }
        if not found:
            names = " or ".join(map(str, state.gateways))
            missing = f"no pod runs behind the Service {names}; {_NAME_GATEWAYS}"
            return Scrape({}, False, next(iter(problems), missing))
        targets = {key: pod for pods in found.values() for key, pod in pods.items()}
        timeout = aiohttp.ClientTimeout(total=TIMEOUT_SECONDS, sock_connect=CONNECT_SECONDS)
        async with aiohttp.ClientSession(timeout=timeout, auto_decompress=False) as session:
            reads = (self._read(session, namespace, state, pod) for pod in targets.values())
            results = dict(zip(targets, await asyncio.gather(*reads), strict=True))
        read = {key: result for key, result in results.items() if isinstance(result, Versions)}
        problems += (
            f"cannot read the pods of the gateway {gateway}: {results[min(pods)]}"
            for gateway, pods in found.items()
            if read.keys().isdisjoint(pods)
        )
        pod_problems = (
            f"cannot read the gateway's pod {pod.name}: {results[key]}"
            for key, pod in targets.items()
            if pod.is_serving and key not in read
        )
        is_complete = len(read) == len(results) and not problems
        return Scrape(read, is_complete, next(iter(problems), ""), next(pod_problems, ""))

    def _list(self, gateway: Gateway) -> asyncio.Task[dict[str, _Pod] | _ReadError]:
        if gateway not in self._lists:
            self._lists[gateway] = asyncio.create_task(self._find_pods(gateway))
            asyncio.get_running_loop().call_later(LIST_SECONDS, self._lists.pop, gateway)
        return self._lists[gateway]

    async def _find_pods(self, gateway: Gateway) -> dict[str, _Pod] | _ReadError:
        """Return the pods that have an address, by a key that changes when the pod restarts."""
        path = f"/api/v1/namespaces/{gateway.namespace}/services/{gateway.name}"
        try:
            async with asyncio.timeout(TIMEOUT_SECONDS):
                service = await get_if_exists(self._client, path)
                selector = get_mapping(service, "spec", "selector")
                pods = await answering_pods.list_pods(self._client, gateway.namespace, selector)
        except (ApiStatusError, TransportError, TimeoutError) as error:
            reason = api_errors.describe_failure(error)
            if isinstance(error, ApiStatusError) and error.status == HTTPStatus.FORBIDDEN:
                reason = f"the controller lacks the permission; {_NAME_GATEWAYS}"
            return _ReadError(f"cannot list the pods of the gateway {gateway}: {reason}")
        if not selector and (service or gateway.is_required):
            fault = "has no selector" if service else "does not exist"
            return _ReadError(f"the gateway's Service {gateway} {fault}; {_NAME_GATEWAYS}")
        described = {_identify(pod): _describe(pod, gateway) for pod in pods}
        return {key: pod for key, pod in described.items() if pod.address}

    async def _read(
        self, session: aiohttp.ClientSession, namespace: str, state: RolloutState, pod: _Pod
    ) -> Versions | _ReadError:
        proxy, address = pod.proxy, pod.address
        canary, stable = (_get_backend(item, proxy) for item in (state.series, state.stable_series))
        has_durations = any(gate.metric == "latency" for gate in state.plan.gates)
        backends = list(filter(None, (canary, stable)))
        query = {"filter": proxy_stats.build_filter(proxy, backends, has_durations=has_durations)}
        port = proxy_stats.PORTS[proxy]
        url = URL.build(scheme="http", host=address, port=port, path=proxy_stats.PATH, query=query)
        try:
            async with self._slots.hold(namespace):
                stats = await _fetch(session, url)
        except TimeoutError:
            reason = "the request timed out"
        except proxy_stats.TooLargeError as error:
            return _ReadError(f"{error}; {_DROP_LABELS}")
        except (aiohttp.ClientError, ValueError) as error:
            reason = api_errors.describe_failure(error)[:MAX_REASON_LENGTH]
        else:
            return Versions(stats.get(canary, {}), stats.get(stable, {}))
        hint = ", as networkPolicy.istioGateways does on Kubeflow" if proxy == "istio" else ""
        remedy = f"let the controller reach the port {port}{hint}, or set prometheusUrl"
        return _ReadError(f"{reason}; {remedy}")


async def _fetch(session: aiohttp.ClientSession, url: URL) -> dict[str, Stats]:
    headers = {"Accept-Encoding": "identity"}
    async with session.get(url, headers=headers, allow_redirects=False) as response:
        if response.status != HTTPStatus.OK:
            raise ValueError(f"HTTP {response.status}")
        body = bytearray()
        async for chunk in response.content.iter_any():
            body += chunk
            if len(body) > MAX_RESPONSE_BYTES:
                raise proxy_stats.TooLargeError(
                    f"the response exceeds {MAX_RESPONSE_BYTES >> 20} MiB"
                )
    return proxy_stats.parse(body.decode(errors="replace"))


def _get_backend(series: Sequence[Series], proxy: Proxy) -> str:
    return next((item.backend for item in series if item.proxy == proxy), "")


def _describe(pod: Raw, gateway: Gateway) -> _Pod:
    is_ready = conditions.get_status(get_mapping(pod, "status"), "Ready") == "True"
    is_serving = is_ready and not get_text(pod, "metadata", "deletionTimestamp")
    name = f"{gateway.namespace}/{get_text(pod, 'metadata', 'name')}"
    return _Pod(name, gateway.proxy, get_text(pod, "status", "podIP"), is_serving)


def _identify(pod: Raw) -> str:
    containers = list_items(pod.get("status"), "containerStatuses")
    return f"{uid_of(pod)}/{sum(item.get('restartCount', 0) for item in containers)}"
