"""A namespace that is gone or unreadable affects only its own models."""

import asyncio
from dataclasses import replace

import aiohttp
import pytest
from aiohttp import web

from ingressctl.cli.server_flags import xds_options
from ingressctl.cluster.activator.revision_cache import RevisionCache
from ingressctl.cluster.client.connection import KubeOptions
from ingressctl.cluster.client.rest import RestClient
from ingressctl.cluster.controller import manager, secret_watches
from ingressctl.cluster.webhook.options import WebhookOptions
from ingressctl.cluster.webhook.service import AdmissionService
from ingressctl.core.status import conditions
from ingressctl.providers.envoy import names
from tests import tiers
from tests.access.builders import KEYS, secret
from tests.apiserver import builders, fake_controllers
from tests.apiserver.replica import FAST, eventually, running_replica, wait_until_stable
from tests.controller.steps import wait_until_ready
from tests.controller.xds_cluster import Replica
from tests.controller.xds_listener import Listener, envoy
from tests.ports import allocate_port

TEAMS = ("team-a", "team-b")
IMPATIENT = replace(FAST, idle_timeout=0.1, isolation_delay=0.3)
LIST_SECRETS = ("list", "secrets")


def build_service(namespace, annotations=()):
    service = builders.service("iris")
    service["metadata"]["namespace"] = namespace
    service["metadata"].setdefault("annotations", {}).update(annotations)
    return service


def list_namespaces(routes):
    return {ref.namespace for ref, found in (routes or {}).items() if found}


def list_secret_namespaces(*namespaces):
    metadata = {"name": "teams", "namespace": "kserve"}
    data = {"namespaces": "\n".join(namespaces)}
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data}


def has_key(replica, namespace):
    table = (names.ROUTES, f"public/iris-{namespace}.example.com")
    return b"key-of-alice" in replica.resources.get(table, b"")


async def fetch(port, path):
    async with aiohttp.request("GET", f"http://127.0.0.1:{port}{path}") as response:
        return response.status, await response.text()


@pytest.mark.parametrize("setting", tiers.sample(["namespaces", "secret_namespaces"]))
async def test_proxies_are_served_without_a_forbidden_namespace(server, kubeconfig, setting):
    listener, port = Listener(), allocate_port()
    given = replace(envoy(), metrics_port=port, **{setting: TEAMS})
    server.closed.add("team-b")
    server.put(builders.service("iris"))
    async with fake_controllers.run(server), running_replica(kubeconfig, given, listener):
        await wait_until_ready(server)
        await eventually("proxies are served", lambda: listener.at_first is not None)
        _, metrics = await fetch(port, "/metrics")
        unreadable = [line for line in metrics.splitlines() if "namespace_unreadable{" in line]
        assert unreadable
        assert all('namespace="team-b"' in line for line in unreadable)
        server.closed.clear()
        server.put(build_service("team-b"))
        await eventually("it is back", lambda: list_namespaces(listener.routes) == set(TEAMS))


@pytest.mark.virtual_clock
async def test_a_namespace_that_keeps_failing_delays_the_start_only_briefly(server, kubeconfig):
    listener, given = Listener(), replace(envoy(), secret_namespaces=("team-b",), timing=IMPATIENT)
    server.faults.append(lambda *call: web.Response(status=500) if call == LIST_SECRETS else None)
    async with running_replica(kubeconfig, given, listener):
        await eventually("proxies are served", lambda: listener.at_first is not None)


@pytest.mark.virtual_clock
async def test_an_outage_of_the_api_server_isolates_no_namespace(server, kubeconfig):
    listener, given = Listener(), replace(envoy(), namespaces=TEAMS, timing=IMPATIENT)
    server.put(*map(build_service, TEAMS))
    async with fake_controllers.run(server), running_replica(kubeconfig, given, listener):
        await eventually("served", lambda: list_namespaces(listener.routes) == set(TEAMS))
        failed = []
        server.faults.append(lambda verb, _: failed.append(verb) or web.Response(status=500))
        server.watches.cut()
        await eventually("many retries", lambda: len(failed) > 250)
        assert list_namespaces(listener.routes) == set(TEAMS)


@pytest.mark.virtual_clock
async def test_a_new_leader_writes_although_it_cached_a_forbidden_namespace(server, kubeconfig):
    listener, given = Listener(), replace(envoy(), namespaces=TEAMS)
    server.forbidden.add(("*", "leases"))
    server.put(build_service("team-b"))
    async with fake_controllers.run(server), running_replica(kubeconfig, given, listener):
        await eventually("cached", lambda: listener.routes)
        server.closed.add("team-b")
        server.forbidden.clear()
        server.put(builders.service("iris"))
        await wait_until_ready(server)
        assert {ref.namespace for ref in listener.routes} == {"team-a"}


async def test_teams_come_and_go_without_a_restart(server, kubeconfig, monkeypatch):
    monkeypatch.setattr(secret_watches, "ROLE_DELAY_SECONDS", 0.1)
    flags = xds_options.XdsFlags(gateway_secret_namespaces_from="teams")
    given = replace(xds_options.apply_flags(envoy(), flags), timing=IMPATIENT)
    replica = Replica(given.settings)
    for team in TEAMS:
        server.put(build_service(team, KEYS), secret(namespace=team))
    server.put(list_secret_namespaces("team-a", "Not/a-name"))

    def get_reason():
        status = server.get("InferenceService", "iris", "team-b").get("status") or {}
        return conditions.get_reason(status, "Ready")

    async with fake_controllers.run(server), running_replica(kubeconfig, given, replica.fleet):
        await eventually("team-a has its key", lambda: has_key(replica, "team-a"))
        await eventually("team-b has the reason", lambda: get_reason() == "AccessSecretInvalid")
        server.put(list_secret_namespaces(*TEAMS))
        await eventually("team-b has its key", lambda: has_key(replica, "team-b"))

        server.put(list_secret_namespaces("team-a"))
        await eventually("the key is dropped", lambda: not has_key(replica, "team-b"))
        assert has_key(replica, "team-a")

        # A key that cannot be revoked any more must not stay valid.
        server.closed.add("team-a")
        server.watches.cut()
        await eventually("team-a fails closed", lambda: not has_key(replica, "team-a"))
        server.closed.clear()
        await eventually("team-a recovers", lambda: has_key(replica, "team-a"))


@pytest.mark.parametrize(("has_webhooks", "status"), tiers.sample([(True, 200), (False, 503)]))
async def test_admission_does_not_wait_for_xds(
    server, kubeconfig, monkeypatch, has_webhooks, status
):
    monkeypatch.setattr(manager, "XDS_READINESS_SECONDS", 0)
    listener, health, metrics = Listener(), allocate_port(), allocate_port()
    monkeypatch.setattr(AdmissionService, "unready", "")
    listener.unready = "waiting for the initial Envoy routes"
    webhook = WebhookOptions(port=allocate_port(), drain_seconds=0) if has_webhooks else None
    given = replace(envoy(), health_port=health, metrics_port=metrics, webhook=webhook)
    async with running_replica(kubeconfig, given, listener):
        await eventually("started", lambda: listener.at_first is not None)
        await wait_until_stable(lambda: server.work)
        assert (await fetch(health, "/readyz"))[0] == status
        assert "ingressctl_xds_serving 0.0" in (await fetch(metrics, "/metrics"))[1]


async def test_an_activator_starts_without_a_forbidden_namespace(server, kubeconfig):
    cache = RevisionCache("10.0.0.1", "knative-serving", TEAMS)
    server.closed.add("team-b")
    async with RestClient(KubeOptions(kubeconfig=str(kubeconfig)), seconds=5) as client:
        task = asyncio.create_task(cache.run(client))
        try:
            await eventually("it is ready", lambda: cache.is_synced)
        finally:
            task.cancel()
            await asyncio.gather(task, return_exceptions=True)
