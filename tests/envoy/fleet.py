"""Run controller replicas that serve xDS over mutual TLS, and an Envoy client."""

import asyncio
import contextlib
import json
import shutil
from collections.abc import AsyncIterator, Callable
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.cluster.pki import authority
from ingressctl.core.model import Route
from ingressctl.core.results.outcome import PrunePolicy
from ingressctl.core.settings import Settings
from ingressctl.core.store.object_store import ObjectStore
from ingressctl.providers.envoy.upstream.service_discovery import Address
from ingressctl.proxy.local import bootstrap, envoy
from ingressctl.proxy.xds.fleet import EnvoyFleet, FleetOptions

HOST = "ingressctl-xds.ns.svc"
SECONDS = 20
_TLS = "type.googleapis.com/envoy.extensions.transport_sockets.tls.v3."


def issue_certificates(
    now: datetime | None = None, old: dict[str, bytes] | None = None
) -> dict[str, bytes]:
    """Return the Secret data that the leader would write."""
    issued = authority.renew_certificates(old or {}, (HOST,), now or datetime.now(UTC))
    assert issued is not None
    return issued


class Replica:
    """The xDS server and object store of one controller replica."""

    def __init__(self, port: int, gateway_port: int, **more: Any) -> None:
        self.store = ObjectStore(Settings())
        self.woken: list[Ref] = []
        more = {"settle": 0.0, "reconnect_grace": 0.0, **more}
        self.proxies = EnvoyFleet(FleetOptions(f"[::]:{port}", gateway_port, "::", **more))
        self.proxies.start(self.store, self.woken.append)
        self._task: asyncio.Task[None] | None = None
        self.data: dict[str, bytes] = {}

    def set_certificates(self, data: dict[str, bytes]) -> None:
        self.data = data
        self.proxies.set_certificates(data, HOST)

    def put(self, *objects: Raw) -> None:
        for obj in objects:
            self.store.apply_changes([(ref_of(obj), obj)])
            self.proxies.handle_change(ref_of(obj))

    def set_routes(self, *routes: Route) -> None:
        for route in routes:
            self.proxies.set_routes(route.owner.ref, (route,), PrunePolicy(), hosts=())

    async def serve(self) -> None:
        """Start the server and wait until it is ready."""
        self._task = asyncio.create_task(self.proxies.serve())
        await wait_until(lambda: not self.proxies.unready)

    def begin(self) -> None:
        self._task = asyncio.create_task(self.proxies.serve())

    async def end(self) -> None:
        await self.proxies.stop()
        if self._task is not None:
            self._task.cancel()
            with contextlib.suppress(asyncio.CancelledError):
                await self._task


async def wait_until(predicate: Callable[[], Any]) -> None:
    async with asyncio.timeout(SECONDS):
        while not predicate():
            await asyncio.sleep(0.02)


def service(name: str, address: Address) -> tuple[Raw, Raw]:
    """A Service and its one endpoint."""
    meta = {"name": name, "namespace": "ns"}
    labels = {"kubernetes.io/service-name": name}
    return (
        {
            "apiVersion": "v1",
            "kind": "Service",
            "metadata": meta,
            "spec": {"ports": [{"port": 80, "targetPort": address.port}]},
        },
        {
            "apiVersion": "discovery.k8s.io/v1",
            "kind": "EndpointSlice",
            "metadata": {**meta, "labels": labels},
            "ports": [{"name": "", "port": address.port}],
            "endpoints": [{"addresses": [address.host], "conditions": {"ready": True}}],
        },
    )


@contextlib.asynccontextmanager
async def run_envoy(ports: list[int], data: dict[str, bytes] | None) -> AsyncIterator[Path]:
    """Run an Envoy that connects to one of `ports`; yield its certificate folder.

    If `data` is None, Envoy presents no client certificate.
    """
    folder = envoy.create_socket_directory()
    try:
        write(folder, data or {})
        (folder / "bootstrap.json").write_text(json.dumps(_build_bootstrap(folder, ports, data)))
        process = await asyncio.create_subprocess_exec(
            *(envoy.find_binary(), "--config-path", str(folder / "bootstrap.json")),
            *("--disable-hot-restart", "--concurrency", "1", "--log-level", "error"),
        )
        try:
            yield folder
        finally:
            process.kill()
            await process.wait()
    finally:
        shutil.rmtree(folder, ignore_errors=True)


def write(folder: Path, data: dict[str, bytes]) -> None:
    """Replace each file atomically, as the kubelet does."""
    for name, content in data.items():
        fresh = folder / f"{name}.fresh"
        fresh.write_bytes(content)
        fresh.rename(folder / name)


def _build_bootstrap(
    folder: Path, ports: list[int], data: dict[str, bytes] | None
) -> dict[str, Any]:
    config = bootstrap.build_bootstrap(folder)
    config["node"]["id"] = "gateway-0"
    service = {"envoy_grpc": {"cluster_name": "xds"}}
    retry = {"retry_back_off": {"base_interval": "0.1s", "max_interval": "0.5s"}}
    ads = config["dynamic_resources"]["ads_config"]
    ads["grpc_services"] = [{"envoy_grpc": {"cluster_name": "xds", "retry_policy": retry}}]
    config["cluster_manager"]["load_stats_config"] = {
        "api_type": "GRPC",
        "transport_api_version": "V3",
        "grpc_services": [service],
    }
    (xds,) = config["static_resources"]["clusters"]
    xds["connect_timeout"] = "1s"
    xds["load_assignment"]["endpoints"] = [
        {
            "lb_endpoints": [
                {
                    "endpoint": {
                        "address": {"socket_address": {"address": "127.0.0.1", "port_value": port}}
                    }
                }
                for port in ports
            ]
        }
    ]
    xds["transport_socket"] = _build_transport_socket(folder, data)
    return config


def _build_transport_socket(folder: Path, data: dict[str, bytes] | None) -> dict[str, Any]:
    watched = {"path": str(folder)}
    authority_secret = {
        "@type": f"{_TLS}Secret",
        "name": "authority",
        "validation_context": {
            "trusted_ca": {"filename": str(folder / "ca.crt")},
            "watched_directory": watched,
            "match_typed_subject_alt_names": [{"san_type": "DNS", "matcher": {"exact": HOST}}],
        },
    }
    client_secret = {
        "@type": f"{_TLS}Secret",
        "name": "client",
        "tls_certificate": {
            "certificate_chain": {"filename": str(folder / "client.crt")},
            "private_key": {"filename": str(folder / "client.key")},
            "watched_directory": watched,
        },
    }
    tls: dict[str, Any] = {"alpn_protocols": ["h2"]}
    if data is not None:
        for name, secret in (("authority", authority_secret), ("client", client_secret)):
            (folder / f"{name}.yaml").write_text(json.dumps({"resources": [secret]}))
        tls["validation_context_sds_secret_config"] = _build_sds_config(folder, "authority")
        tls["tls_certificate_sds_secret_configs"] = [_build_sds_config(folder, "client")]
    return {
        "name": "envoy.transport_sockets.tls",
        "typed_config": {
            "@type": f"{_TLS}UpstreamTlsContext",
            "sni": HOST,
            "common_tls_context": tls,
        },
    }


def _build_sds_config(folder: Path, name: str) -> dict[str, Any]:
    source = {"path_config_source": {"path": str(folder / f"{name}.yaml")}}
    return {"name": name, "sds_config": {"resource_api_version": "V3", **source}}
