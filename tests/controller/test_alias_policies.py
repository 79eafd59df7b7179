"""Policies that the controller cannot list open no alias, and end none that serves."""

import asyncio
from dataclasses import replace

import pytest

from tests.apiserver import builders, fake_controllers
from tests.apiserver.replica import (
    FAST,
    build_config,
    eventually,
    running_replica,
    wait_until_stable,
)
from tests.apiserver.statuses import StatusError
from tests.controller.steps import wait_until_ready

pytestmark = pytest.mark.virtual_clock

GATEWAY = "local-istio.kserve.svc.cluster.local"
TENANTS = ("team-a", "team-b", "kserve")


@pytest.fixture(autouse=True)
def _add_objects(server):
    gateway, labels = builders.gateway(), {"gateway.networking.k8s.io/gateway-name": "local"}
    gateway["metadata"]["name"] = "local"
    metadata = {"name": "local-istio", "namespace": "kserve", "labels": labels}
    spec = {"type": "ClusterIP", "ports": [{"port": 80}], "selector": labels}
    service = builders.service("iris")
    predictor = service["spec"]["predictor"]
    service["spec"]["canary"] = [{"trafficPercent": 20, "predictor": {**predictor, "name": "b"}}]
    service["spec"]["transformer"] = predictor
    server.put(
        builders.config(localGateway="kserve/local", localGatewayService=GATEWAY),
        builders.namespace("team-a"),
        gateway,
        {"apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": spec},
        service,
    )


def read_target(server):
    return (server.get("Service", "iris-incluster") or {}).get("spec", {}).get("externalName")


def deny(server, monkeypatch, plural, namespace):
    def authorize(info):
        if (info.plural, info.namespace) == (plural, namespace):
            raise StatusError(403, f"{plural} is forbidden")

    monkeypatch.setattr(server, "_authorize", authorize)


async def test_a_denied_list_changes_no_alias_that_serves(server, kubeconfig):
    async with fake_controllers.run(server), running_replica(kubeconfig):
        await wait_until_ready(server)
        await wait_until_stable(lambda: len(server.written), for_seconds=2)
        assert read_target(server) == GATEWAY
        count = len(server.written)
        server.forbidden.add(("*", "peerauthentications"))
        server.watches.cut()
        await asyncio.sleep(5)
        assert [item for item in server.written[count:] if item.name.startswith("iris-")] == []


async def test_an_upgrade_without_a_new_permission_keeps_the_split(server, kubeconfig):
    async with fake_controllers.run(server):
        async with running_replica(kubeconfig):
            await wait_until_ready(server)
            await wait_until_stable(lambda: len(server.written), for_seconds=2)
        count = len(server.written)
        server.forbidden.add(("*", "requestauthentications"))
        async with running_replica(kubeconfig):
            await asyncio.sleep(10)
            assert [item for item in server.written[count:] if item.name.startswith("iris-")] == []
            (canary,) = server.get("InferenceService", "iris")["spec"]["canary"]
            edit = {"spec": {"canary": [{**canary, "trafficPercent": 37}]}}
            server.patch("InferenceService", "iris", edit)
            await eventually(
                "the share",
                lambda: "'weight': 37" in str(server.get("HTTPRoute", "iris-incluster")),
            )
            assert read_target(server) == GATEWAY


@pytest.mark.parametrize(
    ("watched", "plural", "namespace", "has_alias"),
    [
        ((), "namespaces", "", False),
        ((), "authorizationpolicies", "", False),
        ((), "requestauthentications", "", False),
        (TENANTS, "networkpolicies", "team-a", False),
        (TENANTS, "networkpolicies", "team-b", True),
    ],
)
async def test_a_list_that_may_hide_a_policy_rules_a_new_alias_out(
    server, kubeconfig, monkeypatch, watched, plural, namespace, has_alias
):
    deny(server, monkeypatch, plural, namespace)
    config = build_config(namespaces=watched, timing=replace(FAST, isolation_delay=0.5))
    async with fake_controllers.run(server), running_replica(kubeconfig, config):
        await eventually("a reconcile", lambda: server.get("Deployment", "iris-transformer"))
        await asyncio.sleep(3)
        assert read_target(server) == (GATEWAY if has_alias else None)
        monkeypatch.undo()
        await eventually("the alias", lambda: read_target(server) == GATEWAY)
