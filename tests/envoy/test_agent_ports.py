"""REST and gRPC reach a model with a logger, whichever of its ports comes first.

Envoy gets the generated routes, and its upstreams follow the generated Service. A TCP relay stands
in for the agent, and forwards to the port that the pod webhook names.
"""

import asyncio
import contextlib
from types import SimpleNamespace

import grpc
import pytest
from aiohttp import web
from aiohttp.test_utils import RawTestServer

from ingressctl.api.refs import Ref
from ingressctl.core.kinds import DEPLOYMENT, SERVICE
from ingressctl.core.routing import service_protocols
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.manifests import overlay
from ingressctl.plan.routing import proxy_routes
from ingressctl.providers.envoy.upstream.service_discovery import Address
from ingressctl.reconcile import registry
from tests import builders
from tests.cli.traffic_reports import service
from tests.envoy.activator_rig import LOOPBACK
from tests.envoy.grpc_pod import run_grpc_pod
from tests.envoy.traces import NOW
from tests.unit.sources.kserve.pods.builders import container, mutate

GRPC, HTTP = {"name": "grpc", "containerPort": 9000}, {"name": "http", "containerPort": 8080}
HOST = "iris-ns.example.com"


def reconcile(ports):
    model = service(logger={"mode": "all", "url": "http://sink.ns/"})
    model["spec"]["predictor"]["model"]["ports"] = ports
    snapshot = Snapshot.of([builders.config("Standard"), builders.runtime(), model])
    settings = Settings(provider="envoy", assume="ready", write=frozenset({"routes", "workloads"}))
    overlaid = overlay.build(snapshot, (), namespace="ns")
    return proxy_routes.compute_routes(
        overlaid, settings, now=NOW, providers=registry.load_providers()
    )


@contextlib.asynccontextmanager
async def run_agent(upstream, relayed):
    writers = []

    async def copy(reader, writer):
        while data := await reader.read(65536):
            relayed.extend(data)
            writer.write(data)

    async def relay(reader, writer):
        upstream_reader, upstream_writer = await asyncio.open_connection(LOOPBACK, upstream)
        writers.extend((writer, upstream_writer))
        await asyncio.gather(copy(reader, upstream_writer), copy(upstream_reader, writer))

    async with await asyncio.start_server(relay, LOOPBACK, 0) as server:
        try:
            yield server.sockets[0].getsockname()[1]
        finally:
            for writer in writers:
                writer.close()


async def respond(_):
    return web.Response(text="over-http")


@pytest.mark.parametrize("ports", [[GRPC, HTTP], [HTTP, GRPC]], ids=["grpc first", "http first"])
async def test_both_protocols_are_served_and_the_first_passes_the_agent(rig, monkeypatch, ports):
    served = reconcile(ports)
    exposed = served.snapshot.get(Ref(*SERVICE, "ns", "iris-predictor"))["spec"]["ports"]
    by_number = {port["port"]: port for port in exposed}
    template = served.snapshot.get(Ref(*DEPLOYMENT, "ns", "iris-predictor"))["spec"]["template"]
    args = container(mutate({"apiVersion": "v1", "kind": "Pod", **template}), "agent")["args"]
    relayed = bytearray()

    async with contextlib.AsyncExitStack() as stack:
        start = stack.enter_async_context
        pod = {
            9000: (await start(run_grpc_pod())).port,
            8080: (await start(RawTestServer(respond))).port,
        }
        pod[9081] = await start(
            run_agent(pod[int(args[args.index("--component-port") + 1])], relayed)
        )
        facts = SimpleNamespace(
            h2=lambda _, port: service_protocols.is_h2(by_number[port]),
            addresses=lambda _, port: (Address(LOOPBACK, pod[by_number[port]["targetPort"]]),),
        )
        monkeypatch.setattr(rig, "facts", facts)
        await rig.serve(*(route for owned in served.routes.values() for route in owned))

        response = await start(
            rig.client.post(f"{rig.base}/v2/models/iris/infer", headers={"Host": HOST})
        )
        assert (response.status, await response.text()) == (200, "over-http")
        options = [("grpc.default_authority", HOST), ("grpc.enable_http_proxy", 0)]
        channel = await start(grpc.aio.insecure_channel(f"{LOOPBACK}:{rig.port}", options))
        assert await channel.unary_unary("/test/Echo")(b"over-grpc") == b"over-grpc"

    assert [f"over-{port['name']}".encode() in relayed for port in ports] == [True, False]
