"""A controller replica and a real Envoy with an HTTPS port."""

import asyncio
import contextlib
import json
import ssl

import aiohttp

from ingressctl.api.refs import ref_of
from ingressctl.providers.envoy.options import GatewayOptions
from ingressctl.proxy.local import bootstrap
from tests import tls
from tests.envoy import backends, fleet
from tests.ports import allocate_port

AUTHORITY = tls.Authority()


def build_config(*certificates):
    return {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": "inferenceservice-config", "namespace": "kserve"},
        "data": {"ingress": json.dumps({"gatewayCertificates": certificates})},
    }


class Connection:
    """One HTTP/1.1 connection over TLS, which is never reopened."""

    def __init__(self, reader, writer):
        self._reader, self._writer = reader, writer
        session = writer.get_extra_info("ssl_object")
        self.certificate = ssl.DER_cert_to_PEM_cert(session.getpeercert(True)).encode()
        self.protocol = session.selected_alpn_protocol()

    async def get(self, host):
        """Return the status and the lowercase headers of a response."""
        self._writer.write(f"HEAD / HTTP/1.1\r\nHost: {host}\r\n\r\n".encode())
        first, *lines = (await self._reader.readuntil(b"\r\n\r\n")).decode().strip().split("\r\n")
        return int(first.split()[1]), dict(line.lower().split(": ", 1) for line in lines)

    def close(self):
        self._writer.transport.abort()


@contextlib.asynccontextmanager
async def connect(port, server_name, *, protocols=("http/1.1",)):
    context = AUTHORITY.client_context()
    context.check_hostname = False
    context.set_alpn_protocols(protocols)
    streams = await asyncio.open_connection(
        "127.0.0.1", port, ssl=context, server_hostname=server_name
    )
    with contextlib.closing(Connection(*streams)) as connection:
        yield connection


async def fetch_certificate(port, server_name):
    """Return the certificate for a server name, or None if the handshake fails."""
    try:
        async with connect(port, server_name) as connection:
            return connection.certificate
    except OSError:
        return None


async def wait_for_certificate(port, server_name, secret):
    expected = secret and tls.get_chain(secret)
    async with asyncio.timeout(fleet.SECONDS):
        while await fetch_certificate(port, server_name) != expected:
            await asyncio.sleep(0.02)


class Gateway:
    """The ports of an Envoy, and the replica that currently configures it."""

    def __init__(self, backend, **options):
        self.xds_port, self.port, self.https_port = (allocate_port() for _ in range(3))
        self.credentials = fleet.issue_certificates()
        self._backend = backend
        self.options = GatewayOptions(https_port=self.https_port, **options)
        self.replica = self.admin_socket = None

    async def start_replica(self, *objects, routes=(backends.ROUTE,)):
        """Replace the replica with a new one that knows only these objects and routes."""
        if self.replica is not None:
            await self.replica.end()
        self.replica = fleet.Replica(self.xds_port, self.port, options=self.options)
        self.replica.set_certificates(self.credentials)
        self.replica.put(*fleet.service("m", self._backend), *objects)
        self.replica.set_routes(*routes)
        self.replica.proxies.complete()
        await self.replica.serve()

    def delete(self, obj):
        self.replica.store.apply_changes([(ref_of(obj), None)])
        self.replica.proxies.handle_change(ref_of(obj))

    async def wait_for_acks(self):
        await asyncio.sleep(0)  # let the replica publish
        async with asyncio.timeout(fleet.SECONDS):
            await self.replica.proxies._ensure_server().wait_for_acks()

    async def count_draining_chains(self):
        return await self.read_counter("total_filter_chains_draining|total_listeners_draining")

    async def read_counter(self, pattern):
        """Return the sum of the statistics whose names match."""
        url = f"http://envoy/stats?filter={pattern}"
        connector = aiohttp.UnixConnector(str(self.admin_socket))
        async with aiohttp.ClientSession(connector=connector) as admin, admin.get(url) as response:
            return sum(int(line.split()[1]) for line in (await response.text()).splitlines())

    async def presents(self, server_name, secret):
        await wait_for_certificate(self.https_port, server_name, secret)


@contextlib.asynccontextmanager
async def run(*objects, routes=(backends.ROUTE,), **options):
    async with backends.serve(backends.reply("ok")) as backend:
        gateway = Gateway(backend, **options)
        await gateway.start_replica(*objects, routes=routes)
        try:
            async with fleet.run_envoy([gateway.xds_port], gateway.credentials) as folder:
                gateway.admin_socket = bootstrap.get_admin_socket(folder)
                yield gateway
        finally:
            await gateway.replica.end()
