"""Configure the official Kubernetes client for a context and keep its credentials current."""

import asyncio
import time
from typing import Any

import msgspec
from kubernetes.aio.client.configuration import Configuration

from ingressctl.api.records import replace
from ingressctl.cluster.client.kubeconfig import proxies
from ingressctl.cluster.client.kubeconfig.auth_providers import load_provider_credentials
from ingressctl.cluster.client.kubeconfig.credentials import (
    Credentials,
    format_basic,
    read_static_credentials,
)
from ingressctl.cluster.client.kubeconfig.errors import KubeconfigError
from ingressctl.cluster.client.kubeconfig.exec_plugin import PluginOptions, run_plugin
from ingressctl.cluster.client.kubeconfig.files import read_field
from ingressctl.cluster.client.kubeconfig.loader import ResolvedContext
from ingressctl.cluster.client.kubeconfig.tls import create_context

RETRY_SECONDS = 1.0

_plugin_cache: dict[bytes, Credentials] = {}
"""Credentials by user and cluster, so that a command that connects twice logs in once."""


class ClientConfiguration(Configuration):
    """The settings of one context. Call `load_credentials` before the first request.

    Pass `request_options` to each aiohttp request. Its TLS context is replaced when a
    certificate is rotated, which also stops the reuse of older connections.
    """

    def __init__(self, context: ResolvedContext, plugin_options: PluginOptions) -> None:
        cluster, user = context.cluster, context.user
        self._server = proxies.parse_url(cluster.server, "server")
        address = self._server.with_user(None).with_query(None).with_fragment(None)
        super().__init__(host=str(address).rstrip("/"))
        if self._server.scheme == "https":
            self.ssl_ca_cert = cluster.certificate_authority or None
            if user.client_certificate and user.client_key:
                self.cert_file, self.key_file = user.client_certificate, user.client_key
        self.context = context
        self.proxy_url = proxies.select_proxy(self._server, cluster.proxy_url)
        self.request_options: dict[str, Any] = {"server_hostname": cluster.tls_server_name or None}
        self._plugin_options = plugin_options
        self._credentials = Credentials()
        self._tls_material: tuple[bytes, bytes, bytes] | None = None
        self._lock = asyncio.Lock()
        self._next_refresh = 0.0
        self._refresh_error = ""

    async def load_credentials(self) -> None:
        """Read the credentials, running a plugin if necessary. Raises KubeconfigError."""
        is_tls = self._server.scheme == "https"
        is_private = is_tls or proxies.is_loopback(self._server)
        credentials = await self._fetch_credentials() if is_private else Credentials()
        if is_tls:
            self._update_tls(credentials)
        authorization = credentials.authorization
        if not authorization and self._server.user:
            authorization = format_basic(self._server.user, self._server.password or "")
        self.api_key = {"BearerToken": authorization} if authorization else {}
        self._credentials = credentials
        self._refresh_error = ""

    async def reload_credentials(self, context: ResolvedContext) -> None:
        """Replace rejected credentials from a reloaded kubeconfig. Raises KubeconfigError."""
        if context.cluster.server != self.context.cluster.server:
            raise KubeconfigError(f"{context.source} now names another server; restart to use it")
        async with self._lock:
            _plugin_cache.pop(self._build_cache_key(), None)
            self.context = context
            await self.load_credentials()

    async def refresh_if_expired(self) -> None:
        """Renew expired credentials once for all waiting requests. Raises KubeconfigError."""
        if not self._credentials.is_expired():
            return
        requested = time.monotonic()
        async with self._lock:
            if self._credentials.is_expired() and requested >= self._next_refresh:
                await self._refresh()
            # A file may be unreadable while it is rotated; its last content remains usable.
            user = self.context.user
            if self._refresh_error and (user.exec or user.auth_provider):
                raise KubeconfigError(self._refresh_error)

    async def _refresh(self) -> None:
        try:
            await self.load_credentials()
        except KubeconfigError as error:
            self._refresh_error = str(error)
        self._next_refresh = time.monotonic() + (RETRY_SECONDS if self._refresh_error else 0)

    async def _fetch_credentials(self) -> Credentials:
        user, options = self.context.user, self._plugin_options
        if user.exec and user.auth_provider:
            raise KubeconfigError("exec and auth-provider are both set; remove one")
        static = read_static_credentials(user)
        key = self._build_cache_key()
        if (cached := _plugin_cache.get(key)) and not cached.is_expired():
            return cached
        if user.exec and not (static.authorization or static.certificate):
            issued = await run_plugin(user.exec, self.context.cluster, options)
        elif user.auth_provider and not static.authorization:
            issued = await load_provider_credentials(user.auth_provider, options.timeout)
            issued = replace(issued, certificate=static.certificate, key=static.key)
        else:
            return static
        if issued.certificate:  # Do not cache a key pair that cannot be loaded.
            self._update_tls(issued)
        _plugin_cache[key] = issued
        return issued

    def _build_cache_key(self) -> bytes:
        return msgspec.msgpack.encode((self.context.user, repr(self.context.cluster)))

    def _update_tls(self, credentials: Credentials) -> None:
        cluster = self.context.cluster
        authority = read_field(
            "certificate-authority",
            cluster.certificate_authority,
            cluster.certificate_authority_data,
        )
        material = (authority, credentials.certificate, credentials.key)
        if material != self._tls_material:
            insecure = cluster.insecure_skip_tls_verify
            self.request_options["ssl"] = create_context(*material, insecure=insecure)
            self._tls_material = material
