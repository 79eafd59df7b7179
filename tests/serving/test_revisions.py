"""The running controller deletes old revisions, but none that a KIngress routes to."""

import asyncio

import pytest

from ingressctl.api.knative import ingresses, keys
from ingressctl.api.refs import labels_of
from tests.apiserver.replica import eventually
from tests.serving.cluster import KINGRESS, config_map, kservice
from tests.serving.fixtures import REVISIONS

pytestmark = pytest.mark.virtual_clock


async def record_backend_states(server, states):
    while True:
        changed = server.objects.changed
        rules = ingresses.parse_rules(server.get(KINGRESS, "hello") or {})
        for split in (split for rule in rules for path in rule.paths for split in path.splits):
            revision = server.get("revisions.serving.knative.dev", split.service_name)
            states.add(labels_of(revision or {}).get(keys.ROUTING_STATE, "deleted"))
        await changed.wait()


@pytest.mark.slow
async def test_revisions_expire_once_they_are_unrouted(cluster):
    policy = {
        "min-non-active-revisions": "0",
        "retain-since-create-time": "disabled",
        "retain-since-last-active-time": "2s",
    }
    cluster.server.put(config_map("config-gc", policy))
    states = set()
    recorder = asyncio.create_task(record_backend_states(cluster.server, states))
    tagged = {"revisionName": "hello-00001", "percent": 0, "tag": "first"}
    traffic = [{"latestRevision": True, "percent": 100}, tagged]
    async with cluster.run():
        for version in "123":
            await cluster.deploy(kservice(version=version, traffic=traffic))
        expected = ["hello-00001", "hello-00003"]
        await eventually("one expires", lambda: sorted(cluster.list_names(*REVISIONS)) == expected)
    recorder.cancel()
    assert states == {"active"}
