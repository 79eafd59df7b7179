"""A host stays with its owner when x-team in namespace a and x in team-a both claim it."""

from pathlib import Path
from typing import Any

import pytest

from tests import tiers
from tests.apiserver import builders, fake_controllers
from tests.apiserver.replica import (
    build_selector_config,
    eventually,
    running_replica,
    wait_until_stable,
)
from tests.apiserver.server import ApiServer
from tests.controller.steps import (
    FROZEN,
    PART,
    PAUSED,
    PRIVATE,
    SERVICE,
    annotate,
    get_failure_reasons,
    wait_until_ready,
)

pytestmark = pytest.mark.virtual_clock


def rival(**more: Any) -> dict[str, Any]:
    """A competing service that is older and sorts first."""
    return builders.service("x-team", "a", **more)


async def refused(server: ApiServer) -> None:
    await eventually(
        "reported", lambda: "HostInUse" in get_failure_reasons(server, "x-team", namespace="a")
    )
    await wait_until_stable(lambda: server.work)
    assert server.get("HTTPRoute", "x")
    assert server.get("HTTPRoute", "x-team", "a") is None


async def test_an_older_one_that_was_private_does_not_take_it(
    server: ApiServer, kubeconfig: Path
) -> None:
    server.put(builders.namespace("a"), rival(labels=PRIVATE), builders.service("x"))
    async with fake_controllers.run(server), running_replica(kubeconfig):
        await wait_until_ready(server, "x-team", namespace="a")
        await wait_until_ready(server, "x")
        server.patch(SERVICE, "x-team", {"metadata": {"labels": None}}, namespace="a")
        await refused(server)


@pytest.mark.parametrize("path", tiers.sample(["", "/{{ .Namespace }}/{{ .Name }}"]))
async def test_an_older_one_that_served_another_host_does_not_take_it(
    server: ApiServer, kubeconfig: Path, path: str
) -> None:
    config = builders.config(
        domainTemplate="{{ .Name }}-{{ .Labels.site }}.{{ .IngressDomain }}", pathTemplate=path
    )
    server.put(config, builders.namespace("a"), rival(labels={"site": "b"}))
    server.put(builders.service("x", labels={"site": "team-a"}))
    async with fake_controllers.run(server), running_replica(kubeconfig):
        await wait_until_ready(server, "x-team", namespace="a")
        await wait_until_ready(server, "x")
        server.patch(SERVICE, "x-team", {"metadata": {"labels": {"site": "a"}}}, namespace="a")
        await refused(server)


async def test_one_that_cannot_be_read_keeps_it_with_its_routes(
    server: ApiServer, kubeconfig: Path
) -> None:
    server.put(builders.namespace("a"), builders.service("x"))
    async with fake_controllers.run(server), running_replica(kubeconfig):
        await wait_until_ready(server, "x")
        server.patch(SERVICE, "x", {"spec": {"predictor": {"minReplicas": "many"}}})
        server.put(rival())
        await refused(server)


@pytest.mark.parametrize("annotation", tiers.sample([FROZEN, PAUSED]))
async def test_one_that_is_left_alone_keeps_it_with_its_routes(
    server: ApiServer, kubeconfig: Path, annotation: str
) -> None:
    server.put(builders.namespace("a"), builders.service("x"))
    async with fake_controllers.run(server), running_replica(kubeconfig):
        await wait_until_ready(server, "x")
        annotate(server, annotation, "true", "x")
        annotate(server, "serving.kserve.io/stop", "true", "x")
        server.put(rival())
        await refused(server)


async def test_one_that_is_refused_another_host_keeps_this_one(
    server: ApiServer, kubeconfig: Path
) -> None:
    third = builders.service("x-explainer-team", "a")
    server.put(builders.namespace("a"), rival(labels=PRIVATE), builders.service("x"), third)
    async with fake_controllers.run(server), running_replica(kubeconfig):
        await wait_until_ready(server, "x")
        await wait_until_ready(server, "x-explainer-team", namespace="a")
        server.patch(SERVICE, "x", {"spec": {"explainer": PART}})
        await eventually("reported", lambda: "HostInUse" in get_failure_reasons(server, "x"))
        server.patch(SERVICE, "x-team", {"metadata": {"labels": None}}, namespace="a")
        await refused(server)


async def test_service_outside_the_selector_claims_only_hosts_it_serves(
    server: ApiServer, kubeconfig: Path
) -> None:
    server.put(builders.namespace("a"), rival(), builders.service("x", labels={"ours": "yes"}))
    async with (
        fake_controllers.run(server),
        running_replica(kubeconfig, build_selector_config("ours")),
    ):
        await wait_until_ready(server, "x")
        server.patch(SERVICE, "x", {"metadata": {"labels": None}})
        server.put(rival(labels={"ours": "yes"}))
        await refused(server)
