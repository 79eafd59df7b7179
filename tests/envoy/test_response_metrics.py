"""A real Envoy counts what its clients get, also when no backend answers."""

import asyncio

import aiohttp
from prometheus_client.parser import text_string_to_metric_families

from ingressctl.api.knative.ingresses import HASH_HEADER
from ingressctl.api.records import replace
from ingressctl.core.model import RateLimit
from ingressctl.providers.envoy import names
from ingressctl.providers.envoy.options import GatewayOptions
from ingressctl.proxy.local import bootstrap
from tests.envoy.credentials import ALICE, HOLDER, KEYS, call, protect, put_secrets
from tests.envoy.rig import Rig


async def read_counts(rig):
    socket = aiohttp.UnixConnector(str(bootstrap.get_admin_socket(rig.gateway.envoy.directory)))
    async with (
        socket,
        aiohttp.request(
            "GET", "http://localhost/stats/prometheus?filter=^gateway", connector=socket
        ) as response,
    ):
        families = text_string_to_metric_families(await response.text())
    return {
        (names.parse_route(sample.labels["route"])[0].name, sample.labels["code"]): sample.value
        for family in families
        for sample in family.samples
    }


async def test_responses_are_counted_by_service_and_code():
    async with Rig(options=GatewayOptions(response_metrics=True)) as rig:
        await put_secrets(rig)
        await rig.serve(protect(replace(KEYS, limit=RateLimit(2, 3600))))
        for headers in ({HASH_HEADER: "override"}, {}, ALICE, ALICE, ALICE):
            await call(rig, headers)
        await call(rig, {}, "unknown.org")
        name = HOLDER.name
        expected = {(name, "200"): 2, (name, "401"): 1, (name, "429"): 1, ("", "404"): 1}
        async with asyncio.timeout(10):  # a request is logged just after its response
            while sum((counts := await read_counts(rig)).values()) < 5:
                await asyncio.sleep(0.02)
        assert counts == expected
