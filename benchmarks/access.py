"""Measure what authentication and rate limits cost the chart's gateway. Needs Linux and helm.

Prints JSON. CPU is that of the Envoy process, over alternating batches of requests to an open host
and a protected one. Memory is its peak resident set, as a percentage of the chart's limit.
"""

import asyncio
import json
import re
import statistics
import sys
from pathlib import Path

from benchmarks.envoy_gateway import read_memory_percent
from benchmarks.output import print_figures
from e2e.gateway_pod import build_rig
from ingressctl.api.access import credentials, settings
from ingressctl.api.records import replace
from ingressctl.core.model import Access, Jwt, RateLimit
from ingressctl.core.snapshot import Snapshot
from tests.access import builders
from tests.envoy import route_builders as build

KEYS_PER_SERVICE = 10
MAX_TAGS = 128
BATCHES, BATCH_SIZE = 15, 200
LIMIT = RateLimit(1_000_000, 1)


def build_route(name, **fields):
    """Return a service with two hosts, as in Standard mode."""
    route = build.route(name, build.group((f"{name}.org", f"{name}-predictor.org"), build.to("m")))
    return replace(route, access=Access(route.ref, **fields) if fields else None)


def format_key(service, client):
    return f"{service:024}{client:024}"


def read_cpu_ms(rig):
    tasks = Path(f"/proc/{rig.gateway.envoy.pid}/task").glob("*/schedstat")
    return sum(int(task.read_text().split()[0]) for task in tasks) / 1e6


async def measure_batch(rig, host, credential):
    before = read_cpu_ms(rig)
    for _ in range(BATCH_SIZE):
        status, _ = await rig.get("/", host, Authorization=f"Bearer {credential}")
        assert status == 200, status
    return (read_cpu_ms(rig) - before) / BATCH_SIZE


def read_memory_mib(rig):
    status = Path(f"/proc/{rig.gateway.envoy.pid}/status").read_text()
    return int(re.search(r"VmHWM:\s+(\d+)", status)[1]) / 1024


async def measure_largest_service():
    """Return the MiB that a Knative Service adds with the most tags, keys and issuers."""
    keys = {f"{n:0253}": f"{n:0512}" for n in range(credentials.MAX_API_KEYS)}
    signer = builders.Signer("RS256")
    jwks = json.dumps({"keys": [signer.jwk | {"kid": "k" * 256}] * credentials.MAX_SIGNING_KEYS})
    issuers = [
        {"issuer": f"issuer-{n}", "audiences": [builders.AUDIENCE], "jwksSecret": "jwks"}
        for n in range(settings.MAX_ISSUERS)
    ]
    annotations = {settings.JWT: json.dumps(issuers), settings.IN_CLUSTER: "true"}
    service = builders.knative_service(annotations=builders.KEYS | annotations)
    service["spec"]["traffic"] += [
        {"latestRevision": True, "percent": 0, "tag": f"tag-{n}"} for n in range(MAX_TAGS - 1)
    ]
    secrets = [builders.secret(entries=keys), builders.secret("jwks", {"jwks.json": jwks})]
    owned = builders.compute_routes([*builders.configure(), service, *secrets]).routes
    routes = [route for found in owned.values() for route in found]
    async with build_rig() as rig:
        await rig.serve(build_route("open"))
        before = read_memory_mib(rig)
        rig.book.configure(rig.book.options, Snapshot.of(secrets))
        await rig.serve(build_route("open"), *routes)
        for credential in (f"{0:0512}", signer.issue(iss="issuer-0")):
            host = f"tag-0-app.{builders.NAMESPACE}.example.com"
            status, _ = await rig.get("/", host, Authorization=f"Bearer {credential}")
            assert status == 200, status
        return read_memory_mib(rig) - before


async def measure(count):
    largest = await measure_largest_service()
    signer, limits = builders.Signer("RS256"), {"limit": LIMIT, "client_limit": LIMIT}
    secrets = [builders.secret("jwks", {"jwks.json": signer.jwks}, "ns")]
    jwt = Jwt(builders.ISSUER, (builders.AUDIENCE,), jwks_secret="jwks")
    routes = [build_route("open"), build_route("jwt", jwt=jwt, **limits)]
    for index in range(count):
        keys = {f"client-{n}": format_key(index, n) for n in range(KEYS_PER_SERVICE)}
        secrets.append(builders.secret(f"keys-{index}", keys, "ns"))
        routes.append(build_route(f"m{index}", api_keys=f"keys-{index}", **limits))
    many = {f"client-{n}": format_key(0, n) for n in range(credentials.MAX_API_KEYS)}
    secrets.append(builders.secret("many", many, "ns"))
    routes.append(build_route("many", api_keys="many", **limits))
    sent = {
        "open": format_key(0, 0),
        "many": format_key(0, 0),
        "m0": format_key(0, 0),
        "jwt": signer.issue(),
    }
    async with build_rig() as rig:
        rig.book.configure(rig.book.options, Snapshot.of(secrets))
        await rig.serve(*routes)
        batches = [
            {name: await measure_batch(rig, f"{name}.org", one) for name, one in sent.items()}
            for _ in range(BATCHES)
        ]
        return {
            "open_ms": statistics.median(item["open"] for item in batches),
            "key_added_ms": statistics.median(item["m0"] - item["open"] for item in batches),
            "many_keys_added_ms": statistics.median(
                item["many"] - item["open"] for item in batches
            ),
            "largest_mib": largest,
            "jwt_added_ms": statistics.median(item["jwt"] - item["open"] for item in batches),
            "memory": read_memory_percent(rig),
        }


if __name__ == "__main__":
    print_figures(lambda: asyncio.run(measure(int(sys.argv[1]))))
