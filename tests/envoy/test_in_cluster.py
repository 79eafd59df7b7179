"""The in-cluster split on the internal listener of a real Envoy."""

import asyncio
from collections import Counter

from ingressctl.core import waits
from ingressctl.providers.envoy.options import GatewayOptions
from tests.envoy.rig import Rig
from tests.ports import allocate_port
from tests.unit.sources.kserve.inferenceservice.in_cluster_simulation import SPLIT, InCluster


async def count_backends(rig, host, requests, **headers):
    responses = await asyncio.gather(*(rig.get("/", host, **headers) for _ in range(requests)))
    return Counter(f"{seen['service']}:{seen['port']}" for _, seen in responses)


async def test_only_the_internal_port_serves_the_split():
    cluster, port = InCluster("envoy"), allocate_port()
    cluster.annotate("true", "serving.kserve.io/enable-tag-routing")
    hosts = (cluster.status["address"]["url"].removeprefix("http://"), "iris-incluster.team-a")
    tag = {"knative-serving-tag": "c0"}
    async with Rig(options=GatewayOptions(internal_port=port)) as rig:
        await rig.serve(*cluster.xds)
        for host in hosts:
            assert (await rig.get("/", host, **tag))[0] == 404
        rig.base = f"http://127.0.0.1:{port}"
        counts = await count_backends(rig, hosts[0], 900)
        assert counts.keys() == SPLIT.keys()
        assert abs(counts["iris-c0-predictor:80"] - 180) <= 60  # five standard deviations
        for host in hosts:
            assert await count_backends(rig, host, 20, **tag) == {"iris-c0-predictor:80": 20}
        assert not rig.refusals


async def test_the_internal_port_ends_an_old_connection_after_a_response(monkeypatch):
    monkeypatch.setattr(waits, "CONNECTION_SECONDS", 1)
    cluster, port = InCluster("envoy"), allocate_port()
    async with Rig(options=GatewayOptions(internal_port=port)) as rig:
        await rig.serve(*cluster.xds)
        reader, writer = await asyncio.open_connection("127.0.0.1", port)
        request = b"GET / HTTP/1.1\r\nHost: iris-incluster.team-a\r\n\r\n"
        writer.write(request)
        await asyncio.sleep(1.5)
        writer.write(request)
        responses = await asyncio.wait_for(reader.read(), 10)
        writer.close()
        assert (responses.count(b"HTTP/1.1 200"), responses.count(b"connection: close")) == (2, 1)
