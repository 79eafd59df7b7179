"""The routes of a former provider serve until those of the new one do."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path
from typing import Any

from ingressctl.cluster.controller import Options
from ingressctl.cluster.installation import Plan
from ingressctl.proxy.cluster import Listening, Proxies
from tests.apiserver import made, robots
from tests.apiserver.replica import eventually, plan, quiet, running_replica
from tests.apiserver.server import ApiServer
from tests.controller import test_knative
from tests.controller.steps import PART, all_of, ready, reasons
from tests.controller.test_staying import public


def by(provider: str, former: str, settle: float = 0.05) -> Plan:
    settings, options = replace(plan().settings, provider=provider), Options(settle=settle)
    return plan(provider, former, settings=settings, options=options, knative=True)


async def before(server: ApiServer, kubeconfig: Path, provider: str, **parts: Any) -> None:
    service = made.service("iris")
    server.put({**service, "spec": {**service["spec"], **parts}})
    async with robots.at_work(server), running_replica(kubeconfig, by(provider, provider)):
        await ready(server)


async def nothing_goes(server: ApiServer) -> None:
    await quiet(lambda: len(server.written), for_seconds=1.5)
    assert not [asked for asked in server.written if asked.verb == "delete"]


async def test_until_a_gateway_accepts_them(server: ApiServer, kubeconfig: Path) -> None:
    await before(server, kubeconfig, "istio")
    async with running_replica(kubeconfig, by("gateway_api", "istio")):
        await eventually("written", lambda: all_of(server, "HTTPRoute"))
        await nothing_goes(server)
        async with robots.at_work(server):
            await eventually("gone", lambda: not all_of(server, "VirtualService"))


async def test_until_envoys_had_time(server: ApiServer, kubeconfig: Path) -> None:
    await before(server, kubeconfig, "gateway_api")
    served = Proxies(Listening("127.0.0.1:0", 8080, away=5.0))
    async with running_replica(kubeconfig, by("envoy", "gateway_api"), served):
        await eventually("carried", lambda: public(served))
        await nothing_goes(server)
        await eventually("gone", lambda: not all_of(server, "HTTPRoute"))


async def test_also_with_short_hosts_and_an_alias(server: ApiServer, kubeconfig: Path) -> None:
    async with running_replica(kubeconfig, test_knative.KNATIVE):
        await test_knative.served(server)
    async with running_replica(kubeconfig, by("gateway_api", "istio", settle=60)):
        await eventually("written", lambda: all_of(server, "HTTPRoute"))
        await nothing_goes(server)


async def test_while_the_one_ingress_waits_for_a_part(server: ApiServer, kubeconfig: Path) -> None:
    await before(server, kubeconfig, "gateway_api", explainer=PART)
    down = {"conditions": [{"type": "Available", "status": "False"}]}
    server.patch("Deployment", "iris-explainer", {"status": down}, subresource="status")
    async with running_replica(kubeconfig, by("ingress", "gateway_api")):
        await eventually("told", lambda: "Explainer ingress not created" in reasons(server))
        await nothing_goes(server)
