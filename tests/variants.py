"""Checks of tags, mirrors and sticky cookies that every real gateway must pass."""

import asyncio
import json
import math
import uuid
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass
from statistics import NormalDist

import aiohttp

from ingressctl.core.table import Request
from ingressctl.plan.explain.model import iter_leaves
from tests import worlds

# With REST, gRPC and cookies, these variants need more rules than one HTTPRoute can have.
PERCENTS = {"stable": 70, "blue": 20, "green": 10, "dark": 0, "idle": 0}
COOKIE = "c" * 53  # the longest name that is accepted
SAMPLES = 1000
# Three shares at each of three gateways: the Bonferroni correction gives 99.9% for all together.
Z_SCORE = NormalDist().inv_cdf(1 - 0.001 / 9 / 2)


def get_service(variant):
    return "iris-predictor" if variant == "stable" else f"iris-{variant}-predictor"


def build_cluster(namespace, domain):
    ingress = {
        "enableGatewayApi": True,
        "kserveIngressGateway": worlds.KSERVE_GATEWAY,
        "ingressGateway": worlds.GATEWAY,
        "ingressDomain": domain,
        "pathTemplate": "/{{ .Namespace }}/{{ .Name }}",
    }
    model = {"model": {"modelFormat": {"name": "sklearn"}}}
    canaries = [
        {"trafficPercent": percent, "predictor": {"name": name, **model}}
        for name, percent in PERCENTS.items()
        if name != "stable"
    ]
    service = worlds.build_object(
        "serving.kserve.io/v1beta1",
        "InferenceService",
        "iris",
        namespace,
        uid="uid-iris",
        annotations={
            "serving.kserve.io/deploymentMode": "Standard",
            "serving.kserve.io/enable-tag-routing": "true",
            "ingressctl.dev/mirror": "dark=40",
            "ingressctl.dev/sticky-cookie": COOKIE,
        },
        spec={"predictor": model, "canary": canaries},
    )
    ports = {"http": 80, "grpc": 9000}
    backends = [worlds._service_object(get_service(name), namespace, ports) for name in PERCENTS]
    return worlds.GeneratedCluster(0, [*worlds.build_configuration(ingress), service, *backends])


def compute_interval(share):
    margin = Z_SCORE * math.sqrt(SAMPLES * share * (1 - share))
    return range(math.floor(SAMPLES * share - margin), math.ceil(SAMPLES * share + margin) + 1)


@dataclass
class Gateway:
    """A gateway that serves `build_cluster`. `identify` maps a stub's response to its Service."""

    client: aiohttp.ClientSession
    url: str
    namespace: str
    domain: str
    explain: Callable
    identify: Callable
    count_received: Callable

    def get_host(self, name="iris"):
        return f"{name}-{self.namespace}.{self.domain}"

    async def send(self, request):
        """Return the variant that responded, its port and the cookie that was set."""
        headers = {"Host": request.host, **request.headers}
        async with self.client.post(self.url + request.path, headers=headers) as response:
            body = await response.read()
        assert response.status == 200, (request, body)
        seen = json.loads(response.headers.get("x-stub") or body)
        (variant,) = response.headers.getall("X-Ingressctl-Variant")
        assert self.identify(seen) == get_service(variant)
        return variant, seen["port"], response.headers.get("Set-Cookie")

    async def send_many(self, request, count):
        return await asyncio.gather(*(self.send(request) for _ in range(count)))

    def predict(self, request):
        (attempt,) = self.explain(request).attempts
        leaves = (leaf for leaf in iter_leaves(attempt) if leaf.share)
        return {leaf.branch.split.target.name: round(100 * leaf.share) for leaf in leaves}

    def list_tagged_requests(self):
        """Yield requests with their variant and port. A tag must also win against a cookie."""
        for tag in PERCENTS:
            for cookie in ({}, {"cookie": f"{COOKIE}=green"}):
                tagged = {"knative-serving-tag": tag, **cookie}
                yield Request("POST", self.domain, f"/{self.namespace}/iris/v2", tagged), tag, 80
                for port, protocol in ((80, {}), (9000, {"content-type": "application/grpc"})):
                    for name, headers in (
                        ("iris", tagged),
                        ("iris-predictor", tagged),
                        (f"{tag}-iris-predictor", cookie),
                    ):
                        yield (
                            Request("POST", self.get_host(name), "/v2", headers | protocol),
                            tag,
                            port,
                        )

    async def check_tags(self):
        for request, tag, port in self.list_tagged_requests():
            assert set(await self.send_many(request, 3)) == {(tag, port, None)}, request
            assert self.predict(request) == {get_service(tag): 100}, request
        unknown = {"Host": self.get_host(), "knative-serving-tag": "blue2"}
        async with self.client.post(self.url, headers=unknown) as response:
            assert not response.ok

    async def check_split_and_mirror(self):
        """No tag, an empty tag and cookies that select nothing all follow the split."""
        path, counts = f"/{uuid.uuid4()}", Counter()
        for headers in (
            {},
            {"knative-serving-tag": ""},
            {"cookie": f"{COOKIE}=dark"},
            {"cookie": f"x{COOKIE}=blue; {COOKIE}=blue2"},
        ):
            request = Request("POST", self.get_host(), path, headers)
            counts.update(variant for variant, _, _ in await self.send_many(request, SAMPLES // 4))
            assert self.predict(request) == {
                get_service(name): percent for name, percent in PERCENTS.items() if percent
            }
            mirror = f"iris-dark-predictor.{self.namespace}.svc.cluster.local:80"
            assert self.explain(request).attempts[0].mirrors == ((mirror, 0.4),)
        assert set(counts) == {"stable", "blue", "green"}
        assert counts["blue"] in compute_interval(0.2)
        assert counts["green"] in compute_interval(0.1)
        copies = compute_interval(0.4)
        for _ in range(300):  # copies can arrive after the response
            if self.count_received("iris-dark-predictor", path) >= copies.start:
                break
            await asyncio.sleep(0.1)
        assert self.count_received("iris-dark-predictor", path) in copies

    async def check_sticky_cookie(self):
        for host, path in ((self.get_host(), "/"), (self.domain, f"/{self.namespace}/iris")):
            responses = set(await self.send_many(Request("POST", host, path), 150))
            assert len(responses) == 3
            for variant, _, cookie in responses:
                assert cookie == f"{COOKIE}={variant}; Path={path}; Max-Age=3600; HttpOnly"
                request = Request("POST", host, path, {"cookie": f"a=b; {COOKIE}={variant}; c=d"})
                assert set(await self.send_many(request, 10)) == {(variant, 80, None)}
                assert self.predict(request) == {get_service(variant): 100}
