"""Ask a queue-proxy whether its pod can serve requests."""

from __future__ import annotations

from http import HTTPStatus

import aiohttp

from ingressctl.extensions.serving.activator import header_protocol
from ingressctl.extensions.serving.activator.backends import ProbeOutcome
from ingressctl.extensions.serving.activator.state import RevisionState

_TIMEOUT = aiohttp.ClientTimeout(total=11, sock_connect=0.3)
"""A queue-proxy holds a probe for up to 10 s, and answers as soon as its container is ready."""

_NAME = "queue"
_MESH_ERRORS = (HTTPStatus.BAD_GATEWAY, HTTPStatus.SERVICE_UNAVAILABLE)


class ProbeClient:
    """Sends each probe on a new connection, as the first request to the pod will be."""

    def __init__(self) -> None:
        connector = aiohttp.TCPConnector(limit=0, force_close=True)
        self._session = aiohttp.ClientSession(connector=connector, timeout=_TIMEOUT)

    async def probe(self, address: str, state: RevisionState) -> ProbeOutcome:
        """Probe an address of the revision."""
        headers = {"User-Agent": "Knative-Activator-Probe", header_protocol.PROBE: _NAME}
        if state.mesh.is_passthrough and state.service.host:
            headers |= {"Host": state.service.host, header_protocol.PASSTHROUGH: "true"}
        url = f"http://{address}/healthz"
        try:
            async with self._session.get(url, headers=headers, allow_redirects=False) as response:
                status, body = response.status, await response.content.read(len(_NAME) + 1)
        except (aiohttp.ClientError, TimeoutError):
            return ProbeOutcome.UNREACHABLE
        if status == HTTPStatus.OK and body == _NAME.encode():
            return ProbeOutcome.HEALTHY
        return ProbeOutcome.UNREACHABLE if status in _MESH_ERRORS else ProbeOutcome.UNHEALTHY

    async def close(self) -> None:
        """Close the session."""
        await self._session.close()
