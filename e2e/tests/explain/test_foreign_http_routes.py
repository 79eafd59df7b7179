"""Random user-written HTTPRoutes give the same result in explain as through istiod and Envoy."""

import asyncio
import contextlib
import http.client
import json
import random

from e2e import gateway_config
from e2e.bed import bed as beds
from e2e.bed import poll
from e2e.pods import api
from e2e.worlds import bulk_api, stubs
from e2e.worlds.random_http_routes import BACKENDS, NAMESPACE, PORT, RouteSet
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.explain import model, tracer

ADDRESSES = {name: stubs.get_address(index) for index, name in enumerate(BACKENDS)}
GATEWAY_NAMESPACE = {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "kserve"}}
"""Without it, the input is no evidence that this namespace has no ReferenceGrant."""


def build_backends(port):
    for name, address in ADDRESSES.items():
        metadata, labels = {"name": name, "namespace": NAMESPACE}, {"app": name}
        spec = {"selector": labels, "ports": [{"name": "http", "port": 80}]}
        yield {"apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": spec}
        spec = {"address": address, "labels": labels, "ports": {"http": port}}
        yield {
            "apiVersion": "networking.istio.io/v1",
            "kind": "WorkloadEntry",
            "metadata": metadata,
            "spec": spec,
        }


def predict(request, world, gateway):
    (attempt,) = tracer.explain(request, world, Settings(), via=f"kserve/{gateway}").attempts
    (leaf,) = model.iter_leaves(attempt)
    if leaf.status:
        return leaf.status, getattr(attempt.answer, "location", "")
    return 200, ADDRESSES[leaf.branch.split.target.name], leaf.branch.host, attempt.answer.path


def send(address, request):
    with contextlib.closing(http.client.HTTPConnection(address, timeout=30)) as connection:
        try:
            connection.request(
                "GET", request.path, headers={"Host": request.host, **request.headers}
            )
            response = connection.getresponse()
        except ConnectionError as error:
            return 0, str(error)
        if response.status != 200:
            return response.status, response.getheader("location", "")
        body = json.load(response)
        return 200, body["address"], body["host"], body["path"]


def compare(address, expected):
    def iter_mismatches():
        for request, predicted in expected:
            if (actual := send(address, request)) != predicted:
                yield f"{request.host}{request.path} {request.headers}: {predicted} != {actual}"

    try:
        poll.until("routes to propagate", lambda: not any(iter_mismatches()), seconds=60)
    except poll.WaitTimeoutError:
        mismatches = list(iter_mismatches())
        assert not mismatches, "\n".join(mismatches)


async def deploy_and_compare(bed, sets):
    servers, expected = stubs.Stubs(), []
    objects = [obj for item in sets for obj in item.objects]
    random.Random(0).shuffle(objects)  # so that age and name order differ
    await servers.start([80])
    try:
        async with api.connect(bed.kubeconfig) as client:
            backends = await bulk_api.store(client, build_backends(servers.ports[80]))
            stored = await bulk_api.store(client, objects)
        for item in sets:
            own = [obj for obj in stored if obj["metadata"]["name"].split("-")[0] == item.name]
            world = Snapshot.of([GATEWAY_NAMESPACE, *backends, *own])
            expected += [(request, predict(request, world, item.name)) for request in item.requests]
        (bed.logs / "routes.json").write_text(json.dumps(stored))
        assert {predicted[0] for _, predicted in expected} == {200, 302, 404, 500}
        await asyncio.to_thread(
            compare, f"{bed.gateway.reached}:{bed.gateway.ports[PORT]}", expected
        )
    finally:
        servers.stop()


def test_explain_agrees_with_istiod(make_bed, pytestconfig):
    bed = make_bed((beds.GATEWAY,), envoy=gateway_config.build_settings())
    sets = [RouteSet(seed) for seed in range(pytestconfig.getoption("--istiod-worlds"))]
    asyncio.run(deploy_and_compare(bed, sets))
