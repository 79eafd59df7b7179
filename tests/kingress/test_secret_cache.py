"""The controller holds the private key of a TLS Secret only while a KIngress uses it."""

import json

import pytest
from aiohttp import web

from ingressctl.api.refs import Ref
from ingressctl.cluster.cache.cluster_cache import ClusterCache
from tests.apiserver.replica import eventually, wait_until_stable
from tests.kingress import builders
from tests.kingress.builders import kingress
from tests.kingress.cluster import (
    KINGRESS,
)
from tests.tls import Authority

pytestmark = pytest.mark.virtual_clock

HOST = "web.example.com"


@pytest.fixture
def has_key(monkeypatch):
    """Return a function that tells whether the controller's cache contains a Secret's key."""
    caches, start = [], ClusterCache.start

    async def capture(cache):
        caches.append(cache)
        await start(cache)

    def check(secret):
        cached = caches[-1].store.get(Ref("", "Secret", "team-a", secret["metadata"]["name"]))
        assert cached is not None
        return secret["data"]["tls.key"] in json.dumps(cached)

    monkeypatch.setattr(ClusterCache, "start", capture)
    return check


def issue(name):
    secret = Authority().issue_secret("team-a", name, HOST)
    applied = {"kubectl.kubernetes.io/last-applied-configuration": json.dumps(secret)}
    return {**secret, "metadata": {**secret["metadata"], "annotations": applied}}


async def wait_for_copy(cluster, secret):
    def list_data():
        return [copy["data"] for copy in cluster.list_copies()]

    await eventually("the copy", lambda: list_data() == [secret["data"]])


async def test_a_key_is_cached_only_while_it_is_used(cluster, has_key):
    used, unused = issue("web-tls"), issue("other")
    cluster.server.put(used, unused, kingress(tls=builders.tls(HOST)))
    async with cluster.run():
        await wait_for_copy(cluster, used)
        assert (has_key(used), has_key(unused)) == (True, False)

        used = issue("web-tls")
        cluster.server.put(used)
        await wait_for_copy(cluster, used)
        assert cluster.server.counts["get", "secrets"] == 1, "the watch delivers a renewal"

        cluster.server.delete(KINGRESS, "web")
        await eventually("the key is dropped", lambda: not has_key(used))


async def test_a_restart_neither_reports_nor_rewrites_a_valid_secret(cluster):
    cluster.server.put(issue("web-tls"), kingress(tls=builders.tls(HOST)))
    async with cluster.run():
        await cluster.wait_until_ready()
        await wait_until_stable(lambda: cluster.server.work)
    before, failures = (cluster.get(), cluster.server.counts["patch", "secrets"]), []

    def fail_twice(*request):
        if request == ("get", "secrets") and len(failures) < 2:
            failures.append(request)
            return web.json_response({"message": "try later"}, status=500)
        return None

    cluster.server.faults.append(fail_twice)
    reads = cluster.server.counts["get", "secrets"] + 4  # the failures, the Secret and its copy
    async with cluster.run():
        await eventually("the reads", lambda: cluster.server.counts["get", "secrets"] >= reads)
        await wait_until_stable(lambda: cluster.server.work)
    assert (cluster.get(), cluster.server.counts["patch", "secrets"]) == before
