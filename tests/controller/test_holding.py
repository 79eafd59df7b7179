"""Who serves a host keeps it. x-team in namespace a and x in team-a ask for the same one."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from tests.apiserver import made, robots
from tests.apiserver.replica import eventually, quiet, running_replica, selecting
from tests.apiserver.server import ApiServer
from tests.controller.steps import FROZEN, PART, PAUSED, PRIVATE, SERVICE, annotate, ready, reasons


def rival(**more: Any) -> dict[str, Any]:
    """Made first, and first in the alphabet."""
    return made.service("x-team", "a", **more)


async def refused(server: ApiServer) -> None:
    await eventually("told", lambda: "HostInUse" in reasons(server, "x-team", namespace="a"))
    await quiet(lambda: server.work)
    assert server.get("HTTPRoute", "x")
    assert server.get("HTTPRoute", "x-team", "a") is None


async def test_an_older_one_that_was_private_does_not_take_it(
    server: ApiServer, kubeconfig: Path
) -> None:
    server.put(made.namespace("a"), rival(labels=PRIVATE), made.service("x"))
    async with robots.at_work(server), running_replica(kubeconfig):
        await ready(server, "x-team", namespace="a")
        await ready(server, "x")
        server.patch(SERVICE, "x-team", {"metadata": {"labels": None}}, namespace="a")
        await refused(server)


@pytest.mark.parametrize("path", ["", "/{{ .Namespace }}/{{ .Name }}"])
async def test_an_older_one_that_served_another_host_does_not_take_it(
    server: ApiServer, kubeconfig: Path, path: str
) -> None:
    config = made.config(
        domainTemplate="{{ .Name }}-{{ .Labels.site }}.{{ .IngressDomain }}", pathTemplate=path
    )
    server.put(config, made.namespace("a"), rival(labels={"site": "b"}))
    server.put(made.service("x", labels={"site": "team-a"}))
    async with robots.at_work(server), running_replica(kubeconfig):
        await ready(server, "x-team", namespace="a")
        await ready(server, "x")
        server.patch(SERVICE, "x-team", {"metadata": {"labels": {"site": "a"}}}, namespace="a")
        await refused(server)


async def test_one_that_cannot_be_read_keeps_it_with_its_routes(
    server: ApiServer, kubeconfig: Path
) -> None:
    server.put(made.namespace("a"), made.service("x"))
    async with robots.at_work(server), running_replica(kubeconfig):
        await ready(server, "x")
        server.patch(SERVICE, "x", {"spec": {"predictor": {"minReplicas": "many"}}})
        server.put(rival())
        await refused(server)


@pytest.mark.parametrize("annotation", [FROZEN, PAUSED])
async def test_one_that_is_left_alone_keeps_it_with_its_routes(
    server: ApiServer, kubeconfig: Path, annotation: str
) -> None:
    server.put(made.namespace("a"), made.service("x"))
    async with robots.at_work(server), running_replica(kubeconfig):
        await ready(server, "x")
        annotate(server, annotation, "true", "x")
        annotate(server, "serving.kserve.io/stop", "true", "x")
        server.put(rival())
        await refused(server)


async def test_one_that_is_refused_another_host_keeps_this_one(
    server: ApiServer, kubeconfig: Path
) -> None:
    third = made.service("x-explainer-team", "a")
    server.put(made.namespace("a"), rival(labels=PRIVATE), made.service("x"), third)
    async with robots.at_work(server), running_replica(kubeconfig):
        await ready(server, "x")
        await ready(server, "x-explainer-team", namespace="a")
        server.patch(SERVICE, "x", {"spec": {"explainer": PART}})
        await eventually("told", lambda: "HostInUse" in reasons(server, "x"))
        server.patch(SERVICE, "x-team", {"metadata": {"labels": None}}, namespace="a")
        await refused(server)


async def test_one_outside_of_the_selector_claims_only_what_it_holds(
    server: ApiServer, kubeconfig: Path
) -> None:
    server.put(made.namespace("a"), rival(), made.service("x", labels={"ours": "yes"}))
    async with robots.at_work(server), running_replica(kubeconfig, selecting("ours")):
        await ready(server, "x")
        server.patch(SERVICE, "x", {"metadata": {"labels": None}})
        server.put(rival(labels={"ours": "yes"}))
        await refused(server)
