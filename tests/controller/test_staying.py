"""Routes stay where they cannot be made anew; but nothing keeps a private service public."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from ingressctl.api.refs import ref_of
from ingressctl.cluster.installation import Plan
from ingressctl.providers.template import provider as templates
from ingressctl.proxy.cluster import Listening, Proxies
from tests.apiserver import made, robots
from tests.apiserver.replica import eventually, plan, quiet, running_replica
from tests.apiserver.server import ApiServer
from tests.controller.steps import (
    FROZEN,
    PAUSED,
    PRIVATE,
    SERVICE,
    all_of,
    annotate,
    ready,
    reasons,
)
from tests.controller.test_carrying import envoy

TRAEFIK = Path(__file__).parents[2] / "templates" / "providers" / "traefik"
UNSERVED = {"containers": None, "model": {"modelFormat": {"name": "unknown"}}}
HINDRANCES: dict[str, tuple[dict[str, Any], dict[str, Any]]] = {
    "no runtime": ({}, UNSERVED),
    "wrong type": ({}, {"containers": [{"name": "kserve-container", "env": "x"}]}),
    "not to be updated": ({FROZEN: "true"}, {}),
}
"""Annotations of a service and fields of its predictor."""


def traefik(fault: str = "") -> Plan:
    files = tuple((file.name, fault + file.read_text()) for file in sorted(TRAEFIK.glob("*.j2")))
    definition = (TRAEFIK / "provider.yaml").read_text()
    provider = templates.load(
        templates.TemplateSet(folder=str(TRAEFIK), definition=definition, files=files)
    )
    settings = replace(plan().settings, provider="traefik")
    return replace(plan(settings=settings), providers={"traefik": provider})


def proxies() -> Proxies:
    return Proxies(Listening("127.0.0.1:0", 8080, settle=0, away=0))


def public(served: Proxies) -> set[str]:
    routes = served._book.routes(ref_of(made.service("iris")))
    return {host.name for route in routes for host in route.hosts() if host.reach == "public"}


@pytest.mark.parametrize("hindrance", HINDRANCES)
@pytest.mark.parametrize("kind", ["HTTPRoute", "IngressRoute", "xDS"])
async def test_routes_stay_until_the_service_is_private(
    server: ApiServer, kubeconfig: Path, kind: str, hindrance: str, caplog: pytest.LogCaptureFixture
) -> None:
    given = {"HTTPRoute": plan, "IngressRoute": traefik, "xDS": envoy}[kind]()
    served = proxies() if kind == "xDS" else None
    annotations, predictor = HINDRANCES[hindrance]

    def shown() -> object:
        return public(served) if served else all_of(server, kind)

    server.put(made.service("iris"))
    async with robots.at_work(server), running_replica(kubeconfig, given, served):
        await ready(server)
        edit = {"metadata": {"annotations": annotations}, "spec": {"predictor": predictor}}
        server.patch(SERVICE, "iris", edit)
        await quiet(lambda: len(server.written))
        assert shown()
        server.patch(SERVICE, "iris", {"metadata": {"labels": PRIVATE}})
        await eventually("hidden", lambda: not shown())
    assert "please report it" not in caplog.text


async def test_a_defect_keeps_nothing_public_either(
    server: ApiServer, kubeconfig: Path, caplog: pytest.LogCaptureFixture
) -> None:
    server.put(made.service("iris"))
    async with robots.at_work(server), running_replica(kubeconfig):
        await ready(server)
    broken = plan(sources=dict.fromkeys(plan().sources, lambda *_, **__: 1 / 0))
    async with running_replica(kubeconfig, broken):
        await eventually("told", lambda: "please report it" in caplog.text)
        assert all_of(server, "HTTPRoute")
        server.patch(SERVICE, "iris", {"metadata": {"labels": PRIVATE}})
        await eventually("hidden", lambda: not all_of(server, "HTTPRoute"))


async def test_a_template_that_fails_takes_no_route_away(
    server: ApiServer, kubeconfig: Path
) -> None:
    server.put(made.service("iris"))
    async with robots.at_work(server), running_replica(kubeconfig, traefik()):
        await ready(server)
    before = all_of(server, "IngressRoute")
    async with running_replica(kubeconfig, traefik("{{ no.such.value }}")):
        await eventually("told", lambda: "ProviderFailed" in reasons(server))
        await quiet(lambda: server.work)
    assert before
    assert all_of(server, "IngressRoute") == before


@pytest.mark.parametrize("annotation", [FROZEN, PAUSED])
async def test_envoys_serve_what_is_left_alone_as_it_was_also_after_a_restart(
    server: ApiServer, kubeconfig: Path, annotation: str
) -> None:
    first, second = proxies(), proxies()
    server.put(made.service("iris"))
    async with robots.at_work(server), running_replica(kubeconfig, envoy(), first):
        await ready(server)
    annotate(server, annotation, "true")
    async with running_replica(kubeconfig, envoy(), second):
        assert await eventually("served", lambda: public(second)) == public(first)
        annotate(server, "serving.kserve.io/stop", "true")
        await quiet(lambda: len(server.written))
        assert public(second) == public(first)
        annotate(server, annotation, None)
        await eventually("stopped", lambda: not public(second))
