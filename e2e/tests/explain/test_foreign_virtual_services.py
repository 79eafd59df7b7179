"""Compare `explain` with istiod and Envoy on seeded random Gateways and VirtualServices.

Each set has its own domain, so all sets are loaded at once.
"""

import asyncio
import random
import time
from collections import Counter, defaultdict

import aiohttp
import pytest

from e2e import gateway_config
from e2e.bed import bed as beds
from e2e.bed import gateways
from e2e.pods import api
from e2e.worlds import bulk_api, isolation, stubs, verification
from ingressctl.core.kinds import SERVICE
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.table import Request
from ingressctl.plan.explain import tracer

SETS = 200
REQUESTS = 10
SECONDS = 90
NAMESPACES = ("kserve", "apps")
"""The gateway's pods run in the first namespace."""
BACKENDS = ("one", "two", "three", "four")
PATHS = ("/", "/v1", "/v1/models", "/v1/models/iris", "/v1x", "/V1", "/v2/iris?q=1")
URIS = (
    *({"prefix": path} for path in ("/", "/v1", "/v1/", "/v1/models", "/v2")),
    {"exact": "/v1"},
    {"regex": ".*"},
    {"regex": "/v[12]/.*"},
)


@pytest.fixture(scope="module")
def bed(make_bed):
    return make_bed((beds.GATEWAY,), envoy=gateway_config.build_settings())


def build_object(kind, name, namespace, **spec):
    version = "v1" if kind == "Service" else "networking.istio.io/v1"
    metadata = {"name": name, "namespace": namespace}
    return {"apiVersion": version, "kind": kind, "metadata": metadata, "spec": spec}


def draw_match(rng, gateway):
    conditions = {
        "headers": {"x-a": {"exact": "1"}},
        "withoutHeaders": {"x-b": {"prefix": "2"}},
        "queryParams": {"q": {"exact": "1"}},
        "method": {"exact": "POST"},
        "ignoreUriCase": True,
        "port": rng.choice((80, 8443)),
        "gateways": [rng.choice((gateway, "apps/other"))],
        "sourceLabels": {"istio": rng.choice(("ingressgateway", "other"))},
        "sourceNamespace": rng.choice(NAMESPACES),
    }
    return {
        "uri": rng.choice(URIS),
        **{key: value for key, value in conditions.items() if rng.random() < 0.07},
    }


def draw_route(rng, gateway):
    destination = {"host": rng.choice(BACKENDS), "port": {"number": 80}}
    if rng.random() < 0.15:
        destination["subset"] = rng.choice(("all", "undefined"))
    route = {"route": [{"destination": destination}]}
    if rng.random() < 0.85:
        route["match"] = [draw_match(rng, gateway) for _ in range(rng.randint(1, 2))]
    if rng.random() < 0.2:
        route["rewrite"] = rng.choice(({"uri": "/new"}, {"authority": "inner.test"}))
    return route


def draw_set(seed):
    rng = random.Random(seed)
    hosts = [f"{prefix}.s{seed}.test" for prefix in ("*", "a", "*.b", "c.b")]
    names = [f"s{seed}-gateway{index}" for index in range(rng.randint(1, 2))]
    for name in names:
        scope = rng.choice(("", "", "", "*/", "./", "kserve/"))
        server = {
            "port": {"number": 80, "name": "http", "protocol": "HTTP"},
            "hosts": [scope + host for host in rng.sample(hosts, 2)],
        }
        if not scope and rng.random() < 0.06:
            server["tls"] = {"httpsRedirect": True}
        yield build_object("Gateway", name, "apps", selector=gateways.LABELS, servers=[server])
    for index in range(rng.randint(2, 4)):
        name, namespace = f"s{seed}-route{index}", rng.choice(NAMESPACES)
        forms = ["apps/{}", "{}.apps", "{}.apps.svc.cluster.local"]
        parent = rng.choice(names)
        gateway = rng.choice(forms + (["{}", "./{}"] if namespace == "apps" else [])).format(parent)
        http = [draw_route(rng, f"apps/{parent}") for _ in range(rng.randint(1, 3))]
        if rng.random() < 0.25:
            delegate = {"name": f"{name}-delegate", "namespace": rng.choice(NAMESPACES)}
            yield build_object(
                "VirtualService", **delegate, http=http, exportTo=[rng.choice("**.")]
            )
            http = [{"match": [{"uri": rng.choice(URIS[:3])}], "delegate": delegate}]
        yield build_object(
            "VirtualService",
            name,
            namespace,
            hosts=[rng.choice(["*", *hosts])],
            gateways=[gateway],
            http=http,
            exportTo=[rng.choice(("*", "*", "*", ".", "kserve"))],
        )


def predict(seed, objects):
    rng, world = random.Random(seed), Snapshot.of(objects)
    for _ in range(REQUESTS):
        host = f"{rng.choice(('a', 'c.b', 'd.b', 'e'))}.s{seed}.test"
        headers = rng.choice(({}, {"x-a": "1"}, {"x-a": "1", "x-b": "2"}))
        request = Request(rng.choice(("GET", "POST")), host, rng.choice(PATHS), headers)
        explanation = tracer.explain(request, world, Settings(), via=f"apps/s{seed}-gateway0")
        (prediction,) = verification.list_predictions(explanation)
        yield request, prediction


@pytest.fixture
async def backends(bed):
    """Return the shared objects, and the Service behind each stub address."""
    servers, services, objects = stubs.Stubs(), {}, []
    await servers.start([80])
    for namespace in NAMESPACES:
        for name in BACKENDS:
            address = stubs.get_address(len(services))
            services[address] = f"{name}.{namespace}.svc.cluster.local"
            service = build_object("Service", name, namespace, ports=[{"name": "http", "port": 80}])
            objects += isolation.attach_stub(service, address, servers.ports)
            subsets = [{"name": "all", "labels": {"stub": name}}]
            objects.append(
                build_object("DestinationRule", name, namespace, host=name, subsets=subsets)
            )
    async with api.connect(bed.kubeconfig) as client:
        await bulk_api.store(
            client,
            (
                {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}}
                for name in NAMESPACES
            ),
        )
        await bulk_api.store(client, objects)
        objects += await bulk_api.list_objects(client, SERVICE)
    yield objects, services
    servers.stop()


async def test_explain_agrees_with_istiod(bed, backends):
    shared, services = backends
    sets = defaultdict(list)
    async with api.connect(bed.kubeconfig) as client:
        for obj in await bulk_api.store(
            client, (obj for seed in range(SETS) for obj in draw_set(seed))
        ):
            sets[obj["metadata"]["name"].partition("-")[0]].append(obj)
    cases = [case for seed in range(SETS) for case in predict(seed, shared + sets[f"s{seed}"])]
    statuses = Counter(prediction.status for _, prediction in cases)
    assert set(statuses) == {0, 301, 404, 503}
    assert statuses[0] > len(cases) // 5
    address = f"{bed.gateway.reached}:{bed.gateway.ports[gateways.PLAIN]}"

    async def list_wrong(session, selected):
        sent = (verification.send(session, address, case[0]) for case in selected)
        responses = await asyncio.gather(*sent, return_exceptions=True)
        return [
            (case[0], case[1], response)
            for case, response in zip(selected, responses, strict=True)
            if isinstance(response, BaseException) or not case[1].fits(response, services)
        ]

    async with aiohttp.ClientSession() as session:
        deadline, pending = time.monotonic() + SECONDS, cases
        while pending and time.monotonic() < deadline:  # until Envoy has every set
            pending = await list_wrong(session, pending) or await list_wrong(session, cases)
            await asyncio.sleep(0.5)
    assert not pending, f"{len(pending)} differ:\n" + "\n".join(map(str, pending[:10]))
