"""Routes survive a failed reconcile, but a private service never stays public."""

from dataclasses import replace
from pathlib import Path

import pytest

from ingressctl.cli import plugins
from tests import tiers
from tests.apiserver import builders, fake_controllers
from tests.apiserver.replica import (
    build_config,
    eventually,
    running_replica,
    wait_until_stable,
    without_guard,
)
from tests.apiserver.server import ApiServer
from tests.controller.route_retention import HINDRANCES, proxies, public, traefik
from tests.controller.steps import (
    FROZEN,
    PAUSED,
    PRIVATE,
    SERVICE,
    annotate,
    get_failure_reasons,
    list_kind,
    wait_until_ready,
)
from tests.controller.xds_listener import envoy

pytestmark = pytest.mark.virtual_clock

"""Annotations of a service and fields of its predictor."""


@pytest.mark.real_clock
@pytest.mark.parametrize("hindrance", HINDRANCES)
@pytest.mark.parametrize("kind", tiers.sample(["HTTPRoute", "IngressRoute", "xDS"]))
async def test_routes_stay_until_the_service_is_private(
    server: ApiServer, kubeconfig: Path, kind: str, hindrance: str, caplog: pytest.LogCaptureFixture
) -> None:
    given = {"HTTPRoute": build_config, "IngressRoute": traefik, "xDS": envoy}[kind]()
    served = proxies() if kind == "xDS" else None
    annotations, predictor = HINDRANCES[hindrance]

    def shown() -> object:
        return public(served) if served else list_kind(server, kind)

    server.put(builders.service("iris"))
    async with fake_controllers.run(server), running_replica(kubeconfig, given, served):
        await wait_until_ready(server)
        edit = {"metadata": {"annotations": annotations}, "spec": {"predictor": predictor}}
        server.patch(SERVICE, "iris", edit)
        await wait_until_stable(lambda: len(server.written))
        assert shown()
        server.patch(SERVICE, "iris", {"metadata": {"labels": PRIVATE}})
        await eventually("hidden", lambda: not shown())
    assert "please report this bug" not in caplog.text


async def test_private_service_loses_its_route_despite_an_internal_error(
    server: ApiServer, kubeconfig: Path, caplog: pytest.LogCaptureFixture
) -> None:
    server.put(builders.service("iris"))
    async with fake_controllers.run(server), running_replica(kubeconfig):
        await wait_until_ready(server)
    broken = build_config(sources=dict.fromkeys(build_config().sources, lambda *_, **__: 1 / 0))
    async with running_replica(kubeconfig, broken):
        await eventually("reported", lambda: "please report this bug" in caplog.text)
        assert list_kind(server, "HTTPRoute")
        server.patch(SERVICE, "iris", {"metadata": {"labels": PRIVATE}})
        await eventually("hidden", lambda: not list_kind(server, "HTTPRoute"))


async def test_a_template_that_fails_takes_no_route_away(
    server: ApiServer, kubeconfig: Path
) -> None:
    server.put(builders.service("iris"))
    async with fake_controllers.run(server), running_replica(kubeconfig, traefik()):
        await wait_until_ready(server)
    before = list_kind(server, "IngressRoute")
    async with running_replica(kubeconfig, traefik("{{ no.such.value }}")):
        await eventually("reported", lambda: "ProviderFailed" in get_failure_reasons(server))
        await wait_until_stable(lambda: server.work)
    assert before
    assert list_kind(server, "IngressRoute") == before


@pytest.mark.real_clock
@pytest.mark.parametrize("annotation", tiers.sample([FROZEN, PAUSED]))
async def test_frozen_or_paused_routes_are_served_unchanged_after_a_restart(
    server: ApiServer, kubeconfig: Path, annotation: str
) -> None:
    first, second = proxies(), proxies()
    server.put(builders.service("iris"))
    async with fake_controllers.run(server), running_replica(kubeconfig, envoy(), first):
        await wait_until_ready(server)
    annotate(server, annotation, "true")
    async with running_replica(kubeconfig, envoy(), second):
        assert await eventually("served", lambda: public(second)) == public(first)
        annotate(server, "serving.kserve.io/stop", "true")
        await wait_until_stable(lambda: len(server.written))
        assert public(second) == public(first)
        annotate(server, annotation, None)
        await eventually("stopped", lambda: not public(second))


async def test_the_previous_routes_stay_until_openshift_admits_the_new_ones(
    server: ApiServer, kubeconfig: Path
) -> None:
    before = traefik()
    after = replace(
        before,
        settings=replace(before.settings, provider="openshift"),
        providers={**before.providers, "openshift": plugins.load_providers()["openshift"]},
        options=replace(before.options, settle=0),
    )
    server.put(builders.service("iris"))
    async with fake_controllers.run(server), running_replica(kubeconfig, before):
        await wait_until_ready(server)
    async with running_replica(kubeconfig, without_guard(after)):
        await eventually("created", lambda: list_kind(server, "Route"))
        await wait_until_stable(lambda: len(server.written))
        assert list_kind(server, "IngressRoute")
        status = {"ingress": [{"conditions": [{"type": "Admitted", "status": "True"}]}]}
        server.put(*({**route, "status": status} for route in list_kind(server, "Route")))
        await wait_until_ready(server)
        await eventually("pruned", lambda: not list_kind(server, "IngressRoute"))
