"""An aiohttp connector for SOCKS5 proxies.

aiohttp-socks is not used because it ignores `server_hostname`, which `tls-server-name` needs.
"""

import asyncio
import socket
from typing import Any

import aiohttp
from aiohttp.client_proto import ResponseHandler
from python_socks import ProxyError, ProxyType
from python_socks.async_.asyncio import Proxy
from yarl import URL

DEFAULT_PORT = 1080


class SocksConnector(aiohttp.TCPConnector):
    """Tunnels every connection. The proxy resolves host names, as with kubectl."""

    def __init__(self, proxy: URL, *, limit: int) -> None:
        super().__init__(limit=limit)
        self._proxy_url = proxy

    async def _create_connection(
        self, req: aiohttp.ClientRequest, traces: Any, timeout: aiohttp.ClientTimeout
    ) -> ResponseHandler:
        tls = self._get_ssl_context(req)
        async with asyncio.timeout(timeout.sock_connect):
            _, protocol = await self._loop.create_connection(
                self._factory,
                sock=await self._open_tunnel(req.url),
                ssl=tls,
                server_hostname=(req.server_hostname or req.host).rstrip(".") if tls else None,
            )
        return protocol

    async def _open_tunnel(self, server: URL) -> socket.socket:
        url = self._proxy_url
        host, port = url.raw_host or "", url.port or DEFAULT_PORT
        proxy = Proxy(ProxyType.SOCKS5, host, port, url.user, url.password, rdns=True)
        try:
            return await proxy.connect(server.raw_host or "", server.port or 0)
        except (ProxyError, OSError, ValueError) as error:
            raise aiohttp.ClientConnectionError(f"SOCKS5 proxy {host}:{port}: {error}") from None
