"""Measure the latency that the second hop adds. Needs Linux and helm.

Prints JSON. One Envoy stands for the user's gateway. It sends one host straight to a backend, and
another through the chart's gateway, which checks an API key and both limits. Requests to the two
alternate on one connection.
"""

import asyncio
import statistics
import time

from benchmarks.output import print_figures
from e2e.gateway_pod import build_rig
from ingressctl.api.records import replace
from ingressctl.core.model import Access, External, RateLimit, WeightedBackend
from ingressctl.core.snapshot import Snapshot
from ingressctl.providers.envoy.options import GatewayOptions
from tests.access import builders
from tests.envoy import route_builders as build
from tests.envoy.rig import Rig

WARM_UP, REQUESTS = 200, 3000
LIMIT = RateLimit(1_000_000, 1)
KEY = {"x-api-key": "key-of-alice"}


async def measure_request(gateway, host):
    start = time.perf_counter()
    status, _ = await gateway.ask("GET", "/", host, KEY)
    assert status == 200, status
    return (time.perf_counter() - start) * 1000


async def measure():
    async with Rig() as gateway, build_rig(GatewayOptions(trusted_hops=1, access_log=True)) as hop:
        route = build.route("protected", build.group("protected.org", build.to("m")))
        access = Access(route.ref, "keys", limit=LIMIT, client_limit=LIMIT)
        hop.book.configure(hop.book.options, Snapshot.of([builders.secret(namespace="ns")]))
        await hop.serve(replace(route, access=access))
        to_hop = WeightedBackend(External("127.0.0.1"), hop.port, protocol="http")
        await gateway.serve(
            build.route("open", build.group("open.org", build.to("m"))),
            build.route("protected", build.group("protected.org", build.rule("hop", to_hop))),
        )
        pairs = [
            [await measure_request(gateway, host) for host in ("open.org", "protected.org")]
            for _ in range(WARM_UP + REQUESTS)
        ]
    direct, forwarded = map(statistics.median, zip(*pairs[WARM_UP:], strict=True))
    return {"direct_ms": direct, "added_ms": forwarded - direct, "ratio": forwarded / direct}


if __name__ == "__main__":
    print_figures(lambda: asyncio.run(measure()))
