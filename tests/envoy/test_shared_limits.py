"""Real Envoys divide a shared rate limit by the size of their local cluster."""

import pytest

from ingressctl.api.access import settings
from ingressctl.api.records import replace
from ingressctl.api.refs import ref_of
from ingressctl.core.access import policy
from ingressctl.core.model import Access, RateLimit
from ingressctl.core.snapshot import Snapshot
from ingressctl.providers.envoy import names
from ingressctl.providers.envoy.options import GatewayOptions
from ingressctl.proxy.local import bootstrap
from tests.envoy.credentials import ALICE, BOB, HOLDER, KEYS, call, protect, put_secrets
from tests.envoy.rig import Rig
from tests.tls import Authority

PODS = 3


@pytest.fixture
def local_cluster(monkeypatch):
    build_bootstrap = bootstrap.build_bootstrap

    def add_peers(directory):
        config = build_bootstrap(directory)
        sockets = ({"address": "127.0.0.1", "port_value": port + 1} for port in range(PODS))
        endpoints = [{"endpoint": {"address": {"socket_address": item}}} for item in sockets]
        assignment = {"cluster_name": "peers", "endpoints": [{"lb_endpoints": endpoints}]}
        config["static_resources"]["clusters"].append(
            {"name": "peers", "load_assignment": assignment}
        )
        config["cluster_manager"]["local_cluster_name"] = "peers"
        return config

    monkeypatch.setattr(bootstrap, "build_bootstrap", add_peers)


async def count_admitted(rig, host, headers=None):
    statuses = [(await call(rig, headers or {}, host))[0] for _ in range(15)]
    assert set(statuses) == {200, 429}
    return statuses.count(200)


def limit(name, requests, *, is_shared):
    access = Access(HOLDER._replace(name=name), limit=RateLimit(requests, 3600, is_shared))
    return protect(access, name=name)


async def test_a_pod_admits_its_part_of_a_shared_limit(local_cluster):
    per_client = replace(KEYS, client_limit=RateLimit(6, 3600, is_shared=True))
    async with Rig(options=GatewayOptions(max_replicas=PODS)) as rig:
        await put_secrets(rig)
        await rig.serve(
            protect(per_client),
            limit("shared", 12, is_shared=True),
            limit("each", 12, is_shared=False),
            limit("tiny", 2, is_shared=True),
        )
        admitted = [await count_admitted(rig, f"{name}.org") for name in ("shared", "each", "tiny")]
        assert admitted == [4, 12, 1]
        assert [await count_admitted(rig, "m.org", key) for key in (ALICE, BOB)] == [2, 2]
        for name, seconds in (("shared", "900"), ("each", "300"), ("tiny", "3600")):
            async with rig.client.get(rig.base, headers={"Host": f"{name}.org"}) as response:
                assert response.headers["Retry-After"] == seconds
        assert not rig.refusals


async def test_a_proxy_without_a_local_cluster_applies_the_whole_limit(rig):
    await rig.serve(limit("shared", 12, is_shared=True))
    assert await count_admitted(rig, "shared.org") == 12


@pytest.mark.parametrize("text", ["600/minute", "600/minute shared"])
def test_a_limit_is_described_as_it_is_written(text):
    parsed = settings.parse({settings.RATE_LIMIT: text})
    assert policy.describe(Access(HOLDER, limit=RateLimit(*parsed.limit))) == f"anonymous; {text}"


async def test_the_https_listener_gets_the_filters_with_the_first_shared_limit():
    secret = Authority().issue_secret("ns", "tls", "shared.org")
    options = GatewayOptions(https_port=8443, certificates=(ref_of(secret),), max_replicas=PODS)
    rig = Rig(options=options)
    rig.book.configure(options, Snapshot.of([secret]))
    route, key = limit("shared", 12, is_shared=True), (names.LISTENER, "public-https")
    for routes in ((route,), ()):
        listener = rig.book.update({route.owner.ref: routes})[key]
        assert (names.SHARED_SERVICE_LIMIT_FILTER.encode() in listener) == bool(routes)
