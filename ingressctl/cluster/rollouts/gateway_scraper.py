"""Read the counters of a rollout's two versions from the gateway's pods."""

from __future__ import annotations

import asyncio
from collections.abc import Sequence
from http import HTTPStatus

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
from ingressctl.cluster.fairness import NestedLimiter
from ingressctl.cluster.rollouts.comparison import answering_pods
from ingressctl.rollouts.gateway_counts import Scrape, Versions

TIMEOUT_SECONDS, CONNECT_SECONDS = 5.0, 2.0
MAX_RESPONSE_BYTES = 2 << 20
MAX_REASON_LENGTH = 200
LIST_SECONDS = 5.0
"""How long rollouts share one list of a gateway's pods."""

_NAME_GATEWAYS = (
    "name the gateway's Service in the chart value rolloutGateways, or set prometheusUrl"
)


class _ReadError(Exception):
    """The message names the cause and the remedy."""


class GatewayScraper:
    """Finds the pods behind the gateways' Services. It keeps nothing while no gate is due."""

    def __init__(self, client: RestClient, slots: NestedLimiter) -> None:
        self._client, self._slots = client, slots
        self._lists: dict[Gateway, asyncio.Task[dict[str, str] | _ReadError]] = {}

    async def scrape(self, namespace: str, state: RolloutState) -> Scrape:
        """Read each pod once, even if several Services select it."""
        lists = await asyncio.gather(*(asyncio.shield(self._list(item)) for item in state.gateways))
        found = {
            gateway: pods
            for gateway, pods in zip(state.gateways, lists, strict=True)
            if pods and not isinstance(pods, _ReadError)
        }
        if not found:
            names = " or ".join(map(str, state.gateways)) or "of a known gateway"
            missing = f"no pod runs behind the Service {names}; {_NAME_GATEWAYS}"
            return Scrape({}, False, str(next(filter(None, lists), missing)))
        targets = {key: (gw.proxy, ip) for gw, pods in found.items() for key, ip in pods.items()}
        timeout = aiohttp.ClientTimeout(total=TIMEOUT_SECONDS, sock_connect=CONNECT_SECONDS)
        async with aiohttp.ClientSession(timeout=timeout, auto_decompress=False) as session:
            reads = (self._read(session, namespace, state, *item) for item in targets.values())
            results = dict(zip(targets, await asyncio.gather(*reads), strict=True))
        read = {key: result for key, result in results.items() if isinstance(result, Versions)}
        problems = (
            f"cannot read the pods of the gateway {gateway}: {results[min(pods)]}"
            for gateway, pods in found.items()
            if read.keys().isdisjoint(pods)
        )
        return Scrape(read, len(read) == len(results), next(problems, ""))

    def _list(self, gateway: Gateway) -> asyncio.Task[dict[str, str] | _ReadError]:
        if gateway not in self._lists:
            self._lists[gateway] = asyncio.create_task(self._find_pods(gateway))
            asyncio.get_running_loop().call_later(LIST_SECONDS, self._lists.pop, gateway)
        return self._lists[gateway]

    async def _find_pods(self, gateway: Gateway) -> dict[str, str] | _ReadError:
        """Return the address of each pod, by a key that changes when the pod restarts."""
        path = f"/api/v1/namespaces/{gateway.namespace}/services/{gateway.name}"
        try:
            async with asyncio.timeout(TIMEOUT_SECONDS):
                selector = get_mapping(await get_if_exists(self._client, path), "spec", "selector")
                pods = await answering_pods.list_pods(self._client, gateway.namespace, selector)
        except (ApiStatusError, TransportError, TimeoutError) as error:
            reason = api_errors.describe_failure(error)
            if isinstance(error, ApiStatusError) and error.status == HTTPStatus.FORBIDDEN:
                reason = f"the controller lacks the permission; {_NAME_GATEWAYS}"
            return _ReadError(f"cannot list the pods of the gateway {gateway}: {reason}")
        addresses = {_identify(pod): get_text(pod, "status", "podIP") for pod in pods}
        return {key: address for key, address in addresses.items() if address}

    async def _read(
        self,
        session: aiohttp.ClientSession,
        namespace: str,
        state: RolloutState,
        proxy: Proxy,
        address: str,
    ) -> Versions | _ReadError:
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
        except (aiohttp.ClientError, ValueError) as error:
            reason = api_errors.describe_failure(error)[:MAX_REASON_LENGTH]
        else:
            return Versions(stats.get(canary, {}), stats.get(stable, {}))
        remedy = f"let the controller reach their port {port}, or set prometheusUrl"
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
                raise ValueError(f"the response exceeds {MAX_RESPONSE_BYTES >> 20} MiB")
    return proxy_stats.parse(body.decode(errors="replace"))


def _get_backend(series: Sequence[Series], proxy: Proxy) -> str:
    return next((item.backend for item in series if item.proxy == proxy), "")


def _identify(pod: Raw) -> str:
    containers = list_items(pod.get("status"), "containerStatuses")
    return f"{uid_of(pod)}/{sum(item.get('restartCount', 0) for item in containers)}"
