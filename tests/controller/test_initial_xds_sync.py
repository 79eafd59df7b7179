"""Proxies are not served until the initial route set is complete."""

from pathlib import Path
from urllib.parse import urlsplit

import pytest

from ingressctl.reconcile import pipeline
from ingressctl.reconcile.resources import kinds
from tests.apiserver import builders, fake_controllers
from tests.apiserver.replica import eventually, running_replica, wait_until_stable, without_guard
from tests.apiserver.server import ApiServer
from tests.controller.steps import wait_until_ready
from tests.controller.xds_listener import Listener, envoy

pytestmark = pytest.mark.virtual_clock


async def test_xds_starts_after_every_owner_is_reconciled(
    server: ApiServer, kubeconfig: Path
) -> None:
    listener = Listener()
    names = ("iris", "rose", "lily")
    async with fake_controllers.run(server):
        async with running_replica(kubeconfig):
            server.put(*map(builders.service, names))
            await eventually("made", lambda: all(server.get("HTTPRoute", name) for name in names))
        async with running_replica(kubeconfig, envoy(), listener):
            at_first = await eventually("complete", lambda: listener.at_first)
    assert {ref.name for ref, routes in at_first.items() if routes} == set(names)


async def test_xds_starts_without_any_service(server: ApiServer, kubeconfig: Path) -> None:
    listener = Listener()
    async with running_replica(kubeconfig, envoy(), listener):
        await eventually("complete", lambda: listener.at_first is not None)
    assert listener.at_first == {}


async def test_invalid_configuration_at_startup_delays_xds(
    server: ApiServer, kubeconfig: Path
) -> None:
    """Envoys keep the configuration that they got from the previous process."""
    listener = Listener()
    async with fake_controllers.run(server):
        async with running_replica(kubeconfig):
            server.put(builders.service("iris"))
            await eventually("made", lambda: server.get("HTTPRoute", "iris"))
        broken = builders.config()
        broken["data"]["ingress"] = "{not json"
        server.put(broken)
        async with running_replica(kubeconfig, envoy(), listener):
            await eventually("looked at", lambda: listener.routes)
            await wait_until_stable(lambda: server.work)
            assert listener.at_first is None
            server.put(builders.config())
            at_first = await eventually("complete", lambda: listener.at_first)
    assert [ref.name for ref, routes in at_first.items() if routes] == ["iris"]


@pytest.mark.parametrize("is_defect", [False, True])
async def test_owner_that_fails_at_startup_reports_its_hosts_to_xds(
    server: ApiServer, kubeconfig: Path, monkeypatch: pytest.MonkeyPatch, *, is_defect: bool
) -> None:
    """Envoys may still have its routes, so the hosts are taken from its status."""
    listener = Listener()
    async with fake_controllers.run(server):
        async with running_replica(kubeconfig):
            server.put(builders.service("iris"))
            url = await eventually("reported", lambda: _url(server))
        if is_defect:
            monkeypatch.setitem(pipeline.SOURCES, kinds.INFERENCE_SERVICE, _defect)
        else:
            server.put(builders.service("iris") | {"spec": {"predictor": {"model": "none"}}})
        async with running_replica(kubeconfig, without_guard(envoy()), listener):
            await eventually("complete", lambda: listener.at_first is not None)
    ((owner, hosts),) = listener.hosts.items()
    served = {host.name for route in listener.routes[owner] for host in route.hosts()}
    assert urlsplit(url).hostname in hosts & served


def _url(server: ApiServer) -> str:
    obj = server.get("InferenceService", "iris") or {}
    return str((obj.get("status") or {}).get("url") or "")


def _defect(*_args: object, **_more: object) -> None:
    raise ZeroDivisionError


@pytest.mark.parametrize("plural", ["inferenceservices", "endpointslices"])
async def test_proxies_are_not_answered_from_a_list_that_is_forbidden(
    server: ApiServer, kubeconfig: Path, plural: str
) -> None:
    listener = Listener()
    server.put(builders.service("iris"))
    async with fake_controllers.run(server), running_replica(kubeconfig, envoy(), Listener()):
        await wait_until_ready(server)
    server.forbidden.add(("*", plural))
    async with running_replica(kubeconfig, envoy(), listener):
        await eventually("asked in vain", lambda: server.refused("list", plural) > 6)
        assert listener.at_first is None
        server.forbidden.clear()
        assert all((await eventually("answered", lambda: listener.at_first)).values())


async def test_recreated_service_inherits_no_routes(server: ApiServer, kubeconfig: Path) -> None:
    listener = Listener()
    server.put(builders.service("iris"))
    async with running_replica(kubeconfig, envoy(), listener):
        async with fake_controllers.run(server):
            await wait_until_ready(server)
        assert any(listener.routes.values())
        server.delete("InferenceService", "iris")
        server.put(builders.service("iris"))
        await eventually("no routes", lambda: not any(listener.routes.values()))
